// Finds the network for GET /networks/{id}, by its id or by its CIDR and an optional `vrf`. Pure.
#pragma once

#include <optional>

#include "api/core/handlers.hpp"

namespace api {

// Errors are the answer.
class NetworkName {
 public:
  static base::Result<NetworkName, http::Response> read(const Call& call);
  // Among those that the caller may see.
  base::Result<const ipam::Network*, http::Response> find(const ipam::StateMachine& plan) const;

 private:
  Caller caller_;
  std::optional<ipam::NetworkId> id_;
  ipam::Prefix prefix_;  // where there is no id
  std::optional<ipam::VrfReference> vrf_;
};

}  // namespace api
