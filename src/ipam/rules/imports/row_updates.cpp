#include "ipam/rules/imports/row_updates.hpp"

#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/imports/cells.hpp"
#include "ipam/rules/imports/derived_fields.hpp"

namespace ipam {
namespace {

// What a row holds of an object, as a change of one: a field that is as in a new object stays as it
// is, unless the row resets it. The fields in `kept` and `newer` always stay.
class Given {
 public:
  Given(const RowTerms& terms, FieldNames kept, const Cells& newer)
      : terms_(terms), kept_(std::move(kept)), newer_(newer) {
    for (const auto& cell : newer) kept_.push_back(cell.first);
  }

  template <typename Value>
  std::optional<Value> field(std::string_view name, const Value& value,
                             const Value& in_new = Value()) const {
    if ((value == in_new && !resets(name)) || has_field(kept_, name)) return std::nullopt;
    return std::optional<Value>(std::in_place, value);
  }
  std::optional<MetadataPatch> metadata(const Metadata& entries, const Metadata& held) const {
    constexpr std::string_view of_entry = "metadata.";
    MetadataPatch patch{.clears = resets("metadata"), .entries = {}};
    for (const std::string& name : terms_.resets)
      if (name.starts_with(of_entry)) patch.entries[name.substr(of_entry.size())] = std::nullopt;
    for (const auto& [key, value] : entries) patch.entries[key] = value;
    for (const std::string& name : kept_)
      if (name.starts_with(of_entry)) patch.entries.erase(name.substr(of_entry.size()));
    if (patch.clears)
      for (const auto& [key, value] : held)
        if (newer_.contains(std::string(of_entry) + key)) patch.entries[key] = value;
    if (patch == MetadataPatch()) return std::nullopt;
    return patch;
  }

 private:
  bool resets(std::string_view name) const { return has_field(terms_.resets, name); }

  const RowTerms& terms_;
  FieldNames kept_;
  const Cells& newer_;
};

// What holds the first address of a row; false or nullptr: nothing.
PackedAllocation holder_of(const AddressPlan& plan, const Allocate& row) {
  const VrfState* const vrf = plan.vrf(row.vrf);
  const Address& first = *row.options->ip;
  const NetworkState* const state = vrf == nullptr ? nullptr : plan.network_of(vrf->vrf.id, first);
  if (state == nullptr) return {};
  return state->first_allocation_in(first.value, first.value);
}

const Reservation* holder_of(const AddressPlan& plan, const CreateReservation& row) {
  const VrfState* const vrf = plan.vrf(row.vrf);
  const NetworkState* state = plan.network(row.network_id);
  if (!row.network_id && vrf != nullptr) state = plan.network_of(vrf->vrf.id, row.first);
  if (state == nullptr) return nullptr;
  return state->first_reservation_in(row.first.value, row.first.value);
}

// Returns the reservation that a row describes with other bounds. It is the one that the row was
// exported from, or the first DHCP pool that the row's pool overlaps.
const Reservation* resized_by(const AddressPlan& plan, const CreateReservation& row,
                              const RowTerms& terms) {
  const VrfState* const vrf = plan.vrf(row.vrf);
  const NetworkState* const state = vrf ? plan.network_of(vrf->vrf.id, row.first) : nullptr;
  if (state == nullptr || row.last < row.first) return nullptr;
  const Reservation* one = state->first_reservation_in(row.first.value, row.last.value);
  while (one != nullptr && stands_for_gateway(*one) && one->last < row.last)
    one = state->first_reservation_in(one->last.value + 1, row.last.value);
  if (one == nullptr) return nullptr;
  const bool is_exported = terms.stamp && terms.stamp->is_same_object(export_stamp_of(*one));
  return is_exported || (is_dhcp_pool(*one) && has_field(row.tags, dhcp_pool_tag)) ? one : nullptr;
}

struct UpdateOf {
  const AddressPlan& plan;
  const RowTerms& terms;
  CommandVersion version;
  const Cells& newer;  // These cells were changed after the export.

  bool adds_tags() const {
    return rules_of(version).imports_keep_protections && hints_of(terms).adds_tags();
  }

  std::optional<CommandBody> operator()(const CreateVrf& row) const {
    return UpdateVrf{VrfReference(row.name), std::nullopt,
                     Given(terms, {}, newer).field("description", row.description)};
  }
  std::optional<CommandBody> operator()(const CreateNetwork& row) const {
    const VrfState* const vrf = plan.vrf(row.vrf);
    const NetworkState* const state =
        vrf == nullptr ? nullptr : plan.network(vrf->vrf.id, row.prefix);
    if (state == nullptr) return std::nullopt;
    const NetworkExtras extras = row.extras.value_or_default();
    const Given given(terms, kept_fields(state->network, hints_of(terms).derived), newer);
    UpdateNetwork update{.id = state->network.id};
    update.description = given.field("description", row.description);
    update.tags = given.field("tags", row.tags);
    if (adds_tags()) update.tags = with_added_tags(state->network.tags, row.tags);
    update.status = given.field("status", extras.status, NetworkStatus::active);
    update.strategy = given.field("strategy", extras.strategy, Strategy::first);
    update.gateway = given.field("gateway", extras.gateway);
    update.quarantine_seconds = given.field("quarantine_seconds", row.quarantine_seconds);
    update.threshold_percent = given.field("threshold_percent", extras.threshold_percent);
    update.metadata = given.metadata(extras.metadata, metadata_of(state->network));
    update.is_pool = given.field("pool", extras.is_pool);
    update.comments = given.field("comments", extras.comments);
    return update;
  }
  // Where just these addresses are an allocation; one that has others too is another one.
  std::optional<CommandBody> operator()(const Allocate& row) const {
    const Address& first = *row.options->ip;
    const PackedAllocation held = holder_of(plan, row);
    const bool is_same =
        held && held.first() == first && held.last().value - first.value == row.count - 1;
    if (!is_same) return std::nullopt;
    const Allocation host = held.unpacked();
    const Given given(terms, kept_fields(host, row.options->metadata, hints_of(terms).derived),
                      newer);
    UpdateAllocation update{.id = held.id()};
    update.hostname = given.field("hostname", row.hostname);
    update.description = given.field("description", row.description);
    update.tags = given.field("tags", row.tags);
    update.metadata = given.metadata(row.options->metadata, metadata_of(host));
    for (const Attribute& one : attributes)
      update.attributes[one.member] = given.field(one.name, (*row.options).*one.member);
    update.expires_at = given.field("expires_at", row.options->expires_at);
    return update;
  }
  // A reservation can grow, but it never loses an address.
  std::optional<CommandBody> operator()(const CreateReservation& row) const {
    const Reservation* const resized =
        rules_of(version).imports_grow_pools ? resized_by(plan, row, terms) : nullptr;
    const Reservation* const there = resized != nullptr ? resized : holder_of(plan, row);
    if (there == nullptr) return std::nullopt;
    UpdateReservation update{.id = there->id};
    const Address first = newer.contains("start") ? there->first : row.first;
    const Address last = newer.contains("end") ? there->last : row.last;
    if (first != there->first || last != there->last) {
      if (resized == nullptr || there->first < first || last < there->last) return std::nullopt;
      update.first = first;
      update.last = last;
    }
    const Given given(terms, kept_fields(*there, hints_of(terms).derived), newer);
    update.reason = given.field("reason", row.reason);
    update.tags = given.field("tags", row.tags);
    if (adds_tags()) update.tags = with_added_tags(there->tags, row.tags);
    update.metadata = given.metadata(row.metadata, there->metadata);
    return update;
  }
  std::optional<CommandBody> operator()(const CreateVlan& row) const {
    const Vlan* const there = plan.catalog().vlan(VlanPlace{row.group, row.vid});
    if (there == nullptr) return std::nullopt;
    const Given given(terms, hints_of(terms).derived, newer);
    UpdateVlan update{.id = there->id};
    update.name = given.field("name", row.name);
    update.status = given.field("status", row.status, VlanStatus::active);
    update.description = given.field("description", row.description);
    update.tags = given.field("tags", row.tags);
    update.metadata = given.metadata(row.metadata, there->metadata);
    return update;
  }
  std::optional<CommandBody> operator()(const CreateLabel& row) const {
    const auto there = plan.catalog().labels().find_name(row.kind, row.name);
    if (!there || there->is_implicit) return std::nullopt;
    const Given given(terms, {}, newer);
    UpdateLabel update{.id = there->id};
    update.slug = given.field("slug", row.slug);
    update.description = given.field("description", row.description);
    update.metadata = given.metadata(row.metadata, there->metadata);
    return update;
  }
  template <typename Other>
  std::optional<CommandBody> operator()(const Other&) const {
    return std::nullopt;
  }
};

// Whether what a row was refused for is there in all of its range: were a block that is taken in
// part called there already, nobody would know that the rest of it may be handed out to others.
struct IsThere {
  const AddressPlan& plan;

  bool operator()(const Allocate& row) const {
    if (row.count <= 1) return true;
    const PackedAllocation held = holder_of(plan, row);
    return held && held.last().value >= row.options->ip->value + (row.count - 1);
  }
  bool operator()(const CreateReservation& row) const {
    const Reservation* const there = holder_of(plan, row);
    return there != nullptr && there->last.value >= row.last.value;
  }
  bool operator()(const CreateLabel& row) const {
    const auto there = plan.catalog().labels().find_name(row.kind, row.name);
    return there && !there->is_implicit;  // Otherwise another label has the slug.
  }
  template <typename Other>
  bool operator()(const Other&) const {
    return true;
  }
};

}  // namespace

std::optional<CommandBody> update_of(const Decision& decision, const CommandBody& row,
                                     const RowTerms& terms, const Cells& newer) {
  return std::visit(UpdateOf{decision.plan, terms, decision.version, newer}, row);
}

std::optional<PlanObject> object_at(const AddressPlan& plan, const CommandBody& row) {
  if (const auto* host = std::get_if<Allocate>(&row)) {
    if (const PackedAllocation held = holder_of(plan, *host)) return held.unpacked();
  } else if (const auto* range = std::get_if<CreateReservation>(&row)) {
    if (const Reservation* held = holder_of(plan, *range)) return *held;
  } else if (const auto* network = std::get_if<CreateNetwork>(&row)) {
    if (const VrfState* vrf = plan.vrf(network->vrf))
      if (const NetworkState* held = plan.network(vrf->vrf.id, network->prefix))
        return held->network;
  } else if (const auto* vlan = std::get_if<CreateVlan>(&row)) {
    if (const Vlan* held = plan.catalog().vlan(VlanPlace{vlan->group, vlan->vid})) return *held;
  } else if (const auto* named = std::get_if<CreateVrf>(&row)) {
    if (const VrfState* held = plan.vrf(VrfReference(named->name))) return held->vrf;
  } else if (const auto* label = std::get_if<CreateLabel>(&row)) {
    if (const auto held = plan.catalog().labels().find_name(label->kind, label->name)) return *held;
  }
  return std::nullopt;
}

std::optional<PlanObject> object_of_row(const Decision& decision, const CommandBody& row,
                                        const RowTerms& terms) {
  const auto* const range = std::get_if<CreateReservation>(&row);
  if (range != nullptr && decision.rules.imports_grow_pools)
    if (const Reservation* const held = resized_by(decision.plan, *range, terms)) return *held;
  return object_at(decision.plan, row);
}

bool is_all_there(const AddressPlan& plan, const CommandBody& row) {
  return std::visit(IsThere{plan}, row);
}

}  // namespace ipam
