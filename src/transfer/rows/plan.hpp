// Sorts the rows of a file so that each object comes after the objects that it depends on. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "transfer/rows/row.hpp"

namespace transfer {

// VRFs and labels come first, then VLANs, then networks, then the objects in networks. Objects of
// one rank do not need one another. Labels precede their users so that no implicit label takes
// their slugs.
inline constexpr std::size_t rank_max = 3;
std::size_t rank_of(const Object& object);

// Sorts the rows by rank, and keeps the order within each rank. It also splits reservations at the
// boundaries of the rows' networks, because a range may span several.
void arrange(std::vector<Row>& rows);

}  // namespace transfer
