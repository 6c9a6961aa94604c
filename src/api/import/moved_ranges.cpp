#include "api/import/moved_ranges.hpp"

#include <fmt/format.h>

#include "api/core/field_parsers.hpp"
#include "api/import/known_subnets.hpp"
#include "transfer/rows/range_set.hpp"

namespace api {
namespace {

struct MovedRange {
  std::uint64_t position = 0;
  std::string vrf;
};

// Returns the smallest network that contains the block or equals it, if the caller may edit it.
const ipam::Network* editable_network_around(const ipam::Prefix& block, ipam::VrfId vrf,
                                             const ipam::StateMachine& state,
                                             const Caller& caller) {
  for (ipam::Prefix prefix = block; prefix.length >= 0; --prefix.length) {
    prefix.base.value &= prefix.mask();
    const ipam::Network* const network = state.network(prefix, vrf);
    if (network == nullptr) continue;
    return may_edit_network(state, caller, *network) ? network : nullptr;
  }
  return nullptr;
}

// Returns the parts of the block that are in none of the parent's subnets and reservations.
std::vector<transfer::Range> unreserved_parts(const ipam::Prefix& block,
                                              const ipam::Network& parent,
                                              const ipam::StateMachine& state) {
  transfer::RangeSet taken;
  const auto take = [&](const ipam::Address& first, const ipam::Address& last) {
    taken.add({first, last});
    return last < block.last();
  };
  if (const ipam::Reservation* const earlier = state.reservation_of(block.base, parent.vrf))
    take(earlier->first, earlier->last);
  state.visit_reservations_in(parent.id, block.base.value, [&](const ipam::Reservation& one) {
    return take(one.first, one.last);
  });
  state.visit_children_of(parent.id, block.base, [&](const ipam::Network& one) {
    return take(one.prefix.base, one.prefix.last());
  });
  return taken.parts_outside({block.base, block.last()});
}

}  // namespace

void reserve_moved_ranges(ImportPlan& plan, const std::string& vrf, const ipam::StateMachine& state,
                          const Caller& caller) {
  std::map<ipam::Prefix, MovedRange> moved;  // A range comes before those inside it.
  for (const transfer::Row& row : plan.rows)
    if (const auto* const network = std::get_if<transfer::NetworkRow>(&row.object))
      if (row.hints.is_moved)
        moved.try_emplace(network->prefix, MovedRange{row.position, network->vrf});
  if (moved.empty()) return;
  const ipam::Vrf* const intended =
      state.vrf(vrf.empty() ? ipam::VrfReference(ipam::vrf_default) : parse_vrf(vrf));
  if (intended == nullptr || !caller.may_see(intended->id)) return;
  const std::string vrf_in_rows = intended->id == ipam::vrf_default ? "" : intended->name;

  transfer::RangeSet imported;  // The import itself occupies this space in the intended VRF.
  for (const transfer::Row& row : plan.rows)
    if (const auto* const network = std::get_if<transfer::NetworkRow>(&row.object))
      if (network->vrf == vrf_in_rows) imported.add({network->prefix.base, network->prefix.last()});
  transfer::RangeSet reported;
  for (const auto& [block, origin] : moved) {
    if (plan.rows.size() > ipam::operations_max) return;  // The import will be refused.
    if (imported.parts_outside({block.base, block.last()}).empty()) continue;
    const std::string subject = fmt::format("{} in the VRF {}", ipam::to_string(block), origin.vrf);
    const ipam::Network* const parent = editable_network_around(block, intended->id, state, caller);
    const std::size_t row_count = plan.rows.size();
    // A network with the same prefix is usually the record from which the range was assigned.
    if (parent != nullptr && parent->prefix != block)
      for (const transfer::Range& gap : unreserved_parts(block, *parent, state))
        for (const transfer::Range& part : imported.add(gap))
          plan.rows.push_back({.position = origin.position,
                               .object = transfer::ReservationRow{vrf_in_rows, part.first,
                                                                  part.last, "Used by " + subject},
                               .hints = {.derived = {"reason", "metadata"}}});
    if (reported.add({block.base, block.last()}).empty()) continue;
    std::string text;
    if (state.network_count_within(intended->id, block) > 0)
      text = fmt::format(
          "contains networks of the VRF {}, in which its addresses can remain "
          "free: reserve them if those networks serve others",
          intended->name);
    else if (parent == nullptr)
      text = fmt::format(
          "remains free in the VRF {}: to reserve it, import the file again when "
          "you can edit a network around it there",
          intended->name);
    else if (plan.rows.size() > row_count)
      text = fmt::format("is also reserved in {} of the VRF {}", ipam::to_string(parent->prefix),
                         intended->name);
    if (!text.empty())
      plan.warnings.push_back({origin.position, fmt::format("{} {}", subject, text)});
  }
}

}  // namespace api
