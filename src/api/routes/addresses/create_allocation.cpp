// POST /allocations: the request into one command.
#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "api/catalog/metadata_fields.hpp"
#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/reused.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "api/filter/where.hpp"
#include "api/query/expansion.hpp"
#include "ipam/rules/addresses/twins.hpp"

namespace api {

namespace {

constexpr std::uint64_t count_max = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t align_max = 1ull << 63;
// Most requests have no other fields than these, none of which sets an option.
constexpr std::string_view basic_allocation_fields[] = {
    "network_id", "hostname", "description", "cidr", "vrf", "count", "tags", "ttl", "ttl_hours"};

// Returns nullptr unless the outcome is one allocation, which may be reused.
const ipam::Allocation* single_allocation_in(const ipam::Outcome& outcome) {
  const auto* const reused = std::get_if<ipam::ReusedAllocation>(&outcome);
  return reused != nullptr ? reused : std::get_if<ipam::Allocation>(&outcome);
}

// Returns the first address with the member `twin`. `expansion` may be nullptr.
std::string dual_stack_json(const ipam::Outcomes& outcomes, const Expansion* expansion) {
  std::string body;
  JsonWriter json(body);
  for (const ipam::Outcome& outcome : outcomes.of_operations) {
    if (&outcome != &outcomes.of_operations.front()) json.key("twin");
    json.begin_object();
    const ipam::Allocation& half = *single_allocation_in(outcome);
    write_allocation_fields(json, half);
    if (std::holds_alternative<ipam::ReusedAllocation>(outcome)) json.boolean("reused", true);
    if (expansion != nullptr) expansion->write_network_of(json, half);
  }
  json.end_object();
  json.end_object();
  return body;
}

http::Response render_dual_stack(const ipam::Outcome& outcome) {
  if (const auto* const error = std::get_if<ipam::Error>(&outcome)) {
    ipam::Error plain = *error;
    const bool is_of_twin = std::exchange(plain.operation, std::nullopt) == 1U;
    if (!is_of_twin || plain.detail.starts_with("nothing was")) return problem(plain);
    return problem(plain, "nothing was allocated, because the second address is not available: ");
  }
  const auto& outcomes = std::get<ipam::Outcomes>(outcome);
  const ipam::Allocation& first = *single_allocation_in(outcomes.of_operations.front());
  std::string body = dual_stack_json(outcomes, nullptr);
  const bool is_new = std::ranges::any_of(outcomes.of_operations, [](const ipam::Outcome& one) {
    return std::holds_alternative<ipam::Allocation>(one);
  });
  return with_entity_tag(
      is_new ? created("/api/v1/allocations/" + ipam::to_string(first.id), std::move(body))
             : json_response(200, std::move(body)),
      first.revision);
}

http::Response render_created_allocation(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  if (const auto* scattered = std::get_if<std::vector<ipam::Allocation>>(&outcome)) {
    std::string body;
    JsonWriter json(body);
    write_allocations(json, *scattered);
    return json_response(201, std::move(body));
  }
  if (const auto* reused = std::get_if<ipam::ReusedAllocation>(&outcome)) {
    std::string body;
    JsonWriter json(body);
    write_reused(json, *reused);
    return with_entity_tag(json_response(200, std::move(body)), reused->revision);
  }
  const auto* allocation = std::get_if<ipam::Allocation>(&outcome);
  ASSERT(allocation);
  const std::string location = "/api/v1/allocations/" + ipam::to_string(allocation->id);
  return with_entity_tag(created(location, allocation_json(*allocation)), allocation->revision);
}

// REQUIRES: the outcome is no error.
std::string expanded_outcome(const ipam::Outcome& outcome, const Expansion& expansion) {
  if (const auto* one = std::get_if<ipam::Allocation>(&outcome)) return expansion.json_of(*one);
  if (const auto* both = std::get_if<ipam::Outcomes>(&outcome))
    return dual_stack_json(*both, &expansion);
  if (const auto* reused = std::get_if<ipam::ReusedAllocation>(&outcome))
    return expansion.json_of(*reused, /*is_reused=*/true);
  std::string body;
  JsonWriter json(body);
  json.begin_array();
  for (const ipam::Allocation& one : std::get<std::vector<ipam::Allocation>>(outcome))
    json.raw(expansion.json_of(one));
  json.end_array();
  return body;
}

// The stored outcome has no network, so a retry gets the network as it is by then.
Task<http::Response> allocate_and_expand(Steps& steps, Write& write, const Caller& caller) {
  const Decided* const decided = co_await propose(steps, write);
  http::Response response = write.render(decided->outcome);
  if (std::holds_alternative<ipam::Error>(decided->outcome)) co_return response;
  // A retry gets its outcome even if the grants that admitted it have ended since.
  const bool may_read = !has_changed_grants(caller, ipam::Role::viewer, steps.state(), false);
  response.body = expanded_outcome(decided->outcome, {caller, may_read ? &steps.state() : nullptr});
  co_return response;
}

// Replaces the action with a refusal if the parameter is invalid.
[[gnu::noinline]] void apply_expansion(const Call& call, Body& body) {
  const auto expands = read_expansion(call.query);
  if (!expands) {
    body = Answer{expands.error()};
  } else if (*expands) {
    std::get<Write>(body).run = [caller = call.caller](Steps& steps, Write& write) {
      return allocate_and_expand(steps, write, caller);
    };
  }
}

// The network of "network_id", "cidr" or "where": exactly one. An id that cannot exist is a 404
// like one that does not.
void read_network(Fields& fields, ipam::Allocate& command) {
  // Clients that always send both leave the other one empty.
  const std::string_view id_text = fields.unchecked_view("network_id").value_or("");
  const std::string_view cidr = fields.unchecked_view("cidr").value_or("");
  command.where = read_network_selector(fields);
  if (command.where && (!id_text.empty() || !cidr.empty() || fields.has("vrf")))
    fields.complain(Problem::invalid_field, "where cannot be combined with network_id, cidr or "
                                            "vrf. To limit it to a VRF, put vrf inside where");
  if (fields.problem() || command.where) return;
  if (!id_text.empty() && !cidr.empty())
    return fields.complain(Problem::invalid_field, "give either network_id or cidr, not both");
  if (id_text.empty() && cidr.empty() && command.options && command.options->twin_of) return;
  if (id_text.empty() && cidr.empty())
    return fields.complain(Problem::invalid_field,
        "either network_id or cidr is required to select the network to allocate from. To "
        "select it by its attributes, use where");
  if (!cidr.empty()) {
    const auto prefix = parse_cidr(cidr);
    if (!prefix) return fields.complain(Problem::invalid_cidr, prefix.error());
    command.network = *prefix;
    if (const auto vrf = fields.unchecked_text("vrf")) command.vrf = parse_vrf(*vrf);
    return;
  }
  if (fields.has("vrf"))
    return fields.complain(Problem::invalid_field, "vrf can be used only with cidr, not with "
                                                   "network_id");
  const auto id = ipam::parse_network_id(id_text);
  if (!id)
    return fields.complain(Problem::network_not_found,
                           "network not found: " + std::string(id_text, 0, quoted_bytes_max));
  command.network = *id;
}

std::vector<ipam::AddressRange> read_exclude(Fields& fields) {
  std::vector<ipam::AddressRange> ranges;
  for (const std::string& text : fields.texts("exclude", ipam::exclude_max)) {
    const auto range = parse_range(text);
    if (range)
      ranges.push_back(*range);
    else
      fields.complain(Problem::invalid_field,
                      fmt::format("an element of \"exclude\" must be an address, a range such as "
                                  "10.0.0.5-10.0.0.9, or a CIDR, not {}",
                                  quoted(text)));
  }
  return ranges;
}

ipam::Overrides read_overrides(Fields& fields) {
  ipam::Overrides overrides;
  for (const std::string& name : fields.texts("override", ipam::override_names.size())) {
    const auto known = std::ranges::find(ipam::override_names, name, &ipam::OverrideName::name);
    if (known != ipam::override_names.end())
      overrides.*known->member = true;
    else
      fields.complain(Problem::invalid_field,
                      fmt::format("an element of \"override\" must be status, usable_range, "
                                  "quarantine or reservation, not {}",
                                  quoted(name)));
  }
  return overrides;
}

// A reservation yields its lowest free address, so no other field may choose the address.
ipam::ReservationId read_source_reservation(Fields& fields, const ipam::AllocateOptions& options,
                                            std::uint64_t count) {
  const auto text = fields.unchecked_text("reservation_id");
  if (!text) return {};
  const std::pair<std::string_view, bool> choices[] = {
      {"ip", options.ip.has_value()},
      {"count", count != 1},
      {"where", fields.has("where")},
      {"range_start", options.range_start.has_value()},
      {"range_end", options.range_end.has_value()},
      {"exclude", !options.exclude.empty()},
      {"align", options.align != 1},
      {"strategy", options.strategy.has_value()},
      {"contiguous: false", options.scattered}};
  for (const auto& [name, is_given] : choices)
    if (is_given)
      fields.complain(Problem::invalid_field,
                      fmt::format("reservation_id cannot be combined with {}, because it "
                                  "allocates the lowest free address of one reservation",
                                  name));
  const auto id = ipam::parse_reservation_id(*text);
  // In the command, the ID 0 means that there is no reservation.
  if (id && *id) return *id;
  fields.complain(Problem::reservation_not_found,
                  "reservation not found: " + text->substr(0, quoted_bytes_max));
  return {};
}

ipam::AllocateOptions read_options(Fields& fields, std::uint64_t count) {
  ipam::AllocateOptions options;
  options.ip = read_address(fields, "ip");
  options.force = fields.boolean("force").value_or(false);
  options.overrides = read_overrides(fields);
  options.range_start = read_address(fields, "range_start");
  options.range_end = read_address(fields, "range_end");
  options.exclude = read_exclude(fields);
  options.align = fields.whole_number("align", align_max).value_or(1);
  options.scattered = !fields.boolean("contiguous").value_or(true);
  options.strategy = read_strategy(fields);
  options.unique_hostname = fields.boolean("unique_hostname").value_or(false);
  options.reuses = fields.boolean("reuse").value_or(false);
  if (const auto adopts = fields.boolean("adopt"); options.ip) options.adopts = adopts;
  options.metadata = fields.metadata("metadata");
  read_mac(fields, options.metadata);
  for (const ipam::Attribute& one : ipam::attributes)
    options.*one.member = fields.text(one.name, one.bytes_max);
  options.expires_at = read_expires_at(fields);
  options.reservation = read_source_reservation(fields, options, count);
  if (const auto text = fields.unchecked_text("twin_of")) {
    options.twin_of = ipam::parse_allocation_id(*text).value_or(ipam::AllocationId());
    if (!options.twin_of)
      fields.refuse("twin_of", "twin_of must be the ID of an allocation, not " + quoted(*text));
  }
  return options;
}

// Returns the second operation of a dual-stack request. Its decision adds the expiry.
ipam::Operation read_twin(Fields& fields, ipam::Allocate& first) {
  ipam::AllocateOptions given = first.options.value_or_default();
  if (first.hostname.empty() || first.count != 1 || given.scattered || given.twin_of)
    fields.complain(Problem::invalid_field,
                    "a dual-stack host needs a hostname, and has one address of each family");
  ipam::Allocate twin;
  twin.hostname = first.hostname;
  twin.description = first.description;
  twin.tags = first.tags;
  ipam::AllocateOptions options;
  static_cast<ipam::AllocationExtras&>(options) = given;
  std::erase_if(options.metadata,
                [](const auto& one) { return ipam::is_key_of_address(one.first); });
  options.unique_hostname = given.unique_hostname;
  options.reuses = given.reuses;
  if (const auto text = fields.unchecked_text("twin")) {
    options.ip = ipam::parse_address(*text);
    if (const auto id = ipam::parse_network_id(*text))
      twin.network = *id;
    else if (const auto prefix = parse_cidr(*text); prefix && !options.ip)
      twin.network = *prefix;
    else if (!options.ip)
      fields.refuse("twin", "twin must be an address, or the ID or the CIDR of a network, not " +
                                quoted(*text));
  }
  options.force = given.force && options.ip;
  if (options.ip && !given.ip) given.force = false;
  first.options.set(std::move(given));
  twin.options.set(std::move(options));
  return {std::move(twin), {{ipam::OperationField::twin_of, 0, ipam::ResultField::id}}};
}

// Turns the write into a transaction that also allocates the twin, if the request asks for that.
[[gnu::noinline]] void read_dual_stack(Fields& fields, Write& write) {
  const std::optional<bool> is_wanted = fields.boolean("dual_stack");
  if (fields.has("twin") && is_wanted != true) fields.refuse("twin", "twin requires dual_stack");
  if (is_wanted != true) return;
  ipam::Allocate first = std::get<ipam::Allocate>(std::move(write.command.body));
  ipam::Operation twin = read_twin(fields, first);
  ipam::Transaction both;
  both.operations.push_back({std::move(first), {}});
  both.operations.push_back(std::move(twin));
  write.command.body = std::move(both);
  write.render = render_dual_stack;
}

Body create_allocation(const Call& call) {
  Fields& fields = call.fields();
  // This is the most frequent write, so its command is built in place.
  Body body(std::in_place_type<Write>);
  auto& write = std::get<Write>(body);
  auto& command = write.command.body.emplace<ipam::Allocate>();
  command.count = fields.whole_number("count", count_max).value_or(1);
  command.hostname = fields.hostname("hostname");
  command.description = fields.text("description", ipam::description_bytes_max);
  command.tags = fields.tags("tags");
  command.ttl_seconds = read_ttl(fields);
  const bool is_basic = fields.has_only(basic_allocation_fields);
  if (!is_basic) command.options = read_options(fields, command.count);
  refuse_mac_on_block(fields, command);
  if (command.ttl_seconds && command.options && command.options->expires_at)
    fields.complain(Problem::invalid_field, "give ttl or expires_at, not both");
  read_network(fields, command);
  write.render = render_created_allocation;
  if (!is_basic) read_dual_stack(fields, write);
  if (!call.query.pairs().empty()) apply_expansion(call, body);
  return body;  // The router responds with the problem of the fields, if they have one.
}

}  // namespace

Routes allocation_creation_routes() {
  using enum Problem;
  return {
      {.method = http::Method::post,
       .pattern = "/allocations",
       .handler = create_allocation,
       .access = for_allocators,
       .traits = Trait::plan_write,
       .parameters = {"expand"},
       .body = with_attribute_fields({in_example("network_id"),
                                      "cidr",
                                      "count",
                                      "hostname",
                                      "description",
                                      "tags",
                                      "ttl",
                                      "ttl_hours",
                                      "ip",
                                      "force",
                                      "range_start",
                                      "range_end",
                                      "exclude",
                                      "align",
                                      "contiguous",
                                      "strategy",
                                      "unique_hostname",
                                      "reuse",
                                      "metadata",
                                      "mac",
                                      "vrf",
                                      "expires_at",
                                      "where",
                                      "override",
                                      "reservation_id",
                                      "adopt",
                                      "dual_stack",
                                      "twin",
                                      "twin_of"}),
       .operation = {"allocation.create"},
       .networks = {.in_field = "network_id"},
       .group = "allocations",
       .summary = "Allocate an address or a block of addresses",
       .status = 201,
       .returns = "Allocations",
       .problems = {invalid_field, network_not_found, vrf_not_found, network_not_active,
                    network_full, address_in_use, address_not_usable, address_in_quarantine,
                    address_reserved, hostname_in_use, reservation_not_found, no_twin_network,
                    nat_port_in_use}},
  };
}

}  // namespace api
