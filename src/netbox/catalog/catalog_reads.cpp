// Reads sites, tenants, roles, VLAN groups, VLANs and tags. Lists are sorted by id.
#include <algorithm>
#include <map>
#include <set>

#include "api/catalog/few_records.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/index/superseded.hpp"
#include "netbox/catalog/catalog_display.hpp"
#include "netbox/catalog/catalog_filters.hpp"
#include "netbox/catalog/catalog_handlers.hpp"
#include "netbox/core/counted_walk.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/references.hpp"

namespace netbox {
namespace {

// The cost of rendering one record, expressed as a number of visited objects.
constexpr std::size_t visits_per_catalog_record = 32;
// The placeholder id of a tag that is not stored yet. It is the highest signed 32-bit number.
constexpr std::uint64_t unstored_tag_id = INT32_MAX;

std::optional<json::object> show_record(const ipam::StateMachine& state,
                                        const CatalogDisplay& display, const ipam::Vlan& vlan) {
  const auto seen = vlan_seen_by(state, display.caller(), vlan);
  if (!seen) return std::nullopt;
  return display.object(state, *seen);
}

class CatalogList : public CountedWalk {
 public:
  CatalogList(const api::Call& call, api::Filter wanted, Page asked)
      : CountedWalk(catalog_model_of(call).path, call, std::move(wanted), std::move(asked)),
        display_(call, catalog_model_of(call)),
        names_(filter().required<std::string>(api::object_fields::name)),
        slugs_(filter().required<std::string>(api::object_fields::slug)),
        reads_tags_(has_filter(call.query, "tag") || has_filter(call.query, "tag_id")) {}

 private:
  bool is_lookup() const { return !names_.empty() || !slugs_.empty(); }

  void begin() override {
    last_label_ = plan().current().catalog().labels().last_id();
    if (const auto kind = display_.model().kind; !kind)
      few_vlans_ = api::few_vlans(plan().current(), display_.caller(), filter(), vlan_group_field);
    else if (!is_lookup())
      imported_ = plan().current().catalog().labels().netbox_ids(*kind);
  }

  void find_affected(const ipam::ChangedPlace& change, const Outdate& outdate) const override {
    using Kind = ipam::ObjectKind;
    const api::Caller& caller = display_.caller();
    if (!display_.model().kind) {
      if (change.kind == Kind::vlan) outdate({change.id}, {change.id});
    } else if (change.kind == Kind::label) {
      if (reads_tags_ || is_lookup()) return outdate({}, list_end);
      outdate({change.id}, {change.id});
      // The change does not say whether the label had a NetBox ID.
      if (const auto last = plan().current().catalog().labels().highest_netbox_id(); last != 0)
        outdate({}, {last});
    } else if (change.kind == Kind::network || change.kind == Kind::allocation) {
      // A VRF-limited caller sees the labels that the objects in its VRFs use, so any change in
      // those VRFs can affect the whole list.
      if (caller.is_limited() && caller.may_see(ipam::VrfId(change.id))) outdate({}, list_end);
    }
  }

  void walk_from(const ListPosition& from) override {
    const auto kind = display_.model().kind;
    const auto visit = [this](const ipam::Vlan& vlan) { return visit_record(vlan); };
    if (few_vlans_) {
      for (auto it = few_vlans_->lower_bound(ipam::VlanId(from.id)); it != few_vlans_->end(); ++it)
        if (const ipam::Vlan* const vlan = plan().vlan(*it); vlan != nullptr && !visit(*vlan))
          return;
    } else if (!kind) {
      plan().visit_vlans(ipam::VlanId(from.id), visit);
    } else if (is_lookup()) {
      look_up(*kind, from.id);
    } else {
      walk_labels(*kind, from.id);
    }
  }

  static std::uint64_t shown_id(const ipam::Label& label) { return label.id_in_netbox_api(); }
  static std::uint64_t shown_id(const ipam::Vlan& vlan) { return vlan.id.value(); }

  bool visit_record(const auto& record) {
    if (!reaches({shown_id(record)})) return false;
    // For a VRF-limited caller, one record can require a search of many objects.
    if (display_.caller().is_limited()) charge(visits_per_catalog_record);
    offer(record);
    return true;
  }

  // Merges the labels that have a NetBox ID into the others. That ID is below the label's own id,
  // so none is left at the end.
  void walk_labels(ipam::LabelKind kind, std::uint64_t from) {
    auto next = std::ranges::lower_bound(imported_, std::pair(from, ipam::LabelId()));
    const auto visit_first = [this](const ipam::Label& imported) {
      visit_record(imported);
      return false;
    };
    visit_labels(kind, ipam::LabelId(from), [&](const ipam::Label& label) {
      for (; next != imported_.end() && next->first <= label.id.value() && !has_stopped(); ++next)
        plan().visit_labels(next->second, visit_first);
      return label.netbox_id != 0 ? reaches({label.id.value()}) : visit_record(label);
    });
  }

  // Visits the labels of one kind as the pinned view sees them. The index by kind is used only if
  // no label has changed since the view was opened, because that index describes the current
  // labels.
  void visit_labels(ipam::LabelKind kind, ipam::LabelId from,
                    const ipam::PinnedView::Visit<ipam::Label>& visit) const {
    const ipam::StateMachine& state = plan().current();
    if (!state.superseded()->versions<ipam::Label>().by_id.empty())
      return plan().visit_labels(from, visit);
    state.catalog().labels().visit(kind, from, [&](const ipam::Label& label) {
      return label.id <= last_label_ && visit(label);
    });
  }

  // Finds labels by name or slug in the index. A scan would be too slow, because there may be a tag
  // for every address.
  void look_up(ipam::LabelKind kind, std::uint64_t from) {
    const ipam::StateMachine& state = plan().current();
    const ipam::LabelTable& labels = state.catalog().labels();
    const bool is_by_name = !names_.empty();
    const std::vector<std::string>& texts = is_by_name ? names_ : slugs_;
    std::map<std::uint64_t, ipam::Label> stored;
    std::vector<ipam::Label> unstored;
    for (const std::string& text : std::set(texts.begin(), texts.end())) {
      const auto label = is_by_name ? labels.find_name(kind, text) : labels.find_slug(kind, text);
      if (label && may_see(state, display_.caller(), *label))
        stored.emplace(shown_id(*label), *label);
      else if (auto tag = unstored_tag(text, is_by_name))
        unstored.push_back(*std::move(tag));
    }
    for (auto it = stored.lower_bound(from); it != stored.end() && reaches({it->first});)
      offer((it++)->second);
    if (!reaches({ipam::number_max})) return;
    for (const ipam::Label& tag : unstored) {
      if (!is_on_page(tag)) continue;
      json::object object = display_.object(state, tag);
      if (!is_by_name) object["id"] = tag.slug;
      show(std::move(object));
    }
  }

  // Returns a placeholder for a tag that does not exist yet. ipam does not require tags to be
  // created before use, but Terraform and Ansible look a tag up first. A lookup therefore always
  // succeeds, except in strict mode. Ansible looks up a slug and sends back only the id, so the
  // response shows the slug as the id. A slug that looks like a number gets no placeholder.
  std::optional<ipam::Label> unstored_tag(const std::string& text, bool is_name) const {
    if (is_strict() || display_.model().kind != ipam::LabelKind::tag) return std::nullopt;
    if (!api::check_tag("tag", text) ||
        (!is_name && (!ipam::is_slug(text) || api::parse_whole_number(text))))
      return std::nullopt;
    return ipam::Label{.id = ipam::LabelId(unstored_tag_id),
                       .kind = ipam::LabelKind::tag,
                       .name = text,
                       .slug = is_name ? ipam::slug_of(text) : text};
  }

  void offer(const ipam::Label& label) {
    const ipam::StateMachine& state = plan().current();
    if (label.kind != display_.model().kind || !may_see(state, display_.caller(), label) ||
        !is_on_page(label))
      return;
    std::size_t visits = 0;
    show(display_.object(state, label, &visits));
    charge(visits);
  }
  void offer(const ipam::Vlan& vlan) {
    const auto seen = vlan_seen_by(plan().current(), display_.caller(), vlan);
    if (seen && is_on_page(*seen)) show(display_.object(plan().current(), *seen));
  }
  // Counts the record if it matches the filter, and returns whether it belongs on the requested
  // page.
  bool is_on_page(const auto& record) {
    return filter().admits(api::Subject{&record, nullptr, &plan()}) && counts(shown_id(record));
  }
  void show(json::object object) {
    charge(visits_per_catalog_record);
    page().add(display_.selected(std::move(object)));
  }

  const CatalogDisplay display_;
  const std::vector<std::string> names_;  // the names and slugs that the filter requires, if any
  const std::vector<std::string> slugs_;
  // True if the filter's result for a label depends on the records of the label's tags.
  const bool reads_tags_;
  // The highest label id when the list began. Labels with higher ids are skipped.
  ipam::LabelId last_label_;
  ipam::LabelTable::NetboxIds imported_;  // as they were when the list began
  std::optional<std::set<ipam::VlanId>> few_vlans_;
};

}  // namespace

api::Body list_catalog(const api::Call& call) {
  const FilterTable table = filters_of(catalog_model_of(call));
  const auto kind = catalog_model_of(call).kind ? ipam::ObjectKind::label : ipam::ObjectKind::vlan;
  auto filter = read_filter(call.query, table, kind);
  if (!filter) return api::Answer{filter.error()};
  auto page = Page::read(call);
  if (!page) return api::Answer{page.error()};
  auto list = std::make_shared<CatalogList>(call, *std::move(filter), *std::move(page));
  list->defer_filter(call.query, table, kind);
  return api::Run{call.consistency, CountedWalk::Start{std::move(list)}};
}

api::Body get_from_catalog(const api::Call& call) {
  auto render = [id = id_of(call), display = CatalogDisplay(call, catalog_model_of(call))](
                    const ipam::StateMachine& state) {
    std::optional<json::object> object;
    if (const auto kind = display.model().kind) {
      if (const auto label = find_label(state, display.caller(), *kind, id))
        object = display.object(state, *label);
    } else if (const ipam::Vlan* vlan = state.catalog().vlan(ipam::VlanId(id))) {
      object = show_record(state, display, *vlan);
    }
    if (!object) return not_found(display.model().noun(), id);
    return answer(200, display.selected(*std::move(object)));
  };
  return api::Read{call.consistency, std::move(render)};
}

// Responds to OPTIONS. Ansible looks up the valid statuses here before it sends a status.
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
