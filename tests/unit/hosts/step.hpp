// Describes one request for the oracle: the client's intent, the response, and the address plan
// before and after the request.
#pragma once

#include <algorithm>
#include <boost/json/value.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>

#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/addresses/overrides.hpp"
#include "plan.hpp"
#include "warnings.hpp"

namespace hosts {

namespace json = boost::json;

// A host's request for addresses.
struct Claim {
  // The requested address, or nullopt if the server chooses the address.
  std::optional<ipam::Address> address = {};
  ipam::Overrides overrides = {};
  std::string owner = {};
  std::optional<ipam::Strategy> strategy = {};
};

// A successful write, with the revision that its response had in X-Ipam-Revision.
struct PastWrite {
  ipam::Revision revision;
  std::shared_ptr<const Plan> before;
  std::shared_ptr<const Plan> after;
  std::optional<ipam::TimeMs> imported_at = {};  // Set if the write is an import.
};

using AllocationTest = std::function<bool(const ipam::Allocation&)>;

inline AllocationTest has_id(ipam::AllocationId id) {
  return [id](const ipam::Allocation& one) { return one.id == id; };
}
inline AllocationTest is_in(ipam::NetworkId id) {
  return [id](const ipam::Allocation& one) { return one.network_id == id; };
}
inline bool is_meant(const std::vector<AllocationTest>& tests, const ipam::Allocation& allocation) {
  return std::ranges::any_of(tests, [&](const AllocationTest& test) { return test(allocation); });
}

// The protections that a request can end by editing a network or a reservation.
enum class Kind : std::uint8_t { gateway, reservation, pool, period };
using Kinds = std::vector<Kind>;

struct Freeing {
  Kind kind;
  // It gets the plan that the write meets, because other writes may overtake the request.
  std::function<bool(const Plan&, const Spot&)> covers;
};

// The changes that a request is allowed to make. By default, it may free and take nothing.
struct Intent {
  // The requests for addresses, by hostname. Each generated hostname is unique.
  std::map<std::string, Claim> claims = {};
  std::optional<Claim> other_claim = {};  // for a new host with any other name
  std::vector<AllocationTest> releases = {};
  std::vector<AllocationTest> doubtful_releases = {};  // A warning must name these hosts.
  std::vector<AllocationTest> moves = {};
  std::vector<Freeing> frees = {};
  std::set<ipam::NetworkId> deleted_networks = {};  // without keeping their contents
  std::optional<ipam::Address> pool_start = {};  // of a range that a file gives to DHCP
  std::optional<Spot> router = {};               // the gateway that a file states
  ipam::TimeMs clock_step_ms = 0;                // Every deadline must move by this much.
  // If the request imports an unedited export, this is the plan that was exported.
  std::shared_ptr<const Plan> exported = {};
  std::vector<AllocationTest> sets_leases = {};
  std::vector<std::pair<Spot, ipam::TimeMs>> sightings = {};
  std::optional<std::pair<ipam::VrfId, ipam::Prefix>> forgets = {};
  bool forgets_vacated = false;  // `forgets` applies to vacated addresses instead of observations.
  bool ignores_leases = false;
  bool chooses_subnets = false;
  std::optional<PastWrite> undoes = {};
  bool links_networks = false;  // True if the request may set the VLAN of an existing network.
  bool is_generated = false;    // True if another program wrote the imported file.
  bool is_import = false;
  bool edits_vlans = false;
  bool merges_labels = false;
  bool edits_grants = false;
  bool is_transaction = false;
  bool is_dry_run = false;
  bool has_foreign_reference = false;
  // True if the request may succeed by skipping a foreign object, as a filter or an import does.
  bool skips_what_is_foreign = false;
  // The revision at which the request was sent, if other writes may overtake it.
  std::optional<ipam::Revision> overtaken_after = {};

  const Claim* claim_of(const ipam::Allocation& host) const {
    if (const Claim* const named = lookup(claims, host.hostname)) return named;
    const auto is_host = [&](const auto& entry) {
      return entry.second.first == host.first && entry.second.hostname == host.hostname;
    };
    if (exported && std::ranges::none_of(exported->allocations, is_host)) return nullptr;
    return other_claim ? &*other_claim : nullptr;
  }
};

struct Step {
  const api::Caller& caller;
  const Intent& intent;
  const json::value& response;
  const Plan& before;
  const Plan& after;
  ipam::TimeMs now;
  // The reported addresses whose stored observation changed in this step.
  std::vector<Spot> recorded = {};
  Warnings warnings = {};
};

// Returns the VRF and address of `spot` after the step. The VRF changes if the step moved the
// address's network to another VRF.
inline Spot followed(const Step& step, Spot spot) {
  const ipam::Network* const home = step.before.network_of(spot);
  const ipam::Network* const later = home ? lookup(step.after.networks, home->id) : nullptr;
  if (later != nullptr && later->prefix.contains(spot.address)) spot.vrf = later->vrf;
  return spot;
}

// An undo may return an imported host without a MAC address to its DHCP pool at once, unless the
// host has changed since the import or had come back from a quarantine.
inline bool may_skip_quarantine(const Step& step, const ipam::Allocation& host) {
  const auto& undone = step.intent.undoes;
  if (!undone || !undone->imported_at || host.revision != undone->revision || ipam::mac_of(host) ||
      !step.after.networks.contains(host.network_id))
    return false;
  return std::ranges::all_of(step.before.spots_of(host), [&](const Spot& spot) {
    const Protection now = step.before.protection_of(spot);
    const ipam::Quarantine earlier = undone->before->protection_of(spot).quarantine;
    return now.is_pooled && now.is_usable && !now.is_gateway &&
           (!earlier.allocation_id || earlier.ends_at <= *undone->imported_at);
  });
}

// Maps the id of a restored object to its original id. An undo gives each restored object a new id.
class Lineage {
 public:
  void add(const std::string& id, const std::string& former_id) { roots_[id] = root(former_id); }
  std::string root(const std::string& id) const {
    const std::string* const found = lookup(roots_, id);
    return found != nullptr ? *found : id;
  }
  template <class Tag>
  std::string root(base::Strong<Tag> id) const {
    return root(ipam::to_string(id));
  }

  std::set<ipam::VlanId> merged_vlans;  // A merge of labels fused these with other VLANs.

 private:
  std::map<std::string, std::string> roots_;
};

// Thrown when a guarantee is violated. `kind` is the same for all violations of one rule.
struct Violation : std::runtime_error {
  Violation(const std::string& rule, const std::string& detail)
      : std::runtime_error(rule + ": " + detail), kind(rule) {}
  std::string kind;
};

}  // namespace hosts
