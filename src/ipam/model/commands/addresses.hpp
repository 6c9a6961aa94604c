// The commands for allocations, reservations and observations.
#pragma once

#include <variant>

#include "ipam/model/addresses/observation.hpp"
#include "ipam/model/addresses/overrides.hpp"
#include "ipam/model/addresses/pool_use.hpp"
#include "ipam/model/commands/networks.hpp"

namespace ipam {

struct AddressRange {
  Address first;
  Address last;

  static void fields(auto& it, auto visit) { visit(it.first, it.last); }
  friend bool operator==(const AddressRange&, const AddressRange&) = default;
};

// The fields that most allocation requests omit.
struct AllocateOptions : AllocationExtras {
  std::optional<Address> ip;  // this one, or the start of the block
  bool force = false;         // with ip: also one that automatic allocation would skip
  std::optional<Address> range_start;
  std::optional<Address> range_end;
  std::vector<AddressRange> exclude;
  std::uint64_t align = 1;  // a power of two: the first address is a multiple of it
  bool scattered = false;   // `count` records of one address each
  std::optional<Strategy> strategy;
  bool unique_hostname = false;
  std::optional<TimeMs> expires_at = {};  // in place of a time to live
  Overrides overrides = {};               // with ip; `force` stands for all of them
  // The address is chosen from this reservation of the network, and not from the free addresses.
  ReservationId reservation = {};
  bool reuses = false;  // returns the allocation that has the hostname, if there is one
  std::optional<bool> adopts = {};  // Whether the host is the observed device, if the client says.
  // A move has computed `ip` from an offset, so nobody has chosen it (computed_moves.hpp).
  bool is_computed = false;
  // The address is the other half of this host. Its network may then be 0 (twin_decisions.hpp).
  AllocationId twin_of = {};

  static void fields(auto& it, auto visit) {
    visit(it.ip, it.force, it.range_start, it.range_end, it.exclude, it.align, it.scattered,
          it.strategy, it.unique_hostname);
    AllocationExtras::fields(it, visit);
    visit(base::since(2, it.expires_at));
    visit(base::since(4, it.overrides), base::since(4, it.reservation), base::since(6, it.reuses));
    visit(base::since(7, it.adopts), base::since(14, it.is_computed), base::since(14, it.twin_of));
  }
  friend bool operator==(const AllocateOptions&, const AllocateOptions&) = default;
};

struct Allocate {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::targets,
                                        .in_transaction = true, .cost = CommandCost::estimated};
  std::variant<NetworkId, Prefix> network;  // by id or by its exact CIDR
  std::uint64_t count = 1;                  // > 1: one contiguous block as one record
  std::string hostname;
  std::string description;
  std::vector<std::string> tags;
  std::optional<std::uint64_t> ttl_seconds;  // 1 to ttl_seconds_max
  base::Boxed<AllocateOptions> options = {};
  VrfReference vrf = vrf_default;  // used unless the network is named by its id
  base::Boxed<NetworkSelector> where = {};  // chooses the network, whose id is then 0

  // The codec writes the network and the VRF before these fields.
  static void fields(auto& it, auto visit) {
    visit(it.count, it.hostname, it.description, it.tags, it.ttl_seconds, it.options);
    visit(base::since(3, it.where));
  }
  friend bool operator==(const Allocate&, const Allocate&) = default;
};

struct Release {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::targets,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  AllocationId id;
  std::optional<std::uint64_t> fence = std::nullopt;  // must be the allocation's fencing token
  bool is_move = false;  // The previous operation of the transaction allocates the new address.

  static void fields(auto& it, auto visit) { visit(it.id, it.fence, base::since(7, it.is_move)); }
  friend bool operator==(const Release&, const Release&) = default;
};

// Releases the lowest releases_max allocations of a network, but none in its subnets.
struct ReleaseNetwork {
  static constexpr CommandTraits traits{.since = 2, .permission = Permission::targets,
                                        .in_transaction = true, .cost = CommandCost::estimated};
  NetworkId id;

  static void fields(auto& it, auto visit) { visit(base::since(2, it.id)); }
  friend bool operator==(const ReleaseNetwork&, const ReleaseNetwork&) = default;
};

// Absent fields stay unchanged.
struct UpdateAllocation {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::targets,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  AllocationId id;
  std::optional<std::uint64_t> fence = {};  // must be the allocation's fencing token
  std::optional<std::string> hostname = {};
  bool unique_hostname = false;  // refuses a hostname that is already used in the network
  std::optional<std::string> description = {};
  std::optional<std::vector<std::string>> tags = {};
  std::optional<MetadataPatch> metadata = {};
  AttributePatch attributes = {};
  std::optional<std::optional<TimeMs>> expires_at = {};  // An empty inner value removes it.
  std::optional<std::uint64_t> ttl_seconds = {};         // sets it relative to the entry

  static void fields(auto& it, auto visit) {
    visit(it.id, it.fence, it.hostname, it.unique_hostname, it.description, it.tags,
          it.attributes[&AllocationExtras::owner], it.metadata);
    for (const Attribute& one : attributes_after_owner)
      visit(base::since(one.since, it.attributes[one.member]));
    visit(base::since(2, it.expires_at), base::since(12, it.ttl_seconds));
  }
  friend bool operator==(const UpdateAllocation&, const UpdateAllocation&) = default;
};

// The allocation expires `ttl_seconds` after this command, even if it was permanent before.
struct RenewLease {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::targets,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  AllocationId id;
  std::uint64_t ttl_seconds = 0;       // 1 to ttl_seconds_max
  std::optional<std::uint64_t> fence = {};  // must be the allocation's fencing token

  static void fields(auto& it, auto visit) { visit(it.id, it.ttl_seconds, it.fence); }
  friend bool operator==(const RenewLease&, const RenewLease&) = default;
};

// Excludes the addresses from automatic allocation. Only an import may omit the network.
struct CreateReservation {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::targets,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Reservation;
  NetworkId network_id;  // 0 selects the most specific network that contains `first`
  Address first;
  Address last;
  std::string reason;
  std::vector<std::string> tags = {};
  Metadata metadata = {};
  VrfReference vrf = vrf_default;  // used if network_id is 0
  bool has_exact_tags = false;     // A tag such as DHCP does not add the tag of a pool.

  static void fields(auto& it, auto visit) {
    visit(it.network_id, it.vrf, it.first, it.last, it.reason, it.tags, it.metadata);
    visit(base::since(14, it.has_exact_tags));
  }
  friend bool operator==(const CreateReservation&, const CreateReservation&) = default;
};

// Absent fields stay unchanged.
struct UpdateReservation {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::targets,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Reservation;
  ReservationId id;
  NetworkId network_id = {};  // must be 0 or the reservation's network
  std::optional<std::string> reason = {};
  std::optional<std::vector<std::string>> tags = {};
  std::optional<MetadataPatch> metadata = {};
  std::optional<Address> first = {};
  std::optional<Address> last = {};
  NetworkId destination = {};  // If it is set, the reservation moves to this network.
  bool ignores_leases = false;  // Addresses that leave a pool do not wait for DHCP leases.
  bool has_exact_tags = false;  // as in CreateReservation

  static void fields(auto& it, auto visit) {
    visit(it.id, it.network_id, it.reason, it.tags, it.metadata);
    visit(base::since(4, it.first), base::since(4, it.last), base::since(5, it.destination));
    visit(base::since(12, it.ignores_leases), base::since(14, it.has_exact_tags));
  }
  friend bool operator==(const UpdateReservation&, const UpdateReservation&) = default;
};

struct DeleteReservation {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::targets,
                                        .in_transaction = true, .cost = CommandCost::one_record};
  using Record = Reservation;
  ReservationId id;
  NetworkId network_id = {};  // must be 0 or the reservation's network
  bool ignores_leases = false;  // Addresses that leave a pool do not wait for DHCP leases.

  static void fields(auto& it, auto visit) {
    visit(it.id, it.network_id, base::since(12, it.ignores_leases));
  }
  friend bool operator==(const DeleteReservation&, const DeleteReservation&) = default;
};

// Merges the sightings into the observations, in order. It ignores addresses outside all networks,
// and a future day counts as today. It also deletes old records of unallocated addresses in the
// networks of the sightings. It leaves no history, audit entry or watch event.
struct Observe {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::targets,
                                        .in_transaction = false, .cost = CommandCost::estimated};
  VrfReference vrf = vrf_default;
  // These lists together have at most observe_sightings_max elements.
  std::vector<Sighting> sightings = {};
  std::vector<Absence> absences = {};
  std::vector<PoolCount> pools = {};
  Revision began_at = {};  // The scan began at this revision, which is 0 if it is unknown.

  std::size_t size() const { return sightings.size() + absences.size() + pools.size(); }

  static void fields(auto& it, auto visit) {
    visit(it.vrf, it.sightings, base::since(7, it.absences), base::since(7, it.pools),
          base::since(7, it.began_at));
  }
  friend bool operator==(const Observe&, const Observe&) = default;
};

// Deletes the observations in a prefix, which need not be a network. It is audited.
struct ForgetObservations {
  static constexpr CommandTraits traits{.since = 3, .permission = Permission::targets,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  VrfReference vrf = vrf_default;
  Prefix within = {};

  static void fields(auto& it, auto visit) { visit(it.vrf, it.within); }
  friend bool operator==(const ForgetObservations&, const ForgetObservations&) = default;
};

// Declares that no device uses the vacated addresses of a range any more. It is audited.
struct ForgetVacated {
  static constexpr CommandTraits traits{.since = 13, .permission = Permission::targets,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  VrfReference vrf = vrf_default;
  AddressRange within = {};

  static void fields(auto& it, auto visit) { visit(it.vrf, it.within); }
  friend bool operator==(const ForgetVacated&, const ForgetVacated&) = default;
};

}  // namespace ipam
