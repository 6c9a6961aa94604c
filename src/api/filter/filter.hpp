// The exact filters that lists, exports, searches and bulk changes share: one parser and one
// matcher for networks, allocations, reservations and VLANs. Pure.
//
// An object must pass every filter. A filter that is given several times passes if one of its
// values does, except that every tag is required.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/query.hpp"
#include "api/filter/filter_names.hpp"
#include "ipam/model/history.hpp"

namespace api {

struct Filter {
  struct Condition {
    std::string name;                 // of a metadata key or a field
    std::vector<std::string> values;  // An empty value matches an object that has none.
    bool is_shorthand = false;        // `site` and not `metadata.site`

    // Whether an allocation or a reservation also matches by the value of its network.
    bool looks_at_network() const { return is_shorthand && name != ipam::mac_key; }
  };

  std::vector<Condition> metadata;
  std::vector<Condition> fields;
  std::vector<std::string> tags;
  std::vector<ipam::VrfReference> vrfs;
  std::vector<ipam::NetworkId> network_ids;
  std::vector<ipam::Prefix> within;
  std::vector<ipam::VlanId> vlan_ids;
  std::vector<ipam::VlanPlace> vlan_places;  // resolve() finds these for vlan_ids

  // Skips the parameters that are not filters, and the `others` that the caller handles itself.
  // The error is the response.
  static base::Result<Filter, http::Response> read(
      const Query::Pairs& pairs, std::initializer_list<std::string_view> others = {});

  // Looks up the VRFs and VLANs that the filter names. Call it once before admits(). One that does
  // not exist matches nothing, so a limited token cannot tell it from another team's.
  void resolve(const ipam::StateMachine& state);
  // The same for a list of the revision `at`, whose VRFs `plan` has. It returns a question if a
  // VLAN has changed since then. Pass the answer to take(), and call it again.
  std::optional<ipam::HistoryQuery> resolve_at(const ipam::StateMachine& plan,
                                               const ListReader::View& view, ipam::Revision at);
  // Returns false if the answer belongs to another question.
  bool take(const ipam::HistoryAnswer& answer);

  bool is_empty() const;
  // If this is false, admits() does not use the network of an allocation or a reservation.
  bool needs_network() const;

  bool admits(const ipam::Network& network) const;
  // `network` is nullptr if it has been deleted.
  bool admits(const ipam::Allocation& allocation, const ipam::Network* network) const;
  bool admits(const ipam::Reservation& reservation, const ipam::Network* network) const;
  bool admits(const ipam::Vlan& vlan) const;

  // The same for an allocation or a reservation of a StateMachine or a PinnedView.
  template <class Plan, class Object>
  bool admits_in(const Plan& plan, const Object& object) const {
    if constexpr (requires { object.network_id; })
      return admits(object, needs_network() ? plan.network(object.network_id) : nullptr);
    else
      return admits(object);
  }

 private:
  std::optional<http::Response> add(const std::string& name, const std::string& value);
  void resolve_vrfs(const ipam::StateMachine& plan);
  bool admits_place(const ipam::Network* network) const;
  template <class Object>
  bool admits_fields(const Object& object) const;
  template <class Range>
  bool admits_range(const Range& range, const ipam::Network* network) const;

  std::size_t resolved_vlans_ = 0;
};

}  // namespace api
