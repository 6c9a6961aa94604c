#include "transfer/sighting_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "transfer/detection.hpp"
#include "transfer/sightings/parsers.hpp"
#include "transfer/syntax/text_reader.hpp"
#include "transfer/text/invisible.hpp"

namespace transfer::sightings {
namespace {

struct SeenFormat {
  std::string_view name;
  SeenHost::Evidence evidence;
  std::string_view description;
  bool (*matches)(std::string_view text);
  void (*parse)(std::string_view text, Findings& findings, const TakeHost& take);
};

void parse_neighbors_with_mac(std::string_view text, Findings& findings, const TakeHost& take) {
  parse_neighbors(text, findings, [&](std::uint64_t line, SeenHost host) {
    if (host.is_static) return findings.ignore("static neighbor entry");
    if (!host.mac.empty()) take(line, std::move(host));
  });
}

// The formats are tried in this order. Neighbor tables come last, because their check accepts any
// line with an IP address and a MAC address, including an expired dnsmasq lease.
constexpr auto seen_format_table = std::to_array<SeenFormat>({
    {"nmap", SeenHost::Evidence::reply, "the XML output of nmap (-oX)", is_nmap_xml, parse_nmap},
    {"snmp", SeenHost::Evidence::cache, "the output of snmpbulkwalk -OnqxetU", is_snmp_walk,
     parse_snmp_walk},
    {"windows-dhcp", SeenHost::Evidence::lease, "a CSV or XML file with leases of Windows DHCP",
     is_windows_lease_file, parse_windows_leases},
    {"kea", SeenHost::Evidence::lease, "a CSV lease file of Kea", is_kea_lease_file,
     parse_kea_leases},
    {"dnsmasq", SeenHost::Evidence::lease, "a lease file of dnsmasq", is_dnsmasq_lease_file,
     parse_dnsmasq_leases},
    {"dhcpd", SeenHost::Evidence::lease, "a lease file of ISC DHCP", is_dhcpd_lease_file,
     parse_dhcpd_leases},
    {"neighbors", SeenHost::Evidence::cache, "an ARP or neighbor table", is_neighbor_table,
     parse_neighbors_with_mac},
});

std::string decode_seen_file(std::string_view bytes, const Encoding* encoding, Findings& findings) {
  std::string text;
  if (bytes.size() > input_bytes_max) {
    findings.stop(0, fmt::format("the file is larger than {} MiB: split it",
                                 input_bytes_max >> 20));
  } else if (auto checked = check_file_type(bytes); !checked) {
    findings.stop(0, checked.error());
  } else if (encoding == nullptr && looks_binary(bytes)) {
    findings.stop(0, "this is a binary file, but a scan, a neighbor table or a lease file is text");
  } else {
    TextReader reader(encoding);
    reader.feed(bytes, text, findings);
    if (!findings.is_over()) reader.finish(text, findings);
  }
  return findings.error_count() > 0 ? std::string() : InvisibleFilter().clean(text);
}

const SeenFormat* choose_seen_format(std::string_view text, std::string_view name,
                                     Findings& findings) {
  for (const SeenFormat& format : seen_format_table) {
    if (name != "auto" && name != format.name) continue;
    if (format.matches(text)) return &format;
    if (name == "auto") continue;
    findings.stop(0, fmt::format("the file is not {}: check the file and its format",
                                 format.description));
    return nullptr;
  }
  findings.stop(0, "the format of the file was not recognized. It must be an ARP or neighbor table "
                   "with numeric addresses, the output of snmpbulkwalk -OnqxetU, the XML output "
                   "of nmap (-oX), or a lease file of Kea, dnsmasq, ISC DHCP or Windows DHCP");
  return nullptr;
}

}  // namespace

std::vector<std::string> seen_formats() {
  std::vector<std::string> names = {"auto"};
  for (const SeenFormat& format : seen_format_table) names.emplace_back(format.name);
  return names;
}

SeenFile read_seen_file(std::string_view bytes, std::string_view format, ipam::TimeMs now,
                        const Encoding* encoding) {
  Findings findings(0);
  findings.options().now = now;
  SeenFile file;
  const std::string text = decode_seen_file(bytes, encoding, findings);
  if (const SeenFormat* const chosen =
          has_content(text) ? choose_seen_format(text, format, findings) : nullptr) {
    file.format = chosen->name;
    file.may_lack_hosts = chosen->matches == is_neighbor_table && is_table_of_one_machine(text);
    chosen->parse(text, findings, [&](std::uint64_t /*line*/, SeenHost host) {
      host.evidence = chosen->evidence;
      file.hosts.push_back(std::move(host));
    });
  }
  file.errors = findings.errors();
  file.warnings = findings.warnings();
  file.ignored = findings.ignored();
  file.is_damaged = std::ranges::contains(file.ignored, unreadable_lease, &Ignored::kind);
  if (!file.errors.empty()) file.hosts.clear();
  return file;
}

}  // namespace transfer::sightings
