// Helpers for the tests that send requests to both the native API and the NetBox-compatible API.
#pragma once

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <span>

#include "base/random.hpp"
#include "harness.hpp"
#include "netbox/route.hpp"
#include "tests/unit/seed.hpp"

namespace api_test {

// Sends the request to the API that its path belongs to, and returns the response. A streamed body
// is collected into one string.
inline http::Response send(World& world, const http::Request& request) {
  if (netbox::has_path(request.path))
    return netbox::translated(world.perform(netbox::route(request, api::Caller())));
  http::Response response = world.perform(request);
  if (response.stream && !response.stream->is_of_events()) response.body = streamed(response);
  return response;
}

// Sends a request that must succeed, and returns the body of its response.
inline std::string succeed(World& world, const http::Request& request) {
  http::Response response = send(world, request);
  REQUIRE_MESSAGE(response.status < 300, request.path, "?", request.query, ": ", response.body);
  return std::move(response.body);
}

template <class Choices>
auto one_of(base::Random& random, const Choices& choices) {
  return std::data(choices)[random.below(std::size(choices))];
}
template <class T>
T one_of(base::Random& random, std::initializer_list<T> choices) {
  return choices.begin()[random.below(choices.size())];
}

// Calls `run` with each seed from 1 to `count`. The environment variable IPAM_TEST_SEED overrides
// the first seed, and IPAM_TEST_SEEDS overrides the count. `program` is the command that runs the
// test.
inline void for_each_seed(std::uint64_t count, const std::function<void(std::uint64_t)>& run,
                          const std::string& program = "build/tests/unit/api/test_api_model") {
  const std::uint64_t first = unit::first_seed();
  for (std::uint64_t seed = first; seed < first + unit::seed_count(count); ++seed) {
    INFO("replay: IPAM_TEST_SEED=", seed, " IPAM_TEST_SEEDS=1 ", program);
    run(seed);
  }
}

}  // namespace api_test
