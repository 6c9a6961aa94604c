// Finds the audit entries that are in several sets of ids, newest first. Each set skips to the id
// that the others propose, so the cost depends on the smallest one. A search lasts for one query of
// Database, and reads only through the functions that it is given.
#pragma once

#include <cstdint>
#include <functional>
#include <queue>
#include <utility>
#include <vector>

namespace state {

// Some of 64 consecutive ids. Bit n stands for the id `number * size + n`.
struct AuditBlock {
  static constexpr std::uint64_t size = 64;

  std::uint64_t number = 0;
  std::uint64_t bits = 0;

  static AuditBlock of(std::uint64_t id) { return {id / size, std::uint64_t{1} << (id % size)}; }
  // Returns the block of this id, with all ids up to and including it.
  static AuditBlock ending_at(std::uint64_t id) {
    return {id / size, ~std::uint64_t{0} >> (size - 1 - id % size)};
  }
  // Returns the highest id that is not above `highest`, or 0 if there is none.
  std::uint64_t newest(std::uint64_t highest) const;
};
using AuditBlocks = std::vector<AuditBlock>;

// The union of several sources of ids, which are read only as far as they are needed.
class AuditIds {
 public:
  // Returns about `count` blocks with the newest ids up to `highest`, in descending order. Unless
  // the first block has such an id, the source is at its end. A source that wants to pause returns
  // the id at which it stopped, because searches tolerate false matches.
  using Source = std::function<AuditBlocks(std::uint64_t highest, std::size_t count)>;

  void add(Source source);
  // Returns the highest id that is not above `highest`, or 0 if there is none.
  // REQUIRES: `highest` is not above that of an earlier call.
  std::uint64_t newest(std::uint64_t highest);

 private:
  struct Cursor {
    Source source;
    AuditBlocks blocks = {};
    std::size_t position = 0;
    std::size_t used = 0;  // The number of `blocks` that were not skipped.

    std::uint64_t newest(std::uint64_t highest);
  };

  std::vector<Cursor> cursors_;
  // The next id and the index of each cursor that is not at its end.
  std::priority_queue<std::pair<std::uint64_t, std::size_t>> heads_;
};

class AuditSearch {
 public:
  // Searches the ids in [begin, end). REQUIRES: both are at least 1.
  AuditSearch(std::uint64_t begin, std::uint64_t end) : begin_(begin), highest_(end - 1) {}

  // A set is asked only for ids that the earlier sets have, so add the cheap ones first.
  void require(AuditIds set) { sets_.push_back(std::move(set)); }
  // Counts work toward the limit of one search. The unit is the reading of one row of the index.
  void charge(std::size_t rows) { rows_ += rows; }
  bool is_at_limit() const;

  // Returns the next id, or 0 at the end.
  std::uint64_t next();
  // Returns true if the search has reached its limit. The last id then need not match, and another
  // search can continue below it.
  bool is_paused() const { return is_paused_; }
  std::uint64_t begin() const { return begin_; }

 private:
  const std::uint64_t begin_;
  std::uint64_t highest_;
  std::vector<AuditIds> sets_;
  std::size_t rows_ = 0;
  bool is_paused_ = false;
};

}  // namespace state
