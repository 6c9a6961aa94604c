#include "state/history/audit_search.hpp"

#include <algorithm>
#include <bit>
#include <limits>

namespace state {
namespace {

// A search pauses after this much work, so that writes and other queries get their turn.
constexpr std::size_t searched_rows_max = 50'000;
// A new lookup costs about as much as reading this many more rows. A cursor therefore reads further
// ahead for as long as it uses one in so many.
constexpr std::size_t read_ahead_factor = 3;
constexpr std::size_t read_ahead_max = 128;

}  // namespace

std::uint64_t AuditBlock::newest(std::uint64_t highest) const {
  const AuditBlock last = ending_at(highest);
  const std::uint64_t left = number == last.number ? bits & last.bits : bits;
  if (number > last.number || left == 0) return 0;
  return number * size + size - 1 - static_cast<std::uint64_t>(std::countl_zero(left));
}

std::uint64_t AuditIds::Cursor::newest(std::uint64_t highest) {
  for (const std::size_t previous = position; position < blocks.size(); ++position)
    if (const std::uint64_t id = blocks[position].newest(highest)) {
      if (position != previous) ++used;
      return id;
    }
  blocks = source(highest, std::clamp<std::size_t>(used * read_ahead_factor, 1, read_ahead_max));
  position = 0;
  used = 1;
  return blocks.empty() ? 0 : blocks.front().newest(highest);
}

void AuditIds::add(Source source) {
  heads_.emplace(std::numeric_limits<std::uint64_t>::max(), cursors_.size());
  cursors_.push_back({std::move(source)});
}

std::uint64_t AuditIds::newest(std::uint64_t highest) {
  while (!heads_.empty() && heads_.top().first > highest) {
    const std::size_t index = heads_.top().second;
    heads_.pop();
    if (const std::uint64_t id = cursors_[index].newest(highest)) heads_.emplace(id, index);
  }
  return heads_.empty() ? 0 : heads_.top().first;
}

bool AuditSearch::is_at_limit() const { return rows_ > searched_rows_max; }

std::uint64_t AuditSearch::next() {
  for (std::size_t agreeing = 0; !is_paused_ && highest_ >= begin_;) {
    is_paused_ = is_at_limit();
    if (is_paused_ || agreeing == sets_.size()) return highest_--;
    const std::uint64_t id = sets_[agreeing].newest(highest_);
    agreeing = id == highest_ ? agreeing + 1 : 0;
    highest_ = id;
  }
  return 0;
}

}  // namespace state
