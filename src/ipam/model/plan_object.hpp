// Defines the kinds of records in the address plan, a variant that holds a record of any kind
// (PlanObject), and the id of such a record (ObjectId). Generic code loops over the lists of kinds
// below, and gets the details of each kind from records/kinds.hpp. This code does no I/O.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "base/large_variant.hpp"
#include "ipam/model/catalog/custom_field.hpp"
#include "ipam/model/catalog/label.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/model.hpp"
#include "ipam/model/records/kind_list.hpp"
#include "ipam/model/records/text_bytes.hpp"

namespace ipam {

// The kinds of records that belong to no VRF and hold no addresses. They share the code for
// storage, changes and routes. Add a new kind at the end.
using CatalogKinds = KindList<Vlan, Label, CustomField>;
// All records that have a history and can be undone.
using PlanKinds = CatalogKinds::After<Vrf, Network, Allocation, Reservation>;
using PlanObject = base::LargeVariant<PlanKinds::Variant<std::type_identity_t>>;

template <class Type>
concept CatalogRecord = CatalogKinds::has<Type>;
template <class Type>
concept PlanRecord = PlanKinds::has<Type>;
// Maps an id type to its record type. For example, RecordOf<VlanId> is Vlan.
template <class Id>
using RecordOf = decltype(PlanKinds::record_of(std::declval<Id>()));

// Each value is the kind's index in PlanObject plus one. The values are written to the log, so a
// value must never be reused.
enum class ObjectKind : std::uint8_t {
  vrf = 1, network, allocation, reservation, vlan, label, custom_field
};
constexpr bool is_valid(ObjectKind kind) {
  return kind >= ObjectKind::vrf &&
         static_cast<std::size_t>(kind) <= std::variant_size_v<PlanObject::Plain>;
}
template <PlanRecord Record, std::size_t index = 0>
constexpr ObjectKind object_kind() {
  if constexpr (std::is_same_v<Record, std::variant_alternative_t<index, PlanObject::Plain>>)
    return static_cast<ObjectKind>(index + 1);
  else
    return object_kind<Record, index + 1>();
}
// Calls `visit`, a lambda of the form `[]<class Record>() {}`, with the record type that
// corresponds to `kind`.
void with_kind(ObjectKind kind, auto visit) {
  PlanKinds::for_each([&]<class Record>() {
    if (kind == object_kind<Record>()) visit.template operator()<Record>();
  });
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

template <PrefixedId Id>
ObjectId object_id_of(Id id) {
  return {object_kind<RecordOf<Id>>(), id.value()};
}
ObjectId object_id_of(const PlanObject& object);
Revision revision_of(const PlanObject& object);
// Returns the id of the object's container, which is the VRF of a network, or the network of an
// allocation or a reservation.
std::optional<ObjectId> container_of(const PlanObject& object);
// REQUIRES: the object has a container.
void set_container(PlanObject& object, std::uint64_t number);
// Returns the name by which users know the object, such as "10.0.0.0/24", "10.0.0.7" or "VLAN 120
// in London".
std::string display_name(const PlanObject& object);
// Returns true for a VLAN or a label that exists only because other objects refer to it.
bool is_implied(const PlanObject& object);
// Returns true for an allocation that was released or has expired.
bool has_ended(const PlanObject& object);
// Compares everything except the id, the revision and the times of creation and of the last change.
bool has_same_content(PlanObject a, PlanObject b);

template <CatalogRecord Record>
std::size_t text_bytes(const Record& record) {
  return TextBytes::of(record);
}

// The audit action that an undo records for each object that it restores. The entry is filed under
// the object's former id, and its details end with the new id.
inline constexpr std::string_view restored_action = "restored";
// The action of the last audit entry of an undo.
inline constexpr std::string_view undone_action = "write_undone";
// Ends the details of an audit entry for an object that an import has written.
inline constexpr std::string_view imported_mark = " (imported)";
// It replaces imported_mark for a host from a DNS zone.
inline constexpr std::string_view zone_mark = " (imported from a zone)";
inline bool is_creation_of_addresses(std::string_view action) {
  return action == "ip_allocated" || action == "network_created" || action == "reservation_created";
}

}  // namespace ipam
