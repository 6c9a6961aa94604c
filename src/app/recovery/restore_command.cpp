#include "app/recovery/restore_command.hpp"

#include <fmt/format.h>

#include <boost/json.hpp>
#include <filesystem>
#include <limits>
#include <optional>

#include "app/cluster_commands.hpp"
#include "app/node_directory.hpp"
#include "app/recovery/backup_facts.hpp"
#include "app/recovery/gap_option.hpp"
#include "app/recovery/restore_source.hpp"
#include "app/recovery/restored_access.hpp"
#include "app/recovery/restored_settings.hpp"
#include "app/start_advice.hpp"
#include "base/entropy.hpp"
#include "base/try.hpp"
#include "cli/client/client.hpp"
#include "cli/commands.hpp"
#include "cli/common/wrapping.hpp"
#include "cli/support/backup_stream.hpp"
#include "cli/target.hpp"
#include "server/config/options.hpp"
#include "server/datadir/directory_lock.hpp"
#include "server/datadir/directory_use.hpp"
#include "server/replica/random_epochs.hpp"
#include "server/replica/restoration.hpp"
#include "sqlite/files.hpp"
#include "sqlite/posix_file_system.hpp"

namespace server {
namespace {

using cli::CommandError;
using cli::failed;
using cli::usage;

constexpr std::uint64_t restored_id_max = std::numeric_limits<std::int64_t>::max();

std::expected<std::uint64_t, CommandError> read_id(const cli::Arguments& arguments,
                                                   const std::string& option,
                                                   std::uint64_t fallback) {
  const auto id = cli::parse_number(
      "--" + option, arguments.get(option).value_or(std::to_string(fallback)), 1, restored_id_max);
  if (!id) return std::unexpected(usage(id.error()));
  return *id;
}

// Returns nullopt for a standalone server.
std::expected<std::optional<Invitation>, CommandError> read_restored_node(
    const cli::Arguments& arguments, cli::Io& io) {
  Invitation node;
  ClusterConfig& config = node.config;
  config.node_id = config.cluster_id = 1;
  if (const auto source = arguments.get("invitation")) {
    if (*source == "-" && arguments.positional(0) == "-")
      return std::unexpected(
          usage("the backup and the invitation cannot both be on standard input"));
    TRY(node, read_invitation(*source, io));
  } else if (!arguments.has("raft-addr")) {
    for (const char* option : {"node-id", "cluster-id", "api-addr", "cluster"})
      if (arguments.has(option))
        return std::unexpected(usage(fmt::format("--{} requires --raft-addr", option)));
    return std::optional<Invitation>();
  }
  TRY(config.node_id, read_id(arguments, "node-id", config.node_id));
  TRY(config.cluster_id, read_id(arguments, "cluster-id", config.cluster_id));
  if (auto read = read_address_option(arguments, "raft-addr", config.raft_addr); !read)
    return std::unexpected(read.error());
  if (auto read = read_address_option(arguments, "api-addr", config.api_addr); !read)
    return std::unexpected(read.error());
  return std::optional(std::move(node));
}

NodeSpec spec_of(const std::optional<ClusterConfig>& cluster, const std::string& directory) {
  NodeSpec spec;
  spec.data_dir = directory;
  spec.initial_members = {{1, ""}};
  if (!cluster) return spec;
  spec.cluster_mode = true;
  spec.node_id = cluster->node_id;
  spec.cluster_id = cluster->cluster_id;
  spec.raft_addr = cluster->raft_addr;
  spec.initial_members = cluster->initial_members;
  return spec;
}

void print_table(const Restoration& done, const std::optional<ClusterConfig>& cluster,
                 const std::string& directory, const state::GapOptions& gap, cli::Io& io) {
  const cli::BackupFacts facts = facts_of(done.backup);
  io.print_steps(fmt::format(
      "Restored {} as of revision {}, digest {}\n"
      "The digest is a checksum of the data; `ipam backup verify` prints it for the backup.\n"
      "Holds: {} VRFs, {} networks, {} active allocations, {} audit entries\n",
      directory, facts.revision, facts.digest, facts.vrfs, facts.networks, facts.allocations,
      facts.audit_entries));
  io.print_steps(describe_gap(gap.size));
  io.print_steps(describe_grace(gap, done.gap));
  if (cluster)
    io.print_steps(fmt::format(
        "Node {} of cluster {} is its only member, in epoch {}. This node refuses connections\n"
        "from the nodes of the original cluster. If those nodes still run, they have the writes\n"
        "made after the backup. Save that data, and then add those nodes again with empty data\n"
        "directories.\n",
        cluster->node_id, cluster->cluster_id, done.founding.after.epoch));
  io.print_steps(describe_restored_access(done, io));
  const std::string config = (std::filesystem::path(directory) / cluster_config_name).string();
  const bool is_secured = was_secured(done.backup.loaded.state_machine);
  io.print_steps(start_advice(cluster, cluster ? config : directory,
                              is_secured ? EarlierUse::secured : EarlierUse::open));
  if (cluster && cluster->has_authority())
    io.print_steps(growth_advice(*cluster, directory, is_secured));
  else if (cluster)
    io.print_steps("Then add more nodes with `ipam cluster join` and `ipam cluster add-node`.\n");
}

void print_json(const Restoration& done, const std::optional<ClusterConfig>& cluster,
                const std::string& directory, const state::GapOptions& gap, cli::Io& io) {
  const cli::BackupFacts facts = facts_of(done.backup);
  boost::json::object text{{"data_dir", directory},
                           {"revision", facts.revision},
                           {"digest", facts.digest},
                           {"vrfs", facts.vrfs},
                           {"networks", facts.networks},
                           {"allocations", facts.allocations},
                           {"audit_entries", facts.audit_entries},
                           {"audit_hash", facts.audit_hash},
                           {"gap", gap.size}};
  add_grace(text, gap, done.gap);
  add_restored_access(text, done);
  if (cluster) {
    text["node_id"] = cluster->node_id;
    text["cluster_id"] = cluster->cluster_id;
    text["epoch"] = done.founding.after.epoch;
  }
  io.out << boost::json::serialize(text) << '\n';
}

std::expected<void, CommandError> undo_cut_off(sqlite::FileSystem& files,
                                               const std::string& directory, cli::Io& io) {
  try {
    if (!files.exists(directory)) return {};
    auto lock = DirectoryLock::try_acquire(directory);
    if (!lock) return std::unexpected(failed(lock.error()));
    if (!*lock) return std::unexpected(failed(directory + " is in use by another ipam process"));
    if (undo_cut_off_restoration(files, directory))
      io.err << fmt::format("{} contains an interrupted restore; starting the restore again\n",
                            directory);
  } catch (const std::system_error& error) {
    return std::unexpected(failed(error.what()));
  }
  return {};
}

struct FilledDirectory {
  Restoration restoration;
  std::optional<state::Provenance> provenance;
  std::string notes;
};

// The copy in the new directory is checked, not the source, which may be readable only once.
// REQUIRES: the directory holds no data, and is locked.
std::expected<FilledDirectory, std::string> fill_directory(
    sqlite::FileSystem& files, const std::string& source, const NodeSpec& spec,
    ClusterConfig* cluster, state::GapOptions& gap, const cli::Arguments& arguments, cli::Io& io) {
  const std::filesystem::path draft = restoration_draft(spec.data_dir);
  try {
    if (!spec.cluster_mode && is_cluster_directory(files, spec.data_dir))
      return std::unexpected(
          fmt::format("{} is prepared for a cluster node. Add --raft-addr to restore "
                      "a cluster, or choose another --data-dir",
                      spec.data_dir.string()));
    if (auto copied = copy_restore_source(files, source, draft, io); !copied)
      return std::unexpected(copied.error());
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
  auto checked = state::check_backup(files, draft);
  if (!checked) return std::unexpected(checked.error());
  TRY(auto provenance, take_provenance(files, source, draft));
  TRY_VOID(state::vacuum_copy(files, draft));
  // This comes first, so that an interruption leaves no data without its retention.
  TRY(auto note, inherit_retention(provenance, cluster, spec.data_dir));
  note += describe_missing_writes(source, checked->loaded.position.index);
  widen_gap(gap, arguments, checked->loaded.state_machine.counters().now);
  const PersonalTokens personal =
      arguments.has("revoke-personal-tokens") ? PersonalTokens::revoke : PersonalTokens::keep;
  const std::uint64_t incarnation = base::fresh_id();
  TRY(auto restoration, restore_directory(files, std::move(*checked), spec, incarnation,
                                          random_epochs(), gap, personal));
  return FilledDirectory{std::move(restoration), std::move(provenance), std::move(note)};
}

// Removes what a failed attempt has left, so that it can be repeated.
void discard_attempt(const std::filesystem::path& directory, bool was_created) {
  std::error_code ec;
  for (const char* suffix : {"-wal", "-journal", state::vacuum_suffix, ""})
    std::filesystem::remove(sqlite::with_suffix(restoration_draft(directory), suffix), ec);
  if (!std::filesystem::exists(directory / "state.db", ec))
    for (const char* name : {state::provenance_name, restored_retention_name})
      std::filesystem::remove(directory / name, ec);
  if (!was_created) return;
  std::filesystem::remove(directory / "lock", ec);
  std::filesystem::remove(directory, ec);  // only if it is empty
}

std::expected<void, CommandError> restore(const cli::Arguments& arguments, cli::Io& io) {
  TRY(auto node, read_restored_node(arguments, io));
  std::string fallback = node ? cli::cluster_data_dir_default : cli::data_dir_default;
  if (node && arguments.has("invitation")) fallback = default_node_directory(node->config.node_id);
  TRY(const std::string directory, choose_directory(arguments, fallback));
  if (node && node->config.data_dir.empty()) node->config.data_dir = directory;
  return restore_backup(arguments.positional(0), std::move(node), directory, arguments, io);
}

}  // namespace

cli::CommandResult restore_backup(const std::string& file, std::optional<Invitation> node,
                                  const std::string& directory, const cli::Arguments& arguments,
                                  cli::Io& io) {
  auto gap = read_gap(arguments);
  if (!gap) return std::unexpected(gap.error());
  const bool is_invited = node && node->config.join;
  std::optional<ClusterConfig> cluster;
  if (node) {
    // The log names the members. Without it, the node must wait for a leader.
    node->config.join = true;
    node->config.initial_members.clear();
    cluster = node->config;
  }
  if (cluster && cluster->has_authority())
    if (auto checked = check_node_ports(*cluster); !checked) return checked;
  sqlite::PosixFileSystem files;
  if (auto usable = check_restore_source(file, directory); !usable)
    return std::unexpected(failed(usable.error()));
  std::error_code ec;
  const bool is_new = !std::filesystem::exists(directory, ec);
  if (auto undone = undo_cut_off(files, directory, io); !undone) return undone;
  if (auto ready = prepare_directory(directory); !ready) return ready;
  if (node)
    if (auto checked = check_node_files(*node, directory); !checked) return checked;
  auto lock = DirectoryLock::try_acquire(directory);
  if (!lock) return std::unexpected(failed(lock.error()));
  if (!*lock) return std::unexpected(failed(directory + " is in use by another ipam process"));
  const auto done = fill_directory(files, file, spec_of(cluster, directory),
                                   node ? &node->config : nullptr, *gap, arguments, io);
  if (!done) {
    discard_attempt(directory, is_new);
    return std::unexpected(
        failed(cli::about_source(done.error(), restoration_draft(directory), file)));
  }
  TRY_VOID(node ? write_node_files(*node, directory) : give_files_to_owner(directory));
  if (arguments.get("output") == "json")
    print_json(done->restoration, cluster, directory, *gap, io);
  else
    print_table(done->restoration, cluster, directory, *gap, io);
  io.err << cli::reflowed(done->notes, io.is_err_terminal ? io.canvas() : cli::Canvas());
  if (const auto& source = done->provenance; source && node && is_invited)
    io.err << compare_authorities(*source, node->config, directory);
  return {};
}

std::vector<cli::OptionSpec> restoration_options() {
  return {{"revoke-personal-tokens", 0, "",
           "revoke all personal tokens in the backup; sessions always end"},
          gap_option(),
          grace_option()};
}

cli::CommandSpec restore_spec() {
  cli::CommandSpec spec{
      "restore",
      "Restore a backup into a new data directory. The directory is for a standalone server, "
      "or for the first node of a new cluster if you give --invitation or --raft-addr.",
      {{"FILE", "backup file to restore, or - for standard input. You can also give a pipe, or "
                "the database file (state.db) of a stopped node"}},
      {{"data-dir", 0, "DIR",
        "data directory to create (default: ipam-data for a standalone server, "
        "ipam-cluster-data for a cluster node)"},
       {"raft-addr", 0, "ADDR",
        "restore as a cluster node that other nodes reach at this host:port"},
       {"node-id", 0, "N", "id of the restored node in the new cluster (default 1)"},
       {"cluster-id", 0, "N", "id of the new cluster (default 1)"},
       {"api-addr", 0, "ADDR",
        "host:port on which the restored node serves the API (default 0.0.0.0:8080)"},
       {"invitation", 0, "FILE",
        "restore as a cluster node with the keys and settings of this saved invitation, or - for "
        "standard input. The IDs, addresses and directory default to those of the invited node"}},
      {"ipam restore ipam.db --data-dir ipam-data",
       "gunzip -c ipam.db.gz | ipam restore - --data-dir ipam-data",
       "ipam restore damaged-data/state.db --data-dir ipam-data",
       "ipam restore ipam.db --data-dir node1-data --node-id 1 --cluster-id 100 "
       "--raft-addr node1.example.com:5001"}};
  for (const cli::OptionSpec& option : restoration_options()) spec.options.push_back(option);
  return spec;
}

int restore(const std::vector<std::string>& args, cli::Io& io) {
  return cli::run_foreign(restore_spec(), args, io, [&io](const cli::Arguments& arguments) {
    return restore(arguments, io);
  });
}

}  // namespace server
