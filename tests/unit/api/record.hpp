// Records which routes and errors the tests exercise, in the file named by the environment variable
// IPAM_TEST_RECORD. tests/api_coverage.py describes the file's format, and checks the file after a
// complete test run.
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

// Returns the path of the record file, or nullptr if recording is off.
inline const char* record_file() { return std::getenv("IPAM_TEST_RECORD"); }

// Appends a line to the record file, unless this process has already written that line. The line is
// written in one piece, because other processes append to the same file.
inline void append_to_record(std::string_view kind, std::string_view what) {
  if (record_file() == nullptr) return;
  static std::set<std::string> written;
  const auto [line, is_new] = written.insert(fmt::format("{} {}\n", kind, what));
  if (is_new && !(std::ofstream(record_file(), std::ios::app) << *line << std::flush))
    throw std::runtime_error(fmt::format("cannot append to {}", record_file()));
}

// Returns the method and the full path pattern of a native or NetBox-compatible route.
inline std::string name_in_record(const api::Route& route) {
  const bool is_native = std::ranges::any_of(
      api::route_table(), [&route](const api::Route& native) { return &native == &route; });
  return fmt::format("{} {}{}", http::to_string(route.method), is_native ? "/api/v1" : "/api",
                     route.pattern);
}

inline std::string name_in_record(const api::ProblemRow& row) {
  return fmt::format("{} {}", row.status, row.reason);
}

// Records the route and the error of a response. `route` is nullptr if the request matched no
// route.
inline void record_response(const api::Route* route, const http::Response& response) {
  if (record_file() == nullptr) return;
  if (const api::Refusal* const refusal = api::refusal_of(response))
    append_to_record("served", name_in_record(api::row_of(refusal->problem)));
  else if (route != nullptr && response.status < 300)
    append_to_record("served", name_in_record(*route));
}

}  // namespace api_test
