#include "state/history/host_heads.hpp"

#include "ipam/model/history.hpp"

namespace state {
namespace {

std::uint64_t nearest_id(sqlite::Statement& select, std::uint64_t id, std::uint64_t otherwise) {
  select.start(id);
  const std::uint64_t found = select.step() ? select.number(0) : otherwise;
  select.reset();
  return found;
}

}  // namespace

HostHeads::HostHeads(sqlite::Connection& connection)
    : select_head_(connection.prepare(
          "SELECT network_id, iif(end_revision<=?2, end_status, status), revision FROM allocations "
          "LEFT JOIN allocation_ends USING(id) WHERE id=?1 AND revision<=?2 "
          "UNION ALL SELECT * FROM (SELECT network_id, status, revision FROM old_allocations "
          "WHERE id=?1 AND until>?2 ORDER BY until LIMIT 1)")),
      select_from_(connection.prepare("SELECT id FROM allocations WHERE id>=? ORDER BY id")),
      select_before_(connection.prepare("SELECT id FROM allocations WHERE id<? ORDER BY id DESC")) {
}

std::optional<HostHeads::Head> HostHeads::find(std::uint64_t id, std::uint64_t at) {
  std::optional<Head> head;
  select_head_.start(id, at);
  if (select_head_.step() && select_head_.number(2) <= at)
    head = Head{select_head_.number(0), select_head_.number(1) == 1};
  select_head_.reset();
  return head;
}

// Ids are issued in ascending order, so a binary search finds the boundary.
std::uint64_t HostHeads::end_of_ids(std::uint64_t at) {
  if (searched_at_ == at) return searched_end_;
  std::uint64_t high = last_before(ipam::number_max);
  if (high == 0 || find(high, at)) return high + 1;
  for (std::uint64_t low = 1; low < high;) {
    const std::uint64_t middle = low + (high - low) / 2;
    if (find(first_from(middle), at))
      low = middle + 1;
    else
      high = middle;
  }
  searched_at_ = at;
  return searched_end_ = high;
}

std::uint64_t HostHeads::first_from(std::uint64_t id) {
  return nearest_id(select_from_, id, ipam::number_max);
}

std::uint64_t HostHeads::last_before(std::uint64_t id) { return nearest_id(select_before_, id, 0); }

}  // namespace state
