// `bench filters` measures how long the first page of a filtered list takes in a large address
// plan. It also measures how much memory tags add to an allocation. It runs the API directly on a
// state machine, without a server.
#include <fmt/format.h>
#include <malloc.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "api/core/action.hpp"
#include "api/core/steps/runner.hpp"
#include "api/query/past_plan.hpp"
#include "bench/hosts.hpp"
#include "bench/measurements.hpp"
#include "bench/report.hpp"

namespace bench {
namespace {

constexpr std::uint64_t networks_per_site = 1000;
constexpr std::uint64_t tagged_records_max = 1'000'000;
constexpr int filter_rounds = 5;

class FilterPlan {
 public:
  void add_network(const ipam::Prefix& prefix, ipam::Metadata metadata) {
    ipam::NetworkExtras extras;
    extras.metadata = std::move(metadata);
    apply(ipam::CreateNetwork{.prefix = prefix, .description = {}, .tags = {}, .extras = extras});
  }

  void add_host(std::uint64_t number, std::vector<std::string> tags) {
    ipam::Allocate command = allocate_command(numbered_host(number));
    command.tags = std::move(tags);
    apply(std::move(command));
  }

  void allocate(std::uint64_t network, ipam::Metadata metadata) {
    ipam::Allocate command;
    command.network = ipam::NetworkId(network);
    command.hostname = "host-of-the-benchmark";
    ipam::AllocateOptions options;
    options.metadata = std::move(metadata);
    command.options.set(std::move(options));
    apply(std::move(command));
  }

  // Reads the first page several times, and prints the timing of the round with the median total
  // time. The longest step is printed too, because it is the longest that another request would
  // have to wait.
  void measure(const std::string& list, const std::string& filter) {
    std::vector<Timing> rounds(filter_rounds);
    for (Timing& round : rounds) round = read_page(list, filter);
    std::ranges::sort(rounds, {}, &Timing::total_ms);
    const Timing& median = rounds[rounds.size() / 2];
    fmt::print("  {:52} {:3} found {:8.2f} ms, longest of {:5} steps {:5.2f} ms\n",
               list + "?" + filter, median.found, median.total_ms, median.steps, median.step_ms);
  }

 private:
  struct Timing {
    double total_ms = 0;
    double step_ms = 0;
    std::size_t steps = 0;
    std::size_t found = 0;
  };

  void apply(ipam::CommandBody body) {
    ipam::Command command;
    command.body = std::move(body);
    const auto applied = state_.apply(++revision_, 1'700'000'000'000, command);
    if (const auto* error = std::get_if<ipam::Error>(&applied.outcome))
      throw std::runtime_error(error->detail);
  }

  Timing read_page(const std::string& list, const std::string& filter) {
    http::Request request;
    request.method = http::Method::get;
    request.path = "/api/v1/" + list;
    request.query = filter + "&limit=100";
    api::Runner runner(std::get<api::Run>(api::route(request).body).start);
    Timing timing;
    while (true) {
      const auto began = std::chrono::steady_clock::now();
      const auto step = runner.next({state_, revision_, revision_, past_plans_});
      const double spent = milliseconds_of(std::chrono::steady_clock::now() - began);
      timing = {timing.total_ms + spent, std::max(timing.step_ms, spent), timing.steps + 1};
      if (std::holds_alternative<api::effect::Yield>(step)) continue;
      timing.found = boost::json::parse(std::get<http::Response>(step).body).as_array().size();
      return timing;
    }
  }

  ipam::StateMachine state_;
  ipam::Revision revision_;
  api::PastPlans past_plans_;
};

ipam::Prefix numbered_prefix(std::uint64_t number) {
  return {{ipam::Family::ipv6, ipam::U128{0xfd00'0000'0000'0000 + number} << 64}, 64};
}

void measure_tag_memory(std::uint64_t records) {
  const auto heap = [] {
    const auto info = mallinfo2();
    return static_cast<double>(info.uordblks + info.hblkhd);
  };
  for (const std::string_view kind : {"no tag", "a common tag", "a tag of its own"}) {
    FilterPlan plan;
    plan.add_network(*ipam::parse_prefix("10.0.0.0/8"), {});
    const double before = heap();
    for (std::uint64_t i = 0; i < records; ++i) {
      std::vector<std::string> tags;
      if (kind != "no tag") tags = {fmt::format("tag-{:07}", kind == "a common tag" ? 0 : i)};
      plan.add_host(i, std::move(tags));
    }
    fmt::print("  a host with {:16} {:5.0f} bytes of heap\n", kind,
               (heap() - before) / static_cast<double>(records));
  }
}

// Creates the networks and allocations. The networks of a site have consecutive ids, and so do
// their allocations. The last network has its own site and VLAN. Every tenth allocation has a MAC
// address.
void fill_filter_plan(FilterPlan& plan, std::uint64_t networks, std::uint64_t records) {
  for (std::uint64_t i = 0; i < networks; ++i) {
    const bool is_last = i + 1 == networks;
    plan.add_network(numbered_prefix(i),
                     {{"site", is_last ? "last" : fmt::format("site-{}", i / networks_per_site)},
                      {"vlan", is_last ? "4000" : std::to_string(1 + i % 100)},
                      {"tenant", fmt::format("tenant-{}", i * 10 / networks)}});
  }
  for (std::uint64_t i = 0; i < records; ++i) {
    ipam::Metadata metadata;
    if (i % 10 == 0 || i + 1 == records) metadata["mac"] = fmt::format("{:012x}", i);
    plan.allocate(1 + i * networks / records, std::move(metadata));
  }
}

}  // namespace

int measure_filters(std::uint64_t networks, std::uint64_t records) {
  measure_tag_memory(std::min(records, tagged_records_max));
  FilterPlan plan;
  fill_filter_plan(plan, networks, records);
  fmt::print("the first page of 100, with {} networks and {} allocations\n", networks, records);
  const std::string late_site = fmt::format("site=site-{}", (networks - 1) / networks_per_site);
  for (const char* const list : {"networks", "allocations"})
    for (const char* const filter :
         {"site=site-0", late_site.c_str(), "site=last", "site=none", "site=site-0&sort=-id",
          "vlan=50", "vlan=4000", "vlan=4001", "site=site-0&vlan=50", "tenant=tenant-9"})
      plan.measure(list, filter);
  for (const std::uint64_t mac : {std::uint64_t{0}, records - 1, records})
    plan.measure("allocations", fmt::format("mac={:012x}", mac));
  return 0;
}

}  // namespace bench
