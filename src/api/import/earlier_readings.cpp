#include "api/import/earlier_readings.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <type_traits>
#include <vector>

#include "api/import/known_subnets.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/imports/cells.hpp"
#include "transfer/rows/written_passwords.hpp"
#include "transfer/tables/further_addresses.hpp"

namespace api {
namespace {

std::optional<ipam::PlanObject> stored_at(const ipam::StateMachine& state, ipam::VrfId vrf,
                                          const transfer::NetworkRow& row) {
  if (const auto* const held = state.network(row.prefix, vrf)) return *held;
  return std::nullopt;
}
std::optional<ipam::PlanObject> stored_at(const ipam::StateMachine& state, ipam::VrfId vrf,
                                          const transfer::AllocationRow& row) {
  if (auto held = state.allocation_of(row.first, vrf)) return *std::move(held);
  return std::nullopt;
}
std::optional<ipam::PlanObject> stored_at(const ipam::StateMachine& state, ipam::VrfId vrf,
                                          const transfer::ReservationRow& row) {
  if (const auto* const held = state.reservation_of(row.first, vrf)) return *held;
  return std::nullopt;
}

// `stored` returns the row's object, if it exists.
void drop_cut_texts(auto& row, const auto& stored) {
  const auto is_cut = [&](const std::string& name, const std::string& text) {
    if (!text.contains(transfer::cut_password)) return false;
    const std::optional<ipam::PlanObject> held = stored();
    return held && only_cuts_passwords(ipam::cell_in(ipam::cells_of(*held), name), text);
  };
  const auto drop = [&](const char* name, std::string& text) {
    if (is_cut(name, text)) text.clear();
  };
  if constexpr (requires { row.description; }) drop("description", row.description);
  if constexpr (requires { row.comments; }) drop("comments", row.comments);
  if constexpr (requires { row.reason; }) drop("reason", row.reason);
  std::erase_if(row.metadata, [&](const auto& entry) {
    return entry.second.contains(transfer::cut_password) &&
           is_cut("metadata." + entry.first, entry.second);
  });
}

// A host's cell "VIP 10.0.0.1" may be stored with its label, which the reader now takes off.
void drop_labeled_gateway(auto& row, const auto& stored) {
  const std::string* const wanted = ipam::find_value(row.metadata, "gateway");
  const std::optional<ipam::PlanObject> held = wanted != nullptr ? stored() : std::nullopt;
  if (!held) return;
  const std::string text = ipam::cell_in(ipam::cells_of(*held), "metadata.gateway");
  std::string list = text;
  transfer::put_virtual_router_first(list);
  if (list != text && (list == *wanted || list.starts_with(*wanted + ",")))
    row.metadata.erase("gateway");
}

// Shortens the row to its stored object, and returns the rest, if that is one whole network.
template <class Record>
std::optional<transfer::ReservationRow> split_off_last_network(auto& row, const auto& stored) {
  if (row.first == row.last || !row.revision.empty() ||
      std::ranges::contains(row.tags, ipam::dhcp_pool_tag))
    return std::nullopt;
  const std::optional<ipam::PlanObject> object = stored();
  const Record* const held = object ? std::get_if<Record>(&*object) : nullptr;
  if (held == nullptr || held->first != row.first || held->first == held->last ||
      row.last <= held->last)
    return std::nullopt;
  const auto host_bits = row.last.value - held->last.value;
  if ((host_bits & (host_bits + 1)) != 0 ||
      ((held->first.value | held->last.value) & host_bits) != 0)
    return std::nullopt;
  transfer::ReservationRow rest{row.vrf, {row.last.family, held->last.value + 1}, row.last, {}};
  if constexpr (requires { row.reason; })
    rest.reason = row.reason;
  else
    rest.reason = row.description.empty() ? row.hostname : row.description;
  row.last = held->last;
  return rest;
}

}  // namespace

bool only_cuts_passwords(std::string stored, const std::string& wanted) {
  return transfer::cut_passwords(stored) && stored == wanted;
}

void follow_earlier_readings(ImportPlan& plan, const ipam::StateMachine& state,
                             const Caller& caller, bool updates) {
  std::vector<transfer::Row> added;
  for (transfer::Row& row : plan.rows) {
    const auto follow = [&]<class Object>(Object& object) {
      if constexpr (requires { object.vrf; }) {
        const auto stored = [&]() -> std::optional<ipam::PlanObject> {
          const ipam::Vrf* const vrf = visible_vrf(state, caller, object.vrf);
          return vrf != nullptr ? stored_at(state, vrf->id, object) : std::nullopt;
        };
        if constexpr (requires { object.last; }) {
          using Record = std::conditional_t<std::is_same_v<Object, transfer::AllocationRow>,
                                            ipam::Allocation, ipam::Reservation>;
          if (auto rest = split_off_last_network<Record>(object, stored))
            added.push_back({.position = row.position,
                             .object = *std::move(rest),
                             .source = row.source,
                             .hints = {.derived = {"reason", "tags", "metadata"}}});
        }
        drop_labeled_gateway(object, stored);
        if (!updates) drop_cut_texts(object, stored);
      }
    };
    std::visit(follow, row.object);
  }
  std::ranges::move(added, std::back_inserter(plan.rows));
}

}  // namespace api
