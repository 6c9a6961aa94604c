// Reads the administrator's own files for Kea: the list of subnets that is merged with the export
// (--base), and the lease database of the main configuration. This code does no I/O.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace syncer::dhcp {

// Returns the text of a file, or the reason why it cannot be read.
using ReadFile = std::function<base::Result<std::string, std::string>(std::string_view path)>;

struct MergedSubnets {
  std::string text;
  // The warnings say where the base file differs from the address plan, which subnets only the base
  // file has, and which of its settings are lost.
  std::vector<std::string> warnings;
};

// Merges the export with the base file by the rules of subnet_merger.hpp. The base file may use
// Kea's comments and includes.
base::Result<MergedSubnets, std::string> merge_with_base(std::string_view exported,
                                                         const std::string& base_file,
                                                         const ReadFile& read_file);

// Returns whether Kea keeps its leases only in memory, which a reload clears. Parts of the
// configuration that cannot be read are skipped, because Kea's checker reports them.
bool forgets_leases_at_reload(const std::string& configuration_file, const ReadFile& read_file);

}  // namespace syncer::dhcp
