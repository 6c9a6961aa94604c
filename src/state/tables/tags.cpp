#include "state/tables/tags.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace state {
namespace {

constexpr std::string_view hex_digits = "0123456789abcdef";

bool is_control(char c) { return static_cast<unsigned char>(c) < 0x20; }

void append_string(std::string& out, std::string_view text) {
  out += '"';
  for (const char c : text) {
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (is_control(c)) {
      out += "\\u00";
      out += hex_digits[static_cast<unsigned char>(c) >> 4];
      out += hex_digits[static_cast<unsigned char>(c) & 15];
    } else {
      out += c;
    }
  }
  out += '"';
}

bool take(std::string_view& in, char c) {
  if (in.empty() || in.front() != c) return false;
  in.remove_prefix(1);
  return true;
}

// Behind a backslash.
bool take_escape(std::string_view& in, std::string& out) {
  if (in.empty()) return false;
  const char c = in.front();
  in.remove_prefix(1);
  if (c == '"' || c == '\\') {
    out += c;
    return true;
  }
  if (c != 'u' || in.size() < 4 || in.substr(0, 2) != "00") return false;
  const std::size_t high = hex_digits.find(in[2]), low = hex_digits.find(in[3]);
  if (high > 1 || low == std::string_view::npos) return false;
  out += static_cast<char>(high * 16 + low);
  in.remove_prefix(4);
  return true;
}

bool take_string(std::string_view& in, std::string& out) {
  if (!take(in, '"')) return false;
  do {
    const auto is_special = [](char c) { return c == '"' || c == '\\' || is_control(c); };
    const std::string_view plain(in.begin(), std::find_if(in.begin(), in.end(), is_special));
    out += plain;
    in.remove_prefix(plain.size());
    if (take(in, '"')) return true;
  } while (take(in, '\\') && take_escape(in, out));
  return false;
}

bool take_map(std::string_view& in, std::map<std::string, std::string>& texts) {
  if (!take(in, '{')) return false;
  if (take(in, '}')) return true;
  do {
    std::string key, value;
    if (!take_string(in, key) || !take(in, ':') || !take_string(in, value)) return false;
    if (!texts.emplace(std::move(key), std::move(value)).second) return false;
  } while (take(in, ','));
  return take(in, '}');
}

}  // namespace

std::string to_json(const std::vector<std::string>& tags) {
  if (tags.empty()) return "[]";
  std::string out = "[";
  for (const std::string& tag : tags) {
    if (out.size() > 1) out += ',';
    append_string(out, tag);
  }
  out += ']';
  return out;
}

std::optional<std::vector<std::string>> tags_from_json(std::string_view text) {
  std::vector<std::string> tags;
  if (!take(text, '[')) return std::nullopt;
  if (text == "]") return tags;
  do {
    if (!take_string(text, tags.emplace_back())) return std::nullopt;
  } while (take(text, ','));
  if (text != "]") return std::nullopt;
  return tags;
}

std::string map_to_json(const std::map<std::string, std::string>& texts) {
  std::string out = "{";
  for (const auto& [key, value] : texts) {
    if (out.size() > 1) out += ',';
    append_string(out, key);
    out += ':';
    append_string(out, value);
  }
  out += '}';
  return out;
}

std::optional<std::int64_t> Extended::time(const std::string& name) const {
  const auto found = fields.find(name);
  if (found == fields.end()) return 0;
  return base::parse_integer<std::int64_t>(found->second);
}

std::optional<std::string> ExtendedWriter::json(
    const std::map<std::string, std::string>& metadata) const {
  if (!fields_.empty()) return "[" + map_to_json(metadata) + "," + map_to_json(fields_) + "]";
  if (!metadata.empty()) return map_to_json(metadata);
  return std::nullopt;
}

std::optional<Extended> extended_from_json(std::string_view text) {
  Extended value;
  if (!take(text, '[')) {
    if (!take_map(text, value.metadata) || !text.empty()) return std::nullopt;
    return value;
  }
  if (!take_map(text, value.metadata) || !take(text, ',') || !take_map(text, value.fields) ||
      value.fields.empty() || text != "]")
    return std::nullopt;
  return value;
}

}  // namespace state
