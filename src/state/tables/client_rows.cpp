#include "state/tables/client_rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sqlite3.h>

#include <algorithm>
#include <array>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "state/tables/observation_rows.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {
namespace {

// Implements has_part(hostname, part) for a part in lower case. It is faster than LIKE.
void has_part_function(sqlite3_context* context, int /*count*/, sqlite3_value** values) {
  const auto bytes = [](sqlite3_value* value) {
    const auto* const data = static_cast<const char*>(sqlite3_value_blob(value));
    return std::string_view(data, static_cast<std::size_t>(sqlite3_value_bytes(value)));
  };
  const std::string_view text = bytes(values[0]);
  std::array<char, ipam::hostname_bytes_max> lower{};
  const std::size_t size = std::min(text.size(), lower.size());
  for (std::size_t at = 0; at < size; ++at) lower[at] = base::lower_case(text[at]);
  const bool is_found = std::string_view(lower.data(), size).contains(bytes(values[1]));
  sqlite3_result_int(context, is_found ? 1 : 0);
}

// Both tables have these columns. Each one that is read adds half to the time of a search.
std::string client_match_sql(const ipam::ClientSearchQuery& query) {
  std::vector<std::string_view> terms;
  if (!query.mac.empty()) terms.emplace_back("mac = ?2");
  if (query.mac.empty() && !query.duid.empty()) terms.emplace_back("duid = ?3");
  if (terms.empty() || !query.name.contains(':')) terms.emplace_back("has_part(hostname, ?1)");
  return fmt::format("({})", fmt::join(terms, " OR "));
}

// Returns false if the answer is full.
bool add_if_wanted(ipam::ClientStay stay, const ipam::ClientSearchQuery& query,
                   ipam::FoundClients& found) {
  if (stay.until > query.left_after &&
      (query.vrfs.empty() || std::ranges::contains(query.vrfs, stay.vrf)))
    found.stays.push_back(std::move(stay));
  return found.stays.size() < query.limit;
}

}  // namespace

ClientRows::ClientRows(sqlite::Connection& connection, std::uint64_t rows_max)
    : connection_(connection), rows_max_(rows_max) {
  const int code =
      sqlite3_create_function(connection.handle(), "has_part", 2, SQLITE_UTF8 | SQLITE_DIRECTONLY,
                              nullptr, has_part_function, nullptr, nullptr);
  if (code != SQLITE_OK) sqlite::throw_error(connection.handle(), code);
}

// The IDs ascend, so the table has no more rows than its range of IDs.
void ClientRows::write(const ipam::ClientStay& stay) {
  const std::uint64_t id = last_id() + 1;
  const std::string key = sort_key_of(stay.address);
  put_row(put_, "former_clients", id, stay.vrf.value(), sqlite::Blob{key}, stay.hostname,
          mac_column(stay.mac), stay.duid, stay.from, stay.until);
  if (id > rows_max_) remove_through(id - rows_max_);
}

// A damaged row must not stop the node when it leaves, so its checksum is not verified.
void ClientRows::remove_through(std::uint64_t id) {
  ipam::TimeMs until = 0;
  for (oldest_.start(id); oldest_.step();) until = std::max(until, oldest_.integer(7));
  oldest_.reset();
  delete_oldest_.run(id);
  meta_.start();
  const bool is_later = until > (meta_.step() ? meta_.integer(1) : 0);
  meta_.reset();
  if (is_later) put_row(put_meta_, "client_meta", std::uint64_t{1}, until);
}

void ClientRows::erase(const ipam::FormerClientsDeleted& range) {
  const std::string first = sort_key_of(range.first);
  const std::string last = sort_key_of(range.last);
  connection_.prepare("DELETE FROM former_clients WHERE vrf_id=? AND sort_key BETWEEN ? AND ?")
      .run(range.vrf.value(), sqlite::Blob{first}, sqlite::Blob{last});
}

void ClientRows::erase(const ipam::FormerClientsAged& aged) {
  connection_.prepare("DELETE FROM former_clients WHERE until<=?").run(aged.left_by);
}

void ClientRows::erase(ipam::VrfId vrf) {
  connection_.prepare("DELETE FROM former_clients WHERE vrf_id=?").run(vrf.value());
}

std::uint64_t ClientRows::last_id() {
  last_id_.start();
  const std::uint64_t id = last_id_.step() ? last_id_.number(0) : 0;
  last_id_.reset();
  return id;
}

ipam::TimeMs ClientRows::complete_from() {
  ipam::TimeMs time = 0;
  for (meta_.start(); meta_.step();) {
    check_row("client_meta", meta_, 2);
    time = meta_.integer(1);
  }
  meta_.reset();
  return time;
}

ipam::FoundClients ClientRows::query(const ipam::FormerClientsQuery& query) {
  ipam::FoundClients found{.complete_from = complete_from()};
  const std::string key = sort_key_of(query.address);
  of_address_.start(query.vrf.value(), sqlite::Blob{key}, query.left_after, query.came_by);
  while (found.stays.size() < query.limit && of_address_.step())
    found.stays.push_back(read_former_client(of_address_));
  of_address_.reset();
  return found;
}

ipam::FoundClients ClientRows::query(const ipam::ClientSearchQuery& query) {
  ipam::FoundClients found{.next = query.from, .complete_from = complete_from()};
  if (query.from.is_among_former)
    search_former(query, found);
  else
    search_latest(query, found);
  return found;
}

void ClientRows::search_latest(const ipam::ClientSearchQuery& query, ipam::FoundClients& found) {
  const std::uint64_t vrf = query.from.vrf.value();
  const sqlite::Blob key{query.from.key};
  sqlite::Statement end = connection_.prepare(
      "SELECT vrf_id, sort_key FROM observation_clients WHERE (vrf_id, sort_key) > (?, ?) "
      "ORDER BY vrf_id, sort_key LIMIT 1 OFFSET ?");
  end.start(vrf, key, client_search_rows_max - 1);
  if (end.step())
    found.next = {.vrf = ipam::VrfId(end.number(0)), .key = std::string(end.blob(1))};
  else
    found.next = {.is_among_former = true, .vrf = ipam::VrfId(INT64_MAX)};
  sqlite::Statement rows = connection_.prepare(
      fmt::format("SELECT * FROM observation_clients WHERE (vrf_id, sort_key) > (?4, ?5) AND "
                  "(vrf_id, sort_key) <= (?6, ?7) AND {}",
                  client_match_sql(query)));
  const std::string part = base::lower_case(query.name);
  rows.start(part, query.mac, query.duid, vrf, key, found.next.vrf.value(),
             sqlite::Blob{found.next.key});
  while (rows.step()) {
    const ipam::Observation seen = read_latest_client(rows);
    if (!add_if_wanted(ipam::stay_of(seen.vrf, seen.address, seen.client), query, found)) break;
  }
}

void ClientRows::search_former(const ipam::ClientSearchQuery& query, ipam::FoundClients& found) {
  const std::uint64_t before = query.from.before != 0 ? query.from.before : last_id() + 1;
  found.next.before = before - std::min(before, client_search_rows_max);
  oldest_.start(found.next.before - std::min<std::uint64_t>(found.next.before, 1));
  found.next.is_done = !oldest_.step();
  oldest_.reset();
  sqlite::Statement rows = connection_.prepare(
      fmt::format("SELECT * FROM former_clients WHERE id>=?4 AND id<?5 AND {} ORDER BY id DESC",
                  client_match_sql(query)));
  const std::string part = base::lower_case(query.name);
  rows.start(part, query.mac, query.duid, found.next.before, before);
  while (rows.step())
    if (!add_if_wanted(read_former_client(rows), query, found)) break;
}

ipam::ClientStay read_former_client(const Row& row) {
  check_row("former_clients", row, 8);
  const auto address = address_of_sort_key(row.blob(2));
  const auto mac = read_mac_column(row, 4);
  if (!address || !mac)
    throw Damage(fmt::format("row {} of table former_clients cannot be read", row.number(0)));
  return {.vrf = ipam::VrfId(row.number(1)),
          .address = *address,
          .mac = *mac,
          .duid = std::string(row.text(5)),
          .hostname = std::string(row.text(3)),
          .from = row.integer(6),
          .until = row.integer(7)};
}

}  // namespace state
