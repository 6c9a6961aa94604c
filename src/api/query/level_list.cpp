#include "api/query/level_list.hpp"

#include <algorithm>

#include "api/core/render.hpp"
#include "api/query/past_plan.hpp"
#include "api/query/plan_list.hpp"

namespace api {
namespace {

// Returns the next address, or nullopt after the last IPv6 address. The last IPv4 address is
// followed by the first IPv6 address.
std::optional<ipam::Address> after(const ipam::Address& address) {
  const bool is_ipv4 = address.family == ipam::Family::ipv4;
  if (address.value == (is_ipv4 ? ipam::U128{UINT32_MAX} : ~ipam::U128{0}))
    return is_ipv4 ? std::optional(ipam::Address{ipam::Family::ipv6, 0}) : std::nullopt;
  return ipam::Address{address.family, address.value + 1};
}

// Returns the free space next to a network. Like the statistics, it is read from the current state.
// `free_from` is the first address after the previous network.
FreeAround free_around(const ipam::Prefix& network, ipam::NetworkId parent, ipam::U128 free_from,
                       const Caller& caller, const ipam::StateMachine& plan,
                       const ipam::StateMachine& applied) {
  FreeAround free;
  // Report no free space if the parent has been deleted since the list's revision.
  if (!caller.network(applied, parent)) return free;
  if (free_from < network.base.value) {
    free.before = applied.largest_free_block(parent, free_from, network.base.value - 1);
    free.is_all_free_before = applied.is_all_free(parent, free_from, network.base.value - 1);
  }
  const ipam::U128 last = network.last().value;
  const ipam::U128 end = plan.network(parent)->prefix.last().value;
  if (last == end) return free;
  bool is_last = true;
  plan.visit_children_of(parent, {network.base.family, last + 1},
                         [&](const ipam::Network&) { return is_last = false; });
  if (!is_last) return free;
  free.after = applied.largest_free_block(parent, last + 1, end);
  free.is_all_free_after = applied.is_all_free(parent, last + 1, end);
  return free;
}

// Returns the address at which a page starts. Fails if the parent or the VRF does not exist, or if
// `from` or the cursor is invalid.
Refusable<ipam::Address> start_of_level(const ipam::StateMachine& plan, const Level& level,
                                        const Caller& caller, const PageRequest& page) {
  const ipam::Network* parent = nullptr;
  if (level.parent) {
    parent = caller.network(plan, *level.parent);
    if (!parent) return std::unexpected(network_not_found(ipam::to_string(*level.parent)));
  } else if (const ipam::Vrf* const vrf = plan.vrf(level.vrf); !vrf || !caller.may_see(vrf->id)) {
    return std::unexpected(vrf_not_found(level.vrf));
  }
  const ipam::Address first = parent ? parent->prefix.base : ipam::Address();
  if (parent && level.from && level.from->family != first.family)
    return std::unexpected(invalid_parameter(
        "the from parameter must be an address of the same IP version as the network"));
  if (!page.cursor) return std::max(first, level.from.value_or(first));
  const auto shown = ipam::parse_address(page.cursor->key);
  const auto next = shown ? after(*shown) : std::nullopt;
  if (!next || (parent && !parent->prefix.contains(*next)))
    return std::unexpected(page.refuse_cursor());
  return *next;
}

Task<> walk_level(Steps& steps, const Level& level, const Caller& caller, ListBody& body) {
  PlanAt plan = co_await plan_at(steps, body.revision());
  const Refusable<ipam::Address> start = start_of_level(*plan, level, caller, body.page());
  if (!start) co_await steps.refuse(start.error());
  ipam::Address from = *start;
  ipam::U128 free_from = from.value;
  while (true) {
    std::size_t left = body.room();
    std::size_t bytes = 0;
    bool is_paused = false;
    const auto add = [&](const ipam::Network& network) {
      from = network.prefix.base;
      is_paused = left-- == 0 || bytes > list_step_bytes;
      if (is_paused) return false;
      FreeAround free;
      if (level.has_free)
        free = free_around(network.prefix, *level.parent, free_from, caller, *plan, steps.state());
      std::string text;
      JsonWriter json(text);
      write_network(json, network, plan->context(network),
                    level.has_stats ? &steps.state() : nullptr, free);
      free_from = network.prefix.last().value + 1;
      bytes += text.size();
      return body.add(ipam::to_string(network.prefix.base), text);
    };
    if (level.parent) plan->visit_children_of(*level.parent, from, add);
    else plan->visit_networks_without_parent(plan->vrf(level.vrf)->id, from, add);
    if (!is_paused) co_return;
    co_await body.end_step(steps);
    plan = co_await plan_at(steps, body.revision());
  }
}

Task<http::Response> read_level(Steps& steps, const Level& level, const Caller& caller,
                                const PageRequest& page, std::optional<Moment> moment) {
  const ipam::Revision at = co_await revision_of_page(steps, page, moment);
  std::optional<std::uint64_t> count;
  if (page.is_counted && at == steps.view().applied && level.parent && !level.from)
    if (const ipam::Network* const parent = steps.state().network(*level.parent))
      count = steps.state().context(*parent).children_count;
  const ListWalk walk = [&](ListBody& body) { return walk_level(steps, level, caller, body); };
  co_return co_await read_page(steps, at, page, walk, count);
}

}  // namespace

Body list_level(const Call& call, Level level) {
  if (const std::string* text = call.query.find("from")) {
    level.from = ipam::parse_address(*text);
    if (!level.from)
      return Answer{invalid_parameter("the from parameter must be an address, "
                                      "not " + quoted(*text))};
  }
  const auto has_stats = read_has_stats(call.query);
  if (!has_stats) return Answer{has_stats.error()};
  level.has_stats = *has_stats;
  const auto has_free = call.query.boolean("free");
  if (!has_free) return Answer{has_free.error()};
  if (*has_free && call.query.find("at"))
    return Answer{invalid_parameter("free space is available only for the current state: omit "
                                    "either the free or the at parameter")};
  level.has_free = *has_free;
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  const auto page = PageRequest::read(call, {});  // The list has only one order.
  if (!page) return Answer{page.error()};
  return Run{call.consistency, [=, caller = call.caller](Steps& steps) {
               return read_level(steps, level, caller, *page, *moment);
             }};
}

}  // namespace api
