#include "transfer/dhcp/dhcpd_lexer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/ascii.hpp"
#include "base/unicode.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/text/limits.hpp"

namespace transfer::dhcp {
namespace {

char escaped_character(char letter) {
  constexpr std::string_view letters = "trnb", controls = "\t\r\n\b";
  const std::size_t at = letters.find(letter);
  return at == std::string_view::npos ? letter : controls[at];
}

// Resolves the escapes of dhcp-eval(5), such as "\t", "\001" and "\x01".
Statement::Word quoted_word(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '\\' || at + 1 == text.size()) {
      bytes += text[at];
      continue;
    }
    const bool is_hex = text[++at] == 'x';
    const std::string_view digits = is_hex ? "0123456789abcdef" : "01234567";
    const std::size_t first = is_hex ? at + 1 : at;
    std::size_t end = first, value = 0;
    for (; end < std::min(at + 3, text.size()); ++end) {
      const std::size_t digit = digits.find(base::lower_case(text[end]));
      if (digit == std::string_view::npos) break;
      value = value * digits.size() + digit;
    }
    bytes += end == first ? escaped_character(text[at]) : static_cast<char>(value);
    if (end != first) at = end - 1;
  }
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  if (base::is_utf8(bytes) && std::ranges::none_of(bytes, is_control)) return {bytes, true};
  std::string hex;
  for (const char c : bytes) append(hex, ":", fmt::format("{:02x}", static_cast<unsigned char>(c)));
  return {hex, true, true};
}

}  // namespace

std::string_view Statement::text(std::size_t index) const {
  return index < words.size() ? std::string_view(words[index].text) : std::string_view();
}

std::string Statement::keyword(std::size_t index) const {
  return index < words.size() && !words[index].is_quoted ? base::lower_case(text(index)) : "";
}

std::string Statement::joined(std::size_t index) const {
  std::string all;
  for (; index < words.size(); ++index) all += words[index].text;
  return all;
}

std::optional<Statement> DhcpdLexer::next(std::string_view& text) {
  while (!text.empty() && !is_too_long()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (bytes_ == 0) statement_.line = line_;
    if (c == '\n') ++line_;
    if (in_comment_) {
      in_comment_ = c != '\n';
    } else if (in_string_ && (is_escaped_ || c != '"')) {
      is_escaped_ = c == '\\' && !is_escaped_;
      word_ += c;
      ++bytes_;
    } else if (c == '"') {
      end_word();
      in_string_ = !in_string_;
      ++bytes_;
    } else if (c == ';' || c == '{' || c == '}') {
      end_word();
      statement_.end = c;
      bytes_ = 0;
      return std::exchange(statement_, {});
    } else if (c == '#' || c == ',' || c == ' ' || (c >= '\t' && c <= '\r')) {
      end_word();
      in_comment_ = c == '#';
    } else {
      word_ += c;
      ++bytes_;
    }
  }
  return std::nullopt;
}

bool DhcpdLexer::is_too_long() const { return bytes_ > record_bytes_max; }

void DhcpdLexer::end_word() {
  if (in_string_)
    statement_.words.push_back(quoted_word(word_));
  else if (!word_.empty())
    statement_.words.push_back({word_, false});
  word_.clear();
}

}  // namespace transfer::dhcp
