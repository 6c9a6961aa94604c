#include "api/query/level_list.hpp"

#include <algorithm>

#include "api/core/render.hpp"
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
  auto page = PageRequest::read(call, {});  // The list has only one order.
  if (!page) return Answer{page.error()};
  return ReadList{call.consistency, make_paged<LevelList>(std::move(level), call.caller,
                                                          *std::move(page), *moment)};
}

LevelList::LevelList(Level level, Caller caller, PageRequest page, std::optional<Moment> moment)
    : ReaderAt(page.cursor ? std::optional<Moment>(page.cursor->revision) : moment),
      level_(std::move(level)),
      caller_(std::move(caller)),
      body_(std::move(page)) {}

http::Response LevelList::in_future(ipam::Revision wanted, ipam::Revision applied) const {
  return body_.page().cursor ? body_.page().refuse_cursor() : ReaderAt::in_future(wanted, applied);
}

std::optional<std::uint64_t> LevelList::known_count(const ipam::StateMachine& state) const {
  const ipam::Network* const parent = level_.parent ? state.network(*level_.parent) : nullptr;
  if (parent == nullptr || level_.from) return std::nullopt;
  return state.context(*parent).children_count;
}

ListReader::Step LevelList::go_on(const View& view) {
  const ipam::StateMachine* const plan = plan_.state(view, revision());
  if (!plan) return plan_.step();
  if (!begun_) {
    if (auto refusal = begin(*plan)) return *std::move(refusal);
    begun_ = true;
  }
  std::size_t left = body_.room();
  std::size_t bytes = 0;
  bool at_end = true;
  visit(*plan, [&](const ipam::Network& network) {
    from_ = network.prefix.base;
    at_end = left-- > 0 && bytes <= list_step_bytes;
    if (!at_end) return false;
    std::string text;
    JsonWriter json(text);
    write_network(json, network, plan->context(network),
                  level_.has_stats ? stats_now(view.state, network.id) : std::nullopt,
                  level_.has_free ? free_around(network.prefix, *plan, view.state) : FreeAround());
    free_from_ = network.prefix.last().value + 1;
    bytes += text.size();
    return body_.add(ipam::to_string(network.prefix.base), text);
  });
  return body_.step(at_end);
}

// Returns the free space next to a network. Like the statistics, it is read from the current state.
FreeAround LevelList::free_around(const ipam::Prefix& network, const ipam::StateMachine& plan,
                                  const ipam::StateMachine& applied) const {
  const ipam::NetworkId parent = *level_.parent;
  FreeAround free;
  // Report no free space if the parent has been deleted since the list's revision.
  if (!caller_.network(applied, parent)) return free;
  if (free_from_ < network.base.value)
    free.before = applied.largest_free_block(parent, free_from_, network.base.value - 1);
  const ipam::U128 last = network.last().value;
  const ipam::U128 end = plan.network(parent)->prefix.last().value;
  if (last == end) return free;
  bool is_last = true;
  plan.visit_children_of(parent, {network.base.family, last + 1},
                         [&](const ipam::Network&) { return is_last = false; });
  if (is_last) free.after = applied.largest_free_block(parent, last + 1, end);
  return free;
}

// Sets the position at which the page starts. Returns an error response if the parent or the VRF
// does not exist, or if `from` or the cursor is invalid.
std::optional<http::Response> LevelList::begin(const ipam::StateMachine& plan) {
  body_.begin(revision());
  std::optional<ipam::Prefix> whole;  // the prefix that contains all listed networks
  if (level_.parent) {
    const ipam::Network* const parent = caller_.network(plan, *level_.parent);
    if (!parent) return network_not_found(ipam::to_string(*level_.parent));
    whole = parent->prefix;
    from_ = whole->base;
  } else {
    const ipam::Vrf* const vrf = plan.vrf(level_.vrf);
    if (!vrf || !caller_.may_see(vrf->id)) return vrf_not_found(level_.vrf);
    vrf_ = vrf->id;
  }
  if (whole && level_.from && level_.from->family != whole->base.family)
    return invalid_parameter("the from parameter must be an address of the same IP version as the "
                             "network");
  if (level_.from) from_ = std::max(from_, *level_.from);
  free_from_ = from_.value;
  if (!body_.page().cursor) return std::nullopt;
  const auto shown = ipam::parse_address(body_.page().cursor->key);
  const auto next = shown ? after(*shown) : std::nullopt;
  if (!next || (whole && !whole->contains(*next))) return body_.page().refuse_cursor();
  from_ = *next;
  free_from_ = from_.value;
  return std::nullopt;
}

void LevelList::visit(const ipam::StateMachine& plan,
                      const std::function<bool(const ipam::Network&)>& visit) const {
  if (level_.parent)
    plan.visit_children_of(*level_.parent, from_, visit);
  else
    plan.visit_networks_without_parent(vrf_, from_, visit);
}

}  // namespace api
