#include "api/core/audit_actions.hpp"

#include <algorithm>
#include <array>

#include "ipam/model/records/audit_actions.hpp"
#include "ipam/model/records/kinds.hpp"

namespace api {

bool is_undoable_action(std::string_view action) {
  static constexpr std::array<std::string_view, 5> others = {
      "ip_allocated", "ip_released", "ip_renewed", ipam::restored_action, ipam::undone_action};
  bool is_undoable =
      std::ranges::any_of(others, [&](std::string_view one) { return action.starts_with(one); });
  ipam::PlanKinds::for_each([&]<class Record>() {
    is_undoable = is_undoable || action.starts_with(ipam::RecordKind<Record>::name);
  });
  return is_undoable;
}

bool is_threshold_action(std::string_view action) {
  return action.starts_with("threshold_") || action == ipam::pool_low_action;
}

}  // namespace api
