#include "ipam/rules/imports/cells.hpp"

#include <string_view>
#include <utility>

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
      add_text("metadata." + key, value.empty() ? std::string("(empty)") : value);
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
  if (host == nullptr || wanted == nullptr) return terms.derived;
  return kept_fields(*host, wanted->options->metadata, terms.derived);
}

}  // namespace

Cells cells_of(const PlanObject& object) {
  CellReader reader;
  std::visit(reader, object);
  return std::move(reader.cells);
}

std::string cell_in(const Cells& cells, const std::string& name) {
  const auto found = cells.find(name);
  return found != cells.end() ? found->second : std::string();
}

std::vector<CellDifference> differing_cells(const PlanObject& held, const CommandBody& row,
                                            const RowTerms& terms) {
  const Cells before = cells_of(held);
  CellReader wanted;
  std::visit(wanted, row);
  for (const auto& [name, value] : before)
    if (has_field(terms.resets, name) ||
        (name.starts_with("metadata.") && has_field(terms.resets, "metadata")))
      wanted.cells.try_emplace(name);
  const FieldNames kept = cells_kept_by(held, row, terms);
  std::vector<CellDifference> differences;
  for (const auto& [name, value] : wanted.cells)
    if (std::string old = cell_in(before, name); old != value && !has_field(kept, name))
      differences.push_back({name, std::move(old), value});
  return differences;
}

}  // namespace ipam
