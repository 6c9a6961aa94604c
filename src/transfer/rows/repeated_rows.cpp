#include "transfer/rows/repeated_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <type_traits>
#include <utility>

#include "base/assert.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/tag_lists.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {
namespace {

// Returns whether the metadata key must have a single value. ipam interprets these keys, so joining
// several values would change their meaning.
bool is_single_valued_key(std::string_view key) {
  return key.starts_with("dns.") || key.starts_with("dhcp.") ||
         is_one_of(key, {ipam::site_key, ipam::tenant_key, ipam::role_key, ipam::vlan_key,
                         ipam::vlan_group_key, ipam::vlan_name_key, ipam::mac_key, "section"});
}

// Returns whether two rows for one address describe the same host. They do if they have the same
// hostname, name or MAC address.
bool is_same_host(const AllocationRow& a, const AllocationRow& b) {
  const std::string* const mac = ipam::find_value(a.metadata, ipam::mac_key);
  return (!a.hostname.empty() && a.hostname == b.hostname) ||
         (!a.name.empty() && a.name == b.name) ||
         (mac != nullptr && ipam::find_value(b.metadata, ipam::mac_key) != nullptr);
}

// With these roles, NetBox has one record of an address for each interface that uses it.
bool is_shared_address(const Object& object) {
  const auto* const row = std::get_if<AllocationRow>(&object);
  const auto* const role = row ? ipam::find_value(row->metadata, ipam::role_key) : nullptr;
  return role != nullptr &&
         is_one_of(word_of(*role), {"anycast", "vip", "vrrp", "hsrp", "glbp", "carp"});
}

// Moves the texts of another interface into the row of a shared address, so that the two rows no
// longer contradict each other. Returns whether any text differed.
bool move_shared_texts(AllocationRow& row, AllocationRow& later, Findings& findings) {
  bool differs = false;
  const auto join = [&](std::string_view name, std::string& held, const std::string& value,
                        std::size_t bytes_max, std::string_view separator = ", ") {
    const std::string list = fmt::format("{0}{1}{0}", separator, held);
    if (value.empty() || list.contains(fmt::format("{0}{1}{0}", separator, value))) return;
    differs = true;
    if (held.empty())
      held = value;
    else if (held.size() + separator.size() + value.size() <= bytes_max)
      held.append(separator).append(value);
    else
      findings.ignore(fmt::format("{} of a shared address beyond {} bytes", name, bytes_max));
  };
  const auto join_entry = [&](const std::string& key, const std::string& value) {
    join(key, row.metadata[key], value, ipam::metadata_value_bytes_max,
         key == more_macs_key ? " " : ", ");
  };
  const auto keep_first = [&](const std::string& name, std::string& held,
                              const std::string& value) {
    if (held.empty()) held = value;
    if (!value.empty() && value != held)
      join_entry(name == ipam::mac_key ? std::string(more_macs_key) : "other_" + name, value);
  };
  keep_first("hostname", row.hostname, std::exchange(later.hostname, {}));
  keep_first("name", row.name, std::exchange(later.name, {}));
  keep_first("owner", row.owner, std::exchange(later.owner, {}));
  join("description", row.description, std::exchange(later.description, {}),
       ipam::description_bytes_max);
  join("comments", row.comments, std::exchange(later.comments, {}), ipam::comments_bytes_max, "\n");
  for (const auto& [key, value] : std::exchange(later.metadata, {})) {
    if (is_single_valued_key(key) || is_one_of(key, {"status", "prefix_length"}))
      keep_first(key, row.metadata[key], value);
    else
      join_entry(key, value);
  }
  return differs;
}

// An address from NetBox is active if it has no status, and a duplicate must not fill that in.
// Returns the status that was removed from the other row, if any.
std::string keep_address_active(Object& first, Object& later) {
  auto* const a = std::get_if<AllocationRow>(&first);
  auto* const b = std::get_if<AllocationRow>(&later);
  if (a == nullptr || b == nullptr) return {};
  if (a->metadata.contains("status") == b->metadata.contains("status")) return {};
  ipam::Metadata& metadata = a->metadata.contains("status") ? a->metadata : b->metadata;
  std::string status = metadata["status"];
  metadata.erase("status");
  return status;
}

// A site that one row of a host states replaces the site that the other row takes from its
// Location. Returns true in that case.
bool prefer_stated_site(const Row& first, const Row& second, Object& combined, Object& later) {
  auto* const a = std::get_if<AllocationRow>(&combined);
  auto* const b = std::get_if<AllocationRow>(&later);
  const bool is_first_derived = first.hints.derives(ipam::site_key);
  if (a == nullptr || is_first_derived == second.hints.derives(ipam::site_key)) return false;
  if (ipam::find_value((is_first_derived ? b : a)->metadata, ipam::site_key) == nullptr)
    return false;
  (is_first_derived ? a : b)->metadata.erase(std::string(ipam::site_key));
  return true;
}

// Merges the values of a later row into a copy of an earlier row for the same object.
class RowCombiner {
 public:
  explicit RowCombiner(bool joins_values) : joins_values_(joins_values) {}

  template <class AnyRow>
  void combine(AnyRow& row, const AnyRow& later) {
    if constexpr (std::is_same_v<AnyRow, AllocationRow>) combine_host(row, later);
    if constexpr (std::is_same_v<AnyRow, NetworkRow>) combine_network(row, later);
    if constexpr (requires { row.name; }) field("name", row.name, later.name);
    if constexpr (requires { row.description; })
      field("description", row.description, later.description);
    if constexpr (requires { row.reason; }) field("reason", row.reason, later.reason);
    if constexpr (requires { row.status; }) field("status", row.status, later.status);
    if constexpr (requires { row.slug; }) field("slug", row.slug, later.slug);
    if constexpr (requires { row.revision; })
      if (row.revision.empty()) row.revision = later.revision;
    if constexpr (requires { row.tags; })
      for (const std::string& tag : later.tags)
        if (!add_tag(row.tags, tag)) differ("set of tags");
    if constexpr (requires { row.metadata; }) combine_metadata(row.metadata, later.metadata);
  }

  void combine_columns(ipam::Metadata& values, const ipam::Metadata& later) {
    for (const auto& [key, value] : later)
      field(fmt::format("value of {:?}", key), values[key], value);
  }

  std::string difference;  // the first field in which the rows contradict each other
  // The first metadata key for which the values of both rows were joined.
  std::string joined_key;

 private:
  void differ(std::string_view name) {
    if (difference.empty()) difference = name;
  }

  template <class Value>
  void field(std::string_view name, Value& value, const Value& later) {
    if (value == Value())
      value = later;
    else if (later != Value() && later != value)
      differ(name);
  }

  void combine_host(AllocationRow& row, const AllocationRow& later) {
    joins_values_ = joins_values_ && is_same_host(row, later);
    field("hostname", row.hostname, later.hostname);
    for (const ipam::Attribute& one : ipam::attributes)
      field(one.name, row.*one.member, later.*one.member);
    // Different expiry times are a conflict, so that a lease cannot make a permanent allocation
    // expire.
    if (row.expires_at != later.expires_at) differ("expiry");
    if (!later.has_network) return;
    if (row.has_network && row.network != later.network) differ("network");
    row.network = later.network;
    row.has_network = true;
  }

  void combine_network(NetworkRow& row, const NetworkRow& later) {
    field("gateway", row.gateway, later.gateway);
    field("strategy", row.strategy, later.strategy);
    field("quarantine", row.quarantine_seconds, later.quarantine_seconds);
    field("threshold", row.threshold_percent, later.threshold_percent);
    field("pool setting", row.is_pool, later.is_pool);
    field("comment", row.comments, later.comments);
  }

  void combine_metadata(ipam::Metadata& metadata, const ipam::Metadata& later) {
    for (const auto& [key, value] : later) {
      std::string& held = metadata.emplace(key, value).first->second;
      if (held == value) continue;
      const bool fits = held.size() + value.size() + 2 <= ipam::metadata_value_bytes_max &&
                        held.size() <= ipam::description_bytes_max;
      if (!joins_values_ || is_single_valued_key(key) || !fits) {
        differ(fmt::format("value of {:?}", key));
        continue;
      }
      extend_list(held, ", ", value);
      if (joined_key.empty()) joined_key = key;
    }
    if (metadata.size() > ipam::metadata_entries_max) differ("set of metadata keys");
  }

  bool joins_values_;
};

struct RepeatedTitle {
  std::string operator()(const VrfRow& row) const { return fmt::format("VRF {:?}", row.name); }
  std::string operator()(const NetworkRow& row) const {
    return "network " + ipam::to_string(row.prefix);
  }
  std::string operator()(const AllocationRow& row) const {
    return "address " + range_text({row.first, row.last});
  }
  std::string operator()(const ReservationRow& row) const {
    return "range " + range_text({row.first, row.last});
  }
  std::string operator()(const VlanRow& row) const { return fmt::format("VLAN {}", row.vid); }
  std::string operator()(const LabelRow& row) const { return fmt::format("label {:?}", row.name); }
  std::string operator()(const FieldRow& row) const { return "field " + row.field.key; }
};

std::string repetition_text(const Row& first, const Row& later) {
  std::string text = fmt::format("{}{}{}", std::visit(RepeatedTitle(), first.object),
                                 earlier_row_mark, first.position);
  if (first.source == later.source) return text;
  return text +
         (first.source.empty() ? " of the main file" : fmt::format(" of {:?}", first.source));
}

void warn_at_row(const Row& row, std::string text, Findings& findings) {
  std::string source = findings.source();
  findings.set_source(row.source);
  findings.warn(row.position, std::move(text));
  findings.set_source(std::move(source));
}

bool is_implied_object(const Object& object) {
  const auto is_implied = [](const auto& row) {
    if constexpr (requires { row.is_implied; })
      return row.is_implied;
    else
      return false;
  };
  return std::visit(is_implied, object);
}

}  // namespace

struct RepeatedRows::KeyOf {
  std::size_t type;
  bool is_implied;

  Key operator()(const VrfRow& row) const { return {type, is_implied, row.name, {}, {}, 0}; }
  Key operator()(const NetworkRow& row) const {
    return {type, is_implied, row.vrf, row.prefix.base, row.prefix.last(), 0};
  }
  Key operator()(const VlanRow& row) const {
    return {type, is_implied, row.group, {}, {}, row.vid};
  }
  Key operator()(const LabelRow& row) const {
    return {type, is_implied, row.name, {}, {}, static_cast<std::size_t>(row.kind)};
  }
  Key operator()(const FieldRow& row) const { return {type, false, row.field.key, {}, {}, 0}; }
  Key operator()(const auto& row) const {
    return {type, is_implied, row.vrf, row.first, row.last, 0};
  }
};

std::optional<RepeatedRows::Conflict> RepeatedRows::add(Row&& row, bool is_from_table,
                                                        Findings& findings) {
  // The server drops such a reservation if another row has its address.
  if (row.hints.optional_address) {
    hold(std::move(row));
    return std::nullopt;
  }
  const bool is_implied = is_implied_object(row.object);
  // The hint saves the search if the file is sorted.
  const auto entry = first_rows_.try_emplace(
      first_rows_.end(), std::visit(KeyOf{row.object.index(), is_implied}, row.object),
      rows_.size());
  const bool is_new = entry->second == rows_.size();
  // Keep the first row for each object. Also keep every implied VLAN or label, which the file only
  // mentions, and every field, because the server resolves duplicates of those.
  if (is_new || (is_implied && is_catalog_row(row.object)) ||
      std::holds_alternative<FieldRow>(row.object)) {
    hold(std::move(row));
    return std::nullopt;
  }
  Row& first = rows_.at(entry->second);
  ASSERT(first.object.index() == row.object.index());
  Object combined = first.object;
  Object later = row.object;
  const std::string lost_status =
      first.netbox_id && row.netbox_id ? keep_address_active(combined, later) : "";
  const bool is_shared = is_shared_address(combined) && is_shared_address(later) &&
                         move_shared_texts(std::get<AllocationRow>(combined),
                                           std::get<AllocationRow>(later), findings);
  const bool has_stated_site = prefer_stated_site(first, row, combined, later);
  RowCombiner combiner(is_from_table);
  std::visit(
      [&](auto& held) {
        combiner.combine(held, std::get<std::decay_t<decltype(held)>>(later));
      },
      combined);
  ipam::Metadata column_values = first.column_values;
  combiner.combine_columns(column_values, row.column_values);
  if (!combiner.difference.empty()) {
    std::string text = fmt::format(
        "{}, with a different {}: correct one of the two rows{}", repetition_text(first, row),
        combiner.difference,
        std::holds_alternative<NetworkRow>(combined) ? ", or put them into separate VRFs" : "");
    if (is_from_table && combiner.difference == "hostname") {
      const std::string& a = std::get<AllocationRow>(combined).hostname;
      const std::string& b = std::get<AllocationRow>(later).hostname;
      // A list of devices has short names, and a table of their DNS records has qualified ones.
      if (const bool is_short = !a.contains('.'); is_short != (!b.contains('.')))
        text += fmt::format(". If they are the same host, replace the name {:?} with {:?}",
                            is_short ? a : b, is_short ? b : a);
    }
    // A conflict between implied objects is only a warning. An object is implied if the file only
    // mentions it, such as a network in a table's title.
    if (refuses_conflicts_ && !is_implied) return Conflict{std::move(row), std::move(text)};
    warn_at_row(row, std::move(text), findings);
    hold(std::move(row));
    return std::nullopt;
  }
  if (!refuses_conflicts_ && row.object == first.object &&
      row.column_values == first.column_values && !is_implied) {
    hold(std::move(row));
    return std::nullopt;
  }
  if (is_shared)
    warn_at_row(row,
                "the rows of an address with a shared role, such as VRRP or anycast, are imported "
                "as one allocation with the values of all its interfaces",
                findings);
  if (!lost_status.empty())
    warn_at_row(row,
                fmt::format("{}, so it is imported once, as active and not as {:?}",
                            repetition_text(first, row), lost_status),
                findings);
  if (!combiner.joined_key.empty())
    warn_at_row(row,
                fmt::format("{}, so it is imported once, with both values of {:?}",
                            repetition_text(first, row), combiner.joined_key),
                findings);
  first.object = std::move(combined);
  first.column_values = std::move(column_values);
  if (first.netbox_id && row.netbox_id && first.netbox_id != row.netbox_id)
    if (const auto lost = std::min(first.netbox_id->wanted(), row.netbox_id->wanted()); lost != 0)
      lost_ids_.push_back({row.position,
                           fmt::format("{}, so its NetBox ID {} is not kept: update the clients "
                                       "that use it", repetition_text(first, row), lost),
                           row.source});
  // The higher ID stays, because the server then never gives the lower one to another object.
  if (row.netbox_id && (!first.netbox_id || first.netbox_id->wanted() < row.netbox_id->wanted()))
    first.netbox_id = row.netbox_id;
  // A field is cleared only if both rows leave it empty.
  std::erase_if(first.resets, [&row](const std::string& name) {
    return !std::ranges::contains(row.resets, name);
  });
  first.hints.merge(row.hints);
  if (has_stated_site) std::erase(first.hints.derived, ipam::site_key);
  if (!is_implied) findings.ignore("repeated row");
  return std::nullopt;
}

void RepeatedRows::warn_of_lost_ids(Findings& findings) {
  for (ReadError& warning : std::exchange(lost_ids_, {})) findings.add_warning(std::move(warning));
}

void RepeatedRows::hold(Row&& row) {
  const auto count_bytes = [this](const auto& object) {
    if constexpr (requires { object.comments; }) text_bytes_ += object.comments.size();
    if constexpr (requires { object.metadata; })
      for (const auto& [key, value] : object.metadata) text_bytes_ += key.size() + value.size();
  };
  std::visit(count_bytes, row.object);
  for (const auto& [key, value] : row.column_values) text_bytes_ += key.size() + value.size();
  rows_.push_back(std::move(row));
}

std::vector<Row> RepeatedRows::take_batch() {
  std::vector<Row> rows = take();
  rows_.reserve(rows.size());
  const auto is_shared = [](const Row& row) { return is_shared_address(row.object); };
  if (2 * std::ranges::count_if(rows, is_shared) > std::ssize(rows)) return rows;
  for (const Row& row : rows) {
    if (!is_shared(row)) continue;
    first_rows_.try_emplace(std::visit(KeyOf{row.object.index(), false}, row.object), rows_.size());
    hold(Row(row));
  }
  std::erase_if(rows, is_shared);
  return rows;
}

std::vector<Row> RepeatedRows::take() {
  first_rows_.clear();
  text_bytes_ = 0;
  return std::exchange(rows_, {});
}

}  // namespace transfer
