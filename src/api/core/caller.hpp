// Who sent a request, and what of the plan they may see; or why they get no answer. How that is
// found out: sign_in.hpp. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "http/message.hpp"
#include "ipam/pinned_view.hpp"
#include "ipam/state_machine.hpp"

namespace api {

struct Caller {
  std::string actor = "system";  // for the audit log: a person, or the name of the token
  ipam::Role role = ipam::Role::admin;
  std::vector<ipam::VrfId> vrfs = {};  // limited to these, ascending; empty: not limited
  ipam::TokenId token = {};            // none where it is somebody of this machine
  bool is_person = false;              // who has the rights of the token by a group of theirs

  friend bool operator==(const Caller&, const Caller&) = default;

  bool is_limited() const { return !vrfs.empty(); }
  bool may_see(ipam::VrfId vrf) const;
  // nullptr where it is not there, or not for the caller to see.
  const ipam::Network* network(const ipam::StateMachine& state, ipam::NetworkId id) const;
  const ipam::Network* network(const ipam::PinnedView& plan, ipam::NetworkId id) const;
};

// Why a request is not answered for its sender: 401, and 429 for the last two.
enum class Denial : std::uint8_t {
  no_token,
  untrusted_proxy,  // names somebody as a proxy would that signs people in
  unknown_token,
  expired_token,
  revoked_token,  // while the request was being answered
  too_many_attempts,
  too_many_requests,  // of somebody; see request_rate.hpp
};
// Whoever it is may not do this: 403, with the reason.
struct Forbidden {
  std::string why;

  friend bool operator==(const Forbidden&, const Forbidden&) = default;
};
// Whether a token that was good has stopped being so, and why.
using DenialOf = std::function<std::optional<Denial>(ipam::TokenId)>;
using Identity = std::variant<Caller, Denial, Forbidden>;

// 401 with WWW-Authenticate, or 429 with Retry-After.
http::Response denied(Denial denial);

}  // namespace api
