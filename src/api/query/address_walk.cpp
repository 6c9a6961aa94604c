#include "api/query/address_walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "api/core/problems.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/core/text.hpp"
#include "api/filter/filter_parameters.hpp"
#include "base/try.hpp"

namespace api {
namespace {

ipam::Address highest_address_of(ipam::Family family) {
  return ipam::Prefix{{family, 0}, 0}.last();
}

// Parses the key of a cursor, which consists of a VRF's numeric id, a hyphen and an address.
std::optional<AddressPlace> parse_address_place(std::string_view key) {
  const std::size_t hyphen = key.find('-');
  if (hyphen == std::string_view::npos) return std::nullopt;
  const auto vrf = parse_whole_number(key.substr(0, hyphen));
  const auto address = ipam::parse_address(key.substr(hyphen + 1));
  if (!vrf || *vrf == 0 || *vrf >= ipam::number_max || !address) return std::nullopt;
  return AddressPlace{ipam::VrfId(*vrf), *address};
}

}  // namespace

std::expected<AddressWalkRequest, http::Response> AddressWalkRequest::read(
    const Call& call, std::initializer_list<std::string_view> others) {
  TRY(auto filter, read_filter(call.query.pairs(), call.catalog, ipam::Table::allocations, others));
  TRY(auto page, PageRequest::read_for_hosts(call, {}));
  ipam::AddressRange range{{}, highest_address_of(ipam::Family::ipv6)};
  const auto blocks =
      filter.required<WantedAddresses>(object_fields::addresses, Comparison::within);
  if (blocks.size() == 1) range = {blocks.front().prefix.base, blocks.front().last};
  for (const std::string_view name : {"from", "to"}) {
    const std::string* const text = call.query.find(name);
    if (text == nullptr) continue;
    const auto bound = ipam::parse_address(*text);
    if (!bound)
      return std::unexpected(invalid_parameter(
          name, fmt::format("{} must be an IPv4 or IPv6 address, not {}", name, quoted(*text))));
    if (name == "from")
      range.first = std::max(range.first, *bound);
    else
      range.last = std::min(range.last, *bound);
  }
  if (page.cursor && !parse_address_place(page.cursor->key))
    return std::unexpected(page.refuse_cursor());
  return AddressWalkRequest{call.caller, std::move(filter), std::move(page), range};
}

Task<http::Response> AddressWalk::read(Steps& steps) {
  const PinnedPlan plan(steps);
  const auto count = request_.page.is_counted ? known_count(steps.state()) : std::nullopt;
  request_.filter.resolve(steps.state());
  if (start_of_vrf(plan, ipam::vrf_default)) co_await prepare(steps, plan);
  const ListWalk fill = [&](ListBody& body) { return walk_page(steps, plan, body); };
  co_return co_await read_page(steps, plan.revision(), request_.page, fill, count);
}

Task<> AddressWalk::walk_page(Steps& steps, const ipam::PinnedView& plan, ListBody& body) {
  Position shown;
  if (body.page().cursor) shown = parse_address_place(body.page().cursor->key);
  ASSERT(shown || !body.page().cursor);
  Position position = start_of_vrf(plan, shown ? shown->vrf : ipam::vrf_default);
  if (shown && position && *position <= *shown) position = following(plan, *shown);
  while (true) {
    body_ = &body;
    while (position && may_visit()) position = advance(plan, *position);
    body_ = nullptr;
    step_visits_ = step_bytes_ = 0;
    if (!position || body.is_full()) co_return;
    co_await body.end_step(steps);
  }
}

// Processes the addresses from `here` to the next network boundary, and returns where to continue.
AddressWalk::Position AddressWalk::advance(const ipam::PinnedView& plan, const AddressPlace& here) {
  const Position start = skip(plan, here);
  if (!start) return std::nullopt;
  if (start->vrf != here.vrf) return start_of_vrf(plan, start->vrf);
  const ipam::Address first = start->address;
  if (request_.range.last < first) return start_of_vrf(plan, here.vrf + 1);
  const ipam::Network* const network = plan.network_of(first, here.vrf);
  ipam::Address last = std::min(
      request_.range.last, network ? network->prefix.last() : highest_address_of(first.family));
  if (first < last) {
    const ipam::Prefix beyond{{first.family, first.value + 1}, 0};
    plan.visit_networks_from(here.vrf, beyond, [&last](const ipam::Network& next) {
      last.value = std::min(last.value, next.prefix.base.value - 1);
      return false;
    });
  }
  const auto rest = network ? walk(plan, *network, {first, last}) : std::nullopt;
  return rest ? AddressPlace{here.vrf, *rest} : following(plan, {here.vrf, last});
}

// Returns the start of the first VRF that the list includes, beginning the search at `from`.
AddressWalk::Position AddressWalk::start_of_vrf(const ipam::PinnedView& plan,
                                                ipam::VrfId from) const {
  Position start;
  plan.visit_vrfs(from, [&](const ipam::Vrf& vrf) {
    if (caller().may_see(vrf.id) && filter().admits_vrf(vrf.id))
      start = {vrf.id, request_.range.first};
    return !start;
  });
  return start;
}

AddressWalk::Position AddressWalk::following(const ipam::PinnedView& plan,
                                             const AddressPlace& place) const {
  const ipam::Address& address = place.address;
  if (request_.range.last <= address) return start_of_vrf(plan, place.vrf + 1);
  if (address == highest_address_of(ipam::Family::ipv4))
    return AddressPlace{place.vrf, {ipam::Family::ipv6, 0}};
  return AddressPlace{place.vrf, {address.family, address.value + 1}};
}

bool AddressWalk::has_all_addresses() const {
  return request_.range.first == ipam::Address() &&
         request_.range.last == highest_address_of(ipam::Family::ipv6);
}

bool AddressWalk::may_visit() {
  ASSERT(body_ != nullptr);
  return !body_->is_full() && !is_step_over(step_visits_++, list_visits_max) &&
         step_bytes_ < list_step_bytes;
}

bool AddressWalk::add(const AddressPlace& place, std::string_view item) {
  step_bytes_ += item.size();
  return body_->add(fmt::format("{}-{}", place.vrf.value(), ipam::to_string(place.address)), item);
}

}  // namespace api
