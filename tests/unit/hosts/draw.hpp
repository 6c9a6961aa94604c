// The random choices for one request. All values come from small sets, so that requests collide.
// Generators choose every existing object here, which lets the driver put a foreign object into any
// reference field.
#pragma once

#include <set>

#include "base/random.hpp"
#include "rights.hpp"
#include "step.hpp"

namespace hosts {

// Thrown if the address plan has no object of the kind that a generator needs.
struct NothingToDraw {};

// What the clients of one run know.
struct Scene {
  base::Random random;
  std::shared_ptr<const Plan> plan = {};
  std::vector<PastWrite> writes = {};
  ipam::Prefix space = {};  // Nearly all networks lie in it.
  bool has_huge_networks = false;
  bool has_delegation = false;  // The run has grants, groups and persons.
  std::uint64_t names = 0;      // how many unique names were used
};

class Draw {
 public:
  // The request field named `foreign_field` will refer to an object that the caller may not use.
  Draw(Scene& scene, api::Caller caller, ipam::TimeMs now, std::string foreign_field = {});

  bool chance(std::uint64_t percent) { return scene_.random.chance(percent); }
  std::uint64_t between(std::uint64_t low, std::uint64_t high) {
    return scene_.random.between(low, high);
  }
  template <class T>
  T one_of(std::initializer_list<T> choices) {
    return choices.begin()[scene_.random.below(choices.size())];
  }

  // ---- references; `field` names the place in the request ----
  const ipam::Vrf& vrf(const std::string& field);
  const ipam::Network& network(const std::string& field);
  const ipam::Allocation& allocation(const std::string& field);
  const ipam::Reservation& reservation(const std::string& field);
  const ipam::Vlan& vlan(const std::string& field);
  const ipam::Label& label(const std::string& field, std::optional<ipam::LabelKind> kind = {});
  const ipam::Token& token();
  const ipam::Grant& grant();
  const PastWrite& write(const std::string& field);
  // Whether to send an optional reference. The foreign field is always sent.
  bool wants(const std::string& field, std::uint64_t percent);

  // ---- values ----
  ipam::Prefix prefix();
  ipam::Prefix resized(const ipam::Prefix& prefix);
  int longer_length(const ipam::Prefix& prefix);
  ipam::Address address_in(const ipam::Prefix& prefix);  // also outside the usable range
  std::pair<ipam::Address, ipam::Address> range_in(const ipam::Prefix& prefix);
  std::string unique_name(std::string_view prefix);
  std::string label_name(ipam::LabelKind kind);
  std::uint64_t vid() { return between(1, 3); }
  std::uint64_t seconds() { return one_of<std::uint64_t>({30, 600, 7200}); }
  ipam::TimeMs future() { return now + static_cast<ipam::TimeMs>(1000 * seconds()); }

  // ---- intent ----
  std::string claim(const Claim& claim);  // returns the hostname
  void release(ipam::AllocationId id);
  void set_lease(ipam::AllocationId id);

  const Plan& plan() const { return *plan_; }
  bool has_delegation() const { return scene_.has_delegation; }

  const api::Caller caller;
  const ipam::TimeMs now;
  Intent intent;
  std::string field_prefix;      // It tells the operations of a transaction apart.
  std::set<std::string> fields;  // the reference fields that were drawn

 private:
  template <class Object>
  const Object& choose(const std::string& field, const std::vector<const Object*>& own,
                       const std::vector<const Object*>& foreign);
  template <class Map, class IsOwn>
  const typename Map::mapped_type& pick(const std::string& field, const Map& objects, IsOwn is_own);
  bool is_own(const ipam::Label& label) const;
  // Returns true if the caller's grants let it write in the object's place.
  template <class Object>
  bool is_covered(const Object& object) const;

  Scene& scene_;
  const std::shared_ptr<const Plan> plan_;
  const std::string foreign_field_;
  const std::vector<Right> rights_;  // It is empty unless the caller is a delegate.
};

}  // namespace hosts
