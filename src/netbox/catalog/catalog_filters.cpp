#include "netbox/catalog/catalog_filters.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/pinned_view.hpp"
#include "netbox/catalog/catalog_display.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace netbox {
namespace {

// Returns the value of the label's NetBox field `key` as clients see it. If the label does not
// store the field, the result is the field's default.
std::string_view stored_text(const ipam::Label& label, const std::string& key) {
  const auto models = catalog_models();
  const auto model = std::ranges::find(models, std::optional(label.kind), &CatalogModel::kind);
  ASSERT(model != models.end());
  const auto field = std::ranges::find(model->fields, key, &StoredField::name);
  if (field == model->fields.end()) return {};
  const std::string* const value = ipam::find_value(label.metadata, key);
  if (value == nullptr || value->empty()) return field->otherwise;
  const bool is_status = field->type == StoredType::status;
  const Choice* const status = is_status ? find_choice(model->statuses, *value) : nullptr;
  return status != nullptr ? status->value : std::string_view(*value);
}

api::FieldValue label_id_field(const api::Subject& subject, const std::string&) {
  return subject.as<ipam::Label>()->id_in_netbox_api();
}

api::FieldValue stored_field(const api::Subject& subject, const std::string& key) {
  return stored_text(*subject.as<ipam::Label>(), key);
}

// Returns the label's tags for filtering. The native API can give a label a tag that has no label
// record of its own. Clients see such a tag with a slug derived from its name, so the result also
// includes that slug.
api::FieldValue label_tags_field(const api::Subject& subject, const std::string&) {
  subject.texts = transfer::split_tags(stored_text(*subject.as<ipam::Label>(), "tags"));
  const ipam::LabelTable& labels = subject.plan->current().catalog().labels();
  for (std::size_t i = subject.texts.size(); i-- > 0;) {
    if (labels.find_name(ipam::LabelKind::tag, subject.texts[i])) continue;
    std::string slug = ipam::slug_of(subject.texts[i]);
    if (!slug.empty()) subject.texts.push_back(std::move(slug));
  }
  return std::span<const std::string>(subject.texts);
}

api::FieldValue min_vid_field(const api::Subject& subject, const std::string&) {
  return std::uint64_t{stored_vid_bounds(subject.as<ipam::Label>()->metadata).first};
}

api::FieldValue max_vid_field(const api::Subject& subject, const std::string&) {
  return std::uint64_t{stored_vid_bounds(subject.as<ipam::Label>()->metadata).last};
}

api::Predicate search_labels(const std::string& text) {
  return [search = api::FilterValue(text)](const api::Subject& one) {
    const ipam::Label& label = *one.as<ipam::Label>();
    return contains_search(label.name, search) || contains_search(label.slug, search) ||
           contains_search(label.description, search) ||
           contains_search(stored_text(label, "facility"), search);
  };
}

api::Predicate search_vlans(const std::string& text) {
  return [search = api::FilterValue(text), vid = ipam::parse_vid(text)](const api::Subject& one) {
    const ipam::Vlan& vlan = *one.as<ipam::Vlan>();
    return vlan.vid == vid || contains_search(vlan.name, search) ||
           contains_search(vlan.description, search);
  };
}

api::Predicate group_contains_vid(const std::string& text) {
  return [vid = base::parse_integer<std::uint64_t>(text)](const api::Subject& one) {
    const auto holds = [&vid](const ipam::VidRange& range) {
      return vid >= range.first && vid <= range.last;
    };
    return std::ranges::any_of(stored_vid_ranges(one.as<ipam::Label>()->metadata), holds);
  };
}

constexpr FilterRow label_id_filter{"id", FilterType::number, label_id_field};
constexpr FilterRow slug_filter{"slug", FilterType::text, api::object_fields::slug};
constexpr FilterRow label_search_filter = search_filter(search_labels, FilterType::catalog_search);
constexpr FilterRow label_tag_filter =
    label_filter("tag", FilterType::label_slug, ipam::LabelKind::tag, label_tags_field);
constexpr FilterRow label_tag_id_filter =
    label_filter("tag_id", FilterType::label_id, ipam::LabelKind::tag, label_tags_field);

constexpr FilterRow site_filters[] = {
    label_id_filter,
    created_filter,
    last_updated_filter,
    name_filter,
    description_filter,
    label_search_filter,
    slug_filter,
    label_tag_filter,
    label_tag_id_filter,
    choice_filter("status", stored_field, site_status_choices),
    {"facility", FilterType::text, stored_field},
    tenant_filter,
    tenant_id_filter,
};

constexpr FilterRow tenant_filters[] = {
    label_id_filter,
    created_filter,
    last_updated_filter,
    name_filter,
    description_filter,
    label_search_filter,
    slug_filter,
    label_tag_filter,
    label_tag_id_filter,
};

constexpr FilterRow role_filters[] = {
    label_id_filter,
    created_filter,
    last_updated_filter,
    name_filter,
    description_filter,
    label_search_filter,
    slug_filter,
    label_tag_filter,
    label_tag_id_filter,
    {"weight", FilterType::number, stored_field},
};

// The filters for VLAN groups. The `site` filter also accepts an id, because NetBox expects a site
// id in that parameter.
constexpr FilterRow vlan_group_filters[] = {
    label_id_filter,
    created_filter,
    last_updated_filter,
    name_filter,
    description_filter,
    label_search_filter,
    slug_filter,
    label_tag_filter,
    label_tag_id_filter,
    label_filter("site", FilterType::label_id_or_slug, ipam::LabelKind::site),
    site_id_filter,
    label_filter("scope", FilterType::label_id_or_slug, ipam::LabelKind::site),
    {"scope_type", FilterType::nullable_text, scope_type_field},
    label_filter("scope_id", FilterType::label_id, ipam::LabelKind::site),
    tenant_filter,
    tenant_id_filter,
    {"min_vid", FilterType::number, min_vid_field},
    {"max_vid", FilterType::number, max_vid_field},
    {.name = "contains_vid", .type = FilterType::in_ranges, .predicate = group_contains_vid},
};

constexpr FilterRow tag_filters[] = {
    label_id_filter,
    created_filter,
    last_updated_filter,
    name_filter,
    description_filter,
    label_search_filter,
    slug_filter,
    {"color", FilterType::text, stored_field},
};

constexpr FilterRow vlan_filters[] = {
    id_filter,
    created_filter,
    last_updated_filter,
    name_filter,
    description_filter,
    search_filter(search_vlans, FilterType::catalog_search),
    {"vid", FilterType::number, api::object_fields::vid},
    tag_filter,
    tag_id_filter,
    choice_filter("status", api::object_fields::status, vlan_status_choices),
    site_filter,
    site_id_filter,
    label_filter("group", FilterType::label_slug, ipam::LabelKind::vlan_group, vlan_group_field),
    label_filter("group_id", FilterType::label_id, ipam::LabelKind::vlan_group, vlan_group_field),
    tenant_filter,
    tenant_id_filter,
    role_filter,
    role_id_filter,
};

}  // namespace

api::FieldValue vlan_group_field(const api::Subject& subject, const std::string&) {
  subject.text = vlan_group_name(*subject.as<ipam::Vlan>());
  return std::string_view(subject.text);
}

FilterTable filters_of(const CatalogModel& model) {
  if (!model.kind) return vlan_filters;
  switch (*model.kind) {
    case ipam::LabelKind::site: return site_filters;
    case ipam::LabelKind::tenant: return tenant_filters;
    case ipam::LabelKind::role: return role_filters;
    case ipam::LabelKind::vlan_group: return vlan_group_filters;
    case ipam::LabelKind::tag: return tag_filters;
  }
  UNREACHABLE();
}

}  // namespace netbox
