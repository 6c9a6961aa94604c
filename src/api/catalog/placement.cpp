#include "api/catalog/placement.hpp"

#include <fmt/format.h>

#include <boost/json/value.hpp>
#include <optional>
#include <set>
#include <utility>

#include "api/catalog/catalog_json.hpp"
#include "api/catalog/catalog_view.hpp"
#include "api/catalog/metadata_fields.hpp"
#include "api/catalog/similar_labels.hpp"
#include "api/core/route_table.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/rules/catalog/inherited_labels.hpp"

namespace api {
namespace {

// The search for a VID in other groups takes one step, so it is limited.
constexpr std::size_t placement_groups_max = 10'000;
constexpr std::size_t vlans_elsewhere_max = 20;

// Finds records as one caller sees them. A hidden record is treated as missing.
struct VisibleRecords {
  const ipam::StateMachine& state;
  const Caller& caller;

  bool is_visible(ipam::Term term) const {
    return !caller.is_limited() || state.catalog().network_count(term, caller.vrfs) > 0;
  }
  bool is_visible(const ipam::Label& label) const {
    return is_visible(ipam::Term::label(label.kind, label.name));
  }
  std::optional<ipam::Vlan> seen(const ipam::Vlan* vlan) const {
    if (vlan == nullptr ||
        (!is_visible(ipam::Term::link(vlan->place())) && !is_spare_vlan_of(state, caller, *vlan)))
      return std::nullopt;
    return vlan_as_seen(state, caller, *vlan, vlan->place());
  }
  std::optional<ipam::Vlan> vlan(const ipam::VlanPlace& place) const {
    return seen(state.catalog().vlan(place));
  }
  std::optional<ipam::Vlan> vlan(ipam::VlanId id) const { return seen(state.catalog().vlan(id)); }
};

// A limited caller must not learn whether a record that it cannot see exists.
std::string_view placement_result(bool is_found, bool is_limited) {
  if (is_found) return "joins";
  return is_limited ? "unknown" : "creates";
}

// Returns the metadata of a network that also names `vlan` by its id, if there is such a VLAN.
ipam::Metadata linked_to(const std::optional<ipam::Vlan>& vlan, ipam::Metadata metadata) {
  if (!vlan) return metadata;
  ipam::inherit_site(*vlan, vlan->is_grouped_by_site(), metadata);
  ipam::link_to(*vlan, metadata);
  return metadata;
}

// Returns the other VLANs with the VID. Sites commonly reuse VIDs, so theirs come last.
std::vector<ipam::Vlan> vlans_elsewhere(const VisibleRecords& records, const ipam::VlanPlace& place,
                                        const std::string* own_site) {
  const auto& all = records.state.catalog().vlans_by_place();
  std::vector<ipam::Vlan> found;
  std::vector<ipam::Vlan> of_other_sites;
  auto next = all.begin();
  for (std::size_t groups = 0; next != all.end() && groups < placement_groups_max; ++groups) {
    const std::string& group = next->first.group;
    next = all.upper_bound({group, ipam::vid_max});
    auto vlan = group != place.group ? records.vlan({group, place.vid}) : std::nullopt;
    if (!vlan) continue;
    const std::string* const site = ipam::find_value(vlan->metadata, ipam::site_key);
    const bool is_foreign =
        !group.empty() && site != nullptr && (own_site == nullptr || *site != *own_site);
    auto& list = is_foreign ? of_other_sites : found;
    if (list.size() < vlans_elsewhere_max) list.push_back(*std::move(vlan));
  }
  for (ipam::Vlan& vlan : of_other_sites)
    if (found.size() < vlans_elsewhere_max) found.push_back(std::move(vlan));
  return found;
}

template <class Record>
void write_record_or_null(JsonWriter& json, std::string_view name,
                          const std::optional<Record>& record) {
  json.key(name);
  if (record)
    write_record(json, *record);
  else
    json.null();
}

template <class Record>
void write_match(JsonWriter& json, const Caller& caller, const std::optional<Record>& record) {
  json.text("result", placement_result(record.has_value(), caller.is_limited()));
  write_record_or_null(json, "existing", record);
  // An implicit record has no history, and its revision is that of its creation until it changes.
  if (!record) return;
  const bool is_as_created = record->is_implicit && record->updated_at == 0;
  json.count("created_in", is_as_created ? record->revision.value() : 0);
}

void write_placed_label(JsonWriter& json, const VisibleRecords& records, ipam::LabelKind kind,
                        const ipam::Metadata& metadata) {
  json.key(to_string(kind));
  const std::string* const name = ipam::find_value(metadata, to_string(kind));
  if (name == nullptr || name->empty()) return json.null();
  const ipam::LabelTable& labels = records.state.catalog().labels();
  const auto is_visible = [&records](const ipam::Label& one) { return records.is_visible(one); };
  std::optional<ipam::Label> label = labels.find_name(kind, *name);
  if (label && !is_visible(*label)) label.reset();
  std::optional<ipam::Label> similar;
  if (!label) similar = labels.find_slug(kind, *name);
  if (similar && !is_visible(*similar)) similar.reset();
  if (!label && !similar) similar = find_similar_label(labels, kind, *name, is_visible);
  json.begin_object();
  json.text("name", *name);
  write_match(json, records.caller, label);
  write_record_or_null(json, "similar", similar);
  json.end_object();
}

void write_placed_vlan(JsonWriter& json, const VisibleRecords& records,
                       const ipam::Metadata& metadata) {
  json.key("vlan");
  const auto place = ipam::vlan_place_of(metadata);
  if (!place) return json.null();
  json.begin_object();
  json.count("vid", place->vid);
  json.text("group", place->group);
  write_match(json, records.caller, records.vlan(*place));
  json.key("elsewhere");
  json.begin_array();
  const std::string* const site = ipam::find_value(metadata, ipam::site_key);
  for (const ipam::Vlan& other : vlans_elsewhere(records, *place, site)) write_record(json, other);
  json.end_array();
  json.end_object();
}

// The parts of a write that decide the placement.
struct PlacementQuestion {
  std::optional<std::string> edited = {};
  std::optional<std::string> parent = {};
  std::optional<ipam::MetadataPatch> patch = ipam::MetadataPatch();
  ipam::VlanId vlan = {};
};

http::Response render_placement(const VisibleRecords& records, const PlacementQuestion& question) {
  const ipam::Network* network = nullptr;
  if (const auto& name = question.edited ? question.edited : question.parent) {
    if (const auto id = ipam::parse_network_id(*name))
      network = records.caller.network(records.state, *id);
    if (network == nullptr) return network_not_found(*name);
  }
  const auto vlan = question.vlan ? records.vlan(question.vlan) : std::nullopt;
  if (question.vlan && !vlan)
    return problem(Problem::vlan_not_found, "VLAN not found: " + ipam::to_string(question.vlan));
  const ipam::Metadata before = question.edited ? metadata_of(*network) : ipam::Metadata();
  ipam::Metadata after = ipam::patched(before, question.patch.value());
  if (question.parent) ipam::inherit_site_and_tenant(metadata_of(*network), after);
  after = linked_to(vlan, std::move(after));

  std::string body;
  JsonWriter json(body);
  json.begin_object();
  write_placed_label(json, records, ipam::LabelKind::site, after);
  write_placed_label(json, records, ipam::LabelKind::tenant, after);
  write_placed_vlan(json, records, after);
  const auto left = ipam::vlan_place_of(before);
  const bool leaves = left && left != ipam::vlan_place_of(after);
  write_record_or_null(json, "leaves_vlan", leaves ? records.vlan(*left) : std::nullopt);
  json.end_object();
  return json_response(200, std::move(body));
}

Body get_placement(const Call& call) {
  PlacementQuestion question{call.query.text("network_id"), call.query.text("parent_id")};
  if (question.edited && question.parent)
    return Answer{invalid_parameter("parent_id", "give either network_id or parent_id, not both")};
  for (const std::string_view key : {ipam::site_key, ipam::tenant_key, ipam::vlan_group_key})
    if (const auto value = call.query.text(key))
      question.patch->entries.emplace(key,
                                      value->empty() && question.edited ? std::nullopt : value);
  if (const auto vlan = call.query.text("vlan"); vlan && (question.edited || !vlan->empty())) {
    Fields fields;
    fields.members()["vlan"] = vlan->empty() ? boost::json::value() : boost::json::value(*vlan);
    question.vlan = read_vlan_link(fields, question.patch);
    if (fields.problem())
      return Answer{invalid_parameter(
          "vlan", fmt::format("the vlan parameter must be a VID from {} to {} or the id of a VLAN, "
                              "such as vlan-7, not {}",
                              ipam::vid_min, ipam::vid_max, api::quoted(*vlan)))};
  }
  return Read{call.consistency, [question, caller = call.caller](const ipam::StateMachine& state) {
                return render_placement({state, caller}, question);
              }};
}

// Copies only the keys that link a network to its VLAN, because the others may be large.
ipam::Metadata vlan_link_of(const ipam::Metadata& metadata) {
  ipam::Metadata link;
  for (const std::string_view key : {ipam::site_key, ipam::vlan_key, ipam::vlan_group_key})
    if (const std::string* const value = ipam::find_value(metadata, key)) link.emplace(key, *value);
  return link;
}

}  // namespace

NewVlans::NewVlans(const ipam::StateMachine& state, const Caller& caller,
                   const ipam::Transaction& transaction)
    : is_limited_(caller.is_limited()) {
  const VisibleRecords records{state, caller};
  std::set<ipam::VlanPlace> joined;
  std::optional<ipam::Vlan> vlan;
  for (const ipam::Operation& operation : transaction.operations) {
    const auto* const edit = std::get_if<ipam::UpdateNetwork>(&operation.body);
    if (edit == nullptr || (!edit->metadata && !edit->vlan)) return;
    if (edit->vlan && !vlan) vlan = records.vlan(edit->vlan);
    const ipam::Network& network = *state.network(edit->id);
    ipam::Metadata link = vlan_link_of(metadata_of(network));
    const auto before = ipam::vlan_place_of(link);
    if (edit->metadata) link = ipam::patched(std::move(link), *edit->metadata);
    const auto after = ipam::vlan_place_of(linked_to(vlan, std::move(link)));
    if (after && after != before) joined.insert(*after);
  }
  for (const ipam::VlanPlace& place : joined)
    if (!records.vlan(place)) new_vlans_.push_back(place);
}

void NewVlans::write(JsonWriter& json) const {
  if (new_vlans_.empty()) return;
  json.key("new_vlans");
  json.begin_array();
  for (const ipam::VlanPlace& place : new_vlans_) {
    json.begin_object();
    json.count("vid", place.vid);
    json.text("group", place.group);
    json.text("result", placement_result(false, is_limited_));
    json.end_object();
  }
  json.end_array();
}

Routes placement_routes() {
  using enum Problem;
  return {{.method = http::Method::get,
           .pattern = "/placement",
           .handler = get_placement,
           .access = for_viewers,
           .traits = Trait::reads_data,
           .parameters = {"site", "tenant", "vlan", "vlan_group", "network_id", "parent_id"},
           .group = "vlans",
           .summary = "Find out which site, tenant and VLAN a write would join or create",
           .returns = "Placement",
           .problems = {invalid_parameter, network_not_found, vlan_not_found}}};
}

}  // namespace api
