#include "cni/plan_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ctime>

#include "base/ascii.hpp"
#include "base/try.hpp"
#include "client/doubt.hpp"
#include "ipam/model/timestamp.hpp"

namespace cni {
namespace {

// This key of an allocation's metadata holds the time of the latest repeated ADD.
constexpr std::string_view added_at_key = "added_at";

Error unexpected_response() {
  return {Code::invalid_configuration, "the response does not look like an ipam response",
          "Check the URLs in ipam.server."};
}

// Returns the problem's detail without its advice about API fields, parameters and headers, because
// a container runtime cannot follow that advice.
std::string without_api_advice(const client::Problem& problem) {
  return problem.summary.empty() ? problem.detail : problem.summary;
}

Error refusal_of(const client::Problem& problem) {
  const std::string& reason = problem.reason;
  const std::string detail = without_api_advice(problem);
  const int status = problem.status;
  Error error{Code::invalid_configuration,
              fmt::format("ipam returned {}{}{}", status, detail.empty() ? "" : ": ", detail),
              "Check ipam.server and the network configuration.", reason};
  const auto set = [&error](Code code, std::string_view details) {
    error.code = code;
    error.details = details;
  };
  if (reason == "NETWORK_FULL")
    set(Code::network_full, "Run `ipam cni gc` on the nodes, or enlarge the network or range.");
  else if (status == 401 || status == 403)
    set(Code::invalid_configuration,
        "Check that ipam.token_file holds a token with the role editor for this VRF.");
  else if (is_missing(error))
    set(Code::invalid_configuration, "Check ipam.networks, and that the token may use that VRF.");
  else if (reason == "ADDRESS_IN_QUARANTINE")
    set(Code::address_unavailable,
        "Wait until the quarantine ends, or use a network without a quarantine for containers "
        "with fixed addresses.");
  else if (status == 409)
    set(Code::address_unavailable, "Request another address, or check the network's status.");
  else if (status == 408 || status == 429 || status > 501)
    set(Code::try_again_later, "Try again later.");
  else if (status >= 500)
    set(Code::internal, "Check the log of the server.");
  return error;
}

Error failure_of(const client::ConnectionError& error) {
  return {Code::try_again_later,
          "no ipam server completed the request: " + describe(error, without_api_advice),
          "Check that the servers in ipam.server are running, and try again."};
}

// Returns the time in the Date header, in milliseconds since 1970, or 0 if it is missing or
// invalid.
std::int64_t time_of(const http::Response& response) {
  const std::string* const date = response.header("Date");
  std::tm utc{};
  if (date == nullptr || ::strptime(date->c_str(), "%a, %d %b %Y %H:%M:%S GMT", &utc) == nullptr)
    return 0;
  return std::int64_t{::timegm(&utc)} * 1000;
}

Result<std::vector<Allocation>> read_allocations(const json::value& list, std::int64_t now_ms) {
  if (!list.is_array()) return std::unexpected(unexpected_response());
  std::vector<Allocation> allocations;
  for (const json::value& one : list.get_array()) {
    const auto text = [&one](std::string_view key) { return string_of(member(one, key)); };
    const auto address = ipam::parse_address(text("ip"));
    const auto allocated_at = ipam::parse_rfc3339(text("allocated_at"));
    if (!address || !allocated_at) return std::unexpected(unexpected_response());
    const auto added_at =
        ipam::parse_rfc3339(string_of(member(member(one, "metadata"), added_at_key)));
    std::optional<std::int64_t> remaining_ms;
    if (!member(one, "expires_at").is_null())
      remaining_ms = now_ms == 0 ? 0 : ipam::parse_rfc3339(text("expires_at")).value_or(0) - now_ms;
    allocations.push_back(
        {text("id"), text("network_id"), *address, text("owner"), text("hostname"),
         member(one, "fence"), member(one, "revision"), remaining_ms,
         std::max<std::int64_t>(now_ms - std::max(*allocated_at, added_at.value_or(0)), 0)});
  }
  return allocations;
}

client::Query vrf_query(const NetworkConfig& config) {
  return config.vrf.empty() ? client::Query() : client::Query{{"vrf", config.vrf}};
}

http::Request json_post(const std::string& path, const json::object& body) {
  return client::with_body(client::api_request(http::Method::post, path), "application/json",
                           json::serialize(body));
}

http::Request release_request(const Allocation& allocation) {
  return json_post("/allocations/" + allocation.id + "/release", {{"fence", allocation.fence}});
}

http::Request patch_request(const Allocation& allocation, json::object fields) {
  fields["fence"] = allocation.fence;
  http::Request request = json_post("/allocations/" + allocation.id, fields);
  request.method = http::Method::patch;
  return request;
}

Done without_body(const Result<json::value>& reply) {
  if (!reply) return std::unexpected(reply.error());
  return {};
}

}  // namespace

bool is_missing(const Error& error) {
  return error.reason == "NETWORK_NOT_FOUND" || error.reason == "VRF_NOT_FOUND";
}

// ALLOCATION_NOT_FOUND also means that the allocation has ended, because a token that is limited to
// a VRF cannot see released or expired allocations.
bool has_ended(const Error& error) {
  return error.reason == "ALREADY_RELEASED" || error.reason == "ALLOCATION_NOT_FOUND";
}

Result<json::value> PlanClient::send(http::Request request) {
  client::add_token(request, token_);
  client::add_message(request, message_);
  const auto response = connection_.perform(request);
  if (!response || response->status >= 300) {
    Error error =
        response ? refusal_of(client::read_problem(*response)) : failure_of(response.error());
    if (auto doubt = client::describe_doubt(request, response)) {
      error.message = *std::move(doubt);
      error.is_in_doubt = true;
    }
    return std::unexpected(std::move(error));
  }
  server_time_ms_ = time_of(*response);
  return parse_or_null(response->body);
}

Result<json::value> PlanClient::get(const std::string& path, const client::Query& query) {
  return send(client::api_request(http::Method::get, path, query));
}

Result<Network> PlanClient::network(const NetworkConfig& config) {
  const auto reply = get("/networks/" + config.name, vrf_query(config));
  if (!reply) return std::unexpected(reply.error());
  const auto text = [&reply](std::string_view key) { return string_of(member(*reply, key)); };
  const auto prefix = ipam::parse_prefix(text("cidr"));
  if (!prefix) return std::unexpected(unexpected_response());
  return Network{text("id"), text("vrf"), text("vrf_id"), *prefix,
                 config.gateway ? config.gateway : ipam::parse_address(text("gateway")),
                 config.reservation};
}

Result<Reservation> PlanClient::reservation_of(const Network& network) {
  TRY(const auto reply, get("/networks/" + network.id + "/reservations", {}));
  std::vector<Reservation> found;
  for (const json::value& one : elements_of(reply)) {
    const auto text = [&one](std::string_view key) { return string_of(member(one, key)); };
    const auto first = ipam::parse_address(text("start"));
    const auto last = ipam::parse_address(text("end"));
    if (!first || !last) return std::unexpected(unexpected_response());
    if (text("id") == network.reservation ||
        base::equal_ignoring_case(text("reason"), network.reservation))
      found.push_back({text("id"), *first, *last});
  }
  const auto invalid = [&network](std::string_view problem, std::string details) {
    return std::unexpected(
        Error{Code::invalid_configuration,
              fmt::format("the network {} {} {:?}", ipam::to_string(network.prefix), problem,
                          network.reservation),
              std::move(details)});
  };
  if (found.size() != 1)
    return invalid(found.empty() ? "has no reservation" : "has several reservations called",
                   "In ipam.networks, give an ID from `ipam reservation list`.");
  if (network.gateway && found.front().contains(*network.gateway))
    return invalid("has its gateway in the reservation", "Shrink the reservation.");
  return found.front();
}

Result<bool> PlanClient::is_full(const NetworkConfig& config) {
  if (!config.reservation.empty()) {
    TRY(const auto found, network(config));
    TRY(const auto reservation, reservation_of(found));
    const Done tried = preview({{"network_id", found.id}, {"reservation_id", reservation.id}});
    if (tried || tried.error().code == Code::network_full) return !tried;
    return std::unexpected(tried.error());
  }
  client::Query query = vrf_query(config);
  query.emplace_back("consistency", "stale");
  TRY(const auto reply, get("/networks/" + config.name + "/stats", query));
  const json::value& available = member(reply, "available_ips");
  if (available.is_null()) return std::unexpected(unexpected_response());
  return available == 0 || available == "0";
}

Result<std::vector<Allocation>> PlanClient::allocations_in(const std::vector<Network>& networks,
                                                           const std::string& owner) {
  client::Query query = {{"owner", owner}, {"sort", "id"}};
  for (const Network& network : networks) query.emplace_back("network_id", network.id);
  TRY(const auto reply, get("/allocations", query));
  return read_allocations(reply, server_time_ms_);
}

Result<std::vector<Allocation>> PlanClient::search(const std::string& filter,
                                                   const std::string& value) {
  TRY(const auto reply, get("/allocations", {{filter, value}}));
  return read_allocations(reply, server_time_ms_);
}

Result<std::vector<Allocation>> PlanClient::allocations_of(const std::string& owner) {
  auto found = search("owner", owner);
  if (found) std::erase_if(*found, [&](const Allocation& one) { return one.owner != owner; });
  return found;
}

Result<std::vector<Allocation>> PlanClient::allocations_with_prefix(
    const std::string& owner_prefix) {
  auto found = search("owner_prefix", owner_prefix);
  if (found)
    std::erase_if(*found,
                  [&](const Allocation& one) { return !one.owner.starts_with(owner_prefix); });
  return found;
}

Result<std::optional<Allocation>> PlanClient::holder_of(const ipam::Address& address,
                                                        const std::string& vrf) {
  TRY(const auto reply, get("/addresses/" + ipam::to_string(address), {{"vrf", vrf}}));
  const json::value& holder = member(reply, "allocation");
  if (holder.is_null()) return std::optional<Allocation>();
  TRY(auto found, read_allocations(json::array({holder}), server_time_ms_));
  return std::optional(found.front());
}

Result<std::vector<Allocation>> PlanClient::allocate(json::array requests) {
  const std::size_t count = requests.size();
  for (json::value& request : requests) request.as_object()["op"] = "allocation.create";
  json::object body;
  body["operations"] = std::move(requests);
  TRY(const auto reply, send(json_post("/transactions", body)));
  auto made = read_allocations(reply, server_time_ms_);
  if (made && made->size() != count) return std::unexpected(unexpected_response());
  return made;
}

Done PlanClient::preview(json::object request) {
  request["dry_run"] = true;
  return without_body(send(json_post("/allocations", request)));
}

Done PlanClient::release(const Allocation& allocation) {
  const auto reply = send(release_request(allocation));
  if (reply || has_ended(reply.error())) return {};
  return std::unexpected(reply.error());
}

Result<bool> PlanClient::release_unchanged(const Allocation& allocation) {
  http::Request request = release_request(allocation);
  request.headers.push_back({"If-Match", '"' + json::serialize(allocation.revision) + '"'});
  const auto reply = send(std::move(request));
  if (reply || has_ended(reply.error())) return true;
  if (reply.error().reason == "PRECONDITION_FAILED") return false;
  return std::unexpected(reply.error());
}

Done PlanClient::renew(const Allocation& allocation, std::optional<std::uint64_t> ttl_seconds) {
  if (!ttl_seconds) return without_body(send(patch_request(allocation, {{"expires_at", nullptr}})));
  return without_body(send(json_post("/allocations/" + allocation.id + "/renew",
                                     {{"fence", allocation.fence}, {"ttl", *ttl_seconds}})));
}

Done PlanClient::mark_added(const Allocation& allocation) {
  const auto local_time = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  json::object fields;
  fields["metadata"].emplace_object()[added_at_key] =
      ipam::to_rfc3339(server_time_ms_ != 0 ? server_time_ms_ : local_time.count());
  return without_body(send(patch_request(allocation, std::move(fields))));
}

}  // namespace cni
