// Reads a dhcp-hostsfile of dnsmasq as declarations. The values of a line can have any order.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>
#include <utility>

#include "base/text.hpp"
#include "syncer/dhcp/comparison/declarations.hpp"
#include "transfer/dhcp/dnsmasq_lexer.hpp"
#include "transfer/export/dnsmasq_settings.hpp"

namespace syncer::dhcp {
namespace {

// Adds one host for each MAC address of the line.
void add_dnsmasq_hosts(Declarations& all, const std::vector<std::string>& words) {
  Declaration host{.kind = Declaration::Kind::host};
  std::set<std::string> identifiers;
  for (const std::string& word : words) {
    if (const auto mac = transfer::dhcp::dnsmasq_mac(word)) {
      identifiers.insert(*mac);
    } else if (ipam::parse_address(word)) {
      host.place = word;
      add_setting(host.own, address_setting, word);
    } else if (transfer::dhcp::is_lease_time(word)) {
      add_setting(host.own, "lease time", word);
    } else if (word == "ignore" || word.find_first_of(":*") != std::string::npos) {
      add_setting(host.own, word, "");
    } else {
      // dnsmasq ignores the domain of a host's name.
      add_setting(host.own, hostname_setting, word.substr(0, word.find('.')));
    }
  }
  if (identifiers.empty()) {
    identifiers.insert(words.front());
    host.own.erase(words.front());
  }
  for (const std::string& identifier : identifiers) {
    host.name = identifier;
    all.push_back(host);
  }
}

}  // namespace

Declarations dnsmasq_declarations(std::string_view text) {
  Declarations all;
  for (const std::string_view content : base::split_list(text, "\r\n")) {
    const transfer::dhcp::DnsmasqLine line = transfer::dhcp::split_dnsmasq_line(content);
    // A line such as dhcp-host=... belongs in a configuration file. If dnsmasq reads this file as
    // one, it would not start with ipam's lines.
    if (!line.setting.empty())
      all.push_back({.name = fmt::format("{}{}{} (not in the syntax of a dhcp-hostsfile)",
                                         line.setting, line.values.empty() ? "" : "=",
                                         fmt::join(line.values, ","))});
    else if (!line.values.empty())
      add_dnsmasq_hosts(all, line.values);
  }
  return all;
}

}  // namespace syncer::dhcp
