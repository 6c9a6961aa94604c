#include "cli/common/canvas.hpp"

#include <fmt/format.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "ipam/model/address.hpp"

namespace cli {
namespace {

// The codes of ECMA-48 for each Tone.
constexpr std::array<std::string_view, 7> tone_codes = {"", "1", "2", "32", "33", "31", "34"};

bool starts_character(char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }

// The C library's wcwidth() would need a locale, which a static binary cannot load.
std::size_t columns_of(char32_t c) {
  if (c < 0xa0) return 1;  // printable() shows a control character as '?'.
  // Unlike utf8proc, terminals give a spacing mark a column, and join the letters of a syllable of
  // Hangul.
  const utf8proc_property_t& is = *utf8proc_get_property(static_cast<utf8proc_int32_t>(c));
  if (is.category == UTF8PROC_CATEGORY_MC) return 1;
  if (is.boundclass == UTF8PROC_BOUNDCLASS_V || is.boundclass == UTF8PROC_BOUNDCLASS_T) return 0;
  return is.charwidth;
}

// These are the characters with Unicode's property Bidi_Control.
bool changes_direction(char32_t c) {
  return c == 0x61c || c == 0x200e || c == 0x200f || (c >= 0x202a && c <= 0x202e) ||
         (c >= 0x2066 && c <= 0x2069);
}

}  // namespace

std::string paint(std::string_view text, Tone tone, const Canvas& canvas) {
  if (!canvas.has_colors || text.empty() || tone == Tone::plain) return std::string(text);
  return fmt::format("\x1b[{}m{}\x1b[0m", tone_codes.at(static_cast<std::size_t>(tone)), text);
}

Tone tone_of_state(std::string_view state) {
  constexpr std::array<std::pair<std::string_view, Tone>, 3> states = {{
      {"active allocated free healthy intact ok up", Tone::good},
      {"deprecated degraded low mismatch quarantined reserved silent stale suspended unknown "
       "vacated",
       Tone::warning},
      {"conflict damaged down failing full unreachable", Tone::bad},
  }};
  const std::string_view first = state.substr(0, state.find_first_of(" ,"));
  for (const auto& [names, tone] : states)
    for (const std::string_view name : base::split(names, " "))
      if (name == first) return tone;
  return Tone::plain;
}

std::string printable(std::string_view text, const Canvas& canvas) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    const bool c1 = byte == 0xc2 && i + 1 < text.size() &&
                    static_cast<unsigned char>(text[i + 1]) < 0xa0;  // U+0080 to U+009F
    if (c1) ++i;
    out.push_back(byte < 0x20 || byte == 0x7f || c1 ? '?' : text[i]);
  }
  if (canvas.width > 0) return with_escaped_directions(out);
  return out;
}

std::string with_escaped_directions(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::string_view before = text;
    if (const char32_t c = base::take_code_point(text); changes_direction(c))
      out += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(c));
    else
      out += before.substr(0, before.size() - text.size());
  }
  return out;
}

std::string printable_lines(std::string_view text, std::size_t indent) {
  std::string out;
  while (!text.empty()) {
    std::string_view line = base::take_until(text, '\n');
    if (line.ends_with('\r')) line.remove_suffix(1);
    out += printable(line);
    if (!text.empty()) out.append("\n").append(indent, ' ');
  }
  return out;
}

std::size_t width_of(std::string_view text, const Canvas& canvas) {
  std::size_t width = 0;
  bool is_code = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::string_view rest = text.substr(i);
    if (is_code || text[i] == '\x1b')
      is_code = text[i] != 'm';
    else if (starts_character(text[i]))
      width += canvas.width == 0 ? 1 : columns_of(base::take_code_point(rest));
  }
  return width;
}

std::string cut(std::string_view text, std::size_t width) {
  if (width_of(text, {width}) <= width) return std::string(text);
  std::size_t end = 0;
  std::size_t used = 0;
  for (std::string_view rest = text; !rest.empty(); end = text.size() - rest.size()) {
    used += columns_of(base::take_code_point(rest));
    if (used >= width) break;
  }
  const std::size_t word = text.substr(0, end).find_last_of(" ,") + 1;
  if (end < text.find_first_of(" ,", word) && is_address_word(text.substr(word))) end = word;
  return std::string(text.substr(0, end)) + "…";
}

bool is_address_word(std::string_view word) {
  word = word.substr(0, word.find_first_of(" ,/-"));
  if (word.ends_with(':') && !word.ends_with("::")) word.remove_suffix(1);
  return static_cast<bool>(ipam::parse_address(word));
}

}  // namespace cli
