// Finds the active allocations that have a hostname, in all networks. The readers that filter by
// hostname build this index in short steps, in the order of ids, and writes then keep it current.
// Indexing every allocation from the start was rejected, because it would slow down each restart
// and each write of a node that never gets such a request.
//
// This is not part of the replicated state, so no decision may read it. Pure; part of Catalog.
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
  // Letter case and final dots make no difference. The index has no tags, so their terms are free.
  static Term term_of(std::string_view hostname) {
    const std::string folded = base::fold_case(hostname);
    return Term::tag(std::string_view(folded).substr(0, folded.find_last_not_of('.') + 1));
  }

  // Returns the lowest id from `from` on that has one of the terms or is not indexed yet. The
  // result is number_max if there is none.
  std::uint64_t next(std::span<const Term> terms, std::uint64_t from) const {
    return std::min(terms_.next(terms, from), std::max(from, end_.value()));
  }

  // Every allocation with a lower id is indexed.
  AllocationId end() const { return end_; }
  // REQUIRES: this is the first allocation from end() on.
  void extend(const Allocation& allocation) {
    ASSERT(end_ <= allocation.id);
    end_ = allocation.id + 1;
    add(allocation);
  }
  // REQUIRES: there is no allocation from end() on.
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
