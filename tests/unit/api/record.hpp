// Appends the routes and errors that the tests receive to the file that IPAM_TEST_RECORD names.
// tests/api_coverage.py describes the lines, and checks the file after a complete run.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>

#include "api/core/problems.hpp"
#include "api/core/refusal.hpp"
#include "api/core/route_table.hpp"

namespace api_test {

// Returns nullptr if nothing is recorded.
inline const char* record_file() { return std::getenv("IPAM_TEST_RECORD"); }

// Each line is written once per process and in one piece, because other processes append as well.
inline void append_to_record(std::string_view kind, std::string_view what) {
  if (record_file() == nullptr) return;
  static std::set<std::string> written;
  const auto [line, is_new] = written.insert(fmt::format("{} {}\n", kind, what));
  if (is_new && !(std::ofstream(record_file(), std::ios::app) << *line << std::flush))
    throw std::runtime_error(fmt::format("cannot append to {}", record_file()));
}

// Returns the method and the full pattern of a row of either route table.
inline std::string name_in_record(const api::Route& route) {
  const bool is_native = std::ranges::any_of(
      api::route_table(), [&route](const api::Route& native) { return &native == &route; });
  return fmt::format("{} {}{}", http::to_string(route.method), is_native ? "/api/v1" : "/api",
                     route.pattern);
}

inline std::string name_in_record(const api::ProblemRow& row) {
  return fmt::format("{} {}", row.status, row.reason);
}

// `route` is nullptr if the request matched no route.
inline void record_response(const api::Route* route, const http::Response& response) {
  if (record_file() == nullptr) return;
  if (const api::Refusal* const refusal = api::refusal_of(response))
    append_to_record("served", name_in_record(api::row_of(refusal->problem)));
  else if (route != nullptr && response.status < 300)
    append_to_record("served", name_in_record(*route));
}

}  // namespace api_test
