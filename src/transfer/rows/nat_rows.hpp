// Stores the NAT rules of NetBox and phpIPAM in the rows of their inside hosts. This code does no
// I/O.
#pragma once

#include <string>
#include <string_view>

#include "ipam/model/addresses/nat.hpp"
#include "transfer/rows/row.hpp"

namespace transfer {

// Adds the entry to the metadata `key` of a host's row, and marks that key as derived. Returns
// false and changes nothing if the host has outside addresses in another VRF, if the key has a
// value from elsewhere, or if there is no room.
bool add_nat_entry(Row& inside, std::string_view key, const ipam::NatEntry& entry,
                   const std::string& outside_vrf);

// Returns whether a NAT entry of the row keeps the address from automatic allocation.
bool is_outside_address(const Object& row, const ipam::Address& address);

}  // namespace transfer
