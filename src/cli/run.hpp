// `ipam` as a function: arguments, environment and streams in, exit code out. What the command line
// cannot do by itself (open the database, run a server, read cluster.json) comes in as Hooks, which
// main fills and tests fake. Runs on the caller's thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <iostream>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <thread>
#include <vector>

#include "cli/common/arguments.hpp"
#include "cli/common/canvas.hpp"
#include "cli/common/hints.hpp"
#include "cli/common/masking.hpp"
#include "cli/common/running_server.hpp"
#include "cli/common/wrapping.hpp"
#include "client/connection.hpp"
#include "client/endpoint.hpp"
#include "client/failover_connection.hpp"
#include "client/http_connection.hpp"

namespace cli {

inline constexpr auto retry_pause = std::chrono::milliseconds(500);

inline constexpr client::TlsSettingNames tls_option_names{
    "--ca-cert FILE", "--client-cert FILE and --client-key FILE", "--client-cert"};

struct Io {
  std::ostream& out;
  std::ostream& err;
  // Lines are cut to this many characters; 0: not at all (main: where stdout is no terminal).
  std::size_t width = 80;
  std::istream* in = &std::cin;  // where a file is called "-"
  // It is called before `ipam watch` resumes a stream that made no progress.
  std::function<void()> pause = [] { std::this_thread::sleep_for(retry_pause); };
  bool has_colors = false;  // drawings may have some
  bool has_user = false;    // who can be asked: a terminal for both `in` and `err`
  bool is_terminal = false;  // `out` is a terminal
  bool is_err_terminal = false;
  // Whether `err` gets the notes that a pipe does not get. A terminal merges both streams, so this
  // is false with JSON and CSV.
  bool takes_notes = false;
  Hints invocation = {};  // It says how the user started this process, and has no target.

  Canvas canvas() const { return {width, has_colors}; }
  // Hints repeat the invocation only on a terminal, because scripts may search a pipe for "ipam".
  Hints out_hints() const { return is_terminal ? invocation : Hints(); }
  Hints err_hints() const { return is_err_terminal ? invocation : Hints(); }
  // Prints an error, a warning or a note on `err`, without the credentials that it may repeat. On a
  // terminal, its lines are wrapped.
  void print_note(std::string_view text) const {
    const std::string shown = without_credentials(text);
    if (is_err_terminal) err << wrapped("", with_escaped_directions(shown), 0, canvas());
    else err << shown << '\n';
  }
  // Does the same for complete lines. On a terminal, each continues with an indent.
  void print_notes(std::string_view lines) const {
    const std::string shown = without_credentials(lines);
    if (is_err_terminal) err << wrapped_report(with_escaped_directions(shown), canvas());
    else err << shown;
  }
  // Prints text that suggests commands which already name their target.
  void print_steps(std::string_view text) const {
    out << reflowed(out_hints().in_steps(text), is_terminal ? canvas() : Canvas());
  }
};

// What the CLI wants to know of a cluster.json.
struct ClusterEndpoint {
  std::string data_dir;
  std::string url;  // of this node's API, as the file says
};

// What a whole backup holds.
struct BackupFacts {
  std::uint64_t revision = 0;
  std::string digest;  // as X-Ipam-Digest gives it
  std::uint64_t bytes = 0;
  std::uint64_t vrfs = 0;
  std::uint64_t networks = 0;
  std::uint64_t allocations = 0;  // active ones
  std::uint64_t audit_entries = 0;
  std::string audit_hash;
  std::uint64_t rows = 0;  // of all tables
};

struct BackupCluster {
  std::string identity;  // This is empty if the file holds no readable data.
  std::uint64_t epoch = 0;
};

struct Command;

// What a command does with a database that it opens itself. Only a write upgrades the database.
// A backup is a read that needs room for a copy. A stale backup also accepts the directory of a
// stopped cluster node.
enum class DataUse : unsigned char { read, backup, stale_backup, write };

// All must be set.
struct Hooks {
  std::string commit;  // from which the binary was built; empty if it is not known
  std::string libraries = {};  // One line for each third-party library in the binary.
  // Opens the database itself, and makes it where there is none once something is written. Errors
  // are a text for the user. Where a server or another `ipam` holds the directory it may wait a
  // while before it gives up.
  std::function<std::expected<std::unique_ptr<client::Connection>, std::string>(
      const std::string& data_dir, DataUse use)>
      open_embedded;
  // The running server that holds the data directory, where one does. Whoever may read that
  // directory need not ask a CA about its certificate.
  std::function<std::optional<RunningServer>(const std::string& data_dir)> server_of;
  // The secret by which that server knows whoever may read its directory, where it asks for one.
  std::function<std::optional<std::string>(const std::string& data_dir)> local_token_of =
      [](const std::string&) { return std::nullopt; };
  // Whether a server or a command has ever made something there.
  std::function<bool(const std::string& data_dir)> has_database;
  // Those that systemd has started, for whoever has no database of their own.
  std::function<std::vector<RunningServer>()> machine_servers = [] {
    return std::vector<RunningServer>();
  };
  // Returns the name of a server's systemd unit that is enabled on this machine, if there is one.
  std::function<std::optional<std::string>()> enabled_unit = [] { return std::nullopt; };
  // The commands that server/ owns; `args` is what followed the command's words. The result is the
  // exit code. They also answer --help.
  std::function<int(const std::vector<std::string>& args)> run_server;
  std::function<int(const std::vector<std::string>& args)> cluster_init;
  std::function<int(const std::vector<std::string>& args)> cluster_join;
  std::function<int(const std::vector<std::string>& args)> cluster_recover;
  std::function<int(const std::vector<std::string>& args)> restore;
  // The commands of the folders that build on the CLI, such as `dns sync`.
  std::vector<std::vector<Command> (*)()> further_commands = {};
  // How these are called, for the help, completions and man pages.
  std::vector<CommandSpec> foreign_specs = {};
  // Reads and checks all of a backup. The error names the file.
  std::function<std::expected<BackupFacts, std::string>(const std::string& file)> check_backup;
  // Checks a download against the CRC32C of a server that has verified so many rows of it.
  std::function<std::expected<BackupFacts, std::string>(const std::string& file,
                                                        std::uint32_t checksum, std::uint64_t rows)>
      check_download = {};
  // Identifies the cluster of a backup. It reads only a few pages of the file.
  std::function<BackupCluster(const std::string& file)> cluster_of_backup = {};
  // The error names the file.
  std::function<std::expected<ClusterEndpoint, std::string>(const std::string& file)>
      read_cluster_config;
  // `tls` is there where the URL is https.
  std::function<std::unique_ptr<client::Connection>(const client::ServerUrl& url,
                                                    net::TlsContext::Pointer tls)>
      connect = [](const client::ServerUrl& url,
                   net::TlsContext::Pointer tls) -> std::unique_ptr<client::Connection> {
    return std::make_unique<client::HttpConnection>(url, std::move(tls), client::Timeouts{},
                                                    tls_option_names);
  };
  client::RetryClock retry_clock = {};
};

// `args` is the command line without the program's name. Never throws for anything a user can do.
int run(const std::vector<std::string>& args, const Environment& environment, const Hooks& hooks,
        Io& io);

}  // namespace cli
