// Holds the part of one VRF's address plan that DNS depends on. Applying an event takes time in
// proportion to the hosts that it affects. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "ipam/model/address.hpp"

namespace syncer::dns {

// Holds the metadata dns.domain and dns.sync of one object. An unset value is inherited.
struct Settings {
  std::string domain = {};
  std::optional<bool> is_synced = {};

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
};

// Holds the new state of the objects that one revision changed, in any VRF.
struct Event {
  std::uint64_t revision = 0;
  std::vector<Network> networks = {};
  std::vector<Allocation> allocations = {};
};

// A host is an active allocation that has a hostname and is not excluded by dns.sync.
struct Host {
  ipam::Address address;
  std::string name;  // It includes the domain if one is known. It may be invalid.
  bool is_lease = false;
};

struct HostChange {
  Host host;
  bool is_added = false;  // Otherwise the host was removed. An edit does both.
};

class Plan {
 public:
  // `network_id_max` is the highest id of a network in any VRF at that revision.
  Plan(std::uint64_t vrf, std::string domain, std::uint64_t revision, std::uint64_t network_id_max)
      : vrf_(vrf), domain_(std::move(domain)), revision_(revision),
        network_id_max_(network_id_max) {}

  // These fill a new plan. REQUIRES: all networks are loaded before the first allocation.
  void load(const Network& network);
  void load(const Allocation& allocation) { put(allocation, nullptr); }

  // Returns nothing if an existing network has entered the VRF, because no event lists its
  // allocations. The plan is then unusable and must be read again.
  std::optional<std::vector<HostChange>> apply(const Event& event);

  std::uint64_t vrf() const { return vrf_; }
  std::uint64_t revision() const { return revision_; }
  void for_each_host(const std::function<void(const Host&)>& visit) const;
  // Returns a function that says whether an address lies in a network of the VRF.
  std::function<bool(const ipam::Address&)> address_space() const;

 private:
  struct Entry {
    Allocation allocation;
    std::optional<std::string> name = {};  // It is set if the allocation is a host.
  };

  void erase_network(std::uint64_t id);
  void put(const Allocation& allocation, std::vector<HostChange>* changes);
  void refresh(const ipam::Prefix& prefix, std::vector<HostChange>& changes);
  std::optional<std::string> name_of(const Allocation& allocation, const Network& network) const;

  std::uint64_t vrf_;
  std::string domain_;
  std::uint64_t revision_;
  std::uint64_t network_id_max_;
  std::map<std::uint64_t, Network> networks_;
  std::map<ipam::Prefix, std::uint64_t> configured_;  // Lists the networks that have settings.
  std::map<std::uint64_t, Entry> allocations_;        // Lists those that have a hostname.
  std::set<std::pair<ipam::Address, std::uint64_t>> by_address_;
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
  // Returns the current revision, or `revision` if it is given and at() could read it.
  virtual base::Result<std::uint64_t, SourceError> probe(std::optional<std::uint64_t> revision) = 0;
};

}  // namespace syncer::dns
