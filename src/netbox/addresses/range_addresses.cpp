// Handles the `available-ips` route of a NetBox IP range. ipam stores an IP range as a reservation.
#include <fmt/format.h>

#include "api/core/problems.hpp"
#include "netbox/addresses/ranges.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/item.hpp"
#include "netbox/core/page.hpp"
#include "netbox/core/range_fields.hpp"

namespace netbox {
namespace {

bool offers_addresses(const ipam::StateMachine& state, const ipam::Reservation& range) {
  return !RangeFields(range).is_populated &&
         ipam::hands_out_blocks(state.network(range.network_id)->status());
}

void take_range_address(Item& item) {
  const ipam::Reservation* const range = find_range(item.state, item.caller, item.id);
  if (range == nullptr) {
    item.refusal = not_found("IP range", item.id);
    return;
  }
  if (!offers_addresses(item.state, *range)) {
    item.refusal = api::problem(
        api::Problem::network_full,
        fmt::format("the IP range {}-{} does not have enough available addresses, so none was "
                    "allocated. Release addresses, or check that the range is not marked as "
                    "populated and that its prefix is not reserved or deprecated",
                    ipam::to_string(range->first), ipam::to_string(range->last)));
    return;
  }
  item.form.pass_over({"address", "vrf"});
  ipam::AllocateOptions options;
  options.reservation = range->id;
  const ipam::Network& network = *item.state.network(range->network_id);
  allocate(item, network, RangeFields(*range).prefix_length.value_or(network.prefix.length),
           std::move(options));
}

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
    const std::size_t wanted = offers_addresses(state, *range) ? limit : 0;
    for (const ipam::Address& address : state.free_addresses(range->id, 0, wanted))
      all.push_back(
          json::object{{"family", static_cast<int>(address.family)},
                       {"address", fmt::format("{}/{}", ipam::to_string(address), length)},
                       {"vrf", vrf}});
    return answer(200, std::move(all));
  };
  return api::Read{call.consistency, std::move(render)};
}

api::Body take_range_ips(const api::Call& call) { return submit(call, take_range_address); }

}  // namespace netbox
