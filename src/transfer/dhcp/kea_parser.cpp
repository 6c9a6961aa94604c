#include "transfer/dhcp/kea_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <charconv>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "transfer/dhcp/limits.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/documents/document_reader.hpp"
#include "transfer/rows/values.hpp"

namespace transfer::dhcp {

std::string KeaNode::text_of(std::string_view member) const {
  for (auto child = children.rbegin(); child != children.rend(); ++child)
    if ((*child)->key == member) return (*child)->text;
  return "";
}

std::size_t kea_blank_bytes(std::string_view text) {
  if (starts_with_any(text, {"#", "//"})) return std::min(text.find('\n'), text.size());
  if (text.starts_with("/*")) return std::min(text.find("*/", 2), text.size() - 2) + 2;
  return std::min(text.find_first_not_of(" \t\r\n"), text.size());
}

std::string with_kea_bytes(std::string_view json) {
  constexpr std::size_t escape_bytes = 6;
  std::string decoded;
  decoded.reserve(json.size());
  for (std::size_t at = json.find('\\'); at != std::string_view::npos; at = json.find('\\')) {
    const std::string_view escape = json.substr(at, escape_bytes);
    unsigned byte = 0;
    if (escape.size() == escape_bytes && escape.starts_with("\\u00"))
      std::from_chars(escape.data() + 4, escape.data() + escape_bytes, byte, 16);
    const bool is_byte = byte > 127;
    const std::string_view kept = json.substr(0, is_byte ? at : at + 2);
    decoded += kept;
    if (is_byte) decoded += static_cast<char>(byte);
    json.remove_prefix(kept.size() + (is_byte ? escape_bytes : 0));
  }
  return decoded.append(json);
}

const KeaNode& KeaParser::parse(std::string_view text) {
  open_ = {&nodes_.emplace_back(KeaNode{.kind = KeaNode::Kind::list})};
  read_file(text);
  if (open_.size() > 1 && !findings_.is_over()) {
    findings_.set_source(*open_.back()->source);
    fail(open_.back()->line, "a bracket that opens here is not closed; check whether the file is "
                             "truncated");
  }
  return nodes_.front();
}

void KeaParser::read_file(std::string_view text) {
  const std::string* const outer =
      std::exchange(source_, &*sources_.insert(findings_.source()).first);
  std::uint32_t line = 1;
  while (!text.empty() && !findings_.is_over()) {
    std::size_t bytes = kea_blank_bytes(text);
    if (bytes == 0) bytes = read_token(text, line);
    line += static_cast<std::uint32_t>(std::ranges::count(text.substr(0, bytes), '\n'));
    text.remove_prefix(bytes);
  }
  source_ = outer;
}

std::size_t KeaParser::read_token(std::string_view text, std::uint32_t line) {
  using Kind = KeaNode::Kind;
  const char c = text.front();
  const bool in_map = open_.back()->kind == Kind::map;
  if (text.starts_with("<?")) return read_include(text, line);
  if (expected_ == Expected::colon) {
    expected_ = Expected::value;
    return c == ':' ? 1 : fail(line, "a colon is missing after a key");
  }
  if (c == '"') return read_string(text, line);
  if (c == ',' || c == '}' || c == ']') {
    if (in_map && expected_ == Expected::value) return fail(line, "a key has no value");
    if (c == ',') return 1;
    if (open_.size() == 1 || in_map != (c == '}'))
      return fail(line, fmt::format("this {} has no matching opening bracket", c));
    open_.pop_back();
    expected_ = open_.back()->kind == Kind::map ? Expected::key : Expected::value;
    return 1;
  }
  if (expected_ == Expected::key) return fail(line, "a key in quotation marks is expected");
  if (c == '{' || c == '[') {
    if (open_.size() > nesting_max)
      return fail(line, fmt::format("brackets are nested more than {} levels deep", nesting_max));
    add_value(c == '{' ? Kind::map : Kind::list, {}, line);
    open_.push_back(&nodes_.back());
    expected_ = c == '{' ? Expected::key : Expected::value;
    return 1;
  }
  const std::string word = base::lower_case(text.substr(0, text.find_first_of(" \t\r\n,]}#/<")));
  if (word == "null")
    add_value(Kind::null, {}, line);
  else if (word == "true" || word == "false" || consists_of(word, "0123456789+-.e"))
    add_value(Kind::literal, word, line);
  else
    return fail(line, "a value is not a number, a boolean or a string in quotation marks");
  return word.size();
}

std::size_t KeaParser::read_include(std::string_view text, std::uint32_t line) {
  const std::size_t end = text.find("?>", 2);
  const auto parts = base::split_list(text.substr(2, std::min(end, record_bytes_max) - 2), "\"");
  if (end > record_bytes_max || parts.size() != 2 || parts[0] != "include")
    return fail(line, "an include must be written as <?include \"file\"?>");
  bool is_read = false;
  includes_.read_file(std::string(parts[1]), line, [this, &is_read](std::string_view included) {
    is_read = true;
    read_file(included);
  });
  if (!is_read && expected_ == Expected::value) add_value(KeaNode::Kind::null, {}, line);
  return end + 2;
}

std::size_t KeaParser::read_string(std::string_view text, std::uint32_t line) {
  std::size_t end = 1;
  while (end < text.size() && text[end] != '"' && text[end] != '\n')
    end += text[end] == '\\' ? 2 : 1;
  if (end >= text.size() || text[end] != '"')
    return fail(line, "a string has no closing quotation mark");
  std::string value(text.substr(1, end - 1));
  if (value.contains('\\')) {
    boost::system::error_code ec;
    // Kea escapes each byte of an accented letter, whereas other programs escape the letter.
    const std::string_view written = text.substr(0, end + 1);
    const std::string bytes = with_kea_bytes(written);
    const boost::json::value parsed =
        boost::json::parse(base::is_utf8(bytes) ? std::string_view(bytes) : written, ec);
    if (ec) return fail(line, "a string has an invalid escape sequence");
    value = transfer::text_of(parsed);
  }
  if (expected_ == Expected::key) {
    key_ = std::move(value);
    expected_ = Expected::colon;
  } else {
    add_value(KeaNode::Kind::string, std::move(value), line);
  }
  return end + 1;
}

std::size_t KeaParser::fail(std::uint32_t line, std::string_view problem) {
  findings_.stop(line, fmt::format("invalid Kea configuration: {}", problem));
  return 0;
}

void KeaParser::add_value(KeaNode::Kind kind, std::string text, std::uint32_t line) {
  if (nodes_.size() > kea_values_max)
    findings_.stop(line, fmt::format("the configuration has more than {} values: split the file",
                                     kea_values_max));
  nodes_.push_back({kind, line, source_, std::exchange(key_, {}), std::move(text)});
  open_.back()->children.push_back(&nodes_.back());
  if (open_.back()->kind == KeaNode::Kind::map) expected_ = Expected::key;
}

}  // namespace transfer::dhcp
