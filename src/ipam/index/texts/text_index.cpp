#include "ipam/index/texts/text_index.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <vector>

#include "base/assert.hpp"
#include "ipam/index/address_plan.hpp"
#include "ipam/model/history.hpp"

namespace ipam {
namespace {

// Blocks begin and end only at such ids, so reads that start anywhere do not fragment the index.
std::uint64_t boundary_below(std::uint64_t id) { return id - id % block_rows_max; }

}  // namespace

TextIndex& AddressPlan::text_index() {
  if (!text_index_) text_index_ = std::make_shared<TextIndex>(*this);
  return *text_index_;
}

TextBlock& TextIndex::block_at(std::uint64_t id, TextReader& reader) {
  ASSERT(id < number_max);
  const auto following = by_end_.upper_bound(id);
  std::uint64_t end = following != by_end_.end() ? following->second.begin() : number_max;
  if (end <= id) return following->second;

  // The block also covers the unused ids before it, of which a restore leaves millions.
  const AllocationTable::ById& all = plan_.allocations();
  auto it = all.lower_bound(AllocationId(boundary_below(id)));
  std::uint64_t begin = following != by_end_.begin() ? std::prev(following)->first : 0;
  if (auto before = it; before != all.begin())
    begin = std::max(begin, boundary_below((*--before).id().value()) + block_rows_max);

  std::vector<PackedAllocation> hosts;
  hosts.reserve(block_rows_max);
  const auto last = all.end();
  const std::uint64_t first_id = it != last ? (*it).id().value() : 0;
  for (; it != last; ++it) {
    const std::uint64_t own = (*it).id().value();
    if (hosts.size() == block_rows_max || own - first_id > TextBlock::id_distance_max)
      end = std::min(end, boundary_below(own));
    if (own >= end) break;
    hosts.push_back(*it);
  }
  reader.work += hosts.size();
  while (!hosts.empty() && hosts.back().id().value() >= end) hosts.pop_back();
  ASSERT(begin <= id && id < end);
  return by_end_.try_emplace(following, end, begin, end, hosts)->second;
}

void TextIndex::note_write(AllocationId id, PackedAllocation host) {
  const auto block = by_end_.upper_bound(id.value());
  if (block != by_end_.end() && block->second.begin() <= id.value() &&
      !block->second.replace(id, host))
    by_end_.erase(block);
}

void TextIndex::visit_hosts(AllocationId from,
                            const std::function<bool(PackedAllocation)>& visit) const {
  const AllocationTable::ById& all = plan_.allocations();
  for (auto it = all.lower_bound(from); it != all.end() && visit(*it);) ++it;
}

void TextIndex::note_observation(AllocationId id) {
  const auto block = by_end_.upper_bound(id.value());
  if (block != by_end_.end() && block->second.begin() <= id.value())
    block->second.note_observation(id);
}

}  // namespace ipam
