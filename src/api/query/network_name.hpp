// Finds a network by its id, or by its CIDR and an optional VRF. This code does no I/O.
#pragma once

#include <optional>

#include "api/core/handlers.hpp"

namespace api {

// On failure, the functions of this class return the HTTP error response.
class NetworkName {
 public:
  NetworkName() = default;
  NetworkName(Caller caller, const ipam::Prefix& prefix, std::optional<ipam::VrfReference> vrf)
      : caller_(std::move(caller)), prefix_(prefix), vrf_(std::move(vrf)) {}
  NetworkName(Caller caller, ipam::NetworkId id) : caller_(std::move(caller)), id_(id) {}
  // Reads the network id from the path. If the client gave a CIDR, the router has already replaced
  // it by an id.
  static std::expected<NetworkName, http::Response> read(const Call& call);
  // Finds the network among those that the caller may see. If the CIDR exists in several VRFs, the
  // error message tells the client to choose one with `vrf_source`. `operation` is the index of the
  // transaction operation to name in the error.
  std::expected<const ipam::Network*, http::Response> find(
      const ipam::StateMachine& plan, std::string_view vrf_source = "?vrf=",
      std::optional<std::uint32_t> operation = std::nullopt) const;

 private:
  Caller caller_;
  std::optional<ipam::NetworkId> id_;
  ipam::Prefix prefix_;  // This is used only if `id_` is not set.
  std::optional<ipam::VrfReference> vrf_;
};

}  // namespace api
