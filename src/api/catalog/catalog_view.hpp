// What a caller sees of a CatalogRecord. A token that is limited to VRFs sees a record only
// through its own networks. Pure.
#pragma once

#include <optional>
#include <string>

#include "api/core/handlers.hpp"
#include "api/core/records/record_json.hpp"
#include "api/filter/filter.hpp"
#include "ipam/model/label.hpp"
#include "ipam/model/vlan.hpp"

namespace api {

// Returns the VLAN with the site that the networks at `place` imply. If its name came from a
// network, a limited caller gets the name from its own oldest network that has one.
ipam::Vlan vlan_as_seen(const ipam::StateMachine& plan, const Caller& caller, ipam::Vlan vlan,
                        const ipam::VlanPlace& place);

class CatalogView {
 public:
  // `plan` has the networks. It and the other arguments must outlive the view.
  CatalogView(const ipam::StateMachine& plan, const Caller& caller, const Filter& filter)
      : plan_(plan), caller_(caller), filter_(filter) {}

  // These return the JSON of the record, or nullopt if it is hidden or does not match the filter.
  // `now` is its version in `plan`, by which its users are found, or nullptr if it has none.
  std::optional<std::string> show(const ipam::Vlan& vlan, const ipam::Vlan* now);
  std::optional<std::string> show(const ipam::Label& label, const ipam::Label* now);
  // No network refers to a record of another kind, so a limited caller sees none of them.
  template <ipam::CatalogRecord Record>
  std::optional<std::string> show(const Record& record, const Record*) {
    if (caller_.is_limited() || !filter_.admits(record)) return std::nullopt;
    std::string text;
    JsonWriter json(text);
    write_record(json, record);
    return text;
  }
  // A point-in-time view has no allocations, so the users of its labels cannot be counted.
  void omit_use_counts() { has_use_counts_ = false; }

  // The work done so far, in the unit of list_visits_max.
  std::size_t visits() const { return visits_; }

 private:
  const ipam::StateMachine& plan_;
  const Caller& caller_;
  const Filter& filter_;
  bool has_use_counts_ = true;
  std::size_t visits_ = 0;
};

}  // namespace api
