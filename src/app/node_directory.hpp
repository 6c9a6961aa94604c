// Chooses and fills the data directory of a node that has its keys and settings in that directory.
// `ipam cluster create`, `ipam cluster join --invitation` and `ipam restore` share this code.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/commands.hpp"
#include "server/config/invitation.hpp"

namespace server {

// Reads the file that --invitation names, or standard input for "-".
std::expected<Invitation, cli::CommandError> read_invitation(const std::string& source,
                                                             cli::Io& io);

// Returns the directory of the node's systemd unit if root runs this on a machine with that unit.
std::string default_node_directory(std::uint64_t node_id);

// Returns the cluster.json that an option or variable names, in the order of cli::choose_target().
std::optional<std::string> named_config_file(const cli::Arguments& arguments,
                                             const cli::Environment& environment);

// Extends the default address of the API to IPv6, if this machine supports it.
void listen_on_both_families(ClusterConfig& config);

// Returns --data-dir, --db or else `fallback`.
std::expected<std::string, cli::CommandError> choose_directory(const cli::Arguments& arguments,
                                                               std::string fallback);

// Sets `address` to the option's HOST:PORT, if the option is given.
cli::CommandResult read_address_option(const cli::Arguments& arguments, const std::string& option,
                                       std::string& address);

// Refuses a node that could not start because Raft and the API would need the same port.
cli::CommandResult check_node_ports(const ClusterConfig& config);

// Fails if the directory has one of the node's files with another content.
cli::CommandResult check_node_files(const Invitation& node, const std::string& directory);

// Writes cluster.json last, because it marks the directory as complete.
// REQUIRES: check_node_files() has succeeded.
cli::CommandResult write_node_files(const Invitation& node, const std::string& directory);

// Creates the directory of a node without data, and prints how to start it.
cli::CommandResult create_node_directory(const Invitation& node, const std::string& directory,
                                         const cli::Arguments& arguments, cli::Io& io);

// Gives the files that root has created to the directory's owner, so that a service can read them.
cli::CommandResult give_files_to_owner(const std::string& directory);

}  // namespace server
