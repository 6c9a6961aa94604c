// `bench memory` and `bench import`: the memory, startup time and import time of a large state.
#include <fmt/format.h>
#include <signal.h>

#include <filesystem>
#include <fstream>

#include "bench/fixture.hpp"

namespace bench {
namespace {

using Clock = std::chrono::steady_clock;

constexpr unsigned start_seconds_max = 600;
constexpr std::uint64_t made_prefixes = 1'000'000;

std::string make_prefixes(const std::string& file) {
  std::ofstream out(file);
  for (std::uint64_t i = 0; i < made_prefixes; ++i)
    out << fmt::format("{}.{}.{}.0/24\n", 20 + (i >> 16), i >> 8 & 255, i & 255);
  if (!out.flush()) throw std::runtime_error("cannot write " + file);
  return file;
}

}  // namespace

void measure_memory(const Settings& settings, Report& report) {
  report.begin("memory", fmt::format("{} allocations, {} nodes: the largest node", settings.records,
                                     settings.nodes));
  std::vector<double> live, restarted, starts;
  const auto largest = [](Bed& bed) {
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < bed.ipam.size(); ++i)
      bytes = std::max(bytes, bed.ipam.node(i).resident_bytes());
    return static_cast<double>(bytes);
  };
  const auto count = static_cast<double>(settings.records);
  for (std::size_t round = 0; round < settings.rounds; ++round) {
    Bed bed(settings);
    const double empty = largest(bed);
    fill(bed, settings.records);
    bed.ipam.wait_for_all();
    live.push_back((largest(bed) - empty) / count);
    const std::size_t node = bed.ipam.node_at(true);
    bed.ipam.node(node).signal(SIGTERM);
    bed.ipam.node(node).wait();
    const auto began = Clock::now();
    bed.ipam.node(node).start();
    wait_until("the node after a restart", start_seconds_max,
               [&] { return bed.ipam.is_ready(node); });
    starts.push_back(seconds_since(began));
    restarted.push_back(
        (static_cast<double>(bed.ipam.node(node).resident_bytes()) - empty) / count);
  }
  report.add("memory for each, as they came", "ipam", "bytes", live);
  report.add("memory for each, after a restart", "ipam", "bytes", restarted);
  report.add("from the start of the process to ready", "ipam", "s", starts);
}

void measure_import(const Settings& settings, Report& report) {
  report.begin("import", fmt::format("`ipam import` of {}, {} nodes",
                                     settings.file.empty()
                                         ? fmt::format("{} prefixes", made_prefixes)
                                         : settings.file,
                                     settings.nodes));
  std::vector<double> seconds;
  for (std::size_t round = 0; round < settings.rounds; ++round) {
    Bed bed(settings);
    const std::string& folder = bed.folder.path();
    const std::string file =
        settings.file.empty() ? make_prefixes(folder + "/prefixes") : settings.file;
    Process import({settings.ipam, "import", file, "--format", "prefixes", "--server",
                    fmt::format("http://127.0.0.1:{}", bed.ipam.port(bed.ipam.leader()))},
                   folder + "/import.log");
    const auto began = Clock::now();
    import.start();
    if (import.wait() != 0) throw std::runtime_error(read_file(folder + "/import.log"));
    seconds.push_back(seconds_since(began));
    bed.ipam.wait_for_all();
  }
  report.add("the whole command", "ipam", "s", seconds);
}

}  // namespace bench
