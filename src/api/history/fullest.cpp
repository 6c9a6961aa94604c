// GET /stats/fullest lists the networks with the highest utilization, and estimates when they will
// run out of addresses.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "api/core/field_parsers.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/discovery/observed_count.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/host_network.hpp"
#include "api/history/forecast.hpp"

namespace api {
namespace {

constexpr std::uint64_t fullest_limit_default = 20;
constexpr std::uint64_t fullest_limit_max = 250;
// The maximum numbers of allocations that are read for forecasts, per network and per request.
constexpr std::size_t forecast_records_per_network_max = 100'000;
constexpr std::size_t forecast_records_max = 500'000;
constexpr ipam::TimeMs forecast_day_ms = 86'400'000;

struct WantedFullest {
  Caller caller;
  std::optional<ipam::VrfReference> vrf;
  std::size_t limit = 0;
  bool is_of_host_networks = false;
  ipam::TimeMs now = 0;
};

struct FullNetwork {
  ipam::Network network;
  std::string vrf;
  ipam::NetworkStats stats;
  ipam::U128 observed = 0;
  double share = 0;
  std::optional<Forecast> forecast = {};
};

class FullestRanking {
 public:
  explicit FullestRanking(const WantedFullest& wanted) : wanted_(wanted) {}

  // Returns the fullest networks of these VRFs, which are sorted. An empty list means all VRFs.
  Task<std::vector<FullNetwork>> rank(Steps& steps, const std::vector<ipam::VrfId>& vrfs) {
    const PinnedPlan plan(steps);
    const Candidates candidates(ipam::Table::networks, {}, vrfs);
    for (std::uint64_t position = 1;; visits_ = 0) {
      bool at_end = true;
      const auto visit = [&](const ipam::Network& network) {
        position = network.id.value();
        at_end = visits_++ < list_visits_max;
        if (at_end && (vrfs.empty() || std::binary_search(vrfs.begin(), vrfs.end(), network.vrf)))
          consider(plan, network);
        return at_end;
      };
      candidates.visit<ipam::Network>(plan.current(), plan, position, visit);
      if (at_end) co_return std::move(fullest_);
      co_await steps.yield();
    }
  }

 private:
  // Returns the network's statistics at the pinned revision, which requires visiting every subnet.
  // If the network has too many subnets, returns the current statistics.
  ipam::NetworkStats stats_of(const ipam::PinnedView& plan, const ipam::Network& network) {
    const std::size_t within = plan.current().network_count_within(network.vrf, network.prefix);
    if (within > list_visits_max && plan.current().network(network.id) != nullptr)
      return plan.current().stats(network.id);
    visits_ += within;
    return plan.stats_within(network.id);
  }

  void consider(const ipam::PinnedView& plan, const ipam::Network& network) {
    const ipam::NetworkStats stats = stats_of(plan, network);
    const ipam::U128 observed = observed_count(plan.current(), stats);
    const ipam::U128 taken = stats.used() + observed;
    if (taken == 0) return;
    if (wanted_.is_of_host_networks && (!is_for_hosts(network, stats) || is_link(network.prefix)))
      return;
    const double share = static_cast<double>(taken) / static_cast<double>(stats.total);
    if (fullest_.size() == wanted_.limit && share <= fullest_.back().share) return;
    const auto place = std::ranges::partition_point(
        fullest_, [share](const FullNetwork& other) { return other.share >= share; });
    fullest_.insert(place, {network, plan.vrf(network.vrf)->name, stats, observed, share});
    if (fullest_.size() > wanted_.limit) fullest_.pop_back();
  }

  const WantedFullest& wanted_;
  std::size_t visits_ = 0;
  std::vector<FullNetwork> fullest_;
};

void write_full_network(JsonWriter& json, const FullNetwork& one, ipam::TimeMs now) {
  json.begin_object();
  json.id("network_id", one.network.id);
  json.prefix("cidr", one.network.prefix);
  json.text("vrf", one.vrf);
  json.text("description", one.network.description);
  json.key("metadata");
  json.begin_object();
  if (one.network.extras)
    for (const auto& [key, value] : one.network.extras->metadata) {
      json.text_key(key);
      json.text(value);
    }
  json.end_object();
  json.count("total_ips", one.stats.total);
  json.count("available_ips", one.stats.available);
  if (one.observed > 0) json.count("observed_ips", one.observed);
  json.key("used_percent");
  json.raw(utilization_percent(one.stats.used(), one.stats.total));
  json.boolean("threshold_reached", one.stats.threshold_reached);
  if (one.forecast) {
    json.key("growth_per_day");
    json.raw(fmt::format("{:.2f}", one.forecast->growth_per_day));
    const auto left = static_cast<ipam::TimeMs>(one.forecast->days_left * forecast_day_ms);
    const std::string time = ipam::to_rfc3339(now + left);
    json.text("exhaustion_date", time.substr(0, time.find('T')));
  } else {
    json.null("growth_per_day");
    json.null("exhaustion_date");
  }
  json.end_object();
}

// Returns the time at which the history begins. Allocations that ended earlier may be deleted. The
// first query finds the oldest revision, and the second one finds its time.
Task<ipam::TimeMs> find_history_begin(Steps& steps, ipam::Revision revision) {
  while (true) {
    const ipam::RevisionQuery query{revision};
    const auto known = co_await steps.ask<ipam::KnownRevision>(query);
    if (known.oldest == ipam::Revision()) co_return 0;
    if (known.oldest == revision) co_return known.time;
    revision = known.oldest;
  }
}

// Reads the allocations of each network from state.db. Ended allocations are included, because
// short leases would otherwise look like rapid growth.
Task<> add_forecasts(Steps& steps, std::vector<FullNetwork>& networks, ipam::Revision at,
                     ipam::TimeMs now) {
  const auto days_since = [now](ipam::TimeMs time) {
    return static_cast<std::size_t>(std::max<ipam::TimeMs>(0, now - time) / forecast_day_ms);
  };
  std::optional<ipam::TimeMs> history_begin;
  std::size_t records = 0;
  for (FullNetwork& one : networks) {
    if (one.stats.available == 0 || one.stats.allocated == 0) continue;
    if (!history_begin) history_begin = co_await find_history_begin(steps, at);
    std::vector<double> changes(forecast_window_days);
    const auto add = [&](ipam::TimeMs time, double change) {
      if (const std::size_t age = days_since(time); age < changes.size())
        changes[changes.size() - 1 - age] += change;
    };
    const std::size_t records_max =
        std::min(forecast_records_max, records + forecast_records_per_network_max);
    ipam::AtQuery<ipam::Allocation> query{.at = at, .network_id = one.network.id};
    while (query.from < query.to && records < records_max) {
      const auto piece = co_await steps.ask<ipam::PieceAt<ipam::Allocation>>(query);
      for (const ipam::Allocation& allocation : piece.objects) {
        const double size = static_cast<double>(allocation.last.value - allocation.first.value) + 1;
        add(allocation.allocated_at, size);
        if (allocation.released_at) add(*allocation.released_at, -size);
      }
      records += piece.objects.size();
      query.from = piece.next;
    }
    if (query.from < query.to) continue;
    const auto days = std::min(days_since(*history_begin), days_since(one.network.created_at) + 1);
    one.forecast = forecast_exhaustion(std::span(changes).last(std::min(days, changes.size())),
                                       static_cast<double>(one.stats.available));
  }
}

Task<http::Response> read_fullest(Steps& steps, const WantedFullest& wanted) {
  std::vector<ipam::VrfId> vrfs = wanted.caller.vrfs;
  if (wanted.vrf) {
    const ipam::Vrf* const vrf = steps.state().vrf(*wanted.vrf);
    if (vrf == nullptr || !wanted.caller.may_see(vrf->id)) co_return vrf_not_found(*wanted.vrf);
    vrfs.assign(1, vrf->id);
  }
  const ipam::Revision at = steps.view().applied;
  FullestRanking ranking(wanted);
  std::vector<FullNetwork> networks = co_await ranking.rank(steps, vrfs);
  // The replicated time advances only with writes, so it can be far behind that of the request.
  const ipam::TimeMs now = std::max(wanted.now, steps.state().counters().now);
  co_await add_forecasts(steps, networks, at, now);

  http::Response response = list_head(at);
  JsonWriter json(response.body);
  json.begin_array();
  for (const FullNetwork& one : networks) write_full_network(json, one, now);
  json.end_array();
  co_return response;
}

Body list_fullest(const Call& call) {
  const auto limit = call.query.whole_number("limit", fullest_limit_max, fullest_limit_default);
  if (!limit) return Answer{limit.error()};
  std::optional<ipam::VrfReference> vrf;
  if (const std::string* const name = call.query.find("vrf")) vrf = parse_vrf(*name);
  const auto host_networks = call.query.boolean("host_networks");
  if (!host_networks) return Answer{host_networks.error()};
  const WantedFullest wanted{call.caller, vrf, *limit, *host_networks, call.now.value_or(0)};
  return Run{call.consistency, [wanted](Steps& steps) { return read_fullest(steps, wanted); }};
}

}  // namespace

Routes fullest_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/stats/fullest",
       .handler = list_fullest,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"vrf", "limit", "host_networks"},
       .group = "networks",
       .summary = "List the fullest networks with an estimated exhaustion date",
       .returns = "[]FullNetwork",
       .problems = {vrf_not_found, invalid_parameter}},
  };
}

}  // namespace api
