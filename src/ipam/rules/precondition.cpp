#include "ipam/rules/precondition.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ipam {

namespace {

// A command takes a precondition if it names one record by its `id`, or if it changes a VRF.
template <class Body>
concept TargetsVrf = std::is_same_v<Body, UpdateVrf> || std::is_same_v<Body, DeleteVrf>;
template <class Body>
concept HasTarget = TargetsVrf<Body> || requires(const Body& body) { object_id_of(body.id); };

template <class Body>
std::optional<PlanObject> target_of(const AddressPlan& plan, const Body& command) {
  if constexpr (TargetsVrf<Body>) {
    if (const VrfState* const state = plan.vrf(command.vrf)) return state->vrf;
  } else if constexpr (HasTarget<Body>) {
    return plan.find(object_id_of(command.id));
  }
  return std::nullopt;
}

}  // namespace

bool takes_precondition(const CommandBody& body) {
  return std::visit([]<typename Body>(const Body&) { return HasTarget<Body>; }, body);
}

Checked check_precondition(const AddressPlan& plan, const CommandBody& body,
                           const Precondition& precondition) {
  const auto found = std::visit([&](const auto& one) { return target_of(plan, one); }, body);
  if (!found) return {};
  const Revision revision = revision_of(*found);
  const auto& wanted = precondition.revisions;
  if (std::find(wanted.begin(), wanted.end(), revision) != wanted.end()) return {};
  Error error{ErrorCode::precondition_failed,
              fmt::format("{} has changed: it is of revision {} now, which If-Match does not name",
                          to_string(object_id_of(*found)), revision.value())};
  error.current = revision;
  return std::unexpected(std::move(error));
}

}  // namespace ipam
