// Merges the export for Kea with the administrator's own list of subnets (--base). Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace syncer::dhcp {

// Returns the text of a file, or the reason why it cannot be read.
using ReadFile = std::function<base::Result<std::string, std::string>(std::string_view path)>;

// An entry of the base file whose subnet is in the export keeps its id, options and other
// settings. It gets the export's pools and hosts, and its router if it has none. The other entries
// follow unchanged. The base file may use Kea's comments and includes.
base::Result<std::string, std::string> merge_with_base(std::string_view exported,
                                                       const std::string& base_file,
                                                       const ReadFile& read_file);

}  // namespace syncer::dhcp
