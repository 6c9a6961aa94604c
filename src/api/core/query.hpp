// The query parameters of a request, checked against those that its route knows. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/core/action.hpp"
#include "http/message.hpp"

namespace api {

// A time of RFC 3339 as it comes in a query, where a + that was not encoded is a blank.
std::optional<ipam::TimeMs> parse_query_time(std::string_view text);

http::Response invalid_parameter(std::string_view detail);  // 400
// Refuses the value of one parameter, which the problem document then names.
http::Response invalid_parameter(std::string_view name, std::string detail);

// In a list of known parameters, this stands for every name such as "metadata.site".
inline constexpr std::string_view metadata_filter = "metadata.KEY";
// Returns "site" for "metadata.site", and nullopt for a name of another form.
std::optional<std::string_view> metadata_key_of(std::string_view name);
// Whether the name is one of these, or is covered by metadata_filter.
bool is_among(std::string_view name, std::span<const std::string_view> names);

class Query {
 public:
  using Pairs = std::vector<std::pair<std::string, std::string>>;

  Query() = default;
  explicit Query(Pairs pairs) : pairs_(std::move(pairs)) {}

  // The error is a 400 that names the parameter and those that are known. Only `filters` may be
  // given several times. A name for which `is_other_filter` returns true is a known filter, too.
  static std::expected<Query, http::Response> parse(
      std::string_view raw, std::span<const std::string_view> known,
      std::span<const std::string_view> filters = {},
      const std::function<bool(std::string_view)>& is_other_filter = {});

  const Pairs& pairs() const { return pairs_; }
  // nullptr where it is not given.
  const std::string* find(std::string_view name) const;
  std::optional<std::string> text(std::string_view name) const;  // a copy of the same
  std::vector<std::string> all(std::string_view name) const;     // of a filter

  // ---- the usual kinds; the error is the answer ----
  std::expected<bool, http::Response> boolean(std::string_view name) const;  // default: false
  std::expected<std::uint64_t, http::Response> whole_number(std::string_view name,
                                                            std::uint64_t max,
                                                            std::uint64_t otherwise) const;
  // An RFC 3339 time.
  std::expected<std::optional<ipam::TimeMs>, http::Response> moment(std::string_view name) const;
  std::expected<Consistency, http::Response> consistency() const;

 private:
  Pairs pairs_;
};

}  // namespace api
