#include "api/core/query.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "api/core/problems.hpp"
#include "api/core/text.hpp"
#include "base/ascii.hpp"

namespace api {

http::Response invalid_parameter(std::string_view detail) {
  return problem(Problem::invalid_parameter, detail);
}

http::Response invalid_parameter(std::string_view name, std::string detail) {
  return problem({Problem::invalid_parameter, std::move(detail), std::string(name)});
}

std::optional<std::string_view> metadata_key_of(std::string_view name) {
  constexpr std::string_view prefix = "metadata.";
  if (!name.starts_with(prefix) || name == prefix) return std::nullopt;
  return name.substr(prefix.size());
}

bool is_among(std::string_view name, std::span<const std::string_view> names) {
  return std::ranges::find(names, metadata_key_of(name) ? metadata_filter : name) != names.end();
}

std::expected<Query, http::Response> Query::parse(
    std::string_view raw, std::span<const std::string_view> known,
    std::span<const std::string_view> filters,
    const std::function<bool(std::string_view)>& is_other_filter) {
  Query query;
  auto pairs = http::parse_query(raw);
  if (!pairs)
    return std::unexpected(
        problem(Problem::bad_request,
                "the query string cannot be parsed. Check that every % starts a "
                "valid percent-encoding, such as %20, and that there are at most 64 "
                "parameters"));
  query.pairs_ = *std::move(pairs);
  for (std::size_t i = 0; i < query.pairs_.size(); ++i) {
    std::string& name = query.pairs_[i].first;
    // Generated clients write an object in this form, which OpenAPI calls deepObject.
    constexpr std::string_view object_start = "metadata[";
    if (name.starts_with(object_start) && name.ends_with(']')) {
      name.pop_back();
      name[object_start.size() - 1] = '.';
    }
    if (is_other_filter && is_other_filter(name)) continue;
    if (!is_among(name, known)) {
      const std::string names = known.empty() ? "none" : fmt::format("{}", fmt::join(known, ", "));
      return std::unexpected(problem(
          Problem::unknown_parameter,
          fmt::format("unknown query parameter {}; known parameters: {}", quoted(name), names)));
    }
    if (is_among(name, filters)) continue;
    for (std::size_t j = 0; j < i; ++j)
      if (query.pairs_[j].first == name)
        return std::unexpected(invalid_parameter(name, fmt::format("{} is given twice", name)));
  }
  return query;
}

const std::string* Query::find(std::string_view name) const {
  for (const auto& [key, value] : pairs_)
    if (key == name) return &value;
  return nullptr;
}

std::optional<std::string> Query::text(std::string_view name) const {
  const std::string* value = find(name);
  return value ? std::optional(*value) : std::nullopt;
}

std::vector<std::string> Query::all(std::string_view name) const {
  std::vector<std::string> values;
  for (const auto& [key, value] : pairs_)
    if (key == name) values.push_back(value);
  return values;
}

std::expected<bool, http::Response> Query::boolean(std::string_view name) const {
  const std::string* value = find(name);
  if (!value) return false;
  if (base::equal_ignoring_case(*value, "true") || *value == "1") return true;
  if (base::equal_ignoring_case(*value, "false") || *value == "0") return false;
  return std::unexpected(invalid_parameter(
      name, fmt::format("{} must be true or false, not {}", name, quoted(*value))));
}

std::optional<ipam::TimeMs> parse_query_time(std::string_view text) {
  constexpr std::size_t offset_bytes = 6;  // "+01:00"
  std::string moment(text);
  if (moment.size() > offset_bytes && moment[moment.size() - offset_bytes] == ' ')
    moment[moment.size() - offset_bytes] = '+';
  return ipam::parse_rfc3339(moment);
}

std::expected<std::uint64_t, http::Response> Query::whole_number(std::string_view name,
                                                                 std::uint64_t max,
                                                                 std::uint64_t otherwise) const {
  const std::string* value = find(name);
  if (!value) return otherwise;
  const auto number = parse_whole_number(*value);
  if (number && *number >= 1 && *number <= max) return *number;
  return std::unexpected(invalid_parameter(
      name,
      fmt::format("{} must be a whole number from 1 to {}, not {}", name, max, quoted(*value))));
}

std::expected<std::optional<ipam::TimeMs>, http::Response> Query::moment(
    std::string_view name) const {
  const std::string* value = find(name);
  if (!value) return std::optional<ipam::TimeMs>();
  if (const auto time = parse_query_time(*value)) return time;
  return std::unexpected(invalid_parameter(
      name,
      fmt::format("{} must be a time such as 2024-01-15T10:30:00Z, not {}", name, quoted(*value))));
}

std::expected<Consistency, http::Response> Query::consistency() const {
  const std::string* value = find("consistency");
  if (!value || *value == "linearizable") return Consistency::linearizable;
  if (*value == "stale") return Consistency::stale;
  return std::unexpected(invalid_parameter(
      "consistency",
      fmt::format("consistency must be linearizable or stale, not {}", quoted(*value))));
}

}  // namespace api
