#include "api/catalog/catalog_view.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "api/catalog/catalog_json.hpp"
#include "api/filter/matching.hpp"
#include "ipam/index/catalog.hpp"
#include "ipam/model/catalog/named_vlan.hpp"

namespace api {
namespace {

// Counting the entries of an index is much cheaper than looking objects up.
constexpr std::uint64_t counted_ids_per_visit = 256;

bool filter_admits(const auto& wanted, const auto& value) {
  return wanted.empty() || std::ranges::find(wanted, value) != wanted.end();
}

bool matches_shared_fields(const CatalogFilter& filter, const auto& record, bool is_implicit) {
  return filter_admits(filter.names, record.name) &&
         filter.is_implicit.value_or(is_implicit) == is_implicit &&
         std::ranges::all_of(filter.metadata, [&](const auto& wanted) {
           const std::string* const value = ipam::find_value(record.metadata, wanted.first);
           return value != nullptr && filter_admits(wanted.second, *value);
         });
}

template <class Value>
std::optional<http::Response> read_filter_values(const Query& query, std::string_view name,
                                                 std::optional<Value> (*parse)(std::string_view),
                                                 std::string_view expected,
                                                 std::vector<Value>& values) {
  for (const std::string& text : query.all(name)) {
    const auto value = parse(text);
    if (!value)
      return invalid_parameter(fmt::format("{} must be {}, not {}", name, expected, quoted(text)));
    values.push_back(*value);
  }
  return std::nullopt;
}

}  // namespace

base::Result<CatalogFilter, http::Response> CatalogFilter::read(const Call& call) {
  const Query& query = call.query;
  CatalogFilter filter{query.all("group"), query.all("name"), query.all("slug"), query.all("tag")};
  for (const auto& refusal :
       {read_filter_values(query, "vid", ipam::parse_vid, "a number from 1 to 4094", filter.vids),
        read_filter_values(query, "status", ipam::parse_vlan_status,
                           "active, reserved or deprecated", filter.statuses),
        read_filter_values(query, "kind", ipam::parse_label_kind,
                           "site, tenant, role, vlan_group or tag", filter.kinds)})
    if (refusal) return base::fail(*refusal);
  if (query.find("implicit") != nullptr) {
    const auto is_implicit = query.boolean("implicit");
    if (!is_implicit) return base::fail(is_implicit.error());
    filter.is_implicit = *is_implicit;
  }
  constexpr std::string_view prefix = "metadata.";
  if (const auto pairs = http::parse_query(call.request.query))
    for (const auto& [name, value] : *pairs) {
      if (name.starts_with(prefix))
        filter.metadata[name.substr(prefix.size())].push_back(value);
      else if (name == ipam::site_key || name == ipam::tenant_key || name == ipam::role_key)
        filter.metadata[name].push_back(value);
    }
  return filter;
}

bool CatalogFilter::matches(const ipam::Vlan& vlan) const {
  return filter_admits(groups, vlan.group) && filter_admits(vids, vlan.vid) &&
         filter_admits(statuses, vlan.status) && has_tags(tags, vlan.tags) &&
         matches_shared_fields(*this, vlan, !ipam::is_permanent(vlan));
}

bool CatalogFilter::matches(const ipam::Label& label) const {
  return filter_admits(kinds, label.kind) && filter_admits(slugs, label.slug) &&
         matches_shared_fields(*this, label, label.is_implicit);
}

ipam::Vlan vlan_as_seen(const ipam::StateMachine& plan, const Caller& caller, ipam::Vlan vlan,
                        const ipam::VlanPlace& place) {
  if (!vlan.is_implicit) return vlan;
  if (caller.is_limited()) vlan.name.clear();
  bool is_oldest = true;
  const ipam::TermIndex& terms = plan.catalog().terms(ipam::Table::networks);
  terms.visit(ipam::Term::link(place), 0, [&](std::uint64_t id) {
    const ipam::Network* const network = caller.network(plan, ipam::NetworkId(id));
    if (network == nullptr) return true;
    const ipam::Metadata& metadata = metadata_of(*network);
    if (std::exchange(is_oldest, false) && !vlan.group.empty() &&
        ipam::find_value(metadata, ipam::vlan_group_key) == nullptr)
      vlan.metadata.emplace(ipam::site_key, vlan.group);
    if (!caller.is_limited()) return false;
    if (const std::string* const name = ipam::find_value(metadata, ipam::vlan_name_key))
      vlan.name = *name;
    return vlan.name.empty();
  });
  return vlan;
}

std::optional<std::string> CatalogView::show(const ipam::Vlan& vlan, const ipam::Vlan* now) {
  if (!vlan.is_implicit && !filter_.matches(vlan)) return std::nullopt;
  VlanUse use{plan_};
  if (now != nullptr) {
    const ipam::TermIndex& terms = plan_.catalog().terms(ipam::Table::networks);
    const ipam::Term link = ipam::Term::link(now->place());
    terms.visit(link, 0, [&](std::uint64_t id) {
      ++visits_;
      const ipam::Network* const network = caller_.network(plan_, ipam::NetworkId(id));
      if (network != nullptr && ++use.count <= vlan_networks_max) use.networks.push_back(network);
      return caller_.is_limited() || use.count < vlan_networks_max;
    });
    if (!caller_.is_limited()) use.count = terms.count(link);
  }
  if (caller_.is_limited() && use.count == 0) return std::nullopt;

  const ipam::Vlan shown = now != nullptr ? vlan_as_seen(plan_, caller_, vlan, now->place()) : vlan;
  if (!filter_.matches(shown)) return std::nullopt;
  std::string text;
  JsonWriter json(text);
  write_vlan(json, shown, &use);
  return text;
}

std::optional<std::string> CatalogView::show(const ipam::Label& label, const ipam::Label* now) {
  if (!filter_.matches(label)) return std::nullopt;
  const ipam::Catalog& catalog = plan_.catalog();
  std::uint64_t count = 0;
  if (now != nullptr && caller_.is_limited()) {
    const ipam::Term term = ipam::Term::label(now->kind, now->name);
    catalog.terms(ipam::Table::networks).visit(term, 0, [&](std::uint64_t id) {
      ++visits_;
      if (caller_.network(plan_, ipam::NetworkId(id)) != nullptr) ++count;
      return true;
    });
  } else if (now != nullptr && has_use_counts_) {
    count = catalog.use_count(now->kind, now->name);
    visits_ += count / counted_ids_per_visit;
  }
  if (caller_.is_limited() && count == 0) return std::nullopt;
  std::string text;
  JsonWriter json(text);
  write_label(json, label, has_use_counts_ ? std::optional(count) : std::nullopt);
  return text;
}

}  // namespace api
