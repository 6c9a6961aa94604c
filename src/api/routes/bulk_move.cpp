#include "api/routes/bulk_move.hpp"

#include <fmt/format.h>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"

namespace api {

std::optional<HostMove> HostMove::read(Fields& fields, bool is_move) {
  if (!is_move) {
    for (const char* const name : {"network_id", "keep_offset", "ip", "force"})
      if (fields.has(name))
        fields.refuse(name, fmt::format("{} can be used only with allocation.move", name));
    return std::nullopt;
  }
  HostMove move{.keeps_offset = fields.boolean("keep_offset").value_or(false),
                .ip = read_address(fields, "ip"),
                .force = fields.boolean("force").value_or(false)};
  const auto destination = fields.unchecked_text("network_id");
  if (!destination)
    fields.refuse("network_id", "network_id is required: give the network that the hosts move to");
  else if (const auto id = ipam::parse_network_id(*destination))
    move.destination = *id;
  else
    fields.complain(Problem::network_not_found,
                    "network not found: " + destination->substr(0, quoted_bytes_max));
  if (move.ip && move.keeps_offset)
    fields.complain(Problem::invalid_field, "give either ip or keep_offset, not both");
  if (move.force && !move.ip && !move.keeps_offset)
    fields.complain(Problem::invalid_field, "force requires ip or keep_offset");
  return move;
}

base::Result<ipam::Allocate, http::Response> HostMove::allocation_for(
    const ipam::StateMachine& state, const Caller& caller, const ipam::Allocation& host) const {
  const ipam::Network* const target = caller.network(state, destination);
  if (target == nullptr) return base::fail(network_not_found(ipam::to_string(destination)));
  ipam::AllocateOptions options;
  static_cast<ipam::AllocationExtras&>(options) = host.extras.value_or_default();
  options.expires_at = host.expires_at;
  options.ip = ip;
  options.force = force;
  if (keeps_offset) {
    const ipam::Network* const source = state.network(host.network_id);
    ASSERT(source != nullptr);
    const ipam::U128 offset = host.first.value - source->prefix.base.value;
    const ipam::Address& base = target->prefix.base;
    if (offset > target->prefix.last().value - base.value)
      return base::fail(problem(
          Problem::invalid_argument,
          fmt::format("nothing was moved, because {} is too small for {} to keep its offset. Move "
                      "the hosts to the next free addresses, or choose a larger network",
                      ipam::to_string(target->prefix), ipam::to_string(host.first))));
    options.ip = ipam::Address{base.family, base.value + offset};
  }
  ipam::Allocate command;
  command.network = destination;
  command.count = static_cast<std::uint64_t>(host.last.value - host.first.value) + 1;
  command.hostname = host.hostname;
  command.description = host.description;
  command.tags = host.tags;
  command.options = std::move(options);
  return command;
}

}  // namespace api
