// Finds the active allocations that have a hostname, in all networks. The readers that filter by
// hostname build this index in short steps, in the order of ids, and writes then keep it current.
// Indexing every allocation from the start was rejected, because it would slow down each restart
// and each write of a node that never gets such a request.
//
// This is not part of the replicated state, so no decision may read it. This code does no I/O. The
// object is part of Catalog.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string_view>

#include "base/assert.hpp"
#include "base/unicode.hpp"
#include "ipam/index/term_index.hpp"
#include "ipam/model/history.hpp"

namespace ipam {

class HostnameLookup {
 public:
  // Returns the term of a hostname, ignoring letter case and trailing dots. It reuses Term::tag(),
  // which is safe because this index contains no real tags.
  static Term term_of(std::string_view hostname) {
    const std::string folded = base::fold_case(hostname);
    return Term::tag(std::string_view(folded).substr(0, folded.find_last_not_of('.') + 1));
  }

  // Returns the lowest id, starting at `from`, that has one of the terms or is not indexed yet. The
  // result is number_max if there is none.
  std::uint64_t next(std::span<const Term> terms, std::uint64_t from) const {
    return std::min(terms_.next(terms, from), std::max(from, end_.value()));
  }

  // Every allocation with a lower id is indexed.
  AllocationId end() const { return end_; }
  // Indexes one more allocation.
  // REQUIRES: it has the lowest id that is at least end().
  void extend(const Allocation& allocation) {
    ASSERT(end_ <= allocation.id);
    end_ = allocation.id + 1;
    add(allocation);
  }
  // Marks the index as complete.
  // REQUIRES: all allocations have ids below end().
  void finish() { end_ = AllocationId(number_max); }

  void add(const Allocation& allocation) {
    if (covers(allocation)) terms_.add(term_of(allocation.hostname), allocation.id.value());
  }
  void remove(const Allocation& allocation) {
    if (covers(allocation)) terms_.remove(term_of(allocation.hostname), allocation.id.value());
  }

 private:
  bool covers(const Allocation& allocation) const {
    return allocation.id < end_ && !allocation.hostname.empty();
  }

  TermIndex terms_;
  AllocationId end_{1};
};

}  // namespace ipam
