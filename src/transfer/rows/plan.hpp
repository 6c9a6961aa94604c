// Sorts the rows of a file so that each object comes after the objects that it depends on. This
// code does no I/O.
#pragma once

#include <cstddef>
#include <vector>

#include "transfer/rows/row.hpp"

namespace transfer {

// Objects are imported in the order of their rank: VRFs and labels, then VLANs, then networks, then
// the objects in networks. Objects of one rank do not depend on each other. Labels come before the
// objects that use them, so that no automatically created label takes their slugs.
inline constexpr std::size_t rank_max = 3;
std::size_t rank_of(const Object& object);

// Sorts the rows by rank, and keeps the order within each rank. It also splits reservations at the
// boundaries of the rows' networks, because a range may span several networks.
void arrange(std::vector<Row>& rows);

}  // namespace transfer
