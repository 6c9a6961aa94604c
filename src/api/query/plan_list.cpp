#include "api/query/plan_list.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/render.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/prefix_search.hpp"
#include "api/filter/vrf_counts.hpp"
#include "api/query/past_plan.hpp"
#include "base/try.hpp"

namespace api {
namespace {

// If a filter by prefix covers more networks than this, the list walks the ids in several steps.
constexpr std::size_t tree_visits_max = 5000;
// A row with this many free blocks is still smaller than one step of a list.
constexpr std::uint64_t free_blocks_per_row_max = 1000;

// The objects of a list, which are VRFs or networks.
template <class Object>
struct ObjectsById {
  using Take = std::function<bool(const Object&)>;

  std::uint64_t next_id = 0;
  // Visits the candidates in id order, starting at `from`, until `take` returns false.
  std::function<void(std::uint64_t from, const Take& take)> visit = {};
  // Writes a candidate if it belongs to the list.
  std::function<void(JsonWriter&, const Object&)> write = {};
  bool are_few = false;  // A descending list needs only one window.
};

// Walks the objects in either direction, and keeps `plan` valid for the functions of `objects`.
// REQUIRES: the cursor is valid.
template <class Object>
Task<> walk_by_id(Steps& steps, PlanAt& plan, const ObjectsById<Object>& objects, ListBody& body) {
  const auto first_from = [&objects](std::uint64_t id) {
    std::uint64_t first = ipam::number_max;
    objects.visit(id, [&first](const Object& object) {
      first = object.id.value();
      return false;
    });
    return first;
  };
  const bool descending = body.page().descending;
  std::uint64_t position = body.page().start_id(objects.next_id).value();
  DescendingWindow window;
  std::size_t bytes = 0;
  while (true) {
    plan = co_await plan_at(steps, body.revision());
    // This step reads the ids in [begin, end). An ascending step ends when it has found enough.
    std::uint64_t begin = position;
    std::uint64_t end = ipam::number_max;
    if (descending) {
      end = objects.are_few ? position : skip_unused_ids(position, first_from);
      begin = objects.are_few ? 1 : window.before(end, body.room(), bytes);
    }
    std::vector<std::pair<std::uint64_t, std::string>> found;
    bytes = 0;
    // A descending window must be read completely, which can take several steps.
    for (std::uint64_t rest = begin; rest < end;) {
      std::size_t visits = 0;
      objects.visit(std::exchange(rest, end), [&](const Object& object) {
        const std::uint64_t id = object.id.value();
        if (is_step_over(visits++, descending ? tree_visits_max : list_visits_max)) rest = id;
        if (!descending && (rest == id || found.size() >= body.room() || bytes > list_step_bytes))
          end = id;
        if (id >= std::min(rest, end)) return false;
        std::string text;
        JsonWriter json(text);
        objects.write(json, object);
        bytes += text.size();
        if (!text.empty()) found.emplace_back(id, std::move(text));
        return true;
      });
      if (rest >= end) break;
      co_await steps.yield();
      plan = co_await plan_at(steps, body.revision());
    }
    if (descending) std::ranges::reverse(found);
    for (const auto& one : found)
      if (!body.add(fmt::format_int(one.first).str(), one.second)) co_return;
    if (descending ? begin <= 1 : end == ipam::number_max) co_return;
    position = descending ? begin : end;
    co_await body.end_step(steps);
  }
}

Task<http::Response> read_vrf_page(Steps& steps, const Caller& caller, const PageRequest& page,
                                   std::optional<Moment> moment) {
  const ipam::Revision at = co_await revision_of_page(steps, page, moment);
  PlanAt plan = co_await plan_at(steps, at);
  ObjectsById<ipam::Vrf> vrfs{.next_id = steps.state().counters().next_vrf};
  if (!page.start_id(vrfs.next_id)) co_return page.refuse_cursor();
  vrfs.visit = [&](std::uint64_t from, const ObjectsById<ipam::Vrf>::Take& take) {
    plan->visit_vrfs(ipam::VrfId(from), take);
  };
  vrfs.write = [&](JsonWriter& json, const ipam::Vrf& vrf) {
    if (caller.may_see(vrf.id)) write_vrf(json, vrf, plan->network_count_in(vrf.id));
  };
  const ListWalk walk = [&](ListBody& body) { return walk_by_id(steps, plan, vrfs, body); };
  co_return co_await read_page(steps, at, page, walk);
}

Task<http::Response> read_network_page(Steps& steps, const Caller& caller, Filter filter,
                                       const std::vector<std::string>& vrfs, NetworkDetails details,
                                       const PageRequest& page, std::optional<Moment> moment) {
  const ipam::Revision at = co_await revision_of_page(steps, page, moment);
  PlanAt plan = co_await plan_at(steps, at);
  std::optional<std::uint64_t> count;
  if (page.is_counted) count = count_by_vrf(*plan, ipam::Table::networks, filter, caller);
  co_await filter.resolve_at(steps, *plan, at);
  plan = co_await plan_at(steps, at);  // Writes may have been applied during resolve_at().

  ObjectsById<ipam::Network> networks{.next_id = steps.state().counters().next_network};
  if (!page.start_id(networks.next_id)) co_return page.refuse_cursor();
  for (const std::string& text : vrfs) {
    const ipam::VrfReference named = parse_vrf(text);
    const ipam::Vrf* const vrf = plan->vrf(named);
    if (!vrf || !caller.may_see(vrf->id)) co_return vrf_not_found(named);
  }
  const Candidates candidates(ipam::Table::networks, filter, caller.vrfs);
  networks.are_few = find_by_prefix(*plan, filter, caller, tree_visits_max).has_value();
  networks.visit = [&](std::uint64_t from, const ObjectsById<ipam::Network>::Take& take) {
    if (!networks.are_few) return candidates.visit<ipam::Network>(*plan, *plan, from, take);
    const auto matches = find_by_prefix(*plan, filter, caller, tree_visits_max);
    ASSERT(matches);  // The plan has the same revision in every step.
    for (const ipam::Network* network : *matches)
      if (network->id.value() >= from && !take(*network)) break;
  };
  networks.write = [&](JsonWriter& json, const ipam::Network& network) {
    if (!caller.may_see(network.vrf) || !filter.admits(network)) return;
    const ipam::NetworkContext context = plan->context(network);
    FreeAround free;
    if (details.free_blocks_max > 0 && context.children_count > 0 &&
        caller.network(steps.state(), network.id) != nullptr)
      free.inside = steps.state().free_blocks(network.id, std::nullopt, details.free_blocks_max);
    write_network(json, network, context, details.has_stats ? &steps.state() : nullptr, free);
  };
  const ListWalk walk = [&](ListBody& body) { return walk_by_id(steps, plan, networks, body); };
  co_return co_await read_page(steps, at, page, walk, count);
}

}  // namespace

Body vrf_list(const Call& call, const PageRequest& page, std::optional<Moment> moment) {
  return Run{call.consistency, [=, caller = call.caller](Steps& steps) {
               return read_vrf_page(steps, caller, page, moment);
             }};
}

Body network_list(const Call& call, const Filter& filter, NetworkDetails details,
                  const PageRequest& page, std::optional<Moment> moment) {
  return Run{call.consistency,
             [=, caller = call.caller, vrfs = call.query.all("vrf")](Steps& steps) {
               return read_network_page(steps, caller, filter, vrfs, details, page, moment);
             }};
}

Refusable<bool> read_has_stats(const Query& query) {
  auto has_stats = query.boolean("stats");
  if (has_stats && *has_stats && query.find("at"))
    return std::unexpected(
        invalid_parameter("stats are available only for the current state: omit "
                          "either the stats or the at parameter"));
  return has_stats;
}

Refusable<NetworkDetails> read_network_details(const Query& query) {
  NetworkDetails details;
  TRY(details.has_stats, read_has_stats(query));
  TRY(details.free_blocks_max, query.whole_number("free_blocks", free_blocks_per_row_max, 0));
  // Free blocks have no history, and only the default order ends a step after a number of bytes.
  for (const char* const other : {"at", "sort", "parent"})
    if (details.free_blocks_max > 0 && query.find(other))
      return std::unexpected(
          invalid_parameter(fmt::format("free_blocks and {} cannot be used together", other)));
  return details;
}

}  // namespace api
