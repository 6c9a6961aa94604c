// Stores values from a file in a row, in the same way for every format. The functions append a kind
// of ignored data to `ignored` for each value that does not fit. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer {

// Adds a value to the metadata, shortened to the permitted size. It does nothing if the value is
// empty or the metadata already has the key.
void keep(ipam::Metadata& metadata, std::string_view key, std::string_view value,
          std::vector<std::string>& ignored);

// Stores the hostname and the name of a host. A hostname that DNS would not accept becomes the
// name, or metadata if there is another name. A name that DNS accepts fills an empty hostname.
void set_names(AllocationRow& row, const std::string& hostname, std::string name,
               std::vector<std::string>& ignored);

}  // namespace transfer
