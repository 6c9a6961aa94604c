// Sorts the rows of a file so that each object comes after the objects that it depends on. This
// code does no I/O.
#pragma once

#include <cstddef>
#include <vector>

#include "transfer/rows/row.hpp"

namespace transfer {

// The rank determines the order in which objects are imported: VRFs and labels, then VLANs, then
// networks, then the objects in networks. Objects of one rank do not depend on each other. Labels
// come first because an object can create a label automatically, and that label could take the slug
// of a label in the file.
inline constexpr std::size_t rank_max = 3;
std::size_t rank_of(const Object& object);

// Sorts the rows by rank, and keeps the order within each rank. It also splits reservations at the
// boundaries of the rows' networks, because a range may span several networks.
void arrange(std::vector<Row>& rows);

}  // namespace transfer
