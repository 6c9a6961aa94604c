// GET /networks/{id}/vacated. Vacated ranges have no history, so each step reads the current state.
#include <algorithm>
#include <utility>

#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/query/pages.hpp"

namespace api {
namespace {

// `after` is the last address of the previous range.
Task<http::Response> read_vacated_ranges(Steps& steps, ipam::NetworkId id,
                                         std::optional<ipam::Address> after,
                                         const PageRequest& page, const Caller& caller) {
  ListBody body(steps.view().applied, page);
  while (true) {
    const ipam::Network* const network = caller.network(steps.state(), id);
    if (network == nullptr) co_return network_not_found(ipam::to_string(id));
    ipam::AddressRange rest{network->prefix.base, network->prefix.last()};
    if (after && *after >= rest.last) co_return body.finish();
    if (after && *after >= rest.first) rest.first.value = after->value + 1;
    std::size_t count = 0;
    const auto add = [&](const ipam::VacatedRange& range) {
      std::string object;
      JsonWriter json(object);
      write_vacated(json, range);
      after = range.last;
      return body.add(ipam::to_string(range.last), object) && ++count < list_objects_max;
    };
    steps.state().visit_vacated(network->vrf, rest, add);
    if (body.is_full() || count < list_objects_max) co_return body.finish();
    co_await body.end_step(steps);
  }
}

Body list_vacated_ranges(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  auto page = PageRequest::read(call, {});
  if (!page) return Answer{page.error()};
  const auto after = page->cursor ? ipam::parse_address(page->cursor->key) : std::nullopt;
  if (page->cursor && !after) return Answer{page->refuse_cursor()};
  return Run{call.consistency,
             [id = *id, after, page = *std::move(page), caller = call.caller](Steps& steps) {
               return read_vacated_ranges(steps, id, after, page, caller);
             }};
}

}  // namespace

Routes vacated_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/networks/{id}/vacated",
       .handler = list_vacated_ranges,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"limit", "cursor"},
       .group = "observations",
       .summary = "List the vacated ranges within a network, sorted by address",
       .returns = "[]VacatedRange",
       .problems = {network_not_found, invalid_parameter}},
  };
}

}  // namespace api
