// `ipam export`: what the server writes goes to standard output as it comes.
#include <algorithm>

#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/lists/list.hpp"
#include "cli/support/place_options.hpp"
#include "cli/support/where_option.hpp"
#include "transfer/export/writer.hpp"

namespace cli {

namespace {

constexpr std::size_t tail_bytes = 1000;  // more than the remarks on a zone or an inventory

std::string export_format_of(const Arguments& arguments) {
  return arguments.get("format").value_or(arguments.get("output") == "csv" ? "csv" : "json");
}

CommandResult check_export(const Arguments& arguments) {
  const std::string format = export_format_of(arguments);
  const auto parsed = transfer::parse_export_format(format);
  if (!parsed)
    return std::unexpected(usage("--format must be " + std::string(transfer::export_format_names) +
                                 ", not '" + format + "'"));
  const bool is_zone = *parsed == transfer::ExportFormat::zone;
  if (is_zone != arguments.has("zone"))
    return std::unexpected(usage("--format zone and --zone NAME must be used together"));
  for (const char* const option : {"name-server", "domain"})
    if (!is_zone && arguments.has(option))
      return std::unexpected(usage(std::string("--") + option + " requires --format zone"));
  if (arguments.has("raw") && *parsed != transfer::ExportFormat::csv)
    return std::unexpected(usage("--raw requires --format csv"));
  if (arguments.has("boot-settings") && *parsed != transfer::ExportFormat::dhcpd)
    return std::unexpected(usage("--boot-settings requires --format dhcpd"));
  return {};
}

// What the last comments of a zone file say of all of it: in a file, nobody would see them.
std::string_view remarks_of(std::string_view tail) {
  std::size_t begin = tail.size();
  while (begin > 1) {
    const std::size_t before = tail.rfind('\n', begin - 2);
    if (before == std::string_view::npos) break;
    const std::string_view line = tail.substr(before + 1);
    if (!line.starts_with("; ") || line.starts_with("; left out: ")) break;
    begin = before + 1;
  }
  return tail.substr(begin);
}

CommandResult export_rows(Context& context) {
  const Arguments& arguments = context.arguments;
  if (arguments.get("format") == "xlsx" && context.io.width > 0)
    return std::unexpected(
        usage("a workbook cannot be shown in a terminal: redirect the output to a "
              "file, as in `ipam export --format xlsx > ipam.xlsx`"));
  const std::string format = export_format_of(arguments);
  if (arguments.get("output").value_or(format) != format)
    context.client.warn("--output had no effect, because the export's --format is " + format);
  Query query{{"format", format}};
  if (const auto name = arguments.get("network")) {
    const auto id = find_network(context, *name);
    if (!id) return std::unexpected(id.error());
    query.emplace_back("network_id", *id);
  }
  for (const auto& [option, parameter] : {std::pair{"vrf", "vrf"},
                                          {"tag", "tag"},
                                          {"within", "within"},
                                          {"zone", "zone"},
                                          {"name-server", "name_server"},
                                          {"domain", "domain"}})
    if (const auto value = arguments.get(option)) query.emplace_back(parameter, *value);
  if (arguments.has("raw")) query.emplace_back("raw", "true");
  if (arguments.has("boot-settings")) query.emplace_back("boot_settings", "true");
  add_at(arguments, query);
  add_place_filters(arguments, query);
  TRY_VOID(add_where(context, "/export", query));
  std::ostream& out = context.io.out;
  std::string tail;
  const auto streamed = context.client.stream("/export", query, [&](std::string_view bytes) {
    if (!bytes.empty()) context.client.connection().keep_streaming_node();
    out << bytes;
    tail.append(bytes.substr(bytes.size() - std::min(bytes.size(), tail_bytes)));
    tail.erase(0, tail.size() - std::min(tail.size(), tail_bytes));
    return out.good();
  });
  if (!streamed) return std::unexpected(streamed.error());
  out.flush();
  if (!out.good()) return std::unexpected(failed("cannot write to standard output"));
  if (const auto warning = streamed->header("X-Ipam-Warning"))
    context.io.err << "warning: " << printable(*warning) << "\n";
  if (arguments.has("zone")) context.io.err << remarks_of(tail);
  if (const std::size_t at = tail.rfind("\n# warning: "); format == "ansible" && at != tail.npos)
    context.io.err << tail.substr(tail.find("warning", at));
  return {};
}

}  // namespace

std::vector<Command> export_commands() {
  return {
      {{"export",
        "Export networks, allocations and VLANs. They are written to standard output.",
        {},
        {{"format",
          'f',
          "FORMAT",
          "output format: json (default), csv, xlsx (an Excel workbook), hosts (a hosts file), "
          "zone (a DNS zone file), ansible (an inventory), or kea, kea6, dnsmasq or dhcpd (a file "
          "for that DHCP server). The formats json, csv and xlsx can be imported again with 'ipam "
          "import'",
          {"json", "csv", "xlsx", "hosts", "zone", "ansible", "kea", "kea6", "dnsmasq", "dhcpd"}},
         {"vrf", 0, "VRF", "export only this VRF"},
         {"tag", 0, "TAG",
          "export only objects with this tag. For the DHCP formats (kea, kea6, dnsmasq and dhcpd), "
          "the tag selects networks, and the default tag is 'dhcp'"},
         {"network", 0, "NETWORK", "export only this network, given by id or CIDR"},
         {"within", 0, "CIDR", "export only networks and allocations inside this CIDR"},
         {"site", 0, "NAME", "export only objects with this site"},
         {"tenant", 0, "NAME", "export only objects with this tenant"},
         {"role", 0, "NAME", "export only objects with this role"},
         at_option(),
         where_option("export only networks, reservations and allocations"),
         {"zone", 0, "NAME",
          "name of the DNS zone to export with --format zone, such as example.com or "
          "2.0.192.in-addr.arpa. A classless reverse zone is written as "
          "64/26.2.0.192.in-addr.arpa"},
         {"name-server", 0, "NAME",
          "name server of the zone that you export with --format zone (default: the zone's host "
          "named 'ns', if there is one)"},
         {"domain", 0, "NAME",
          "domain that --format zone appends to hostnames without a dot, such as web-01. For a "
          "forward zone, the default is the zone's name"},
         {"raw", 0, "",
          "write CSV values unchanged. By default, ipam puts an apostrophe before a value that a "
          "spreadsheet would run as a formula"},
         {"boot-settings", 0, "",
          "with --format dhcpd, write each allocation's dhcp.next-server and dhcp.boot-file into "
          "its host"}},
        {"ipam export --format csv > ipam.csv", "ipam export --format xlsx > ipam.xlsx",
         "ipam export --format kea > /etc/kea/ipam.json",
         "ipam export --format zone --zone example.com > example.com.zone",
         "ipam export --format zone --zone 2.0.192.in-addr.arpa --domain example.com "
         "> 192.0.2.zone"}},
       check_export,
       export_rows},
  };
}

}  // namespace cli
