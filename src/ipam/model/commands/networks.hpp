// The commands that create, edit, reshape and delete networks.
#pragma once

#include "ipam/model/commands/vrfs.hpp"

namespace ipam {

// Which usable address of a network becomes its gateway. Values are written to the log.
enum class GatewayPosition : std::uint8_t { first = 1, last = 2 };
constexpr bool is_valid(GatewayPosition position) {
  return position == GatewayPosition::first || position == GatewayPosition::last;
}
inline Address gateway_at(GatewayPosition position, const Prefix& prefix) {
  const UsableRange usable = usable_range(prefix);
  return position == GatewayPosition::first ? usable.first : usable.last;
}

// How a command treats the networks with which it nests (rules/networks/nesting.hpp). Values are
// written to the log: never reuse one.
enum class Nesting : std::uint8_t {
  checked = 0,
  forced = 1,    // A contradiction is no error.
  recorded = 2,  // It repeats a hierarchy from elsewhere, so it also inherits no site or tenant.
};
constexpr bool is_valid(Nesting nesting) { return nesting <= Nesting::recorded; }

// The network that a new one copies (rules/networks/copy_decisions.hpp).
struct NetworkModel {
  NetworkId id = {};
  std::optional<Prefix> prefix = {};  // It names the model if `id` is 0.
  // The request states these settings, so the command's values replace the model's.
  bool has_own_tags = false;
  bool has_own_gateway = false;
  bool has_own_vlan = false;
  bool has_own_status = false;
  bool has_own_strategy = false;
  bool has_own_quarantine = false;
  bool has_own_threshold = false;
  bool has_own_pool = false;
  // The copy will replace the model, so it repeats every subnet with all of its metadata.
  bool keeps_vlans = false;

  static void fields(auto& it, auto visit) {
    visit(it.id, it.prefix, it.has_own_tags, it.has_own_gateway, it.has_own_vlan, it.has_own_status,
          it.has_own_strategy, it.has_own_quarantine, it.has_own_threshold, it.has_own_pool,
          base::since(14, it.keeps_vlans));
  }
  friend bool operator==(const NetworkModel&, const NetworkModel&) = default;
};

struct CreateNetwork {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::footprint,
                                        .in_transaction = true, .cost = CommandCost::estimated};
  Prefix prefix;
  std::string description;
  std::vector<std::string> tags;
  std::uint32_t quarantine_seconds = 0;
  VrfReference vrf = vrf_default;
  base::Boxed<NetworkExtras> extras = {};
  VlanId vlan = {};  // links the metadata to this VLAN
  base::Boxed<NetworkModel> like = {};
  bool states_quarantine = false;  // Even a period of 0 then replaces the parent's.
  Nesting nesting = Nesting::checked;

  // The codec writes the VRF and the extras, if there are any, before these fields.
  static void fields(auto& it, auto visit) {
    visit(it.prefix, it.description, it.tags, it.quarantine_seconds, base::since(3, it.vlan));
    visit(base::since(10, it.like), base::since(13, it.states_quarantine));
    visit(base::since(14, it.nesting));
  }
  friend bool operator==(const CreateNetwork&, const CreateNetwork&) = default;
};

// Few updates have a status or a prefix, so one byte holds the status and announces the prefix.
template <class Status, class NewPrefix>
struct StatusAndPrefix {
  Status& status;
  NewPrefix& prefix;
};
template <class Status, class NewPrefix>
StatusAndPrefix(Status&, NewPrefix&) -> StatusAndPrefix<Status, NewPrefix>;

// Absent fields stay unchanged.
struct UpdateNetwork {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::footprint,
                                        .in_transaction = true, .cost = CommandCost::estimated};
  NetworkId id;
  std::optional<std::string> description = {};
  std::optional<std::vector<std::string>> tags = {};
  std::optional<NetworkStatus> status = {};
  std::optional<Strategy> strategy = {};
  std::optional<std::optional<Address>> gateway = {};    // An empty inner value removes it.
  std::optional<std::uint32_t> quarantine_seconds = {};  // of allocations that end from then on
  std::optional<std::uint32_t> threshold_percent = {};   // 0 removes the threshold
  std::optional<MetadataPatch> metadata = {};
  std::optional<Prefix> prefix = {};  // contains the current prefix, or lies inside it
  std::optional<VrfReference> vrf = {};  // moves it with its contents, and excludes `prefix`
  std::optional<bool> is_pool = {};
  std::optional<std::string> comments = {};
  VlanId vlan = {};  // links the patched metadata to this VLAN
  std::optional<GatewayPosition> gateway_position = {};  // It takes the place of `gateway`.
  Nesting nesting = Nesting::checked;                    // of a network that grows

  static void fields(auto& it, auto visit) {
    visit(it.id, it.description, it.tags, StatusAndPrefix{it.status, it.prefix}, it.strategy,
          it.gateway, it.quarantine_seconds, it.threshold_percent, it.metadata);
    visit(base::since(2, it.vrf), base::since(2, it.is_pool), base::since(2, it.comments));
    visit(base::since(3, it.vlan), base::since(9, it.gateway_position));
    visit(base::since(14, it.nesting));
  }
  friend bool operator==(const UpdateNetwork&, const UpdateNetwork&) = default;
};

// Which free block becomes a subnet. Values are written to the log: never reuse one.
enum class CarveStrategy : std::uint8_t {
  first = 1,  // the lowest
  best = 2,   // from the smallest free block that has room
};
constexpr bool is_valid(CarveStrategy strategy) {
  return strategy == CarveStrategy::first || strategy == CarveStrategy::best;
}

// The attributes by which a command chooses a network. All of them must match exactly.
struct NetworkSelector {
  Metadata metadata = {};
  std::vector<std::string> tags = {};
  std::optional<VrfReference> vrf = {};  // by default, every VRF that the token may use
  std::optional<Prefix> within = {};     // 0.0.0.0/0 or ::/0 selects an address family
  std::optional<NetworkStatus> status = {};
  std::optional<std::string> description = {};

  static void fields(auto& it, auto visit) {
    visit(it.metadata, it.tags, it.vrf, it.within, it.status, it.description);
  }
  friend bool operator==(const NetworkSelector&, const NetworkSelector&) = default;
};

// Creates `count` subnets in the free space of a network, either all of them or none.
struct CarveNetworks {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::footprint,
                                        .in_transaction = true, .cost = CommandCost::estimated};
  NetworkId parent;
  std::uint8_t prefix_length = 0;  // longer than the parent's
  std::uint64_t count = 1;         // 1 to subnets_max
  CarveStrategy strategy = CarveStrategy::first;
  std::string description;
  std::vector<std::string> tags;
  // From version 3 on, the parent's site and tenant are copied unless these keys are given.
  Metadata metadata = {};
  VlanId vlan = {};  // links the metadata to this VLAN
  std::optional<GatewayPosition> gateway = {};
  base::Boxed<NetworkSelector> where = {};  // chooses the parent, whose id is then 0
  bool reuses = false;  // returns the subnets that have the description and length, if any do
  base::Boxed<NetworkModel> like = {};  // With it, a prefix_length of 0 means the model's.
  Nesting nesting = Nesting::checked;

  static void fields(auto& it, auto visit) {
    visit(it.parent, it.prefix_length, it.count, it.strategy, it.description, it.tags);
    visit(base::since(3, it.metadata), base::since(3, it.vlan), base::since(3, it.gateway),
          base::since(3, it.where), base::since(6, it.reuses), base::since(10, it.like));
    visit(base::since(14, it.nesting));
  }
  friend bool operator==(const CarveNetworks&, const CarveNetworks&) = default;
};

// Replaces the network with all of its blocks of this length. Each block gets the network's
// attributes and its part of the contents. It is refused if a block cannot hold its part.
struct SplitNetwork {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::footprint,
                                        .in_transaction = true, .cost = CommandCost::estimated};
  NetworkId id;
  std::uint8_t prefix_length = 0;  // longer than the network's

  static void fields(auto& it, auto visit) { visit(it.id, it.prefix_length); }
  friend bool operator==(const SplitNetwork&, const SplitNetwork&) = default;
};

// Replaces networks that form one block with a single network. That network gets the attributes of
// the first one, and the tags and contents of all.
struct MergeNetworks {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::footprint,
                                        .in_transaction = true, .cost = CommandCost::estimated};
  std::vector<NetworkId> ids;  // 2 to subnets_max, each once

  static void fields(auto& it, auto visit) { visit(it.ids); }
  friend bool operator==(const MergeNetworks&, const MergeNetworks&) = default;
};

// It is refused if the network has active allocations that do not move to its parent.
struct DeleteNetwork {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::footprint,
                                        .in_transaction = true, .cost = CommandCost::estimated};
  NetworkId id;
  bool to_parent = false;  // moves the contents to the parent network

  static void fields(auto& it, auto visit) { visit(it.id, base::since(2, it.to_parent)); }
  friend bool operator==(const DeleteNetwork&, const DeleteNetwork&) = default;
};

}  // namespace ipam
