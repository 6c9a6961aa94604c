// Decides whether a caller may see a CatalogRecord, and writes the record as that caller sees it. A
// VRF-limited token sees only the records that are used by networks in its VRFs, and the spare
// VLANs of its sites. This code does no I/O.
#pragma once

#include <optional>
#include <string>

#include "api/core/handlers.hpp"
#include "api/core/records/record_json.hpp"
#include "api/filter/filter.hpp"
#include "ipam/model/catalog/label.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace api {

// Returns the VLAN as the caller sees it. An explicit VLAN is returned unchanged. An implicit VLAN
// gets its site from the networks that are linked to `place` (a group and a VID). For a VRF-limited
// caller, an implicit VLAN also gets its name from the oldest visible network that has a
// `vlan_name`.
ipam::Vlan vlan_as_seen(const ipam::StateMachine& plan, const Caller& caller, ipam::Vlan vlan,
                        const ipam::VlanPlace& place);

// See ipam::is_spare_vlan().
bool is_spare_vlan_of(const ipam::StateMachine& plan, const Caller& caller, const ipam::Vlan& vlan);

class CatalogView {
 public:
  // The networks are read from `plan`. All arguments must outlive the view.
  CatalogView(const ipam::StateMachine& plan, const Caller& caller, const Filter& filter)
      : plan_(plan), caller_(caller), filter_(filter) {}

  // These return the record as JSON. They return nullopt if the caller may not see the record or if
  // the record does not match the filter. `now` is the record's version in `plan`, or nullptr if
  // `plan` has none. It is needed to find the objects that use the record.
  std::optional<std::string> show(const ipam::Vlan& vlan, const ipam::Vlan* now);
  std::optional<std::string> show(const ipam::Label& label, const ipam::Label* now);
  // Every caller sees every custom field, because the fields apply to all VRFs.
  static std::optional<std::string> show(const ipam::CustomField& record,
                                         const ipam::CustomField*) {
    std::string text;
    JsonWriter json(text);
    write_record(json, record);
    return text;
  }
  // Omits the use counts of labels. A point-in-time view has no allocations, so it cannot count the
  // objects that use a label.
  void omit_use_counts() { has_use_counts_ = false; }

  // Returns the number of objects visited so far, for comparison with list_visits_max.
  std::size_t visits() const { return visits_; }

 private:
  const ipam::StateMachine& plan_;
  const Caller& caller_;
  const Filter& filter_;
  bool has_use_counts_ = true;
  std::size_t visits_ = 0;
};

}  // namespace api
