// Reads the output of `/export` on MikroTik RouterOS 6 and 7, including `/export terse`.
#include <algorithm>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "transfer/devices/readers.hpp"
#include "transfer/devices/router_vrfs.hpp"
#include "transfer/inventory/inventory.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/syntax/lines.hpp"

namespace transfer::devices {
namespace {

struct RouterCommand {
  std::string menu = {};  // The RouterOS menu, such as "ip pool".
  std::string_view verb = {};
  std::string_view arguments = {};
};

// Splits a line such as "/ip pool add name=a" or "/ip/pool/add name=a" into its menu, verb and
// arguments. A line may have only a menu, or only a verb with arguments.
RouterCommand router_command(std::string_view line) {
  RouterCommand command;
  const bool has_menu = line.starts_with('/');
  for (std::size_t at = 0; (at = line.find_first_not_of("/ \t", at)) != line.npos;) {
    const std::string_view word = line.substr(at, line.find_first_of("/ \t", at) - at);
    at += word.size();
    if (!has_menu || has_text(word, "=") ||
        is_one_of(word, {"add", "set", "remove", "enable", "disable", "print", "export"})) {
      command.verb = word;
      command.arguments = line.substr(at);
      break;
    }
    if (!command.menu.empty()) command.menu += ' ';
    command.menu += word;
  }
  return command;
}

// Decodes a RouterOS string. RouterOS writes each non-ASCII byte as \XX, in the encoding of the
// client that entered it. Bytes that fit neither UTF-8 nor the named encoding stay escaped.
std::string router_string(std::string_view text, const std::optional<Encoding>& encoding = {}) {
  std::string decoded, escaped;
  for (std::size_t at = 0; at < text.size(); ++at) {
    char c = text[at];
    if (c == '\\' && at + 1 < text.size()) {
      const std::string_view hex = text.substr(at + 1, 2);
      if (hex.size() == 2 && hex.find_first_not_of("0123456789ABCDEF") == hex.npos) {
        decoded += static_cast<char>(*base::parse_integer<unsigned>(hex, 16));
        escaped += text.substr(at, 3);
        at += 2;
        continue;
      }
      c = text[++at];
      if (has_text("_nrtabfv", {&c, 1})) c = ' ';
    }
    decoded += c;
    escaped += c;
  }
  if (base::is_utf8(decoded)) return decoded;
  // Other characters in the string have already been converted to UTF-8.
  const bool is_ascii = std::ranges::none_of(text, [](char c) { return (c & 0x80) != 0; });
  if (!encoding || !is_ascii || !extends_ascii(*encoding)) return escaped;
  Decoder decoder(*encoding);
  std::string converted;
  return decoder.feed(decoded, converted) && decoder.finish(converted) ? converted : escaped;
}

class RouterProperties {
 public:
  // Parses key=value pairs. Returns false if a quote is misplaced, because a value could then
  // include the password of another property.
  bool parse(std::string_view text, const std::optional<Encoding>& encoding) {
    while (!(text = base::trim(text)).empty()) {
      const std::string_view key = text.substr(0, text.find_first_of("= \t"));
      text.remove_prefix(key.size());
      if (!text.starts_with('=')) {
        // RouterOS 7 writes flags such as "blackhole", and unset properties such as "!next-server".
        if (key.find_first_not_of("!abcdefghijklmnopqrstuvwxyz0123456789-.") != key.npos ||
            key.find_first_of("0123456789-.") == 0)
          return false;
        continue;
      }
      text.remove_prefix(1);
      std::size_t end = std::min(text.find_first_of(" \t"), text.size());
      std::string_view value = text.substr(0, end);
      if (text.starts_with('"')) {
        for (end = 1; end < text.size() && text[end] != '"';) end += text[end] == '\\' ? 2 : 1;
        if (end >= text.size()) return false;
        value = text.substr(1, end++ - 1);
        if (end < text.size() && text[end] != ' ' && text[end] != '\t') return false;
      } else if (value.find_first_of("\"=") != value.npos) {
        return false;
      }
      values_[key] = router_string(value, encoding);
      text.remove_prefix(end);
    }
    return true;
  }

  std::string_view operator[](std::string_view key) const {
    const auto found = values_.find(key);
    return found == values_.end() ? std::string_view() : found->second;
  }

 private:
  std::map<std::string_view, std::string> values_;
};

// Returns a fixed description of the menu for use in messages, which must not quote the file
// because it contains passwords.
std::string_view router_place(std::string_view menu) {
  if (menu == "interface wireguard peers") return "a WireGuard peer";
  if (menu == "ipv6 pool") return "an IPv6 pool";
  if (menu.starts_with("ppp ")) return "a PPP user or profile";
  if (has_text(menu, " firewall ")) return "a firewall rule or address list";
  return has_text(menu, " dhcp-") ? "a DHCP setting" : "a RouterOS setting";
}

// Passes the values of a command to the inventory, which reserves or reports the addresses that
// no row takes. Unlike RouterProperties, this function accepts any command syntax, such as
// "set [ find default=yes ] name=value".
void note_router_values(std::string_view menu, std::string_view text, std::uint64_t line,
                        Inventory& inventory) {
  Findings& findings = inventory.findings();
  const std::string_view place = router_place(menu);
  const bool names_servers =
      is_one_of(menu, {"ip dhcp-server network", "ip dhcp-server option", "ip dhcp-relay"});
  while (!(text = base::trim(text)).empty()) {
    std::size_t end = 0;
    for (bool is_quoted = false; end < text.size() && (is_quoted || text[end] != ' '); ++end) {
      if (text[end] == '"') is_quoted = !is_quoted;
      if (text[end] == '\\') ++end;
    }
    std::string_view value = text.substr(0, end);
    text.remove_prefix(value.size());
    const std::string_view key = has_text(value, "=") ? base::take_until(value, '=') : "";
    if (key == "comment" || is_secret_name(key)) continue;
    if (menu == "ipv6 pool")
      findings.note_dropped(line, place, value);
    else if (names_servers && key != "address")
      inventory.add_servers(line, place, router_string(value));
    else
      findings.note_skipped(line, place, router_string(value));
  }
}

class RouterExport {
 public:
  explicit RouterExport(Inventory& inventory) : inventory_(inventory), vrfs_(inventory) {}

  void statement(std::string_view text, std::uint64_t line) {
    const RouterCommand command = router_command(text);
    if (command.verb.empty()) {
      // Truncate the menu name. It is scanned again for every following command, so a very long
      // name would make the import slow.
      constexpr std::size_t menu_bytes_max = 100;
      menu_ = command.menu.substr(0, menu_bytes_max);
      return;
    }
    // If the line begins with a menu path, that menu applies only to this line.
    const std::string& menu = text.starts_with('/') ? command.menu : menu_;
    const Adder add = adder_of(menu);
    Findings& findings = inventory_.findings();
    note_router_values(menu, text, line, inventory_);
    if (add == nullptr || command.verb != "add") return findings.ignore("other RouterOS setting");
    RouterProperties item;
    if (!item.parse(command.arguments, findings.options().encoding))
      return findings.refuse(line, "the command is not a list of name=value pairs: check its "
                                   "quotes, and whether the file is complete");
    if (item["disabled"] == "yes") return findings.ignore("disabled entry");
    (this->*add)(item, line);
  }

  // VLANs are assigned to networks at the end, because a VLAN interface can be defined after its
  // addresses.
  void finish() {
    for (const Port& port : ports_)
      if (const auto vid = vids_.find(port.name); vid != vids_.end())
        inventory_.add_network(port.line,
                               {port.network, {}, {{"vlan", std::to_string(vid->second)}}});
    inventory_.mark_as_leased(leased_);
    vrfs_.check();
  }

 private:
  using Adder = void (RouterExport::*)(const RouterProperties&, std::uint64_t);
  struct Port {
    std::uint64_t line = 0;
    std::string name;
    ipam::Prefix network;
  };

  static Adder adder_of(std::string_view menu) {
    if (menu == "interface vlan") return &RouterExport::add_vlan;
    if (menu == "ip address" || menu == "ipv6 address") return &RouterExport::add_address;
    if (menu == "ip route" || menu == "ipv6 route") return &RouterExport::add_route;
    if (menu == "ip vrf" || menu == "ip route vrf") return &RouterExport::add_vrf;
    if (menu == "interface list member") return &RouterExport::add_list_member;
    if (menu == "ip pool") return &RouterExport::add_pool;
    if (menu == "ip dhcp-server") return &RouterExport::add_server;
    if (menu == "ip dhcp-server network") return &RouterExport::add_subnet;
    if (is_one_of(menu, {"ip dhcp-server lease", "ip arp", "ip dns static"}))
      return &RouterExport::add_host;
    return nullptr;
  }

  void add_vlan(const RouterProperties& item, std::uint64_t /*line*/) {
    const auto vid = ipam::parse_vid(item["vlan-id"]);
    if (vid && vids_.size() < entries_max) vids_[std::string(item["name"])] = *vid;
  }

  // RouterOS 6 names a VRF by its routing mark.
  void add_vrf(const RouterProperties& item, std::uint64_t line) {
    vrfs_.define(line, item[item["name"].empty() ? "routing-mark" : "name"],
                 base::split_list(item["interfaces"], ","));
  }

  void add_list_member(const RouterProperties& item, std::uint64_t /*line*/) {
    inventory_.findings().ignore("other RouterOS setting");
    vrfs_.add_to_list(item["list"], item["interface"]);
  }

  void add_address(const RouterProperties& item, std::uint64_t line) {
    const std::string_view text = item["address"];
    if (!item["from-pool"].empty() || text.starts_with("::"))
      return inventory_.findings().ignore("dynamic interface address");
    auto own = inventory_.interface(line, "address", text,
                                    has_text(text, ":") ? "64" : item["netmask"]);
    if (!own) return;
    // With eui-64, the router derives the host part from its MAC address, so only the network is
    // known.
    if (item["eui-64"] == "yes" && own->has_network) own->address = own->network.base;
    const std::string name(item["interface"]);
    inventory_.add_interface(line, *own, item["comment"], {{"interface", name}});
    vrfs_.add_network(line, name, own->network);
    if (own->has_network) ports_.push_back({line, name, own->network});
  }

  void add_route(const RouterProperties& item, std::uint64_t line) {
    const bool is_default = is_one_of(item["dst-address"], {"", "0.0.0.0/0", "::/0"});
    const std::string_view gateway = item["gateway"];
    const auto router = ipam::parse_address(gateway.substr(0, gateway.find_first_of("%@,")));
    if (!router) return inventory_.findings().ignore("other RouterOS setting");
    inventory_.add_router(
        line, {router, is_default ? RouterRank::default_route : RouterRank::never_gateway});
  }

  static std::string reason_of_pool(std::string_view pool) {
    // The name is truncated, because each range of the pool gets a copy of it.
    constexpr std::size_t name_bytes_max = 195;
    const std::string name = description_from(pool);
    return name.size() > name_bytes_max ? "Pool" : "Pool " + name;
  }

  void add_server(const RouterProperties& item, std::uint64_t /*line*/) {
    inventory_.findings().ignore("other RouterOS setting");
    if (leased_.size() < entries_max) leased_.insert(reason_of_pool(item["address-pool"]));
  }

  void add_pool(const RouterProperties& item, std::uint64_t line) {
    const std::string reason = reason_of_pool(item["name"]);
    // The pool may serve a VPN, so it is a DHCP pool only if a DHCP server names it.
    for (const std::string_view text : base::split_list(item["ranges"], ","))
      if (const auto pool = inventory_.range(line, "ranges", text))
        inventory_.add_pool(line, {.range = *pool, .reason = reason, .is_leased = false});
  }

  void add_subnet(const RouterProperties& item, std::uint64_t line) {
    // The "address" property of a DHCP network selects the clients that get its settings. It is
    // usually a subnet, but it can also match all clients or a single client.
    const std::string_view text = item["address"].empty() ? "0.0.0.0/0" : item["address"];
    auto block = inventory_.interface(line, "address", text);
    if (!block) return;
    if (!block->has_network || block->network.length == 0)
      return inventory_.add_dhcp_routers(line, item["gateway"], std::nullopt,
                                         RouterRank::never_gateway);
    if (!is_one_of(item["netmask"], {"", "0", "32"}))
      block = inventory_.interface(line, "netmask", to_string(block->address), item["netmask"]);
    if (!block) return;
    inventory_.add_network(line, {block->network, item["comment"]});
    inventory_.add_dhcp_routers(line, item["gateway"], block->network);
  }

  void add_host(const RouterProperties& item, std::uint64_t line) {
    // Skip an entry that has no literal IP address. A DHCP lease can name a pool instead, and a DNS
    // entry can be a CNAME.
    const std::string_view text = item["address"];
    const bool is_numeric = text.find_first_not_of("0123456789.") == text.npos;
    if (text.empty() || (!is_numeric && !has_text(text, ":")))
      return inventory_.findings().ignore("host without a fixed address");
    const std::string_view id = item[item["mac-address"].empty() ? "client-id" : "mac-address"];
    if (const auto address = inventory_.address(line, "address", text))
      inventory_.add_host(line, *address, {item["name"], id, item["comment"]});
  }

  Inventory& inventory_;
  RouterVrfs vrfs_;
  std::string menu_;
  std::map<std::string, std::uint32_t> vids_;  // The VLAN ID of each interface, by interface name.
  std::vector<Port> ports_;
  std::set<std::string> leased_;  // The reasons of the pools that DHCP servers use.
};

}  // namespace

// Detects a RouterOS export, or even a fragment of one. If the file went to another format's
// reader, that reader could quote a line with a password in an error message.
Match match_mikrotik(std::string_view head) {
  for (Lines lines(head); lines.next();) {
    const std::string_view line = base::trim(lines.text());
    if (line.starts_with("# ") && has_text(line, " by RouterOS ")) return Match::certain;
    const RouterCommand command = router_command(line);
    const std::string_view arguments = base::trim(command.arguments);
    const std::size_t key_end = arguments.find_first_not_of("abcdefghijklmnopqrstuvwxyz-");
    const bool has_property = key_end != arguments.npos && key_end > 0 && arguments[key_end] == '=';
    if (command.verb == "add" && has_property) return Match::certain;
    if (command.verb == "set" && (arguments.starts_with("[ find") ||
                                  (has_property && line.starts_with('/'))))
      return Match::certain;
    if (is_one_of(command.menu, {"ip address", "ip pool", "ppp secret", "snmp community"}))
      return Match::certain;
  }
  return Match::none;
}

void read_mikrotik(std::string_view text, Inventory& inventory) {
  Findings& findings = inventory.findings();
  RouterExport router(inventory);
  std::string statement;
  // The first line of the current statement, or 0 between statements.
  std::uint64_t first_line = 0;
  for (Lines lines(text); lines.next(findings);) {
    const std::string_view line = base::trim(lines.text());
    if (first_line == 0 && (line.empty() || line.starts_with('#'))) continue;
    if (first_line == 0) first_line = lines.number();
    statement += line;
    if (!check_statement_size(statement.size(), first_line, findings)) return;
    const std::size_t backslashes = line.size() - (line.find_last_not_of('\\') + 1);
    if (backslashes % 2 == 1) {
      statement.pop_back();
      continue;
    }
    router.statement(statement, first_line);
    statement.clear();
    first_line = 0;
  }
  if (first_line != 0)
    findings.refuse(first_line, "the file ends inside the command that begins here: check whether "
                                "the file is complete");
  router.finish();
}

}  // namespace transfer::devices
