#include "cni/plan_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>

#include "ipam/model/timestamp.hpp"

namespace cni {
namespace {

Error unexpected_response() {
  return {Code::invalid_configuration, "the response does not look like an ipam response",
          "Check the URLs in ipam.server."};
}

Error refusal_of(const http::Response& response, const json::value& problem) {
  const std::string reason = string_of(member(problem, "reason"));
  const std::string detail = string_of(member(problem, "detail"));
  const int status = response.status;
  Error error{Code::invalid_configuration,
              fmt::format("ipam returned {}{}{}", status, detail.empty() ? "" : ": ", detail),
              "Check ipam.server and the network configuration.", reason};
  const auto set = [&error](Code code, std::string_view details) {
    error.code = code;
    error.details = details;
  };
  if (reason == "NETWORK_FULL")
    set(Code::network_full, "Run `ipam cni gc` on the nodes, or enlarge the network.");
  else if (status == 401 || status == 403)
    set(Code::invalid_configuration,
        "Check that ipam.token_file holds a token with the role editor for this VRF.");
  else if (is_missing(error))
    set(Code::invalid_configuration, "Check ipam.networks, and that the token may use that VRF.");
  else if (status == 409)
    set(Code::address_unavailable, "Request another address, or check the network's status.");
  else if (status == 408 || status == 429 || status > 501)
    set(Code::try_again_later, "Try again later.");
  else if (status >= 500)
    set(Code::internal, "Check the log of the server.");
  return error;
}

// Returns 0 if the response has no valid Date header.
std::int64_t time_of(const http::Response& response) {
  const std::string* const date = response.header("Date");
  std::tm utc{};
  if (date == nullptr || ::strptime(date->c_str(), "%a, %d %b %Y %H:%M:%S GMT", &utc) == nullptr)
    return 0;
  return std::int64_t{::timegm(&utc)} * 1000;
}

Result<std::vector<Allocation>> read_allocations(const json::value& list, std::int64_t now_ms) {
  if (!list.is_array()) return base::fail(unexpected_response());
  std::vector<Allocation> allocations;
  for (const json::value& one : list.get_array()) {
    const auto text = [&one](std::string_view key) { return string_of(member(one, key)); };
    const auto address = ipam::parse_address(text("ip"));
    const auto allocated_at = ipam::parse_rfc3339(text("allocated_at"));
    if (!address || !allocated_at) return base::fail(unexpected_response());
    allocations.push_back({text("id"), text("network_id"), *address, text("owner"),
                           text("hostname"), member(one, "fence"),
                           std::max<std::int64_t>(now_ms - *allocated_at, 0)});
  }
  return allocations;
}

cli::Query vrf_query(const NetworkConfig& config) {
  return config.vrf.empty() ? cli::Query() : cli::Query{{"vrf", config.vrf}};
}

}  // namespace

bool is_missing(const Error& error) {
  return error.reason == "NETWORK_NOT_FOUND" || error.reason == "VRF_NOT_FOUND";
}

Result<PlanClient::Reply> PlanClient::send(http::Request request) {
  if (!token_.empty()) request.headers.push_back({"Authorization", "Bearer " + token_});
  const auto response = connection_.perform(request);
  if (!response)
    return base::fail(Error{Code::try_again_later,
                            "no ipam server completed the request: " + response.error().message,
                            "Check that the servers in ipam.server are running, and try again."});
  json::value body = parse_or_null(response->body);
  if (response->status >= 300) return base::fail(refusal_of(*response, body));
  return Reply{std::move(body), time_of(*response)};
}

Result<PlanClient::Reply> PlanClient::get(const std::string& path, const cli::Query& query) {
  http::Request request;
  request.path = "/api/v1" + path;
  for (const auto& [name, value] : query)
    request.query += (request.query.empty() ? "" : "&") + name + "=" + cli::percent_encode(value);
  return send(std::move(request));
}

Result<PlanClient::Reply> PlanClient::post(const std::string& path, const json::object& body) {
  return send(cli::text_post(path, "", "application/json", json::serialize(body)));
}

Result<Network> PlanClient::network(const NetworkConfig& config) {
  const auto reply = get("/networks/" + config.name, vrf_query(config));
  if (!reply) return base::fail(reply.error());
  const auto text = [&reply](std::string_view key) { return string_of(member(reply->body, key)); };
  const auto prefix = ipam::parse_prefix(text("cidr"));
  if (!prefix) return base::fail(unexpected_response());
  return Network{text("id"), text("vrf"), *prefix,
                 config.gateway ? config.gateway : ipam::parse_address(text("gateway"))};
}

Result<bool> PlanClient::is_full(const NetworkConfig& config) {
  cli::Query query = vrf_query(config);
  query.emplace_back("consistency", "stale");
  const auto reply = get("/networks/" + config.name + "/stats", query);
  if (!reply) return base::fail(reply.error());
  const json::value& available = member(reply->body, "available_ips");
  if (available.is_null()) return base::fail(unexpected_response());
  return available == 0 || available == "0";
}

Result<std::vector<Allocation>> PlanClient::allocations(const std::vector<Network>& networks,
                                                        std::string_view filter,
                                                        std::string_view value) {
  if (networks.empty()) return std::vector<Allocation>();
  cli::Query query = {{std::string(filter), std::string(value)}, {"sort", "id"}};
  for (const Network& network : networks) query.emplace_back("network_id", network.id);
  const auto reply = get("/allocations", query);
  if (!reply) return base::fail(reply.error());
  return read_allocations(reply->body, reply->time_ms);
}

Result<std::optional<Allocation>> PlanClient::holder_of(const ipam::Address& address,
                                                        const std::string& vrf) {
  const auto reply = get("/addresses/" + ipam::to_string(address), {{"vrf", vrf}});
  if (!reply) return base::fail(reply.error());
  const json::value& holder = member(reply->body, "allocation");
  if (holder.is_null()) return std::optional<Allocation>();
  auto found = read_allocations(json::array({holder}), reply->time_ms);
  if (!found) return base::fail(found.error());
  return std::optional(found->front());
}

Result<std::vector<Allocation>> PlanClient::allocate(json::array operations) {
  const std::size_t count = operations.size();
  json::object body;
  body["operations"] = std::move(operations);
  const auto reply = post("/transactions", body);
  if (!reply) return base::fail(reply.error());
  auto made = read_allocations(reply->body, reply->time_ms);
  if (made && made->size() != count) return base::fail(unexpected_response());
  return made;
}

Done PlanClient::release(const Allocation& allocation) {
  const auto reply =
      post("/allocations/" + allocation.id + "/release", {{"fence", allocation.fence}});
  // A token that is limited to a VRF cannot see an allocation that has ended.
  if (reply || reply.error().reason == "ALREADY_RELEASED" ||
      reply.error().reason == "ALLOCATION_NOT_FOUND")
    return base::Ok{};
  return base::fail(reply.error());
}

Done PlanClient::renew(const Allocation& allocation, std::uint64_t ttl_seconds) {
  const auto reply = post("/allocations/" + allocation.id + "/renew",
                          {{"fence", allocation.fence}, {"ttl", ttl_seconds}});
  if (!reply) return base::fail(reply.error());
  return base::Ok{};
}

}  // namespace cni
