#include "api/core/warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "ipam/model/address.hpp"

namespace api {
namespace {

// By default, nginx refuses a response whose headers exceed 4 KiB.
constexpr std::size_t warning_bytes_max = 2800;
// An escape takes six bytes, so names in other scripts could otherwise displace later warnings.
constexpr std::size_t escaped_bytes_max = 1000;
constexpr std::string_view warning_reason_header = "X-Ipam-Warning-Reason";

std::size_t warning_bytes(const http::Response& response) {
  std::size_t bytes = 0;
  for (const http::Header& header : response.headers)
    if (header.name == "Warning" || header.name == warning_reason_header)
      bytes += header.name.size() + header.value.size();
  return bytes;
}

std::string unicode_escape(std::uint32_t c) {
  if (c < 0x10000) return fmt::format("\\u{:04x}", c);
  return fmt::format("\\u{:04x}\\u{:04x}", 0xd800 + ((c - 0x10000) >> 10), 0xdc00 + (c & 0x3ff));
}

void append_header(http::Response& response, std::string_view text) {
  const std::size_t earlier_bytes = warning_bytes(response);
  std::string value = "299 - \"";
  while (!text.empty()) {
    const char32_t c = base::take_code_point(text);
    if (c == '"' || c == '\\') value += '\\';
    if (c >= ' ' && c <= '~')
      value += static_cast<char>(c);
    else if (c >= 0xa0 && !base::is_invisible(c) &&
             earlier_bytes + value.size() < escaped_bytes_max)
      value += unicode_escape(c);
    else
      value += '?';
  }
  response.headers.push_back({"Warning", value + '"'});
}

// Returns a sentence with one range for each address family, which covers all addresses in the
// texts. It is empty if they name none.
std::string summary_of_addresses(std::span<const std::string> texts) {
  std::map<ipam::Family, std::pair<ipam::Address, ipam::Address>> ranges;
  for (const std::string& text : texts)
    for (std::string_view word : base::split(text, " ,-")) {
      if (word.ends_with('.')) word.remove_suffix(1);
      const auto address = ipam::parse_address(word);
      if (!address) continue;
      auto& range = ranges.try_emplace(address->family, *address, *address).first->second;
      range = {std::min(range.first, *address), std::max(range.second, *address)};
    }
  std::string summary;
  for (const auto& [family, range] : ranges)
    summary += fmt::format(" {} {}-{}", summary.empty() ? "They concern addresses in" : "and",
                           ipam::to_string(range.first), ipam::to_string(range.second));
  return summary.empty() ? summary : summary + '.';
}

std::string without_addresses(const std::string& text) {
  std::string rest;
  for (std::string_view word : base::split(text, " ,-")) {
    if (word.ends_with('.')) word.remove_suffix(1);
    if (!ipam::parse_address(word.substr(0, word.find('/')))) rest.append(word) += ' ';
  }
  return rest;
}

std::vector<std::string> texts_of(std::span<const ipam::Warning> warnings) {
  std::vector<std::string> texts;
  for (const ipam::Warning& warning : warnings) texts.push_back(warning.text);
  return texts;
}

std::vector<ipam::Warning> with_repeats_counted(const std::vector<ipam::Warning>& warnings) {
  const std::vector<std::string> all = texts_of(warnings);
  std::vector<ipam::Warning> counted;
  for (const std::vector<std::size_t>& group : group_warnings(all)) {
    counted.push_back(warnings[group.front()]);
    std::vector<std::string> others;
    for (const std::size_t index : std::span(group).subspan(1)) others.push_back(all[index]);
    if (!others.empty())
      counted.back().text += fmt::format(" There are {} more such warnings.{}", others.size(),
                                         summary_of_addresses(others));
  }
  return counted;
}

}  // namespace

std::vector<std::vector<std::size_t>> group_warnings(const std::vector<std::string>& texts) {
  constexpr std::size_t separate_repeats_max = 3;
  std::map<std::string, std::vector<std::size_t>> alike;
  for (std::size_t i = 0; i < texts.size(); ++i) alike[without_addresses(texts[i])].push_back(i);
  std::vector<std::vector<std::size_t>> groups;
  for (auto& [rest, indexes] : alike) {
    if (indexes.size() > separate_repeats_max)
      groups.push_back(std::move(indexes));
    else
      for (const std::size_t index : indexes) groups.push_back({index});
  }
  std::ranges::sort(groups, {}, [](const auto& group) { return group.front(); });
  return groups;
}

void add_warnings(http::Response& response, const std::vector<ipam::Warning>& warnings) {
  if (warnings.empty()) return;
  const std::vector<ipam::Warning> texts = with_repeats_counted(warnings);
  std::size_t omitted = texts.size();
  for (const auto& [text, reason] : texts) {
    const std::size_t header_count = response.headers.size();
    if (reason.empty()) append_header(response, text);
    else add_warning(response, reason, text);
    if (warning_bytes(response) > warning_bytes_max) {
      while (response.headers.size() > header_count) response.headers.pop_back();
      break;
    }
    --omitted;
  }
  if (omitted > 0)
    append_header(response, fmt::format(
        "{} of {} warnings did not fit.{} To see all of them, change fewer objects at once.",
        omitted, texts.size(), summary_of_addresses(texts_of(std::span(texts).last(omitted)))));
}

void add_warning(http::Response& response, std::string_view reason, std::string_view text) {
  const auto index = std::ranges::count_if(
      response.headers, [](const http::Header& header) { return header.name == "Warning"; });
  response.add_header(warning_reason_header, fmt::format("{}={}", index, reason));
  append_header(response, text);
}

}  // namespace api
