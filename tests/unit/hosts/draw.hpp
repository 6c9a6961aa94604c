// Makes the random choices for one request. All values come from small sets, so that requests
// collide. Request generators must pick every existing object through this class. The driver can
// then substitute a foreign object, which is one that the caller may not use, in any field.
#pragma once

#include <array>
#include <set>

#include "base/random.hpp"
#include "rights.hpp"
#include "step.hpp"

namespace hosts {

// Thrown if the address plan has no object of the kind that a generator needs.
struct NothingToDraw {};

// The formats that ipam can both write and read.
inline constexpr std::array export_formats = {"json", "csv",     "xlsx",  "kea",
                                              "zone", "dnsmasq", "dhcpd", "hosts"};

struct Exports {
  std::shared_ptr<const Plan> plan;
  std::map<std::string, std::string> files = {};  // by format
  bool is_lost = false;  // A restore has since gone back to an earlier address plan.
};

// The state that all simulated clients of one run share.
struct Scene {
  base::Random random;
  std::shared_ptr<const Plan> plan = {};
  std::vector<PastWrite> writes = {};
  ipam::Prefix space = {};  // Nearly all generated networks lie inside this prefix.
  bool has_huge_networks = false;
  bool has_delegation = false;  // True if the run uses grants, groups and people.
  std::uint64_t names = 0;      // The number of unique names generated so far.
  std::vector<std::shared_ptr<const Exports>> exports = {};
  std::vector<std::pair<Spot, ipam::TimeMs>> sightings = {};  // all that were reported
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

  // ---- references to existing objects; `field` is the name of the request field ----
  const ipam::Vrf& vrf(const std::string& field);
  const ipam::Network& network(const std::string& field);
  const ipam::Allocation& allocation(const std::string& field);
  const ipam::Reservation& reservation(const std::string& field);
  const ipam::Vlan& vlan(const std::string& field);
  const ipam::Label& label(const std::string& field, std::optional<ipam::LabelKind> kind = {});
  const ipam::Token& token();
  const ipam::Grant& grant();
  const ipam::CustomField& custom_field();
  const PastWrite& write(const std::string& field);
  // Decides at random whether to send an optional reference field. It always returns true for the
  // constructor's `foreign_field`.
  bool wants(const std::string& field, std::uint64_t percent);

  // ---- values ----
  ipam::Prefix prefix();
  ipam::Prefix resized(const ipam::Prefix& prefix);
  int longer_length(const ipam::Prefix& prefix);
  // Returns a random address in the prefix. The address may be outside the usable range.
  ipam::Address address_in(const ipam::Prefix& prefix);
  std::pair<ipam::Address, ipam::Address> range_in(const ipam::Prefix& prefix);
  std::string unique_name(std::string_view prefix);
  std::string label_name(ipam::LabelKind kind);
  std::uint64_t vid() { return between(1, 3); }
  std::uint64_t seconds() { return one_of<std::uint64_t>({30, 600, 7200}); }
  ipam::TimeMs future() { return now + static_cast<ipam::TimeMs>(1000 * seconds()); }

  // ---- intent ----
  // Records that the request allocates addresses, and returns the hostname to send.
  std::string claim(const Claim& claim);
  void release(ipam::AllocationId id);
  void release_silent_hosts();
  void set_lease(ipam::AllocationId id);
  // Declares that the request may end these protections of the object's addresses.
  void may_end(const Kinds& kinds, ipam::NetworkId id);
  void may_end(const Kinds& kinds, ipam::ReservationId id);
  void may_end(const Kinds& kinds, const ipam::Prefix& within);
  void may_shrink(ipam::ReservationId id, std::optional<ipam::Address> first,
                  std::optional<ipam::Address> last);
  // Declares a deletion of the network with its gateway and the reservations that were made in it.
  void may_delete(ipam::NetworkId id);
  // These two count back from the latest write or export, which has the age 1.
  ipam::Revision undo(std::size_t age);
  const std::string& earlier_export(const std::string& format, std::size_t age);

  const Plan& plan() const { return *plan_; }
  bool has_delegation() const { return scene_.has_delegation; }

  const api::Caller caller;
  const ipam::TimeMs now;
  Intent intent;
  // A prefix for field names, which distinguishes the operations of a transaction.
  std::string field_prefix;
  // The names of the reference fields that the generator has filled in.
  std::set<std::string> fields;

 private:
  template <class Object>
  const Object& choose(const std::string& field, const std::vector<const Object*>& own,
                       const std::vector<const Object*>& foreign);
  template <class Map, class IsOwn>
  const typename Map::mapped_type& pick(const std::string& field, const Map& objects, IsOwn is_own);
  bool is_own(const ipam::Label& label) const;
  // Returns true if one of the caller's grants allows writes where the object is.
  template <class Object>
  bool is_covered(const Object& object) const;

  Scene& scene_;
  const std::shared_ptr<const Plan> plan_;
  const std::string foreign_field_;
  // The caller's rights. This is empty unless is_delegate() is true for the caller.
  const std::vector<Right> rights_;
};

}  // namespace hosts
