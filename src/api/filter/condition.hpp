// One condition of a filter: a field of an object, a comparison, and the values to compare it with.
// The parsers of both APIs produce these conditions, and only this file evaluates them. This code
// does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "api/filter/pattern.hpp"
#include "base/large_variant.hpp"
#include "ipam/model/plan_object.hpp"

namespace ipam {
class PinnedView;
}

namespace api {

class NetworkScans;
struct Finding;

// An object that is being matched. It only refers to the object, so it is cheap to create.
struct Subject {
  template <class Record>
  using PointerTo = const Record*;

  ipam::PlanKinds::Variant<PointerTo> object;
  // This is the network itself, or the network of an allocation or a reservation. It is nullptr if
  // that network has been deleted, or if the filter does not need it.
  const ipam::Network* network = nullptr;
  // The view from which fields can read other objects. Only the lists of the NetBox API need and
  // set it.
  const ipam::PinnedView* plan = nullptr;
  // Storage for field values that are computed instead of being stored in the object.
  mutable std::string text = {};
  mutable std::vector<std::string> texts = {};
  // The current state and its observations. Filter sets this pointer.
  mutable NetworkScans* scans = nullptr;
  // The list of observations sets these, because its hosts need not be allocated.
  const Finding* finding = nullptr;
  std::string_view finding_status = {};
  // The lists of VLANs and labels set these to what the caller may see.
  std::span<const ipam::Network* const> linked = {};
  std::uint64_t network_count = 0;
  std::uint64_t use_count = 0;

  ipam::ObjectKind kind() const { return static_cast<ipam::ObjectKind>(object.index() + 1); }
  // Returns the object if it has the type `Object`, and otherwise nullptr.
  template <class Object>
  const Object* as() const {
    const auto* const held = std::get_if<const Object*>(&object);
    return held != nullptr ? *held : nullptr;
  }
};

// ---- the value of a field ----

// A value that never matches. It stands for a field that this kind of object does not have, or for
// a reference to an object that does not exist.
using Nothing = std::monostate;
struct AddressSpan {
  ipam::Address first;
  ipam::Address last;
  int prefix_length = 0;  // The NetBox API shows an address with this length.
};
struct VlanLink {
  std::string_view group;
  std::uint32_t vid = 0;
};
// A percentage, a large count, or a time in milliseconds.
struct Quantity {
  double number = 0;
};
struct EitherText {
  std::string_view one;
  std::string_view other;
};
// The value of one field of an object. An unset field of any type is represented by the empty
// string. A list matches if one of its elements matches. An empty list counts as the empty string.
using FieldValue = std::variant<Nothing, std::string_view, std::uint64_t, AddressSpan, VlanLink,
                                EitherText, std::span<const std::string>, Quantity>;

// A function that reads one field of an object. The result is valid until the next field of the
// subject is read. `key` selects a metadata entry.
using Field = FieldValue(const Subject& subject, const std::string& key);

// ---- the values of a condition ----

struct WantedAddresses {
  explicit WantedAddresses(const ipam::Prefix& block, std::optional<int> length = std::nullopt)
      : prefix(block), first(block.base), last(block.last()), prefix_length(length) {}
  // REQUIRES: the addresses are of one family and in ascending order.
  WantedAddresses(const ipam::Address& from, const ipam::Address& to);

  ipam::Prefix prefix;  // This is the smallest prefix that has all of the addresses.
  ipam::Address first;
  ipam::Address last;
  // If this is set, an address is equal only if it also has this prefix length.
  std::optional<int> prefix_length;
  bool is_range = false;
};
// Matches the numbers from `first` to `last`, and the strings that are such numbers.
struct NumberRange {
  double first = 0;
  double last = 0;
};
// Reads a number such as -3, 80.5 or 80%.
std::optional<double> parse_filter_decimal(std::string_view text);
// Returns the position of a value in the order of its field's type. The result is nullopt for an
// unset or invalid value, and for the type `text`.
std::optional<std::int64_t> rank_in_field(const ipam::CustomField& field, std::string_view value);
// Matches the strings whose rank in the field is from `first` to `last`.
struct RankRange {
  std::shared_ptr<const ipam::CustomField> field;
  std::int64_t first = 0;
  std::int64_t last = 0;
};
// These types refer to other objects in a filter. Filter::resolve() replaces a VrfName with the
// VRF's numeric id, and a LabelReference with the label's name. It also replaces an ipam::VlanId
// with the VLAN's group and VID.
struct VrfName {
  std::string name;
  bool is_netbox_vrf_1 = false;  // See ipam::is_netbox_vrf_1_retired().
};
struct LabelReference {
  ipam::LabelKind kind = ipam::LabelKind::site;
  std::variant<std::uint64_t, std::string> id_or_slug;  // The ID is that of the NetBox API.
};
// A function that tests a whole object. A condition without a field uses it, for example to search
// in several fields.
using Predicate = std::function<bool(const Subject&)>;

using FilterValue = base::LargeVariant<std::variant<
    Nothing, std::string, std::uint64_t, WantedAddresses, ipam::VlanPlace, VrfName, ipam::VlanId,
    LabelReference, Predicate, NumberRange, TextPattern, RankRange>>;

enum class Comparison : std::uint8_t {
  equal,
  starts,
  // These ignore letter case. The value must be a result of base::fold_case().
  equal_folded,
  contains_folded,
  starts_folded,
  ends_folded,
  // These ignore the notation of the field. The condition's value must be in the standard form.
  same_host,  // A standard hostname is case-folded and has no trailing dot.
  same_mac,
  same_vid,
  // The value is a TextPattern. The second comparison ignores the final dot of a hostname.
  pattern,
  host_pattern,
  // These compare numbers, and strings that are whole numbers.
  less,
  at_most,
  greater,
  at_least,
  // These compare addresses.
  within,
  strictly_within,
  covers,
  overlaps,
  // Tests whether the field is empty. The condition's value is 1 for "empty" and 0 for "not empty".
  is_empty,
};

bool compare(const FieldValue& own, Comparison comparison, const FilterValue& wanted);

constexpr unsigned bit_of_kind(ipam::ObjectKind kind) { return 1U << static_cast<unsigned>(kind); }

struct Condition {
  Field* field = nullptr;  // If this is nullptr, every value is a Predicate.
  std::string key = {};
  Comparison comparison = Comparison::equal;
  std::vector<FilterValue> any_of = {};
  bool is_negated = false;
  // An object also has the value if it has the value of one of these.
  std::vector<Condition> alternatives = {};
  bool reads_surroundings = false;  // A Predicate needs the members of Subject beside the object.
  unsigned kinds = ~0U;             // `any_of` applies only to these kinds. See bit_of_kind().

  // Returns true if every matching object has one of the values, so that an index can find them.
  bool is_required() const { return !is_negated && alternatives.empty(); }
  // REQUIRES: the references among the values are resolved.
  bool admits(const Subject& subject) const;
  // Like admits(), but takes the value of the field instead of the object.
  bool admits_value(const FieldValue& own) const;
};

}  // namespace api
