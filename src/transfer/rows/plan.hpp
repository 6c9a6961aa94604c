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

// Brings the rows into this order, those of one rank in the order that they had, and splits
// reservations at the ends of the rows' networks: a range may lie in several.
void arrange(std::vector<Row>& rows);

}  // namespace transfer
