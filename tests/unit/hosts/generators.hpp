// The tables that have one generator for each write route. A generator writes a plausible request,
// and states in the Draw's intent what the manual allows that request to do.
#pragma once

#include "draw.hpp"
#include "http/message.hpp"

namespace hosts {

// The variable parts of a request.
struct Parts {
  json::value body = nullptr;
  std::string id = {};
  std::string inner_id = {};
  std::string query = {};
  std::string file = {};  // It is sent instead of `body`.
};

struct Generator {
  http::Method method;
  std::string pattern;  // as in the route table, but with the API's prefix
  std::uint64_t weight;
  std::function<Parts(Draw&)> generate;
  bool needs_delegation = false;  // Only a run with grants sends it.

  std::string route() const { return std::string(http::to_string(method)) + " " + pattern; }
};

std::vector<Generator> native_generators();
std::vector<Generator> netbox_generators();

// The restrictions that a request for a specific address may override: the gateway and
// observations.
inline constexpr ipam::Overrides of_named_address{.gateway = true, .observation = true};
// The restrictions that an import or a NetBox client may override. These record an address that is
// already in use, so they override everything except a quarantine.
inline constexpr ipam::Overrides of_stated_address{.status = true,
                                                   .usable_range = true,
                                                   .reservation = true,
                                                   .gateway = true,
                                                   .observation = true};

}  // namespace hosts
