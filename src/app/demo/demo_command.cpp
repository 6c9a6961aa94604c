#include "app/demo/demo_command.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string>
#include <system_error>

#include "api/demo/demo_plan.hpp"
#include "app/embedded.hpp"
#include "base/try.hpp"
#include "server/serve.hpp"

namespace server {
namespace {

// Blocks or unblocks the signals that end the demo. They are blocked until the server can handle
// them, because the process would otherwise exit without removing the temporary directory.
void mask_stop_signals(int how) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  pthread_sigmask(how, &signals, nullptr);
}

std::expected<std::string, cli::CommandError> make_demo_directory() {
  std::error_code error;
  std::string path = std::filesystem::temp_directory_path(error) / "ipam-demo-XXXXXX";
  if (!error && ::mkdtemp(path.data()) != nullptr) return path;
  return std::unexpected(cli::failed(
      fmt::format("cannot create a temporary directory for the demo: {}. Set TMPDIR to a "
                  "directory that you can write to",
                  error ? error.message() : std::strerror(errno))));
}

cli::CommandResult create_demo_plan(const std::string& directory) {
  // Both clocks advance together, so the database sees days pass rather than a clock being set.
  int days_ago = api::demo_history_days;
  const auto clocks = [&days_ago](raft::ClockReading real) {
    constexpr std::int64_t one_day_ms = 86'400'000;
    real.wall_ms -= days_ago * one_day_ms;
    real.monotonic_ms += (api::demo_history_days - days_ago) * one_day_ms;
    return real;
  };
  auto database = open_directory(directory, cli::DataUse::write, clocks);
  if (!database) return std::unexpected(cli::failed(database.error()));
  cli::Client client(**database, directory, "");
  for (const api::DemoRequest& request : api::demo_requests()) {
    days_ago = request.days_ago;
    if (const auto done = client.post(request.path, request.body); !done)
      return std::unexpected(cli::failed("cannot create the sample data: " + done.error().message));
  }
  return {};
}

cli::CommandResult serve_demo(const std::string& directory, std::uint16_t port, cli::Io& io) {
  TRY_VOID(create_demo_plan(directory));
  // The demo ignores the settings in environment variables, so that no variable can make it use
  // real data.
  ServerOptions options;
  options.host = "127.0.0.1";
  options.port = port;
  options.data_dir = directory;
  options.is_data_temporary = true;
  options.log_level = base::LogLevel::warning;
  const int exit_code = serve(options, [&io](const std::string& url) {
    // The commands need no sudo, which would drop the variable.
    const cli::Hints hints{.program = io.invocation.program};
    io.out << hints.in_steps(fmt::format(
                  "The demo is running with sample data. Open it in a browser:\n\n"
                  "  {0}/#/vrf/default/net/{1}\n\n"
                  "To try the command line, run these commands in another terminal:\n\n"
                  "  export IPAM_SERVER={0}\n"
                  "  ipam tree\n"
                  "  ipam network fullest\n"
                  "  ipam allocate {1} --hostname my-laptop\n\n"
                  "Press Ctrl-C to stop the demo and delete its data.\n",
                  url, api::demo_first_network))
           << std::flush;
    mask_stop_signals(SIG_UNBLOCK);
  });
  if (exit_code == 0) return {};
  return std::unexpected(cli::failed("the demo stopped because of the error above"));
}

cli::CommandResult run_demo(const cli::Arguments& arguments, cli::OutputFormat, const cli::Hooks&,
                            cli::Io& io) {
  for (const char* const option : {"db", "server", "cluster"}) {
    if (arguments.has(option))
      return std::unexpected(cli::usage(fmt::format(
          "--{} cannot be used here, because the demo always has its own temporary data", option)));
  }
  const auto port = cli::parse_number("--port", arguments.get("port").value_or("0"), 0, 65535);
  if (!port) return std::unexpected(cli::usage(port.error()));
  mask_stop_signals(SIG_BLOCK);
  TRY(const auto directory, make_demo_directory());
  auto result = serve_demo(directory, static_cast<std::uint16_t>(*port), io);
  std::error_code ignored;
  std::filesystem::remove_all(directory, ignored);
  return result;
}

}  // namespace

std::vector<cli::Command> demo_commands() {
  const cli::CommandSpec spec{
      "demo",
      "Try ipam with temporary sample data. Only this machine can reach the server.",
      {},
      {{"port", 'p', "PORT", "port to listen on (default: any free port)"}},
      {"ipam demo", "ipam demo --port 8080"}};
  return {{.spec = spec, .perform_alone = run_demo}};
}

}  // namespace server
