// The functions in this file are not inline, so that files that include change.hpp do not have to
// instantiate the code for the Change variant.
#include "ipam/model/change.hpp"

namespace ipam {

SharedChanges share(std::vector<Change> changes) {
  return std::make_shared<const std::vector<Change>>(std::move(changes));
}

bool changes_plan(const Change& change) {
  return std::holds_alternative<NetworkPut>(change) ||
         std::holds_alternative<NetworkDeleted>(change) ||
         std::holds_alternative<VrfPut>(change) || std::holds_alternative<VrfDeleted>(change);
}

bool changes_catalog(const Change& change) {
  bool is_found = false;
  CatalogKinds::for_each([&]<class Record>() {
    is_found = is_found || std::holds_alternative<RecordPut<Record>>(change) ||
               std::holds_alternative<RecordDeleted<Record>>(change);
  });
  return is_found;
}

bool is_implicit(const Change& change) {
  if (const auto* const put = std::get_if<VlanPut>(&change)) return put->record.is_implicit;
  if (const auto* const put = std::get_if<LabelPut>(&change)) return put->record.is_implicit;
  if (const auto* const deleted = std::get_if<VlanDeleted>(&change)) return deleted->is_implicit;
  const auto* const deleted = std::get_if<LabelDeleted>(&change);
  return deleted != nullptr && deleted->is_implicit;
}

bool operator==(const Outcomes& a, const Outcomes& b) { return a.of_operations == b.of_operations; }

}  // namespace ipam
