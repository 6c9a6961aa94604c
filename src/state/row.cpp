#include "state/row.hpp"

namespace state {

void RowBlock::add(const sqlite::Statement& statement) {
  const int columns = statement.columns();
  ASSERT(columns <= Row::columns_max);
  cells_.resize(cells_.size() + static_cast<std::size_t>(columns));
  auto cell = cells_.end() - columns;
  for (int i = 0; i < columns; ++i) {
    const Row::Value value = statement.value(i);
    *cell++ = {value.type, static_cast<std::uint32_t>(value.bytes.size()), value.integer};
    if (!value.bytes.empty()) bytes_ += value.bytes;
  }
  ends_.push_back(cells_.size());
}

}  // namespace state
