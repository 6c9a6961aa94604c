// Formats the plugin's JSON output for each version of the CNI specification. This code does no
// I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cni/call.hpp"

namespace cni {

struct Assignment {
  ipam::Address address;
  int prefix_length = 0;
  std::optional<ipam::Address> gateway;
};

std::string result_json(const Call& call, const std::vector<Assignment>& assignments);
std::string version_json();
// Returns the JSON text of a CNI error. `command` is the value of CNI_COMMAND.
std::string error_json(std::string_view command, std::string_view version, Error error);

}  // namespace cni
