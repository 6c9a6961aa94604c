// The route `available-ips` of an IP range. Automatic allocation skips reservations, so this file
// chooses the addresses and asks for them by name. The state machine refuses an address that
// another request has taken in the meantime, and the request then tries other addresses.
#include <fmt/format.h>

#include <algorithm>

#include "api/core/problems.hpp"
#include "ipam/index/occupancy.hpp"
#include "netbox/handlers.hpp"
#include "netbox/item.hpp"
#include "netbox/page.hpp"
#include "netbox/range_fields.hpp"
#include "netbox/ranges.hpp"

namespace netbox {
namespace {

// A part of a range with fewer addresses is examined address by address.
constexpr ipam::U128 examined_addresses_max = 16;
constexpr unsigned range_attempts_max = 64;
// Requests that keep colliding spread out over at most 2 to this power of the free addresses.
constexpr unsigned range_spread_bits_max = 10;

struct RangeSearch {
  const ipam::StateMachine& state;
  const ipam::Network& network;
  std::size_t limit;
  std::vector<ipam::Address> found = {};

  // Halves the part, and skips a half in which every address is allocated.
  void search(ipam::U128 first, ipam::U128 last) {
    if (found.size() >= limit) return;
    if (last - first < examined_addresses_max) return examine(first, last);
    const ipam::U128 half = (last - first) / 2 + 1;
    const auto uses = state.uses_of_parts(network.id, first, last, half);
    if (uses.front().kept_back > 0) search(first, first + (half - 1));
    if (uses.back().kept_back > 0) search(first + half, last);
  }

  void examine(ipam::U128 first, ipam::U128 last) {
    const std::string states = state.states_of_addresses(network.id, first, last);
    for (std::size_t i = 0; i < states.size() && found.size() < limit; ++i) {
      if (states[i] != 'r') continue;
      const ipam::Address address{network.prefix.base.family, first + i};
      const auto seen = state.observation(address, network.vrf);
      if (!seen || !ipam::is_recent(seen->last_seen, ipam::day_of(state.counters().now)))
        found.push_back(address);
    }
  }
};

// Returns the lowest addresses from `from` on. Like automatic allocation, it skips the gateway and
// addresses that are in quarantine or were recently observed.
std::vector<ipam::Address> free_in_range(const ipam::StateMachine& state,
                                         const ipam::Reservation& range, ipam::U128 from,
                                         std::size_t limit) {
  RangeSearch search{state, *state.network(range.network_id), limit};
  if (!RangeFields(range).is_populated && ipam::hands_out_blocks(search.network.status()))
    search.search(from, range.last.value);
  return std::move(search.found);
}

// Returns the next address after the one that the previous object of the request has taken.
std::optional<ipam::Address> next_in_range(const Item& item, const ipam::Reservation& range) {
  ipam::U128 from = range.first.value;
  if (!item.operations.empty()) {
    const auto& previous = std::get<ipam::Allocate>(item.operations.back().body);
    const ipam::Address taken = previous.options->ip.value_or(range.last);
    if (taken == range.last) return std::nullopt;
    from = taken.value + 1;
  }
  const auto found = free_in_range(item.state, range, from, 1);
  return found.empty() ? std::nullopt : std::optional(found.front());
}

void take_range_address(Item& item) {
  const ipam::Reservation* const range = find_range(item.state, item.caller, item.id);
  if (range == nullptr) {
    item.refusal = not_found("IP range", item.id);
    return;
  }
  ipam::AllocateOptions options;
  options.ip = next_in_range(item, *range);
  options.force = true;
  if (!options.ip) {
    item.refusal = api::problem(
        api::Problem::network_full,
        fmt::format("the IP range {}-{} does not have enough available addresses, so none was "
                    "allocated. Release addresses, or check that the range is not marked as "
                    "populated and that its prefix is not reserved or deprecated",
                    ipam::to_string(range->first), ipam::to_string(range->last)));
    return;
  }
  item.form.pass_over({"address", "vrf"});
  allocate(item, *item.state.network(range->network_id), RangeFields(*range).prefix_length,
           std::move(options));
}

struct RangeRetry {
  ipam::ReservationId id;
  const ipam::StateMachine* state = nullptr;  // set when the write is prepared
  unsigned attempts = 0;

  // Returns true if the command lost a race and now names other addresses.
  bool choose_again(const ipam::Outcome& outcome, ipam::Command& command) {
    const auto* const error = std::get_if<ipam::Error>(&outcome);
    if (error == nullptr || error->code != ipam::ErrorCode::address_in_use) return false;
    const ipam::Reservation* const range = state->reservation(id);
    if (range == nullptr || attempts == range_attempts_max) return false;
    std::vector<ipam::Allocate*> wanted;
    if (auto* const several = std::get_if<ipam::Transaction>(&command.body))
      for (ipam::Operation& operation : several->operations)
        wanted.push_back(&std::get<ipam::Allocate>(operation.body));
    else
      wanted.push_back(&std::get<ipam::Allocate>(command.body));
    // The digest differs for each request that lost, because each sees another revision.
    const std::uint64_t spread = std::uint64_t{1} << std::min(attempts++, range_spread_bits_max);
    const std::size_t skipped = state->counters().digest % spread;
    const auto found = free_in_range(*state, *range, range->first.value, skipped + wanted.size());
    if (found.size() < wanted.size()) return false;
    std::size_t index = skipped % (found.size() - wanted.size() + 1);
    for (ipam::Allocate* const allocation : wanted) {
      ipam::AllocateOptions options = *allocation->options;
      options.ip = found[index++];
      allocation->options = std::move(options);
    }
    return true;
  }
};

}  // namespace

api::Body list_range_ips(const api::Call& call) {
  const auto limit = read_limit(call.query, results_default);
  if (!limit) return api::Answer{limit.error()};
  auto render = [limit = *limit, id = id_of(call), caller = call.caller,
                 display = Display(call)](const ipam::StateMachine& state) {
    const ipam::Reservation* const range = find_range(state, caller, id);
    if (range == nullptr) return not_found("IP range", id);
    const ipam::Network& network = *state.network(range->network_id);
    const int length = RangeFields(*range).prefix_length.value_or(network.prefix.length);
    const json::value vrf = display.nested_vrf(state, network.vrf);
    json::array all;
    for (const ipam::Address& address : free_in_range(state, *range, range->first.value, limit))
      all.push_back(
          json::object{{"family", static_cast<int>(address.family)},
                       {"address", fmt::format("{}/{}", ipam::to_string(address), length)},
                       {"vrf", vrf}});
    return answer(200, std::move(all));
  };
  return api::Read{call.consistency, std::move(render)};
}

api::Body take_range_ips(const api::Call& call) {
  api::Body body = submit(call, take_range_address);
  auto* const write = std::get_if<api::Write>(&body);
  // An idempotency key belongs to exactly one command, so such a request gets only one attempt.
  if (write == nullptr || call.request.header("Idempotency-Key") != nullptr) return body;
  const auto retry = std::make_shared<RangeRetry>(RangeRetry{ipam::ReservationId(id_of(call))});
  write->prepare = [retry, prepare = std::move(write->prepare)](const ipam::StateMachine& state,
                                                                ipam::CommandVersion version,
                                                                ipam::Command& command) {
    retry->state = &state;
    return prepare(state, version, command);
  };
  write->proceed = [retry](const ipam::Outcome& outcome, ipam::Command& command) {
    return retry->choose_again(outcome, command);
  };
  return body;
}

}  // namespace netbox
