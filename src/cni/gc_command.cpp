#include "cni/gc_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "cni/machine.hpp"
#include "cni/operations.hpp"
#include "cni/runtime_cache.hpp"

namespace cni {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view usual_configurations = "/etc/cni/net.d";
constexpr std::string_view usual_cache = "/var/lib/cni/results";
constexpr std::string_view multus_cache = "/var/lib/cni/multus/results";
// A runtime writes its cache entry after the ADD, and the kubelet waits four minutes for that.
constexpr std::string_view min_age_default = "300";
constexpr std::uint64_t min_age_seconds_max = 86'400;

Result<std::vector<fs::path>> files_in(const fs::path& directory, bool may_be_missing) {
  std::vector<fs::path> files;
  std::error_code error;
  for (fs::directory_iterator it(directory, error); !error && it != fs::directory_iterator();
       it.increment(error))
    if (std::error_code gone; !it->is_directory(gone)) files.push_back(it->path());
  if (error && (!may_be_missing || error != std::errc::no_such_file_or_directory))
    return base::fail(Error{Code::io_failure, fmt::format("cannot read the directory {}: {}",
                                                          directory.string(), error.message())});
  std::ranges::sort(files);
  return files;
}

Result<std::vector<CacheEntry>> read_caches(const cli::Arguments& arguments) {
  const bool is_given = arguments.has("cache-dir");
  const std::vector<std::string> usual = {std::string(usual_cache), std::string(multus_cache)};
  std::vector<CacheEntry> entries;
  for (const std::string& directory : is_given ? arguments.all("cache-dir") : usual) {
    const auto files = files_in(directory, !is_given);
    if (!files) return base::fail(files.error());
    for (const fs::path& file : *files) {
      const auto text = read_file(file);
      entries.push_back({file.filename(), text ? parse_or_null(*text) : json::value()});
    }
  }
  return entries;
}

Result<std::vector<fs::path>> configuration_files(const cli::Arguments& arguments) {
  const bool is_given = !arguments.positionals().empty();
  const std::vector<std::string> usual = {std::string(usual_configurations)};
  std::vector<fs::path> files;
  for (const std::string& path : is_given ? arguments.positionals() : usual) {
    if (std::error_code ignored; is_given && !fs::is_directory(path, ignored)) {
      files.emplace_back(path);
      continue;
    }
    const auto found = files_in(path, !is_given);
    if (!found) return base::fail(found.error());
    for (const fs::path& file : *found)
      if (const fs::path type = file.extension();
          type == ".conf" || type == ".conflist" || type == ".json")
        files.push_back(file);
  }
  return files;
}

// Multus keeps its networks in Kubernetes, so the caches are the only copy on the node.
Result<std::vector<PluginSection>> find_sections(const cli::Arguments& arguments,
                                                 const std::vector<CacheEntry>& entries) {
  const auto files = configuration_files(arguments);
  if (!files) return base::fail(files.error());
  std::vector<PluginSection> sections;
  for (const fs::path& file : *files) {
    const auto text = read_file(file);
    if (!text) return base::fail(text.error());
    const json::value configuration = parse_or_null(*text);
    if (!configuration.is_object() && text->find(plugin_name) != std::string::npos)
      return base::fail(Error{Code::invalid_json, file.string() + " is not valid JSON"});
    for (PluginSection& one : sections_of(configuration)) sections.push_back(std::move(one));
  }
  if (!arguments.positionals().empty()) return sections;
  std::set<std::string> in_files;
  for (const PluginSection& one : sections) in_files.insert(one.network);
  for (const CacheEntry& entry : entries)
    for (PluginSection& one : sections_of(entry))
      if (!in_files.contains(one.network) && std::ranges::find(sections, one) == sections.end())
        sections.push_back(std::move(one));
  return sections;
}

class Collector {
 public:
  Collector(const cli::Arguments& arguments, std::int64_t min_age_ms)
      : arguments_(arguments), min_age_ms_(min_age_ms) {}

  Done collect(const PluginSection& section) {
    const auto config = configure(section);
    if (!config) return base::fail(config.error());
    auto token = arguments_.has("token") ? arguments_.get("token").value_or("")
                                         : read_token(*config);
    if (!token) return base::fail(token.error());
    const auto connection = connect(*config, gc_timeout);
    if (!connection) return base::fail(connection.error());
    PlanClient client(**connection, *std::move(token));
    const auto held = allocations_of_node(*config, client);
    if (!held) return base::fail(held.error());
    // The caches are read after the allocations, so that they have every ADD that has finished.
    const auto entries = read_caches(arguments_);
    if (!entries) return base::fail(entries.error());
    const InUse used = attachments_in_use(*config, *entries);
    if (!held->empty() && !used.has_entry && !arguments_.has("force"))
      return base::fail(Error{
          Code::check_failed,
          fmt::format("no cache has an entry of this network, so no address of node {} was "
                      "released (it holds {})", config->node, held->size()),
          "Check --cache-dir. If no container on this node uses the network, add --force."});
    Done result = base::Ok{};
    for (const Allocation& allocation : *held)
      if (Done done = settle(*config, allocation, used, client); !done && result)
        result = std::move(done);
    return result;
  }

  const json::array& rows() const { return rows_; }

 private:
  Result<Config> configure(const PluginSection& section) const {
    json::value changed = section.section;
    for (const auto& [option, key] : {std::pair{"server", "server"}, {"ca-cert", "ca_cert"},
                                      {"client-cert", "client_cert"}, {"client-key", "client_key"}})
      if (const auto value = arguments_.get(option)) changed.get_object()[key] = *value;
    return read_config(section.network, changed, hostname());
  }

  Done settle(const Config& config, const Allocation& allocation, const InUse& used,
              PlanClient& client) {
    const bool is_dry_run = arguments_.has("dry-run");
    if (used.owners.contains(allocation.owner))
      return is_dry_run ? Done(base::Ok{}) : keep(config, allocation, client);
    const bool is_recent = allocation.age_ms < min_age_ms_;
    if (!is_recent && !is_dry_run)
      if (Done done = client.release(allocation); !done) return done;
    const char* const release = is_dry_run ? "would release" : "released";
    rows_.emplace_back(json::object{{"network", config.name},
                                    {"action", is_recent ? "too recent" : release},
                                    {"ip", ipam::to_string(allocation.address)},
                                    {"hostname", allocation.hostname},
                                    {"owner", allocation.owner}});
    return base::Ok{};
  }

  const cli::Arguments& arguments_;
  const std::int64_t min_age_ms_;
  json::array rows_;
};

void print_report(const json::array& rows, cli::OutputFormat format, cli::Io& io) {
  const std::vector<cli::Column> columns = {{"Network", cli::field("network")},
                                            {"Action", cli::field("action")},
                                            {"IP", cli::field("ip")},
                                            {"Hostname", cli::field("hostname")},
                                            {"Owner", cli::field("owner")}};
  if (format == cli::OutputFormat::json)
    io.out << json::serialize(rows) << '\n';
  else if (format == cli::OutputFormat::csv)
    io.out << cli::render_csv(columns, rows);
  else
    io.out << (rows.empty() ? "No addresses were released.\n"
                            : cli::render_table(columns, rows, 0));
}

cli::CommandResult perform_gc(const cli::Arguments& arguments, cli::OutputFormat format,
                              const cli::Hooks&, cli::Io& io) {
  const auto min_age = cli::parse_number(
      "--min-age", arguments.get("min-age").value_or(std::string(min_age_default)), 0,
      min_age_seconds_max);
  if (!min_age) return base::fail(cli::usage(min_age.error()));
  const auto entries = read_caches(arguments);
  const auto sections = entries ? find_sections(arguments, *entries)
                                : Result<std::vector<PluginSection>>(base::fail(entries.error()));
  if (!sections)
    return base::fail(cli::failed(sections.error().message + ". Nothing was released"));
  if (sections->empty() && !arguments.positionals().empty())
    return base::fail(cli::failed(fmt::format(
        "no configuration has an ipam section of type {}, so nothing was released", plugin_name)));
  Collector collector(arguments, static_cast<std::int64_t>(*min_age) * 1000);
  std::optional<cli::CommandError> failure;
  for (const PluginSection& section : *sections) {
    const Done done = collector.collect(section);
    if (done) continue;
    const Error& error = done.error();
    if (failure) io.err << "Error: " << failure->message << '\n';
    failure = {error.code == Code::try_again_later ? cli::ExitCode::not_reachable
                                                   : cli::ExitCode::failed,
               cli::printable(fmt::format("network {}: {}. {}", section.network, error.message,
                                          error.details))};
  }
  print_report(collector.rows(), format, io);
  if (failure) return base::fail(*std::move(failure));
  return base::Ok{};
}

cli::CommandSpec gc_spec() {
  return {"cni gc",
          "Release the addresses that this node's containers no longer use.",
          {{.name = "CONFIG",
            .help = fmt::format("a CNI network configuration, or a directory of them (default: {} "
                                "and the configurations in the caches)", usual_configurations),
            .is_optional = true,
            .repeats = true}},
          {{.name = "cache-dir",
            .value_name = "DIR",
            .help = fmt::format("cache of the container runtime (default: {} and {})", usual_cache,
                                multus_cache),
            .repeats = true},
           {.name = "min-age",
            .value_name = "SECONDS",
            .help = "keep younger addresses, because their containers may still be starting",
            .fallback = std::string(min_age_default)},
           {"dry-run", 0, "", "show what would be released, and change nothing"},
           {"force", 0, "", "release addresses even if no cache has an entry of their network"}},
          {"ipam cni gc --dry-run", "ipam cni gc /etc/cni/net.d/10-storage.conflist --force"}};
}

}  // namespace

std::vector<cli::Command> commands() { return {{.spec = gc_spec(), .perform_alone = perform_gc}}; }

}  // namespace cni
