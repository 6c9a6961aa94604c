// Reads a Windows DHCP server from the XML of Export-DhcpServer, or from the script that
// `netsh dhcp server dump` writes.
#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "transfer/devices/readers.hpp"
#include "transfer/inventory/inventory.hpp"
#include "transfer/syntax/lines.hpp"
#include "transfer/syntax/xml_tree.hpp"

namespace transfer::devices {
namespace {

constexpr std::uint32_t router_option = 3;  // RFC 2132 §3.5

// Adds a DHCP scope as a network. An IPv6 scope has no mask. It is always a /64, and the server
// leases all of its addresses.
std::optional<ipam::Prefix> add_scope(std::uint64_t line, std::string_view id,
                                      std::string_view mask, std::string_view name,
                                      const ipam::Metadata& metadata, Inventory& inventory) {
  const bool is_ipv6 = has_text(id, ":");
  const auto prefix = read_network(id, is_ipv6 ? "64" : mask);
  if (!prefix) {
    inventory.findings().refuse(line, "the scope is not valid: " + prefix.error());
    return std::nullopt;
  }
  inventory.add_network(line, {*prefix, name, metadata});
  if (is_ipv6) inventory.add_pool(line, {{ipam::usable_range(*prefix).first, prefix->last()}});
  return *prefix;
}

// ---- Export-DhcpServer ----

bool is_export_element(std::string_view /*parent*/, std::string_view name) {
  return is_one_of(name, {"IPv4", "IPv6", "Scopes", "Scope", "ScopeId", "Prefix", "SubnetMask",
                          "Name", "Description", "State", "SuperScopeName", "StartRange",
                          "EndRange", "ExclusionRanges", "IPRange", "OptionValues", "OptionValue",
                          "OptionId", "Value", "VendorClass", "UserClass", "Reservations",
                          "Reservation", "IPAddress", "ClientId", "ClientDuid", "Leases", "Lease",
                          "HostName", "AddressState", "LeaseExpiryTime"});
}

void read_export_options(const XmlElement& level, const std::optional<ipam::Prefix>& scope,
                         Inventory& inventory) {
  for (const XmlElement& option : level["OptionValues"].children) {
    if (base::parse_integer<std::uint32_t>(option["OptionId"].text) != router_option ||
        !option["VendorClass"].text.empty()) {
      inventory.findings().ignore("DHCP option");
      continue;
    }
    RouterRank rank = scope ? RouterRank::of_subnet : RouterRank::of_server;
    if (!option["UserClass"].text.empty()) rank = RouterRank::never_gateway;
    for (const XmlElement* value : option.all("Value"))
      inventory.add_dhcp_routers(value->line, value->text, scope, rank);
  }
}

void add_export_client(const XmlElement& client, std::string_view name,
                       std::optional<ipam::TimeMs> expires_at, Inventory& inventory,
                       Origin origin = Origin::configured) {
  const std::string& id = client["ClientId"].text;
  if (const auto address = inventory.address(client.line, "IPAddress", client["IPAddress"].text))
    inventory.add_host(client.line, *address,
                       {name, id.empty() ? client["ClientDuid"].text : id,
                        client["Description"].text, expires_at, origin});
}

void read_export_lease(const XmlElement& lease, Inventory& inventory) {
  Findings& findings = inventory.findings();
  const std::string state = base::lower_case(lease["AddressState"].text);
  if (state.ends_with("reservation"))
    return add_export_client(lease, lease["HostName"].text, std::nullopt, inventory,
                             Origin::leased);
  if (!state.empty() && state != "active") return findings.ignore("lease that is not active");
  std::string time = lease["LeaseExpiryTime"].text;
  std::ranges::replace(time, ' ', 'T');
  auto end = ipam::parse_rfc3339(time);
  if (!end) {
    end = ipam::parse_rfc3339(time + "Z");
    if (end) findings.warn(lease.line, "LeaseExpiryTime has no time zone, so it was read as UTC");
  }
  if (!end && !time.empty()) {
    findings.warn(lease.line, "leases are not imported, because their LeaseExpiryTime is not a "
                              "time such as 2030-01-31T12:00:00Z");
    return findings.ignore("lease with an unknown end");
  }
  const auto now = findings.options().now;
  if (end && now && *end <= *now) return findings.ignore("lease that has ended");
  add_export_client(lease, lease["HostName"].text, end, inventory, Origin::leased);
}

void read_export_scope(const XmlElement& scope, Inventory& inventory) {
  const std::string& id = scope["ScopeId"].text;
  const bool is_inactive = base::equal_ignoring_case(scope["State"].text, "inactive");
  const auto prefix = add_scope(scope.line, id.empty() ? scope["Prefix"].text : id,
                                scope["SubnetMask"].text, scope["Name"].text,
                                {{"scope_description", scope["Description"].text},
                                 {"superscope", scope["SuperScopeName"].text},
                                 {"scope_state", is_inactive ? "inactive" : ""}},
                                inventory);
  if (!prefix) return;
  const auto range_in = [&inventory](const XmlElement& element) {
    return inventory.range(element.line, "StartRange to EndRange", element["StartRange"].text,
                           element["EndRange"].text);
  };
  // A scope without a range has the StartRange 0.0.0.0.
  if (!is_one_of(scope["StartRange"].text, {"", "0.0.0.0"}))
    if (const auto pool = range_in(scope)) inventory.add_pool(scope.line, {*pool});
  for (const XmlElement& exclusion : scope["ExclusionRanges"].children)
    if (const auto range = range_in(exclusion))
      inventory.exclude_from_pools(exclusion.line, *range);
  read_export_options(scope, prefix, inventory);
  for (const XmlElement& reservation : scope["Reservations"].children)
    add_export_client(reservation, reservation["Name"].text, std::nullopt, inventory);
  for (const XmlElement& lease : scope["Leases"].children) read_export_lease(lease, inventory);
}

// Passes a value to the inventory, which reserves its addresses. Leases and exclusion ranges are
// skipped, because their addresses are meant to remain free.
void note_export_value(const XmlValue& value, Inventory& inventory) {
  if (value.is_in("Leases") || is_secret_name(value.name()) ||
      is_one_of(value.name(), {"StartRange", "EndRange", "Name", "Description"}))
    return;
  inventory.add_servers(value.line,
                        value.is_in("OptionValue") ? "a DHCP option" : "a setting of the server",
                        value.text);
}

void read_export(std::string_view text, Inventory& inventory) {
  Findings& findings = inventory.findings();
  const SeeValue see = [&](const XmlValue& value) { note_export_value(value, inventory); };
  const auto root = read_xml_tree(text, is_export_element, see, findings);
  if (!root) return;
  read_export_options((*root)["IPv4"], std::nullopt, inventory);
  for (const std::string_view family : {"IPv4", "IPv6"})
    for (const XmlElement& scope : (*root)[family]["Scopes"].children)
      read_export_scope(scope, inventory);
}

// ---- netsh ----

// A parsed netsh command of this form:
//   [netsh] dhcp server [SERVER] [v4|v6] [scope ID] VERB OBJECT ARGUMENT...
struct NetshCommand {
  // The verb and the object in lower case, such as "add scope".
  std::string action = {};
  std::string_view server = {};
  std::string_view scope = {};
  std::vector<std::string_view> arguments = {};
  bool is_ipv6 = false;

  std::string_view argument(std::size_t index) const {
    return index < arguments.size() ? arguments[index] : std::string_view();
  }
};

// Splits a line into words. netsh has no escapes, so only a quote before a space or the end of the
// line closes a string.
std::vector<std::string_view> netsh_words(std::string_view line) {
  std::vector<std::string_view> words;
  while (!(line = base::trim(line)).empty()) {
    const bool is_quoted = line.starts_with('"');
    if (is_quoted) line.remove_prefix(1);
    const std::size_t end = is_quoted ? line.find("\" ") : line.find_first_of(" \t");
    std::string_view word = line.substr(0, end);
    line.remove_prefix(std::min(word.size() + 1, line.size()));
    if (is_quoted && line.empty() && word.ends_with('"')) word.remove_suffix(1);
    words.push_back(word);
  }
  return words;
}

std::optional<NetshCommand> netsh_command(std::string_view line) {
  const std::vector<std::string_view> words = netsh_words(line);
  std::size_t at = 0;
  const auto word = [&] { return at < words.size() ? base::lower_case(words[at]) : std::string(); };
  const auto skip = [&](std::string_view expected) {
    const bool is_there = word() == expected;
    if (is_there) ++at;
    return is_there;
  };
  const auto is_verb = [&] { return is_one_of(word(), {"add", "set", "delete"}); };
  skip("netsh");
  if (!skip("dhcp") || !skip("server")) return std::nullopt;
  NetshCommand command;
  if (at < words.size() && !is_verb() && !is_one_of(word(), {"scope", "mscope", "v4", "v6"}))
    command.server = words[at++];
  command.is_ipv6 = !skip("v4") && skip("v6");
  if (skip("scope") && at < words.size()) command.scope = words[at++];
  if (!is_verb() || at + 1 >= words.size()) return command;
  command.action = word() + " " + base::lower_case(words[at + 1]);
  command.arguments.assign(words.begin() + static_cast<std::ptrdiff_t>(at + 2), words.end());
  return command;
}

class NetshScript {
 public:
  explicit NetshScript(Inventory& inventory) : inventory_(inventory) {}

  void run(const NetshCommand& command, std::uint64_t line) {
    const std::string& action = command.action;
    inventory_.add_servers(line, "the netsh command", command.server);
    if (action == "add scope") return define_scope(command, line);
    if (action == "set optionvalue" && !command.is_ipv6 &&
        base::parse_integer<std::uint32_t>(command.argument(0)) == router_option)
      return set_routers(command, line);
    if (command.scope.empty()) return skip(command, "server setting", line);
    if (action == "add iprange" || action == "add excluderange") {
      const auto range = inventory_.range(line, action, command.argument(0), command.argument(1));
      if (range && action == "add iprange") inventory_.add_pool(line, {*range});
      if (range && action != "add iprange") inventory_.exclude_from_pools(line, *range);
    } else if (action == "add reservedip" || action == "add reservation") {
      // Find the index of the name argument. It is one higher for IPv6, because an IPv6 reservation
      // has an IAID after its DUID.
      const std::size_t name = command.is_ipv6 ? 3 : 2;
      if (const auto address = inventory_.address(line, action, command.argument(0)))
        inventory_.add_host(
            line, *address,
            {command.argument(name), command.argument(1), command.argument(name + 1)});
    } else if (action == "set state") {
      if (const auto prefix = prefix_of(command); prefix && command.argument(0) == "0")
        inventory_.add_network(line, {*prefix, {}, {{"scope_state", "inactive"}}});
    } else if (action.starts_with("delete ")) {
      inventory_.findings().refuse(line, "delete commands cannot be imported: import the output "
                                         "of `netsh dhcp server dump` instead");
    } else {
      skip(command, "scope setting", line);
    }
  }

 private:
  void skip(const NetshCommand& command, std::string kind, std::uint64_t line) {
    Findings& findings = inventory_.findings();
    findings.ignore(std::move(kind));
    if (is_secret_name(command.action)) return;
    const bool is_option = command.action.ends_with("optionvalue");
    for (const std::string_view argument : command.arguments) {
      if (is_option)
        inventory_.add_servers(line, "a DHCP option", argument);
      else
        findings.note_skipped(line, "a setting of the server", argument);
    }
  }

  std::optional<ipam::Prefix> prefix_of(const NetshCommand& command) const {
    const auto found = scopes_.find(command.scope);
    return found == scopes_.end() ? std::nullopt : std::optional(found->second);
  }

  void define_scope(const NetshCommand& command, std::uint64_t line) {
    // Find the index of the name argument. For IPv4, the name follows the mask. For IPv6, it
    // follows the prefix and an optional preference number.
    const std::size_t name =
        command.is_ipv6 && !base::parse_integer<std::uint32_t>(command.argument(1)) ? 1 : 2;
    const auto prefix =
        add_scope(line, command.argument(0), command.argument(1), command.argument(name),
                  {{"scope_description", std::string(command.argument(name + 1))}}, inventory_);
    if (prefix) scopes_.emplace(command.argument(0), *prefix);
  }

  // Reads this command: set optionvalue 3 IPADDRESS [user=CLASS] [vendor=CLASS] ADDRESS...
  void set_routers(const NetshCommand& command, std::uint64_t line) {
    RouterRank rank = command.scope.empty() ? RouterRank::of_server : RouterRank::of_subnet;
    bool has_class = false;
    for (std::size_t i = 2; i < command.arguments.size(); ++i) {
      const std::string word = base::lower_case(command.arguments[i]);
      if (word.starts_with("vendor=")) return skip(command, "DHCP option", line);
      has_class = has_class || word.starts_with("user=");
      if (has_class) rank = RouterRank::never_gateway;
      // After a user= argument, skip words that are not addresses. They are part of a class name
      // that contains spaces.
      if (!has_class || read_address(word))
        inventory_.add_dhcp_routers(line, word, prefix_of(command), rank);
    }
  }

  Inventory& inventory_;
  // The prefix of each DHCP scope, by scope ID. The keys point into the text of the file.
  std::map<std::string_view, ipam::Prefix> scopes_;
};

}  // namespace

Match match_windows_dhcp(std::string_view head) {
  if (xml_root_name(head) == "DHCPServer") return Match::certain;
  for (Lines lines(head); lines.next();)
    if (const auto command = netsh_command(lines.text()))
      if (is_one_of(command->action, {"add scope", "add iprange", "add reservedip", "add class",
                                      "add optiondef", "set optionvalue"}))
        return Match::certain;
  return Match::none;
}

void read_windows_dhcp(std::string_view text, Inventory& inventory) {
  if (!xml_root_name(text).empty()) return read_export(text, inventory);
  NetshScript script(inventory);
  for (Lines lines(text); lines.next(inventory.findings());) {
    const std::string_view line = base::trim(lines.text());
    if (const auto command = netsh_command(line))
      script.run(*command, lines.number());
    else if (!line.empty() && !line.starts_with('#'))
      inventory.findings().ignore("line that is not a DHCP server command");
  }
}

}  // namespace transfer::devices
