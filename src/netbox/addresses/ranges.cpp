#include "netbox/addresses/ranges.hpp"

#include <fmt/format.h>

#include "api/core/render.hpp"
#include "ipam/model/versions.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/item.hpp"
#include "netbox/core/range_fields.hpp"
#include "netbox/core/typed_values.hpp"

namespace netbox {
namespace {

std::optional<Interface> read_range_end(Item& item, std::string_view field) {
  const auto text = item.required(field);
  const auto address = text ? parse_interface(*text) : std::nullopt;
  if (text && !address)
    item.form.reject(field, "must be an address such as 10.0.0.5/24, not " + api::quoted(*text));
  return address;
}

// Returns the prefix length that the request gives with `start_address` or `end_address`, if any.
// It records a field error if the two lengths differ.
std::optional<int> length_of_range(Item& item, const std::optional<Interface>& start,
                                   const std::optional<Interface>& end) {
  const std::optional<int> first = start ? start->length : std::nullopt;
  const std::optional<int> last = end ? end->length : std::nullopt;
  if (first && last && first != last)
    item.form.reject("end_address", "must have the same prefix length as start_address");
  return first ? first : last;
}

void check_range_end(Item& item, const ipam::Network& network, const ipam::Address& first,
                     const ipam::Address& last) {
  if (!network.prefix.contains(last) || last < first)
    item.form.reject("end_address",
                     fmt::format("must be in the prefix {}, and not before start_address",
                                 ipam::to_string(network.prefix)));
}

ipam::UpdateReservation read_range_fields(Item& item, const ipam::Reservation& before,
                                          const ipam::Network& network, std::optional<int> length) {
  Form& form = item.form;
  ipam::MetadataPatch patch = form.custom_fields(item.state, ipam::ObjectKind::reservation);
  const RangeFields had(before);
  // Stores a NetBox field in the metadata. An empty value is skipped unless the field was set
  // before, so that it cannot remove a custom field with the same name.
  const auto keep = [&](const std::string& key, const std::string& value, bool was_set) {
    if (was_set || !value.empty()) item.keep(patch, key, value);
  };
  if (const auto status = form.choice("status", range_statuses))
    keep("status", status_to_store(*status, item.state, ipam::ObjectKind::reservation),
         had.status != nullptr);
  if (const auto is_marked = form.boolean("mark_populated"))
    keep("mark_populated", *is_marked ? "true" : "", had.is_populated);
  if (const auto is_marked = form.boolean("mark_utilized"))
    keep("mark_utilized", *is_marked ? "true" : "", had.is_utilized);
  if (const auto comments = form.text("comments", ipam::metadata_value_bytes_max))
    keep("comments", *comments, true);
  for (const ipam::LabelKind kind : {ipam::LabelKind::tenant, ipam::LabelKind::role})
    item.read_label(kind, before.metadata, patch);
  if (const bool had_mask = had.prefix_length.has_value(); length)
    keep("prefix_length", mask_to_store(*length, network, before.metadata, patch, had_mask),
         had_mask);
  form.pass_over({"size"});
  return {.id = before.id,
          .reason = form.text("description"),
          .tags = item.tags(before.tags, before.revision),
          .metadata = std::move(patch),
          // Terraform and Ansible would report an added tag as drift.
          .has_exact_tags = ipam::rules_of(item.version).pool_tags_ignore_case};
}

// Returns the network for a range that begins at `first`, or records an error and returns nullptr.
const ipam::Network* network_for_range(Item& item, const ipam::Address& first, ipam::VrfId vrf) {
  const ipam::Network* const network = item.state.network_of(first, vrf);
  if (network != nullptr && item.caller.may_see(vrf)) return network;
  item.form.reject("start_address",
                   fmt::format("no prefix in this VRF contains {}: create the prefix first",
                               ipam::to_string(first)));
  return nullptr;
}

// Terraform creates a range without its VRF, and sets the VRF in a second request. A range needs a
// prefix in the meantime, so strict mode falls back on the only VRF that has one. Arrays have no
// fallback, because it searches all VRFs.
ipam::VrfId implied_vrf_of_range(Item& item, const ipam::Address& first) {
  const auto has_prefix = [&](ipam::VrfId vrf) {
    return item.caller.may_see(vrf) && item.state.network_of(first, vrf) != nullptr;
  };
  if (!item.is_strict || item.is_in_array || has_prefix(ipam::vrf_default))
    return ipam::vrf_default;
  std::vector<ipam::VrfId> found;
  item.state.for_each_vrf([&](const ipam::Vrf& vrf) {
    if (has_prefix(vrf.id)) found.push_back(vrf.id);
  });
  if (found.size() > 1)
    item.form.reject(
        "vrf", fmt::format("is required, because several VRFs contain {}. If your client sets it "
                           "later, use a token that is limited to that VRF, or create a container "
                           "prefix around the range outside all VRFs", ipam::to_string(first)));
  return found.empty() ? ipam::vrf_default : found.front();
}

void create_range(Item& item) {
  const auto start = read_range_end(item, "start_address");
  const auto end = read_range_end(item, "end_address");
  const auto vrf = item.form.vrf(item.state, item.caller);
  if (!start || !end) return;
  const ipam::Network* const network = network_for_range(
      item, start->address, vrf ? *vrf : implied_vrf_of_range(item, start->address));
  if (network == nullptr) return;
  check_range_end(item, *network, start->address, end->address);
  const ipam::UpdateReservation fields =
      read_range_fields(item, {}, *network, length_of_range(item, start, end));
  item.add(ipam::CreateReservation{
      .network_id = network->id,
      .first = start->address,
      .last = end->address,
      .reason = fields.reason.value_or(""),
      .tags = fields.tags.value_or(std::vector<std::string>()),
      .metadata = new_metadata(fields.metadata.value_or(ipam::MetadataPatch()), item.state,
                               ipam::ObjectKind::reservation),
      .has_exact_tags = fields.has_exact_tags});
}

void update_range(Item& item) {
  const ipam::Reservation* const range = find_range(item.state, item.caller, item.id);
  if (range == nullptr) {
    item.refusal = not_found("IP range", item.id);
    return;
  }
  const auto start = read_range_end(item, "start_address");
  const auto end = read_range_end(item, "end_address");
  const ipam::Address first = start ? start->address : range->first;
  const ipam::Address last = end ? end->address : range->last;
  const ipam::Network* home = item.state.network(range->network_id);
  if (const auto vrf = item.form.vrf(item.state, item.caller); vrf && *vrf != home->vrf)
    home = network_for_range(item, first, *vrf);
  if (home == nullptr) return;
  const ipam::Network& network = *home;
  if (!network.prefix.contains(first) || (!end && last < first))
    item.form.reject("start_address",
                     fmt::format("must be in the prefix {}, and not after end_address",
                                 ipam::to_string(network.prefix)));
  else
    check_range_end(item, network, first, last);
  ipam::UpdateReservation command =
      read_range_fields(item, *range, network, length_of_range(item, start, end));
  // Set only the ends of the range that change. A PUT always repeats both ends, and it must also
  // work while the active command version cannot change them.
  if (first != range->first) command.first = first;
  if (last != range->last) command.last = last;
  if (network.id != range->network_id) command.destination = network.id;
  item.add(std::move(command));
}

void delete_range(Item& item) { item.add(ipam::DeleteReservation{ipam::ReservationId(item.id)}); }

}  // namespace

const ipam::Reservation* find_range(const ipam::StateMachine& state, const api::Caller& caller,
                                    std::uint64_t id) {
  const ipam::Reservation* const range = state.reservation(ipam::ReservationId(id));
  return range != nullptr && caller.network(state, range->network_id) != nullptr ? range : nullptr;
}

json::object Display::range(const ipam::StateMachine& state, const ipam::Reservation& range) const {
  // The network may be missing if the response is replayed for a retried request and the history no
  // longer has the network.
  const ipam::Network* const network = caller_.network(state, range.network_id);
  return this->range(state, range, network, network ? state.vrf(network->vrf) : nullptr);
}

json::object Display::range(const ipam::StateMachine& state, const ipam::Reservation& range,
                            const ipam::Network* network, const ipam::Vrf* vrf) const {
  const RangeFields fields(range);
  const int length = fields.prefix_length.value_or(
      network != nullptr ? network->prefix.length : ipam::bits_of(range.first.family));
  const std::string first = ipam::to_string(range.first);
  const std::string last = ipam::to_string(range.last);
  json::object object =
      head("ipam/ip-ranges", range.id.value(), fmt::format("{}-{}/{}", first, last, length));
  object["family"] = shown(range.first.family);
  object["start_address"] = fmt::format("{}/{}", first, length);
  object["end_address"] = fmt::format("{}/{}", last, length);
  object["size"] = size_of_range(range);
  object["vrf"] = nested_vrf(vrf);
  for (const ipam::LabelKind kind : {ipam::LabelKind::tenant, ipam::LabelKind::role})
    object[ipam::to_string(kind)] = label_in_metadata(state, base_url_, kind, range.metadata);
  object["status"] = shown(fields.status != nullptr ? fields.status : &range_statuses[0]);
  object["mark_populated"] = fields.is_populated;
  object["mark_utilized"] = fields.is_utilized;
  object["description"] = range.reason;
  ipam::Metadata custom = range.metadata;
  object["comments"] = custom["comments"];
  custom.erase("comments");
  if (fields.status != nullptr) custom.erase("status");
  if (fields.prefix_length) custom.erase("prefix_length");
  if (fields.is_populated) custom.erase("mark_populated");
  if (fields.is_utilized) custom.erase("mark_utilized");
  add_labels(state, object, range.tags, custom, ipam::ObjectKind::reservation);
  add_times(object, range);
  return selected(std::move(object),
                  "id,url,display,family,start_address,end_address,description");
}

api::Body get_range(const api::Call& call) {
  auto render = [id = id_of(call), caller = call.caller,
                 display = Display(call)](const ipam::StateMachine& state) {
    const ipam::Reservation* const range = find_range(state, caller, id);
    if (range == nullptr) return not_found("IP range", id);
    return api::with_entity_tag(answer(200, display.range(state, *range)), range->revision);
  };
  return api::Read{call.consistency, std::move(render)};
}

api::Body create_ranges(const api::Call& call) { return submit(call, create_range); }

api::Body update_ranges(const api::Call& call) {
  return submit(call, update_range, ipam::UpdateReservation());
}

api::Body delete_ranges(const api::Call& call) {
  return submit(call, delete_range, ipam::DeleteReservation());
}

}  // namespace netbox
