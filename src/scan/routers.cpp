#include "scan/routers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <future>
#include <string_view>
#include <thread>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "syncer/follow/program.hpp"
#include "transfer/sightings/parsers.hpp"

namespace scan {
namespace {

constexpr std::chrono::milliseconds walk_progress_interval{200};

bool has_snmpbulkwalk() {
  const char* const path = std::getenv("PATH");
  for (const std::string_view folder : base::split(path != nullptr ? path : "/bin:/usr/bin", ":"))
    if (::access(fmt::format("{}/snmpbulkwalk", folder.empty() ? "." : folder).c_str(), X_OK) == 0)
      return true;
  return false;
}

// Turns the error of run_to_end() into one line. Only known kinds of messages are repeated, because
// net-snmp quotes the words of snmp.conf that it does not understand, which may be secrets.
std::string walk_failure(std::string_view error) {
  std::vector<std::string> parts = {fmt::format("snmpbulkwalk {}", base::take_until(error, '\n'))};
  const auto add = [&parts](std::string_view part) {
    if (!std::ranges::contains(parts, part)) parts.emplace_back(part);
  };
  for (const std::string_view line : base::split_list(error, "\n")) {
    if (const std::size_t at = line.find(": line "); at != std::string_view::npos) {
      add(fmt::format("{} is invalid", line.substr(0, line.find(':', at + 1))));
      continue;
    }
    for (const char* const start : {"snmpbulkwalk: ", "Timeout", "Error", "Reason: ", "No comm"})
      if (line.starts_with(start)) add(base::trim(line, ". "));
  }
  return fmt::format("{}. Check that the router accepts SNMP from this machine, and the version, "
                     "secrets and context in snmp.conf", fmt::join(parts, ". "));
}

void parse_walks(std::string_view output, RouterTable& table) {
  transfer::Findings found(0);
  const auto take = [&table](std::uint64_t /*line*/, const transfer::SeenHost& seen) {
    Host& host = table.hosts.emplace_back(Host{seen.ip});
    if (seen.mac.empty()) return;
    const ipam::MacNumber number = ipam::to_number(seen.mac);
    int shift = 48;
    for (std::uint8_t& byte : host.mac.emplace())
      byte = static_cast<std::uint8_t>(number >> (shift -= 8));
  };
  transfer::sightings::parse_snmp_walk(output, found, take);
  sort_unique(table.hosts);
  table.warnings.clear();
  if (!found.errors().empty()) table.failure = found.errors().front().text;
  for (const auto& warning : found.warnings()) table.warnings.push_back(warning.text);
  for (const auto& ignored : found.ignored()) table.skipped[ignored.kind] = ignored.count;
}

void read_router(RouterTable& table, std::atomic<std::size_t>& lines) {
  const auto address = ipam::parse_address(table.router);
  const std::string agent =
      address && is_ipv6(*address) ? fmt::format("udp6:[{}]", table.router) : table.router;
  std::string output;
  const auto take = [&](std::string_view bytes) {
    output += bytes;
    lines += static_cast<std::size_t>(std::ranges::count(bytes, '\n'));
    return output.size() <= walk_bytes_max;
  };
  for (const transfer::sightings::SnmpColumn& column : transfer::sightings::snmp_columns) {
    // -Cc accepts an unsorted table. The limits on time and size end a walk that loops.
    const auto walked = syncer::run_to_end(
        {.words = {"snmpbulkwalk", "-OnqxetU", "-Cc", "-t", "5", agent, std::string(column.oid)},
         .withheld_variable = "IPAM_TOKEN",
         .time_max = walk_time_max,
         .take_output = take});
    if (!walked && table.failure.empty()) table.failure = walk_failure(walked.error());
    // A router that has never responded would only time out again.
    if (!walked && output.empty() && !walked.error().contains("Error in packet")) break;
    output += '\n';
  }
  parse_walks(output, table);
}

void read_routers(std::vector<RouterTable>& tables,
                  const std::function<void(const std::string&)>& show) {
  std::atomic<std::size_t> next = 0, done = 0, lines = 0;
  const auto work = [&] {
    for (std::size_t at = next++; at < tables.size(); at = next++, ++done)
      read_router(tables[at], lines);
  };
  std::vector<std::future<void>> workers(std::min(tables.size(), routers_in_flight_max));
  for (std::future<void>& worker : workers) worker = std::async(std::launch::async, work);
  for (std::future<void>& worker : workers) {
    do {
      show(fmt::format("Reading routers: {} of {} done, {} entries", done.load(), tables.size(),
                       lines.load()));
    } while (worker.wait_for(walk_progress_interval) != std::future_status::ready);
    worker.get();
  }
}

}  // namespace

RouterReader::RouterReader(const std::vector<std::string>& routers) {
  for (const std::string& router : routers)
    if (!std::ranges::contains(tables_, router, &RouterTable::router)) tables_.push_back({router});
  if (tables_.empty() || !has_snmpbulkwalk()) return;
  early_readings_ = std::async(std::launch::async, [this, end = end_of_probes_.get_future()] {
    while (end.wait_for(router_reading_pause) != std::future_status::ready)
      read_routers(tables_, [](const std::string&) {});
  });
}

std::vector<RouterTable> RouterReader::finish(const std::function<void(const std::string&)>& show) {
  if (!early_readings_.valid()) {
    for (RouterTable& table : tables_)
      table.failure = "snmpbulkwalk was not found. Install it, on Debian with `apt install snmp`";
    return std::move(tables_);
  }
  end_of_probes_.set_value();
  for (auto left = router_settle_time; left.count() > 0; --left) {
    show(fmt::format("Waiting for the routers to update their tables: {} s", left.count()));
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
  while (early_readings_.wait_for(walk_progress_interval) != std::future_status::ready)
    show("Reading routers");
  early_readings_.get();
  read_routers(tables_, show);
  return std::move(tables_);
}

}  // namespace scan
