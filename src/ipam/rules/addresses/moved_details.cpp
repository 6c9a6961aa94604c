#include "ipam/rules/addresses/moved_details.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/catalog/network_values.hpp"

namespace ipam {
namespace {

// Removes the values that only described the host's old network.
void leave_network(Metadata& metadata, const Network& source, const Network& target) {
  if (source.id == target.id) return;
  // The NetBox API shows an address with this mask.
  if (const std::string* const length = find_value(metadata, "prefix_length");
      length != nullptr && base::parse_integer<std::uint64_t>(*length))
    metadata.erase("prefix_length");
  for (const std::string_view key : network_value_keys) {
    const std::string* const next = find_value(metadata_of(target), key);
    if (next != nullptr && !next->empty() && repeats_value(metadata, metadata_of(source), key))
      metadata.erase(std::string(key));
  }
}

}  // namespace

Allocate allocation_for_move(const Allocation& host, const Network& source, const Network& target) {
  AllocateOptions options;
  static_cast<AllocationExtras&>(options) = host.extras.value_or_default();
  leave_network(options.metadata, source, target);
  options.expires_at = host.expires_at;
  Allocate command;
  command.network = target.id;
  command.count = static_cast<std::uint64_t>(host.last.value - host.first.value) + 1;
  command.hostname = host.hostname;
  command.description = host.description;
  command.tags = host.tags;
  command.options = std::move(options);
  return command;
}

}  // namespace ipam
