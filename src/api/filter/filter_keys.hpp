// The one table of names that a filter can compare, as a query parameter or in the text of a
// filter. This code does no I/O.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/query.hpp"
#include "api/filter/condition.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace api {

// Sets of object types, as bits.
namespace listed {
inline constexpr unsigned networks = 1;
inline constexpr unsigned allocations = 2;
inline constexpr unsigned reservations = 4;
inline constexpr unsigned vlans = 8;
inline constexpr unsigned labels = 16;
inline constexpr unsigned several = 32;  // The list mixes types, as a search does.
inline constexpr unsigned counted = 64;  // The list counts the networks of each VLAN.
inline constexpr unsigned addressed = networks | allocations | reservations;
inline constexpr unsigned tagged = addressed | vlans;
inline constexpr unsigned mixed = tagged | several;
inline constexpr unsigned all = mixed | labels;
}  // namespace listed

// Returns the types in the list of a table, or those of a mixed list.
unsigned types_in_table(std::optional<ipam::Table> table);

struct GivenValue {
  std::string_view name;
  const std::string& text;
  std::optional<ipam::Table> table;
};
using ParsedValue = std::expected<FilterValue, http::Response>;

// How the text of a filter treats the values of a key.
enum class KeyType : std::uint8_t {
  text,      // The letter case is ignored, and the value may be empty.
  optional,  // The key's own parser and comparison apply, and the value may be empty.
  required,  // Like `optional`, but every object has a value.
  choice,    // Like `required`, but the letter case is ignored.
  ordered,   // Like `optional`, and the key also takes < and >.
};

struct FilterKey {
  std::string_view name;  // If `field` reads metadata, this is also the metadata key.
  Field* field = nullptr;
  unsigned types = 0;  // the types of objects that have the field
  KeyType type = KeyType::text;
  ParsedValue (*parser)(const GivenValue&) = nullptr;  // Without one, the value is a string.
  Comparison comparison = Comparison::equal;

  ParsedValue parse(const GivenValue& given) const;
  // Reads the value after < or >. The result is a NumberRange.
  ParsedValue parse_bound(const GivenValue& given) const;
  // Returns the fixed values that a filter box can suggest, if there are any.
  std::vector<std::string_view> choices(std::optional<ipam::Table> table) const;
  bool takes_patterns() const { return type == KeyType::text || type == KeyType::optional; }
};

// The keys that are query parameters of the address plan's lists.
std::span<const FilterKey> plan_keys();
// The keys that are query parameters only of the lists of VLANs and labels.
std::span<const FilterKey> catalog_keys();
// Returns the keys that the text of a filter can use for these types of objects.
std::vector<const FilterKey*> filter_keys_of(unsigned types);
// Returns the key of this name or alias in the text of a filter, or nullptr.
const FilterKey* find_filter_key(std::string_view name);

}  // namespace api
