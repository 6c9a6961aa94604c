#include "syncer/dhcp/kea_config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "base/text.hpp"
#include "client/json.hpp"
#include "transfer/dhcp/kea_parser.hpp"

namespace syncer::dhcp {
namespace {

// Kea stores "heartbeat-delay" in 16 bits.
constexpr std::uint64_t heartbeat_ms_max = 65'535;
// The JSON value that is substituted for the included file that ipam generates. It shows where
// Kea's main configuration includes that file.
constexpr std::string_view file_placeholder = R"("ipam")";

// Converts a parsed node to JSON. The recursion is bounded because the parser limits the nesting.
boost::json::value json_of_node(const transfer::dhcp::KeaNode& node) {
  using Kind = transfer::dhcp::KeaNode::Kind;
  if (node.kind == Kind::string) return boost::json::string(node.text);
  if (node.kind == Kind::literal)
    return client::parse_or_null(node.text.starts_with('.') ? '0' + node.text : node.text);
  if (node.kind == Kind::list) {
    boost::json::array list;
    for (const auto* const child : node.children) list.push_back(json_of_node(*child));
    return list;
  }
  if (node.kind == Kind::null) return nullptr;
  boost::json::object map;
  for (const auto* const child : node.children) map[child->key] = json_of_node(*child);
  return map;
}

// Parses Kea's JSON dialect. Returns null unless the text, with all its includes, is one valid
// value.
boost::json::value parse_kea_value(std::string_view text, const ReadFile& read_include) {
  auto parsed = parse_kea_text(text, read_include);
  return parsed ? *std::move(parsed) : boost::json::value();
}

// Returns the name of the Unix control socket. Kea 3 has the list "control-sockets", and earlier
// versions have "control-socket".
std::string unix_socket_in(const boost::json::value& server) {
  boost::json::array sockets = client::elements_of(client::member(server, "control-sockets"));
  sockets.push_back(client::member(server, "control-socket"));
  for (const boost::json::value& socket : sockets)
    if (client::view_of(client::member(socket, "socket-type")) == "unix")
      return client::string_of(client::member(socket, "socket-name"));
  return {};
}

void read_other_subnets(const boost::json::value& owner, KeaSettings& settings) {
  for (const auto& entry : subnets_by_prefix(client::elements_of(subnets_of(owner))))
    settings.other_subnets.insert(entry.first);
}

// One pass is enough, because the test of a class can refer only to earlier classes.
void add_dependent_classes(const boost::json::value& server, std::set<std::string>& classes) {
  for (const auto& definition : list_at(server, "client-classes")) {
    const auto is_tested = [&definition](const std::string& name) {
      return string_at(definition, "test").contains('\'' + name + '\'');
    };
    if (std::ranges::any_of(classes, is_tested)) classes.emplace(string_at(definition, "name"));
  }
}

}  // namespace

std::expected<boost::json::value, std::string> parse_kea_text(std::string_view text,
                                                              const ReadFile& read_include) {
  transfer::Findings findings(0);
  findings.options().read_include = read_include;
  transfer::dhcp::Includes includes(findings);
  transfer::dhcp::KeaParser parser(findings, includes);
  const auto& values = parser.parse(text).children;
  const auto fail = [](const transfer::ReadError& at, std::string_view problem) {
    return std::unexpected(fmt::format("{}{}line {}: {}", at.source, at.source.empty() ? "" : ", ",
                                       at.position, problem));
  };
  if (!findings.warnings().empty())
    return fail(findings.warnings().front(), "the included file cannot be read");
  if (!findings.errors().empty())
    return fail(findings.errors().front(), findings.errors().front().text);
  if (values.size() > 1) return std::unexpected("it has more than one value");
  return values.empty() ? boost::json::value() : json_of_node(*values.front());
}

const boost::json::value& enclosing_shared_network(const boost::json::value& configured) {
  static const boost::json::value none;
  for (const auto& shared : list_at(configured, "shared-networks"))
    if (subnets_of(shared).is_string()) return shared;
  return none;
}

std::string_view string_at(const boost::json::value& object, std::string_view key) {
  return client::view_of(client::member(object, key));
}

const boost::json::array& list_at(const boost::json::value& object, std::string_view key) {
  return client::elements_of(client::member(object, key));
}

const boost::json::value& subnets_of(const boost::json::value& owner) {
  const boost::json::value& list = client::member(owner, transfer::dhcp::kea4.subnets);
  return list.is_null() ? client::member(owner, transfer::dhcp::kea6.subnets) : list;
}

ipam::Family family_of_subnet(const boost::json::value& subnet) {
  return string_at(subnet, "subnet").contains(':') ? ipam::Family::ipv6 : ipam::Family::ipv4;
}

std::set<std::string> client_classes_of(const boost::json::value& owner) {
  std::set<std::string> classes;
  classes.emplace(string_at(owner, "client-class"));
  for (const auto& name : list_at(owner, "client-classes")) classes.insert(client::string_of(name));
  classes.erase("");
  return classes;
}

SubnetsByPrefix subnets_by_prefix(const boost::json::array& subnets) {
  SubnetsByPrefix index;
  for (const auto& subnet : subnets)
    if (const auto prefix = parse_kea_prefix(string_at(subnet, "subnet"))) index[*prefix] = &subnet;
  return index;
}

std::vector<const boost::json::value*> subnets_overlapping(const SubnetsByPrefix& subnets,
                                                           ipam::Prefix prefix) {
  std::vector<const boost::json::value*> found;
  for (auto inner = subnets.lower_bound(prefix);
       inner != subnets.end() && prefix.contains(inner->first); ++inner)
    found.push_back(inner->second);
  while (prefix.length > 0) {
    --prefix.length;
    prefix.base.value &= prefix.mask();
    if (subnets.contains(prefix)) found.push_back(subnets.at(prefix));
  }
  return found;
}

std::optional<boost::json::array> parse_kea_subnets(std::string_view text) {
  boost::json::value list = parse_kea_value(text, nullptr);
  if (!list.is_array() || !std::ranges::all_of(list.get_array(), &boost::json::value::is_object))
    return std::nullopt;
  return std::move(list.get_array());
}

std::optional<ipam::Prefix> parse_kea_prefix(std::string_view text) {
  const auto parts = base::split_list(text, "/");
  if (parts.size() != 2) return std::nullopt;
  const auto address = ipam::parse_address(parts[0]);
  const auto length = base::parse_integer<int>(parts[1]);
  if (!address || !length || *length < 0 || *length > ipam::bits_of(address->family))
    return std::nullopt;
  ipam::Prefix prefix{*address, *length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

std::optional<transfer::Range> parse_kea_pool(std::string_view text) {
  if (const auto block = parse_kea_prefix(text)) return transfer::Range{block->base, block->last()};
  if (const auto range = transfer::read_range(text)) return *range;
  return std::nullopt;
}

bool names_routers(const boost::json::value& option) {
  const std::string_view space = client::view_of(client::member(option, "space"));
  return (space.empty() || space == "dhcp4") &&
         (client::view_of(client::member(option, "name")) == "routers" ||
          client::whole_number_of(client::member(option, "code")) == 3U);
}

bool is_coded_option(const boost::json::value& option) {
  return option.is_object() && option.get_object().size() == 3 &&
         client::member(option, "code").is_number() &&
         client::member(option, "csv-format").is_bool() &&
         client::member(option, "data").is_string();
}

KeaSettings read_kea_settings(const std::string& configuration_file,
                              const std::function<bool(std::string_view)>& is_file,
                              const ReadFile& read_file, const KeaFamily& family) {
  using client::member;
  const auto text = read_file(configuration_file);
  if (!text) return {.family = family};
  const boost::json::value root =
      parse_kea_value(*text, [&](std::string_view path) -> std::expected<std::string, std::string> {
        if (is_file(path)) return std::string(file_placeholder);
        return read_file(path);
      });
  const boost::json::value& server = member(root, family.server);
  KeaSettings settings{.family = family,
                       .socket = unix_socket_in(server),
                       .is_top_level = subnets_of(server).is_string()};
  read_other_subnets(server, settings);
  for (const auto& shared : list_at(server, "shared-networks"))
    read_other_subnets(shared, settings);
  const std::string_view database = string_at(member(server, "lease-database"), "type");
  settings.has_lease_file = database.empty() || database == "memfile";
  settings.configured = server;
  const auto default_ms = static_cast<std::uint64_t>(settings.heartbeat.count());
  std::optional<std::uint64_t> longest_ms;
  for (const auto& library : client::elements_of(member(server, "hooks-libraries"))) {
    const boost::json::value& parameters = member(library, "parameters");
    for (const auto& pair : client::elements_of(member(parameters, "high-availability"))) {
      const auto delay_ms = client::whole_number_of(member(pair, "heartbeat-delay"));
      longest_ms = std::max(longest_ms.value_or(0), delay_ms.value_or(default_ms));
      settings.is_paired = true;
      if (string_at(pair, "mode") == "load-balancing") settings.balances_load = true;
      for (const auto& peer : list_at(pair, "peers"))
        settings.member_classes.insert("HA_" + client::string_of(member(peer, "name")));
    }
  }
  add_dependent_classes(server, settings.member_classes);
  settings.heartbeat =
      std::chrono::milliseconds(std::min(longest_ms.value_or(default_ms), heartbeat_ms_max));
  return settings;
}

}  // namespace syncer::dhcp
