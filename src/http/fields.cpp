#include "http/fields.hpp"

#include <cstring>
#include <limits>

#include "base/character_set.hpp"
#include "base/text.hpp"

namespace http {
namespace {

constexpr auto token_characters = base::letters_and_digits.with("!#$%&'*+-.^_`|~");
constexpr auto field_characters = base::printable_ascii.with("\t").with_range(0x80, 0xff);

// Calls `visit` for each element of a comma-separated list, but for empty ones (RFC 9110 §5.6.1).
template <class Visit>
void for_each_element(std::string_view list, Visit visit) {
  while (!list.empty()) {
    const std::string_view element = base::trim(base::take_until(list, ','));
    if (!element.empty()) visit(element);
  }
}

}  // namespace

bool is_token_character(char c) { return token_characters.contains(c); }

bool is_token(std::string_view text) {
  return !text.empty() && token_characters.contains_all(text);
}

bool is_field_text(std::string_view text) {
  // Eight bytes at a time, as long as all are printable ASCII. Any other byte sets a top bit.
  constexpr std::uint64_t ones = 0x0101010101010101, tops = 0x8080808080808080;
  for (; text.size() >= 8; text.remove_prefix(8)) {
    std::uint64_t word = 0;
    std::memcpy(&word, text.data(), 8);
    if (((word - 0x20 * ones) | (word + ones)) & tops) break;
  }
  return field_characters.contains_all(text);
}

const char* parse_field_line(std::string_view line, FieldLine& field) {
  const std::size_t colon = token_characters.span(line);
  if (colon == 0 || colon == line.size() || line[colon] != ':') {
    if (line.starts_with(' ') || line.starts_with('\t'))
      return "a header field is folded over two lines; send each header on one line";
    if (line.find(':') == std::string_view::npos) return "a header line has no colon";
    // Also catches whitespace before the colon, which RFC 9112 §5.1 wants refused.
    return "a header field's name is empty or has an invalid character";
  }
  field.name = line.substr(0, colon);
  field.value = base::trim(line.substr(colon + 1));
  if (!is_field_text(field.value)) return "a header field's value has a control character";
  return nullptr;
}

bool Framing::note(const FieldLine& field) {
  switch (field.name.size()) {
    case 10:
      if (base::equal_ignoring_case(field.name, "Connection")) note_connection(field.value);
      break;
    case 14:
      if (base::equal_ignoring_case(field.name, "Content-Length"))
        return note_content_length(field.value);
      break;
    case 17:
      if (base::equal_ignoring_case(field.name, "Transfer-Encoding"))
        note_transfer_encoding(field.value);
      break;
    default: break;
  }
  return true;
}

bool Framing::note_content_length(std::string_view value) {
  if (value.empty()) return fail(400, "Content-Length is not a number");
  std::uint64_t length = 0;
  for (const char c : value) {
    if (c < '0' || c > '9') return fail(400, "Content-Length is not a number");
    const auto digit = static_cast<std::uint64_t>(c - '0');
    // What does not fit is beyond every limit anyway.
    const bool fits = length <= (std::numeric_limits<std::uint64_t>::max() - digit) / 10;
    length = fits ? length * 10 + digit : std::numeric_limits<std::uint64_t>::max();
  }
  if (content_length_ && *content_length_ != length)
    return fail(400, "Content-Length is given twice with different values");
  content_length_ = length;
  return true;
}

void Framing::note_transfer_encoding(std::string_view value) {
  has_transfer_encoding_ = true;
  for_each_element(value, [this](std::string_view coding) {
    ++codings_;
    if (!base::equal_ignoring_case(coding, "chunked")) only_chunked_ = false;
  });
}

void Framing::note_connection(std::string_view value) {
  for_each_element(value, [this](std::string_view option) {
    if (base::equal_ignoring_case(option, "close")) close_ = true;
    if (base::equal_ignoring_case(option, "keep-alive")) keep_alive_ = true;
  });
}

bool Framing::finish(unsigned minor_version) {
  if (!has_transfer_encoding_) return true;
  // Each of these is a way to smuggle a request past a proxy (RFC 9112 §6.1, §6.3, §11.2).
  if (content_length_) return fail(400, "both Content-Length and Transfer-Encoding are given");
  if (minor_version == 0) return fail(400, "Transfer-Encoding is not part of HTTP/1.0");
  if (codings_ == 0) return fail(400, "Transfer-Encoding is empty");
  if (!only_chunked_) return fail(501, "the only supported Transfer-Encoding is chunked");
  if (codings_ > 1) return fail(400, "Transfer-Encoding applies chunked more than once");
  return true;
}

}  // namespace http
