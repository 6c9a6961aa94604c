// Finds a network by its id, or by its CIDR and an optional VRF. Pure.
#pragma once

#include <optional>

#include "api/core/handlers.hpp"

namespace api {

// Each error of this class is the HTTP response.
class NetworkName {
 public:
  NetworkName() = default;
  NetworkName(Caller caller, const ipam::Prefix& prefix, std::optional<ipam::VrfReference> vrf)
      : caller_(std::move(caller)), prefix_(prefix), vrf_(std::move(vrf)) {}
  NetworkName(Caller caller, ipam::NetworkId id) : caller_(std::move(caller)), id_(id) {}
  // Reads the id in the path. The router has already replaced a CIDR.
  static base::Result<NetworkName, http::Response> read(const Call& call);
  // Finds the network among those that the caller may see. An error names `vrf_source` as the way
  // to choose a VRF, and the operation of a transaction if there is one.
  base::Result<const ipam::Network*, http::Response> find(
      const ipam::StateMachine& plan, std::string_view vrf_source = "?vrf=",
      std::optional<std::uint32_t> operation = std::nullopt) const;

 private:
  Caller caller_;
  std::optional<ipam::NetworkId> id_;
  ipam::Prefix prefix_;  // It is used if there is no id.
  std::optional<ipam::VrfReference> vrf_;
};

}  // namespace api
