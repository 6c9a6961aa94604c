// This file also has GET /observations/clients.
#include "api/discovery/client_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/text.hpp"
#include "api/filter/finding.hpp"
#include "base/text.hpp"
#include "ipam/model/addresses/duid.hpp"

namespace api {
namespace {

constexpr std::uint64_t found_clients_default = 100;
constexpr std::uint64_t found_clients_max = 1000;
// An address that changes its client with every import of 15 minutes has a tenth as many in a day.
constexpr std::size_t clients_of_period_max = 1000;
constexpr std::size_t client_search_bytes_max = 3 * ipam::duid_bytes_max;

ipam::TimeMs oldest_shown(ipam::TimeMs now) { return now - ipam::former_client_ms_max; }

void write_text_or_null(JsonWriter& json, std::string_view name, const std::string& text) {
  if (text.empty())
    json.null(name);
  else
    json.text(name, text);
}

void write_stay_fields(JsonWriter& json, const ipam::ClientStay& stay, ipam::TimeMs now) {
  write_mac(json, "mac", stay.mac);
  write_text_or_null(json, "duid", stay.duid);
  write_text_or_null(json, "hostname", stay.hostname);
  json.moment("from", stay.from);
  if (stay.until > now)
    json.null("until");
  else
    json.moment("until", stay.until);
}

void write_limits_of_clients(JsonWriter& json, const ClientHistory& history) {
  if (history.has_more) json.boolean("more_clients", true);
  const bool is_incomplete = history.complete_from > oldest_shown(history.now);
  if (history.stays.empty() && !is_incomplete) return;
  std::string note =
      "The times are those of the lease imports, so a client that came and left between two "
      "imports is missing.";
  if (history.begins_with_successor)
    note += " The first client was seen only after that time, but may have come earlier.";
  if (is_incomplete) {
    const std::string date = ipam::date_text(ipam::day_of(history.complete_from - 1) + 1);
    json.text("clients_complete_from", date);
    note += fmt::format(
        " The list is complete only from {}, because ipam keeps at most {} former "
        "clients.",
        date, ipam::former_clients_max);
  }
  json.text("clients_note", note);
}

auto identity_of_stay(const ipam::ClientStay& stay) {
  return std::tie(stay.from, stay.vrf, stay.address, stay.mac, stay.duid);
}

// A stay that ended during the search was found twice, and its earlier end is the right one.
void sort_found_stays(std::vector<ipam::ClientStay>& stays) {
  std::ranges::sort(stays, [](const ipam::ClientStay& a, const ipam::ClientStay& b) {
    if (identity_of_stay(a) == identity_of_stay(b)) return a.until < b.until;
    return identity_of_stay(a) > identity_of_stay(b);
  });
  const auto repeated = std::ranges::unique(stays, {}, identity_of_stay);
  stays.erase(repeated.begin(), repeated.end());
}

Task<http::Response> search_clients(Steps& steps, ipam::ClientSearchQuery query,
                                    const std::optional<ipam::VrfReference>& wanted,
                                    const Caller& caller) {
  query.vrfs = caller.vrfs;
  if (wanted) {
    const ipam::Vrf* const vrf = steps.state().vrf(*wanted);
    if (vrf == nullptr || !caller.may_see(vrf->id)) co_return vrf_not_found(*wanted);
    query.vrfs.assign(1, vrf->id);
  }
  const std::size_t limit = query.limit++;
  query.left_after = oldest_shown(steps.state().counters().now);
  ClientHistory history;
  while (!query.from.is_done && !history.has_more) {
    auto found = co_await steps.ask<ipam::FoundClients>(query);
    history.stays.append_range(found.stays);
    history.complete_from = found.complete_from;
    sort_found_stays(history.stays);
    history.has_more = history.stays.size() > limit;
    query.from = std::move(found.next);
  }
  history.stays.resize(std::min(history.stays.size(), limit));
  history.now = steps.state().counters().now;

  http::Response response = list_head(steps.view().applied);
  JsonWriter json(response.body);
  json.begin_object();
  json.key("clients");
  json.begin_array();
  for (const ipam::ClientStay& stay : history.stays) {
    const ipam::Vrf* const vrf = steps.state().vrf(stay.vrf);
    if (vrf == nullptr) continue;
    json.begin_object();
    json.address("ip", stay.address);
    json.text("vrf", vrf->name);
    write_stay_fields(json, stay, history.now);
    json.end_object();
  }
  json.end_array();
  write_limits_of_clients(json, history);
  json.end_object();
  co_return response;
}

Body find_clients(const Call& call) {
  const std::string* const text = call.query.find("q");
  const std::string_view wanted = text != nullptr ? base::trim(*text) : std::string_view();
  if (without_root(wanted).empty())
    return Answer{
        invalid_parameter("q is required: give a MAC address, a DUID or a part of a name")};
  if (const auto checked = check_text("q", wanted, client_search_bytes_max); !checked)
    return Answer{invalid_parameter(checked.error())};
  const auto limit = call.query.whole_number("limit", found_clients_max, found_clients_default);
  if (!limit) return Answer{limit.error()};
  std::optional<ipam::VrfReference> vrf;
  if (const std::string* const name = call.query.find("vrf")) vrf = parse_vrf(*name);
  const ipam::ClientSearchQuery query{.name = std::string(without_root(wanted)),
                                      .mac = ipam::parse_mac(wanted).value_or(""),
                                      .duid = ipam::parse_duid(wanted).value_or(""),
                                      .limit = *limit};
  return Run{call.consistency, [query, vrf, caller = call.caller](Steps& steps) {
               return search_clients(steps, query, vrf, caller);
             }};
}

}  // namespace

bool ClientHistory::covers(const AskedPeriod& period) const {
  return std::ranges::any_of(stays, [&period](const ipam::ClientStay& stay) {
    return stay.from <= period.last && period.first < stay.until;
  });
}

Task<ClientHistory> read_clients(Steps& steps, ipam::VrfId vrf, ipam::Address address,
                                 std::optional<AskedPeriod> period, std::size_t limit) {
  ClientHistory history{.now = steps.state().counters().now};
  ipam::FormerClientsQuery query{
      .vrf = vrf, .address = address, .left_after = oldest_shown(history.now), .limit = limit + 1};
  if (period) {
    query.left_after = std::max(query.left_after, period->first);
    query.came_by = period->last + (period->first == period->last ? ipam::day_ms : 0);
    query.limit = 2 * clients_of_period_max;
  }
  std::vector<ipam::ClientStay>& stays = history.stays;
  if (const auto seen = steps.state().observation(address, vrf); seen && seen->client.exists()) {
    ipam::ClientStay latest = ipam::stay_of(vrf, address, seen->client);
    if (latest.until > query.left_after && latest.from <= query.came_by)
      stays.push_back(std::move(latest));
  }
  if (steps.state().may_have_former_clients()) {
    const auto found = co_await steps.ask<ipam::FoundClients>(query);
    stays.append_range(found.stays);
    if (!period || period->first < found.complete_from) history.complete_from = found.complete_from;
  }
  if (period) {
    const auto begun = std::ranges::find_if(
        stays, [&period](const ipam::ClientStay& stay) { return stay.from <= period->last; });
    history.begins_with_successor = begun != stays.begin();
    if (history.begins_with_successor) stays.erase(stays.begin(), std::prev(begun));
    limit = clients_of_period_max;
  }
  history.has_more = stays.size() > limit;
  stays.resize(std::min(stays.size(), limit));
  co_return history;
}

void write_clients(JsonWriter& json, const ClientHistory& history) {
  json.key("clients");
  json.begin_array();
  for (const ipam::ClientStay& stay : history.stays) {
    json.begin_object();
    write_stay_fields(json, stay, history.now);
    json.end_object();
  }
  json.end_array();
  if (history.now != 0) write_limits_of_clients(json, history);
}

Routes client_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/observations/clients",
       .handler = find_clients,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"q", "vrf", "limit"},
       .group = "observations",
       .summary = "Find present and former DHCP clients by MAC address, DUID or name",
       .required_parameter = "q",
       .returns = "FoundClients",
       .problems = {invalid_parameter, vrf_not_found}},
  };
}

}  // namespace api
