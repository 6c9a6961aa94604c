// Merges the export with the base file (--base), a list of Kea subnets that the administrator
// maintains. This code does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace syncer::dhcp {

// Returns the text of a file, or the reason why it cannot be read.
using ReadFile = std::function<std::expected<std::string, std::string>(std::string_view path)>;

// Returns the active allocations, oldest first and as the API lists them, whose metadata has one
// of the values under the key.
using FindAllocations = std::function<std::expected<boost::json::array, std::string>(
    const std::string& key, const std::vector<std::string>& values)>;

struct BaseContext {
  boost::json::value configured = nullptr;  // See KeaSettings::configured.
  std::string file = {};  // The generated file, which has the IDs of entries that have none.
  FindAllocations find_allocations = {};
  // Gives the result of ipam 1.6.0, so that the settings which it dropped can be held back.
  bool uses_rules_of_1_6 = false;
};

struct MergedSubnets {
  std::string text;
  // Warnings about differences between the base file and the address plan, about subnets that exist
  // only in the base file, and about base file settings that the merge drops.
  std::vector<std::string> warnings;
};

// Merges the export with the base file by the rules of subnet_merger.hpp. The base file may use
// Kea's comments and includes.
std::expected<MergedSubnets, std::string> merge_with_base(std::string_view exported,
                                                          const std::string& base_file,
                                                          const ReadFile& read_file,
                                                          const BaseContext& context = {});

}  // namespace syncer::dhcp
