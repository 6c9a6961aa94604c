// bench: how fast ipam is, on clusters of real processes that it starts itself, beside etcd.
//   build/tools/bench WHAT [options]      see --help
#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <ctime>
#include <filesystem>

#include "base/utc_text.hpp"
#include "bench/fixture.hpp"
#include "bench/host_turnover.hpp"
#include "bench/machine.hpp"
#include "bench/measurements.hpp"
#include "bench/report.hpp"
#include "cli/common/arguments.hpp"
#include "cli/common/help_text.hpp"

namespace {

constexpr std::uint64_t records_min = 1000;

struct Measurement {
  const char* name;
  const char* what;
  void (*work)(const bench::Settings&, bench::Report&);
};
constexpr Measurement measurements[] = {
    {"sustained", "random releases and allocations of named hosts, compared with PostgreSQL",
     bench::measure_sustained},
    {"writes", "allocations with and without idempotency keys, compared with PostgreSQL and etcd",
     bench::measure_writes},
    {"reads", "address, allocation and network reads, compared with a bare server",
     bench::measure_reads},
    {"failover", "downtime after kill -9, SIGTERM and a leadership transfer, compared with etcd",
     bench::measure_failover},
    {"idle", "CPU and memory use of idle nodes", bench::measure_idle},
    {"memory", "memory per host and startup time, with --records realistic hosts",
     bench::measure_memory},
};

std::string what_help() {
  const auto row = [](const std::string& name, const std::string& what) {
    return cli::help_row(name, what, 16, 0);
  };
  std::string out = "\nMeasurements:\n";
  for (const Measurement& one : measurements)
    out += row(std::string(one.name), std::string(one.what));
  return out + row("all", "all of these") +
         row("guard", "cost of an allocation and a read; exits with 1 if it is too high") +
         row("observations", "allocation rate with --records observations (at most 1000000)");
}

const cli::CommandSpec& spec() {
  static const cli::CommandSpec spec{
      "bench",
      "Measures the performance of ipam on clusters that it starts on this machine.",
      {{"WHAT", "one of the measurements below"}},
      {{"ipam", 0, "FILE", "ipam binary (default ./ipam)"},
       {"baseline", 0, "FILE", "another binary to compare with in sustained, writes and memory"},
       {"etcd", 0, "FILE", "etcd binary to compare with, or none (default etcd)"},
       {"postgres", 0, "DIR", "directory of the PostgreSQL binaries to compare with, or none "
                              "(default none)"},
       {"leader-only", 0, "", "skip the requests to a follower in writes"},
       {"hosts", 0, "N", "number of hosts in sustained, 128 for each network (default 64000)"},
       {"age", 0, "N", "writes before the first round of sustained (default 100000)"},
       {"late-age", 0, "N", "add a round to sustained after this many writes in total"},
       {"kills", 0, "N", "number of starts after kill -9 to time in sustained (default 0)"},
       {"tls", 0, "", "add a cluster with TLS and tokens to sustained"},
       {"slow-disk", 0, "MB", "repeat each round of sustained on a modeled disk that writes this "
                              "many megabytes per second"},
       {"history", 0, "S", "after each round of sustained, read the history for this time beside "
                           "300 writes per second"},
       {"folder", 0, "DIR", "data directory, on the disk to be measured (default /var/tmp)"},
       {"nodes", 0, "N", "number of nodes in each cluster (default 3)"},
       {"clients", 0, "N,N", "numbers of client connections (default 1,16,64,256); sustained "
                             "uses only the last (default 64)"},
       {"seconds", 0, "S", "duration of each round (default 3, and 20 in sustained)"},
       {"rate", 0, "N", "requests per second, sent in an open loop (default: closed loop)"},
       {"rounds", 0, "N", "rounds per measurement, alternating between systems (default 3)"},
       {"tries", 0, "N", "number of kills in failover, which also makes a third as many "
                         "leadership transfers of each kind (default 30)"},
       {"server-options", 0, "TEXT", "space-separated options for `ipam server`"},
       {"records", 0, "N", "number of hosts in memory (default 10000000), or of observations"},
       {"burden", 0, "N", "multiply the work per request, to test that guard fails (default 1)"},
       {"json", 0, "FILE", "write the results, machine details and command line to FILE"},
       {"commit", 0, "TEXT", "commit to record in the --json file"},
       {"probes", 0, "N", "operations per measurement in observations (default 1000000)"}},
      {"bench writes --clients 64 --seconds 5", "bench all --json results.json"}};
  return spec;
}

[[noreturn]] void wrong(const std::string& message) {
  fmt::print(stderr, "bench: {}\n", message);
  std::exit(2);
}

std::uint64_t number(const cli::Arguments& arguments, const std::string& name,
                     std::uint64_t otherwise, std::uint64_t least, std::uint64_t most) {
  const auto text = arguments.get(name);
  if (!text) return otherwise;
  const auto value = cli::parse_number("--" + name, *text, least, most);
  if (!value) wrong(value.error().message);
  return *value;
}

bench::SustainedSettings sustained_of(const cli::Arguments& arguments,
                                      const bench::Settings& common) {
  bench::SustainedSettings out;
  if (arguments.has("clients")) out.clients = common.clients.back();
  if (arguments.has("seconds")) out.duration = common.duration;
  const std::uint64_t hosts =
      number(arguments, "hosts", out.networks * bench::hosts_per_network, out.clients, 8'000'000);
  out.networks = (hosts + bench::hosts_per_network - 1) / bench::hosts_per_network;
  out.age = number(arguments, "age", out.age, 1, 10'000'000);
  out.late_age = number(arguments, "late-age", 0, 1, 10'000'000);
  out.kills = number(arguments, "kills", 0, 0, 100);
  out.has_tls = arguments.has("tls");
  out.slow_disk_mb_s = number(arguments, "slow-disk", 0, 1, 100'000);
  out.history_duration = std::chrono::seconds(number(arguments, "history", 0, 1, 3600));
  return out;
}

bench::Settings settings_of(const cli::Arguments& arguments) {
  bench::Settings out;
  // A cluster's nodes do not run in this one's working directory for ever.
  out.ipam = std::filesystem::absolute(arguments.get("ipam").value_or("./ipam")).string();
  if (const auto file = arguments.get("baseline"))
    out.baseline = std::filesystem::absolute(*file).string();
  if (!out.baseline.empty() && !std::filesystem::is_regular_file(out.baseline))
    wrong(fmt::format("--baseline must name an ipam binary, but {} is not a file", out.baseline));
  out.etcd = arguments.get("etcd").value_or("etcd");
  if (out.etcd == "none") out.etcd.clear();
  if (const std::string folder = arguments.get("postgres").value_or("none"); folder != "none")
    out.postgres = std::filesystem::absolute(folder).string();
  out.is_leader_only = arguments.has("leader-only");
  out.parent = arguments.get("folder").value_or("/var/tmp");
  out.nodes = number(arguments, "nodes", out.nodes, 1, 9);
  if (const auto text = arguments.get("clients")) {
    out.clients.clear();
    for (const std::string& one : cli::split_list(*text)) {
      const auto value = cli::parse_number("--clients", one, 1, 4096);
      if (!value) wrong(value.error().message);
      out.clients.push_back(*value);
    }
    if (out.clients.empty()) wrong("--clients needs at least one number");
  }
  out.duration = std::chrono::seconds(number(arguments, "seconds", 3, 1, 3600));
  out.rate = static_cast<double>(number(arguments, "rate", 0, 1, 10'000'000));
  out.rounds = number(arguments, "rounds", out.rounds, 1, 100);
  out.tries = number(arguments, "tries", out.tries, 1, 1000);
  std::string words = arguments.get("server-options").value_or("");
  for (char& c : words)
    if (c == ' ') c = ',';
  out.server_options = cli::split_list(words);
  // They are made by whole transactions.
  out.records = number(arguments, "records", out.records, records_min, 16'000'000) /
                bench::operations_per_transaction * bench::operations_per_transaction;
  out.burden = number(arguments, "burden", out.burden, 1, 1000);
  out.sustained = sustained_of(arguments, out);
  return out;
}

// When, of what, where and how something was measured.
boost::json::object about(const cli::Arguments& arguments, const std::string& command,
                          const bench::Settings& settings) {
  return {{"date", base::utc_text("{:%FT%TZ}", std::time(nullptr))},
          {"commit", arguments.get("commit").value_or("")},
          {"command", command},
          {"machine", bench::describe_machine(settings.parent)}};
}

int run(const cli::Arguments& arguments, const std::string& command) {
  const std::string& what = arguments.positional(0);
  if (what == "observations")
    return bench::measure_observations(number(arguments, "records", 1'000'000, 1, 1'000'000),
                                       number(arguments, "probes", 1'000'000, 1, 10'000'000));
  const bench::Settings settings = settings_of(arguments);
  const std::string json = arguments.get("json").value_or("");
  bench::Report report(json, json.empty() ? boost::json::object()
                                          : about(arguments, command, settings));
  if (what == "guard") return bench::keeps_its_cost(settings, report) ? 0 : 1;
  bool is_known = false;
  for (const Measurement& one : measurements) {
    if (what != "all" && what != one.name) continue;
    is_known = true;
    one.work(settings, report);
  }
  if (!is_known) wrong("what is " + what + "? See --help");
  return 0;
}

}  // namespace

int main(int count, char** words) {
  ::setenv("XDG_CONFIG_HOME", "/dev/null", 1);  // This hides what `ipam login` has saved.
  const auto arguments = cli::parse_arguments(spec(), {words + 1, words + count});
  if (!arguments) wrong(arguments.error().message);
  if (arguments->has("help")) {
    fmt::print("{}{}", cli::help_text(spec()), what_help());
    return 0;
  }
  try {
    std::string command = "bench";
    for (int i = 1; i < count; ++i) command += fmt::format(" {}", words[i]);
    return run(*arguments, command);
  } catch (const std::exception& error) {
    fmt::print(stderr, "bench: {}\n", error.what());
    return 1;
  }
}
