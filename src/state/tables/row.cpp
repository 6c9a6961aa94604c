#include "state/tables/row.hpp"

namespace state {

void RowBlock::add(std::span<const Row::Value> row) {
  ASSERT(row.size() <= Row::columns_max);
  for (const Row::Value& value : row) {
    cells_.push_back({value.type, static_cast<std::uint32_t>(value.bytes.size()), value.integer});
    if (!value.bytes.empty()) bytes_ += value.bytes;
  }
  ends_.push_back(cells_.size());
}

}  // namespace state
