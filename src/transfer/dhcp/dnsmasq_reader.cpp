// Reads the files of dnsmasq(8): the configuration, dhcp-hostsfile, dhcp-optsfile and the lease
// file.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "transfer/dhcp/dnsmasq_lexer.hpp"
#include "transfer/dhcp/includes.hpp"
#include "transfer/dhcp/lease_records.hpp"
#include "transfer/dhcp/readers.hpp"
#include "transfer/dhcp/statements.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/export/dnsmasq_settings.hpp"
#include "transfer/text/limits.hpp"

namespace transfer::dhcp {
namespace {

std::string without_brackets(std::string text) {
  std::erase_if(text, [](char c) { return c == '[' || c == ']'; });
  return text;
}

// Returns whether the address is only an IPv6 suffix such as ::56. dnsmasq combines such a suffix
// with the prefix of an interface.
bool is_suffix(const ipam::Address& address) {
  return address.family == ipam::Family::ipv6 && address.value >> 64 == 0;
}

// Returns the name of a tag without its prefix. Old configurations write a tag with "net:" or with
// no prefix.
std::string tag_name(std::string_view value) {
  if (starts_with_any(value, {"tag:", "set:", "net:"})) value.remove_prefix(4);
  return std::string(value);
}

// Returns the index of the value that gives the DHCP option's number or name. Any tags come before
// that value.
std::size_t option_index(const std::vector<std::string>& values) {
  const auto is_option = [](const std::string& value) {
    return base::parse_integer<std::uint64_t>(value) ||
           starts_with_any(base::lower_case(value),
                           {"option:", "option6:", "encap:", "vi-encap:", "vendor:"});
  };
  return static_cast<std::size_t>(std::ranges::find_if(values, is_option) - values.begin());
}

// Returns whether the values are a line of a dhcp-optsfile rather than of a dhcp-hostsfile.
bool is_option_line(const std::vector<std::string>& values) {
  const std::size_t index = option_index(values);
  for (std::size_t i = 0; i < index; ++i)
    if (!values[i].starts_with("tag:")) return false;
  return index < values.size();
}

class DnsmasqParser {
 public:
  explicit DnsmasqParser(Findings& findings)
      : findings_(findings), inventory_(findings, dhcp_server_rules), includes_(findings) {}

  void feed(std::string_view text) { read_lines(file_, text); }
  void finish() {
    read_lines(file_, "\n");
    for (const RangeWithoutMask& range : ranges_without_mask_) {
      auto mask = netmasks_.find(range.tag);
      if (mask == netmasks_.end()) mask = netmasks_.find("");
      if (mask != netmasks_.end()) add_subnet(range.line, range.first, mask->second);
    }
    if (!inventory_.has_content()) includes_.refuse_if_unread();
    inventory_.finish();
  }

 private:
  struct File {
    // The setting that applies to every line of a dhcp-hostsfile or dhcp-optsfile. The lines of
    // these files have only values.
    std::string implied_setting = {};
    std::string unfinished = {};
    std::uint64_t line = 1;
  };
  struct RangeWithoutMask {
    std::uint64_t line = 0;
    ipam::Address first;
    std::string tag;
  };

  void read_lines(File& file, std::string_view text) {
    while (!text.empty() && !findings_.is_over()) {
      const std::size_t end = text.find('\n');
      file.unfinished += text.substr(0, end);
      if (file.unfinished.size() > record_bytes_max)
        return findings_.stop(file.line,
                              fmt::format("the line is longer than {} bytes", record_bytes_max));
      if (end == std::string_view::npos) return;
      text.remove_prefix(end + 1);
      read_line(std::exchange(file.unfinished, {}), file.implied_setting, file.line++);
    }
  }

  void read_line(std::string_view text, const std::string& implied_setting, std::uint64_t number) {
    if (const auto words = dnsmasq_lease_words(text); !words.empty())
      return read_lease(words, number);
    if (text.starts_with("duid ")) return findings_.ignore("duid");
    DnsmasqLine line = split_dnsmasq_line(text);
    if (line.setting.empty() && line.values.empty()) return;
    if (line.setting.empty()) line.setting = implied_setting;
    if (line.setting.empty() && (line.values.size() > 1 || dnsmasq_mac(line.values.front())))
      line.setting = is_option_line(line.values) ? "dhcp-option" : "dhcp-host";
    const std::string& setting = line.setting;
    if (setting == "dhcp-host") return read_host(line, number);
    if (setting == "dhcp-range") return read_pool(line, number);
    if (setting == "dhcp-option" || setting == "dhcp-option-force")
      return read_option(line, number);
    if (setting == "host-record") return read_host_record(line, number);
    if (!line.values.empty() &&
        is_one_of(setting, {"conf-file", "conf-dir", "dhcp-hostsfile", "dhcp-hostsdir",
                            "dhcp-optsfile", "dhcp-optsdir"}))
      return include(line, number);
    read_other(line, number);
  }

  void read_other(const DnsmasqLine& line, std::uint64_t number) {
    const std::string& setting = line.setting;
    findings_.ignore(setting_name(setting));
    if (setting.empty())
      return findings_.warn(number, "this line is not a setting of dnsmasq and is not imported");
    if (is_one_of(setting, {"addn-hosts", "hostsdir", "read-ethers", "conf-script"}))
      return findings_.warn(number, fmt::format("the hosts that dnsmasq gets through {} were not "
                                                "read: import them separately", setting));
    for (const std::string& value : line.values) {
      // Without a router option, dnsmasq announces its own address as the router.
      if (setting == "listen-address" && ipam::parse_address(value) && !value.contains(':'))
        add_router_option(number, value, RouterRank::listen_address, std::nullopt, inventory_);
      else if (is_one_of(setting, {"listen-address", "server", "local", "rev-server", "address",
                                   "dhcp-boot", "pxe-service", "dhcp-relay", "dhcp-proxy",
                                   "auth-server", "auth-peer"}))
        inventory_.add_servers(number, setting, value);
      else
        findings_.note_skipped(number, setting_name(setting), value);
    }
  }

  // Reads the values of dhcp-host, such as
  // "00:1c:c4:78:ec:46,set:printers,prt1,10.0.0.9,[2001:db8::9],12h". They may come in any order.
  void read_host(const DnsmasqLine& line, std::uint64_t number) {
    std::vector<std::string> addresses;
    std::string hostname, macs, settings;
    for (const std::string& value : line.values) {
      if (const auto mac = dnsmasq_mac(value))
        append(macs, " ", *mac);
      else if (is_written_as_address(value))
        addresses.push_back(without_brackets(value));
      else if (const auto digits = read_mac(value); digits && &value == line.values.data())
        macs = *digits;
      else if (hostname.empty() && value.find_first_of(":*") == std::string::npos &&
               value != "ignore" && !is_lease_time(value))
        hostname = value;
      else
        append(settings, ",", value);
    }
    if (addresses.empty()) return findings_.ignore("dhcp-host without an address");
    // The address of a host with "ignore" is imported, because dnsmasq also keeps that address out
    // of its pools.
    if (std::ranges::contains(line.values, "ignore"))
      findings_.warn(number, "dnsmasq ignores this host, but its address is imported: release "
                             "the address if it is not in use");
    const Host host{.name = hostname,
                    .identifiers = macs,
                    .description = line.comment,
                    .kind = Host::Kind::declaration,
                    .metadata = {{"dnsmasq", settings}}};
    for (const std::string& text : addresses) add_host(host, text, number);
  }

  void add_host(Host host, const std::string& text, std::uint64_t number) {
    const auto parsed = read_interface(text);
    if (!parsed) return findings_.refuse(number, parsed.error());
    if (is_suffix(parsed->address) || parsed->address.value == 0)
      return skip_suffix({parsed->address, parsed->address}, number);
    const bool is_block = parsed->has_network && parsed->address.family == ipam::Family::ipv6;
    if (is_block) host.last = parsed->network.last();
    inventory_.add_host(number, is_block ? parsed->network.base : parsed->address, host);
  }

  void skip_suffix(const Range& range, std::uint64_t number) {
    findings_.ignore("address without a prefix");
    if (range.last.value == 0) return;
    findings_.warn(number, fmt::format("{} is not imported, because dnsmasq takes its prefix from "
                                       "an interface: allocate or reserve the full address "
                                       "manually", range_text(range)));
  }

  // Reads the values of host-record: "name[,name…],address[,address][,TTL]".
  void read_host_record(const DnsmasqLine& line, std::uint64_t number) {
    std::string hostname, aliases;
    for (const std::string& value : line.values) {
      if (is_written_as_address(value))
        add_host({.name = hostname,
                  .description = line.comment,
                  .kind = Host::Kind::dns_record,
                  .aliases = aliases},
                 value, number);
      else if (hostname.empty())
        hostname = value;
      else
        append(aliases, " ", value);
    }
  }

  // Reads the values of dhcp-range, which have this form:
  //   [tags,]first[,last][,mode][,netmask[,broadcast] or prefix length][,lease time]
  void read_pool(const DnsmasqLine& line, std::uint64_t number) {
    std::vector<std::string> addresses;
    std::string mask, tag, settings;
    bool is_dynamic = true;
    for (const std::string& value : line.values) {
      const bool is_ipv6 = !addresses.empty() && addresses[0].contains(':');
      const bool is_address = is_written_as_address(value);
      const bool is_mask =
          is_ipv6 ? base::parse_integer<std::uint64_t>(value).value_or(INT32_MAX) <= 128
                  : is_address && !addresses.empty() &&
                        (addresses.size() == 2 || value.starts_with("255."));
      if (is_mask && mask.empty())
        mask = value;
      else if (is_address && mask.empty())
        addresses.push_back(without_brackets(value));
      else if (!is_address)
        append(settings, ",", value);
      if (addresses.empty() && !value.starts_with("tag:")) tag = tag_name(value);
      if (!addresses.empty() && is_one_of(base::lower_case(value), {"static", "proxy"}))
        is_dynamic = false;
    }
    if (addresses.empty()) return findings_.refuse(number, "the dhcp-range has no address");
    const auto range = read_range_ends(number, addresses.front(), addresses.back(), findings_);
    if (!range) return;
    if (is_suffix(range->first) || range->last.value == 0) return skip_suffix(*range, number);
    if (mask.empty() && range->first.family == ipam::Family::ipv6) mask = "64";
    if (mask.empty())
      ranges_without_mask_.push_back({number, range->first, tag});
    else
      add_subnet(number, range->first, mask);
    range_tags_.insert(tag);
    if (is_dynamic && addresses.size() > 1)
      inventory_.add_pool(
          number, {*range, line.comment.empty() ? "DHCP" : line.comment, {{"dnsmasq", settings}}});
    else if (mask.empty())
      findings_.ignore("dhcp-range without a pool or a netmask");
  }

  void add_subnet(std::uint64_t number, const ipam::Address& address, std::string_view mask) {
    const auto parsed = read_interface(ipam::to_string(address), mask);
    if (!parsed) return findings_.refuse(number, parsed.error());
    if (parsed->has_network)
      inventory_.add_network(number,
                             {.prefix = parsed->network, .is_served = true, .is_implied = true});
  }

  // Reads the values of dhcp-option: "[tags,]option[,value…]".
  void read_option(const DnsmasqLine& line, std::uint64_t number) {
    const std::vector<std::string>& values = line.values;
    const std::size_t index = option_index(values);
    if (index + 1 >= values.size()) return findings_.ignore(line.setting);
    const std::string option = base::lower_case(values[index]);
    const std::string tag = index == 0 ? "" : tag_name(values[0]);
    const bool is_router =
        option == "option:router" || base::parse_integer<std::uint64_t>(option) == 3;
    if (!is_router) findings_.ignore(line.setting);
    const auto netmask = ipam::parse_address(values[index + 1]);
    if ((option == "option:netmask" || base::parse_integer<std::uint64_t>(option) == 1) && netmask)
      netmasks_[tag] = ipam::to_string(*netmask);
    RouterRank rank = RouterRank::of_server;
    if (index > 0)
      rank =
          index == 1 && range_tags_.contains(tag) ? RouterRank::of_subnet : RouterRank::of_client;
    for (std::size_t i = index + 1; i < values.size(); ++i) {
      if (!is_router)
        inventory_.add_servers(number, line.setting, values[i]);
      else if (values[i] == "0.0.0.0")
        findings_.warn(number, "the router 0.0.0.0 stands for the machine that runs dnsmasq: "
                               "check the gateway of its network");
      else
        add_router_option(number, values[i], rank, std::nullopt, inventory_);
    }
  }

  void read_lease(const std::vector<std::string_view>& words, std::uint64_t number) {
    const auto range = read_range_ends(number, words[2], words[2], findings_);
    if (!range) return;
    inventory_.add_lease(number, range->first, dnsmasq_lease(words));
  }

  void include(const DnsmasqLine& line, std::uint64_t number) {
    const std::string& path = line.values.front();
    std::string implied_setting;
    if (line.setting.starts_with("dhcp-hosts")) implied_setting = "dhcp-host";
    if (line.setting.starts_with("dhcp-opts")) implied_setting = "dhcp-option";
    const auto parse = [this, &implied_setting](std::string_view text) {
      File file{implied_setting};
      read_lines(file, text);
      read_lines(file, "\n");
    };
    // In conf-dir, a value such as "*.conf" after the directory selects files with that suffix, and
    // a value such as ".bak" excludes them.
    const auto is_wanted = [&line](std::string_view name) {
      if (name.starts_with('.') || name.ends_with('~') ||
          (name.starts_with('#') && name.ends_with('#')))
        return false;
      bool has_selection = false, is_selected = false;
      for (std::size_t i = 1; i < line.values.size(); ++i) {
        const std::string_view suffix = line.values[i];
        if (!suffix.starts_with('*') && name.ends_with(suffix)) return false;
        has_selection = has_selection || suffix.starts_with('*');
        is_selected = is_selected || (suffix.starts_with('*') && name.ends_with(suffix.substr(1)));
      }
      return is_selected || !has_selection;
    };
    if (line.setting.ends_with("dir") || (!implied_setting.empty() && includes_.is_directory(path)))
      includes_.read_directory(path, number, is_wanted, parse);
    else
      includes_.read_file(path, number, parse);
  }

  Findings& findings_;
  Inventory inventory_;
  Includes includes_;
  File file_;
  std::vector<RangeWithoutMask> ranges_without_mask_;
  std::map<std::string, std::string> netmasks_;  // The netmasks that dhcp-option sets, by tag.
  std::set<std::string> range_tags_;
};

// Scores a line that has values but no setting name, as in a dhcp-hostsfile. The score is cautious,
// because the line could also be a row of a CSV file.
Match match_values(const std::vector<std::string>& values) {
  if (values.size() < 2) return Match::none;
  if (dnsmasq_mac(values[0]) || starts_with_any(values[0], {"id:", "set:", "tag:", "option:"}))
    return Match::likely;
  const auto has_space = [](const std::string& value) { return value.contains(' '); };
  const bool is_host = std::ranges::any_of(values, is_written_as_address) &&
                       std::ranges::none_of(values, has_space);
  return is_host ? Match::possible : Match::none;
}

Match match_setting(const DnsmasqLine& line) {
  if (line.values.empty())
    return is_one_of(line.setting, {"domain-needed", "bogus-priv", "expand-hosts", "no-resolv",
                                    "bind-interfaces", "dhcp-authoritative"})
               ? Match::certain : Match::possible;
  if (starts_with_any(line.setting, {"dhcp-host", "dhcp-range", "dhcp-opt"}) ||
      is_one_of(line.setting, {"conf-file", "conf-dir", "host-record", "addn-hosts"}))
    return Match::certain;
  return Match::possible;
}

}  // namespace

Match match_dnsmasq(std::string_view head) {
  const std::vector<std::string_view> lines = content_lines(head);
  if (lines.empty())
    return match_comments(head, {"for dnsmasq", "dnsmasq.conf", "dhcp-range=", "dhcp-host="});
  std::size_t fitting_count = 0;
  bool has_signature = false, has_host = false;
  Match first_values = Match::none;
  for (const std::string_view& text : lines) {
    const DnsmasqLine line = split_dnsmasq_line(text);
    Match match = line.setting.empty() ? match_values(line.values) : match_setting(line);
    if (&text == lines.data() && line.setting.empty()) first_values = match;
    if (!dnsmasq_lease_words(text).empty()) match = Match::certain;
    if (match != Match::none) ++fitting_count;
    has_signature = has_signature || match == Match::certain;
    has_host = has_host || match == Match::likely;
  }
  if (2 * fitting_count < lines.size() || starts_with_any(lines.front(), {"<", "{", "/"}))
    return Match::none;
  if (has_signature) return Match::certain;
  return has_host ? first_values : Match::none;
}

std::unique_ptr<FormatReader> make_dnsmasq(std::string_view /*head*/) {
  return std::make_unique<ParserReader<DnsmasqParser>>();
}

}  // namespace transfer::dhcp
