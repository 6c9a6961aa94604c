#include "transfer/list_reader.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "transfer/fields.hpp"
#include "transfer/limits.hpp"
#include "transfer/values.hpp"

namespace transfer {

namespace {

constexpr std::size_t setting_bytes_max = 64;  // of a name that is no name of ours

std::vector<std::string_view> split_at(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  while (!(text = trimmed(text)).empty()) {
    const std::size_t end = text.find_first_of(separators);
    parts.push_back(trimmed(text.substr(0, end)));
    if (end == std::string_view::npos) break;
    text.remove_prefix(end + 1);
  }
  return parts;
}

void append(std::string& text, std::string_view separator, std::string_view more) {
  if (!text.empty() && !more.empty()) text += separator;
  text += more;
}

// "45m", "3600", "infinite": how long a lease is.
bool is_time(std::string_view text) {
  if (text == "infinite" || text == "deprecated") return true;
  const std::size_t end = text.find_first_not_of("0123456789");
  return end != 0 && (end == text.npos || (end + 1 == text.size() &&
                                           std::string_view("smhdw").find(text[end]) != text.npos));
}

// Addresses that every machine has, and that are no hosts of a plan.
bool is_local(const ipam::Address& address) {
  for (const std::string_view text : {"127.0.0.0/8", "0.0.0.0/32", "255.255.255.255/32", "::/127",
                                      "fe80::/10", "ff00::/8"})
    if (ipam::parse_prefix(text)->contains(address)) return true;
  return false;
}

}  // namespace

void ListReader::feed(std::string_view text, Findings& findings) {
  while (!text.empty() && !findings.is_over()) {
    const std::size_t end = text.find('\n');
    unfinished_ += text.substr(0, end);
    if (unfinished_.size() > record_bytes_max)
      return findings.stop(number_ + 1,
                           fmt::format("the line is longer than {} bytes", record_bytes_max));
    if (end == std::string_view::npos) return;
    text.remove_prefix(end + 1);
    take(std::exchange(unfinished_, {}), findings);
  }
}

void ListReader::finish(Findings& findings) {
  if (!unfinished_.empty()) take(std::exchange(unfinished_, {}), findings);
  if (!findings.is_over()) end(findings);
}

void ListReader::take(std::string_view text, Findings& findings) {
  ++number_;
  text = trimmed(text);
  if (text.starts_with(';') || text.starts_with("//")) return;
  const std::size_t mark = text.find('#');
  const std::string_view comment = mark == text.npos ? "" : trimmed(text.substr(mark + 1));
  text = trimmed(text.substr(0, mark));
  if (!text.empty()) line(text, comment, number_, findings);
}

void PrefixReader::line(std::string_view text, std::string_view, std::uint64_t number,
                        Findings& findings) {
  NetworkRow row;
  auto prefix = read_network(text);
  const std::size_t end = text.find_first_of(" \t,;");
  if (!prefix && end != std::string_view::npos && text.substr(0, end).find('/') != text.npos) {
    // "10.0.0.0/24 Office", "10.0.0.0/24, Office" or "10.0.0.0/24 - Office"
    prefix = read_network(text.substr(0, end));
    const std::size_t start = text.find_first_not_of(" \t,;-", end);
    if (start != std::string_view::npos) row.description = cleaned(text.substr(start));
  }
  if (!prefix) return findings.refuse(number, prefix.error());
  row.prefix = *prefix;
  findings.add(number, std::move(row));
}

void HostsReader::line(std::string_view text, std::string_view comment, std::uint64_t number,
                       Findings& findings) {
  const std::vector<std::string_view> words = split_at(text, " \t");
  // "fe80::1%lo0": an address of this machine's interface.
  const auto address = read_address(words.front().substr(0, words.front().find('%')));
  if (!address) return findings.refuse(number, address.error());
  if (is_local(*address)) return findings.ignore("address of the local machine");
  const auto [host, is_new] = hosts_.try_emplace(*address);
  if (is_new) host->second.number = number;
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (host->second.name.empty())
      host->second.name = words[i];
    else if (words[i] != host->second.name)
      append(host->second.aliases, " ", words[i]);
  }
  append(host->second.comment, "; ", comment);
}

void HostsReader::end(Findings& findings) {
  for (const auto& [address, host] : hosts_)
    add_object({{"type", "allocation", {}},
                {"ip", ipam::to_string(address), {}},
                {"hostname", host.name, {}},
                {"description", host.comment, {}},
                {"", host.aliases, "aliases"}},
               host.number, findings);
}

bool DnsmasqReader::is_host(std::string_view line) {
  const std::size_t end = line.find(',');
  return end != line.npos && read_mac(trimmed(line.substr(0, end)));
}

void DnsmasqReader::line(std::string_view text, std::string_view comment, std::uint64_t number,
                         Findings& findings) {
  const std::size_t equals = text.find('=');
  const std::string_view name = trimmed(text.substr(0, equals));
  const std::string_view value = equals == text.npos ? "" : text.substr(equals + 1);
  if (name == "dhcp-host") return host(value, comment, number, findings);
  // A file of its own with hosts (dhcp-hostsfile) has just their values.
  if (equals == text.npos && is_host(text)) return host(text, comment, number, findings);
  if (name == "dhcp-range") return range(value, comment, number, findings);
  findings.ignore(std::string(name.substr(0, setting_bytes_max)));
}

// "00:1c:c4:78:ec:46,set:printers,prt1,10.0.0.9,[2001:db8::9],12h", in any order.
void DnsmasqReader::host(std::string_view value, std::string_view comment, std::uint64_t number,
                         Findings& findings) {
  std::vector<std::string> addresses;
  std::string name, macs, settings;
  for (std::string_view part : split_at(value, ",")) {
    if (part.starts_with('[') && part.ends_with(']')) part = part.substr(1, part.size() - 2);
    const auto mac = read_mac(part);
    if (read_address(part))
      addresses.emplace_back(part);
    else if (mac)
      append(macs, " ", *mac);
    else if (name.empty() && part.find(':') == part.npos && part != "ignore" && !is_time(part))
      name = part;
    else  // "set:printers", "id:…", "12h"
      append(settings, ",", part);
  }
  if (addresses.empty()) return findings.ignore("dhcp-host without an address");
  for (const std::string& address : addresses)
    add_object({{"type", "allocation", {}},
                {"ip", address, {}},
                {"hostname", name, {}},
                {"description", std::string(comment), {}},
                {"", macs, "mac"},
                {"", settings, "dnsmasq"}},
               number, findings);
}

// "set:red,10.0.0.50,10.0.0.150,255.255.255.0,12h": the mask says which network it is.
void DnsmasqReader::range(std::string_view value, std::string_view comment, std::uint64_t number,
                          Findings& findings) {
  std::vector<std::string> addresses;
  std::string length, settings;
  for (const std::string_view part : split_at(value, ",")) {
    const bool is_length = addresses.size() == 2 && part.size() <= 3 &&
                           part.find_first_not_of("0123456789") == part.npos;
    if (read_address(part))
      addresses.emplace_back(part);
    else if (is_length)
      length = part;
    else
      append(settings, ",", part);
  }
  const bool is_range = addresses.size() >= 2 && settings.find("constructor:") == settings.npos;
  if (!is_range) return findings.ignore("dhcp-range without two addresses");
  if (addresses.size() > 2) length = addresses[2];
  if (const auto interface = read_interface(addresses[0], length);
      interface && interface->has_network)
    findings.add(number, NetworkRow{.prefix = interface->network, .is_implied = true});
  add_object({{"type", "reservation", {}},
              {"start", addresses[0], {}},
              {"end", addresses[1], {}},
              {"reason", comment.empty() ? "DHCP" : std::string(comment), {}},
              {"", settings, "dnsmasq"}},
             number, findings);
}

}  // namespace transfer
