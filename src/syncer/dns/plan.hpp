// Holds the part of one VRF's address plan that DNS depends on. Applying an event takes time in
// proportion to the hosts that it affects. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "ipam/model/address.hpp"

namespace syncer::dns {

// Holds the metadata dns.domain, dns.sync and dns.shared of one object. Empty values are inherited.
struct Settings {
  std::string domain = {};
  std::string sync = {};
  std::string shared = {};

  friend bool operator==(const Settings&, const Settings&) = default;
};

struct Network {
  std::uint64_t id = 0;
  std::uint64_t vrf = 0;  // It is 0 if the network was deleted.
  ipam::Prefix prefix = {};
  Settings settings = {};
};

struct Allocation {
  std::uint64_t id = 0;
  std::uint64_t network = 0;
  ipam::Address address = {};
  std::string hostname = {};  // It is empty if the allocation has ended.
  bool is_lease = false;
  Settings settings = {};
  std::string aliases = {};                       // This is the metadata dns.aliases.
  std::optional<std::string> pod_namespace = {};  // It is set for a pod, and can be empty.
};

// Holds the new state of the objects that one revision changed, in any VRF.
struct Event {
  std::uint64_t revision = 0;
  std::vector<Network> networks = {};
  std::vector<Allocation> allocations = {};
};

// The records of a host with `keep` or `unknown_word` are neither added nor deleted.
enum class Publication : std::uint8_t { on, off, keep, unknown_word, incomplete_pod };

// A host is an active allocation that has a hostname.
struct Host {
  ipam::Address address = {};
  std::string name = {};  // It includes the domain if one is known. It may be invalid.
  std::vector<std::string> aliases = {};
  std::uint64_t allocation = 0;
  std::uint64_t network = 0;
  ipam::Prefix prefix = {};  // This is the prefix of the network.
  Publication publication = Publication::on;
  bool is_lease = false;
  bool is_shared = false;

  bool is_published() const { return publication == Publication::on; }
  friend bool operator==(const Host&, const Host&) = default;
};

// Decides how a record is removed. It follows from the latest state of the allocation, and not from
// the state in which the record was added, because a lease can become permanent and vice versa.
struct Ending {
  bool is_lease = false;  // The guard against mass deletions ignores the record.
  bool is_kept = false;   // The record stays in DNS and is no longer managed.
};

struct HostChange {
  Host host;
  std::optional<Ending> ending = {};  // It is set if the host was removed. An edit also adds it.
};

inline ipam::Prefix prefix_around(const ipam::Address& address, int length) {
  ipam::Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

class Plan {
 public:
  // `network_id_max` is the highest id of a network in any VRF at that revision.
  Plan(std::uint64_t vrf, std::string domain, std::uint64_t revision, std::uint64_t network_id_max)
      : vrf_(vrf),
        domain_(std::move(domain)),
        revision_(revision),
        network_id_max_(network_id_max) {}

  // These fill a new plan. REQUIRES: all networks are loaded before the first allocation.
  void load(const Network& network);
  void load(const Allocation& allocation) { put(allocation, nullptr); }

  // Returns nothing if an existing network has entered the VRF, because no event lists its
  // allocations. The plan is then unusable and must be read again.
  std::optional<std::vector<HostChange>> apply(const Event& event);

  std::uint64_t vrf() const { return vrf_; }
  std::uint64_t revision() const { return revision_; }
  bool has_domain() const { return !domain_.empty(); }
  // Returns whether the address lies in a network of the VRF.
  bool contains(const ipam::Address& address) const;

  using HostVisitor = std::function<void(const Host&)>;
  void for_each_host(const HostVisitor& visit) const;
  void for_each_host_in(const ipam::Prefix& prefix, const HostVisitor& visit) const;
  // Visits the hosts whose name or alias lies in the zone. Before index_names(), it visits all.
  void for_each_host_below(std::string_view zone, const HostVisitor& visit) const;
  void index_names();

  // Returns the host as version 1.1.0 saw it, whose bookmarks must remain usable. It had no aliases
  // and no rule for pods, and every value of dns.sync except "off" published a host.
  Host by_former_rules(const Host& host) const;
  // Returns nullptr unless the allocation is a host.
  const Allocation* find(std::uint64_t id) const;
  Ending ending_of(const Allocation& latest) const;

 private:
  struct Entry {
    Allocation allocation;
    Host host;
  };

  void erase_network(std::uint64_t id);
  void put(const Allocation& allocation, std::vector<HostChange>* changes);
  void index(const Host& host, bool is_added);
  void refresh(const ipam::Prefix& prefix, std::vector<HostChange>& changes);
  Settings settings_of(const Allocation& allocation) const;
  Host host_of(const Allocation& allocation, const Network& network) const;

  std::uint64_t vrf_;
  std::string domain_;
  std::uint64_t revision_;
  std::uint64_t network_id_max_;
  std::map<std::uint64_t, Network> networks_;
  std::multiset<ipam::Prefix> prefixes_;
  std::map<ipam::Prefix, std::uint64_t> configured_;  // Lists the networks that have settings.
  std::map<std::uint64_t, Entry> allocations_;        // Lists those that have a hostname.
  std::set<std::pair<ipam::Address, std::uint64_t>> by_address_;
  // The names and aliases are spelled backwards, so that those of a zone are adjacent.
  std::set<std::pair<std::string, std::uint64_t>> by_name_;
  bool has_name_index_ = false;
};

struct SourceError {
  enum class Kind : std::uint8_t { failed, not_reachable, no_such_revision };
  Kind kind = Kind::failed;
  std::string message;
};

// Reads the address plan. A plan is either returned complete or not at all.
class PlanSource {
 public:
  virtual ~PlanSource() = default;
  virtual base::Result<Plan, SourceError> current() = 0;
  virtual base::Result<Plan, SourceError> at(std::uint64_t vrf, std::uint64_t revision) = 0;
  // Returns the latest state of an allocation, which may have ended, or nothing if it is unknown.
  virtual base::Result<std::optional<Allocation>, SourceError> latest(std::uint64_t id) = 0;
  // Returns the current revision, or `revision` if it is given and at() could read it.
  virtual base::Result<std::uint64_t, SourceError> probe(std::optional<std::uint64_t> revision) = 0;
};

}  // namespace syncer::dns
