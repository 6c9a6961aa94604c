#include "state/tables/row.hpp"

namespace state {

void RowBlock::add(std::span<const Row::Value> row) {
  ASSERT(row.size() <= Row::columns_max);
  for (const Row::Value& value : row) {
    Cell& cell = cells_.emplace_back();
    cell.type = value.type;
    cell.size = static_cast<std::uint32_t>(value.bytes.size());
    cell.integer = value.integer;
    if (!value.bytes.empty()) bytes_ += value.bytes;
  }
  ends_.push_back(cells_.size());
}

RowBlock RowBlock::empty_like() const {
  RowBlock block;
  block.cells_.reserve(cells_.size());
  block.ends_.reserve(ends_.size());
  block.bytes_.reserve(bytes_.size());
  return block;
}

}  // namespace state
