#include "app/node_directory.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "app/cluster_commands.hpp"
#include "app/start_advice.hpp"
#include "base/file.hpp"
#include "base/file_descriptor.hpp"
#include "base/try.hpp"
#include "cli/support/backup_stream.hpp"
#include "client/endpoint.hpp"
#include "server/config/new_file.hpp"
#include "server/datadir/machine_servers.hpp"

namespace server {

std::expected<Invitation, cli::CommandError> read_invitation(const std::string& source,
                                                             cli::Io& io) {
  if (source.empty() || source.contains("ipam_invitation_1."))
    return std::unexpected(
        cli::usage("--invitation takes a file, or - for standard input, because "
                   "other users can read a command line"));
  std::string text;
  const auto append = [&text](std::string_view piece) {
    return text.append(piece).size() <= invitation_bytes_max;
  };
  if (source == "-" && io.has_user) {
    io.err << "Paste the invitation and press Enter: " << std::flush;
    std::getline(*io.in, text);
  } else if (const auto read = cli::read_pieces(source, io, append); !read) {
    return std::unexpected(cli::failed(read.error()));
  }
  auto invitation = decode_invitation(text);
  if (invitation) {
    listen_on_both_families(invitation->config);
    return std::move(*invitation);
  }
  const std::string name = source == "-" ? "standard input" : source;
  return std::unexpected(
      cli::failed(fmt::format("{}: {}. Nothing was changed", name, invitation.error())));
}

std::string default_node_directory(std::uint64_t node_id) {
  const auto unit = installed_unit(node_id);
  return unit && ::geteuid() == 0 ? unit->data_dir : std::string(cluster_data_dir_default);
}

std::optional<std::string> named_config_file(const cli::Arguments& arguments,
                                             const cli::Environment& environment) {
  if (auto file = arguments.get("config")) return file;
  auto directory = arguments.get("db");
  if (auto file = environment.get("IPAM_CONFIG_FILE"); file && !directory) return file;
  if (!directory) directory = environment.get("IPAM_DB_PATH");
  if (!directory) return std::nullopt;
  return fmt::format("{}/{}", *directory, cluster_config_name);
}

void listen_on_both_families(ClusterConfig& config) {
  const base::FileDescriptor probe(::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (probe.is_open() && config.api_addr == ClusterConfig().api_addr) config.api_addr = "[::]:8080";
}

std::expected<std::string, cli::CommandError> choose_directory(const cli::Arguments& arguments,
                                                               std::string fallback) {
  std::string directory =
      arguments.get("data-dir").value_or(arguments.get("db").value_or(std::move(fallback)));
  if (directory.empty()) return std::unexpected(cli::usage("--data-dir must not be empty"));
  return directory;
}

cli::CommandResult read_address_option(const cli::Arguments& arguments, const std::string& option,
                                       std::string& address) {
  address = arguments.get(option).value_or(address);
  const auto endpoint = client::parse_endpoint(address);
  if (endpoint) return {};
  return std::unexpected(cli::usage(
      fmt::format("--{} '{}' {}: it must be host:port", option, address, endpoint.error())));
}

cli::CommandResult check_node_ports(const ClusterConfig& config) {
  const auto peers = client::parse_endpoint(config.raft_addr);
  const auto clients = client::parse_endpoint(config.api_addr);
  if (!peers || !clients || peers->port != clients->port) return {};
  if (clients->host != peers->host && clients->host != "0.0.0.0" && clients->host != "::")
    return {};
  return std::unexpected(cli::usage(
      fmt::format("the Raft address {} has the same port as the API. Give the node another Raft "
                  "port, or move the API with --api-addr",
                  config.raft_addr)));
}

cli::CommandResult check_node_files(const Invitation& node, const std::string& directory) {
  for (const auto& [name, content] : node.files) {
    const std::filesystem::path file = std::filesystem::path(directory) / name;
    const auto kept = base::read_file(file, invitation_bytes_max);
    if (kept ? *kept != content : kept.error() != std::errc::no_such_file_or_directory)
      return std::unexpected(cli::failed(fmt::format(
          "{} already exists; move it away, or choose another --data-dir", file.string())));
  }
  return {};
}

cli::CommandResult write_node_files(const Invitation& node, const std::string& directory) {
  const std::filesystem::path folder(directory);
  for (const auto& [name, content] : node.files) {
    const auto kept = base::read_file(folder / name, invitation_bytes_max);
    if (kept && *kept == content) continue;
    if (const auto written = write_new_file(folder / name, content, base::owner_only); !written)
      return std::unexpected(cli::failed(written.error()));
  }
  const auto written =
      write_new_file(folder / cluster_config_name, serialize_cluster_config(node.config));
  if (!written) return std::unexpected(cli::failed(written.error()));
  return give_files_to_owner(directory);
}

cli::CommandResult create_node_directory(const Invitation& node, const std::string& directory,
                                         const cli::Arguments& arguments, cli::Io& io) {
  TRY_VOID(check_node_ports(node.config));
  TRY_VOID(prepare_directory(directory));
  TRY_VOID(check_node_files(node, directory));
  TRY_VOID(write_node_files(node, directory));
  if (arguments.get("output") == "json") {
    io.out << serialize_cluster_config(node.config);
    return {};
  }
  const std::string file = std::filesystem::path(directory) / cluster_config_name;
  io.out << fmt::format("Prepared node {} of cluster {} in {}\nRaft address: {}\n",
                        node.config.node_id, node.config.cluster_id, directory,
                        node.config.raft_addr);
  io.print_steps(start_advice(node.config, file, EarlierUse::none));
  if (node.config.join)
    io.print_steps(fmt::format("Then check that it becomes a voter:\n  ipam cluster status{}\n",
                               node_selector(node.config, directory)));
  else
    io.print_steps(growth_advice(node.config, directory, false));
  return {};
}

cli::CommandResult give_files_to_owner(const std::string& directory) {
  struct stat folder = {};
  if (::geteuid() != 0 || ::stat(directory.c_str(), &folder) != 0 || folder.st_uid == 0) return {};
  std::error_code ec;
  for (std::filesystem::directory_iterator entry(directory, ec), end; !ec && entry != end;
       entry.increment(ec)) {
    const char* const path = entry->path().c_str();
    struct stat file = {};
    // A link could lead to a file elsewhere, which must keep its owner.
    if (::lstat(path, &file) != 0 || !S_ISREG(file.st_mode) || file.st_nlink != 1) continue;
    if (file.st_uid == 0 && ::lchown(path, folder.st_uid, folder.st_gid) != 0)
      return std::unexpected(cli::failed(fmt::format(
          "cannot give {} to the owner of its directory: {}. Do that before you start the node",
          path, std::generic_category().message(errno))));
  }
  return {};
}

}  // namespace server
