#include "ipam/model/plan_object.hpp"

#include <array>

#include "base/assert.hpp"

namespace ipam {
namespace {

struct DisplayName {
  std::string operator()(const Vrf& vrf) const { return "VRF " + vrf.name; }
  std::string operator()(const Network& network) const { return to_string(network.prefix); }
  std::string operator()(const Vlan& vlan) const { return to_string(vlan.place()); }
  std::string operator()(const Label& label) const {
    return std::string(noun_of(label.kind)) + " " + label.name;
  }
  std::string operator()(const auto& range) const {
    if (range.first == range.last) return to_string(range.first);
    return to_string(range.first) + "-" + to_string(range.last);
  }
};

template <class Object>
void clear_identity(Object& object) {
  object.id = {};
  object.revision = {};
  if constexpr (requires { object.created_at; }) object.created_at = 0;
  if constexpr (requires { object.updated_at; }) object.updated_at = 0;
  if constexpr (requires { object.allocated_at; }) object.allocated_at = 0;
}

}  // namespace

std::string_view to_string(ObjectKind kind) {
  constexpr std::array<std::string_view, std::variant_size_v<PlanObject>> names = {
      "vrf", "network", "allocation", "reservation", "vlan", "label"};
  return names.at(static_cast<std::size_t>(kind) - 1);
}

std::string to_string(const ObjectId& id) {
  switch (id.kind) {
    case ObjectKind::vrf: return to_string(VrfId(id.number));
    case ObjectKind::network: return to_string(NetworkId(id.number));
    case ObjectKind::allocation: return to_string(AllocationId(id.number));
    case ObjectKind::reservation: return to_string(ReservationId(id.number));
    case ObjectKind::vlan: return to_string(VlanId(id.number));
    case ObjectKind::label: return to_string(LabelId(id.number));
  }
  UNREACHABLE();
}

std::optional<ObjectId> parse_object_id(std::string_view text) {
  using Kind = ObjectKind;
  if (const auto id = parse_allocation_id(text)) return ObjectId{Kind::allocation, id->value()};
  if (const auto id = parse_network_id(text)) return ObjectId{Kind::network, id->value()};
  if (const auto id = parse_reservation_id(text)) return ObjectId{Kind::reservation, id->value()};
  if (const auto id = parse_vrf_id(text)) return ObjectId{Kind::vrf, id->value()};
  if (const auto id = parse_vlan_id(text)) return ObjectId{Kind::vlan, id->value()};
  if (const auto id = parse_label_id(text)) return ObjectId{Kind::label, id->value()};
  return std::nullopt;
}

ObjectId object_id_of(const PlanObject& object) {
  return {static_cast<ObjectKind>(object.index() + 1),
          std::visit([](const auto& one) { return one.id.value(); }, object)};
}

Revision revision_of(const PlanObject& object) {
  return std::visit([](const auto& one) { return one.revision; }, object);
}

std::optional<ObjectId> container_of(const PlanObject& object) {
  if (const auto* network = std::get_if<Network>(&object))
    return ObjectId{ObjectKind::vrf, network->vrf.value()};
  if (const auto* allocation = std::get_if<Allocation>(&object))
    return ObjectId{ObjectKind::network, allocation->network_id.value()};
  if (const auto* reservation = std::get_if<Reservation>(&object))
    return ObjectId{ObjectKind::network, reservation->network_id.value()};
  return std::nullopt;
}

void set_container(PlanObject& object, std::uint64_t number) {
  if (auto* network = std::get_if<Network>(&object))
    network->vrf = VrfId(number);
  else if (auto* allocation = std::get_if<Allocation>(&object))
    allocation->network_id = NetworkId(number);
  else
    std::get<Reservation>(object).network_id = NetworkId(number);
}

std::string display_name(const PlanObject& object) { return std::visit(DisplayName(), object); }

bool is_implied(const PlanObject& object) {
  if (const auto* vlan = std::get_if<Vlan>(&object)) return vlan->is_implicit;
  const auto* const label = std::get_if<Label>(&object);
  return label != nullptr && label->is_implicit;
}

bool has_ended(const PlanObject& object) {
  const auto* const allocation = std::get_if<Allocation>(&object);
  return allocation != nullptr && allocation->status != AllocationStatus::allocated;
}

bool has_same_content(PlanObject a, PlanObject b) {
  for (PlanObject* const object : {&a, &b})
    std::visit([](auto& one) { clear_identity(one); }, *object);
  return a == b;
}

}  // namespace ipam
