// Stores values from a file in a row, in the same way for every format. For each value that cannot
// be stored, the functions append a description to `ignored`. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/row.hpp"

namespace transfer {

// The metadata key for the MAC addresses of a host after the first one, separated by spaces.
inline constexpr std::string_view more_macs_key = "more_macs";

// Adds a value to the metadata, shortened to the permitted size. It does nothing if the value is
// empty or the metadata already has the key.
void keep(ipam::Metadata& metadata, std::string_view key, std::string_view value,
          std::vector<std::string>& ignored);

// Stores the first of a list of MAC addresses as `mac`, where filters and DHCP exports find it, and
// the others as `more_macs`. Any other text is stored as `mac` unchanged.
void keep_macs(ipam::Metadata& metadata, std::string_view text, std::vector<std::string>& ignored);

// Stores the hostname and the name of a host. A hostname that DNS would not accept becomes the
// name, or metadata if there is another name. A name that DNS accepts fills an empty hostname.
void set_names(AllocationRow& row, const std::string& hostname, std::string name,
               std::vector<std::string>& ignored);

// Returns the text on one line, shortened to the size that a description may have.
std::string description_from(std::string_view text);

// Appends an item that the list does not have yet. A list stops growing once it is too long to be
// stored, so the time for one item is bounded.
void extend_list(std::string& list, std::string_view separator, std::string_view item);

}  // namespace transfer
