// These functions are not inline, because every including source would instantiate the variant.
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

bool is_implicit(const Change& change) {
  if (const auto* const put = std::get_if<VlanPut>(&change)) return put->vlan.is_implicit;
  if (const auto* const put = std::get_if<LabelPut>(&change)) return put->label.is_implicit;
  if (const auto* const deleted = std::get_if<VlanDeleted>(&change)) return deleted->is_implicit;
  const auto* const deleted = std::get_if<LabelDeleted>(&change);
  return deleted != nullptr && deleted->is_implicit;
}

bool operator==(const Outcomes& a, const Outcomes& b) { return a.of_operations == b.of_operations; }

}  // namespace ipam
