// Holds a local copy of the networks and allocations of one VRF, limited to the fields that DNS
// needs. The time to apply a change event is proportional to the number of affected hosts. This
// code does no I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/address.hpp"
#include "transfer/export/dns_names.hpp"

namespace syncer::dns {

using transfer::dns::Allocation;
using transfer::dns::Host;
using transfer::dns::NameClaim;
using transfer::dns::Publication;
using transfer::dns::Settings;

struct Network {
  std::uint64_t id = 0;
  std::uint64_t vrf = 0;  // The ID of the VRF, or 0 if the network was deleted.
  ipam::Prefix prefix = {};
  Settings settings = {};
};

// Holds the new state of the objects that one revision changed, in any VRF.
struct Event {
  std::uint64_t revision = 0;
  std::vector<Network> networks = {};
  std::vector<Allocation> allocations = {};
};

// Says how to treat a DNS record that its host no longer needs. The treatment depends on the
// allocation's latest state, because a lease can become permanent after the record was added, and
// vice versa.
struct Ending {
  // True if the allocation was a lease. Deleting its record then does not count toward the limit on
  // mass deletions.
  bool is_lease = false;
  bool is_kept = false;  // If true, the record stays in DNS and ipam no longer manages it.
};

struct HostChange {
  Host host;
  // Set if the host was removed, and nullopt if it was added. An edit is reported as a removal and
  // an addition.
  std::optional<Ending> ending = {};
};

inline ipam::Prefix prefix_around(const ipam::Address& address, int length) {
  ipam::Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

class Plan {
 public:
  // `network_id_max` is the highest network ID in any VRF at `revision`.
  Plan(std::uint64_t vrf, std::string domain, std::uint64_t revision, std::uint64_t network_id_max)
      : vrf_(vrf),
        domain_(std::move(domain)),
        revision_(revision),
        network_id_max_(network_id_max) {}

  // These two functions fill a new plan. REQUIRES: all networks are loaded before the first
  // allocation.
  void load(const Network& network);
  void load(const Allocation& allocation) { put(allocation, nullptr); }

  // Applies an event and returns the changed hosts. Returns nullopt if the event moves an existing
  // network into this VRF, because the event does not list that network's allocations. The caller
  // must then discard this Plan and read a new one.
  std::optional<std::vector<HostChange>> apply(const Event& event);

  std::uint64_t vrf() const { return vrf_; }
  std::uint64_t revision() const { return revision_; }
  bool has_domain() const { return !domain_.empty(); }
  // Returns whether the address lies in a network of the VRF.
  bool contains(const ipam::Address& address) const;

  using HostVisitor = std::function<void(const Host&)>;
  void for_each_host(const HostVisitor& visit) const;
  void for_each_host_in(const ipam::Prefix& prefix, const HostVisitor& visit) const;
  // Visits the hosts whose name or alias lies in the zone. Until index_names() has been called, it
  // visits all hosts.
  void for_each_host_below(std::string_view zone, const HostVisitor& visit) const;
  void index_names();

  // Returns the host as ipam 1.1.0 would have published it. This is needed to verify bookmarks that
  // 1.1.0 wrote. That version had no aliases and no special names for pods. It published a host for
  // every value of dns.sync except "off".
  Host by_former_rules(const Host& host) const;
  // Returns the allocation with this ID if it is active and has a hostname, and otherwise nullptr.
  const Allocation* find(std::uint64_t id) const;
  Ending ending_of(const Allocation& latest) const;
  // Returns whether the address has a permanent allocation that would be published if it had a
  // hostname.
  bool has_unnamed_host_at(const ipam::Address& address) const;

 private:
  struct Entry {
    Allocation allocation;
    Host host;
  };

  void erase_network(std::uint64_t id);
  void put(const Allocation& allocation, std::vector<HostChange>* changes);
  void track_unnamed(const Allocation& allocation);
  void index(const Host& host, bool is_added);
  void refresh(const ipam::Prefix& prefix, std::vector<HostChange>& changes);
  Settings settings_of(const Allocation& allocation) const;

  std::uint64_t vrf_;
  std::string domain_;
  std::uint64_t revision_;
  std::uint64_t network_id_max_;
  std::map<std::uint64_t, Network> networks_;
  std::multiset<ipam::Prefix> prefixes_;
  // The IDs of the networks that have DNS settings, by prefix.
  std::map<ipam::Prefix, std::uint64_t> configured_;
  std::map<std::uint64_t, Entry> allocations_;  // The allocations that have a hostname, by ID.
  std::set<std::pair<ipam::Address, std::uint64_t>> by_address_;
  // The permanent allocations without a hostname, except those that their own dns.sync excludes.
  std::map<std::uint64_t, ipam::Address> unnamed_;
  std::multiset<ipam::Address> unnamed_addresses_;
  // An index of hostnames and aliases with their allocation IDs. The names are reversed, so that
  // the names of one zone are adjacent.
  std::set<std::pair<std::string, std::uint64_t>> by_name_;
  bool has_name_index_ = false;
};

struct SourceError {
  enum class Kind : std::uint8_t { failed, not_reachable, no_such_revision };
  Kind kind = Kind::failed;
  std::string message;
};

// The interface for reading the address plan. A read returns either a complete Plan or an error.
class PlanSource {
 public:
  virtual ~PlanSource() = default;
  virtual std::expected<Plan, SourceError> current() = 0;
  virtual std::expected<Plan, SourceError> at(std::uint64_t vrf, std::uint64_t revision) = 0;
  // Returns the latest state of an allocation, even if it was released or has expired. Returns
  // nullopt if the server does not know the allocation.
  virtual std::expected<std::optional<Allocation>, SourceError> latest(std::uint64_t id) = 0;
  // Returns whether the address is in a DHCP pool now.
  virtual std::expected<bool, SourceError> is_in_pool(std::uint64_t vrf, std::string_view ip) = 0;
  // Returns the current revision if `revision` is nullopt. Otherwise checks that at() can read
  // `revision`, and returns that revision.
  virtual std::expected<std::uint64_t, SourceError> probe(
      std::optional<std::uint64_t> revision) = 0;
};

}  // namespace syncer::dns
