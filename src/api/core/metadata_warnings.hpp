// Checks the metadata keys that have a meaning, with the parsers that later read them. A bad value
// is stored all the same, because metadata accepts any string. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "ipam/model/command.hpp"

namespace api {

// Returns a warning for each distinct entry that the command writes and that ipam cannot use.
std::vector<std::string> metadata_warnings(const ipam::CommandBody& body);

}  // namespace api
