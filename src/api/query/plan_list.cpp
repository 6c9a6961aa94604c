#include "api/query/plan_list.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/render.hpp"
#include "api/filter/prefix_search.hpp"
#include "api/filter/vrf_counts.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

// Of a filter by prefix in one step; where there are more, all networks are walked in many.
constexpr std::size_t tree_visits_max = 5000;

std::optional<Moment> moment_of(const PageRequest& page, std::optional<Moment> moment) {
  return page.cursor ? std::optional<Moment>(page.cursor->revision) : moment;
}

}  // namespace

base::Result<bool, http::Response> read_has_stats(const Query& query) {
  auto has_stats = query.boolean("stats");
  if (has_stats && *has_stats && query.find("at"))
    return base::fail(invalid_parameter("stats are available only for the current state: omit "
                                        "either the stats or the at parameter"));
  return has_stats;
}

std::optional<ipam::NetworkStats> stats_now(const ipam::StateMachine& applied,
                                            ipam::NetworkId id) {
  return applied.network(id) ? std::optional(applied.stats_within(id)) : std::nullopt;
}

PlanList::PlanList(PageRequest page, std::optional<Moment> moment)
    : ReaderAt(moment_of(page, moment)), body_(std::move(page)) {}

std::optional<http::Response> PlanList::refuse(const ipam::StateMachine&) {
  return std::nullopt;
}

http::Response PlanList::in_future(ipam::Revision wanted, ipam::Revision applied) const {
  return body_.page().cursor ? body_.page().refuse_cursor()
                             : ReaderAt::in_future(wanted, applied);
}

// False: the cursor is not one of this list.
bool PlanList::begin(const View& view) {
  const PageRequest& page = body_.page();
  body_.begin(revision());
  if (page.descending) position_ = next_id(view.state);
  if (!page.cursor) return true;
  const auto id = parse_whole_number(page.cursor->key);
  if (!id || *id >= ipam::number_max) return false;
  position_ = page.descending ? std::min(*id, position_) : *id + 1;
  return true;
}

ListReader::Step PlanList::go_on(const View& view) {
  const ipam::StateMachine* const plan = plan_.state(view, revision());
  applied_ = &view.state;
  if (!plan) return plan_.step();
  if (!begun_) {
    if (auto question = look_up(*plan, view)) return Ask{*std::move(question)};
    if (!begin(view)) return body_.page().refuse_cursor();
    if (auto refusal = refuse(*plan)) return *std::move(refusal);
    begun_ = true;
  }
  if (body_.page().descending)
    position_ = skip_unused_ids(position_, [&](std::uint64_t id) { return first_from(*plan, id); });
  const std::uint64_t low = body_.page().descending ? window_before(position_) : position_;
  found_.clear();
  found_bytes_ = 0;
  if (!body_.page().descending) {
    const auto next = look(*plan, position_, ipam::number_max);
    for (const auto& [id, json] : found_)
      if (!show(id, json)) return body_.step(false);
    if (next) position_ = *next;
    return body_.step(!next);
  }
  std::optional<std::uint64_t> next = low;
  while (next && *next < position_) next = look(*plan, *next, position_);
  for (auto it = found_.rbegin(); it != found_.rend(); ++it)
    if (!show(it->first, it->second)) return body_.step(false);
  position_ = low;
  return body_.step(low <= 1);
}

std::uint64_t PlanList::window_before(std::uint64_t position) {
  return window_.before(position, body_.room(), found_bytes_);
}

bool PlanList::Walk::goes_on_at(std::uint64_t id) {
  if (id >= end_) return false;
  if (visits_++ < list_visits_max && !list_.has_enough()) return true;
  next_ = id;
  return false;
}

bool PlanList::show(std::uint64_t id, const std::string& json) {
  return body_.add(fmt::format_int(id).str(), json);
}

// ---- networks ----

std::optional<std::uint64_t> NetworkList::known_count(const ipam::StateMachine& state) const {
  return count_by_vrf(state, ipam::Table::networks, filter_, caller_);
}

std::optional<http::Response> NetworkList::refuse(const ipam::StateMachine& plan) {
  candidates_ = Candidates(ipam::Table::networks, filter_, caller_.vrfs);
  is_wide_ = !find_by_prefix(plan, filter_, caller_, tree_visits_max);
  for (const std::string& text : vrfs_) {
    const ipam::VrfReference named = parse_vrf(text);
    const ipam::Vrf* const vrf = plan.vrf(named);
    if (!vrf || !caller_.may_see(vrf->id)) return vrf_not_found(named);
  }
  return std::nullopt;
}

std::optional<std::uint64_t> NetworkList::look(const ipam::StateMachine& plan, std::uint64_t first,
                                               std::uint64_t end) {
  const auto show = [&](const ipam::Network& network) {
    std::string text;
    JsonWriter json(text);
    write_network(json, network, plan.context(network),
                  has_stats_ ? stats_now(applied(), network.id) : std::nullopt);
    find(network.id.value(), std::move(text));
  };
  if (!is_wide_) {
    const auto found = find_by_prefix(plan, filter_, caller_, tree_visits_max);
    ASSERT(found);  // the plan is of the same revision as in refuse()
    for (const ipam::Network* network : *found) {
      const std::uint64_t id = network->id.value();
      if (id < first || id >= end) continue;
      if (has_enough()) return id;
      show(*network);
    }
    return std::nullopt;
  }
  Walk walk(*this, end);
  candidates_.visit<ipam::Network>(plan, plan, first, [&](const ipam::Network& network) {
    if (!walk.goes_on_at(network.id.value())) return false;
    if (caller_.may_see(network.vrf) && filter_.admits(network)) show(network);
    return true;
  });
  return walk.next();
}

std::uint64_t NetworkList::window_before(std::uint64_t position) {
  return is_wide_ ? PlanList::window_before(position) : 1;
}

std::uint64_t NetworkList::first_from(const ipam::StateMachine& plan, std::uint64_t id) const {
  std::uint64_t first = ipam::number_max;
  candidates_.visit<ipam::Network>(plan, plan, id, [&first](const ipam::Network& found) {
    first = found.id.value();
    return false;
  });
  return first;
}

// ---- VRFs ----

std::uint64_t VrfList::first_from(const ipam::StateMachine& plan, std::uint64_t id) const {
  std::uint64_t first = ipam::number_max;
  plan.visit_vrfs(ipam::VrfId(id), [&first](const ipam::Vrf& found) {
    first = found.id.value();
    return false;
  });
  return first;
}

std::optional<std::uint64_t> VrfList::look(const ipam::StateMachine& plan, std::uint64_t first,
                                           std::uint64_t end) {
  Walk walk(*this, end);
  plan.visit_vrfs(ipam::VrfId(first), [&](const ipam::Vrf& vrf) {
    if (!walk.goes_on_at(vrf.id.value())) return false;
    if (!caller_.may_see(vrf.id)) return true;
    std::string text;
    JsonWriter json(text);
    write_vrf(json, vrf, plan.network_count_in(vrf.id));
    find(vrf.id.value(), std::move(text));
    return true;
  });
  return walk.next();
}

}  // namespace api
