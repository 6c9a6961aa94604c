#include "cli/piped/columns.hpp"

#include <fmt/format.h>

#include "cli/common/table.hpp"

namespace cli::piped {
namespace {

Column optional_text(const char* title, const char* key) {
  return {.title = title, .text = field(key), .shrinks = true, .hidden_if_empty = true};
}

// A table leaves out the usual value, which CSV has in a column of its own.
Column unusual_value(const char* title, const char* key, const char* usual) {
  return {.title = title,
          .text = text_unless(key, usual),
          .shown = Shown::table_only,
          .hidden_if_empty = true};
}

Column observed_column() {
  return {.title = "Observed",
          .text = field("observed_ips"),
          .shown = Shown::table_only,
          .right_aligned = true,
          .hidden_if_empty = true};
}

Column message_column(Shown shown) {
  return {.title = "Message",
          .text = field("message"),
          .shown = shown,
          .shrinks = true,
          .hidden_if_empty = true};
}

std::string ipv4_used_text(const boost::json::object& totals) {
  const boost::json::value& percent = client::member(totals, "ipv4_used_percent");
  if (!percent.is_number() || text_of(totals, "ipv4_total") == "0") return "";
  return fmt::format("{:.1f}%", percent.to_number<double>());
}

std::string token_vrfs(const boost::json::object& token) { return named_vrfs(token); }

// Describes the changed fields, such as "hostname: web-1 -> web-2; tags: (none) -> prod".
std::string changes_text(const boost::json::object& item) {
  const boost::json::array changes = client::objects_of(client::member(item, "changes"));
  if (changes.empty()) return text_of(item, "details");
  const std::string action = text_of(item, "action");
  const bool is_new = action.ends_with("_created") || action == "ip_allocated";
  std::string text;
  for (const boost::json::value& value : changes) {
    const auto shown = [&](std::string_view key) {
      const std::string one = text_of(value, key);
      return one.empty() ? "(none)" : one;
    };
    text += fmt::format("{}{}: ", text.empty() ? "" : "; ", shown("field"));
    text += is_new                         ? shown("new")
            : action.ends_with("_deleted") ? shown("old")
                                           : shown("old") + " -> " + shown("new");
  }
  return text;
}

// A created or deleted network shows its description, which a list of all fields would cut off.
std::string address_changes_text(const boost::json::object& item) {
  const std::string action = text_of(item, "action");
  const std::string description = text_of(client::member(item, "network"), "description");
  const bool is_described = action == "network_created" || action == "network_deleted";
  return is_described && !description.empty() ? description : changes_text(item);
}

std::string inherited_or_empty(const boost::json::object& definition) {
  return text_of(definition, "inherited") == "true" ? "true" : "";
}

auto time_or_never(const char* key) {
  return [key](const boost::json::object& object) { return or_never(object, key); };
}

}  // namespace

std::vector<Column> allocation_columns() {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "IP", .text = address_text, .shown = Shown::table_only},
      {.title = "IP", .text = field("ip"), .shown = Shown::csv_only},
      {.title = "End IP", .text = field("end_ip"), .shown = Shown::csv_only},
      network_id_column(),
      {.title = "Hostname", .text = host_text, .shown = Shown::table_only, .shrinks = true},
      {.title = "Hostname", .text = field("hostname"), .shown = Shown::csv_only, .shrinks = true},
      {.title = "Status", .text = field("status")},
      {.title = "Expires", .text = field("expires_at"), .hidden_if_empty = true},
      optional_text("Description", "description"),
      {.title = "Tags", .text = field("tags"), .shown = Shown::csv_only},
      {.title = "Allocated", .text = field("allocated_at"), .shown = Shown::csv_only},
      {.title = "Released", .text = field("released_at"), .shown = Shown::csv_only},
      {.title = "Name", .text = field("name"), .shown = Shown::csv_only},
  };
}

std::vector<Column> address_list_columns() {
  const auto observed = [](const char* key) {
    return [key](const boost::json::object& allocation) {
      return text_of(client::member(allocation, "observation"), key);
    };
  };
  auto columns =
      with_replaced(allocation_columns(), {{.title = "Network", .text = field("network")}});
  columns.push_back({.title = "VRF", .text = field("vrf")});
  columns.push_back({.title = "Discovery", .text = observed("status"), .hidden_if_empty = true});
  columns.push_back({.title = "Last seen", .text = observed("last_seen"), .hidden_if_empty = true});
  return columns;
}

std::vector<Column> network_columns() {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "CIDR", .text = field("cidr")},
      {.title = "Description",
       .text = description_or_name,
       .shown = Shown::table_only,
       .shrinks = true},
      {.title = "Description",
       .text = field("description"),
       .shown = Shown::csv_only,
       .shrinks = true},
      {.title = "Tags", .text = field("tags"), .shrinks = true},
      unusual_value("VRF", "vrf", "default"),
      {.title = "VRF", .text = field("vrf"), .shown = Shown::csv_only},
      unusual_value("Status", "status", "active"),
      {.title = "Status", .text = field("status"), .shown = Shown::csv_only},
      {.title = "Created", .text = field("created_at")},
      {.title = "Updated", .text = field("updated_at"), .shown = Shown::csv_only},
  };
}

std::vector<Column> free_block_columns(bool in_64s) {
  const auto subnets = [](const auto& block) { return subnets_64_in(text_of(block, "cidr")); };
  std::vector<Column> columns = {{.title = "CIDR", .text = field("cidr")}};
  if (in_64s)
    columns.push_back(
        {.title = "/64s", .text = subnets, .right_aligned = true, .hidden_if_empty = true});
  return columns;
}

std::vector<Column> fullest_columns(Column full_by) {
  return {{.title = "ID", .text = field("network_id")},
          {.title = "CIDR", .text = field("cidr")},
          {.title = "VRF", .text = field("vrf")},
          {.title = "Utilization", .text = used_share, .right_aligned = true},
          {.title = "Available", .text = field("available_ips"), .right_aligned = true},
          observed_column(),
          {.title = "Growth per day",
           .text = field("growth_per_day"),
           .right_aligned = true,
           .hidden_if_empty = true},
          std::move(full_by),
          {.title = "Description",
           .text = description_or_name,
           .shrinks = true,
           .hidden_if_empty = true}};
}

std::vector<Column> site_network_columns() {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "CIDR", .text = field("cidr")},
      {.title = "VRF", .text = field("vrf"), .shrinks = true},
      metadata_column("VLAN"),
      {.title = "Utilization", .text = used_share, .right_aligned = true, .hidden_if_empty = true},
      unusual_value("Status", "status", "active"),
      {.title = "Status", .text = field("status"), .shown = Shown::csv_only},
      {.title = "Description",
       .text = description_or_name,
       .shown = Shown::table_only,
       .shrinks = true},
      {.title = "Description", .text = field("description"), .shown = Shown::csv_only},
      secondary(optional_text("Tags", "tags")),
      {.title = "Created", .text = field("created_at"), .shown = Shown::csv_only},
      {.title = "Updated", .text = field("updated_at"), .shown = Shown::csv_only}};
}

std::vector<Column> stats_columns(bool in_64s, bool with_observed) {
  const auto count = [in_64s](const char* key) {
    return [in_64s, key](const boost::json::object& stats) {
      const auto subnets = in_64s ? count_in_64s(stats, key) : std::nullopt;
      return subnets ? *subnets + " /64s" : text_of(stats, key);
    };
  };
  std::vector<Column> columns = {
      {.title = "Network", .text = field("cidr")},
      {.title = "Total IPs", .text = count("total_ips"), .right_aligned = true},
      {.title = "Allocated", .text = field("allocated_ips"), .right_aligned = true},
      {.title = "Available", .text = count("available_ips"), .right_aligned = true},
      {.title = "Reserved", .text = count("reserved_ips"), .right_aligned = true},
      {.title = "Utilization", .text = used_share, .right_aligned = true},
      {.title = "Network ID", .text = field("network_id"), .shown = Shown::csv_only},
  };
  for (Column& column : columns) column.is_required = true;
  if (with_observed) columns.push_back(secondary(observed_column()));
  return columns;
}

std::vector<Column> audit_columns() {
  return {{.title = "ID", .text = field("id"), .shown = Shown::csv_only},
          {.title = "Time", .text = field("timestamp")},
          {.title = "Action", .text = field("action")},
          {.title = "Resource", .text = field("resource")},
          {.title = "Details", .text = field("details")},
          {.title = "User", .text = field("user")},
          message_column(Shown::table_only)};
}

std::vector<Column> search_columns() {
  return {{.title = "Type", .text = field("type")},
          {.title = "ID", .text = field("id")},
          {.title = "Address", .text = field("address")},
          {.title = "Hostname", .text = field("name"), .shrinks = true},
          optional_text("Description", "description"),
          optional_text("Tags", "tags"),
          {.title = "Match",
           .text = field("match"),
           .shown = Shown::table_only,
           .hidden_if_empty = true}};
}

std::vector<Column> totals_columns(const std::string& title) {
  const auto name = [](const boost::json::object& totals) {
    return text_of(totals, "name").empty() ? "(none)" : text_of(totals, "name");
  };
  const auto number = [](std::string heading, std::string key) {
    return Column{
        .title = std::move(heading), .text = field(std::move(key)), .right_aligned = true};
  };
  return {{.title = title, .text = name, .shown = Shown::table_only, .shrinks = true},
          {.title = title, .text = field("name"), .shown = Shown::csv_only},
          number("Networks", "networks"),
          secondary(number("VLANs", "vlans")),
          secondary(number("IPv4 total", "ipv4_total")),
          number("IPv4 allocated", "ipv4_allocated"),
          number("IPv4 available", "ipv4_available"),
          {.title = "IPv4 used", .text = ipv4_used_text, .right_aligned = true},
          secondary(number("IPv6 networks", "ipv6_networks")),
          number("IPv6 allocated", "ipv6_allocated")};
}

std::vector<Column> site_vlan_columns() {
  return {{.title = "VID", .text = field("vid"), .right_aligned = true},
          {.title = "Name", .text = field("name"), .shrinks = true},
          {.title = "Status", .text = field("status")},
          {.title = "Networks", .text = field("network_count"), .right_aligned = true}};
}

Column account_column() {
  const auto note = [](const boost::json::object& token) -> std::string {
    if (token.contains("suspended")) return "suspended: account " + text_of(token, "suspended");
    if (!token.contains("creator_account")) return "";
    return fmt::format("creator {} has left: account {}", text_of(token, "created_by"),
                       text_of(token, "creator_account"));
  };
  return {.title = "Note", .text = note, .shown = Shown::table_only, .hidden_if_empty = true};
}

std::vector<Column> token_columns() {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "Name", .text = field("name")},
      {.title = "Role", .text = field("role")},
      {.title = "VRFs", .text = token_vrfs, .holds_ids = true},
      {.title = "Expires", .text = time_or_never("expires_at"), .shown = Shown::table_only},
      {.title = "Expires", .text = field("expires_at"), .shown = Shown::csv_only},
      {.title = "Last used", .text = time_or_never("last_used_at"), .shown = Shown::table_only},
      {.title = "Last used", .text = field("last_used_at"), .shown = Shown::csv_only},
      {.title = "Created", .text = field("created_at"), .shown = Shown::csv_only},
      {.title = "Groups", .text = field("groups"), .hidden_if_empty = true},
  };
}

std::vector<Column> person_token_columns() {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "Kind", .text = field("kind")},
      {.title = "Name", .text = field("name")},
      {.title = "Subject", .text = field("subject")},
      {.title = "Read-only", .text = field("read_only")},
      {.title = "Groups", .text = field("groups")},
      {.title = "Expires", .text = field("expires_at")},
      {.title = "Last used", .text = field("last_used_at")},
      {.title = "User", .text = field("user"), .hidden_if_empty = true},
      account_column(),
  };
}

std::vector<Column> access_columns() {
  using Token = boost::json::object;
  const auto kind = [](const Token& token) {
    return token.contains("kind") ? text_of(token, "kind") : "ordinary";
  };
  // A person's permissions come only from the grants of their groups.
  const auto role = [](const Token& token) -> std::string {
    if (!token.contains("kind")) return text_of(token, "role");
    return text_of(token, "read_only") == "true" ? "read-only" : "by grants";
  };
  return {
      {.title = "ID", .text = field("id")},
      {.title = "Kind", .text = kind},
      {.title = "Name", .text = field("name")},
      {.title = "User", .text = field("user"), .hidden_if_empty = true},
      {.title = "Role", .text = role},
      {.title = "VRFs",
       .text = [](const Token& token) { return token.contains("kind") ? "" : named_vrfs(token); },
       .holds_ids = true},
      {.title = "Groups", .text = field("groups"), .hidden_if_empty = true},
      {.title = "Created by", .text = field("created_by")},
      {.title = "Expires", .text = time_or_never("expires_at"), .shown = Shown::table_only},
      {.title = "Expires", .text = field("expires_at"), .shown = Shown::csv_only},
      {.title = "Last used", .text = field("last_used_at")},
      {.title = "Subject", .text = field("subject"), .shown = Shown::csv_only},
      account_column(),
  };
}

std::vector<Column> new_token_columns() {
  std::vector<Column> columns = token_columns();
  // The secret keeps the position that it had before there were groups.
  columns.insert(columns.end() - 1, {.title = "Secret", .text = field("secret")});
  return columns;
}

std::vector<Column> grant_columns(const VrfNames& names) {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "Group", .text = field("group")},
      {.title = "Role", .text = field("role")},
      {.title = "VRFs",
       .text = [names](const boost::json::object& grant) { return named_vrfs(grant, names); }},
      {.title = "Within", .text = field("within")},
      {.title = "Site", .text = field("site")},
      {.title = "Tenant", .text = field("tenant")},
      {.title = "Created", .text = field("created_at"), .shown = Shown::csv_only},
      {.title = "Note", .text = group_note, .shown = Shown::table_only, .hidden_if_empty = true},
  };
}

std::vector<Column> history_columns(bool with_networks) {
  std::vector<Column> columns = {
      {.title = "Revision", .text = field("revision"), .right_aligned = true},
      {.title = "Time", .text = field("timestamp")},
      {.title = "User", .text = field("user")},
      {.title = "Action", .text = field("action")},
      {.title = "ID", .text = field("resource")},
      {.title = "Object", .text = field("name")}};
  if (with_networks)
    columns.push_back({.title = "Tenant", .text = changed_tenant, .hidden_if_empty = true});
  columns.push_back(
      {.title = "Changes", .text = with_networks ? address_changes_text : changes_text});
  columns.push_back(message_column(Shown::always));
  return columns;
}

std::vector<Column> undo_columns() {
  return {{.title = "Action", .text = field("action")},
          {.title = "Kind", .text = field("kind")},
          required({.title = "Object", .text = field("name"), .shrinks = true}),
          {.title = "ID", .text = field("id")},
          {.title = "Former ID", .text = field("former_id"), .hidden_if_empty = true}};
}

std::vector<Column> definition_columns() {
  return {{.title = "ID", .text = field("id")},
          {.title = "Key", .text = field("key")},
          optional_text("Label", "label"),
          {.title = "For", .text = field("kinds")},
          {.title = "Type", .text = field("type")},
          {.title = "Choices", .text = choices_as_option, .shrinks = true, .hidden_if_empty = true},
          {.title = "Required", .text = field("required")},
          optional_text("Default", "default"),
          {.title = "Column", .text = field("column"), .shown = Shown::csv_only},
          {.title = "Description", .text = field("description"), .shown = Shown::csv_only},
          {.title = "Revision", .text = field("revision"), .shown = Shown::csv_only},
          {.title = "Inherited", .text = inherited_or_empty, .hidden_if_empty = true}};
}

std::vector<Column> label_columns() {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "Kind", .text = field("kind")},
      {.title = "Name", .text = field("name"), .shrinks = true},
      {.title = "Slug", .text = field("slug"), .shrinks = true},
      {.title = "Uses", .text = field("use_count"), .right_aligned = true},
      optional_text("Description", "description"),
      {.title = "Metadata", .text = field("metadata"), .shown = Shown::csv_only},
      {.title = "Implicit", .text = field("implicit"), .shown = Shown::csv_only},
      {.title = "Revision", .text = field("revision"), .shown = Shown::csv_only},
  };
}

std::vector<Column> label_merge_columns() {
  const auto name = [](const boost::json::object& merge) {
    return client::string_of(client::member(client::member(merge, "label"), "name"));
  };
  return {{.title = "Merged into", .text = name},
          {.title = "Networks", .text = field("networks")},
          {.title = "Allocations", .text = field("allocations")},
          {.title = "Reservations", .text = field("reservations")},
          {.title = "VLANs", .text = field("vlans")}};
}

std::vector<Column> vrf_columns() {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "Name", .text = field("name")},
      {.title = "Networks", .text = field("network_count"), .right_aligned = true},
      {.title = "Description", .text = field("description"), .shrinks = true},
      {.title = "Created", .text = field("created_at")},
      {.title = "Updated", .text = field("updated_at"), .shown = Shown::csv_only},
  };
}

std::vector<Column> reservation_columns() {
  return {
      {.title = "ID", .text = field("id")},
      network_id_column(),
      {.title = "Start", .text = field("start")},
      {.title = "End", .text = field("end")},
      {.title = "Reason", .text = field("reason"), .shrinks = true},
      optional_text("Tags", "tags"),
      {.title = "Created", .text = field("created_at")},
  };
}

std::vector<Column> service_columns() {
  return {{.title = "ID", .text = field("id"), .shown = Shown::csv_only},
          {.title = "Name", .text = field("name")},
          {.title = "Kind", .text = field("kind"), .shown = Shown::csv_only},
          {.title = "State", .text = field("state")},
          {.title = "Token", .text = field("token"), .hidden_if_empty = true},
          {.title = "VRF", .text = field("vrf"), .shown = Shown::csv_only},
          {.title = "Target", .text = field("target"), .shown = Shown::csv_only},
          {.title = "Last success",
           .text = time_or_never("last_success_at"),
           .shown = Shown::table_only},
          {.title = "Last success", .text = field("last_success_at"), .shown = Shown::csv_only},
          {.title = "Last report", .text = field("reported_at"), .shown = Shown::csv_only},
          {.title = "Message", .text = first_service_message, .shrinks = true}};
}

std::vector<Column> vlan_columns() {
  const auto networks = [](const boost::json::object& vlan) {
    return joined_objects(vlan, "networks", field("cidr"));
  };
  return {
      {.title = "ID", .text = field("id")},
      optional_text("Group", "group"),
      {.title = "VID", .text = field("vid"), .right_aligned = true},
      {.title = "Name", .text = field("name"), .shrinks = true},
      {.title = "Status", .text = field("status")},
      {.title = "Site", .text = metadata_field("site"), .shrinks = true, .hidden_if_empty = true},
      {.title = "Tenant", .text = metadata_field("tenant"), .shown = Shown::csv_only},
      {.title = "Role", .text = metadata_field("role"), .shown = Shown::csv_only},
      {.title = "Networks", .text = networks, .shrinks = true},
      {.title = "Network count", .text = field("network_count"), .shown = Shown::csv_only},
      optional_text("Description", "description"),
      {.title = "Tags", .text = field("tags"), .shown = Shown::csv_only},
      {.title = "Metadata", .text = field("metadata"), .shown = Shown::csv_only},
      {.title = "Implicit", .text = field("implicit"), .shown = Shown::csv_only},
      {.title = "Revision", .text = field("revision"), .shown = Shown::csv_only},
  };
}

std::vector<Column> vlan_group_columns() {
  const auto ranges = [](const char* key) {
    return [key](const boost::json::object& group) { return vid_ranges_text(group, key); };
  };
  return {{.title = "Group", .text = field("group")},
          {.title = "VLANs", .text = field("vlan_count"), .right_aligned = true},
          {.title = "Used", .text = ranges("used"), .is_list = true},
          {.title = "Free", .text = ranges("free"), .is_list = true}};
}

std::vector<Column> observation_columns(bool with_networks) {
  std::vector<Column> columns = {
      {.title = "IP", .text = field("ip")},
      {.title = "Status", .text = observation_status},
      {.title = "MAC", .text = field("mac")},
      {.title = "Other MAC", .text = field("other_mac"), .hidden_if_empty = true},
      {.title = "Planned MAC", .text = field("planned_mac"), .hidden_if_empty = true},
      {.title = "Hostname", .text = observed_host, .shown = Shown::table_only, .shrinks = true},
      {.title = "Hostname", .text = field("hostname"), .shown = Shown::csv_only, .shrinks = true},
      {.title = "First seen", .text = field("first_seen")},
      {.title = "Last seen", .text = field("last_seen")},
      {.title = "Allocation", .text = field("allocation_id"), .hidden_if_empty = true}};
  if (with_networks) {
    columns.push_back({.title = "Network", .text = field("network")});
    columns.push_back({.title = "VRF", .text = field("vrf")});
  }
  columns.push_back({.title = "Vendor", .text = vendor_text, .hidden_if_empty = true});
  columns.push_back({.title = "Same MAC as", .text = same_mac_text, .hidden_if_empty = true});
  return columns;
}

std::vector<Column> adoption_columns() {
  return {{.title = "IP", .text = field("ip")},
          {.title = "MAC", .text = field("mac")},
          {.title = "Hostname", .text = host_text, .shrinks = true},
          {.title = "ID", .text = field("id")}};
}

std::vector<Column> tree_columns() {
  const auto stat = [](std::string key) {
    return [key = std::move(key)](const boost::json::object& network) {
      return text_of(client::member(network, "stats"), key);
    };
  };
  return {{.title = "ID", .text = field("id")},
          {.title = "CIDR", .text = field("cidr")},
          {.title = "Parent ID", .text = field("parent_id")},
          {.title = "VRF", .text = field("vrf")},
          {.title = "Description", .text = field("description")},
          {.title = "Total IPs", .text = stat("total_ips")},
          {.title = "Allocated", .text = stat("allocated_ips")},
          {.title = "Available", .text = stat("available_ips")},
          {.title = "Reserved", .text = stat("reserved_ips")}};
}

std::vector<Column> map_columns(bool has_states, bool with_observed) {
  if (has_states)
    return {{.title = "Address", .text = field("first")},
            {.title = "State", .text = field("state")}};
  std::vector<Column> columns = {{.title = "First", .text = field("first")},
                                 {.title = "Allocated", .text = field("allocated")},
                                 {.title = "Delegated", .text = field("delegated")},
                                 {.title = "Reserved", .text = field("reserved")}};
  if (with_observed) columns.push_back({.title = "Observed", .text = field("observed")});
  return columns;
}

std::vector<Column> watch_columns() {
  return {{.title = "Revision", .text = field("revision")},
          {.title = "Time", .text = field("timestamp")},
          {.title = "Action", .text = field("action")},
          {.title = "Resource", .text = field("resource")},
          {.title = "Details", .text = field("details")},
          {.title = "User", .text = field("user")}};
}

std::vector<Column> bulk_columns(std::string_view noun) {
  const char* const title = noun == "network" ? "CIDR" : noun == "vlan" ? "VLAN" : "IP";
  return {{.title = "ID", .text = field("id"), .hidden_if_empty = true},
          {.title = title, .text = field("title"), .hidden_if_empty = true},
          {.title = "New IP", .text = field("new_ip"), .hidden_if_empty = true},
          optional_text("Name", "name")};
}

}  // namespace cli::piped
