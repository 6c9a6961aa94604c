#include "syncer/dns/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "base/file.hpp"
#include "base/try.hpp"
#include "cli/support/service_options.hpp"
#include "ipam/model/address.hpp"
#include "syncer/dns/kerberos.hpp"
#include "syncer/dns/keytab.hpp"
#include "syncer/dns/runner.hpp"
#include "transfer/export/zone.hpp"
#include "transfer/export/zone_record.hpp"

namespace syncer::dns {
namespace {

constexpr std::size_t key_file_bytes_max = 64 * 1024;
constexpr std::uint64_t ttl_seconds_max = 0x7fff'ffff;  // RFC 2181 §8
// The maximum interval between two comparisons of a zone with the address plan. Each comparison can
// refresh the zone's bookmark record, which should not become much older than one day.
constexpr std::uint64_t interval_seconds_max = 86'400;

std::expected<Credentials, std::string> credentials_of(std::string_view text,
                                                       std::string_view host) {
  if (is_keytab(text)) {
    TRY(auto kerberos, Kerberos::open(text, host));
    return Credentials(std::move(kerberos));
  }
  TRY(auto key, parse_key_file(text));
  return Credentials(std::move(key));
}

std::expected<Credentials, cli::CommandError> read_key_file(const std::string& file,
                                                            std::string_view host) {
  const auto text = base::read_file(file, key_file_bytes_max);
  if (!text)
    return std::unexpected(cli::usage(fmt::format(
        "cannot read the key file {}: {}. Check --key-file", file, text.error().message())));
  auto key = credentials_of(*text, host);
  if (!key)
    return std::unexpected(
        cli::usage(fmt::format("cannot use the key file {}: {}", file, key.error())));
  return *std::move(key);
}

std::expected<client::Endpoint, std::string> parse_dns_server(const std::string& text) {
  constexpr std::uint16_t dns_port = 53;
  if (ipam::parse_address(text)) return client::Endpoint{text, dns_port};
  const bool has_port = text.contains(':') && !text.ends_with(']');
  return client::parse_endpoint(has_port ? text : fmt::format("{}:{}", text, dns_port));
}

std::expected<Options, cli::CommandError> read_sync_options(const cli::Arguments& arguments) {
  Options options;
  for (const std::string& text : arguments.positionals()) {
    const auto zone = transfer::parse_zone_name(text);
    if (!zone)
      return std::unexpected(cli::usage(fmt::format("invalid zone '{}': {}", text, zone.error())));
    if (!std::ranges::contains(options.zones, *zone)) options.zones.push_back(*zone);
  }
  if (arguments.has("once")) options.mode = Mode::once;
  if (arguments.has("dry-run")) options.mode = Mode::dry_run;
  options.resets = arguments.has("reset");
  if (options.resets && options.mode == Mode::follow)
    return std::unexpected(cli::usage("--reset requires --once or --dry-run"));
  const auto number = [&arguments](const std::string& name, std::uint64_t fallback,
                                   std::uint64_t minimum, std::uint64_t maximum) {
    return cli::parse_number("--" + name, arguments.get(name).value_or(std::to_string(fallback)),
                             minimum, maximum);
  };
  const auto ttl = number("ttl", options.ttl_seconds, 0, ttl_seconds_max);
  const auto interval = number("interval", options.interval_ms / 1000, 1, interval_seconds_max);
  const auto percent = number("max-deletions", options.deletions_percent_max, 0, 100);
  for (const auto* const parsed : {&ttl, &interval, &percent})
    if (!*parsed) return std::unexpected(cli::usage(parsed->error()));
  options.ttl_seconds = static_cast<std::uint32_t>(*ttl);
  options.interval_ms = static_cast<std::int64_t>(*interval) * 1000;
  options.deletions_percent_max = *percent;
  return options;
}

// Reads all settings except the key, because its file may be a pipe that can be read only once.
std::expected<Configuration, cli::CommandError> read_configuration(
    const cli::Arguments& arguments) {
  TRY(auto options, read_sync_options(arguments));
  const auto server_text = arguments.get("dns-server");
  if (!server_text)
    return std::unexpected(
        cli::usage("--dns-server is required; give the primary server of the zones"));
  if (!arguments.has("key-file"))
    return std::unexpected(
        cli::usage("--key-file is required; create a key with `tsig-keygen ipam`, "
                   "or give a Kerberos keytab"));
  const auto server = parse_dns_server(*server_text);
  if (!server)
    return std::unexpected(cli::usage(fmt::format(
        "--dns-server must be HOST or HOST:PORT, but '{}' {}", *server_text, server.error())));
  const auto forward = std::ranges::find_if(
      options.zones, [](const std::string& zone) { return !transfer::reverse_prefix(zone); });
  std::string domain = forward != options.zones.end() ? *forward : "";
  if (const auto text = arguments.get("domain")) {
    const auto parsed = transfer::parse_host_name(*text);
    if (!parsed)
      return std::unexpected(cli::usage(
          fmt::format("--domain must be a domain name such as example.com, not '{}'", *text)));
    domain = *parsed;
  }
  return Configuration{std::move(options), *server, {}, arguments.get("vrf").value_or("default"),
                       std::move(domain), arguments.get("metrics-file").value_or("")};
}

cli::CommandResult check_dns_sync(const cli::Arguments& arguments) {
  TRY_VOID(read_configuration(arguments));
  return {};
}

// Warns if the zone's name is the reverse name of a single IPv4 address. Some providers name a
// classless reverse zone (RFC 2317) after its first address. ipam cannot tell the size of the zone
// from such a name.
void warn_if_single(cli::Io& io, const std::string& zone) {
  const auto address = transfer::pointer_address(zone);
  if (!address || address->family != ipam::Family::ipv4) return;
  io.err << fmt::format(
      "Warning: the zone {} can hold only the PTR record of {}. A zone for a part of a /24 needs "
      "its size in its name, as in 128/25.2.0.192.in-addr.arpa\n",
      zone, ipam::to_string(*address));
}

cli::CommandResult perform_dns_sync(cli::Context& context) {
  Configuration configuration = *read_configuration(context.arguments);
  TRY(configuration.credentials,
      read_key_file(context.arguments.get("key-file").value_or(""), configuration.dns_server.host));
  if (!std::holds_alternative<Key>(configuration.credentials))
    configuration.options.adapt_to_active_directory();
  for (const std::string& zone : configuration.options.zones) warn_if_single(context.io, zone);
  return run(context, configuration);
}

bool keeps_running(const cli::Arguments& arguments) {
  return !arguments.has("once") && !arguments.has("dry-run");
}

cli::CommandSpec dns_sync_spec() {
  return {
      "dns sync",
      "Keep DNS zones in sync with the allocations. This maintains A, AAAA, CNAME and PTR records.",
      {{.name = "ZONE",
        .help = "an existing forward or reverse zone, such as example.com or 10.in-addr.arpa",
        .repeats = true}},
      {{"dns-server", 0, "HOST[:PORT]",
        "primary DNS server of the zones (required). With a keytab, give the full hostname of one "
        "domain controller"},
       {"key-file", 0, "FILE",
        "Kerberos keytab, or file with a TSIG key in the format of tsig-keygen or as the single "
        "line hmac-sha256:NAME:SECRET (required)"},
       {"vrf", 0, "VRF", "VRF whose allocations are published in DNS", {}, "default"},
       {"domain", 0, "NAME",
        "domain to append to hostnames that contain no dot (default: the first forward zone that "
        "you give)"},
       {"ttl", 0, "SECONDS", "TTL of new DNS records, in seconds", {}, "300"},
       {"interval", 0, "SECONDS",
        "seconds between full checks, which compare every record of the zones with the allocations "
        "in ipam", {}, "300"},
       {"max-deletions", 0, "PERCENT",
        "stop updating a zone if a change would delete more than this percentage of the records "
        "that ipam manages there. Deleting up to 20 records is always allowed. Give 100 to turn "
        "off this safety check", {}, "50"},
       {"metrics-file", 0, "FILE",
        "write Prometheus metrics to this file after every synchronization attempt"},
       {"once", 0, "", "synchronize once and exit, instead of running continuously"},
       {"dry-run", 0, "", "show which records would change, without changing anything"},
       {"reset", 0, "",
        "start synchronizing from scratch, for example after you restore a backup. ipam takes over "
        "the DNS records that match its allocations, adds missing records and deletes none. "
        "Requires --once or --dry-run"}},
      {"ipam dns sync example.com 10.in-addr.arpa --dns-server ns1.example.com --key-file ipam.key",
       "ipam dns sync example.com --dns-server ns1.example.com --key-file ipam.key --dry-run"}};
}

}  // namespace

std::vector<cli::Command> commands() {
  return {{.spec = cli::with_service_options(dns_sync_spec()),
           .check = check_dns_sync,
           .perform = perform_dns_sync,
           .needs_server = keeps_running}};
}

}  // namespace syncer::dns
