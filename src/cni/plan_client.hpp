// Sends the plugin's requests to ipam, and turns each failure into a CNI error. Every request is
// one that a token limited to one VRF may send. The connection retries and fails over.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/client/client.hpp"
#include "cni/config.hpp"

namespace cni {

struct Network {
  std::string id;
  std::string vrf;
  ipam::Prefix prefix;
  std::optional<ipam::Address> gateway;  // That of the configuration wins.
};

struct Allocation {
  std::string id;
  std::string network_id;
  ipam::Address address;
  std::string owner;
  std::string hostname;
  json::value fence;
  std::int64_t age_ms = 0;  // It is measured with the server's clock, and is 0 if that is unknown.
};

// Returns whether the error says that a network or its VRF does not exist.
bool is_missing(const Error& error);

class PlanClient {
 public:
  // `connection` outlives the client.
  PlanClient(cli::Connection& connection, std::string token)
      : connection_(connection), token_(std::move(token)) {}

  Result<Network> network(const NetworkConfig& config);
  // Any node may respond from its own data.
  Result<bool> is_full(const NetworkConfig& config);
  // Returns the active allocations in these networks. `filter` is "owner" or "owner_prefix".
  Result<std::vector<Allocation>> allocations(const std::vector<Network>& networks,
                                              std::string_view filter, std::string_view value);
  Result<std::optional<Allocation>> holder_of(const ipam::Address& address,
                                              const std::string& vrf);
  // Each operation is an allocation.create. All of them succeed, or none does.
  Result<std::vector<Allocation>> allocate(json::array operations);
  // An allocation that has already ended counts as released.
  Done release(const Allocation& allocation);
  Done renew(const Allocation& allocation, std::uint64_t ttl_seconds);

 private:
  struct Reply {
    json::value body;
    std::int64_t time_ms = 0;
  };
  Result<Reply> get(const std::string& path, const cli::Query& query);
  Result<Reply> post(const std::string& path, const json::object& body);
  Result<Reply> send(http::Request request);

  cli::Connection& connection_;
  const std::string token_;
};

}  // namespace cni
