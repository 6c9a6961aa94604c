// A World that counts the work of its requests, for the tests that compare costs.
#pragma once

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cstdint>
#include <functional>
#include <string>

#include "netbox/core/bookmarks.hpp"
#include "tests/unit/grants/guarded_world.hpp"

namespace api_test {

inline constexpr const char* costs_program = "build/tests/unit/costs/test_costs";

// Returns the CIDR with this prefix length that starts at the nth /24 of 10.0.0.0/8.
inline std::string nth_cidr(int n, int length = 24) {
  constexpr int per_octet = 256;
  return fmt::format("10.{}.{}.0/{}", n / per_octet, n % per_octet, length);
}

// Returns a transaction request with `count` operations. `fields(i)` supplies the JSON members of
// operation i.
inline http::Request transaction_of(int count, const std::function<std::string(int)>& fields) {
  std::string body;
  for (int i = 0; i < count; ++i) body += fmt::format("{}{{{}}}", i == 0 ? "" : ",", fields(i));
  return post("transactions", R"({"operations":[)" + body + "]}");
}

struct CountingWorld : GuardedWorld {
  netbox::Bookmarks bookmarks;
  http::Response last;

  // Sends a request that must succeed, as an admin or with these credentials.
  const http::Response& must(const http::Request& request, const Credentials& who = {}) {
    const api::Identity identity = who.empty() ? api::Identity(api::Caller()) : identify(who);
    last = netbox::has_path(request.path) ? perform(netbox::route(request, identity, &bookmarks))
                                          : perform(api::route(request, identity));
    REQUIRE_MESSAGE(last.status < 300, request.path, "?", request.query, ": ", last.body);
    return last;
  }

  // Sends a read and returns how often it yields to other requests. A read yields after every 1,000
  // objects that it visits.
  std::size_t turns_of(const http::Request& request, const Credentials& who = {}) {
    std::size_t turns = 0;
    between_steps = [&turns] { ++turns; };
    must(request, who);
    between_steps = nullptr;
    return turns;
  }

  // Sends a write and returns the number of work steps that the state machine counted for it.
  std::uint64_t steps_of(const http::Request& request, const Credentials& who = {}) {
    const std::uint64_t before = state.steps();
    must(request, who);
    return state.steps() - before;
  }

  // Creates `count` networks. `fields` holds additional JSON members for each network.
  void add_networks(int count, const std::string& fields = {}, int length = 24) {
    must(transaction_of(count, [&](int i) {
      return fmt::format(R"("op":"network.create","cidr":"{}"{}{})", nth_cidr(i, length),
                         fields.empty() ? "" : ",", fields);
    }));
  }
};

}  // namespace api_test
