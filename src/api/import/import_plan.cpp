#include "api/import/import_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "api/core/field_parsers.hpp"
#include "api/core/new_secrets.hpp"
#include "api/core/text.hpp"
#include "api/core/token_secret.hpp"
#include "api/import/import_rows.hpp"
#include "api/import/known_subnets.hpp"
#include "api/import/unapplied_values.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/gateway_marks.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/rules/imports/derived_fields.hpp"
#include "transfer/rows/plan.hpp"
#include "transfer/rows/tag_lists.hpp"

namespace api {

namespace {

using transfer::AllocationRow;
using transfer::FieldRow;
using transfer::LabelRow;
using transfer::NetworkRow;
using transfer::ReservationRow;
using transfer::VlanRow;
using transfer::VrfRow;

std::string vrf_named_by(const transfer::Object& object) {
  return std::visit(
      [](const auto& row) {
        if constexpr (requires { row.vrf; }) return row.vrf;
        else return std::string();
      },
      object);
}

std::string vrf_suffix(const std::string& vrf) { return vrf.empty() ? "" : " in " + vrf; }
std::string range_title(const auto& row) {
  return ipam::to_string(row.first) +
         (row.last == row.first ? "" : "-" + ipam::to_string(row.last)) + vrf_suffix(row.vrf);
}

std::string row_title(const VrfRow& row) { return "vrf " + row.name; }
std::string row_title(const NetworkRow& row) {
  return "network " + ipam::to_string(row.prefix) + vrf_suffix(row.vrf);
}
std::string row_title(const AllocationRow& row) { return "allocation " + range_title(row); }
std::string row_title(const ReservationRow& row) { return "reservation " + range_title(row); }
std::string row_title(const VlanRow& row) {
  return ipam::to_string(ipam::VlanPlace{row.group, row.vid});
}
std::string row_title(const LabelRow& row) {
  return fmt::format("{} {}", ipam::noun_of(row.kind), row.name);
}
std::string row_title(const FieldRow& row) { return "field " + row.field.key; }
std::string_view row_noun(const VrfRow&) { return "VRF"; }
std::string_view row_noun(const NetworkRow&) { return "network"; }
std::string_view row_noun(const AllocationRow&) { return "allocation"; }
std::string_view row_noun(const ReservationRow&) { return "reservation"; }
std::string_view row_noun(const VlanRow&) { return "VLAN"; }
std::string_view row_noun(const LabelRow& row) { return ipam::noun_of(row.kind); }
std::string_view row_noun(const FieldRow&) { return "field"; }

std::string object_title(const transfer::Object& object) {
  return std::visit([](const auto& row) { return row_title(row); }, object);
}

// These two functions return the existing record for a row. They ignore an implicit record, because
// the row replaces that record and is reported as created.
const ipam::Vlan* explicit_record(const ipam::StateMachine& state, const VlanRow& row) {
  const ipam::Vlan* const vlan = state.catalog().vlan(ipam::VlanPlace{row.group, row.vid});
  return vlan != nullptr && !ipam::yields_to_row(*vlan, row.is_name_inherited) ? vlan : nullptr;
}
std::optional<ipam::Label> explicit_record(const ipam::StateMachine& state, const LabelRow& row) {
  auto label = state.catalog().labels().find_name(row.kind, row.name);
  return label && !label->is_implicit ? label : std::nullopt;
}

// Returns the first reservation that the row overlaps. A range replaces that of a gateway.
const ipam::Reservation* reservation_under(const ipam::StateMachine& state,
                                           const ReservationRow& row, ipam::VrfId vrf) {
  const ipam::Reservation* found = state.reservation_of(row.first, vrf);
  const ipam::Network* const network = state.network_of(row.first, vrf);
  if (network == nullptr || row.first == row.last) return found;
  const ipam::Address from = found != nullptr ? found->first : row.first;
  found = nullptr;
  state.visit_reservations_in(network->id, from.value, [&](const ipam::Reservation& one) {
    if (one.first <= row.last && !ipam::stands_for_gateway(one)) found = &one;
    return found == nullptr && one.last < row.last;
  });
  return found;
}

// ---- the changes that rows would make ----

class FieldDiffer {
 public:
  FieldDiffer(std::vector<ImportChange::Field>& fields, const ipam::RowTerms& terms)
      : fields_(fields), terms_(terms) {}

  // Records the field if its value changes. `in_new` is the field's default for a new object. A
  // change to that default is recorded only if the row explicitly resets the field.
  void text(std::string_view name, const std::string& before, const std::string& after,
            std::string_view in_new = {}) {
    if (after != before && (after != in_new || resets(name)))
      fields_.push_back({std::string(name), before, after});
  }
  void tags(const std::vector<std::string>& before, const std::vector<std::string>& after) {
    text("tags", transfer::join_tags(before), transfer::join_tags(after));
  }
  void number(std::string_view name, std::uint64_t before, std::uint64_t after) {
    text(name, std::to_string(before), std::to_string(after), "0");
  }
  void flag(std::string_view name, bool before, bool after) {
    text(name, before ? "true" : "false", after ? "true" : "false", "false");
  }
  void metadata(const ipam::Metadata& before, const ipam::Metadata& after) {
    for (const auto& [key, value] : before)
      if (!after.contains(key) && (resets("metadata") || resets("metadata." + key)))
        fields_.push_back({"metadata." + key, value, ""});
    for (const auto& [key, value] : after) {
      const auto held = before.find(key);
      text("metadata." + key, held == before.end() ? "" : held->second, value);
    }
  }

 private:
  bool resets(std::string_view name) const {
    return std::ranges::contains(terms_.resets, name);
  }

  std::vector<ImportChange::Field>& fields_;
  const ipam::RowTerms& terms_;
};

struct Describe {
  const ipam::StateMachine& state;
  const Caller& caller;
  const ipam::RowTerms& terms;
  ImportChange& change;
  ipam::OnConflict on_conflict;

  // Each overload compares a row with the existing object and returns true. If the object does not
  // exist, it compares the row with an empty object and returns false.
  bool operator()(const VrfRow& row) const {
    const ipam::Vrf* const vrf = visible_vrf(state, caller, row.name);
    FieldDiffer(change.fields, terms)
        .text("description", vrf != nullptr ? vrf->description : "", row.description);
    return vrf != nullptr;
  }
  bool operator()(const NetworkRow& row) const {
    const ipam::Vrf* const vrf = visible_vrf(state, caller, row.vrf);
    const ipam::Network* const stored = vrf ? state.network(row.prefix, vrf->id) : nullptr;
    const ipam::Network empty{};
    const ipam::Network* const network = stored != nullptr ? stored : &empty;
    const ipam::NetworkExtras extras = network->extras.value_or_default();
    FieldDiffer compare(change.fields, terms);
    compare.text("description", network->description, row.description);
    compare.tags(network->tags, row.tags);
    const std::string active(ipam::to_string(ipam::NetworkStatus::active));
    compare.text("status", std::string(ipam::to_string(network->status())),
                 row.status.empty() ? active : row.status, active);
    const std::string first(ipam::to_string(ipam::Strategy::first));
    compare.text("strategy", std::string(ipam::to_string(extras.strategy)),
                 row.strategy.empty() ? first : row.strategy, first);
    compare.text("gateway", extras.gateway ? ipam::to_string(*extras.gateway) : "",
                 row.gateway ? ipam::to_string(*row.gateway) : "");
    compare.number("quarantine_seconds", network->quarantine_seconds, row.quarantine_seconds);
    compare.number("threshold_percent", extras.threshold_percent, row.threshold_percent);
    compare.text("comments", extras.comments, row.comments);
    compare.flag("pool", extras.is_pool, row.is_pool);
    compare.metadata(extras.metadata, row.metadata);
    return stored != nullptr;
  }
  bool operator()(const AllocationRow& row) const {
    const ipam::Vrf* const vrf = visible_vrf(state, caller, row.vrf);
    auto held = vrf ? state.allocation_of(row.first, vrf->id) : std::nullopt;
    const bool exists = held.has_value();
    if (!exists) held.emplace();
    const ipam::AllocationExtras extras = held->extras.value_or_default();
    FieldDiffer compare(change.fields, terms);
    compare.text("hostname", held->hostname, row.hostname);
    compare.text("description", held->description, row.description);
    compare.tags(held->tags, row.tags);
    for (const ipam::Attribute& one : ipam::attributes)
      compare.text(one.name, extras.*one.member, row.*one.member);
    const auto text_of = [](const auto& at) { return at ? ipam::to_rfc3339(*at) : std::string(); };
    compare.text("expires_at", text_of(held->expires_at), text_of(row.expires_at));
    compare.metadata(extras.metadata, row.metadata);
    if (const auto hints = ipam::hints_of(terms); hints.marks_gateway() || hints.network_gateway) {
      const ipam::Network* const network = vrf ? state.network_of(row.first, vrf->id) : nullptr;
      if (network == nullptr || !network->gateway())
        compare.text("network.gateway", "",
                     ipam::to_string(hints.network_gateway.value_or(row.first)));
    }
    return exists;
  }
  bool operator()(const ReservationRow& row) const {
    const ipam::Vrf* const vrf = visible_vrf(state, caller, row.vrf);
    const auto* const stored = vrf ? reservation_under(state, row, vrf->id) : nullptr;
    const ipam::Reservation empty{};
    const ipam::Reservation* const held = stored != nullptr ? stored : &empty;
    FieldDiffer compare(change.fields, terms);
    if (stored != nullptr) {
      compare.text("start", ipam::to_string(held->first), ipam::to_string(row.first));
      compare.text("end", ipam::to_string(held->last), ipam::to_string(row.last));
    }
    compare.text("reason", held->reason, row.reason);
    compare.tags(held->tags, row.tags);
    compare.metadata(held->metadata, row.metadata);
    return stored != nullptr;
  }
  bool operator()(const VlanRow& row) const {
    const ipam::Vlan* const stored = explicit_record(state, row);
    const ipam::Vlan empty{};
    const ipam::Vlan* const vlan = stored != nullptr ? stored : &empty;
    FieldDiffer compare(change.fields, terms);
    if (!row.is_name_inherited || stored == nullptr) compare.text("name", vlan->name, row.name);
    const auto name_of = [](ipam::VlanStatus status) { return std::string(to_string(status)); };
    constexpr auto active = ipam::VlanStatus::active;
    compare.text("status", name_of(vlan->status), name_of(row.status.value_or(active)),
                 to_string(active));
    compare.text("description", vlan->description, row.description);
    compare.tags(vlan->tags, row.tags);
    compare.metadata(vlan->metadata, row.metadata);
    return stored != nullptr;
  }
  bool operator()(const LabelRow& row) const {
    auto label = explicit_record(state, row);
    const bool exists = label.has_value();
    if (!exists) label.emplace();
    FieldDiffer compare(change.fields, terms);
    compare.text("slug", label->slug, row.slug);
    compare.text("description", label->description, row.description);
    compare.metadata(label->metadata, row.metadata);
    return exists;
  }
  bool operator()(const FieldRow& row) const {
    const ipam::CustomField& given = row.field;
    const ipam::CustomField* stored = nullptr;
    std::vector<std::string> kinds;
    for (const ipam::ObjectKind kind : ipam::kinds_with_fields) {
      if (!ipam::applies_to(given, kind)) continue;
      const ipam::CustomField* const holder = state.catalog().custom_field(kind, given.key);
      if (holder == nullptr) kinds.emplace_back(to_string(kind));
      if (stored == nullptr) stored = holder;
    }
    const ipam::CustomField held = stored != nullptr ? *stored : ipam::CustomField();
    kinds.insert(kinds.begin(), held.kinds.begin(), held.kinds.end());
    std::vector<std::string> choices = held.choices;
    for (const std::string& choice : given.choices)
      if (stored == nullptr || !ipam::normalized_value(held, choice)) choices.push_back(choice);
    FieldDiffer compare(change.fields, terms);
    if (stored == nullptr) compare.text("type", "", std::string(to_string(given.type)));
    compare.text("kinds", transfer::join_tags(held.kinds), transfer::join_tags(kinds));
    compare.text("choices", transfer::join_tags(held.choices), transfer::join_tags(choices));
    if (stored != nullptr && on_conflict != ipam::OnConflict::update) return true;
    compare.flag("required", held.is_required, given.is_required);
    compare.text("default", held.default_value, given.default_value);
    compare.text("label", held.label, given.label);
    compare.text("description", held.description, given.description);
    compare.flag("column", held.has_column, given.has_column);
    compare.flag("inherited", held.is_inherited, given.is_inherited);
    if (stored != nullptr) return true;
    compare.flag("loose", false, given.is_loose);
    compare.flag("multiple", false, given.is_multiple);
    return false;
  }
};

// Shows the values of a row's custom fields as they would be stored.
class PreviewNormalizer {
 public:
  explicit PreviewNormalizer(const ipam::StateMachine& state) {
    for (const auto& [id, field] : state.catalog().custom_fields()) add(field);
  }

  void apply(const transfer::Object& object, std::vector<ImportChange::Field>& changed) {
    if (const auto* const row = std::get_if<FieldRow>(&object)) return add(row->field);
    if (fields_.empty() || std::holds_alternative<LabelRow>(object)) return;
    const char* const kind = std::holds_alternative<NetworkRow>(object)      ? "network"
                             : std::holds_alternative<AllocationRow>(object) ? "allocation"
                             : std::holds_alternative<VlanRow>(object)       ? "vlan"
                                                                             : "reservation";
    for (ImportChange::Field& one : changed)
      if (const auto found = fields_.find({kind, one.name}); found != fields_.end())
        one.after = ipam::normalized_value(*found->second, one.after).value_or(one.after);
    std::erase_if(changed, [](const ImportChange::Field& one) {
      return one.before == one.after && !one.after.empty();
    });
  }

 private:
  void add(const ipam::CustomField& field) {
    for (const std::string& kind : field.kinds)
      fields_.try_emplace({kind, "metadata." + field.key}, &field);
  }

  std::map<std::pair<std::string, std::string>, const ipam::CustomField*> fields_;
};

// Clears a row's derived fields if they would overwrite the values of an existing object.
struct KeepValues {
  const ipam::StateMachine& state;
  const Caller& caller;
  const ipam::FieldNames& derived;

  // Each overload returns the names of the fields whose existing values are kept.
  ipam::FieldNames operator()(NetworkRow& row) const {
    const ipam::Vrf* const vrf = visible_vrf(state, caller, row.vrf);
    const ipam::Network* const held = vrf ? state.network(row.prefix, vrf->id) : nullptr;
    if (held == nullptr) return {};
    ipam::FieldNames kept = ipam::kept_fields(*held, derived);
    if (ipam::has_field(kept, "description")) row.description.clear();
    return kept;
  }
  ipam::FieldNames operator()(AllocationRow& row) const {
    const ipam::Vrf* const vrf = visible_vrf(state, caller, row.vrf);
    const auto held = vrf ? state.allocation_of(row.first, vrf->id) : std::nullopt;
    if (!held) return {};
    ipam::FieldNames kept = ipam::kept_fields(*held, row.metadata, derived);
    if (ipam::has_field(kept, "hostname")) row.hostname.clear();
    if (ipam::has_field(kept, "name")) row.name.clear();
    if (ipam::has_field(kept, "description")) row.description.clear();
    if (ipam::has_field(kept, "expires_at")) row.expires_at.reset();
    if (ipam::has_field(kept, "metadata.mac")) row.metadata.erase(std::string(ipam::mac_key));
    return kept;
  }
  ipam::FieldNames operator()(ReservationRow& row) const {
    const ipam::Vrf* const vrf = visible_vrf(state, caller, row.vrf);
    const ipam::Reservation* const held = vrf ? reservation_under(state, row, vrf->id) : nullptr;
    if (held == nullptr) return {};
    ipam::FieldNames kept = ipam::kept_fields(*held, derived);
    if (ipam::has_field(kept, "reason")) row.reason.clear();
    return kept;
  }
  ipam::FieldNames operator()(auto&) const { return {}; }
};

// Returns the most specific network in `plan.implied` that contains the row's first address.
std::optional<ipam::Prefix> implied_network_of(const ImportPlan& plan,
                                               const transfer::Object& object) {
  const auto* const allocation = std::get_if<AllocationRow>(&object);
  const auto* const reservation = std::get_if<ReservationRow>(&object);
  if (plan.implied.empty() || (allocation == nullptr && reservation == nullptr))
    return std::nullopt;
  const ipam::Address& first = allocation ? allocation->first : reservation->first;
  for (int length = ipam::bits_of(first.family); length >= 0; --length) {
    ipam::Prefix prefix{first, length};
    prefix.base.value &= prefix.mask();
    if (plan.implied.contains({vrf_named_by(object), prefix})) return prefix;
  }
  return std::nullopt;
}

// Copies the gateway from an implied network row to other rows for the same network that have no
// gateway. An implied row can come from the title of a table, for example.
void share_implied_gateways(ImportPlan& plan) {
  std::map<std::pair<std::string, ipam::Prefix>, ipam::Address> gateways;
  for (const transfer::Row& row : plan.rows)
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      if (network->is_implied && network->gateway)
        gateways.try_emplace({network->vrf, network->prefix}, *network->gateway);
  for (transfer::Row& row : plan.rows) {
    auto* const network = std::get_if<NetworkRow>(&row.object);
    if (network == nullptr || network->gateway) continue;
    const auto named = gateways.find({network->vrf, network->prefix});
    if (named != gateways.end()) network->gateway = named->second;
  }
}

// Maps each router's VRF and address to the row of its network. reserve_routers() adds reservations
// for these addresses, because the import does not set the gateway of an existing network.
using Routers = std::map<std::pair<std::string, ipam::Address>, transfer::Row>;
void reserve_routers(ImportPlan& plan, Routers routers) {
  if (routers.empty()) return;
  const auto drop_covered = [&routers](const auto* row) {
    if (row == nullptr) return;
    routers.erase(routers.lower_bound({row->vrf, row->first}),
                  routers.upper_bound({row->vrf, row->last}));
  };
  for (const transfer::Row& row : plan.rows) {
    drop_covered(std::get_if<AllocationRow>(&row.object));
    drop_covered(std::get_if<ReservationRow>(&row.object));
  }
  for (const auto& [router, row] : routers) {
    const auto& [vrf, ip] = router;
    const ipam::Prefix& network = std::get<NetworkRow>(row.object).prefix;
    plan.rows.push_back({.position = row.position,
                         .object = ReservationRow{vrf, ip, ip, ipam::gateway_reason(network)},
                         .source = row.source,
                         .hints = {.derived = {"reason"}}});
    plan.warnings.push_back({row.position,
                             fmt::format("{} already exists, so its gateway {} is only reserved",
                                         ipam::to_string(network), ipam::to_string(ip)),
                             row.source});
  }
}

}  // namespace

ImportPlan::Refused refused_row(const transfer::Row& row, Problem problem, std::string detail) {
  return {row.position, problem, std::move(detail), row.source,
          without_secrets(object_title(row.object))};
}

bool apply_default_vrf(ImportPlan& plan, const std::string& vrf, const ipam::StateMachine& state,
                       const Caller& caller) {
  const ipam::Vrf* const known = state.vrf(parse_vrf(vrf));
  const auto creates_it = [&vrf](const transfer::Row& row) {
    const auto* const created = std::get_if<VrfRow>(&row.object);
    return created != nullptr && created->name == vrf;
  };
  const bool is_visible = known != nullptr && caller.may_see(known->id);
  if (!is_visible && std::ranges::none_of(plan.rows, creates_it)) return false;
  if (is_visible && known->id == ipam::vrf_default) return true;
  const std::string name = is_visible ? known->name : vrf;
  const auto fill = [&name](auto& row) {
    if constexpr (requires { row.vrf; })
      if (row.vrf.empty()) row.vrf = name;
  };
  for (transfer::Row& row : plan.rows) std::visit(fill, row.object);
  // Arrange the rows again. Assigning the default VRF may have put a range into the same VRF as
  // further networks.
  transfer::arrange(plan.rows);
  return true;
}

void withhold_rows_with_secrets(ImportPlan& plan, const ipam::StateMachine& state) {
  const auto complaint_of = [&state](const transfer::Row& row) -> std::optional<std::string> {
    auto complaint = find_new_secret(import_command_of(row.object), state);
    if (complaint || row.column_values.empty()) return complaint;
    transfer::Object with_columns = row.object;
    const auto replace = [&row]([[maybe_unused]] auto& object) {
      if constexpr (requires { object.metadata; }) object.metadata = row.column_values;
    };
    std::visit(replace, with_columns);
    return find_new_secret(import_command_of(with_columns), state);
  };
  std::erase_if(plan.rows, [&](const transfer::Row& row) {
    const auto complaint = complaint_of(row);
    if (complaint) plan.not_allowed.push_back(refused_row(row, Problem::invalid_field, *complaint));
    return complaint.has_value();
  });
}

void withhold_catalog_rows(ImportPlan& plan, const Caller& caller, ipam::OnConflict on_conflict) {
  if (caller.may_change_catalog()) return;
  // The state machine then refuses only the rows that would change something.
  const bool is_compared = !caller.is_limited() && on_conflict != ipam::OnConflict::fail;
  std::erase_if(plan.rows, [&](const transfer::Row& row) {
    if (!transfer::is_catalog_row(row.object)) return false;
    // Drop a label row without an error if it only carries a slug from a network row. An error
    // would prevent the import of that network.
    const auto* const label = std::get_if<LabelRow>(&row.object);
    const bool is_only_slug = label != nullptr && label->is_implied &&
                              label->description.empty() && label->metadata.empty();
    if (is_compared && !is_only_slug) return false;
    if (!is_only_slug)
      plan.not_allowed.push_back(
          refused_row(row, Problem::forbidden,
                      caller.has_grants
                          ? "importing a VLAN or a label requires the role editor for the whole "
                            "address plan"
                          : "a token that is limited to VRFs is not allowed to import VLANs or "
                            "labels. Import this row with a token for all VRFs"));
    return true;
  });
}

void settle_implied_catalog_rows(ImportPlan& plan, const ipam::StateMachine& state,
                                 ipam::OnConflict on_conflict) {
  std::set<std::string> titles;
  std::set<std::pair<ipam::LabelKind, std::string>> slugs;
  transfer::Findings duplicates(0);
  const auto is_redundant = [&](const auto& row) {
    const bool is_first = titles.insert(row_title(row)).second;
    if (!row.is_implied) return false;
    if (!is_first) duplicates.ignore("duplicate of " + row_title(row));
    return !is_first || (on_conflict == ipam::OnConflict::fail && explicit_record(state, row));
  };
  std::erase_if(plan.rows, [&](const transfer::Row& row) {
    if (const auto* vlan = std::get_if<VlanRow>(&row.object)) return is_redundant(*vlan);
    const auto* const label = std::get_if<LabelRow>(&row.object);
    if (label == nullptr || !is_redundant(*label)) return false;
    const std::uint64_t id = row.netbox_id ? row.netbox_id->number : 0;
    const auto held = explicit_record(state, *label);
    if (held && id != 0 && held->id_in_netbox_api() != id)
      plan.warnings.push_back(
          {row.position,
           fmt::format("{} already has the ID {} here: update the clients that use its NetBox ID "
                       "{}", row_title(*label), held->id_in_netbox_api(), id),
           row.source});
    return !held || !ipam::is_completed_by(*held, *label, id);
  });
  for (transfer::Row& row : plan.rows) {
    auto* const label = std::get_if<LabelRow>(&row.object);
    if (label == nullptr || label->slug.empty()) continue;
    const auto holder = state.catalog().labels().find_slug(label->kind, label->slug);
    const bool is_taken =
        !slugs.emplace(label->kind, label->slug).second || (holder && holder->name != label->name);
    if (!is_taken || !label->is_implied) continue;
    duplicates.ignore("duplicate slug of " + row_title(*label));
    label->slug.clear();
  }
  for (transfer::Ignored& one : duplicates.ignored()) plan.ignored.push_back(std::move(one));
}

void drop_known(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  const auto is_implied = [](const transfer::Row& row) {
    const auto* network = std::get_if<NetworkRow>(&row.object);
    return network != nullptr && network->is_implied;
  };
  if (std::ranges::none_of(plan.rows, is_implied)) return;
  share_implied_gateways(plan);
  decltype(plan.implied) made;
  Routers routers;
  const auto key_of = [](const NetworkRow& row) { return std::pair(row.vrf, row.prefix); };
  for (const transfer::Row& row : plan.rows)
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      if (!network->is_implied) made.insert(key_of(*network));
  std::erase_if(plan.rows, [&](const transfer::Row& row) {
    if (!is_implied(row)) return false;
    const auto* network = &std::get<NetworkRow>(row.object);
    if (!made.insert(key_of(*network)).second) return true;
    const ipam::Vrf* const vrf = visible_vrf(state, caller, network->vrf);
    if (vrf == nullptr) return false;
    // The reader made up this network only to hold its first address.
    if (row.hints.derives("cidr"))
      return state.network_of(network->prefix.base, vrf->id) != nullptr;
    const ipam::Network* const existing = state.network(network->prefix, vrf->id);
    if (existing == nullptr) return false;
    plan.implied.emplace(network->vrf, network->prefix);
    NetworkRow unapplied = *network;
    const std::optional<ipam::Address>& router = network->gateway;
    if (router && network->prefix.contains(*router) && existing->gateway() != router &&
        !state.allocation_of(*router, vrf->id) &&
        state.reservation_of(*router, vrf->id) == nullptr) {
      routers.emplace(std::pair(network->vrf, *router), row);
      unapplied.gateway.reset();  // It has its own warning.
    }
    warn_of_unapplied_values(plan, row, unapplied, *existing);
    return true;
  });
  reserve_routers(plan, std::move(routers));
}

void drop_dynamic_names(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  const std::size_t count = std::erase_if(plan.rows, [&](const transfer::Row& row) {
    const auto* const host = std::get_if<AllocationRow>(&row.object);
    if (host == nullptr || !row.hints.is_dynamic) return false;
    const ipam::Vrf* const vrf = visible_vrf(state, caller, host->vrf);
    const auto* const range = vrf ? state.reservation_of(host->first, vrf->id) : nullptr;
    return range != nullptr && ipam::is_dhcp_pool(*range) && host->last <= range->last;
  });
  if (count > 0) plan.ignored.push_back({"$GENERATE or DHCID name in a DHCP pool", count});
}

void add_missing_vrfs(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  if (!caller.may_change_catalog()) return;
  std::set<std::string> there = {std::string(ipam::vrf_default_name), ""};
  for (const transfer::Row& row : plan.rows)
    if (const auto* vrf = std::get_if<VrfRow>(&row.object)) there.insert(vrf->name);
  std::vector<transfer::Row> missing;
  for (const transfer::Row& row : plan.rows) {
    const std::string name = vrf_named_by(row.object);
    if (there.insert(name).second && state.vrf(import_vrf_of(name)) == nullptr)
      missing.push_back({row.position, VrfRow{name, {}}, {}, row.source});
  }
  plan.rows.insert(plan.rows.begin(), std::make_move_iterator(missing.begin()),
                   std::make_move_iterator(missing.end()));
}

void refuse_strays(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  const auto names_network = [](const transfer::Row& row) {
    const auto* allocation = std::get_if<AllocationRow>(&row.object);
    return allocation != nullptr && allocation->has_network;
  };
  if (std::ranges::none_of(plan.rows, names_network)) return;
  std::set<std::pair<std::string, std::string>> made;
  std::set<ipam::NetworkId> narrower;
  for (const transfer::Row& row : plan.rows)
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      made.emplace(network->vrf, ipam::to_string(network->prefix));
  // A row that has the network's own length shows that the other rows ask for no new size.
  std::set<ipam::Prefix> confirmed;
  for (const transfer::Row& row : plan.rows)
    if (names_network(row)) confirmed.insert(std::get<AllocationRow>(row.object).network);
  std::erase_if(plan.rows, [&](const transfer::Row& row) {
    if (!names_network(row)) return false;
    const auto* allocation = &std::get<AllocationRow>(row.object);
    const std::string named = ipam::to_string(allocation->network);
    if (made.contains({allocation->vrf, named})) return false;
    const ipam::Vrf* const vrf = visible_vrf(state, caller, allocation->vrf);
    if (vrf == nullptr && caller.is_limited()) return false;
    // A smaller network than the row names is accepted, because the named network may have been
    // split since the file was written.
    const ipam::Network* const network =
        vrf ? state.network_of(allocation->first, vrf->id) : nullptr;
    if (network != nullptr && network->prefix.length >= allocation->network.length) {
      if (!confirmed.contains(network->prefix) && allocation->revision.empty() &&
          state.network(allocation->network, vrf->id) == nullptr &&
          narrower.insert(network->id).second)
        warn_of_unapplied_length(plan, row, allocation->network, *network);
      return false;
    }
    plan.refused.push_back(refused_row(
        row, Problem::network_not_found,
         fmt::format("network not found: {}. The row for address {} refers to this network. Create "
                     "the network first, or add a row for it to the file",
                     named, ipam::to_string(allocation->first))));
    return true;
  });
}

void apply_stated_statuses(ImportPlan& plan, const ipam::StateMachine& state,
                           const Caller& caller) {
  for (transfer::Row& row : plan.rows) {
    const std::string& word = row.hints.stated_status;
    if (word.empty() || !check_text("status", word, ipam::metadata_value_bytes_max)) continue;
    const ipam::Vrf* const vrf = visible_vrf(state, caller, vrf_named_by(row.object));
    const auto apply = [&](ipam::ObjectKind kind, bool has_status, ipam::Metadata& metadata) {
      const ipam::CustomField* const field = state.catalog().custom_field(kind, "status");
      if (has_status || (field != nullptr && ipam::normalized_value(*field, word)))
        metadata.emplace("status", word);
    };
    if (auto* const host = std::get_if<AllocationRow>(&row.object)) {
      const auto held = vrf ? state.allocation_of(host->first, vrf->id) : std::nullopt;
      apply(ipam::ObjectKind::allocation, held && ipam::metadata_of(*held).contains("status"),
            host->metadata);
    } else if (auto* const range = std::get_if<ReservationRow>(&row.object)) {
      const auto* const held = vrf ? reservation_under(state, *range, vrf->id) : nullptr;
      apply(ipam::ObjectKind::reservation, held != nullptr && held->metadata.contains("status"),
            range->metadata);
    }
  }
}

void keep_existing_values(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  for (transfer::Row& row : plan.rows) {
    const ipam::FieldNames& derived = row.hints.derived;
    if (derived.empty()) continue;
    for (const std::string& name : std::visit(KeepValues{state, caller, derived}, row.object))
      std::erase(row.resets, name);
  }
}

void keep_existing_tags(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  const auto add = [](const auto* held, std::vector<std::string>& tags) {
    if (held != nullptr) tags = ipam::with_added_tags(held->tags, tags);
  };
  for (transfer::Row& row : plan.rows) {
    if (!row.hints.adds_tags()) continue;
    const ipam::Vrf* const vrf = visible_vrf(state, caller, vrf_named_by(row.object));
    if (vrf == nullptr) continue;
    if (auto* const network = std::get_if<NetworkRow>(&row.object))
      add(state.network(network->prefix, vrf->id), network->tags);
    if (auto* const range = std::get_if<ReservationRow>(&row.object))
      add(reservation_under(state, *range, vrf->id), range->tags);
  }
}

std::vector<ipam::RowTerms> terms_of(const ImportPlan& plan) {
  std::vector<ipam::RowTerms> terms;
  terms.reserve(plan.rows.size());
  for (const transfer::Row& row : plan.rows) {
    terms.push_back(import_terms_of(row));
    if (const auto revision = transfer::revision_in(row.object); !revision.empty()) {
      terms.back().is_generated = true;
      terms.back().stamp = ipam::parse_export_stamp(revision);
    }
    if (const auto* const network = std::get_if<NetworkRow>(&row.object))
      terms.back().is_status_stated = network->status == "active";
    terms.back().netbox_id = row.netbox_id;
    if (row.netbox_id)
      terms.back().highest_netbox_id = plan.highest_netbox_ids.at(row.object.index());
    if (!terms.back().network) terms.back().network = implied_network_of(plan, row.object);
  }
  if (std::count(terms.begin(), terms.end(), ipam::RowTerms()) == std::ssize(terms)) terms.clear();
  return terms;
}

ipam::Import command_of(const ImportPlan& plan, ipam::OnConflict on_conflict,
                        std::vector<ipam::RowTerms> terms) {
  ipam::Import import{{}, on_conflict, std::move(terms)};
  import.rows.reserve(plan.rows.size());
  for (const transfer::Row& row : plan.rows) {
    import.rows.push_back({import_command_of(row.object), {}});
    auto* const network = std::get_if<ipam::CreateNetwork>(&import.rows.back().body);
    if (network == nullptr || !row.hints.is_only_prefix) continue;
    ipam::NetworkExtras extras = network->extras.value_or_default();
    extras.is_only_prefix = true;
    network->extras.set(std::move(extras));
  }
  return import;
}

std::vector<ImportChange> changes_of(const ImportPlan& plan, const ipam::StateMachine& state,
                                     const Caller& caller, ipam::OnConflict on_conflict,
                                     const std::vector<ipam::RowTerms>& terms) {
  const ipam::RowTerms none;
  std::vector<ImportChange> changes;
  changes.reserve(plan.rows.size());
  PreviewNormalizer normalizer(state);
  for (const transfer::Row& row : plan.rows) {
    const ipam::RowTerms& of_row = terms.empty() ? none : terms[changes.size()];
    ImportChange change{row.position, object_title(row.object), "create", {}, row.source};
    change.noun = std::visit([](const auto& one) { return row_noun(one); }, row.object);
    const bool exists =
        std::visit(Describe{state, caller, of_row, change, on_conflict}, row.object);
    normalizer.apply(row.object, change.fields);
    // A field gains kinds and choices in every mode.
    const bool updates =
        on_conflict == ipam::OnConflict::update || std::holds_alternative<FieldRow>(row.object);
    if (exists) change.action = updates && !change.fields.empty() ? "update" : "keep";
    changes.push_back(std::move(change));
  }
  return changes;
}

}  // namespace api
