#include "netbox/addresses/address_filters.hpp"

#include <fmt/format.h>

#include "api/filter/clue.hpp"
#include "base/assert.hpp"
#include "ipam/pinned_view.hpp"
#include "netbox/core/range_fields.hpp"
#include "netbox/core/typed_values.hpp"
#include "netbox/core/vrf_fields.hpp"

namespace netbox {
namespace {

// ---- the fields that only NetBox has ----

int shown_length(const api::Subject& subject) {
  ASSERT(subject.network != nullptr);
  std::optional<int> own;
  if (const auto* const held = subject.as<ipam::Allocation>())
    own = AddressFields(*held).prefix_length;
  if (const auto* const range = subject.as<ipam::Reservation>())
    own = RangeFields(*range).prefix_length;
  return own.value_or(subject.network->prefix.length);
}

api::AddressSpan addresses_of(const api::Subject& subject) {
  return std::get<api::AddressSpan>(api::object_fields::addresses(subject, {}));
}

api::FieldValue last_address_field(const api::Subject& subject, const std::string&) {
  const ipam::Address last = addresses_of(subject).last;
  return api::AddressSpan{last, last, shown_length(subject)};
}

api::FieldValue mask_length_field(const api::Subject& subject, const std::string&) {
  return static_cast<std::uint64_t>(shown_length(subject));
}

api::FieldValue is_pool_field(const api::Subject& subject, const std::string&) {
  return std::uint64_t{subject.network->is_pool()};
}

api::FieldValue depth_field(const api::Subject& subject, const std::string&) {
  return nesting_of(subject.plan->current(), *subject.network).depth;
}

api::FieldValue children_field(const api::Subject& subject, const std::string&) {
  return nesting_of(subject.plan->current(), *subject.network).children;
}

api::FieldValue range_size_field(const api::Subject& subject, const std::string&) {
  return size_of_range(*subject.as<ipam::Reservation>());
}

// Returns 1 if the boolean field `key` is set, and otherwise 0. A set field is stored as the
// metadata value "true".
api::FieldValue mark_field(const api::Subject& subject, const std::string& key) {
  const api::FieldValue value = api::object_fields::metadata(subject, key);
  return std::uint64_t{std::get<std::string_view>(value) == "true"};
}

api::FieldValue address_status_field(const api::Subject& subject, const std::string&) {
  const ipam::Allocation& held = *subject.as<ipam::Allocation>();
  if (const Choice* const status = AddressFields(held).status) return status->value;
  const std::string* const defined = defined_status(subject.plan->current(), held);
  return defined != nullptr ? std::string_view(*defined) : "active";
}

api::FieldValue address_role_field(const api::Subject& subject, const std::string&) {
  const Choice* const role = AddressFields(*subject.as<ipam::Allocation>()).role;
  return role != nullptr ? role->value : "";
}

api::FieldValue range_status_field(const api::Subject& subject, const std::string&) {
  const Choice* const status = RangeFields(*subject.as<ipam::Reservation>()).status;
  return status != nullptr ? status->value : "active";
}

// Returns the allocation's DNS name. The letter case is not normalized, because every comparison of
// a DNS name ignores case.
std::string_view dns_name_in(const api::Subject& subject) {
  const ipam::Allocation& held = *subject.as<ipam::Allocation>();
  const bool is_plain = held.hostname.empty() ? !held.extras : !AddressFields(held).has_final_dot;
  if (is_plain) return held.hostname;
  subject.text = dns_name_of(held);
  return subject.text;
}

api::FieldValue dns_name_field(const api::Subject& subject, const std::string&) {
  return dns_name_in(subject);
}

api::FieldValue described_vrf_field(const api::Subject& subject, const std::string& key) {
  subject.texts = values_in_description(*subject.as<ipam::Vrf>(), key);
  return std::span<const std::string>(subject.texts);
}

// ---- `q`, which searches the same fields as in NetBox ----

std::string interface_text(const ipam::Address& address, int length) {
  return fmt::format("{}/{}", ipam::to_string(address), length);
}

api::Predicate search_prefixes(const std::string& text) {
  return [search = api::FilterValue(text), inner = parse_interface(text)](const api::Subject& one) {
    const ipam::Network& network = *one.network;
    return contains_search(network.description, search) ||
           (inner && network.prefix.contains(inner->network())) ||
           contains_search(ipam::to_string(network.prefix), search);
  };
}

// The final dot of a DNS name and the prefix length of an address are not stored with them.
api::Clue clue_of_shown_text(std::string_view text) {
  if (text.ends_with('.')) text.remove_suffix(1);
  const std::string_view start = text.substr(0, text.find('/'));
  return api::Clue::of_part(ipam::parse_address(start) ? start : text);
}

api::Predicate search_addresses(const std::string& text) {
  const auto matches = [search = api::FilterValue(text), text](const api::Subject& one) {
    const ipam::Allocation& held = *one.as<ipam::Allocation>();
    return contains_search(dns_name_in(one), search) || contains_search(held.description, search) ||
           interface_text(held.first, shown_length(one)).starts_with(text);
  };
  return api::with_clue(matches, clue_of_shown_text(text));
}

api::Predicate search_ranges(const std::string& text) {
  return [search = api::FilterValue(text)](const api::Subject& one) {
    const ipam::Reservation& range = *one.as<ipam::Reservation>();
    return contains_search(range.reason, search) ||
           contains_search(interface_text(range.first, shown_length(one)), search) ||
           contains_search(interface_text(range.last, shown_length(one)), search);
  };
}

api::Predicate search_vrfs(const std::string& text) {
  return [search = api::FilterValue(text)](const api::Subject& one) {
    const ipam::Vrf& vrf = *one.as<ipam::Vrf>();
    return contains_search(vrf.name, search) || contains_search(vrf.description, search);
  };
}

// ---- the tables ----

constexpr Choice prefix_scope_types[] = {{"dcim.site", "Site"}};

constexpr FilterRow family_filter{"family", FilterType::family, api::object_fields::family};
constexpr FilterRow vrf_id_filter{"vrf_id", FilterType::vrf_id, api::object_fields::vrf_id};
// The `vrf` filter takes a VRF's name or route distinguisher. ipam has no route targets, so
// `present_in_vrf` is the same as `vrf`.
constexpr FilterRow vrf_name_filter{"vrf", FilterType::vrf_name, api::object_fields::vrf_id};
constexpr FilterRow present_in_vrf_filter{"present_in_vrf", FilterType::vrf_name,
                                          api::object_fields::vrf_id};
constexpr FilterRow present_in_vrf_id_filter{"present_in_vrf_id", FilterType::vrf_id,
                                             api::object_fields::vrf_id};
constexpr FilterRow prefix_filter{"prefix", FilterType::block, api::object_fields::addresses};
constexpr FilterRow parent_filter{"parent", FilterType::block, api::object_fields::addresses,
                                  api::Comparison::within};
constexpr FilterRow mask_length_filter{"mask_length", FilterType::number, mask_length_field};
constexpr FilterRow mark_utilized_filter{"mark_utilized", FilterType::boolean, mark_field};

constexpr FilterRow prefix_filters[] = {
    prefix_filter,
    {"within", FilterType::block, api::object_fields::addresses, api::Comparison::strictly_within},
    {"within_include", FilterType::block, api::object_fields::addresses, api::Comparison::within},
    {"contains", FilterType::block, api::object_fields::addresses, api::Comparison::covers},
    family_filter,
    mask_length_filter,
    vrf_id_filter,
    vrf_name_filter,
    present_in_vrf_filter,
    present_in_vrf_id_filter,
    choice_filter("status", api::object_fields::status, prefix_statuses),
    tag_filter,
    tag_id_filter,
    description_filter,
    search_filter(search_prefixes),
    id_filter,
    created_filter,
    last_updated_filter,
    site_filter,
    site_id_filter,
    tenant_filter,
    tenant_id_filter,
    role_filter,
    role_id_filter,
    {"vlan_id", FilterType::vlan_id, api::object_fields::vlan},
    {"vlan_vid", FilterType::number, api::object_fields::vid},
    label_filter("vlan_group", FilterType::label_slug, ipam::LabelKind::vlan_group),
    label_filter("vlan_group_id", FilterType::label_id, ipam::LabelKind::vlan_group),
    choice_filter("scope_type", scope_type_field, prefix_scope_types),
    label_filter("scope_id", FilterType::label_id, ipam::LabelKind::site),
    {"depth", FilterType::number, depth_field},
    {"children", FilterType::number, children_field},
    {"is_pool", FilterType::boolean, is_pool_field},
    mark_utilized_filter,
};

constexpr FilterRow aggregate_filters[] = {
    prefix_filter,
    family_filter,
    tag_filter,
    tag_id_filter,
    description_filter,
    search_filter(search_prefixes),
    id_filter,
    created_filter,
    last_updated_filter,
    tenant_filter,
    tenant_id_filter,
};

// As in NetBox, an address or a range does not inherit the tenant or the role of its prefix.
constexpr FilterRow address_filters[] = {
    {"address", FilterType::interface, first_address_field},
    parent_filter,
    {"prefix_id", FilterType::prefix_id, api::object_fields::network_id},
    family_filter,
    mask_length_filter,
    vrf_id_filter,
    vrf_name_filter,
    present_in_vrf_filter,
    present_in_vrf_id_filter,
    {"dns_name", FilterType::hostname, dns_name_field, api::Comparison::same_host},
    choice_filter("status", address_status_field, address_statuses),
    choice_filter("role", address_role_field, address_roles),
    tag_filter,
    tag_id_filter,
    description_filter,
    search_filter(search_addresses),
    id_filter,
    created_filter,
    last_updated_filter,
    tenant_filter,
    tenant_id_filter,
};

constexpr FilterRow range_filters[] = {
    {"start_address", FilterType::interface, first_address_field},
    {"end_address", FilterType::interface, last_address_field},
    {"contains", FilterType::host, api::object_fields::addresses, api::Comparison::covers},
    parent_filter,
    family_filter,
    vrf_id_filter,
    vrf_name_filter,
    choice_filter("status", range_status_field, range_statuses),
    tag_filter,
    tag_id_filter,
    {"description", FilterType::text, api::object_fields::reason},
    search_filter(search_ranges),
    id_filter,
    created_filter,
    last_updated_filter,
    tenant_filter,
    tenant_id_filter,
    role_filter,
    role_id_filter,
    {"size", FilterType::number, range_size_field},
    {"mark_populated", FilterType::boolean, mark_field},
    mark_utilized_filter,
};

constexpr FilterRow vrf_filters[] = {
    name_filter,
    description_filter,
    search_filter(search_vrfs),
    id_filter,
    created_filter,
    last_updated_filter,
    {"rd", FilterType::nullable_text, described_vrf_field},
    label_filter("tenant", FilterType::label_slug, ipam::LabelKind::tenant, described_vrf_field),
    label_filter("tenant_id", FilterType::label_id, ipam::LabelKind::tenant, described_vrf_field),
    label_filter("tag", FilterType::label_slug, ipam::LabelKind::tag, described_vrf_field),
};

}  // namespace

api::FieldValue first_address_field(const api::Subject& subject, const std::string&) {
  const ipam::Address first = addresses_of(subject).first;
  return api::AddressSpan{first, first, shown_length(subject)};
}

api::Clue clue_of_dns_names(const api::Filter& filter) {
  std::vector<api::Clue> all;
  for (const api::Condition& one : filter.conditions()) {
    if (one.field != dns_name_field || !one.is_required() ||
        one.comparison == api::Comparison::same_host)
      continue;
    std::vector<api::Clue> values;
    for (const api::FilterValue& value : one.any_of) {
      const auto* const text = std::get_if<std::string>(&value);
      values.push_back(text != nullptr ? clue_of_shown_text(*text) : api::Clue());
    }
    all.push_back(api::Clue::any_of(std::move(values)));
  }
  return api::Clue::all_of(std::move(all));
}

FilterTable filters_of(Listed listed) {
  switch (listed) {
    case Listed::prefixes: return prefix_filters;
    case Listed::aggregates: return aggregate_filters;
    case Listed::addresses: return address_filters;
    case Listed::ranges: return range_filters;
    case Listed::vrfs: return vrf_filters;
  }
  UNREACHABLE();
}

}  // namespace netbox
