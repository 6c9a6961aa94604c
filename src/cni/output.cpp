#include "cni/output.hpp"

#include <fmt/format.h>

namespace cni {
namespace {

// Returns the configured routes of the given address family, or all routes if `family` is unset.
json::array routes_of(const Call& call, std::optional<ipam::Family> family) {
  json::array routes;
  for (json::value route : call.config.routes) {
    const auto destination = ipam::parse_prefix(string_of(member(route, "dst")));
    if (!destination || (family && destination->base.family != *family)) continue;
    if (call.version < "1.1.0")
      for (const char* const key : {"mtu", "advmss", "priority", "table", "scope"})
        route.get_object().erase(key);
    routes.push_back(std::move(route));
  }
  return routes;
}

void replace_phrase(std::string& text, std::string_view phrase, std::string_view replacement) {
  for (std::size_t at = text.find(phrase); at != std::string::npos; at = text.find(phrase, at))
    text.replace(at, phrase.size(), replacement);
}

}  // namespace

std::string result_json(const Call& call, const std::vector<Assignment>& assignments) {
  const bool has_list = call.version >= "0.3.0";
  json::object result{{"cniVersion", call.version}};
  json::array ips;
  for (const Assignment& one : assignments) {
    const bool is_ipv4 = one.address.family == ipam::Family::ipv4;
    json::object entry;
    if (has_list && call.version < "1.0.0") entry["version"] = is_ipv4 ? "4" : "6";
    entry[has_list ? "address" : "ip"] =
        fmt::format("{}/{}", ipam::to_string(one.address), one.prefix_length);
    if (one.gateway) entry["gateway"] = ipam::to_string(*one.gateway);
    if (has_list) {
      ips.emplace_back(std::move(entry));
      continue;
    }
    if (json::array routes = routes_of(call, one.address.family); !routes.empty())
      entry["routes"] = std::move(routes);
    result[is_ipv4 ? "ip4" : "ip6"] = std::move(entry);
  }
  if (has_list) result["ips"] = std::move(ips);
  if (has_list && !call.config.routes.empty()) result["routes"] = routes_of(call, std::nullopt);
  if (call.dns.is_object()) result["dns"] = call.dns;
  return json::serialize(result);
}

std::string version_json() {
  json::array supported;
  for (const std::string_view version : versions) supported.emplace_back(version);
  return json::serialize(
      json::object{{"cniVersion", versions.back()}, {"supportedVersions", std::move(supported)}});
}

std::string error_json(std::string_view command, std::string_view version, Error error) {
  // STATUS uses one error code, `not_available`, for every problem that would make an ADD fail.
  if (command == "STATUS" && error.code != Code::incompatible_version &&
      error.code != Code::invalid_json)
    error.code = Code::not_available;
  // Replace two phrases in the error of a DEL. If the message contains either phrase, containerd
  // treats the failed DEL as a success, and the address leaks.
  if (command == "DEL") {
    for (std::string* const text : {&error.message, &error.details}) {
      replace_phrase(*text, "not found", "unknown");
      replace_phrase(*text, "no such file or directory", "the file is missing");
    }
  }
  return json::serialize(json::object{{"cniVersion", version},
                                      {"code", static_cast<int>(error.code)},
                                      {"msg", error.message},
                                      {"details", error.details}});
}

}  // namespace cni
