#include "api/services/service_report.hpp"

#include <algorithm>

#include "api/core/token_secret.hpp"
#include "base/assert.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace api {
namespace {

bool is_service_word_character(char c) {
  return (c >= 'a' && c <= 'z') || base::is_digit(c) || c == '-' || c == '_';
}

}  // namespace

std::string_view to_string(ServiceState state) {
  ASSERT(is_valid(state));
  if (state == ServiceState::ok) return "ok";
  return state == ServiceState::pending ? "pending" : "failing";
}

std::optional<ServiceState> parse_service_state(std::string_view text) {
  for (const ServiceState state : {ServiceState::ok, ServiceState::pending, ServiceState::failing})
    if (text == to_string(state)) return state;
  return std::nullopt;
}

bool is_service_name(std::string_view text) {
  const auto is_allowed = [](char c) {
    return is_service_word_character(c) || (c >= 'A' && c <= 'Z') || c == '.';
  };
  return !text.empty() && text.size() <= service_name_bytes_max && text.find_first_of(".-_") != 0 &&
         std::ranges::all_of(text, is_allowed);
}

bool is_service_word(std::string_view text) {
  return !text.empty() && text.size() <= service_word_bytes_max &&
         std::ranges::all_of(text, is_service_word_character);
}

std::string as_service_text(std::string_view text) {
  const std::string masked = without_secrets(text);
  text = masked;
  constexpr std::string_view ellipsis = "...";
  std::string line;
  std::size_t size_before_ellipsis = 0;
  while (!text.empty()) {
    const char32_t c = base::take_code_point(text);
    const bool is_control = c < 0x20 || (c >= 0x7f && c < 0xa0);
    base::append_utf8(line, is_control ? U' ' : c);
    if (line.size() > service_text_bytes_max)
      return line.substr(0, size_before_ellipsis).append(ellipsis);
    if (line.size() + ellipsis.size() <= service_text_bytes_max) size_before_ellipsis = line.size();
  }
  return line;
}

}  // namespace api
