#include "api/query/address_walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "api/core/problems.hpp"
#include "api/core/text.hpp"
#include "api/filter/filter_parameters.hpp"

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

base::Result<AddressWalkRequest, http::Response> AddressWalkRequest::read(
    const Call& call, std::initializer_list<std::string_view> others) {
  auto filter = read_filter(call.query.pairs(), ipam::Table::allocations, others);
  if (!filter) return base::fail(filter.error());
  auto page = PageRequest::read(call, {});
  if (!page) return base::fail(page.error());
  ipam::AddressRange range{{}, highest_address_of(ipam::Family::ipv6)};
  const auto blocks =
      filter->required<WantedAddresses>(object_fields::addresses, Comparison::within);
  if (blocks.size() == 1) range = {blocks.front().prefix.base, blocks.front().last};
  for (const std::string_view name : {"from", "to"}) {
    const std::string* const text = call.query.find(name);
    if (text == nullptr) continue;
    const auto bound = ipam::parse_address(*text);
    if (!bound)
      return base::fail(invalid_parameter(
          name, fmt::format("{} must be an IPv4 or IPv6 address, not {}", name, quoted(*text))));
    if (name == "from")
      range.first = std::max(range.first, *bound);
    else
      range.last = std::min(range.last, *bound);
  }
  const auto after = page->cursor ? parse_address_place(page->cursor->key) : std::nullopt;
  if (page->cursor && !after) return base::fail(page->refuse_cursor());
  return AddressWalkRequest{call.caller, *std::move(filter), *std::move(page), range, after};
}

AddressWalk::AddressWalk(AddressWalkRequest request)
    : ReaderAt(std::nullopt),
      caller_(std::move(request.caller)),
      filter_(std::move(request.filter)),
      range_(request.range),
      after_(request.after),
      body_(std::move(request.page)) {}

bool AddressWalk::has_all_addresses() const {
  return range_.first == ipam::Address() && range_.last == highest_address_of(ipam::Family::ipv6);
}

ListReader::Step AddressWalk::go_on(const View& view) {
  ASSERT(plan_ != nullptr);
  const ipam::PinnedView& plan = *plan_ ? **plan_ : plan_->emplace(view.state);
  if (!plan.is_valid())
    return problem(Problem::overloaded,
                   "too much data changed while the list was being read; send the request again");
  if (!std::exchange(has_begun_, true)) begin(plan);
  step_visits_ = 0;
  step_bytes_ = 0;
  if (position_ && !prepare(plan)) return Yield{};
  while (position_ && may_visit()) advance(plan);
  // The view is released after the last step, so that a slow client does not keep old versions in
  // memory.
  if (!position_ || is_page_full_) plan_.reset();
  return body_.step(!position_);
}

void AddressWalk::begin(const ipam::PinnedView& plan) {
  filter_.resolve(plan.current());
  body_.begin(revision());
  const bool has_cursor = after_ && body_.page().cursor;
  move_to_vrf(plan, has_cursor ? after_->vrf : ipam::vrf_default);
  if (has_cursor && position_ && *position_ <= *after_) move_past(plan, *after_);
}

// Processes one range of addresses. The range runs from `position_` to the next network boundary.
void AddressWalk::advance(const ipam::PinnedView& plan) {
  const AddressPlace here = *position_;
  position_ = skip(plan, here);
  if (!position_) return;
  if (position_->vrf != here.vrf) return move_to_vrf(plan, position_->vrf);
  const ipam::Address first = position_->address;
  if (range_.last < first) return move_to_vrf(plan, ipam::VrfId(here.vrf.value() + 1));
  const ipam::Network* const network = plan.network_of(first, here.vrf);
  ipam::Address last =
      std::min(range_.last, network ? network->prefix.last() : highest_address_of(first.family));
  if (first < last) {
    const ipam::Prefix following{{first.family, first.value + 1}, 0};
    plan.visit_networks_from(here.vrf, following, [&last](const ipam::Network& next) {
      last.value = std::min(last.value, next.prefix.base.value - 1);
      return false;
    });
  }
  const auto rest = network ? walk(plan, *network, {first, last}) : std::nullopt;
  if (rest)
    position_->address = *rest;
  else
    move_past(plan, {here.vrf, last});
}

// Moves to the start of the first VRF that the list includes, beginning the search at `from`.
void AddressWalk::move_to_vrf(const ipam::PinnedView& plan, ipam::VrfId from) {
  position_.reset();
  plan.visit_vrfs(from, [this](const ipam::Vrf& vrf) {
    if (caller_.may_see(vrf.id) && filter_.admits_vrf(vrf.id)) position_ = {vrf.id, range_.first};
    return !position_;
  });
}

void AddressWalk::move_past(const ipam::PinnedView& plan, const AddressPlace& place) {
  const ipam::Address& address = place.address;
  if (range_.last <= address)
    move_to_vrf(plan, ipam::VrfId(place.vrf.value() + 1));
  else if (address == highest_address_of(ipam::Family::ipv4))
    position_ = {place.vrf, {ipam::Family::ipv6, 0}};
  else
    position_ = {place.vrf, {address.family, address.value + 1}};
}

bool AddressWalk::may_visit() {
  return !is_page_full_ && step_visits_++ < list_visits_max && step_bytes_ < list_step_bytes;
}

bool AddressWalk::add(const AddressPlace& place, std::string_view item) {
  step_bytes_ += item.size();
  is_page_full_ =
      !body_.add(fmt::format("{}-{}", place.vrf.value(), ipam::to_string(place.address)), item);
  return !is_page_full_;
}

}  // namespace api
