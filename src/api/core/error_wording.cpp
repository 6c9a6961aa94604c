#include "api/core/error_wording.hpp"

#include <array>
#include <cstddef>
#include <string_view>

namespace api {

namespace {

// The phrases to replace in error details. Write advice about a request field in the form "set
// force: true", because the CLI translates that form to a flag.
constexpr std::array rewordings{
    Rewording{ipam::ErrorCode::address_not_usable,
              "; with force: true it is recorded all the same",
              "; to record it anyway, set force: true"},
    Rewording{ipam::ErrorCode::address_in_quarantine,
              "with force: true it is handed out all the same",
              "to allocate it anyway, set force: true"},
    Rewording{ipam::ErrorCode::address_reserved,
              "with force: true it is handed out all the same",
              "to allocate it anyway, set force: true"},
    Rewording{ipam::ErrorCode::network_not_active,
              "it hands out no addresses by itself; one that is named by ip is handed out with "
              "force: true",
              "it does not allocate addresses automatically; to allocate a specific address, give "
              "ip and set force: true"},
    Rewording{ipam::ErrorCode::network_not_active,
              "it hands out no blocks by itself; a network in it can be added by its CIDR",
              "it does not allocate subnets automatically; add the subnet by its CIDR instead"},
    Rewording{ipam::ErrorCode::address_in_quarantine, " waits until ", " is in quarantine until "},
    Rewording{ipam::ErrorCode::address_in_quarantine,
              " before it is handed out again, after ",
              ", after the end of "},
    Rewording{ipam::ErrorCode::address_in_quarantine,
              "would not hand it out then",
              "would not have it among its usable addresses"},
    Rewording{ipam::ErrorCode::address_in_quarantine,
              "would not hand all of it out then",
              "would not have all of it among its usable addresses"},
    Rewording{ipam::ErrorCode::address_reserved,
              "would have a part of it alone",
              "would contain only part of it"},
    Rewording{ipam::ErrorCode::address_reserved,
              "would not have all of it",
              "would not contain the whole reservation"},
    Rewording{ipam::ErrorCode::reservation_overlaps, " has addresses of ", " overlaps "},
    Rewording{ipam::ErrorCode::address_not_usable, " has addresses of ", " overlaps "},
    Rewording{ipam::ErrorCode::allocation_in_the_way,
              "would not hand out",
              "would not include in its usable addresses"},
    Rewording{ipam::ErrorCode::allocation_in_the_way,
              "would have in part alone",
              "would contain only in part"},
    Rewording{ipam::ErrorCode::child_holds_allocations,
              "would have a part alone",
              "would contain only a part"},
    Rewording{ipam::ErrorCode::hostname_in_use, " has it with ", " uses it for "},
    Rewording{ipam::ErrorCode::network_full, " in a row", " consecutive addresses"},
    Rewording{ipam::ErrorCode::network_full, "wanted, the longest", "requested, but the longest"},
    Rewording{ipam::ErrorCode::network_full,
              "wanted, within what range, exclude and align leave",
              "requested, but too few are free within the given range, exclude and align"},
    Rewording{ipam::ErrorCode::stale_fence,
              "its address was handed out anew; look with GET before you change it",
              "its address was allocated again; check the current allocation before you change it"},
    Rewording{ipam::ErrorCode::idempotency_key_reused,
              "came with another request before",
              "was already used for a different request"},
    Rewording{ipam::ErrorCode::precondition_failed, "it is of revision ", "it is at revision "},
    Rewording{ipam::ErrorCode::precondition_failed,
              "which If-Match does not name",
              "which does not match If-Match; read it again, then repeat the change"},
    Rewording{ipam::ErrorCode::too_many_reservations, " are the most", " is the maximum"},
    Rewording{ipam::ErrorCode::invalid_argument, " are the most", " is the maximum"},
    Rewording{ipam::ErrorCode::too_many_reservations,
              "the most there may be",
              "which is the maximum; delete one first"},
    Rewording{ipam::ErrorCode::network_in_the_way, "would come to lie in", "would end up inside"},
    Rewording{ipam::ErrorCode::network_has_allocations,
              "and lies in no network that could take them",
              "and has no parent network that could take them"},
    Rewording{ipam::ErrorCode::too_much_to_move,
              "what is before this makes",
              "the operations before this one make"},
    Rewording{ipam::ErrorCode::too_much_to_move,
              "what is before this goes over",
              "the operations before this one examine"},
    Rewording{ipam::ErrorCode::too_much_to_move,
              "send it in several requests",
              "send them in several requests"},
    Rewording{ipam::ErrorCode::forbidden,
              "and this is not about one of their networks",
              "and this request is not for a network in one of them"},
    Rewording{ipam::ErrorCode::invalid_argument,
              "ip does not go with",
              "ip cannot be combined with"},
    Rewording{ipam::ErrorCode::invalid_argument,
              "false does not go with",
              "false cannot be combined with"},
    Rewording{ipam::ErrorCode::invalid_argument, "force needs an ip", "force requires ip"},
    Rewording{ipam::ErrorCode::invalid_argument, "override needs an ip", "override requires ip"},
    Rewording{ipam::ErrorCode::invalid_argument,
              "strategy sticky needs an owner, and gives one address",
              "the strategy sticky requires an owner, and it can allocate only one address"},
    Rewording{ipam::ErrorCode::invalid_argument, "ip is no multiple of", "ip is not a multiple of"},
    Rewording{ipam::ErrorCode::invalid_argument,
              "where contiguous is false",
              "if contiguous is false"},
    Rewording{ipam::ErrorCode::invalid_argument,
              "a network gets another cidr or another vrf, one after the other",
              "cidr and vrf cannot change in the same request; change one, then the other"},
    Rewording{ipam::ErrorCode::invalid_argument,
              "can refer to earlier ones alone",
              "can refer only to earlier operations"},
    Rewording{ipam::ErrorCode::invalid_argument,
              "an admin is not limited to VRFs",
              "an admin token cannot be limited to VRFs"},
    Rewording{ipam::ErrorCode::invalid_argument,
              "the command takes no precondition",
              "this request does not support If-Match"},
};

}  // namespace

std::span<const Rewording> rewording_table() { return rewordings; }

std::string detail_for_users(const ipam::Error& error) {
  std::string detail = error.detail;
  for (const Rewording& rewording : rewordings) {
    if (rewording.code != error.code) continue;
    const std::size_t position = detail.find(rewording.stored);
    if (position != std::string::npos)
      detail.replace(position, rewording.stored.size(), rewording.shown);
  }
  return detail;
}

}  // namespace api
