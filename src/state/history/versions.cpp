#include "state/history/versions.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace state {
namespace {

// Where no more rows than these ended after a revision they are all looked at; otherwise the ids
// that are asked for are walked.
constexpr std::uint64_t recent_rows_max = 1000;

// Of the texts of the objects in one piece, which ends with the object that reaches it.
constexpr std::size_t piece_bytes_max = 256 << 10;

std::uint64_t version_checksum(std::string_view table, std::uint64_t id, std::uint64_t until,
                               std::uint64_t row_checksum) {
  RowChecksum checksum(table);
  checksum.add(id);
  checksum.add(until);
  checksum.add(row_checksum);
  return checksum.value();
}

constexpr std::string_view moved_table = "moved_allocations";

template <class Object>
bool is_wanted(const ipam::AtQuery<Object>& query, const Object& object) {
  if constexpr (requires { object.network_id; })
    return !query.network_id || object.network_id == *query.network_id;
  return true;
}

}  // namespace

template <class Object>
Versions<Object>::Versions(sqlite::Connection& connection) : connection_(connection) {
  const auto prepare = [&](std::string_view sql) {
    constexpr bool has_ends = Versioned<Object>::is_never_deleted;
    const std::string old = fmt::format("old_{}", Versioned<Object>::table);
    return connection.prepare(fmt::format(fmt::runtime(sql), Versioned<Object>::table,
                                          has_ends ? join_ends_sql : "",
                                          has_ends ? replaced_hosts_sql : old));
  };
  select_head_ = prepare(Versioned<Object>::is_never_deleted
                             ? "SELECT revision, crc, network_id, status FROM {0} WHERE id=?"
                             : "SELECT revision, crc FROM {0} WHERE id=?");
  // OR FAIL saves a statement journal, as in row_writer.cpp.
  insert_ = prepare("INSERT OR FAIL INTO old_{0} SELECT *, ?, ? FROM {0} WHERE id=?");
  select_rows_ = prepare("SELECT * FROM {0} {1} WHERE id>=? AND id<? ORDER BY id LIMIT ?");
  if constexpr (Versioned<Object>::is_never_deleted)
    select_rows_of_network_ =
        prepare("SELECT * FROM {0} INDEXED BY {0}_by_network {1} "
                "WHERE id>=? AND id<? AND network_id=? ORDER BY id LIMIT ?");
  seek_ = prepare("SELECT * FROM old_{0} WHERE (id, until) > (?, ?) ORDER BY id, until LIMIT 1");
  select_forgotten_ = prepare(
      "SELECT id, until FROM old_{0} INDEXED BY old_{0}_by_until WHERE until <= ? LIMIT ?");
  delete_version_ = prepare("DELETE FROM old_{0} WHERE id=? AND until=?");
  if constexpr (Versioned<Object>::is_never_deleted) {
    select_before_ = prepare("SELECT id FROM {0} WHERE id<? ORDER BY id DESC LIMIT 1");
    put_moved_ = prepare("INSERT OR IGNORE INTO moved_{0} VALUES(?,?,?,?)");
    select_moved_ = prepare(
        "SELECT DISTINCT id FROM moved_{0} INDEXED BY moved_{0}_by_network "
        "WHERE network_id=? AND id>=? AND id<? ORDER BY id LIMIT ?");
    delete_moved_ = prepare("DELETE FROM moved_{0} WHERE id=? AND until=?");
    delete_ended_ = prepare("DELETE FROM {0} WHERE id=? AND status<>1 AND revision<=?");
    select_ends_ = prepare(
        "SELECT id, end_revision FROM allocation_ends WHERE id>=? AND id<? ORDER BY id LIMIT ?");
    select_recent_ends_ = prepare(
        "SELECT id, end_revision FROM allocation_ends INDEXED BY allocation_ends_by_revision "
        "WHERE id>=? AND id<? AND end_revision>?");
  }
  count_recent_ = prepare("SELECT count(*) FROM (SELECT 1 FROM {2} WHERE until > ? LIMIT ?)");
  select_recent_ = prepare("SELECT * FROM old_{0} INDEXED BY old_{0}_by_until WHERE until > ?");
}

template <class Object>
std::optional<HostHeads::Head> Versions<Object>::supersede(std::uint64_t id, std::uint64_t until,
                                                           ipam::NetworkId network) {
  std::optional<HostHeads::Head> head;
  select_head_.start(id);
  if (select_head_.step()) {
    if (select_head_.number(0) < until) keep_row(id, until);
    // Where one revision moves it twice, the first one says where it was.
    if constexpr (Versioned<Object>::is_never_deleted) {
      head = HostHeads::Head{select_head_.number(2), select_head_.number(3) == 1};
      if (head->network != network.value())
        put_row(put_moved_, moved_table, id, until, head->network);
    }
  }
  select_head_.reset();
  return head;
}

template <class Object>
void Versions<Object>::note_brief(std::uint64_t id, std::uint64_t until) {
  select_head_.start(id);
  if (select_head_.step()) keep_row(id, until);
  select_head_.reset();
}

template <class Object>
void Versions<Object>::keep_row(std::uint64_t id, std::uint64_t until) {
  const std::uint64_t checksum =
      version_checksum(Versioned<Object>::table, id, until, select_head_.number(1));
  insert_.run(until, checksum, id);
}

// A row of old_NAME: that of NAME with its checksum, then `until` and the checksum over both.
void check_version(std::string_view table, const Row& row) {
  const int until = row.columns() - 2;
  if (row.number(until + 1) !=
      version_checksum(table, row.number(0), row.number(until), row.number(until - 1)))
    throw Damage(
        fmt::format("row {} of table old_{}: its checksum is wrong", row.number(0), table));
}

template <class Object>
Object Versions<Object>::read(const Row& row) {
  check_version(Versioned<Object>::table, row);
  return Versioned<Object>::read(row);
}

template <class Object>
Object Versions<Object>::read_latest(const Row& row, ipam::Revision at) {
  if constexpr (Versioned<Object>::is_never_deleted) return read_host(row, at);
  else return Versioned<Object>::read(row);
}

template <class Object>
bool Versions<Object>::forget(std::uint64_t oldest, std::size_t rows_max) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> rows;  // id, until
  select_forgotten_.start(oldest, std::uint64_t{rows_max});
  while (select_forgotten_.step())
    rows.emplace_back(select_forgotten_.number(0), select_forgotten_.number(1));
  select_forgotten_.reset();
  for (const auto& [id, until] : rows) {
    delete_version_.run(id, until);
    if (!Versioned<Object>::is_never_deleted) continue;
    delete_moved_.run(id, until);
    delete_ended_.run(id, oldest);
  }
  return rows.size() == rows_max;
}

template <class Object>
ipam::PieceAt<Object> Versions<Object>::at(const Query& query) {
  Piece piece{{}, query.to};
  count_recent_.start(query.at.value(), recent_rows_max + 1);
  const bool few = count_recent_.step() && count_recent_.number(0) <= recent_rows_max;
  count_recent_.reset();
  const bool by_rows = !query.only_superseded || (query.network_id && !few);
  if (by_rows) add_rows(query, piece);
  if (!by_rows || !Versioned<Object>::is_never_deleted) {
    if (few) add_recent(query, piece);
    else add_superseded(query, piece);
    if (Versioned<Object>::is_never_deleted) add_ended(query, piece, few);
  } else if (query.network_id) {
    add_moved(query, piece);
  }
  if constexpr (Versioned<Object>::is_never_deleted) {
    select_before_.start(query.from.value());
    piece.unused_from = Id(select_before_.step() ? select_before_.number(0) + 1 : 1);
    select_before_.reset();
  }
  const auto by_id = [](const Object& a, const Object& b) { return a.id < b.id; };
  std::sort(piece.objects.begin(), piece.objects.end(), by_id);
  return piece;
}

// What NAME has: as it was, or to be looked up.
template <class Object>
void Versions<Object>::add_rows(const Query& query, Piece& piece) {
  sqlite::Statement& rows = query.network_id ? select_rows_of_network_ : select_rows_;
  if (query.network_id)
    rows.start(query.from.value(), query.to.value(), query.network_id->value(),
               std::uint64_t{query.visits_max});
  else
    rows.start(query.from.value(), query.to.value(), std::uint64_t{query.visits_max});
  std::size_t visits = 0;
  std::size_t bytes = 0;
  for (; bytes < piece_bytes_max && rows.step(); ++visits) {
    const Row row(rows);
    Object object = read_latest(row, query.at);
    if constexpr (requires { ipam::text_bytes(object); }) bytes += ipam::text_bytes(object);
    piece.next = object.id + 1;
    bool is_superseded = object.revision > query.at;
    if constexpr (Versioned<Object>::is_never_deleted)
      if (const auto end = read_joined_end(row)) is_superseded = end->revision > query.at;
    // Where rows are deleted, the callers look at all that is superseded.
    if (is_superseded && !Versioned<Object>::is_never_deleted) continue;
    if (!is_superseded && query.only_superseded) continue;
    auto then = object.revision <= query.at ? std::optional(std::move(object))
                                            : find_old(row.number(0), query.at);
    if (then && is_wanted(query, *then)) piece.objects.push_back(*std::move(then));
  }
  rows.reset();
  if (visits < query.visits_max && bytes < piece_bytes_max) piece.next = query.to;
}

template <class Object>
std::optional<Object> Versions<Object>::as_of(Object object, ipam::Revision at) {
  if (object.revision <= at) return object;
  if constexpr (Versioned<Object>::is_never_deleted)
    if (object.released_at) return find(object.id.value(), at);
  return find_old(object.id.value(), at);
}

template <class Object>
std::optional<Object> Versions<Object>::find_old(std::uint64_t id, ipam::Revision at) {
  std::optional<Object> then;
  seek_.start(id, at.value());
  if (seek_.step() && seek_.number(0) == id) then = read(seek_);
  seek_.reset();
  if (then && then->revision > at) then.reset();
  return then;
}

template <class Object>
std::optional<Object> Versions<Object>::find(std::uint64_t id, ipam::Revision at) {
  std::optional<Object> found;
  seek_.start(id, at.value());
  if (seek_.step() && seek_.number(0) == id) found = read(seek_);
  seek_.reset();
  if (!found) {
    select_rows_.start(id, id + 1, std::uint64_t{1});
    if (select_rows_.step()) found = read_latest(select_rows_, at);
    select_rows_.reset();
  }
  if (found && found->revision > at) found.reset();
  return found;
}

template <class Object>
void Versions<Object>::add_recent(const Query& query, Piece& piece) {
  select_recent_.start(query.at.value());
  while (select_recent_.step()) {
    const Id id(select_recent_.number(0));
    if (id < query.from || !(id < piece.next)) continue;
    Object object = read(select_recent_);
    if (object.revision > query.at) continue;
    if (is_wanted(query, object)) piece.objects.push_back(std::move(object));
  }
  select_recent_.reset();
}

// Adds the allocations whose only change since then is a row of `allocation_ends`.
template <class Object>
void Versions<Object>::add_ended(const Query& query, Piece& piece, bool are_few) {
  sqlite::Statement& ends = are_few ? select_recent_ends_ : select_ends_;
  ends.start(query.from.value(), piece.next.value(),
             are_few ? query.at.value() : std::uint64_t{query.visits_max});
  for (std::size_t visits = 1; ends.step(); ++visits) {
    const std::uint64_t id = ends.number(0);
    if (!are_few && visits == query.visits_max) cut(piece, Id(id + 1));
    if (ends.number(1) <= query.at.value()) continue;
    select_rows_.start(id, id + 1, std::uint64_t{1});
    if (!select_rows_.step()) continue;
    Object object = read_latest(select_rows_, query.at);
    if (object.revision <= query.at && is_wanted(query, object))
      piece.objects.push_back(std::move(object));
  }
  select_rows_.reset();
  ends.reset();
}

// What was in the network and is in another now: as it was then. What has changed since and was
// in it then has a version that says so.
template <class Object>
void Versions<Object>::add_moved(const Query& query, Piece& piece) {
  select_moved_.start(query.network_id->value(), query.from.value(), piece.next.value(),
                      std::uint64_t{query.visits_max});
  std::vector<std::uint64_t> ids;
  while (select_moved_.step()) ids.push_back(select_moved_.number(0));
  select_moved_.reset();
  if (ids.size() == query.visits_max) cut(piece, Id(ids.back() + 1));
  for (const std::uint64_t id : ids) {
    select_head_.start(id);
    const bool is_back =
        select_head_.step() && select_head_.number(2) == query.network_id->value();
    select_head_.reset();
    if (is_back) continue;  // add_rows() has seen it
    auto then = find_old(id, query.at);
    if (then && is_wanted(query, *then)) piece.objects.push_back(*std::move(then));
  }
}

template <class Object>
void Versions<Object>::cut(Piece& piece, Id next) {
  piece.next = next;
  std::erase_if(piece.objects, [&](const Object& object) { return !(object.id < next); });
}

// From id to id, over the versions in between.
template <class Object>
void Versions<Object>::add_superseded(const Query& query, Piece& piece) {
  Id id = query.from;
  for (std::size_t visits = 0; id < piece.next; ++visits) {
    if (visits == query.visits_max) {
      cut(piece, id);
      break;
    }
    seek_.start(id.value(), query.at.value());
    if (!seek_.step()) break;
    const Id found(seek_.number(0));
    if (found != id) {  // its own first version may have ended before
      id = found;
      continue;
    }
    Object object = read(seek_);
    if (object.revision <= query.at) piece.objects.push_back(std::move(object));
    id = id + 1;
  }
  seek_.reset();
}

template class Versions<ipam::Vrf>;
template class Versions<ipam::Network>;
template class Versions<ipam::Allocation>;
template class Versions<ipam::Reservation>;
template class Versions<ipam::Vlan>;
template class Versions<ipam::Label>;
template class Versions<ipam::CustomField>;

}  // namespace state
