// GET /allocations and GET /allocations/{id}. Active allocations are read from memory, and ended
// ones from state.db.
#include <fmt/format.h>

#include "api/core/json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/query/allocation_list.hpp"
#include "api/query/expansion.hpp"
#include "api/query/records_at.hpp"
#include "ipam/model/digest.hpp"

namespace api {

http::Response allocation_not_found(std::string_view id) {
  std::string detail = "allocation not found: " + std::string(id.substr(0, quoted_bytes_max));
  if (const auto address = ipam::parse_address(id))
    detail += fmt::format("; this route takes an ID such as alloc-1, which GET "
                          "/api/v1/addresses/{} returns", ipam::to_string(*address));
  return problem(Problem::allocation_not_found, detail);
}

namespace {

Body list_allocations(const Call& call) {
  const auto all = call.query.boolean("all");
  if (!all) return Answer{all.error()};
  const auto filter = read_filter(call.query.pairs(), call.catalog, ipam::Table::allocations);
  if (!filter) return Answer{filter.error()};
  const std::size_t network_count = filter->network_ids().size();
  std::optional<ipam::Address> from;
  if (const std::string* const text = call.query.find("from")) {
    from = ipam::parse_address(*text);
    if (!from || network_count != 1)
      return Answer{
          invalid_parameter("the from parameter requires network_id and must be an "
                            "address of that network, not " +
                            quoted(*text))};
  }
  bool has_ended = *all;
  for (const Condition& one : filter->conditions())
    for (const std::string_view ended : {"released", "expired"})
      has_ended = has_ended || (one.field == object_fields::status && one.admits_value(ended));
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  if (*moment && filter->has(object_fields::discovery))
    return Answer{invalid_parameter("the filter discovery cannot be combined with a point-in-time "
                                    "read (at), because observations have no history")};
  constexpr std::string_view sorts[] = {"id", "ip"};
  const auto page = PageRequest::read_for_hosts(call, sorts);
  if (!page) return Answer{page.error()};
  if (page->sort == "ip" && network_count != 1)
    return Answer{problem(Problem::invalid_parameter, "sort=ip requires network_id")};
  if (page->sort == "ip" && page->descending)
    return Answer{problem(Problem::invalid_parameter,
                          "addresses can be sorted in ascending order only: use sort=ip")};
  if (page->sort == "ip" && (has_ended || *moment))
    return Answer{problem(Problem::invalid_parameter,
                          "sort=ip lists only current allocations. Omit the parameters 'all' and "
                          "'at', and any status other than 'allocated'")};
  const auto expands = read_expansion(call.query);
  if (!expands) return Answer{expands.error()};
  return allocation_list(call, *filter, from, has_ended, *page, *moment, *expands);
}

// The network can change while the allocation does not, so the ETag also has a digest of the body.
// If-Match ignores that part (conditions.hpp).
http::Response expanded_response(const ipam::Allocation& allocation, const Expansion& expansion) {
  http::Response response = json_response(200, expansion.json_of(allocation));
  ipam::Digest digest;
  digest.add(std::string_view(response.body));
  response.add_header(
      "ETag", fmt::format("\"{}.{}\"", allocation.revision.value(), digest_text(digest.value())));
  return response;
}

Task<http::Response> read_current_allocation(Steps& steps, ipam::AllocationId id,
                                             const Caller& caller, bool expands) {
  // A VRF-limited caller sees only active allocations, because only their VRF is known.
  if (caller.is_limited()) {
    const auto active = steps.state().allocation(id);
    if (!active || !caller.network(steps.state(), active->network_id))
      co_return allocation_not_found(ipam::to_string(id));
  }
  const ipam::AllocationQuery query{id};
  const auto found = co_await steps.ask<std::vector<ipam::Allocation>>(query);
  if (found.empty()) co_return allocation_not_found(ipam::to_string(id));
  if (expands) co_return expanded_response(found.front(), {caller, &steps.state()});
  co_return with_entity_tag(json_response(200, allocation_json(found.front())),
                            found.front().revision);
}

Body get_allocation(const Call& call) {
  const auto id = ipam::parse_allocation_id(call.id);
  if (!id) return Answer{allocation_not_found(call.id)};
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  const auto expands = read_expansion(call.query);
  if (!expands) return Answer{expands.error()};
  if (*moment) return read_allocation_at(call, **moment, *id, *expands);
  auto start = [id = *id, caller = call.caller, expands = *expands](Steps& steps) {
    return read_current_allocation(steps, id, caller, expands);
  };
  return Run{call.consistency, std::move(start), Run::Kind::query};
}

}  // namespace

Routes allocation_list_routes() {
  using enum Problem;
  return {
      filtered(
          {.method = http::Method::get,
           .pattern = "/allocations",
           .handler = list_allocations,
           .access = for_viewers,
           .traits = Trait::reads_data,
           .parameters = {"network_id", "all", "ip", "hostname", "owner", "tag", "status", "within",
                          "q", "limit", "cursor", "sort", "at", "from", "count", "expand"},
           .filters = {"network_id", "ip", "hostname", "owner", "tag", "status", "within", "q"},
           .group = "allocations",
           .summary = "List active allocations, optionally including ended ones",
           .returns = "[]Allocation",
           .problems = {network_not_found, invalid_cidr, invalid_parameter, revision_compacted}},
          {"vrf", "name", "description", "owner_prefix", "discovery"}),
  };
}

Routes allocation_read_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/allocations/{id}",
       .handler = get_allocation,
       .access = for_viewers,
       .traits = Trait::reads_data | Trait::if_match | Trait::if_none_match,
       .parameters = {"at", "expand"},
       .group = "allocations",
       .summary = "Get an active or ended allocation",
       .returns = "Allocation",
       .problems = {allocation_not_found, invalid_parameter, revision_compacted}},
  };
}

}  // namespace api
