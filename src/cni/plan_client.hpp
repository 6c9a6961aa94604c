// Sends the plugin's requests to ipam, and turns each failure into a CNI error. All requests work
// with a token that is limited to one VRF. The connection retries and fails over.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/connection.hpp"
#include "client/request.hpp"
#include "cni/config.hpp"

namespace cni {

struct Network {
  std::string id;
  std::string vrf;
  std::string vrf_id;
  ipam::Prefix prefix;
  // The gateway from the CNI configuration, or else the network's gateway in ipam.
  std::optional<ipam::Address> gateway;
  std::string reservation = {};  // This is NetworkConfig::reservation.
};

struct Reservation {
  std::string id;
  ipam::Address first;
  ipam::Address last;

  bool contains(const ipam::Address& address) const { return first <= address && address <= last; }
};

struct Allocation {
  std::string id;
  std::string network_id;
  ipam::Address address;
  std::string owner;
  std::string hostname;
  json::value fence;
  json::value revision;
  // The time until a lease expires, measured by the server's clock. It is 0 if the server's time is
  // unknown, and unset for a permanent allocation.
  std::optional<std::int64_t> remaining_ms;
  // The time since the latest ADD, measured by the server's clock. It is 0 if the server's time is
  // unknown.
  std::int64_t age_ms = 0;
};

// Returns whether the error says that a network or its VRF does not exist.
bool is_missing(const Error& error);
// Returns whether the error says that an allocation was released or has expired.
bool has_ended(const Error& error);

class PlanClient {
 public:
  // `connection` must outlive the client.
  PlanClient(client::Connection& connection, std::string token, std::string message = {})
      : connection_(connection), token_(std::move(token)), message_(std::move(message)) {}

  Result<Network> network(const NetworkConfig& config);
  // Looks up Network::reservation, which must not be empty.
  Result<Reservation> reservation_of(const Network& network);
  // Returns whether the network or its configured reservation has no free address. For a network,
  // this is a stale read, which any node may serve from its local data.
  Result<bool> is_full(const NetworkConfig& config);
  // These three functions return active allocations. The first searches the given networks, and the
  // other two search every network that the token can see.
  Result<std::vector<Allocation>> allocations_in(const std::vector<Network>& networks,
                                                 const std::string& owner);
  Result<std::vector<Allocation>> allocations_of(const std::string& owner);
  Result<std::vector<Allocation>> allocations_with_prefix(const std::string& owner_prefix);
  Result<std::optional<Allocation>> holder_of(const ipam::Address& address, const std::string& vrf);
  // Creates the allocations atomically, so either all requests succeed or none does. Each request
  // is the body of a POST /allocations.
  Result<std::vector<Allocation>> allocate(json::array requests);
  // Returns the error that the request would cause, and changes nothing.
  Done preview(json::object request);
  // Releases the allocation. Also succeeds if it was already released or has expired.
  Done release(const Allocation& allocation);
  // Releases the allocation and returns true, unless it has changed since it was read. In that case
  // the allocation is kept and the result is false.
  Result<bool> release_unchanged(const Allocation& allocation);
  // Renews the lease. If `ttl_seconds` is unset, the allocation becomes permanent.
  Done renew(const Allocation& allocation, std::optional<std::uint64_t> ttl_seconds);
  // Records a repeated ADD, which resets the allocation's age and changes its revision.
  Done mark_added(const Allocation& allocation);

 private:
  Result<std::vector<Allocation>> search(const std::string& filter, const std::string& value);
  Result<json::value> get(const std::string& path, const client::Query& query);
  Result<json::value> send(http::Request request);

  client::Connection& connection_;
  const std::string token_;
  const std::string message_;
  // The server's time in the latest response, or 0 if that response had no Date header.
  std::int64_t server_time_ms_ = 0;
};

}  // namespace cni
