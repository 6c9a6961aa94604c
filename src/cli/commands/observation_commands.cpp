#include "cli/commands/observation_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/commands/imported_file.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/observation_report.hpp"
#include "cli/support/subnets_option.hpp"
#include "transfer/sighting_reader.hpp"

namespace cli {
namespace {

constexpr std::string_view observation_statuses[] = {"unseen",   "reserved", "conflict", "unknown",
                                                     "mismatch", "stale",    "ok"};

CommandResult check_observation_import(const Arguments& arguments) {
  const std::vector<std::string> formats = transfer::sightings::seen_formats();
  const std::string format = arguments.get("format").value_or("auto");
  if (!std::ranges::contains(formats, format))
    return std::unexpected(usage(
        fmt::format("--format must be one of {}, not '{}'", fmt::join(formats, ", "), format)));
  if (const auto name = arguments.get("encoding"); name && !transfer::find_encoding(*name))
    return std::unexpected(
        usage(fmt::format("--encoding must be {}, not '{}'", transfer::encoding_advice, *name)));
  if (arguments.has("partial") && arguments.has("complete"))
    return std::unexpected(usage("give either --partial or --complete, not both"));
  return {};
}

// Reads the file, but stops just beyond the size limit. The parser then reports that the file is
// too large.
std::expected<std::string, CommandError> read_observed_bytes(Context& context) {
  const std::string name = context.arguments.positional(0);
  TRY(auto input, ImportedFile::open(context, name));
  std::string bytes, piece(std::size_t{64} << 10, '\0');
  while (input.stream() && bytes.size() <= transfer::sightings::input_bytes_max) {
    input.stream().read(piece.data(), static_cast<std::streamsize>(piece.size()));
    bytes.append(piece, 0, static_cast<std::size_t>(input.stream().gcount()));
  }
  if (input.is_broken())
    return std::unexpected(failed(fmt::format("cannot read {}: nothing was recorded", name)));
  return bytes;
}

std::string with_line_number(const transfer::ReadError& message) {
  return (message.position == 0 ? "" : fmt::format("line {}: ", message.position)) +
         printable(message.text);
}

CommandResult observation_import(Context& context) {
  const Arguments& arguments = context.arguments;
  TRY(const auto bytes, read_observed_bytes(context));
  const auto encoding = transfer::find_encoding(arguments.get("encoding").value_or(""));
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  transfer::sightings::SeenFile file = transfer::sightings::read_seen_file(
      bytes, arguments.get("format").value_or("auto"), now.count(),
      encoding ? &*encoding : nullptr);
  if (file.errors.size() == 1)
    return std::unexpected(
        failed("nothing was recorded: " + with_line_number(file.errors.front())));
  for (const transfer::ReadError& error : file.errors)
    context.io.print_note(with_line_number(error));
  if (!file.errors.empty())
    return std::unexpected(failed("nothing was recorded: the file has errors"));
  for (const transfer::ReadError& warning : file.warnings)
    context.io.print_note("Warning: " + with_line_number(warning));
  std::string summary = piped::line("Format", file.format);
  for (const transfer::Ignored& ignored : file.ignored)
    summary += piped::line("Skipped", fmt::format("{} ({})", ignored.kind, ignored.count));
  TRY_VOID(print(context, {.piped = summary}));
  if (file.may_lack_hosts && !arguments.has("complete"))
    for (transfer::SeenHost& host : file.hosts) host.is_partial = true;
  return report_hosts(context, {.hosts = file.hosts, .is_damaged = file.is_damaged}).result;
}

CommandResult check_observation_list(const Arguments& arguments) {
  if (!arguments.positionals().empty() && arguments.positional(0).empty())
    return std::unexpected(usage("NETWORK must not be empty"));
  for (const std::string& status : split_list(arguments.get("status").value_or("")))
    if (!std::ranges::contains(observation_statuses, status))
      return std::unexpected(usage(fmt::format("--status must be one of {}, not '{}'",
                                               fmt::join(observation_statuses, ", "), status)));
  return check_limit(arguments);
}

// Only rows of several networks have the members `network` and `vrf`.
std::vector<Column> observation_columns_for_people() {
  const auto planned_mac = [](const boost::json::object& finding) {
    const std::string planned = text_of(finding, "planned_mac");
    return planned == text_of(finding, "mac") ? "" : planned;
  };
  const auto vrf = [](const boost::json::object& finding) {
    return text_of(finding, "vrf") == "default" ? "" : text_of(finding, "vrf");
  };
  return {{.title = "IP", .text = field("ip")},
          {.title = "Status", .text = observation_status, .is_state = true},
          {.title = "MAC", .text = field("mac")},
          {.title = "Hostname", .text = observed_host, .shrinks = true},
          {.title = "VRF", .text = vrf},
          {.title = "Other MAC", .text = field("other_mac")},
          {.title = "Planned MAC", .text = planned_mac},
          secondary({.title = "Last seen", .text = field("last_seen")}),
          secondary({.title = "Vendor", .text = vendor_text, .shrinks = true}),
          secondary({.title = "Same MAC as", .text = same_mac_text, .shrinks = true}),
          secondary({.title = "Network", .text = field("network")}),
          secondary({.title = "First seen", .text = field("first_seen")}),
          secondary({.title = "Allocation", .text = field("allocation_id")})};
}

CommandResult observation_list(Context& context) {
  const Arguments& arguments = context.arguments;
  Query query;
  // The ID of the listed network. It stays empty if the list spans several networks.
  std::string own_id;
  if (!arguments.has("all")) {
    TRY(const auto id, find_observed_network(context, arguments.positional(0)));
    if (!arguments.has("subnets")) own_id = id;
    else TRY_VOID(add_block_of_network(context, id, query));
  } else if (const auto vrf = arguments.get("vrf")) {
    query.emplace_back("vrf", *vrf);
  }
  if (const auto wanted = split_list(arguments.get("status").value_or("")); !wanted.empty())
    query.emplace_back("status", fmt::format("{}", fmt::join(wanted, ",")));
  // With --sort, the limit applies after the complete list has been sorted.
  const std::uint64_t limit = arguments.has("sort") ? UINT64_MAX : limit_or(arguments, UINT64_MAX);
  ListLayout layout{piped::observation_columns(own_id.empty()), "No observations found"};
  layout.for_people.columns = observation_columns_for_people();
  const ListRequest request{(own_id.empty() ? "" : "/networks/" + own_id) + "/observations", query,
                            limit};
  if (!own_id.empty())
    return print_own_list(context, own_id, request, std::move(layout), /*advises_always=*/true);
  return print_list(context, request, layout);
}

// Returns the query that names one argument of `observation forget`.
std::expected<Query, CommandError> forgotten_place(Context& context, std::string subject) {
  const bool is_range = !is_network_id(subject) && split_range(subject).size() == 2;
  if (is_range && !context.arguments.has("vacated"))
    return std::unexpected(
        usage("a range of addresses requires --vacated; give an address or a CIDR"));
  if (!is_range && has_host_bits(subject)) {
    TRY(subject, plain_address(context, subject));
  }
  std::string within = subject;
  if (is_range) {
    TRY(const auto bounds, plain_range(context, split_range(subject)));
    subject = bounds.front();
    within = bounds.front() + '-' + bounds.back();
  } else if (!ipam::parse_address(within) && !is_network_id(within)) {
    if (const auto prefix = ipam::parse_prefix(within); !prefix)
      return std::unexpected(failed(prefix.error()));
  }
  Query query;
  TRY_VOID(add_block(context, within, query));
  if (context.arguments.has("vacated")) query.emplace_back("vacated", "true");
  // Observations outlive their network, so the VRF 'default' may have some even without one.
  if (!context.arguments.has("vrf")) {
    TRY(const VrfMatch match, find_vrf(context, subject));
    if (match.is_elsewhere())
      context.client.warn(printable(fmt::format(
          "only the VRF default was changed, but {0} is in the VRF {1}; add --vrf {1}",
          match.subject, match.vrf.value_or(""))));
    else if (!match.vrf && match.is_ambiguous())
      context.client.warn("only the VRF default was changed, but " + match.ambiguity());
  }
  return query;
}

CommandResult observation_forget(Context& context) {
  std::vector<Query> places;
  for (const std::string& subject : context.arguments.positionals()) {
    TRY(places.emplace_back(), forgotten_place(context, subject));
  }
  std::string body;
  ipam::U128 sum = 0;
  for (const Query& place : places) {
    TRY(body, context.client.remove("/observations", place));
    TRY(const auto response, context.client.object(body));
    sum += base::parse_integer<std::uint64_t>(text_of(response, "forgotten")).value_or(0);
  }
  const std::string count = ipam::to_string(sum);
  if (places.size() > 1) body = fmt::format(R"({{"forgotten":{}}})", count);
  const std::string message =
      context.arguments.has("vacated")
          ? fmt::format("Forgot {} vacated address{}", count, sum == 1 ? "" : "es")
          : fmt::format("Forgot {} observation{}", count, sum == 1 ? "" : "s");
  return print(context, {.message = message,
                         .json = body,
                         .csv = fmt::format("Forgotten\r\n{}\r\n", count)});
}

}  // namespace

std::expected<std::string, CommandError> find_observed_network(Context& context,
                                                               const std::string& name) {
  if (name.contains('/') && !context.arguments.has("vrf")) {
    TRY(const VrfMatch match, find_vrf(context, name));
    if (match.vrf) return find_network_in(context, name, match.vrf, "vrf");
  }
  return find_network(context, name);
}

std::vector<Command> observation_commands() {
  const std::vector<std::string> formats = transfer::sightings::seen_formats();
  std::vector<OptionSpec> import_options = {
      {"format", 'f', "FORMAT",
       fmt::format("format of the file: {}. The default, auto, detects the format. Use neighbors "
                   "for an ARP or IPv6 neighbor table", fmt::join(formats, ", ")),
       formats},
      {"encoding", 0, "NAME", "encoding of a file that is not UTF-8, such as windows-1252"},
      {"complete", 0, "",
       "let the output of 'ip neigh' or 'arp' make other hosts silent or stale; use it if the "
       "table is a router's"}};
  for (OptionSpec& option : report_options()) import_options.push_back(std::move(option));
  return {
      {{"observation import",
        "Record which hosts are on the network, from a file. The file is an ARP table, an SNMP "
        "walk, an nmap scan or a DHCP lease file.",
        {{"FILE", "file to read, or - for standard input"}},
        import_options,
        {"ip -s neigh | ipam observation import -", "ipam observation import scan.xml --dry-run",
         "ipam observation import /var/lib/misc/dnsmasq.leases --vrf lab"}},
       check_observation_import,
       observation_import},
      {{"observation list",
        "Compare discovered hosts with the allocations. This lists the hosts that 'ipam scan' or "
        "'ipam observation import' found in a network.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        {{"status", 0, "A,B",
          "list only addresses with one of these statuses: unseen (allocated but never seen), "
          "unknown (seen but not allocated), reserved (seen in a reserved range, or released but "
          "still in a cache or lease), conflict (used by two MAC addresses), mismatch (seen with "
          "an unexpected MAC address), stale (last seen over 30 days before the latest scan) or "
          "ok"},
         subnets_option("hosts"),
         {.name = "all",
          .help = "list the hosts of all networks in which a scan or an import has found any, "
                  "instead of the hosts of one network",
          .replaces_positionals = true},
         {"vrf", 0, "VRF",
          "VRF of the network; needed only if several VRFs have it. With --all, only the "
          "networks in this VRF are listed"},
         {"limit", 0, "N", "maximum number of addresses to list"}},
        {"ipam observation list 192.168.1.0/24",
         "ipam observation list 192.168.1.0/24 --status unknown,conflict",
         "ipam observation list --all --status unseen,stale"}},
       check_observation_list,
       observation_list},
      {{"observation forget",
        "Forget the hosts discovered in an address range. ipam then stops skipping their addresses "
        "when it allocates. The former DHCP clients of the range are deleted too.",
        {{.name = "NETWORK",
          .help = "IP address, CIDR or network id whose discovered hosts ipam should forget. With "
                  "--vacated, it can also be a range such as 10.0.0.5-10.0.0.9",
          .repeats = true}},
        {{"vacated", 0, "",
          "instead free the addresses that were a gateway, in a DHCP pool or of a moved host, "
          "because no device uses them any more. All observations are kept"},
         {"vrf", 0, "VRF", "VRF of the addresses", {}, "default"}},
        {"ipam observation forget 192.168.1.0/24", "ipam observation forget 192.168.1.77",
         "ipam observation forget --vacated 192.168.1.100-192.168.1.150"}},
       nullptr,
       observation_forget},
  };
}

}  // namespace cli
