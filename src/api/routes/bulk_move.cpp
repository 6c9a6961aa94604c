#include "api/routes/bulk_move.hpp"

#include <fmt/format.h>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/refusable.hpp"
#include "api/core/text.hpp"
#include "base/try.hpp"
#include "ipam/model/catalog/network_values.hpp"
#include "ipam/rules/addresses/vacated_texts.hpp"

namespace api {
namespace {

// A command that names an address may take a gateway, or an observed or vacated address. Nobody
// named the addresses in `range`, so this returns a refusal for those, unless the host is that
// router or the observed device. The state machine reports all other obstacles, including a holder.
Refusable<> check_computed_range(const ipam::StateMachine& state, const ipam::Allocation& host,
                                 const ipam::Network& target, const ipam::AddressRange& range) {
  std::optional<http::Response> refusal;
  const auto refuse = [&](Problem kind, const ipam::Address& address, std::string_view reason) {
    if (refusal || address < range.first || range.last < address ||
        state.network_of(address, target.vrf) != &target ||
        state.allocation_of(address, target.vrf))
      return;
    const std::string summary =
        fmt::format("nothing was moved, because {} cannot move: {} {}", ipam::to_string(host.first),
                    ipam::to_string(address), reason);
    refusal = problem({.problem = kind,
                       .detail = summary + "; choose another address or, to allocate it anyway, "
                                           "set force: true",
                       .summary = summary,
                       .can_force = true});
  };
  const auto old_gateway = state.network(host.network_id)->gateway();
  if (const auto gateway = target.gateway()) {
    const ipam::U128 former = host.first.value + (gateway->value - range.first.value);
    if (old_gateway != ipam::Address{host.first.family, former})
      refuse(Problem::address_reserved, *gateway, "is the gateway");
  }
  // The gateway of a surrounding or former network has a reservation of one address.
  state.visit_reservations_in(target.id, range.first.value, [&](const ipam::Reservation& one) {
    if (one.first == one.last)
      refuse(Problem::address_reserved, one.first, "is reserved by " + ipam::to_string(one.id));
    return !refusal && one.last < range.last;
  });
  state.visit_vacated(target.vrf, range, [&](const ipam::VacatedRange& part) {
    const std::string reason = fmt::format(
        "is vacated through {}, unless you end that with {}", ipam::date_text(part.last_day),
        ipam::forgetting_command(*state.vrf(target.vrf), {&part, 1}));
    refuse(Problem::address_in_quarantine, part.first, reason);
    return !refusal;
  });
  const ipam::Day today = ipam::day_of(state.counters().now);
  const ipam::MacNumber mac = ipam::planned_mac_of(host);
  state.visit_observations(target.vrf, range.first, [&](const ipam::Observation& seen) {
    const bool is_own = mac != 0 && seen.mac == mac && !ipam::shows_other_device(seen, mac, today);
    if (!is_own && ipam::is_recent(seen.last_seen, today))
      refuse(Problem::address_in_use, seen.address, "was recently seen on the network");
    return !refusal && seen.address < range.last;
  });
  if (refusal) return std::unexpected(*std::move(refusal));
  return {};
}

// Removes the values that only described the host's old network.
void leave_network(ipam::Metadata& metadata, const ipam::Network& source,
                   const ipam::Network& target) {
  if (source.id == target.id) return;
  // The NetBox API shows an address with this mask.
  if (const std::string* const length = ipam::find_value(metadata, "prefix_length");
      length != nullptr && parse_whole_number(*length))
    metadata.erase("prefix_length");
  for (const std::string_view key : ipam::network_value_keys) {
    const std::string* const next = ipam::find_value(ipam::metadata_of(target), key);
    if (next != nullptr && !next->empty() &&
        ipam::repeats_value(metadata, ipam::metadata_of(source), key))
      metadata.erase(std::string(key));
  }
}

}  // namespace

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

std::expected<ipam::Allocate, http::Response> HostMove::allocation_for(
    const ipam::StateMachine& state, const Caller& caller, const ipam::Allocation& host) const {
  const ipam::Network* const target = caller.network(state, destination);
  if (target == nullptr) return std::unexpected(network_not_found(ipam::to_string(destination)));
  ipam::AllocateOptions options;
  static_cast<ipam::AllocationExtras&>(options) = host.extras.value_or_default();
  const ipam::Network* const source = state.network(host.network_id);
  ASSERT(source != nullptr);
  leave_network(options.metadata, *source, *target);
  options.expires_at = host.expires_at;
  options.ip = ip;
  options.force = force;
  if (keeps_offset) {
    const ipam::U128 offset = host.first.value - source->prefix.base.value;
    const ipam::Address& base = target->prefix.base;
    if (offset > target->prefix.last().value - base.value)
      return std::unexpected(problem(
          Problem::invalid_argument,
          fmt::format("nothing was moved, because {} is too small for {} to keep its offset. Move "
                      "the hosts to the next free addresses, or choose a larger network",
                      ipam::to_string(target->prefix), ipam::to_string(host.first))));
    const ipam::Address first{base.family, base.value + offset};
    const ipam::Address last{base.family, first.value + (host.last.value - host.first.value)};
    if (!force) TRY_VOID(check_computed_range(state, host, *target, {first, last}));
    options.ip = first;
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
