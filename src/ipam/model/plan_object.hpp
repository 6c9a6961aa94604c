// An object of the address plan of any kind, and its id. History and undo use these. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "ipam/model/label.hpp"
#include "ipam/model/model.hpp"
#include "ipam/model/vlan.hpp"

namespace ipam {

using PlanObject = std::variant<Vrf, Network, Allocation, Reservation, Vlan, Label>;

// One more than the index in PlanObject. Values are written to the log: never reuse one.
enum class ObjectKind : std::uint8_t { vrf = 1, network, allocation, reservation, vlan, label };
constexpr bool is_valid(ObjectKind kind) {
  return kind >= ObjectKind::vrf && kind <= ObjectKind::label;
}
std::string_view to_string(ObjectKind kind);

struct ObjectId {
  ObjectKind kind = ObjectKind::vrf;
  std::uint64_t number = 0;

  static void fields(auto& it, auto visit) { visit(it.kind, it.number); }
  friend auto operator<=>(const ObjectId&, const ObjectId&) = default;
};
std::string to_string(const ObjectId& id);  // such as "net-1"
std::optional<ObjectId> parse_object_id(std::string_view text);

ObjectId object_id_of(const PlanObject& object);
Revision revision_of(const PlanObject& object);
// The VRF of a network, or the network of an allocation or a reservation.
std::optional<ObjectId> container_of(const PlanObject& object);
// REQUIRES: the object has a container.
void set_container(PlanObject& object, std::uint64_t number);
// What users call it, such as "10.0.0.0/24", "10.0.0.7" or "VLAN 120 in London".
std::string display_name(const PlanObject& object);
// Whether it is a VLAN or a label that exists only because other objects name it.
bool is_implied(const PlanObject& object);
// Whether it is an allocation that was released or has expired.
bool has_ended(const PlanObject& object);
// Compares everything except the id, the revision and the times of creation and of the last change.
bool has_same_content(PlanObject a, PlanObject b);

// An undo records an entry with this action for the former id of each object that it restores. The
// details end with the new id.
inline constexpr std::string_view restored_action = "restored";
// The action of the last audit entry of an undo.
inline constexpr std::string_view undone_action = "write_undone";

}  // namespace ipam
