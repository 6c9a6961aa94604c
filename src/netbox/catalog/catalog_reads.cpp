// Reads sites, tenants, roles, VLAN groups, VLANs and tags. Lists are sorted by id.
#include <algorithm>
#include <set>

#include "ipam/index/catalog.hpp"
#include "netbox/catalog/catalog_display.hpp"
#include "netbox/catalog/catalog_filter.hpp"
#include "netbox/catalog/catalog_handlers.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/page.hpp"
#include "netbox/core/references.hpp"

namespace netbox {
namespace {

// Rendering a record for the filter costs about as much as this many visits.
constexpr std::size_t visits_per_catalog_record = 32;
// A tag that is not stored yet gets this id, which is the highest that fits 32 bits.
constexpr std::uint64_t unstored_tag_id = INT32_MAX;

std::optional<json::object> show_record(const ipam::StateMachine& state,
                                        const CatalogDisplay& display, const ipam::Label& label) {
  if (label.kind != display.model().kind || !may_see(state, display.caller(), label))
    return std::nullopt;
  return display.object(state, label);
}

std::optional<json::object> show_record(const ipam::StateMachine& state,
                                        const CatalogDisplay& display, const ipam::Vlan& vlan) {
  const auto seen = vlan_seen_by(state, display.caller(), vlan);
  if (!seen) return std::nullopt;
  return display.object(state, *seen);
}

class CatalogList : public Walk {
 public:
  CatalogList(const api::Call& call, CatalogFilter filter, Page page)
      : display_(call, catalog_model_of(call)),
        filter_(std::move(filter)),
        page_(std::move(page)),
        next_(page_.start().value_or(0)) {}

 private:
  std::optional<http::Response> go_on(const ipam::PinnedView& plan) override {
    const auto kind = display_.model().kind;
    const auto visit = [&](const auto& record) {
      next_ = record.id.value();
      if (!may_visit()) return false;
      // For a VRF-limited caller, one record can require a search of many objects.
      if (display_.caller().is_limited()) charge(visits_per_catalog_record);
      if (auto object = show_record(plan.current(), display_, record)) {
        charge(visits_per_catalog_record);
        offer(next_, *std::move(object));
      }
      return !page_.is_whole();
    };
    if (!kind)
      plan.visit_vlans(ipam::VlanId(next_), visit);
    else if (filter_.values("name").empty() && filter_.values("slug").empty())
      plan.visit_labels(ipam::LabelId(next_), visit);
    else
      look_up(plan.current(), *kind);
    if (is_spent()) return std::nullopt;
    return page_.response();
  }

  // Uses the index, because there may be a tag for every address.
  void look_up(const ipam::StateMachine& state, ipam::LabelKind kind) {
    const ipam::LabelTable& labels = state.catalog().labels();
    const bool is_by_name = !filter_.values("name").empty();
    const std::vector<std::string> texts = filter_.values(is_by_name ? "name" : "slug");
    std::multimap<std::uint64_t, json::object> found;
    for (const std::string& text : std::set(texts.begin(), texts.end())) {
      const auto label = is_by_name ? labels.find_name(kind, text) : labels.find_slug(kind, text);
      auto object = label ? show_record(state, display_, *label) : std::nullopt;
      if (label && object)
        found.emplace(label->id.value(), *std::move(object));
      else if (auto tag = unstored_tag(state, text, is_by_name))
        found.emplace(unstored_tag_id, *std::move(tag));
    }
    for (auto& [id, object] : found) offer(id, std::move(object));
  }

  // Tags need not be created before they are used, but Terraform and Ansible look them up first.
  // A lookup therefore always finds one. Ansible looks up a slug and sends back only the id, so
  // the slug takes the place of the id, unless it could be mistaken for the id of another tag.
  std::optional<json::object> unstored_tag(const ipam::StateMachine& state, const std::string& text,
                                           bool is_name) const {
    if (display_.model().kind != ipam::LabelKind::tag || api::check_tag("tag", text) ||
        (!is_name && (!ipam::is_slug(text) || api::parse_whole_number(text))))
      return std::nullopt;
    const ipam::Label label{.id = ipam::LabelId(unstored_tag_id),
                            .kind = ipam::LabelKind::tag,
                            .name = text,
                            .slug = is_name ? ipam::slug_of(text) : text};
    json::object tag = display_.object(state, label);
    if (!is_name) tag["id"] = text;
    return tag;
  }

  void offer(std::uint64_t id, json::object object) {
    if (filter_.admits(object) && page_.counts(id)) page_.add(display_.selected(std::move(object)));
  }

  const CatalogDisplay display_;
  const CatalogFilter filter_;
  Page page_;
  std::uint64_t next_;  // the id at which the next step begins
};

}  // namespace

api::Body list_catalog(const api::Call& call) {
  auto filter = CatalogFilter::read(call.query, catalog_model_of(call));
  if (!filter) return api::Answer{filter.error()};
  auto page = Page::read(call);
  if (!page) return api::Answer{page.error()};
  return api::ReadList{call.consistency,
                       std::make_shared<CatalogList>(call, *std::move(filter), *std::move(page))};
}

api::Body get_from_catalog(const api::Call& call) {
  auto render = [id = id_of(call), display = CatalogDisplay(call, catalog_model_of(call))](
                    const ipam::StateMachine& state) {
    std::optional<json::object> object;
    if (!display.model().kind) {
      if (const ipam::Vlan* vlan = state.catalog().vlan(ipam::VlanId(id)))
        object = show_record(state, display, *vlan);
    } else if (const auto label = state.catalog().labels().find(ipam::LabelId(id))) {
      object = show_record(state, display, *label);
    }
    if (!object) return not_found(display.model().noun(), id);
    return answer(200, display.selected(*std::move(object)));
  };
  return api::Read{call.consistency, std::move(render)};
}

// Ansible looks up a status here before it sends one.
api::Body describe_catalog(const api::Call& call) {
  json::array choices;
  for (const Choice& choice : catalog_model_of(call).statuses)
    choices.push_back(json::object{{"value", choice.value}, {"display_name", choice.label}});
  json::object fields;
  if (!choices.empty()) fields["status"] = json::object{{"type", "choice"}, {"choices", choices}};
  return api::Answer{answer(200, json::object{{"actions", json::object{{"POST", fields}}}})};
}

api::Body list_available_vlans(const api::Call& call) {
  const auto limit = read_limit(call.query, results_default);
  if (!limit) return api::Answer{limit.error()};
  auto render = [id = id_of(call), limit = *limit,
                 display = CatalogDisplay(call, vlan_model())](const ipam::StateMachine& state) {
    const auto group = find_label(state, display.caller(), ipam::LabelKind::vlan_group, id);
    if (!group) return not_found("VLAN group", id);
    const json::value nested = nested_label(state, display.base_url(), group->kind, group->name);
    std::vector<ipam::VidRange> ranges = stored_vid_ranges(group->metadata);
    std::ranges::sort(ranges, {}, &ipam::VidRange::first);
    json::array all;
    std::uint32_t vid = ipam::vid_min;
    for (const ipam::VidRange& range : ranges)
      for (vid = std::max(vid, range.first); vid <= range.last && all.size() < limit; ++vid)
        if (state.catalog().vlan(ipam::VlanPlace{group->name, vid}) == nullptr)
          all.push_back(json::object{{"vid", vid}, {"group", nested}});
    return answer(200, std::move(all));
  };
  return api::Read{call.consistency, std::move(render)};
}

}  // namespace netbox
