#include "syncer/dns/bookmark.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/sha256.hpp"
#include "base/text.hpp"

namespace syncer::dns {
namespace {

constexpr std::size_t sum_digits = 16;
// The largest timestamp that is accepted in a bookmark. Every update increases the timestamp, so
// the limit is far below the point of overflow.
constexpr std::int64_t bookmark_time_max = std::int64_t{1} << 62;

// Removes the first word from `text`, and returns what follows `key` in that word.
std::string_view take_bookmark_field(std::string_view& text, std::string_view key) {
  const std::string_view word = base::take_until(text, ' ');
  return word.starts_with(key) ? word.substr(key.size()) : std::string_view();
}

}  // namespace

std::string bookmark_name(std::uint64_t vrf, std::string_view zone) {
  return fmt::format("_ipam-vrf-{}.{}", vrf, zone);
}

std::string to_rdata(const Bookmark& bookmark) {
  const std::string text = fmt::format("v=1 revision={} sum={} time={}", bookmark.revision,
                                       bookmark.sum, bookmark.time_ms);
  return static_cast<char>(text.size()) + text;
}

std::optional<Bookmark> parse_bookmark(std::string_view rdata) {
  if (rdata.empty() || static_cast<unsigned char>(rdata.front()) != rdata.size() - 1)
    return std::nullopt;
  rdata.remove_prefix(1);
  if (take_bookmark_field(rdata, "v=") != "1") return std::nullopt;
  const auto revision = base::parse_integer<std::uint64_t>(take_bookmark_field(rdata, "revision="));
  const std::string_view sum = take_bookmark_field(rdata, "sum=");
  const auto time = base::parse_integer<std::int64_t>(take_bookmark_field(rdata, "time="));
  const bool is_valid = revision && sum.size() == sum_digits &&
                        sum.find_first_not_of("0123456789abcdef") == std::string::npos && time &&
                        *time >= 0 && *time < bookmark_time_max && rdata.empty();
  if (!is_valid) return std::nullopt;
  return Bookmark{.revision = *revision, .sum = std::string(sum), .time_ms = *time};
}

std::string sum_of(std::string_view lines) {
  return base::to_hex(base::sha256(lines)).substr(0, sum_digits);
}

}  // namespace syncer::dns
