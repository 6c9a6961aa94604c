#include "cni/gc_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "base/try.hpp"
#include "cli/view.hpp"
#include "cni/collector.hpp"
#include "cni/machine.hpp"

namespace cni {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view usual_configurations = "/etc/cni/net.d";
constexpr std::string_view usual_cache = "/var/lib/cni/results";
constexpr std::string_view multus_cache = "/var/lib/cni/multus/results";
// The default minimum age, in seconds, of an allocation that gc may release. A runtime writes its
// cache entry only after the ADD has finished, and the kubelet allows an ADD to take four minutes.
constexpr std::string_view min_age_default = "300";
constexpr std::uint64_t min_age_seconds_max = 86'400;

Result<std::vector<fs::path>> configuration_files(const cli::Arguments& arguments) {
  const bool is_given = !arguments.positionals().empty();
  const std::vector<std::string> usual = {std::string(usual_configurations)};
  std::vector<fs::path> files;
  for (const std::string& path : is_given ? arguments.positionals() : usual) {
    if (std::error_code ignored; is_given && !fs::is_directory(path, ignored)) {
      files.emplace_back(path);
      continue;
    }
    const Done listed = for_each_file(path, !is_given, [&files](const fs::path& file) {
      if (const fs::path type = file.extension();
          type == ".conf" || type == ".conflist" || type == ".json")
        files.push_back(file);
    });
    if (!listed) return std::unexpected(listed.error());
  }
  std::ranges::sort(files);
  return files;
}

Result<std::vector<PluginSection>> sections_in_files(const cli::Arguments& arguments) {
  TRY(const auto files, configuration_files(arguments));
  std::vector<PluginSection> sections;
  for (const fs::path& file : files) {
    TRY(const auto text, read_file(file));
    const json::value configuration = parse_or_null(text);
    if (!configuration.is_object() && text.contains(plugin_name))
      return std::unexpected(Error{Code::invalid_json, file.string() + " is not valid JSON"});
    for (PluginSection& one : sections_of(configuration)) sections.push_back(std::move(one));
  }
  return sections;
}

CollectOptions options_of(const cli::Arguments& arguments, std::uint64_t min_age_seconds) {
  CollectOptions options;
  options.caches = {std::string(usual_cache), std::string(multus_cache)};
  options.caches_may_be_missing = !arguments.has("cache-dir");
  if (arguments.has("cache-dir")) options.caches = arguments.all("cache-dir");
  for (const auto& [option, key] : {std::pair{"server", "server"}, {"ca-cert", "ca_cert"},
                                    {"client-cert", "client_cert"}, {"client-key", "client_key"}})
    if (const auto value = arguments.get(option)) options.replaced_fields[key] = *value;
  if (arguments.has("token")) options.token = arguments.get("token").value_or("");
  options.min_age_ms = static_cast<std::int64_t>(min_age_seconds) * 1000;
  options.is_only_for_files = !arguments.positionals().empty();
  options.is_dry_run = arguments.has("dry-run");
  options.message = arguments.get("message").value_or("");
  options.is_forced = arguments.has("force");
  return options;
}

cli::CommandResult print_report(const CollectReport& report, cli::OutputFormat format,
                                cli::Io& io) {
  const json::array& rows = report.rows;
  const std::vector<cli::Column> columns = {{.title = "Network", .text = cli::field("network")},
                                            {.title = "Action", .text = cli::field("action")},
                                            {.title = "IP", .text = cli::field("ip")},
                                            {.title = "Hostname", .text = cli::field("hostname")},
                                            {.title = "Owner", .text = cli::field("owner")}};
  const std::vector<cli::Column> for_people = {
      {.title = "IP", .text = cli::field("ip")},
      {.title = "Action", .text = cli::field("action")},
      {.title = "Hostname", .text = cli::field("hostname"), .shrinks = true},
      {.title = "Network", .text = cli::field("network"), .shrinks = true},
      cli::secondary({.title = "Owner", .text = cli::field("owner")})};
  cli::View view{.json = json::serialize(rows), .csv = cli::render_csv(columns, rows)};
  if (rows.empty()) {
    view.message = std::ranges::any_of(report.errors, &Error::is_in_doubt)
                       ? "No release was confirmed."
                       : "No addresses were released.";
  } else {
    view.piped = cli::render_table(columns, rows);
    view.for_people = cli::render_table(cli::without_empty_columns(for_people), rows, io.canvas());
  }
  return cli::print(io, format, view);
}

cli::CommandResult perform_gc(const cli::Arguments& arguments, cli::OutputFormat format,
                              const cli::Hooks&, cli::Io& io) {
  const auto min_age = cli::parse_number(
      "--min-age", arguments.get("min-age").value_or(std::string(min_age_default)), 0,
      min_age_seconds_max);
  if (!min_age) return std::unexpected(cli::usage(min_age.error()));
  const auto sections = sections_in_files(arguments);
  if (!sections)
    return std::unexpected(cli::failed(sections.error().message + ". Nothing was released"));
  if (sections->empty() && !arguments.positionals().empty())
    return std::unexpected(cli::failed(fmt::format(
        "no configuration has an ipam section of type {}, so nothing was released", plugin_name)));
  const auto report = collect(*sections, options_of(arguments, *min_age));
  if (!report)
    return std::unexpected(cli::failed(report.error().message + ". Nothing was released"));
  for (const std::string& warning : report->warnings)
    io.print_note("Warning: " + cli::printable(warning));
  std::optional<cli::CommandError> failure;
  for (const Error& error : report->errors) {
    if (failure) io.print_note("Error: " + failure->message);
    failure = {error.code == Code::try_again_later ? cli::ExitCode::not_reachable
                                                   : cli::ExitCode::failed,
               cli::printable(fmt::format("{}. {}", error.message, error.details))};
  }
  TRY_VOID(print_report(*report, format, io));
  if (failure) return std::unexpected(*std::move(failure));
  return {};
}

cli::CommandSpec gc_spec() {
  return {"cni gc",
          "Release the addresses of stopped containers. This applies to containers that no longer "
          "run on this machine.",
          {{.name = "CONFIG",
            .help = fmt::format("CNI network configuration file, or a directory of such files "
                                "(default: {} and the configurations that the container runtime "
                                "has cached)", usual_configurations),
            .is_optional = true,
            .repeats = true}},
          {{.name = "cache-dir",
            .value_name = "DIR",
            .help = fmt::format("directory in which the container runtime caches CNI results "
                                "(default: {} and {})", usual_cache,
                                multus_cache),
            .repeats = true},
           {.name = "min-age",
            .value_name = "SECONDS",
            .help = "minimum age of an allocation, in seconds, before it can be released; this "
                    "delay protects containers that are still starting",
            .fallback = std::string(min_age_default)},
           {"dry-run", 0, "",
            "show what would happen without changing anything: which addresses would be released, "
            "and which would be allocated again to running containers"},
           {"force", 0, "",
            "release unused addresses even in a network for which the container runtime's cache "
            "lists no containers. By default, ipam skips such a network, because it may be reading "
            "the wrong cache"}},
          {"ipam cni gc --dry-run", "ipam cni gc /etc/cni/net.d/10-storage.conflist --force"}};
}

}  // namespace

std::vector<cli::Command> commands() { return {{.spec = gc_spec(), .perform_alone = perform_gc}}; }

}  // namespace cni
