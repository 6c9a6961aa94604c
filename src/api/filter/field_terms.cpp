#include "api/filter/field_terms.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "api/core/text.hpp"
#include "api/filter/clue.hpp"
#include "api/filter/filter_names.hpp"
#include "api/filter/object_fields.hpp"
#include "base/unicode.hpp"
#include "ipam/model/catalog/field_values.hpp"

namespace api {
namespace {

constexpr std::pair<ipam::ObjectKind, unsigned> types_with_fields[] = {
    {ipam::ObjectKind::network, listed::networks},
    {ipam::ObjectKind::allocation, listed::allocations},
    {ipam::ObjectKind::reservation, listed::reservations},
    {ipam::ObjectKind::vlan, listed::vlans}};

// Returns the field of networks with this key if the list has hosts, and otherwise nullptr.
const ipam::CustomField* field_above_hosts(const FilterScope& scope, std::string_view key) {
  if (scope.catalog == nullptr || (scope.types & (listed::allocations | listed::reservations)) == 0)
    return nullptr;
  return scope.catalog->custom_field(ipam::ObjectKind::network, key);
}

// Unlike fields_of_key(), this includes a field that only makes a built-in key required.
std::vector<const ipam::CustomField*> definitions_of(const ipam::Catalog* catalog, unsigned types,
                                                     std::string_view key) {
  std::vector<const ipam::CustomField*> fields;
  for (const auto& [kind, type] : types_with_fields) {
    if (catalog == nullptr || (types & type) == 0) continue;
    const ipam::CustomField* const field = catalog->custom_field(kind, key);
    if (field != nullptr && !std::ranges::contains(fields, field)) fields.push_back(field);
  }
  return fields;
}

// Returns a name without letter case, spaces, underscores and hyphens.
std::string bare_field_name(std::string_view name) {
  std::string bare = base::fold_case(name);
  std::erase_if(bare, [](char c) { return c == ' ' || c == '_' || c == '-'; });
  return bare;
}

// Returns the fields whose label or key the name spells, unless that leaves several keys or some
// object has the name as a metadata key.
std::vector<const ipam::CustomField*> fields_of_label(const FilterScope& scope,
                                                      std::string_view name) {
  const std::string bare = bare_field_name(name);
  if (scope.catalog == nullptr || bare.empty() || find_filter_key(name) != nullptr) return {};
  if (scope.catalog->metadata_keys().contains(std::string(name))) return {};
  std::vector<const ipam::CustomField*> found;
  for (const ipam::ObjectKind kind : ipam::kinds_with_fields)
    for (const ipam::CustomField* const field : scope.catalog->custom_fields(kind)) {
      if (bare_field_name(field->label) != bare && bare_field_name(field->key) != bare) continue;
      auto fields = fields_of_key(scope, field->key);
      if (fields.empty()) continue;
      if (!found.empty() && found.front()->key != field->key) return {};
      found = std::move(fields);
    }
  return found;
}

unsigned kinds_described_by(const ipam::CustomField& field) {
  unsigned kinds = 0;
  for (const ipam::ObjectKind kind : ipam::kinds_with_fields)
    if (ipam::applies_to(field, kind)) kinds |= bit_of_kind(kind);
  return kinds;
}

unsigned kinds_reading(const ipam::CustomField& field) {
  constexpr unsigned hosts =
      bit_of_kind(ipam::ObjectKind::allocation) | bit_of_kind(ipam::ObjectKind::reservation);
  return kinds_described_by(field) | (field.is_inherited ? hosts : 0);
}

template <class Object>
bool is_misfit(const ipam::CustomField& field, const Subject& subject) {
  const Object* const object = subject.as<Object>();
  return object != nullptr && !ipam::fits_field(field, *object, subject.network);
}

Predicate misfit_test(const ipam::CustomField& field) {
  return [field, kinds = kinds_described_by(field)](const Subject& one) {
    return (kinds & bit_of_kind(one.kind())) != 0 &&
           (is_misfit<ipam::Network>(field, one) || is_misfit<ipam::Allocation>(field, one) ||
            is_misfit<ipam::Reservation>(field, one) || is_misfit<ipam::Vlan>(field, one));
  };
}

Clue clue_of_misfits(const ipam::CustomField& field) {
  if (!ipam::applies_to(field, ipam::ObjectKind::allocation)) return Clue::any_of({});
  if (ipam::is_built_in_key(field.key)) {
    Field* const read = find_filter_key(field.key)->field;
    return Clue::of_condition({read, field.key, Comparison::equal, {FilterValue(std::string())}});
  }
  const auto is_suspect = [field](std::string_view value) {
    return value.empty() || !ipam::is_normal_value(field, value);
  };
  TextClue clue{is_suspect, ipam::TextPlace::metadata, field.key, field.is_required};
  clue.hosts = test_of_misfit_hosts(field);
  if (!field.is_inherited || !field.is_required) return Clue::of_text(std::move(clue));
  const auto passes_on_nothing = [field](const ipam::Network& network) {
    return ipam::value_of_field(field, network).empty();
  };
  const Clue missing = Clue::all_of({Clue::of_network(passes_on_nothing), Clue::of_text(clue)});
  clue.hosts = test_of_invalid_hosts(field);
  return Clue::any_of({missing, Clue::of_text(std::move(clue))});
}

}  // namespace

ipam::HostTest test_of_misfit_hosts(const ipam::CustomField& field) {
  constexpr std::size_t unpacking_work = 8;
  const auto passes = [field, is_built_in = ipam::is_built_in_key(field.key)](
                          ipam::PackedAllocation host, ipam::TextReader& reader) {
    if (const auto texts = reader.read(host, ipam::TextSource::own); texts && !is_built_in) {
      for (const ipam::StoredText& text : *texts)
        if (text.place == ipam::TextPlace::metadata && text.key == field.key && !text.value.empty())
          return !ipam::is_normal_value(field, text.value);
      if (!field.is_required) return false;
    }
    reader.work += unpacking_work;
    return !ipam::fits_field(field, host.unpacked(), nullptr);
  };
  // The field's revision is no id, because the next write takes the revision of a dry run.
  const std::string rules = fmt::format("{}\n{} {}\n{}", field.key, static_cast<int>(field.type),
                                        field.is_required, fmt::join(field.choices, "\n"));
  return {std::hash<std::string>()(rules), passes};
}

ipam::HostTest test_of_invalid_hosts(ipam::CustomField field) {
  field.is_required = false;
  return test_of_misfit_hosts(field);
}

std::vector<const ipam::CustomField*> fields_of_key(const FilterScope& scope,
                                                    std::string_view key) {
  if (ipam::is_built_in_key(key)) return {};
  const bool inherits = reader_of_key(scope, key) == object_fields::inherited;
  return definitions_of(scope.catalog, scope.types | (inherits ? listed::networks : 0U), key);
}

std::string filter_name_of_field(const FilterScope& scope, std::string_view key) {
  const FilterKey* const built_in = find_filter_key(key);
  const bool is_taken = is_filter_name(base::fold_case(key)) || key == misfit_filter ||
                        (built_in != nullptr && (built_in->types & scope.types) != 0);
  return fmt::format("{}{}", is_taken ? "metadata." : "", key);
}

std::vector<const ipam::CustomField*> fields_of_name(const FilterScope& scope,
                                                     std::string_view name) {
  if (const auto key = metadata_key_of(name)) return fields_of_key(scope, *key);
  if (filter_name_of_field(scope, name) != name) return {};
  auto fields = fields_of_key(scope, name);
  return fields.empty() ? fields_of_label(scope, name) : fields;
}

IsField field_names_in(const FilterScope& scope) {
  return [scope](std::string_view name) {
    return !fields_of_key(scope, name).empty() || !fields_of_label(scope, name).empty();
  };
}

std::string hint_at_hidden_field(const FilterScope& scope, std::string_view name) {
  if (fields_of_key(scope, name).empty()) return "";
  return fmt::format(". To compare the custom field, write metadata.{}", name);
}

std::string hint_at_network_field(const FilterScope& scope, std::string_view name) {
  const std::string_view key = metadata_key_of(name).value_or(name);
  const ipam::CustomField* const field = field_above_hosts(scope, key);
  if (field == nullptr || field->is_inherited || ipam::is_built_in_key(key)) return "";
  if (key == name && filter_name_of_field(scope, key) != key) return "";
  const auto kind = (scope.types & listed::allocations) != 0 ? ipam::ObjectKind::allocation
                                                             : ipam::ObjectKind::reservation;
  if (scope.catalog->custom_field(kind, key) != nullptr) return "";
  return fmt::format("{} is a field of networks, which {}s do not inherit. To filter them by their "
                     "network's value, make the field inherited", key, to_string(kind));
}

Field* reader_of_key(const FilterScope& scope, std::string_view key) {
  const ipam::CustomField* const field = field_above_hosts(scope, key);
  return field != nullptr && field->is_inherited ? object_fields::inherited
                                                 : object_fields::metadata;
}

Condition condition_of_ranks(const ipam::CustomField& field, std::string_view operation,
                             std::int64_t bound) {
  RankRange range{std::make_shared<const ipam::CustomField>(field),
                  operation.starts_with('<') ? INT64_MIN : bound,
                  operation.starts_with('>') ? INT64_MAX : bound};
  Condition condition{object_fields::metadata, field.key};
  if (field.is_inherited) condition.field = object_fields::inherited;
  condition.kinds = kinds_reading(field);
  // No integer lies beyond the lowest or the highest one.
  if (!operation.ends_with('=') && range.first == range.last) condition.kinds = 0;
  else if (operation == "<") --range.last;
  else if (operation == ">") ++range.first;
  condition.any_of.emplace_back(std::move(range));
  return condition;
}

void add_typed_equality(const FilterScope& scope, std::string_view value, Condition& condition) {
  for (const ipam::CustomField* const field : fields_of_key(scope, condition.key))
    if (const auto rank = rank_in_field(*field, value))
      condition.alternatives.push_back(condition_of_ranks(*field, "=", *rank));
}

std::expected<Condition, std::string> compare_by_type(
    const FilterScope& scope, const FilterTerm& term,
    const std::expected<Condition, std::string>& as_numbers) {
  const auto fields = fields_of_name(scope, term.key);
  Condition condition{.field = object_fields::metadata, .any_of = {Nothing()}, .kinds = 0};
  if (as_numbers) condition = *as_numbers;
  for (const ipam::CustomField* const field : fields) {
    const auto rank = rank_in_field(*field, term.value);
    if (!rank) continue;
    condition.alternatives.push_back(condition_of_ranks(*field, term.operation, *rank));
    condition.kinds &= ~kinds_reading(*field);
  }
  if (!condition.alternatives.empty()) return condition;
  // A bound such as 2.5 still suits integers and numeric choices, but 2027 is not a date.
  const ipam::CustomField& field = *fields.front();
  if (field.type == ipam::FieldType::text || (as_numbers && field.type != ipam::FieldType::date))
    return as_numbers;
  return std::unexpected(fmt::format("{} must be {}, not {}", field.key,
                                     ipam::allowed_values(field), api::quoted(term.value)));
}

bool is_misfit_term(const FilterScope& scope, const FilterTerm& term) {
  return term.key == misfit_filter && (term.operation == "=" || term.operation == "!=") &&
         !definitions_of(scope.catalog, listed::tagged, term.value).empty();
}

Condition condition_of_misfits(const FilterScope& scope, const FilterTerm& term) {
  Condition condition{.key = std::string(misfit_filter),
                      .is_negated = term.is_exclusion(),
                      .reads_surroundings = true};
  for (const auto* const defined : definitions_of(scope.catalog, listed::tagged, term.value))
    condition.any_of.emplace_back(with_clue(misfit_test(*defined), clue_of_misfits(*defined)));
  return condition;
}

}  // namespace api
