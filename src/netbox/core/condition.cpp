#include "netbox/core/condition.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/ascii.hpp"
#include "base/unicode.hpp"
#include "ipam/index/catalog.hpp"
#include "netbox/core/filter.hpp"
#include "netbox/core/range_fields.hpp"

namespace netbox {
namespace {

struct ComparedField {
  std::string_view name;
  Condition::Field field;
  ipam::LabelKind kind = ipam::LabelKind::site;
};
constexpr ComparedField compared_fields[] = {
    {"id", Condition::Field::id},
    {"vrf_id", Condition::Field::vrf_id},
    {"family", Condition::Field::family},
    {"mask_length", Condition::Field::mask_length},
    {"vlan_vid", Condition::Field::vlan_vid},
    {"description", Condition::Field::description},
    {"name", Condition::Field::name},
    {"dns_name", Condition::Field::dns_name},
    {"status", Condition::Field::status},
    {"is_pool", Condition::Field::is_pool},
    {"mark_utilized", Condition::Field::mark},
    {"mark_populated", Condition::Field::mark},
    {"scope_type", Condition::Field::scope_type},
    {"scope_id", Condition::Field::label_id},
    {"site", Condition::Field::label},
    {"site_id", Condition::Field::label_id},
    {"tenant", Condition::Field::label, ipam::LabelKind::tenant},
    {"tenant_id", Condition::Field::label_id, ipam::LabelKind::tenant},
    {"role", Condition::Field::label, ipam::LabelKind::role},
    {"role_id", Condition::Field::label_id, ipam::LabelKind::role},
    {"vlan_group", Condition::Field::label, ipam::LabelKind::vlan_group},
    {"vlan_group_id", Condition::Field::label_id, ipam::LabelKind::vlan_group},
    {"tag", Condition::Field::label, ipam::LabelKind::tag},
    {"tag_id", Condition::Field::label_id, ipam::LabelKind::tag},
    {"vlan_id", Condition::Field::vlan_id}};

struct NamedLookup {
  std::string_view suffix;
  Condition::Lookup lookup;
};
constexpr NamedLookup number_lookups[] = {{"lt", Condition::Lookup::lt},
                                          {"lte", Condition::Lookup::lte},
                                          {"gt", Condition::Lookup::gt},
                                          {"gte", Condition::Lookup::gte}};
constexpr NamedLookup text_lookups[] = {{"ie", Condition::Lookup::iexact},
                                        {"ic", Condition::Lookup::contains},
                                        {"isw", Condition::Lookup::starts},
                                        {"iew", Condition::Lookup::ends},
                                        {"empty", Condition::Lookup::empty}};

constexpr Choice filter_families[] = {{"4", "IPv4"}, {"6", "IPv6"}};
constexpr Choice filter_scope_types[] = {{"dcim.site", "Site"}};

bool compares_numbers(Condition::Field field) { return field <= Condition::Field::vlan_vid; }
bool compares_texts(Condition::Field field) {
  return field >= Condition::Field::description && field <= Condition::Field::custom;
}

// Returns nothing for a field that is not a choice.
Choices choices_to_compare(Condition::Field field, Listed listed) {
  if (field == Condition::Field::address_role) return address_roles;
  if (field == Condition::Field::scope_type) return filter_scope_types;
  if (field != Condition::Field::status) return {};
  if (listed == Listed::addresses) return address_statuses;
  return listed == Listed::ranges ? Choices(range_statuses) : Choices(prefix_statuses);
}

std::string_view value_or_empty(const ipam::Metadata& metadata, std::string_view key) {
  const std::string* const value = ipam::find_value(metadata, key);
  return value != nullptr ? std::string_view(*value) : std::string_view();
}

}  // namespace

base::Result<Condition, std::string> Condition::read(Listed listed, std::string_view parameter,
                                                     const std::vector<std::string>& values) {
  Condition condition;
  const std::string_view name = without_lookup(parameter);
  const auto* const known = std::find_if(std::begin(compared_fields), std::end(compared_fields),
                                         [&](const auto& one) { return one.name == name; });
  if (name.starts_with(custom_filter_prefix)) {
    condition.field_ = Field::custom;
    condition.key_ = name.substr(custom_filter_prefix.size());
  } else if (known != std::end(compared_fields)) {
    const bool is_address_role = name == "role" && listed == Listed::addresses;
    condition.field_ = is_address_role ? Field::address_role : known->field;
    condition.kind_ = known->kind;
    condition.key_ = name;
  } else {
    return base::fail(fmt::format("{} is not supported: use {} without a lookup",
                                  api::quoted(parameter), name));
  }
  api::Complaint complaint;
  if (name != parameter)
    complaint = condition.read_lookup(parameter.substr(name.size() + lookup_separator.size()));
  for (const std::string& value : values)
    if (!complaint) complaint = condition.read_value(listed, value);
  if (complaint) return base::fail(fmt::format("{} {}", api::quoted(parameter), *complaint));
  return condition;
}

api::Complaint Condition::read_lookup(std::string_view suffix) {
  is_negated_ = suffix.starts_with('n');
  if (is_negated_) suffix.remove_prefix(1);
  if (is_negated_ && suffix.empty()) return std::nullopt;
  std::span<const NamedLookup> lookups;
  if (compares_numbers(field_)) lookups = number_lookups;
  if (compares_texts(field_)) lookups = text_lookups;
  std::string supported = "n";
  for (const NamedLookup& one : lookups) {
    if (one.suffix == suffix) lookup_ = one.lookup;
    supported.append(", ").append(one.suffix);
  }
  if (lookup_ != Lookup::exact) return std::nullopt;
  return "has an unsupported lookup. This filter supports: " + supported;
}

api::Complaint Condition::read_value(Listed listed, const std::string& value) {
  const auto must = [&value](std::string_view rule) {
    return fmt::format("{}, not {}", rule, api::quoted(value));
  };
  const std::string lower = base::lower_case(value);
  const bool is_reference = field_ >= Field::label || field_ == Field::custom;
  if (field_ == Field::is_pool || field_ == Field::mark || lookup_ == Lookup::empty) {
    const bool is_true = lower == "true" || lower == "1";
    if (!is_true && lower != "false" && lower != "0") return must("must be true or false");
    numbers_.push_back(is_true ? 1 : 0);
  } else if (const Choices choices = choices_to_compare(field_, listed); !choices.empty()) {
    const Choice* const choice = find_choice(choices, value);
    if (choice == nullptr) return must(must_be_one_of(choices));
    texts_.emplace_back(choice->value);
  } else if (value == "null" && field_ == Field::vrf_id) {
    numbers_.push_back(ipam::vrf_default.value());
  } else if (value == "null" && is_reference && lookup_ == Lookup::exact) {
    admits_null_ = true;
  } else if (compares_texts(field_) || field_ == Field::label) {
    const bool is_dns_name = field_ == Field::dns_name;
    texts_.push_back(lookup_ != Lookup::exact || is_dns_name ? base::fold_case(value) : value);
    // Python clients send True for a boolean custom field, which is stored as true.
    if (field_ == Field::custom && (lower == "true" || lower == "false")) texts_.push_back(lower);
  } else {
    if (field_ == Field::family && find_choice(filter_families, value) == nullptr)
      return must("must be 4 or 6");
    const auto number = api::parse_whole_number(value);
    if (!number) return must("must be a whole number");
    numbers_.push_back(*number);
  }
  return std::nullopt;
}

// A reference that does not exist matches nothing. An error would tell a VRF-limited token which
// names other teams use.
void Condition::resolve(const ipam::StateMachine& state) {
  const ipam::Catalog& catalog = state.catalog();
  if (field_ == Field::label)
    for (std::string& text : texts_)
      if (const auto label = catalog.labels().find_slug(kind_, text)) text = label->name;
  if (field_ == Field::label_id)
    for (const std::uint64_t id : numbers_) {
      const auto label = catalog.labels().find(ipam::LabelId(id));
      texts_.push_back(label && label->kind == kind_ ? label->name : std::string());
    }
  if (field_ == Field::vlan_id)
    for (const std::uint64_t id : numbers_)
      if (const ipam::Vlan* vlan = catalog.vlan(ipam::VlanId(id))) vlans_.push_back(vlan->place());
}

std::span<const std::uint64_t> Condition::only(Field field) const {
  if (field != field_ || lookup_ != Lookup::exact || is_negated_) return {};
  return numbers_;
}

bool Condition::matches(const Compared& object) const {
  switch (field_) {
    case Field::id: return matches_number(object.id);
    case Field::vrf_id: return matches_number(object.vrf.value());
    case Field::family: return matches_number(static_cast<std::uint64_t>(object.family));
    case Field::mask_length: return matches_number(static_cast<std::uint64_t>(object.mask_length));
    case Field::description: return matches_text(object.description);
    case Field::name:
    case Field::dns_name: return matches_text(object.name);
    case Field::custom: return matches_text(value_or_empty(object.metadata, key_));
    case Field::status: return matches_text(object.status);
    case Field::address_role: return matches_text(object.address_role);
    case Field::is_pool: return matches_number(object.is_pool ? 1 : 0);
    case Field::mark:
      return matches_number(value_or_empty(object.metadata, key_) == "true" ? 1 : 0);
    case Field::scope_type: return !value_or_empty(object.metadata, ipam::site_key).empty();
    case Field::label:
    case Field::label_id: return matches_label(object);
    case Field::vlan_vid:
    case Field::vlan_id: return matches_vlan(object.metadata);
  }
  return false;
}

bool Condition::matches_number(std::uint64_t number) const {
  return std::ranges::any_of(numbers_, [&](std::uint64_t wanted) {
    switch (lookup_) {
      case Lookup::lt: return number < wanted;
      case Lookup::lte: return number <= wanted;
      case Lookup::gt: return number > wanted;
      case Lookup::gte: return number >= wanted;
      default: return number == wanted;
    }
  });
}

bool Condition::matches_text(std::string_view text) const {
  if (lookup_ == Lookup::empty) return matches_number(text.empty() ? 1 : 0);
  if (text.empty()) return admits_null_;
  const bool is_dns_name = field_ == Field::dns_name;
  if (lookup_ == Lookup::exact && !is_dns_name)
    return std::find(texts_.begin(), texts_.end(), text) != texts_.end();
  const std::string folded = base::fold_case(text);
  return std::ranges::any_of(texts_, [&](const std::string& wanted) {
    switch (lookup_) {
      case Lookup::contains: return folded.find(wanted) != std::string::npos;
      case Lookup::starts: return folded.starts_with(wanted);
      case Lookup::ends: return folded.ends_with(wanted);
      default:
        return is_dns_name ? api::without_root(folded) == api::without_root(wanted)
                           : folded == wanted;
    }
  });
}

bool Condition::matches_label(const Compared& object) const {
  if (kind_ != ipam::LabelKind::tag)
    return matches_text(value_or_empty(object.metadata, ipam::to_string(kind_)));
  if (admits_null_) return object.tags.empty();
  const auto has = [&object](const std::string& tag) {
    return std::find(object.tags.begin(), object.tags.end(), tag) != object.tags.end();
  };
  return is_negated_ ? std::ranges::any_of(texts_, has) : std::ranges::all_of(texts_, has);
}

bool Condition::matches_vlan(const ipam::Metadata& metadata) const {
  const auto place = ipam::vlan_place_of(metadata);
  if (!place) return admits_null_;
  if (field_ == Field::vlan_vid) return matches_number(place->vid);
  return std::find(vlans_.begin(), vlans_.end(), *place) != vlans_.end();
}

}  // namespace netbox
