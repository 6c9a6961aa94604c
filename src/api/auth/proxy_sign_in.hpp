// Authentication by a reverse proxy such as oauth2-proxy or Authelia, which sends the user's name
// and groups in headers. These headers are ignored unless they come from a trusted proxy.
//
// A user has the grants of all their groups. A GroupToken rule can also map a group to a token. The
// user then gets the token's permissions while the token is valid. Only the first matching rule
// applies, because a command can name only one token. This code does no I/O.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "api/core/caller.hpp"
#include "base/sha256.hpp"
#include "ipam/model/address.hpp"

namespace api {

inline constexpr std::string_view proxy_secret_header = "X-Ipam-Proxy-Secret";
inline constexpr std::string_view any_group = ipam::everybody_group;

struct GroupToken {
  std::string group;
  std::string token;  // the name of the token

  friend bool operator==(const GroupToken&, const GroupToken&) = default;
};

struct ProxyRules {
  // These two fields identify a trusted proxy. The proxy's address must be in one of `addresses`,
  // and the proxy must send a secret whose hash is `secret_hash`. If only one field is set, only
  // that check applies.
  std::vector<ipam::Prefix> addresses = {};
  std::optional<base::Sha256> secret_hash = {};
  std::vector<GroupToken> groups = {};  // The first rule that matches the user applies.
  std::string user_header = "X-Forwarded-User";
  std::string groups_header = "X-Forwarded-Groups";
  // If true, proxy authentication is on even if `groups` is empty.
  bool is_enabled = false;
  // The character between the names in `groups_header`. It is never guessed, because somebody who
  // can name a group "x|admins" would then be in the group "admins".
  std::string groups_separator = ",";

  bool is_on() const { return is_enabled || !groups.empty(); }
};

// Where a request came from.
struct Peer {
  bool is_trusted_proxy = false;
  // The client's IPv4 address, or the /64 prefix of its IPv6 address. The prefix is used because
  // one host can use every address in a /64. Behind a trusted proxy, the address comes from
  // X-Forwarded-For.
  std::string source;
};
Peer peer_of(const ProxyRules& rules, const http::Request& request);

// Returns the identity of the user that the proxy's headers name, or nullopt if they name no user.
// REQUIRES: the request comes from a trusted proxy.
std::optional<Identity> signed_in_by_proxy(const ProxyRules& rules, const http::Request& request,
                                           const ipam::StateMachine& state,
                                           const ipam::ExpiryClock& clock);

// Fails if the audit log cannot show this name. The message begins with
// `source`, which says where the name came from.
std::expected<void, std::string> check_person_name(std::string_view source,
                                                   const std::string& name);
// Returns the groups that have a grant. It checks `groups` and the built-in group that contains
// every user.
std::vector<std::string> groups_with_grants(std::vector<std::string> groups,
                                            const ipam::GrantTable& grants);

}  // namespace api
