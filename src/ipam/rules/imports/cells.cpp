#include "ipam/rules/imports/cells.hpp"

#include <fmt/format.h>

#include <string_view>
#include <utility>

#include "base/ascii.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/imports/derived_fields.hpp"

namespace ipam {
namespace {

// Reads objects and rows alike, because their members have the same names.
struct CellReader {
  Cells cells;

  void add_text(std::string_view name, std::string_view value) {
    if (!value.empty()) cells.emplace(name, value);
  }
  void add_number(std::string_view name, std::uint32_t value) {
    if (value != 0) add_text(name, std::to_string(value));
  }
  void add_tags(const std::vector<std::string>& tags) {
    for (const std::string& tag : tags) {
      std::string& cell = cells["tags"];
      if (!cell.empty()) cell += ',';
      for (const char c : tag) cell.append(c == ',' || c == '\\' ? "\\" : "") += c;
    }
  }
  void add_metadata(const Metadata& metadata) {
    for (const auto& [key, value] : metadata)
      add_text("metadata." + key, value.empty() ? std::string(empty_entry_cell) : value);
  }
  void add_host(const auto& host, const AllocationExtras& extras, std::optional<TimeMs> end) {
    add_text("hostname", host.hostname);
    add_text("description", host.description);
    add_tags(host.tags);
    add_metadata(extras.metadata);
    for (const Attribute& one : attributes) add_text(one.name, extras.*one.member);
    if (end) add_text("expires_at", to_rfc3339(*end));
  }
  void add_network(const auto& network) {
    const NetworkExtras extras = network.extras.value_or_default();
    add_text("description", network.description);
    add_tags(network.tags);
    add_metadata(extras.metadata);
    if (extras.status != NetworkStatus::active) add_text("status", to_string(extras.status));
    if (extras.strategy != Strategy::first) add_text("strategy", to_string(extras.strategy));
    if (extras.gateway) add_text("gateway", to_string(*extras.gateway));
    add_number("quarantine_seconds", network.quarantine_seconds);
    add_number("threshold_percent", extras.threshold_percent);
    if (extras.is_pool) add_text("pool", "true");
    add_text("comments", extras.comments);
  }

  template <class One>
  void operator()([[maybe_unused]] const One& one) {
    if constexpr (base::OneOf<One, Allocation>) {
      add_host(one, one.extras.value_or_default(), one.expires_at);
    } else if constexpr (base::OneOf<One, Allocate>) {
      add_host(one, *one.options, one.options->expires_at);
    } else if constexpr (base::OneOf<One, Network, CreateNetwork>) {
      add_network(one);
    } else if constexpr (base::OneOf<One, Reservation, CreateReservation>) {
      add_text("start", to_string(one.first));
      add_text("end", to_string(one.last));
      add_text("reason", one.reason);
      add_tags(one.tags);
      add_metadata(one.metadata);
    } else if constexpr (base::OneOf<One, Vlan, CreateVlan>) {
      add_text("name", one.name);
      if (one.status != VlanStatus::active) add_text("status", to_string(one.status));
      add_text("description", one.description);
      add_tags(one.tags);
      add_metadata(one.metadata);
    } else if constexpr (base::OneOf<One, Label, CreateLabel>) {
      add_text("slug", one.slug);
      add_text("description", one.description);
      add_metadata(one.metadata);
    } else if constexpr (base::OneOf<One, Vrf, CreateVrf>) {
      add_text("description", one.description);
    }
  }
};

FieldNames cells_kept_by(const PlanObject& held, const CommandBody& row, const RowTerms& terms) {
  const auto* const host = std::get_if<Allocation>(&held);
  const auto* const wanted = std::get_if<Allocate>(&row);
  if (host == nullptr || wanted == nullptr) return hints_of(terms).derived;
  return kept_fields(*host, wanted->options->metadata, hints_of(terms).derived);
}

}  // namespace

Cells cells_of(const PlanObject& object) {
  CellReader reader;
  std::visit(reader, object);
  return std::move(reader.cells);
}

Cells cells_of_row(const CommandBody& row) {
  CellReader reader;
  std::visit(reader, row);
  return std::move(reader.cells);
}

std::string cell_in(const Cells& cells, const std::string& name) {
  const auto found = cells.find(name);
  return found != cells.end() ? found->second : std::string();
}

std::vector<CellDifference> differing_cells(const PlanObject& held, const CommandBody& row,
                                            const RowTerms& terms) {
  const Cells before = cells_of(held);
  Cells wanted = cells_of_row(row);
  for (const auto& [name, value] : before)
    if (has_field(terms.resets, name) ||
        (name.starts_with("metadata.") && has_field(terms.resets, "metadata")))
      wanted.try_emplace(name);
  const FieldNames kept = cells_kept_by(held, row, terms);
  std::vector<CellDifference> differences;
  for (const auto& [name, value] : wanted)
    if (std::string old = cell_in(before, name); old != value && !has_field(kept, name))
      differences.push_back({name, std::move(old), value});
  return differences;
}

bool is_respelled(const Catalog& catalog, ObjectKind kind, const CellDifference& cell) {
  constexpr std::string_view of_entry = "metadata.";
  if (cell.held == cell.wanted) return true;
  if (!cell.name.starts_with(of_entry)) return false;
  const CustomField* const field = catalog.custom_field(kind, cell.name.substr(of_entry.size()));
  if (field == nullptr) return false;
  const std::optional<std::string> normal = normalized_value(*field, cell.held);
  return normal && normal == normalized_value(*field, cell.wanted);
}

bool is_same_holder(const CellDifference& cell) {
  if (cell.name != "metadata.mac") return base::equal_ignoring_case(cell.held, cell.wanted);
  return parse_mac(cell.held).value_or(cell.held) == parse_mac(cell.wanted).value_or(cell.wanted);
}

bool differs_only_by_domain(const CellDifference& cell) {
  const auto is_short_for = [](const std::string& name, const std::string& full) {
    return base::equal_ignoring_case(name, full.substr(0, full.find('.')));
  };
  return cell.name == "hostname" &&
         (is_short_for(cell.held, cell.wanted) || is_short_for(cell.wanted, cell.held));
}

bool replaces_holder(const CellDifference& cell) {
  if (cell.held.empty()) return false;
  return cell.name == "owner" ||
         ((cell.name == "hostname" || cell.name == "metadata.mac") && !is_same_holder(cell));
}

std::string subject_of_row(const CommandBody& row) {
  if (const auto* const network = std::get_if<CreateNetwork>(&row))
    return "the network " + to_string(network->prefix);
  if (const auto* const range = std::get_if<CreateReservation>(&row))
    return "the reservation " + held_range(range->first, range->last);
  if (const auto* const vlan = std::get_if<CreateVlan>(&row))
    return fmt::format("the VLAN {}", vlan->vid);
  if (const auto* const vrf = std::get_if<CreateVrf>(&row)) return "the VRF " + vrf->name;
  if (const auto* const label = std::get_if<CreateLabel>(&row))
    return fmt::format("the {} {}", noun_of(label->kind), label->name);
  const auto* const host = std::get_if<Allocate>(&row);
  const auto ip = host != nullptr && host->options ? host->options->ip : std::nullopt;
  return ip ? "the allocation of " + to_string(*ip) : "the object";
}

std::string shown_cell(const std::string& value) {
  constexpr std::size_t shown_bytes_max = 256;
  if (value.empty()) return "the default";
  return value.size() > shown_bytes_max ? "a long text" : fmt::format("{:?}", value);
}

std::string kept_cell_text(const CommandBody& row, const CellDifference& cell) {
  return fmt::format("{} of {} stays {} instead of {}", cell.name, subject_of_row(row),
                     shown_cell(cell.held), shown_cell(cell.wanted));
}

}  // namespace ipam
