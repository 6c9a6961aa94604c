// GET /nat. NAT entries have no history of their own, so each step reads the current state.
#include "api/routes/addresses/nat_list.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <utility>
#include <vector>

#include "api/core/field_parsers.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/text.hpp"
#include "api/query/pages.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "ipam/index/lookups/nat_index.hpp"

namespace api {
namespace {

// The caller cannot read the outside VRF, or cannot know whether it exists.
constexpr std::string_view unchecked_status = "unchecked";

// One entry of a host, or its values that do not parse.
struct NatRow {
  ipam::Allocation host;
  ipam::VrfId vrf;
  std::optional<ipam::NatEntry> entry = {};
  ipam::VrfId outside_vrf = {};  // It is 0 if the caller knows no such VRF.
  std::string_view status = ipam::to_string(ipam::NatStatus::invalid);
};

// Returns nullopt if the caller cannot read the host.
std::optional<NatRow> nat_row_of(const ipam::StateMachine& state, const Caller& caller,
                                 ipam::AllocationId id, const ipam::NatMapping* mapping) {
  auto host = state.allocation(id);
  const ipam::Network* const network = host ? caller.network(state, host->network_id) : nullptr;
  if (!host || network == nullptr) return std::nullopt;
  NatRow row{*std::move(host), network->vrf};
  if (mapping == nullptr) return row;
  row.entry = mapping->entry;
  if (const ipam::VrfId vrf = state.nat().outside_vrf(*mapping); vrf && caller.may_see(vrf)) {
    row.outside_vrf = vrf;
    row.status = ipam::to_string(state.nat().status_of(*mapping));
  } else if (!caller.vrfs.empty()) {
    row.status = unchecked_status;
  }
  return row;
}

std::string nat_row_json(const ipam::StateMachine& state, const NatRow& row) {
  const ipam::HostNat nat = ipam::nat_of(ipam::metadata_of(row.host));
  const std::string& vrf = state.vrf(row.vrf)->name;
  const ipam::NatEntry entry = row.entry.value_or(ipam::NatEntry());
  std::string body;
  JsonWriter json(body);
  const auto write_of_ports = [&](std::string_view key, std::string_view text) {
    if (entry.has_ports())
      json.text(key, text);
    else
      json.null(key);
  };
  json.begin_object();
  json.text("entry", row.entry ? ipam::to_string(entry) : nat.unreadable.at(0));
  json.text("status", row.status);
  if (row.entry)
    json.address("outside_ip", entry.outside);
  else
    json.null("outside_ip");
  json.text("outside_vrf", nat.vrf.empty() ? vrf : nat.vrf);
  write_of_ports("protocol", ipam::to_string(entry.protocol));
  write_of_ports("outside_port", ipam::ports_text(entry, entry.first_port));
  json.address("inside_ip", row.host.first);
  json.text("vrf", vrf);
  write_of_ports("inside_port", ipam::ports_text(entry, entry.inside_port));
  json.id("allocation_id", row.host.id);
  json.text("hostname", row.host.hostname);
  json.text("owner", row.host.extras.value_or_default().owner);
  json.end_object();
  return body;
}

// The entries come first, by outside address, and then the hosts whose values do not parse.
struct NatPosition {
  std::optional<ipam::NatEntry> entry = ipam::NatEntry{{ipam::Family::ipv4, 0}};
  ipam::AllocationId host = {};

  // A cursor goes into URLs as it is, so it has other characters for the slash and the brackets.
  static std::string swapped(std::string text) {
    constexpr std::string_view pairs = "/_[x]y";
    for (char& one : text)
      if (const std::size_t at = pairs.find(one); at != std::string_view::npos)
        one = pairs[at ^ 1U];
    return text;
  }
  std::string text() const {
    return fmt::format("{}-{}", host.value(), entry ? swapped(ipam::to_string(*entry)) : "");
  }
  static std::optional<NatPosition> parse(std::string_view text) {
    const auto host = base::parse_integer<std::uint64_t>(base::take_until(text, '-'));
    const auto entries = ipam::parse_nat(swapped(std::string(text)));
    if (!host || !entries || entries->size() > 1) return std::nullopt;
    return NatPosition{entries->empty() ? std::nullopt : std::optional(entries->front()),
                       ipam::AllocationId(*host)};
  }
};

struct WantedNat {
  Caller caller;
  PageRequest page;
  NatPosition after = {};
  std::optional<ipam::VrfReference> vrf = {};
  std::optional<ipam::Prefix> within = {};
  std::optional<std::string_view> status = {};

  // `in_vrf` is 0 without the parameter `vrf`. One end must match both that and `within`.
  bool admits(const NatRow& row, ipam::VrfId in_vrf) const {
    const auto has = [&](ipam::VrfId of_end, const ipam::Address& end) {
      return (!in_vrf || of_end == in_vrf) && (!within || within->contains(end));
    };
    return status.value_or(row.status) == row.status &&
           (has(row.vrf, row.host.first) ||
            (row.entry && has(row.outside_vrf, row.entry->outside)));
  }
};

// Advances the position, and returns false at the end of the list.
bool next_nat_row(const ipam::StateMachine& state, const Caller& caller, NatPosition& position,
                  std::optional<NatRow>& row) {
  const ipam::NatIndex& index = state.nat();
  if (position.entry) {
    const auto next = index.mappings().upper_bound({*position.entry, position.host});
    if (next != index.mappings().end()) {
      position = {next->entry, next->host};
      row = nat_row_of(state, caller, next->host, &*next);
      return true;
    }
    position = {std::nullopt, {}};
  }
  const auto next = index.unreadable().upper_bound(position.host);
  if (next == index.unreadable().end()) return false;
  position.host = *next;
  row = nat_row_of(state, caller, *next, nullptr);
  return true;
}

Task<http::Response> read_nat_rows(Steps& steps, const WantedNat& wanted) {
  const ipam::Vrf* const vrf = wanted.vrf ? steps.state().vrf(*wanted.vrf) : nullptr;
  if (wanted.vrf && (vrf == nullptr || !wanted.caller.may_see(vrf->id)))
    co_return vrf_not_found(*wanted.vrf);
  const ipam::VrfId in_vrf = vrf != nullptr ? vrf->id : ipam::VrfId();
  ListBody body(steps.view().applied, wanted.page);
  NatPosition position = wanted.after;
  std::optional<NatRow> row;
  for (std::size_t count = 1; next_nat_row(steps.state(), wanted.caller, position, row); ++count) {
    if (row && wanted.admits(*row, in_vrf) &&
        !body.add(position.text(), nat_row_json(steps.state(), *row)) && body.is_full())
      break;
    if (count % list_objects_max == 0) co_await body.end_step(steps);
  }
  co_return body.finish();
}

Refusable<WantedNat> wanted_nat(const Call& call) {
  TRY(PageRequest page, PageRequest::read(call, {}));
  WantedNat wanted{call.caller, std::move(page)};
  if (wanted.page.cursor) {
    const auto after = NatPosition::parse(wanted.page.cursor->key);
    if (!after) return std::unexpected(wanted.page.refuse_cursor());
    wanted.after = *after;
  }
  if (const std::string* const name = call.query.find("vrf")) wanted.vrf = parse_vrf(*name);
  if (const std::string* const text = call.query.find("within")) {
    const auto prefix = parse_cidr(*text);
    if (!prefix) return std::unexpected(invalid_parameter("within", prefix.error()));
    wanted.within = *prefix;
  }
  const std::string* const status = call.query.find("status");
  if (status == nullptr) return wanted;
  using enum ipam::NatStatus;
  for (const ipam::NatStatus one : {ok, unallocated, shared, conflict, invalid})
    if (ipam::to_string(one) == *status) wanted.status = ipam::to_string(one);
  if (*status == unchecked_status) wanted.status = unchecked_status;
  if (wanted.status) return wanted;
  return std::unexpected(invalid_parameter(
      "status", "status must be ok, unallocated, shared, conflict, invalid or unchecked, not " +
                    api::quoted(*status)));
}

Body list_nat_rows(const Call& call) {
  auto wanted = wanted_nat(call);
  if (!wanted) return Answer{wanted.error()};
  return Run{call.consistency,
             [wanted = *std::move(wanted)](Steps& steps) { return read_nat_rows(steps, wanted); }};
}

}  // namespace

std::string nat_rows_at(const ipam::StateMachine& state, const Caller& caller, ipam::VrfId vrf,
                        const ipam::Address& address) {
  const ipam::NatIndex& index = state.nat();
  if (index.empty() && index.unreadable().empty()) return "";
  std::vector<std::string> rows;
  const auto add = [&](ipam::AllocationId id, const ipam::NatMapping* mapping) {
    if (const auto row = nat_row_of(state, caller, id, mapping))
      rows.push_back(nat_row_json(state, *row));
  };
  const std::optional<ipam::Allocation> host = state.allocation_of(address, vrf);
  if (host) {
    const ipam::HostNat nat = ipam::nat_of(ipam::metadata_of(*host));
    for (const ipam::NatEntry& entry : nat.entries)
      add(host->id, &*index.mappings().find({entry, host->id}));
    if (!nat.unreadable.empty()) add(host->id, nullptr);
  }
  for (auto it = index.mappings().lower_bound({{address}});
       it != index.mappings().end() && it->entry.outside == address &&
       rows.size() < nat_rows_of_address_max;
       ++it)
    if ((!host || it->host != host->id) && index.outside_vrf(*it) == vrf) add(it->host, &*it);
  return rows.empty() ? "" : fmt::format("[{}]", fmt::join(rows, ","));
}

Routes nat_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/nat",
       .handler = list_nat_rows,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"vrf", "within", "status", "limit", "cursor"},
       .group = "allocations",
       .summary = "List the NAT entries of all hosts, sorted by outside address",
       .returns = "[]NatEntry",
       .problems = {invalid_parameter, vrf_not_found}},
  };
}

}  // namespace api
