// Who sent a request, and what of the plan they may see; or why they get no answer. How that is
// found out: sign_in.hpp. Pure.
#pragma once

#include <cstdint>
#include <expected>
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
  bool is_person = false;              // who signed in, here or at a proxy

  // If this is set, the state machine checks the role and the grants of each write. `role` is then
  // the role that applies in all of `vrfs`, which are the VRFs that the caller can read.
  bool has_grants = false;
  ipam::Role highest_role = ipam::Role::viewer;  // A grant gives this role somewhere.
  bool edits_everything = false;                 // One grant allows every edit.
  // Only a person has the next two. The second has the groups that some grant names.
  std::vector<std::string> person_groups = {};
  std::vector<std::string> granted_groups = {};
  // Only a caller with a session or a personal token has an identity (ipam::TokenOwner).
  std::string identity = {};
  bool is_session = false;
  bool is_read_only = false;
  std::uint64_t personal_token_seconds = 0;  // A session can create tokens that last this long.

  friend bool operator==(const Caller&, const Caller&) = default;

  bool is_limited() const { return !vrfs.empty(); }
  bool may_see(ipam::VrfId vrf) const;
  // Returns true if the caller has the role in at least a part of the address plan.
  bool has_role(ipam::Role needed) const;
  // Returns true if an editor may also change VRFs, VLANs and labels.
  bool may_change_catalog() const { return has_grants ? edits_everything : !is_limited(); }
  // Looks up the caller's token and grants. This object must outlive the result.
  ipam::Permissions permissions(const ipam::StateMachine& state) const;
  // Sets the role and the VRFs from the token and the groups. It returns false if they allow
  // nothing at all.
  bool take_permissions(const ipam::StateMachine& state);
  std::vector<std::string> group_names(const ipam::StateMachine& state) const;
  // nullptr where it is not there, or not for the caller to see.
  const ipam::Network* network(const ipam::StateMachine& state, ipam::NetworkId id) const;
  const ipam::Network* network(const ipam::PinnedView& plan, ipam::NetworkId id) const;
};

// Why a request is not answered for its sender: 401, and 429 for the last two.
enum class Denial : std::uint8_t {
  no_token,
  untrusted_proxy,  // names somebody as a proxy would that signs people in
  unknown_token,
  unknown_session,  // The cookie belongs to no session, or to one that has expired.
  expired_token,
  other_issuer,   // The person signed in at a provider that this node does not use.
  suspended,      // The person's account is no longer active in the directory.
  revoked_token,  // while the request was being answered
  changed_grants,  // This also happens during a request, and its status is 403.
  too_many_attempts,
  too_many_requests,  // of somebody; see request_rate.hpp
};
// Whoever it is may not do this: 403, with the reason.
struct Forbidden {
  std::string why;
  bool lacks_grant = false;  // A grant that this node has not yet applied could allow it.
  std::string cause = {};    // See Refusal::cause.

  friend bool operator==(const Forbidden&, const Forbidden&) = default;
};
// Fails if a caller who was admitted must now lose its stream.
using CheckCaller = std::function<std::expected<void, Denial>(const Caller&)>;
using Identity = std::variant<Caller, Denial, Forbidden>;

// Returns true if the caller can no longer read one of its VRFs, or no longer has the role. With
// `counts_gains`, it also returns true if the caller can now read more.
bool has_changed_grants(const Caller& caller, ipam::Role needed, const ipam::StateMachine& state,
                        bool counts_gains);

// 401 with WWW-Authenticate, or 429 with Retry-After.
http::Response denied(Denial denial);

}  // namespace api
