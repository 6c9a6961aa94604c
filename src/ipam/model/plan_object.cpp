#include "ipam/model/plan_object.hpp"

#include "base/assert.hpp"
#include "ipam/model/records/kinds.hpp"

namespace ipam {
namespace {

template <class Object>
void clear_identity(Object& object) {
  object.id = {};
  object.revision = {};
  if constexpr (requires { object.created_at; }) object.created_at = 0;
  if constexpr (requires { object.updated_at; }) object.updated_at = 0;
  if constexpr (requires { object.allocated_at; }) object.allocated_at = 0;
  if constexpr (requires { object.same_range_since; }) object.same_range_since = 0;
  if constexpr (requires { object.former; }) object.former = {};
  if constexpr (requires { object.origin; }) object.origin = {};
}

}  // namespace

std::string range_title(const Address& first, const Address& last) {
  return first == last ? to_string(first) : to_string(first) + "-" + to_string(last);
}

std::string_view to_string(ObjectKind kind) {
  ASSERT(is_valid(kind));
  std::string_view name;
  with_kind(kind, [&]<class Record>() { name = RecordKind<Record>::name; });
  return name;
}

std::string to_string(const ObjectId& id) {
  ASSERT(is_valid(id.kind));
  std::string text;
  with_kind(id.kind, [&]<class Record>() { text = to_string(IdOfRecord<Record>(id.number)); });
  return text;
}

std::optional<ObjectId> parse_object_id(std::string_view text) {
  std::optional<ObjectId> found;
  PlanKinds::for_each([&]<class Record>() {
    if (found) return;
    if (const auto id = parse_id<IdOfRecord<Record>>(text)) found = object_id_of(*id);
  });
  return found;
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

std::string display_name(const PlanObject& object) {
  return std::visit([]<class Record>(const Record& one) { return RecordKind<Record>::title(one); },
                    object);
}

bool is_implied(const PlanObject& object) {
  return std::visit(
      [](const auto& one) {
        if constexpr (requires { one.is_implicit; }) return one.is_implicit;
        return false;
      },
      object);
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
