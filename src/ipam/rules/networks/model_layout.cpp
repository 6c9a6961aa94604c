#include "ipam/rules/networks/model_layout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/gateway_marks.hpp"
#include "ipam/rules/fields/inheritance.hpp"

namespace ipam {
namespace {

std::string nearest_label(const AddressPlan& plan, const Network& network, std::string_view key) {
  std::string name;
  plan.vrf(network.vrf)->tree.for_each_containing(network.prefix, [&](const NetworkState& around) {
    const std::string* const own = find_value(metadata_of(around.network), key);
    if (own != nullptr && !own->empty()) name = *own;
  });
  return name;
}

bool names_other_label(const Network& subnet, std::string_view key, const std::string& name) {
  const std::string* const own = find_value(metadata_of(subnet), key);
  return own != nullptr && !own->empty() && *own != name;
}

// Returns the site of the model. A model without one has that of its subnets, if they name only
// one.
std::string site_of_model(Decision& decision, const Network& model) {
  std::string site = nearest_label(decision.plan, model, site_key);
  if (!site.empty() || !decision.rules.models_need_no_site) return site;
  std::size_t visits = 0;
  decision.plan.vrf(model.vrf)->tree.visit_within(model.prefix, [&](const NetworkState& state) {
    if (state.network.status() != NetworkStatus::deprecated &&
        names_other_label(state.network, site_key, site)) {
      if (!std::exchange(site, "").empty()) return false;
      site = *find_value(metadata_of(state.network), site_key);
    }
    return ++visits <= operations_max;
  });
  decision.plan.note_steps(visits);
  return site;
}

ModelPart model_part(AddressPlan& plan, const NetworkState& state) {
  ModelPart part{state.network};
  part.inherited = inherited_values(plan, state.network.vrf, state.network.prefix);
  if (state.withheld)
    for (const auto& entry : state.withheld->reservations)
      if (!stands_for_gateway(*entry.second)) part.reservations.push_back(*entry.second);
  return part;
}

// Returns the range of the adjoining parts at the end of the model, such as a gateway and the
// addresses of its two routers.
std::optional<AddressRange> end_group_of(const ModelLayout& layout, const UsableRange& usable) {
  const std::vector<Reservation>& reservations = layout.parts.front().reservations;
  std::vector<AddressRange> parts;
  for (const Reservation& one : reservations)
    if (!is_dhcp_pool(one)) parts.push_back({one.first, one.last});
  if (const auto gateway = layout.gateway) parts.push_back({*gateway, *gateway});
  std::ranges::sort(parts, std::greater(), &AddressRange::last);
  if (parts.empty() || parts.front().last < usable.last) return std::nullopt;
  AddressRange group = parts.front();
  for (const AddressRange& part : parts)
    if (part.last >= group.first || part.last.value + 1 == group.first.value)
      group.first = std::min(group.first, part.first);
  if (group.first > usable.first) return group;
  // The parts connect both ends, so only the gateway's neighbors in the upper half count.
  const Address middle{usable.first.family,
                       usable.first.value + ((usable.last.value - usable.first.value) >> 1)};
  const auto upper = std::ranges::upper_bound(reservations, middle, {}, &Reservation::first);
  if (upper == reservations.end() || layout.gateway < upper->first) return std::nullopt;
  return AddressRange{upper->first, group.last};
}

// Moves ranges of addresses from a model to a block.
class BlockShift {
 public:
  BlockShift(const ModelLayout& layout, const Prefix& block, bool is_pool, const Rules& rules)
      : from_(layout.model().prefix),
        to_(block),
        usable_from_(usable_range(from_, layout.model().is_pool())),
        usable_to_(usable_range(to_, is_pool)),
        moves_end_group_(rules.copies_move_end_groups),
        start_edge_(usable_from_.first) {
    if (!resizes() || !moves_end_group_) return;
    end_group_ = end_group_of(layout, usable_from_);
    // The second address of a /30 fits into a /31 only as its last one.
    if (layout.gateway == start_edge_ && to_.length < from_.length) start_edge_.value += 1;
    // A /31 or a pool can have a part at its network address, which the block may be unable to use.
    const ModelPart& model = layout.parts.front();
    if (usable_from_.first == from_.base &&
        (model.network.gateway() == from_.base ||
         (!model.reservations.empty() && model.reservations.front().first == from_.base)))
      start_gap_ = usable_to_.first.value - to_.base.value;
  }

  bool resizes() const { return from_.length != to_.length; }
  bool moves_end_group() const { return moves_end_group_; }
  Address from_start(const Address& address) const {
    return {address.family, to_.base.value + (address.value - from_.base.value)};
  }

  // These return nullopt if the part would leave the block, or cover an address that is not usable.
  std::optional<AddressRange> moved_gateway(const Address& gateway) const {
    return moved({gateway, gateway}, true);
  }
  std::optional<AddressRange> moved_reservation(const Reservation& one) const {
    return moved({one.first, one.last},
                 !is_dhcp_pool(one) && (!moves_end_group_ || one.first > start_edge_));
  }

  Error misfit(std::string_view what) const {
    return refusal(fmt::format("{} does not fit into", what));
  }
  // The problem is a clause that the size of the block completes.
  Error refusal(std::string_view problem) const {
    return {ErrorCode::invalid_argument,
            fmt::format("nothing was created, because {} a /{}: choose a larger size, or a model "
                        "with another layout than {}",
                        problem, to_.length, to_string(from_))};
  }

 private:
  std::optional<AddressRange> moved(const AddressRange& range, bool may_stay_at_end) const {
    if (!resizes()) return AddressRange{from_start(range.first), from_start(range.last)};
    const bool is_in_group = may_stay_at_end && end_group_ && range.first >= end_group_->first;
    const Address& end = is_in_group ? end_group_->last : range.last;
    const Address& lowest = range.first < usable_from_.first ? to_.base : usable_to_.first;
    const Address highest = end > usable_from_.last ? to_.last() : usable_to_.last;
    const U128 room = highest.value - to_.base.value;
    const bool stays_at_end = may_stay_at_end && end >= usable_from_.last;
    const U128 distance = stays_at_end ? end.value - range.last.value
                                       : range.last.value - from_.base.value + start_gap_;
    if (distance > room) return std::nullopt;
    const U128 last = stays_at_end ? highest.value - distance : to_.base.value + distance;
    const U128 width = range.last.value - range.first.value;
    if (last < lowest.value || last - lowest.value < width) return std::nullopt;
    return AddressRange{{highest.family, last - width}, {highest.family, last}};
  }

  Prefix from_;
  Prefix to_;
  UsableRange usable_from_;
  UsableRange usable_to_;
  bool moves_end_group_;
  Address start_edge_;  // A reservation that begins up to this address stays at the start.
  std::optional<AddressRange> end_group_;
  U128 start_gap_ = 0;  // It is added to each distance from the start.
};

std::string model_range_name(const Reservation& reservation) {
  return fmt::format("the {} {}", is_dhcp_pool(reservation) ? "DHCP pool" : "reservation",
                     held_range(reservation.first, reservation.last));
}

// What stays at the end of a smaller block can land on what keeps its distance from the start.
Checked check_moved_ranges(const BlockShift& shift, const ModelPart& before,
                           const ModelPart& after) {
  const auto covers = [](const Reservation& range, const std::optional<Address>& gateway) {
    return gateway && range.first <= *gateway && *gateway <= range.last;
  };
  for (std::size_t i = 0; i < after.reservations.size(); ++i) {
    const Reservation& old = before.reservations[i];
    if (i > 0 && after.reservations[i].first <= after.reservations[i - 1].last) {
      const std::string name = model_range_name(old);
      const std::string previous = model_range_name(before.reservations[i - 1]);
      return std::unexpected(shift.moves_end_group()
                                 ? shift.refusal(name + " would overlap " + previous + " in")
                                 : shift.misfit(name + " after " + previous));
    }
    if (!covers(after.reservations[i], after.network.gateway()) ||
        covers(old, before.network.gateway()))
      continue;
    if (shift.moves_end_group())
      return std::unexpected(
          shift.refusal("the gateway would lie inside " + model_range_name(old) + " in"));
    if (is_dhcp_pool(old))
      return std::unexpected(shift.misfit("the gateway beside " + model_range_name(old)));
  }
  return {};
}

std::expected<ModelPart, Error> shifted_part(const BlockShift& shift, const ModelPart& part) {
  ModelPart copy = part;
  copy.network.prefix.base = shift.from_start(part.network.prefix.base);
  if (const auto gateway = part.network.gateway()) {
    const auto moved = shift.moved_gateway(*gateway);
    if (!moved) return std::unexpected(shift.misfit("the gateway " + to_string(*gateway)));
    NetworkExtras extras = *part.network.extras;
    extras.gateway = moved->first;
    copy.network.extras.set(std::move(extras));
  }
  for (Reservation& one : copy.reservations) {
    const auto moved = shift.moved_reservation(one);
    if (!moved) return std::unexpected(shift.misfit(model_range_name(one)));
    one.first = moved->first;
    one.last = moved->last;
  }
  TRY_VOID(check_moved_ranges(shift, part, copy));
  return copy;
}

}  // namespace

std::expected<const Network*, Error> find_model(Decision& decision, const NetworkModel& like,
                                                VrfId vrf) {
  AddressPlan& plan = decision.plan;
  std::vector<const Network*> found;
  const auto consider = [&](const NetworkState* state) {
    if (state != nullptr &&
        (decision.vrfs.empty() || std::ranges::binary_search(decision.vrfs, state->network.vrf)))
      found.push_back(&state->network);
  };
  consider(like.prefix ? plan.network(vrf, *like.prefix) : plan.network(like.id));
  if (found.empty() && like.prefix) {
    plan.note_steps(plan.vrfs().size());
    for (const auto& entry : plan.vrfs()) consider(plan.network(entry.first, *like.prefix));
  }
  if (found.size() == 1) return found.front();
  const std::string name = like.prefix ? to_string(*like.prefix) : to_string(like.id);
  if (found.empty())
    return std::unexpected(
        Error{ErrorCode::network_not_found,
              fmt::format("nothing was created, because the model {} does not exist: "
                          "give the ID or the exact CIDR of a network",
                          name)});
  const auto choice = [&plan](const Network* one) {
    return fmt::format("{} in VRF {}", to_string(one->id), plan.vrf(one->vrf)->vrf.name);
  };
  return std::unexpected(
      Error{ErrorCode::invalid_argument,
            fmt::format("nothing was created, because {} VRFs have the model {}: "
                        "give its ID, such as {} or {}",
                        found.size(), name, choice(found[0]), choice(found[1]))});
}

ModelLayout read_layout(Decision& decision, const Network& model, bool has_all_subnets) {
  AddressPlan& plan = decision.plan;
  ModelLayout layout{.site = site_of_model(decision, model), .gateway = model.gateway()};
  const std::string tenant = nearest_label(plan, model, tenant_key);
  plan.vrf(model.vrf)->tree.visit_within(model.prefix, [&](const NetworkState& state) {
    const Network& one = state.network;
    plan.note_steps(1);
    if (!layout.skipped.empty() && layout.skipped.back().contains(one.prefix)) return true;
    if (!has_all_subnets && one.id != model.id &&
        (one.status() == NetworkStatus::deprecated ||
         names_other_label(one, site_key, layout.site) ||
         names_other_label(one, tenant_key, tenant))) {
      layout.skipped.push_back(one.prefix);
      return true;
    }
    layout.parts.push_back(model_part(plan, state));
    layout.object_count += 1 + layout.parts.back().reservations.size();
    return layout.object_count <= operations_max;
  });
  return layout;
}

std::expected<std::vector<ModelPart>, Error> parts_in(const ModelLayout& layout,
                                                      const Prefix& block, bool is_pool,
                                                      const Rules& rules) {
  const Prefix& whole = layout.model().prefix;
  const BlockShift shift(layout, block, is_pool, rules);
  if (shift.resizes() && layout.parts.size() > 1)
    return std::unexpected(
        Error{ErrorCode::invalid_argument,
              fmt::format("nothing was created, because the model {} has subnets, so "
                          "its copy cannot be a /{}: request a /{}",
                          to_string(whole), block.length, whole.length)});
  std::vector<ModelPart> parts;
  for (const ModelPart& part : layout.parts) {
    auto copy = shifted_part(shift, part);
    if (!copy) return std::unexpected(copy.error());
    parts.push_back(*std::move(copy));
  }
  parts.front().network.prefix = block;
  return parts;
}

}  // namespace ipam
