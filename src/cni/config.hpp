// Reads the `ipam` section of a CNI network configuration, and builds the owner strings of
// allocations. This code does no I/O.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/endpoint.hpp"
#include "client/json.hpp"
#include "cni/error.hpp"
#include "ipam/model/address.hpp"

namespace cni {

namespace json = boost::json;
using client::elements_of;
using client::member;
using client::parse_or_null;
using client::string_of;

inline constexpr std::string_view plugin_name = "ipam-cni";
inline constexpr std::size_t networks_max = 16;

struct NetworkConfig {
  std::string name;  // The ID or the CIDR of the network.
  // The VRF that selects among networks with the same CIDR. It may be empty.
  std::string vrf;
  std::optional<ipam::Address> gateway;
  // The ID or the reason of the reservation whose addresses containers get. It may be empty.
  std::string reservation = {};
};

// A network interface of a container.
struct Attachment {
  std::string container;
  std::string interface;
};

struct Config {
  std::string name;  // The name of the CNI network.
  std::string node;
  std::vector<client::ServerUrl> servers;
  std::string token_file, ca_file, certificate_file, key_file;
  std::vector<NetworkConfig> networks;
  json::array routes;
  std::optional<std::uint64_t> ttl_seconds;
  std::chrono::seconds timeout{10};
  bool is_del_best_effort = false;
  bool status_asks_server = false;

  // Returns the prefix that all owner strings of this node in this CNI network share.
  std::string owner_prefix() const;
  // Returns the owner string for the attachment's allocations. The result can exceed the API's
  // length limit for owners if the node and the network have long names.
  std::string owner_of(const Attachment& attachment) const;
};

// Returns whether the text is a valid container id or network name.
bool is_identifier(std::string_view text);

// Parses an `ipam` section. `hostname` is the default for its field `node`.
Result<Config> read_config(std::string_view name, const json::value& section,
                           std::string_view hostname);

}  // namespace cni
