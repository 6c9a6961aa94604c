#include "server/datadir/directory_use.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "base/shell_quoting.hpp"
#include "raft/node/envelope.hpp"
#include "raft/node/recovery.hpp"
#include "server/config/cluster_config.hpp"
#include "server/config/cluster_secret.hpp"

namespace server {
namespace {

// The name of an empty file that marks a data directory as belonging to a cluster node. A node
// creates this file if its cluster.json is stored outside the data directory.
constexpr std::string_view cluster_marker_name = "cluster-node";

// This file holds the incarnation with which a sole initial member first ran in the directory.
constexpr std::string_view bootstrap_marker_name = "bootstrapped";

// Returns false if the directory has had another raft.db before the one of this incarnation.
bool note_first_incarnation(sqlite::FileSystem& files, const std::filesystem::path& directory,
                            std::uint64_t incarnation) {
  const std::string own = fmt::format("{:016x}\n", incarnation);
  const auto file = files.open(directory / bootstrap_marker_name, sqlite::FileMode::create);
  if (const std::string first = file->read_at(0, own.size()); first.ends_with('\n'))
    return first == own;
  file->write_at(0, own);
  file->sync();
  files.sync_directory(directory);
  return true;
}

std::string refuse_standalone(sqlite::FileSystem& files, const std::filesystem::path& directory) {
  const std::filesystem::path config = directory / cluster_config_name;
  return fmt::format(
      "{0} is the data directory of a cluster node and cannot be used as a standalone database. "
      "Start the node with `ipam server --cluster --config {1}` and its usual authentication and "
      "TLS options, or send commands to a running node with --server URL. To save the data of a "
      "stopped node, run `ipam backup FILE --db {2} --stale`",
      directory.string(), files.exists(config) ? base::shell_word(config.string()) : "FILE",
      base::shell_word(directory.string()));
}

bool can_run_standalone(const NodeSpec& spec, const NodeFiles& opened, bool is_of_cluster) {
  // Refuse a cluster directory that has no stored member list yet, because a standalone server
  // would make itself the only member.
  if (is_of_cluster && !opened.configuration_stored) return false;
  const raft::Configuration latest = raft::latest_configuration(opened.durable);
  return latest.members.size() == 1 && latest.contains(raft::NodeId(spec.node_id));
}

}  // namespace

bool is_cluster_directory(sqlite::FileSystem& files, const std::filesystem::path& directory) {
  return files.exists(directory / cluster_config_name) ||
         files.exists(directory / cluster_secret_name) ||
         files.exists(directory / cluster_marker_name);
}

std::expected<NodeFiles, std::string> open_for_use(sqlite::FileSystem& files, const NodeSpec& spec,
                                                   std::uint64_t incarnation, state::Post post,
                                                   state::OnFailure on_failure) {
  const std::filesystem::path& directory = spec.data_dir;
  try {
    // A repair has removed the databases that the interrupted recovery was changing.
    if (files.exists(directory / recovery_marker_name) && !files.exists(directory / "raft.db") &&
        !files.exists(directory / "state.db"))
      files.remove(directory / recovery_marker_name);
    if (files.exists(directory / recovery_marker_name))
      return std::unexpected(
          fmt::format("`ipam cluster recover` was interrupted in {}. Run that "
                      "command again with --yes before you start the node",
                      directory.string()));
    const bool is_of_cluster = is_cluster_directory(files, directory);
    const bool is_suspect = is_of_cluster && !spec.cluster_mode;
    const bool has_files =
        files.exists(directory / "raft.db") && files.exists(directory / "state.db");
    if (is_suspect && !has_files) return std::unexpected(refuse_standalone(files, directory));
    auto opened = open_node_files(files, spec, incarnation, std::move(post), std::move(on_failure));
    if (!opened && is_suspect)
      return std::unexpected(fmt::format("{}. Opening the data directory failed: {}",
                                         refuse_standalone(files, directory), opened.error()));
    if (!opened) return opened;
    if (!spec.cluster_mode && !can_run_standalone(spec, *opened, is_of_cluster))
      return std::unexpected(refuse_standalone(files, directory));
    if (spec.cluster_mode && !is_of_cluster) {
      files.open(directory / cluster_marker_name, sqlite::FileMode::create);
      files.sync_directory(directory);
    }
    if (spec.is_server && !files.exists(directory / server_marker_name)) {
      files.open(directory / server_marker_name, sqlite::FileMode::create);
      files.sync_directory(directory);
    }
    // Several initial members need each other's votes, but nobody would stop a single one.
    const bool founds_alone = spec.cluster_mode && spec.initial_members.size() == 1 &&
                              spec.initial_members.contains(spec.node_id);
    if (founds_alone && !note_first_incarnation(files, directory, opened->identity.incarnation) &&
        !opened->configuration_stored)
      opened->durable.applied.configuration = {};
    return opened;
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

ipam::CommandVersion stored_command_version(const NodeFiles& files) {
  std::uint32_t version = std::max<std::uint32_t>(
      ipam::command_version_first, raft::latest_configuration(files.durable).command_version());
  // Include the versions of the commands in the log. A standalone server can write a command before
  // any configuration entry has activated the command's version.
  for (const raft::Entry& entry : files.durable.entries) {
    if (entry.kind != raft::EntryKind::command) continue;
    const auto envelope = raft::open_envelope(*entry.data);
    if (envelope && !envelope->command.empty())
      version = std::max<std::uint32_t>(version, static_cast<std::uint8_t>(envelope->command[0]));
  }
  // Cap the result at the latest version that this binary knows. A command of a newer version
  // causes an error later, when it is applied.
  return static_cast<ipam::CommandVersion>(
      std::min<std::uint32_t>(version, ipam::command_version_latest));
}

bool stores_auth_requirement(const NodeFiles& files) {
  if (files.state_machine.counters().requires_authentication) return true;
  return std::ranges::any_of(files.durable.entries, [](const raft::Entry& entry) {
    if (entry.kind != raft::EntryKind::command) return false;
    constexpr std::size_t record_bytes_max = 128;  // Longer commands need not be decoded.
    const auto envelope = raft::open_envelope(*entry.data);
    if (!envelope || envelope->command.size() > record_bytes_max) return false;
    const auto logged = ipam::decode_command(envelope->command, ipam::command_version_latest);
    return logged && std::holds_alternative<ipam::RequireAuthentication>(logged->command.body);
  });
}

}  // namespace server
