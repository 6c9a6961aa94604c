#include "api/core/text.hpp"

#include <fmt/format.h>

#include "api/core/token_secret.hpp"
#include "base/character_set.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/model.hpp"

namespace api {

namespace {

constexpr auto hostname_characters = base::letters_and_digits.with("-._");
constexpr auto tag_characters = base::printable_ascii.with_range(0x80, 0xff);
constexpr auto text_characters = tag_characters.with("\t\n");

TextCheck check_utf8_and_size(std::string_view field, std::string_view text,
                              std::size_t bytes_max) {
  if (text.size() > bytes_max)
    return std::unexpected(
        fmt::format("{} must be at most {} bytes long, not {}", field, bytes_max, text.size()));
  if (!base::is_utf8(text)) return std::unexpected(fmt::format("{} must be valid UTF-8", field));
  return {};
}

}  // namespace

std::string Quoted::operator()(std::string_view text) const {
  if (has_secret(text)) return (*this)(without_secrets(text));
  if (text.size() <= quoted_bytes_max) return fmt::format("\"{}\"", text);
  std::size_t size = quoted_bytes_max;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xc0) == 0x80) --size;
  return fmt::format("\"{}…\"", text.substr(0, size));
}

std::optional<std::uint64_t> parse_whole_number(std::string_view text) {
  return base::parse_integer<std::uint64_t>(text);
}

TextCheck check_text(std::string_view field, std::string_view text, std::size_t bytes_max) {
  TRY_VOID(check_utf8_and_size(field, text, bytes_max));
  if (!text_characters.contains_all(text))
    return std::unexpected(
        fmt::format("{} must not contain control characters other than tab and newline", field));
  return {};
}

TextCheck check_hostname(std::string_view field, std::string_view text) {
  TRY_VOID(check_utf8_and_size(field, text, ipam::hostname_bytes_max));
  if (!hostname_characters.contains_all(text))
    return std::unexpected(fmt::format("{} may contain only letters, digits, '-', '.' and '_': {}",
                                       field, quoted(text)));
  return {};
}

std::string_view without_root(std::string_view hostname) {
  if (hostname.size() > 1 && hostname.ends_with('.')) hostname.remove_suffix(1);
  return hostname;
}

TextCheck check_tag(std::string_view field, std::string_view text) {
  if (text.empty()) return std::unexpected(fmt::format("{} must not be empty", field));
  TRY_VOID(check_utf8_and_size(field, text, ipam::tag_bytes_max));
  if (!tag_characters.contains_all(text))
    return std::unexpected(fmt::format("{} must not contain control characters", field));
  return {};
}

TextCheck check_host_and_port(std::string_view field, std::string_view text) {
  const std::string expected =
      fmt::format("{} must be host:port, such as \"node4.example.com:5004\", not {}", field,
                  quoted(text));
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return std::unexpected(expected);
  const std::string_view host = text.substr(0, colon);
  if (host.front() == '[') {
    if (host.back() != ']') return std::unexpected(expected);
    const auto address = ipam::parse_address(host.substr(1, host.size() - 2));
    if (!address || address->family != ipam::Family::ipv6) return std::unexpected(expected);
  } else if (host.size() > ipam::hostname_bytes_max || !hostname_characters.contains_all(host)) {
    return std::unexpected(expected);
  }
  const auto port = parse_whole_number(text.substr(colon + 1));
  if (!port || *port < 1 || *port > 65535)
    return std::unexpected(
        fmt::format("{} must end in a port from 1 to 65535, not {}", field, quoted(text)));
  return {};
}

}  // namespace api
