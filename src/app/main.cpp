// The program: fills the CLI's hooks with what this folder can do and runs it.
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <string>
#include <string_view>
#include <vector>

#include "app/check_directory.hpp"
#include "app/cluster_commands.hpp"
#include "app/commit.hpp"
#include "app/demo/demo_command.hpp"
#include "app/embedded.hpp"
#include "app/explain.hpp"
#include "app/invitation_commands.hpp"
#include "app/libraries.hpp"
#include "app/recovery/backup_facts.hpp"
#include "app/recovery/recover_command.hpp"
#include "app/recovery/restore_command.hpp"
#include "app/settings/config_commands.hpp"
#include "app/settings/service_environment.hpp"
#include "app/unmade_database.hpp"
#include "base/shell_quoting.hpp"
#include "cli/common/help_text.hpp"
#include "cli/run.hpp"
#include "cli/support/drawing.hpp"
#include "cli/support/imports/xls_cells.hpp"
#include "cni/gc_command.hpp"
#include "cni/plugin.hpp"
#include "scan/command.hpp"
#include "server/config/options.hpp"
#include "server/datadir/directory_lock.hpp"
#include "server/datadir/local_token.hpp"
#include "server/datadir/machine_servers.hpp"
#include "server/serve.hpp"
#include "syncer/dhcp/command.hpp"
#include "syncer/dns/command.hpp"
#include "syncer/notify/command.hpp"

namespace {

// Of the terminal; of one that does not tell, the usual 80 characters.
std::size_t terminal_width() {
  winsize size{};
  return ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

int run_server(const std::vector<std::string>& args, const cli::Environment& environment,
               const cli::Io& io) {
  auto options =
      server::parse_server_options(args, server::server_environment(args, environment, std::cerr));
  if (!options) {
    io.print_note("Error: " + io.err_hints().in_message(options.error().message));
    return static_cast<int>(options.error().code);
  }
  if (options->help) {
    std::cout << cli::help_text(server::server_spec(), io.width, io.out_hints());
    return 0;
  }
  for (const std::string& option : options->unused_options)
    std::cerr << "Warning: --" << option << " has no effect, because it is for client commands\n";
  if (options->explain) {
    std::cout << server::explain_config(*options, *options->explain);
    return 0;
  }
  if (options->checked_user) {
    cli::Hints hints = io.out_hints();
    hints.selector =
        (options->cluster ? " --cluster" : "") + cli::shell_option("db", options->data_dir);
    return static_cast<int>(server::check_directory(options->ldap, *options->checked_user, hints,
                                                    std::cout, std::cerr));
  }
  options->hints = io.err_hints();
  return server::serve(*options);
}

std::expected<cli::ClusterEndpoint, std::string> read_endpoint(const std::string& file) {
  auto config = server::read_cluster_config(file);
  if (!config) return std::unexpected(config.error());
  cli::ClusterEndpoint endpoint;
  endpoint.data_dir = server::data_directory(*config, file);
  if (auto listen = client::parse_endpoint(config->api_addr); listen.has_value())
    endpoint.url = client::local_url(
        *listen, config->has_authority() || config->settings.contains("tls_cert"));
  return endpoint;
}

// `ps` shows the arguments of a process to everybody on the machine. Who read them before this had
// a moment for it: a variable or a file is better.
void hide_secrets(char** first, char** last) {
  constexpr std::string_view option = "--token";
  for (char** argument = first; argument != last; ++argument) {
    const std::string_view text = *argument;
    if (text == option && argument + 1 != last) {
      ++argument;
      std::fill_n(*argument, std::strlen(*argument), '*');
    } else if (text.starts_with("--token=")) {
      std::fill_n(*argument + option.size() + 1, text.size() - option.size() - 1, '*');
    }
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 0 && argv[0] == cli::xls_reader_name) cli::run_xls_reader();
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  hide_secrets(argv + 1, argv + argc);
  cli::Environment environment;
  environment.lookup = [](const std::string& name) -> std::optional<std::string> {
    const char* value = std::getenv(name.c_str());
    if (value == nullptr) return std::nullopt;
    return std::string(value);
  };
  const bool is_terminal = ::isatty(STDOUT_FILENO) != 0;
  cli::Io io{std::cout, std::cerr, is_terminal ? terminal_width() : 0};
  io.is_terminal = is_terminal;
  io.has_colors = is_terminal && cli::wants_colors(environment);
  io.is_err_terminal = ::isatty(STDERR_FILENO) != 0;
  io.has_user = ::isatty(STDIN_FILENO) != 0 && io.is_err_terminal;
  io.invocation = {.sudo = cli::sudo_prefix(environment), .typed = arguments};
  if (argc > 0) io.invocation.program = base::shell_word(argv[0]);
  if (argc > 0 && cni::is_plugin_call(argv[0], arguments, environment))
    return cni::run_plugin(environment, io);
  cli::Hooks hooks;
  hooks.open_embedded = [&io](const std::string& data_dir, cli::DataUse use) {
    return server::open_embedded(data_dir, use, [&io](const std::string& note) {
      io.err << "Note: " << io.err_hints().in_message(note) << '\n';
    });
  };
  hooks.server_of = [](const std::string& data_dir) { return server::server_of(data_dir); };
  hooks.has_database = [](const std::string& directory) {
    return !server::is_hidden(directory) && server::has_database(directory);
  };
  hooks.machine_servers = [] { return server::machine_servers(); };
  hooks.enabled_unit = [] { return server::enabled_server_unit(); };
  hooks.local_token_of = [](const std::string& data_dir) {
    return server::read_local_token(data_dir);
  };
  hooks.run_server = [&](const std::vector<std::string>& args) {
    return run_server(args, environment, io);
  };
  hooks.cluster_init = [&](const std::vector<std::string>& args) {
    return server::cluster_init(args, io, environment);
  };
  hooks.cluster_join = [&](const std::vector<std::string>& args) {
    return server::cluster_join(args, io, environment);
  };
  hooks.cluster_recover = [&](const std::vector<std::string>& args) {
    return server::cluster_recover(args, io, environment);
  };
  hooks.restore = [&](const std::vector<std::string>& args) { return server::restore(args, io); };
  hooks.foreign_specs = {server::server_spec(), server::cluster_init_spec(),
                         server::cluster_join_spec(), server::recover_spec(),
                         server::restore_spec()};
  hooks.further_commands = {scan::commands, syncer::dns::commands, syncer::dhcp::commands,
                            syncer::notify::commands, cni::commands, server::demo_commands,
                            server::invitation_commands, server::config_commands};
  hooks.commit = server::source_commit();
  hooks.libraries = server::linked_libraries();
  hooks.check_backup = server::check_backup;
  hooks.check_download = server::check_download;
  hooks.cluster_of_backup = server::cluster_of_backup;
  hooks.read_cluster_config = read_endpoint;
  return cli::run(arguments, environment, hooks, io);
}
