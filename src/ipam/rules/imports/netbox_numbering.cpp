#include "ipam/rules/imports/netbox_numbering.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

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

// Returns whether the NetBox API shows an object for this ID.
bool is_netbox_id_in_use(const AddressPlan& plan, ObjectKind kind, const NetboxId& id) {
  if (id.number > netbox_id_max) return false;
  if (kind == ObjectKind::vrf && id.number == vrf_default.value())
    return !is_netbox_vrf_1_retired(plan);
  if (!id.is_aggregate) return plan.find({kind, id.number}).has_value();
  const NetworkState* const state = plan.network(NetworkId(id.number));
  return state != nullptr && state->network.vrf == vrf_default &&
         state->network.status() == NetworkStatus::container &&
         plan.parent_of(vrf_default, state->network.prefix) == nullptr;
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
    const std::uint64_t wanted = id_of(row).wanted();
    const bool keeps_id =
        kind == kind_created_by(command_.rows[row].body) && wanted >= sequence.next;
    sequence.offered =
        keeps_id ? wanted : std::max(sequence.next, first_spare_id(kind, sequence.highest));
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
  const AddressPlan& plan = decision_.plan;
  for (std::size_t row = 0; row < command_.rows.size(); ++row) {
    const NetboxId id = id_of(row);
    const CommandBody& body = command_.rows[row].body;
    const ObjectId now{kind_created_by(body), object_of(plan, body)};
    if (id.number == 0 || now.number == 0 || now.number == id.number) continue;
    const bool is_in_use = is_netbox_id_in_use(plan, now.kind, id);
    if (!is_in_use && (id.is_aggregate || now.number < sequences_.at(now.kind).first)) continue;
    Example& example = examples[{now.kind, is_in_use}];
    if (example.count++ > 0) continue;
    const auto other = is_in_use ? plan.find({now.kind, id.number}) : std::nullopt;
    example.warning = {
        static_cast<std::uint32_t>(row),
        fmt::format("{} has the ID {} here, and its NetBox ID {} names {}: update the clients that "
                    "use the old ID",
                    display_name(plan.find(now).value()), now.number, id.number,
                    other ? "another object, " + display_name(*other) : "nothing")};
  }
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

}  // namespace ipam
