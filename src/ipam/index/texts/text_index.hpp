// Lets searches and filters skip most allocations that lack a text or a number. It divides the
// active allocations into blocks by id. Reads build each block when they first reach it, so a node
// that is never searched pays nothing.
//
// The index is not part of the replicated state, and no decision may depend on it. AddressPlan owns
// it, and api/filter/sieve.hpp reads it. This code does no I/O and runs on the io thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "ipam/index/texts/text_block.hpp"

namespace ipam {

class TextIndex {
 public:
  explicit TextIndex(const AddressPlan& plan) : plan_(plan) {}

  // The reader and the block are valid until the next write.
  TextReader reader() const { return TextReader(plan_); }
  // Returns the block that covers the id. REQUIRES: the id is below number_max.
  TextBlock& block_at(std::uint64_t id, TextReader& reader);
  // Visits the active allocations from this id on without unpacking them, and builds no block.
  void visit_hosts(AllocationId from, const std::function<bool(PackedAllocation)>& visit) const;

  // Must be called whenever an allocation is added, replaced or removed. `host` is its new handle,
  // which is empty after a removal.
  void note_write(AllocationId id, PackedAllocation host);
  // Must be called when the allocation may have got another observation.
  void note_observation(AllocationId id);
  // Must be called when networks move to another VRF, which has other observations.
  void forget_observations() {
    for (auto& [end, block] : by_end_) block.forget_observations();
  }

 private:
  const AddressPlan& plan_;
  std::map<std::uint64_t, TextBlock> by_end_;
};

}  // namespace ipam
