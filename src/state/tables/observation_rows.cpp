#include "state/tables/observation_rows.hpp"

#include <fmt/format.h>

#include "state/tables/migrations.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {
namespace {

[[noreturn]] void damaged_observation(const Row& row, std::string_view column) {
  throw Damage(fmt::format("row {:?} of table observations: its {} column cannot be read",
                           row.text(2), column));
}

ipam::MacNumber observed_mac(const Row& row, int column, std::string_view name) {
  const auto mac = read_mac_column(row, column);
  if (!mac) damaged_observation(row, name);
  return *mac;
}

}  // namespace

std::string sort_key_of(const ipam::Address& address) {
  std::string key(1, static_cast<char>(address.family));
  for (int shift = ipam::bits_of(address.family) - 8; shift >= 0; shift -= 8)
    key += static_cast<char>(address.value >> shift);
  return key;
}

std::optional<std::string> mac_column(ipam::MacNumber mac) {
  if (mac == 0) return std::nullopt;
  return ipam::mac_text(mac);
}

std::optional<ipam::Address> address_of_sort_key(std::string_view key) {
  ipam::Address address{key.size() == 1 + sizeof(ipam::U128) ? ipam::Family::ipv6
                                                             : ipam::Family::ipv4};
  for (const char byte : key.substr(key.empty() ? 0 : 1))
    address.value = address.value << 8U | static_cast<unsigned char>(byte);
  if (sort_key_of(address) != key) return std::nullopt;
  return address;
}

std::optional<ipam::MacNumber> read_mac_column(const Row& row, int column) {
  return row.is_null(column) ? 0 : ipam::parse_mac_number(row.text(column));
}

ObservationRows::ObservationRows(sqlite::Connection& connection)
    : put_(connection.prepare("INSERT OR REPLACE INTO observations VALUES(?,?,?,?,?,?,?,?,?,?,?)")),
      delete_range_(connection.prepare(
          "DELETE FROM observations WHERE vrf_id=? AND sort_key BETWEEN ? AND ?")),
      delete_vrf_(connection.prepare("DELETE FROM observations WHERE vrf_id=?")) {
  const auto open_side_table = [&connection](std::string_view table, std::string_view values) {
    // With this setting, the trigger also fires for a row that REPLACE deletes.
    connection.execute(fmt::format(
        "PRAGMA recursive_triggers=ON;"
        "CREATE TEMP TRIGGER IF NOT EXISTS {0}_gone AFTER DELETE ON main.observations BEGIN "
        "DELETE FROM {0} WHERE vrf_id=old.vrf_id AND sort_key=old.sort_key; END",
        table));
    return connection.prepare(fmt::format("INSERT INTO {} VALUES({})", table, values));
  };
  const std::int64_t format = connection.integer("PRAGMA user_version");
  if (format >= format_with_row_counts)
    put_partial_ = open_side_table("partial_observations", "?,?,?,?");
  if (format >= format_with_evidence)
    put_evidence_ = open_side_table("observation_evidence", "?,?,?,?,?");
  if (format >= format_with_clients)
    put_client_ = open_side_table("observation_clients", "?,?,?,?,?,?,?,?");
}

void ObservationRows::write(const ipam::Observation& observation) {
  const ipam::Observation& one = observation;
  const std::string key = sort_key_of(one.address);
  put_row(put_, "observations", one.vrf.value(), sqlite::Blob{key}, ipam::to_string(one.address),
          std::uint64_t{one.first_seen}, std::uint64_t{one.last_seen}, one.hostname,
          mac_column(one.mac), std::uint64_t{one.mac_seen}, mac_column(one.other_mac),
          std::uint64_t{one.other_mac_seen});
  if (one.partial_days != 0)
    put_row(put_partial_.value(), "partial_observations", one.vrf.value(), sqlite::Blob{key},
            std::uint64_t{one.partial_days});
  if (one.evidence != 0 || one.released_on != 0)
    put_row(put_evidence_.value(), "observation_evidence", one.vrf.value(), sqlite::Blob{key},
            std::uint64_t{one.evidence}, std::uint64_t{one.released_on});
  if (const ipam::LeaseClient& client = one.client; client.exists())
    put_row(put_client_.value(), "observation_clients", one.vrf.value(), sqlite::Blob{key},
            client.hostname, mac_column(client.mac), client.duid, client.since,
            std::uint64_t{client.last_day});
}

void ObservationRows::erase(const ipam::ObservationsDeleted& range) {
  const std::string first = sort_key_of(range.first);
  const std::string last = sort_key_of(range.last);
  delete_range_.run(range.vrf.value(), sqlite::Blob{first}, sqlite::Blob{last});
}

ipam::Observation read_observation(const Row& row) {
  check_row("observations", row, 10);
  const auto address = ipam::parse_address(row.text(2));
  if (!address || sort_key_of(*address) != row.blob(1)) damaged_observation(row, "ip");
  const auto day = [&row](int column) { return static_cast<ipam::Day>(row.number(column)); };
  return {.vrf = ipam::VrfId(row.number(0)),
          .address = *address,
          .first_seen = day(3),
          .last_seen = day(4),
          .hostname = std::string(row.text(5)),
          .mac = observed_mac(row, 6, "mac"),
          .mac_seen = day(7),
          .other_mac = observed_mac(row, 8, "other_mac"),
          .other_mac_seen = day(9)};
}

ipam::Observation read_latest_client(const Row& row) {
  check_row("observation_clients", row, 7);
  const auto address = address_of_sort_key(row.blob(1));
  const auto mac = read_mac_column(row, 3);
  if (!address || !mac) throw Damage("a row of table observation_clients cannot be read");
  return {.vrf = ipam::VrfId(row.number(0)),
          .address = *address,
          .client = {.since = row.integer(5),
                     .last_day = static_cast<ipam::Day>(row.number(6)),
                     .mac = *mac,
                     .duid = std::string(row.text(4)),
                     .hostname = std::string(row.text(2))}};
}

}  // namespace state
