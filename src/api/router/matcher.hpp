// Finds the route for a method and a path. The native API and the NetBox-compatible API each have
// one RouteMatcher, which never changes after its construction. This code does no I/O.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "api/core/route_table.hpp"

namespace api {

class RouteMatcher {
 public:
  using IsId = bool(const Route& route, std::string_view segment);

  // The first matching route wins. Without `is_id`, a placeholder matches any nonempty segment.
  // REQUIRES: no pattern begins with a placeholder.
  explicit RouteMatcher(Routes routes, IsId* is_id = nullptr);
  RouteMatcher(const RouteMatcher&) = delete;
  RouteMatcher& operator=(const RouteMatcher&) = delete;

  std::span<const Route> routes() const { return routes_; }

  // Returns the route for a request. A HEAD request gets the GET route, and the HTTP session omits
  // the response body. Here and in allowed_methods(), `path` is relative to the root of the API and
  // has no trailing slash.
  RouteMatch find(http::Method method, std::string_view path) const;
  // Returns the value for an Allow header, or an empty string if no route has this path.
  std::string allowed_methods(std::string_view path) const;

 private:
  // The segments of a path or a pattern, split at the slashes. The text before the first slash
  // counts as a segment.
  struct Segments {
    static constexpr std::size_t count_max = 5;  // No pattern has more segments.
    // The number of segments. It is count_max + 1 for any path with more than count_max segments.
    std::size_t count = 0;
    std::array<std::string_view, count_max> parts{};
  };
  struct Pattern {
    http::Method method;
    Segments segments;
  };

  static Segments split(std::string_view path);
  std::span<const std::size_t> candidates(const Segments& path) const;
  RouteMatch match(std::size_t index, const Segments& path) const;

  Routes routes_;
  // One pattern for each route. Its segments point into that route.
  std::vector<Pattern> patterns_;
  // The indexes of the routes, in ascending order, by the segment after the first slash.
  std::unordered_map<std::string_view, std::vector<std::size_t>> by_first_segment_;
  IsId* is_id_;
};

}  // namespace api
