// Reads the format of hosts(5). An address may appear on several lines, which together become one
// allocation.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "base/text.hpp"
#include "transfer/dhcp/readers.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/rows/fields.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/syntax/line_reader.hpp"

namespace transfer::dhcp {
namespace {

// Returns whether the address is a standard entry of hosts files, such as a loopback or multicast
// address. This includes fe00::, which Debian and SUSE list as "ip6-localnet".
bool is_local(const ipam::Address& address) {
  static const std::array prefixes = {
      *ipam::parse_prefix("127.0.0.0/8"),  *ipam::parse_prefix("255.255.255.255/32"),
      *ipam::parse_prefix("224.0.0.0/24"), *ipam::parse_prefix("::1/128"),
      *ipam::parse_prefix("fe00::/9"),     *ipam::parse_prefix("fe80::/10"),
      *ipam::parse_prefix("ff00::/8"),     *ipam::parse_prefix("::ffff:127.0.0.0/104")};
  return std::ranges::any_of(prefixes, [&](const auto& one) { return one.contains(address); });
}

// Parses the address at the start of a line. Blocklists abbreviate 0.0.0.0 as "0", and macOS adds a
// zone, as in "fe80::1%lo0".
std::expected<ipam::Address, std::string> host_address(std::string_view word) {
  return read_address(word == "0" ? "0.0.0.0" : word.substr(0, word.find('%')));
}

// Returns the MAC address in the word, if any. A pasted list often has a MAC address after the
// hostname. Twelve hexadecimal digits without separators count as an alias instead, because Docker
// names its containers like that.
std::optional<std::string> pasted_mac(std::string_view word) {
  return word.find_first_of(":-.") == std::string_view::npos ? std::nullopt : read_mac(word);
}

// Returns whether the word is grouped like a MAC address, with six groups or groups of equal size.
// This excludes hostnames that happen to have twelve hexadecimal digits, such as "db-01.cafe.face".
bool has_mac_groups(std::string_view word) {
  const std::vector<std::string_view> groups = base::split_list(word, ":-.");
  const auto has_first_size = [&groups](auto group) { return group.size() == groups[0].size(); };
  return groups.size() == 6 || (groups.size() > 1 && std::ranges::all_of(groups, has_first_size));
}

// Returns whether the line comes from another kind of address list and not from a hosts file. In
// such a line, the address is followed by a netmask, a MAC address or the fields of `ip neigh`.
bool is_other_list(const std::vector<std::string_view>& words) {
  if (words.size() < 2) return false;
  const bool is_mac = has_mac_groups(words[1]) && read_mac(words[1]);
  const auto is_state = [](std::string_view word) {
    return is_one_of(word, {"lladdr", "FAILED", "INCOMPLETE"});
  };
  return is_mac || ipam::parse_address(words[1]) || std::ranges::any_of(words, is_state);
}

class HostsReader final : public LineReader {
 protected:
  void line(std::string_view text, std::string_view comment, std::uint64_t number,
            Findings& findings) override {
    const std::vector<std::string_view> words = base::split_list(text, " \t");
    if (words.empty()) return;
    const auto address = host_address(words.front());
    if (!address) return findings.refuse(number, address.error());
    if (address->value == 0) return findings.ignore("blocked name");
    if (is_local(*address)) return findings.ignore("address of the local machine");
    if (is_other_list(words))
      return findings.refuse(number, "the address is followed by a mask, an address or a MAC "
                                     "address instead of hostnames: if the file is a table, add a "
                                     "header row and import it as csv. Import an ARP table as "
                                     "neighbors");
    Names& names = hosts_.try_emplace(*address, Names{number}).first->second;
    for (std::size_t i = 1; i < words.size(); ++i) {
      if (names.hostname.empty())
        names.hostname = words[i];
      else if (const auto mac = pasted_mac(words[i]))
        append(names.macs, " ", *mac);
      else if (words[i] != names.hostname)
        append(names.aliases, " ", words[i]);
    }
    append(names.comment, "; ", comment);
  }

  void end(Findings& findings) override {
    for (const auto& [address, names] : hosts_) {
      if (findings.is_over()) return;
      add_object({{"type", "allocation", {}},
                  {"ip", ipam::to_string(address), {}},
                  {"hostname", names.hostname, {}},
                  {"description", names.comment, {}},
                  {"", names.aliases, "aliases"},
                  {"mac", names.macs, {}}},
                 names.first_line, findings);
    }
  }

 private:
  struct Names {
    std::uint64_t first_line = 0;
    std::string hostname = {};
    std::string aliases = {};
    std::string macs = {};
    std::string comment = {};
  };
  std::map<ipam::Address, Names> hosts_;
};

}  // namespace

Match match_hosts(std::string_view head) {
  const std::vector<std::string_view> lines = content_lines(head);
  if (lines.empty()) return match_comments(head, {"HOSTS file", "hosts file", "Host Database"});
  std::size_t host_count = 0, other_count = 0;
  bool has_localhost = false, begins_with_address = false;
  for (const std::string_view& line : lines) {
    const auto words = base::split_list(line.substr(0, line.find('#')), " \t");
    const bool has_address = !words.empty() && host_address(words.front());
    if (&line == lines.data()) begins_with_address = has_address;
    if (has_address && words.size() == 1) continue;
    const bool is_host = has_address && !is_other_list(words) &&
                         !consists_of(words[1], "0123456789.-") &&
                         words[1].find_first_of(",;|/") == std::string_view::npos;
    ++(is_host ? host_count : other_count);
    has_localhost = has_localhost || (is_host && words[1].starts_with("localhost"));
  }
  if (host_count == 0 || host_count < other_count) return Match::none;
  if (!begins_with_address) return Match::possible;
  return has_localhost ? Match::certain : Match::likely;
}

std::unique_ptr<FormatReader> make_hosts(std::string_view /*head*/) {
  return std::make_unique<HostsReader>();
}

}  // namespace transfer::dhcp
