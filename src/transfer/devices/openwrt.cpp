// Reads OpenWrt's /etc/config/network and /etc/config/dhcp, separately or concatenated, and the
// output of `uci export` and `uci show`.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "transfer/devices/readers.hpp"
#include "transfer/devices/router_vrfs.hpp"
#include "transfer/inventory/inventory.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/syntax/lines.hpp"

namespace transfer::devices {
namespace {

struct UciSection {
  std::uint64_t line = 0;
  std::string type = {};
  std::string name = {};
  // The section's options by name. The values of a list option are joined with tabs.
  std::map<std::string, std::string, std::less<>> options = {};

  std::string_view operator[](std::string_view option) const {
    const auto found = options.find(option);
    return found == options.end() ? std::string_view() : found->second;
  }
  bool is_on(std::string_view option) const {
    return is_one_of((*this)[option], {"1", "yes", "on", "true", "enabled"});
  }
  bool is_off(std::string_view option) const {
    return is_one_of((*this)[option], {"0", "no", "off", "false", "disabled"});
  }
};

// Splits statements into words with the quoting rules of a shell.
class UciWords {
 public:
  // Splits one more line into words. Returns false if the line ends inside a quoted string, which
  // then continues on the next line.
  bool add_line(std::string_view line) {
    for (std::size_t at = 0; at < line.size(); ++at) {
      const char c = line[at];
      if (quote_ == 0 && (c == ' ' || c == '\t')) {
        is_in_word_ = false;
        continue;
      }
      if (quote_ == 0 && c == '#') break;
      if (!std::exchange(is_in_word_, true)) words_.emplace_back();
      if (c == quote_)
        quote_ = 0;
      else if (quote_ == 0 && (c == '\'' || c == '"'))
        quote_ = c;
      else if (c == '\\' && quote_ != '\'' && at + 1 < line.size())
        words_.back() += line[++at];
      else
        words_.back() += c;
    }
    if (quote_ != 0) words_.back() += '\n';
    return quote_ == 0;
  }
  std::vector<std::string> take() {
    is_in_word_ = false;
    return std::exchange(words_, {});
  }

 private:
  std::vector<std::string> words_;
  char quote_ = 0;
  bool is_in_word_ = false;
};

// Returns the parts of "package.section" or "package.section.option" in a line of `uci show`.
std::vector<std::string_view> uci_path(std::string_view line) {
  const std::string_view path = line.substr(0, line.find('='));
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.@[]";
  if (path.size() == line.size() || path.find_first_not_of(allowed) != path.npos) return {};
  std::vector<std::string_view> parts = base::split_list(path, ".");
  if (parts.size() != 2 && parts.size() != 3) parts.clear();
  return parts;
}

// Returns a fixed description of the section type for use in messages, which must not quote the
// file because it contains passwords.
std::string_view uci_place(std::string_view type) {
  if (type.starts_with("wireguard_")) return "a WireGuard peer";
  if (is_one_of(type, {"redirect", "rule", "nat"})) return "a firewall or routing rule";
  if (is_one_of(type, {"route", "route6"})) return "a route";
  return is_one_of(type, {"dhcp", "dnsmasq", "tag", "boot"}) ? "a DHCP or DNS setting"
                                                             : "an OpenWrt setting";
}

// Collects the sections and options of a UCI file that the import uses.
class UciSections {
 public:
  explicit UciSections(Inventory& inventory)
      : inventory_(inventory), findings_(inventory.findings()) {}

  std::vector<UciSection> read(std::string_view text) {
    UciWords words;
    // The first line of the current statement, or 0 between statements.
    std::uint64_t first_line = 0;
    std::size_t bytes = 0;
    for (Lines lines(text); lines.next(findings_);) {
      if (first_line == 0) first_line = lines.number();
      bytes += lines.text().size() + 1;
      if (!check_statement_size(bytes, first_line, findings_)) break;
      if (!words.add_line(lines.text())) continue;
      statement(words.take(), std::exchange(first_line, 0));
      bytes = 0;
    }
    if (first_line != 0) refuse_quote(first_line);
    return std::move(sections_);
  }

 private:
  void refuse_quote(std::uint64_t line) {
    findings_.stop(line, "a quote in this line is not closed: check whether the file is complete");
  }

  void statement(std::vector<std::string> words, std::uint64_t line) {
    if (words.empty()) return;
    const std::string first = words.front();
    if (first == "package") return;
    if (first == "config" && words.size() > 1) {
      // A section heading with an unclosed quote is refused, because the quote would hide the
      // options that follow.
      if (std::ranges::any_of(words, [](const auto& word) { return has_text(word, "\n"); }))
        return refuse_quote(line);
      return begin(words[1], words.size() > 2 ? words[2] : "", line);
    }
    if ((first == "option" || first == "list") && words.size() > 1) {
      if (words.size() > 2) set(words[1], words[2], first == "list", line);
      return;
    }
    const std::vector<std::string_view> path = uci_path(first);
    if (path.empty()) {
      is_wanted_ = false;
      return findings_.refuse(line, "the line is not a UCI statement such as config, option or "
                                    "list: remove it, or check the quotes before it");
    }
    words.front().erase(0, first.find('=') + 1);
    const std::string key = fmt::format("{}.{}", path[0], path[1]);
    if (path.size() == 2) {
      shown_section_ = key;
      const bool is_relevant = path[0] == "network" || path[0] == "dhcp";
      return begin(is_relevant ? words.front() : "", path[1], line);
    }
    // Start a new section if this option is not in the current section. The section's own
    // declaration line is missing if the user filtered the output of `uci show`.
    if (key != shown_section_) {
      shown_section_ = key;
      begin(type_of_section(path[0], path[1]), path[1], line);
    }
    for (std::size_t i = 0; i < words.size(); ++i) set(path[2], words[i], i > 0, line);
  }

  static std::string_view type_of_section(std::string_view package, std::string_view section) {
    if (package != "network" && package != "dhcp") return {};
    if (section.starts_with('@')) return section.substr(1, section.find('[') - 1);
    return package == "network" ? "interface" : "host";
  }

  void begin(std::string_view type, std::string_view name, std::uint64_t line) {
    place_ = uci_place(type);
    is_wanted_ =
        is_one_of(type, {"interface", "alias", "device", "dhcp", "host", "domain", "hostrecord"});
    if (!is_wanted_) return findings_.ignore("other UCI section");
    sections_.push_back({line, std::string(type), std::string(name)});
    count(line);
  }

  void set(std::string_view option, std::string_view value, bool is_list, std::uint64_t line) {
    if (is_one_of(option, {"ula_prefix", "ip6prefix"}))
      findings_.note_dropped(line, "IPv6 prefix delegation", value);
    else if (is_one_of(option, {"dhcp_option", "dhcp_option_force", "server", "serveraddress",
                                "listen_address", "address", "dns", "ntp"}) &&
             place_ == uci_place("dhcp"))
      inventory_.add_servers(line, place_, value);
    else if (!is_secret_name(option) && !is_one_of(option, {"name", "description"}))
      findings_.note_skipped(line, place_, value);
    if (!is_wanted_ ||
        !is_one_of(option, {"proto", "device", "ifname", "ipaddr", "netmask", "ip6addr", "gateway",
                            "ip6gw", "addresses", "disabled", "name", "vid", "interface", "start",
                            "limit", "ignore", "dynamicdhcp", "dhcpv4", "dhcp_option", "mac",
                            "duid", "ip", "enable", "type", "ports"}))
      return;
    // Refuse a value with a line break, because none of the imported options can have one. An
    // unclosed quote has probably swallowed the following options, which may include a secret key.
    if (has_text(value, "\n")) return refuse_quote(line);
    std::string& stored = sections_.back().options[std::string(option)];
    if (!is_list) stored.clear();
    if (!stored.empty()) stored += '\t';
    stored += value;
    if (check_statement_size(stored.size(), line, findings_)) count(line);
  }

  void count(std::uint64_t line) {
    constexpr std::size_t statements_max = 4 * entries_max;
    if (++statement_count_ > statements_max)
      findings_.stop(line, fmt::format("the file has more than {} sections and options: split the "
                                       "file", statements_max));
  }

  Inventory& inventory_;
  Findings& findings_;
  std::vector<UciSection> sections_;
  std::string_view place_ = uci_place({});  // Describes the current section in messages.
  // True if the current section is being collected, as the last element of sections_.
  bool is_wanted_ = false;
  std::string shown_section_;  // The current "package.section" in the output of `uci show`.
  std::size_t statement_count_ = 0;
};

class OpenWrtConfig {
 public:
  explicit OpenWrtConfig(Inventory& inventory) : inventory_(inventory), vrfs_(inventory) {}

  void read(const std::vector<UciSection>& sections) {
    for (const UciSection& section : sections)
      if (section.type == "device" && ipam::parse_vid(section["vid"]))
        vids_[section["name"]] = section["vid"];
    for (const UciSection& section : sections)
      if (section.type == "interface" || section.type == "alias") read_port(section);
    for (const UciSection& section : sections) {
      if (section.type == "dhcp") read_pool(section);
      if (is_one_of(section.type, {"host", "domain", "hostrecord"})) read_host(section);
      if (section.type == "device" && section["type"] == "vrf")
        vrfs_.define(section.line, section["name"], members_of(section));
    }
    vrfs_.check();
  }

 private:
  // Returns the names of the devices in a VRF. These are the VRF's ports and the VRF device itself,
  // which can also have addresses.
  static std::vector<std::string_view> members_of(const UciSection& vrf) {
    std::vector<std::string_view> members = base::split_list(vrf["ports"], base::blanks);
    members.push_back(vrf["name"]);
    return members;
  }

  void read_port(const UciSection& port) {
    if (port.is_on("disabled")) return inventory_.findings().ignore("disabled entry");
    // Import addresses only from static and WireGuard interfaces. With other protocols, `ipaddr` is
    // a requested address or the endpoint of a tunnel.
    if (!is_one_of(port["proto"], {"", "static", "wireguard"}))
      return inventory_.findings().ignore("dynamic interface address");
    const std::string device = description_from(port[port["device"].empty() ? "ifname" : "device"]);
    const auto vid = vids_.find(device);
    const ipam::Metadata metadata = {
        {"interface", device},
        {"vlan", vid == vids_.end() ? vid_in_name(device) : std::string(vid->second)}};
    const std::string netmask = description_from(port["netmask"]);
    for (const std::string_view option : {"ipaddr", "ip6addr", "addresses"})
      for (const std::string_view text : base::split_list(port[option], base::blanks)) {
        const auto own =
            inventory_.interface(port.line, option, text, option == "ipaddr" ? netmask : "");
        if (!own) continue;
        inventory_.add_interface(port.line, *own, port.name, metadata, Origin::made_up);
        vrfs_.add_network(port.line, device, own->network);
        if (own->address.family == ipam::Family::ipv4 && own->has_network)
          networks_.emplace(port.name, own->network);
      }
    for (const std::string_view option : {"gateway", "ip6gw"})
      if (!port[option].empty())
        if (const auto router = inventory_.address(port.line, option, port[option]))
          inventory_.add_router(port.line, {router, RouterRank::default_route});
  }

  void read_pool(const UciSection& pool) {
    Findings& findings = inventory_.findings();
    if (pool.is_on("ignore") || pool.is_off("dhcpv4")) return findings.ignore("disabled entry");
    const auto found = networks_.find(pool["interface"]);
    if (found == networks_.end()) {
      findings.ignore("DHCP pool without a network");
      return findings.warn(
          pool.line, fmt::format("the DHCP pool in line {} is not imported, because the file does "
                                 "not have the address of its interface. Import the output of "
                                 "`uci export network; uci export dhcp` as one file", pool.line));
    }
    const ipam::Prefix& network = found->second;
    for (const std::string_view option : base::split_list(pool["dhcp_option"], base::blanks))
      for (const std::string_view start : {"3,", "option:router,"})
        if (option.starts_with(start))
          inventory_.add_dhcp_routers(pool.line, option.substr(start.size()), network);
    if (pool.is_off("dynamicdhcp")) return;

    // The option `start` is an offset within the network, and `limit` is the number of addresses.
    auto offset = base::parse_integer<std::uint32_t>(pool["start"].empty() ? "100" : pool["start"]);
    if (const auto dotted = ipam::parse_address(pool["start"]))
      offset = static_cast<std::uint32_t>(dotted->value & ~network.mask());
    const auto limit =
        base::parse_integer<std::uint32_t>(pool["limit"].empty() ? "150" : pool["limit"]);
    if (!offset || !limit) return findings.refuse(pool.line, "start and limit must be numbers");
    const ipam::UsableRange usable = ipam::usable_range(network);
    Range range{usable.first, usable.last};
    range.first.value = std::max(usable.first.value, network.base.value + *offset);
    range.last.value = std::min(usable.last.value, range.first.value + *limit - 1);
    if (range.first <= range.last) return inventory_.add_pool(pool.line, {range});
    findings.warn(pool.line, fmt::format("the DHCP pool of {} is not imported, because start and "
                                         "limit select none of its addresses", to_string(network)));
  }

  void read_host(const UciSection& host) {
    if (host.is_off("enable")) return inventory_.findings().ignore("disabled entry");
    if (is_one_of(host["ip"], {"", "ignore"}))
      return inventory_.findings().ignore("host without a fixed address");
    const std::string id = description_from(host[host["mac"].empty() ? "duid" : "mac"]);
    for (const std::string_view text : base::split_list(host["ip"], base::blanks))
      if (const auto address = inventory_.address(host.line, "ip", text))
        inventory_.add_host(host.line, *address, {host["name"], id});
  }

  Inventory& inventory_;
  RouterVrfs vrfs_;
  std::map<std::string_view, std::string_view> vids_;  // The VLAN ID of each device, by name.
  // The first IPv4 network of each interface, by interface name.
  std::map<std::string_view, ipam::Prefix> networks_;
};

}  // namespace

// Detects any file in OpenWrt's UCI syntax. If such a file went to another format's reader, that
// reader could quote a line with a password in an error message.
Match match_openwrt(std::string_view head) {
  bool is_after_config = false;
  for (Lines lines(head); lines.next();) {
    const std::string_view line = base::trim(lines.text());
    if (line.empty() || line.starts_with('#')) continue;
    const std::vector<std::string_view> words = base::split_list(line, base::blanks);
    // dhcpd.conf also has "option" lines, but they neither follow a "config" line nor use single
    // quotes.
    const bool is_option = words.size() > 2 && (words[0] == "option" || words[0] == "list");
    if (is_option && (is_after_config || words[2].starts_with('\''))) return Match::certain;
    is_after_config = words[0] == "config" && (words.size() == 2 || words.size() == 3);
    const std::vector<std::string_view> path = uci_path(line);
    if (path.size() == 3 && (has_text(line, "='") || path[1].starts_with('@') ||
                             is_one_of(path[0], {"network", "dhcp", "wireless"})))
      return Match::certain;
  }
  return Match::none;
}

void read_openwrt(std::string_view text, Inventory& inventory) {
  const std::vector<UciSection> sections = UciSections(inventory).read(text);
  if (!inventory.findings().is_over()) OpenWrtConfig(inventory).read(sections);
}

}  // namespace transfer::devices
