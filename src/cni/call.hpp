// Reads one call of the plugin from its environment and its standard input. This code does no I/O.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/arguments.hpp"
#include "cni/config.hpp"

namespace cni {

// The supported versions of the CNI specification, in ascending order. They compare correctly as
// strings.
inline constexpr std::array<std::string_view, 7> versions = {"0.1.0", "0.2.0", "0.3.0", "0.3.1",
                                                             "0.4.0", "1.0.0", "1.1.0"};

enum class Verb : std::uint8_t { add, del, check, status, gc };

struct Call {
  Verb verb = Verb::add;
  std::string version;
  Config config;
  Attachment attachment;  // Empty for STATUS and GC.

  // The members from here on to `dns` are used by ADD.
  std::vector<ipam::Address> requested;
  std::string pod;
  json::object metadata;
  // True if the network must have a gateway. Without a gateway, the interface plugin would pick an
  // address for itself, and ipam could allocate the same address to a container.
  bool needs_gateway = false;
  json::value dns;

  std::vector<ipam::Address> previous;  // The addresses of prevResult.
  // For GC, the attachments that are still in use. Unset if the runtime did not send that list.
  std::optional<std::vector<Attachment>> valid;
};

// Returns the addresses in a result of any version.
std::vector<ipam::Address> addresses_of(const json::value& result);

// Returns the CNI version to use for the output: the version of the input if that is supported, and
// otherwise the latest version.
std::string version_of(const json::value& input);

Result<Call> read_call(const cli::Environment& environment, const json::value& input,
                       std::string_view hostname);

}  // namespace cni
