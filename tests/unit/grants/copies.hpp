// Helpers for the tests of networks that are created like a model.
#pragma once

#include <string>
#include <string_view>

#include "guarded_world.hpp"

namespace api_test::copies {

inline std::string text_in(const boost::json::value& object, std::string_view name) {
  const auto* const value = object.as_object().if_contains({name.data(), name.size()});
  if (value == nullptr) return "";
  return value->is_string() ? std::string(value->as_string()) : boost::json::serialize(*value);
}

inline std::string warnings_of(const http::Response& response) {
  std::string text;
  for (const http::Header& header : response.headers)
    if (header.name == "Warning") text += header.value + "\n";
  return text;
}

inline bool has(const std::string& text, std::string_view part) { return text.contains(part); }

// Returns the id of the new network.
inline std::string add(World& world, const std::string& fields) {
  return text_in(boost::json::parse(succeed(world, post("networks", "{" + fields + "}"))), "id");
}

inline void reserve(World& world, const std::string& network, const std::string& first,
                    const std::string& last, const std::string& fields = {}) {
  succeed(world, post(fmt::format("networks/{}/reservations", network),
                      fmt::format(R"({{"start":"{}","end":"{}"{}{}}})", first, last,
                                  fields.empty() ? "" : ",", fields)));
}

inline boost::json::value network_at(World& world, const std::string& cidr) {
  return boost::json::parse(succeed(world, get("networks/" + cidr)));
}

// Returns a string such as "10.0.0.1 10.0.0.2-10.0.0.9", which begins with the gateway.
inline std::string layout_of(World& world, const std::string& cidr) {
  std::string text = text_in(network_at(world, cidr), "gateway");
  const auto ranges = boost::json::parse(succeed(world, get("networks/" + cidr + "/reservations")));
  for (const auto& range : ranges.as_array())
    text += fmt::format(" {}-{}", text_in(range, "start"), text_in(range, "end"));
  return text;
}

// Checks that the request is refused with this text, and that it changes nothing.
inline void check_refused(World& world, const http::Request& request, std::string_view text) {
  const std::string before = everything_in(world);
  const http::Response response = world.perform(request);
  INFO(request.body, ": ", response.body);
  CHECK(response.status >= 400);
  CHECK(has(text_at(response, "detail"), text));
  CHECK((everything_in(world) == before));
}

}  // namespace api_test::copies
