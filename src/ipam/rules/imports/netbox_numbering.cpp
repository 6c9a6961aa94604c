#include "ipam/rules/imports/netbox_numbering.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"

namespace ipam {
namespace {

ObjectKind kind_created_by(const CommandBody& row) {
  if (std::holds_alternative<Allocate>(row)) return ObjectKind::allocation;
  if (std::holds_alternative<CreateNetwork>(row)) return ObjectKind::network;
  if (std::holds_alternative<CreateReservation>(row)) return ObjectKind::reservation;
  if (std::holds_alternative<CreateVlan>(row)) return ObjectKind::vlan;
  if (std::holds_alternative<CreateCustomField>(row)) return ObjectKind::custom_field;
  return std::holds_alternative<CreateVrf>(row) ? ObjectKind::vrf : ObjectKind::label;
}

std::uint64_t first_spare_id(ObjectKind kind, std::uint64_t highest) {
  // A command may be only the first batch of a file, and millions of addresses are plausible.
  const std::uint64_t step = spare_ids_step * (kind == ObjectKind::allocation ? 100 : 1);
  return (2 * highest / step + 1) * step;
}

// Returns what the NetBox API shows for this ID in the list to which `object` belongs.
std::optional<PlanObject> holder_of_netbox_id(const AddressPlan& plan, const PlanObject& object,
                                              const NetboxId& id) {
  if (id.number > netbox_id_max) return std::nullopt;
  if (const auto* const label = std::get_if<Label>(&object)) {
    const auto holder = plan.catalog().labels().find_in_netbox_api(label->kind, id.number);
    return holder ? std::optional(PlanObject(*holder)) : std::nullopt;
  }
  const ObjectKind kind = object_id_of(object).kind;
  if (kind == ObjectKind::vrf && id.number == vrf_default.value()) {
    if (is_netbox_vrf_1_retired(plan)) return std::nullopt;
  } else if (id.is_aggregate) {
    const NetworkState* const state = plan.network(NetworkId(id.number));
    if (state == nullptr || !is_netbox_aggregate(state->network, plan.context(state->network)))
      return std::nullopt;
    return PlanObject(state->network);
  }
  return plan.find({kind, id.number});
}

}  // namespace

NetboxNumbering::NetboxNumbering(Decision& decision, const Import& command)
    : decision_(decision), command_(command) {
  const auto has_id = [](const RowTerms& terms) { return terms.netbox_id.has_value(); };
  if (std::ranges::none_of(command.terms, has_id)) return;
  PlanKinds::for_each([&]<class Record>() {
    std::uint64_t& counter = decision.counters.*id_counter<IdOfRecord<Record>>;
    sequences_[object_kind<Record>()] = {&counter, counter, counter, counter, 0};
  });
  for (std::size_t row = 0; row < command.rows.size(); ++row) {
    std::uint64_t& highest = sequences_.at(kind_created_by(command.rows[row].body)).highest;
    highest = std::max({highest, id_of(row).wanted(),
                        std::min(command.terms[row].highest_netbox_id, netbox_id_max)});
  }
}

NetboxId NetboxNumbering::id_of(std::size_t row) const {
  return command_.terms[row].netbox_id.value_or(NetboxId());
}

std::vector<std::size_t> NetboxNumbering::order() const {
  std::vector<std::size_t> rows(command_.rows.size());
  std::iota(rows.begin(), rows.end(), std::size_t{0});
  // A row changes places only with rows of its kind, so that dependencies still come first.
  for (const auto& [kind, sequence] : sequences_) {
    std::vector<std::size_t> places, others;
    std::map<std::uint64_t, std::size_t> by_id;
    for (std::size_t row = 0; row < rows.size(); ++row) {
      if (kind_created_by(command_.rows[row].body) != kind) continue;
      places.push_back(row);
      const std::uint64_t wanted = id_of(row).wanted();
      if (wanted < sequence.first || !by_id.emplace(wanted, row).second) others.push_back(row);
    }
    auto place = places.begin();
    for (const auto& entry : by_id) rows[*place++] = entry.second;
    for (const std::size_t row : others) rows[*place++] = row;
  }
  return rows;
}

void NetboxNumbering::note_used_ids() {
  for (auto& [kind, sequence] : sequences_)
    if (*sequence.counter != sequence.offered) sequence.next = *sequence.counter;
}

void NetboxNumbering::begin_row(std::size_t row) {
  note_used_ids();
  for (auto& [kind, sequence] : sequences_) {
    if (kind == ObjectKind::custom_field) continue;  // The NetBox API does not show these ids.
    std::uint64_t wanted =
        kind == kind_created_by(command_.rows[row].body) ? id_of(row).wanted() : 0;
    if (kind == ObjectKind::label && decision_.rules.labels_keep_netbox_ids)
      decision_.netbox_id_of_label = std::exchange(wanted, 0);
    sequence.offered = wanted >= sequence.next
                           ? wanted
                           : std::max(sequence.next, first_spare_id(kind, sequence.highest));
    *sequence.counter = sequence.offered;
  }
}

void NetboxNumbering::finish(ImportReport& report, ObjectOf* object_of) {
  if (sequences_.empty()) return;
  decision_.finish_operation();
  note_used_ids();
  for (auto& [kind, sequence] : sequences_)
    *sequence.counter = std::max(sequence.next, sequence.highest + 1);
  warn(report, object_of);
}

void NetboxNumbering::warn(ImportReport& report, ObjectOf* object_of) const {
  struct Example {
    RowWarning warning = {};
    std::size_t count = 0;
  };
  std::map<std::pair<ObjectKind, bool>, Example> examples;
  const bool names_all = decision_.rules.labels_keep_netbox_ids;
  for (std::size_t row = 0; row < command_.rows.size(); ++row) {
    const NetboxId id = id_of(row);
    const auto object = object_of(decision_.plan, command_.rows[row].body);
    if (id.number == 0 || !object) continue;
    ObjectId now = object_id_of(*object);
    if (const auto* const label = std::get_if<Label>(&*object)) {
      if (!names_all) continue;
      now.number = label->id_in_netbox_api();
    }
    if (now.number == id.number) continue;
    const auto other = holder_of_netbox_id(decision_.plan, *object, id);
    RowWarning warning{
        static_cast<std::uint32_t>(row),
        fmt::format("{} has the ID {} here, and its NetBox ID {} names {}: update the clients that "
                    "use the old ID",
                    display_name(*object), now.number, id.number,
                    other ? "another object, " + display_name(*other) : "nothing")};
    if (names_all) {
      report.warnings.push_back(std::move(warning));
    } else if (other || (!id.is_aggregate && now.number >= sequences_.at(now.kind).first)) {
      Example& example = examples[{now.kind, other.has_value()}];
      if (example.count++ == 0) example.warning = std::move(warning);
    }
  }
  if (names_all && !warn_of_unnumbered_labels(report, object_of)) return;
  for (auto& [key, example] : examples) {
    if (example.count > 1)
      example.warning.detail += fmt::format(". This applies to {} rows", example.count);
    report.warnings.push_back(std::move(example.warning));
  }
  const Sequence& labels = sequences_.at(ObjectKind::label);
  if (labels.first > 1 && labels.first < spare_ids_step && labels.next > labels.first)
    report.warnings.push_back(
        {0, fmt::format("labels existed before this import, so a NetBox ID below {} may name "
                        "another site, tenant, role, VLAN group or tag: update the clients that "
                        "use these IDs",
                        labels.first)});
}

// A CSV export names its labels without their IDs.
bool NetboxNumbering::warn_of_unnumbered_labels(ImportReport& report, ObjectOf* object_of) const {
  std::set<std::uint64_t> numbered;
  for (std::size_t row = 0; row < command_.rows.size(); ++row)
    if (id_of(row).number != 0 && std::holds_alternative<CreateLabel>(command_.rows[row].body))
      if (const auto label = object_of(decision_.plan, command_.rows[row].body))
        numbered.insert(object_id_of(*label).number);
  const LabelTable& labels = decision_.plan.catalog().labels();
  std::string names;
  labels.visit(LabelId(sequences_.at(ObjectKind::label).first), [&](const Label& label) {
    // The import itself adds the tag of pools, and a group that links a prefix to a site's VLAN.
    const bool is_ours =
        (label.kind == LabelKind::tag && label.name == dhcp_pool_tag) ||
        (label.kind == LabelKind::vlan_group && labels.find_name(LabelKind::site, label.name));
    if (!is_ours && !numbered.contains(label.id.value()))
      names += (names.empty() ? "" : ", ") + display_name(label);
    return true;
  });
  if (!names.empty())
    report.warnings.push_back(
        {0, "these labels get new IDs, because the file lacks those of NetBox: " + names});
  return !names.empty();
}

}  // namespace ipam
