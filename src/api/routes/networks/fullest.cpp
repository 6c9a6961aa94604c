// GET /stats/fullest lists the networks that run out first, or those with the highest utilization.
#include <algorithm>
#include <utility>

#include "api/capacity/host_network.hpp"
#include "api/capacity/observed_count.hpp"
#include "api/capacity/top_list.hpp"
#include "api/core/capacity_json.hpp"
#include "api/core/field_parsers.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/filter/candidates.hpp"

namespace api {
namespace {

constexpr std::uint64_t fullest_limit_default = 20;
constexpr std::uint64_t fullest_limit_max = 250;

struct WantedFullest {
  Caller caller;
  std::optional<ipam::VrfReference> vrf;
  std::size_t limit = 0;
  bool is_of_host_networks = false;
  bool is_by_capacity = true;
};

struct FullNetwork {
  ipam::Network network;
  std::string vrf;
  ipam::NetworkStats stats;
  ipam::U128 observed = 0;
  Capacity capacity;
};

class FullestRanking {
 public:
  explicit FullestRanking(const WantedFullest& wanted) : wanted_(wanted), fullest_(wanted.limit) {}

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
      if (at_end) co_return fullest_.take();
      co_await steps.yield();
    }
  }

  // These count all networks that were ranked by capacity, regardless of the limit.
  std::size_t running_out_count() const { return running_out_count_; }
  std::size_t unknown_count() const { return unknown_count_; }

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

  std::optional<Urgency> rank_by_share(const ipam::PinnedView& plan, const ipam::Network& network) {
    const ipam::NetworkStats stats = stats_of(plan, network);
    const ipam::U128 taken = stats.used() + observed_count(plan.current(), stats);
    if (taken == 0 || is_left_out(network, is_for_hosts(network, stats))) return std::nullopt;
    return Urgency{.share = static_cast<double>(taken) / static_cast<double>(stats.total)};
  }

  std::optional<Urgency> rank_by_capacity(const ipam::PinnedView& plan,
                                          const ipam::Network& network) {
    const Capacity capacity = capacity_of(plan.current(), network.id);
    if (is_left_out(network, capacity.find(SupplyKind::subnets) == nullptr)) return std::nullopt;
    if (capacity.is_running_out()) ++running_out_count_;
    if (capacity.state() == CapacityState::unknown) ++unknown_count_;
    return capacity.shown_urgency();
  }

  bool is_left_out(const ipam::Network& network, bool holds_hosts) const {
    return wanted_.is_of_host_networks && (!holds_hosts || is_link(network.prefix));
  }

  void consider(const ipam::PinnedView& plan, const ipam::Network& network) {
    const std::optional<Urgency> urgency =
        wanted_.is_by_capacity ? rank_by_capacity(plan, network) : rank_by_share(plan, network);
    if (!urgency || !fullest_.has_room_for(*urgency)) return;
    const ipam::NetworkStats stats = stats_of(plan, network);
    fullest_.add(*urgency,
                 {network, plan.vrf(network.vrf)->name, stats,
                  observed_count(plan.current(), stats), capacity_of(plan.current(), network.id)});
  }

  const WantedFullest& wanted_;
  std::size_t visits_ = 0;
  std::size_t running_out_count_ = 0;
  std::size_t unknown_count_ = 0;
  TopList<Urgency, FullNetwork> fullest_;
};

void write_full_network(JsonWriter& json, const FullNetwork& one) {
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
  write_forecast(json, one.capacity.find(SupplyKind::hosts), one.capacity.today);
  write_capacity(json, one.capacity);
  json.key("weeks");
  json.begin_array();
  const auto known = std::ranges::find_if(one.capacity.supplies, &Supply::is_known);
  if (known != one.capacity.supplies.end())
    for (const ipam::U128 used : known->weeks()) json.count(used);
  json.end_array();
  json.end_object();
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
  const std::vector<FullNetwork> networks = co_await ranking.rank(steps, vrfs);

  http::Response response = list_head(at);
  if (wanted.is_by_capacity) {
    response.headers.push_back({"X-Ipam-Running-Out", std::to_string(ranking.running_out_count())});
    response.headers.push_back(
        {"X-Ipam-Unknown-Capacity", std::to_string(ranking.unknown_count())});
  }
  JsonWriter json(response.body);
  json.begin_array();
  for (const FullNetwork& one : networks) write_full_network(json, one);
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
  const std::string* const order = call.query.find("order");
  const bool is_by_capacity = order == nullptr || *order == "shown";
  if (!is_by_capacity && *order != "used")
    return Answer{
        invalid_parameter("order", "order must be shown or used, not " + api::quoted(*order))};
  const WantedFullest wanted{call.caller, vrf, *limit, *host_networks, is_by_capacity};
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
       .parameters = {"vrf", "limit", "host_networks", "order"},
       .group = "networks",
       .summary = "List the fullest networks with an estimated exhaustion date",
       .returns = "[]FullNetwork",
       .problems = {vrf_not_found, invalid_parameter}},
  };
}

}  // namespace api
