#include "api/router/matcher.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace api {
namespace {

// Returns true if the slash is part of a CIDR such as 10.0.0.0/24. Such a slash does not end a path
// segment. Clients cannot rely on escaping it, because proxies decode %2F to a slash.
bool is_slash_of_cidr(std::string_view path, std::size_t slash) {
  return slash != std::string_view::npos && path.find_first_of(".:") < slash &&
         path.find_first_of("0123456789", slash) == slash + 1;
}

}  // namespace

RouteMatcher::RouteMatcher(Routes routes, IsId* is_id) : routes_(std::move(routes)), is_id_(is_id) {
  patterns_.reserve(routes_.size());
  for (Route& route : routes_) {
    route = with_implied_parts(std::move(route));
    ASSERT(route.handler != nullptr);
    ASSERT(std::ranges::count(route.pattern, '{') <= 2);
    const Segments segments = split(route.pattern);
    ASSERT(segments.count <= Segments::count_max && !segments.parts[1].starts_with('{'));
    by_first_segment_[segments.parts[1]].push_back(patterns_.size());
    patterns_.push_back({route.method, segments});
  }
}

RouteMatch RouteMatcher::find(http::Method method, std::string_view path) const {
  if (method == http::Method::head) method = http::Method::get;
  const Segments segments = split(path);
  for (const std::size_t i : candidates(segments)) {
    if (patterns_[i].method != method || patterns_[i].segments.count != segments.count) continue;
    if (const RouteMatch found = match(i, segments); found.route != nullptr) return found;
  }
  return {};
}

std::string RouteMatcher::allowed_methods(std::string_view path) const {
  const Segments segments = split(path);
  std::string allowed;
  for (const std::size_t i : candidates(segments)) {
    const http::Method method = patterns_[i].method;
    if (method == http::Method::options || match(i, segments).route == nullptr) continue;
    allowed += http::to_string(method);
    allowed += method == http::Method::get ? ", HEAD, " : ", ";
  }
  return allowed.empty() ? allowed : allowed + "OPTIONS";
}

RouteMatcher::Segments RouteMatcher::split(std::string_view path) {
  Segments segments;
  while (segments.count < Segments::count_max) {
    std::size_t slash = path.find('/');
    if (segments.count == 2 && segments.parts[1] == "networks" && is_slash_of_cidr(path, slash))
      slash = path.find('/', slash + 1);
    segments.parts[segments.count++] = path.substr(0, slash);
    if (slash == std::string_view::npos) return segments;
    path.remove_prefix(slash + 1);
  }
  ++segments.count;
  return segments;
}

std::span<const std::size_t> RouteMatcher::candidates(const Segments& path) const {
  const auto found = by_first_segment_.find(path.parts[1]);
  if (found == by_first_segment_.end()) return {};
  return found->second;
}

RouteMatch RouteMatcher::match(std::size_t index, const Segments& path) const {
  const Segments& pattern = patterns_[index].segments;
  if (pattern.count != path.count) return {};
  RouteMatch found{&routes_[index]};
  for (std::size_t i = 0; i < path.count; ++i) {
    const std::string_view given = path.parts[i];
    if (!pattern.parts[i].starts_with('{')) {
      if (pattern.parts[i] != given) return {};
      continue;
    }
    if (given.empty() || (is_id_ != nullptr && !is_id_(*found.route, given))) return {};
    (found.id.empty() ? found.id : found.inner_id) = given;
  }
  return found;
}

}  // namespace api
