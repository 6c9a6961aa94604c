#include "cli/common/canvas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "cli/common/character_width.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/timestamp.hpp"

namespace cli {
namespace {

// The codes of ECMA-48 for each Tone.
constexpr std::array<std::string_view, 7> tone_codes = {"", "1", "2", "32", "33", "31", "34"};

bool starts_character(char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }

// These are the characters with Unicode's property Bidi_Control.
bool changes_direction(char32_t c) {
  return c == 0x61c || c == 0x200e || c == 0x200f || (c >= 0x202a && c <= 0x202e) ||
         (c >= 0x2066 && c <= 0x2069);
}

// Returns the position of the mark that closes the one at `at`, or `at` if there is none.
std::size_t closing_mark(std::string_view text, std::size_t at) {
  for (std::size_t end = at + 1; end < text.size(); ++end) {
    if (text[end] == text[at]) return end;
    if (text[at] == '"' && text[end] == '\\') ++end;
  }
  return at;
}

// `text` follows an opening quote. The binary may have a path, or follow sudo.
bool is_quoted_command(std::string_view text) {
  return text.starts_with("ipam ") || text.substr(0, text.find('\'')).ends_with(" --help");
}

// Returns the end of the consecutive options that begin at `at`, such as "--a 'b c' --d e".
std::size_t end_of_options(std::string_view text, std::size_t at) {
  const auto end_of_word = [text](std::size_t begin) {
    for (; begin < text.size() && text[begin] != ' '; ++begin) {
      if (text[begin] == '\\')
        ++begin;
      else if (text[begin] == '\'' || text[begin] == '`')
        begin = closing_mark(text, begin);
    }
    return std::min(begin, text.size());
  };
  std::size_t end = end_of_word(at);
  while (end < text.size()) {
    if (!text.substr(end).starts_with(" --")) end = end_of_word(end + 1);
    if (!text.substr(end).starts_with(" --")) break;
    end = end_of_word(end + 1);
  }
  return end;
}

// A command or a series of options counts as one word, unless a user has entered it. In a message,
// entered text has double quotes.
std::vector<std::string_view> words_to_wrap(std::string_view text, bool is_entered) {
  std::vector<std::string_view> words;
  std::size_t start = 0;
  std::size_t entered_end = is_entered ? text.size() : 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_ours = i >= entered_end;
    if (is_ours && text[i] == '"') {
      entered_end = closing_mark(text, i) + 1;
    } else if (is_ours && i == start && text.substr(i).starts_with("--")) {
      i = end_of_options(text, i) - 1;
    } else if (is_ours && text[i] == '`') {
      i = closing_mark(text, i);
    } else if (is_ours && text.substr(i).starts_with(" '") &&
               is_quoted_command(text.substr(i + 2))) {
      if (i > start) words.push_back(text.substr(start, i - start));
      start = i + 1;
      i = std::min(text.find('\'', i + 2), text.size());
    } else if (text[i] == ' ' && i > start && text[i - 1] != ' ') {
      words.push_back(text.substr(start, i - start));
      start = i + 1;
    }
  }
  if (start < text.size()) words.push_back(text.substr(start));
  return words;
}

std::string wrap_lines(std::string start, std::string_view text, std::size_t indent,
                       const Canvas& canvas, Tone tone, bool is_entered) {
  const std::string lines = printable_lines(text, 0);
  std::string_view rest = lines;
  std::string out;
  do {
    const std::string line = printable(base::take_until(rest, '\n'), canvas);
    const std::string painted = paint(line, tone, canvas);
    const auto words = !is_entered && line.starts_with("  ")
                           ? std::vector<std::string_view>{painted}
                           : words_to_wrap(painted, is_entered);
    if (words.empty()) start.erase(start.find_last_not_of(' ') + 1);
    out += fill_lines(std::exchange(start, std::string(indent, ' ')), words, indent, canvas.width);
  } while (!rest.empty());
  return out;
}

}  // namespace

std::string paint(std::string_view text, Tone tone, const Canvas& canvas) {
  if (!canvas.has_colors || text.empty() || tone == Tone::plain) return std::string(text);
  return fmt::format("\x1b[{}m{}\x1b[0m", tone_codes.at(static_cast<std::size_t>(tone)), text);
}

Tone tone_of_state(std::string_view state) {
  constexpr std::array<std::pair<std::string_view, Tone>, 3> states = {{
      {"active allocated free healthy intact ok up", Tone::good},
      {"deprecated degraded low mismatch quarantined reserved silent stale suspended unknown",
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

std::string fill_lines(std::string line, const std::vector<std::string_view>& words,
                       std::size_t indent, std::size_t width, std::string_view continuation) {
  std::string text;
  std::size_t used = width_of(line, {width});
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::size_t needed = width_of(words[i], {width});
    const std::size_t end = i + 1 < words.size() ? continuation.size() : 0;
    if (i > 0 && width > 0 && used + 1 + needed + end > width) {
      text += fmt::format("{}{}\n", line, continuation);
      line.assign(indent, ' ');
      used = indent;
    } else if (i > 0) {
      line += ' ';
      ++used;
    }
    line += words[i];
    used += needed;
  }
  return text + line + '\n';
}

std::string wrapped(std::string start, std::string_view text, std::size_t indent,
                    const Canvas& canvas, Tone tone) {
  return wrap_lines(std::move(start), text, indent, canvas, tone, false);
}

std::string wrapped_value(std::string start, std::string_view text, std::size_t indent,
                          const Canvas& canvas, Tone tone) {
  return wrap_lines(std::move(start), text, indent, canvas, tone, true);
}

std::string wrapped_report(std::string_view lines, const Canvas& canvas) {
  if (canvas.width == 0) return std::string(lines);
  std::string out;
  while (!lines.empty()) out += wrapped("", base::take_until(lines, '\n'), 2, canvas);
  return out;
}

std::string reflowed(std::string_view text, const Canvas& canvas) {
  constexpr std::string_view deep_indent = "   ";  // A command has only two spaces.
  const auto continues = [&deep_indent](std::string_view rest) {
    return rest.starts_with(deep_indent) || (!rest.empty() && rest[0] >= 'a' && rest[0] <= 'z');
  };
  std::string out;
  while (!text.empty()) {
    const std::string_view before = text;
    std::string paragraph(base::take_until(text, '\n'));
    const bool is_command = paragraph.starts_with("  ");
    std::size_t widest = width_of(paragraph, canvas);
    std::size_t indent = 0;
    while (!is_command && !paragraph.empty() && continues(text)) {
      const std::string_view line = base::take_until(text, '\n');
      widest = std::max(widest, width_of(line, canvas));
      indent = std::min(line.find_first_not_of(' '), line.size());
      paragraph.append(" ").append(line.substr(indent));
    }
    if (is_command || canvas.width == 0 || widest <= canvas.width)
      out += before.substr(0, before.size() - text.size());
    else
      out += wrapped("", paragraph, indent, canvas);
  }
  return out;
}

std::string shown_time(std::string_view time, TimeDetail detail) {
  constexpr std::size_t date_size = 10;
  if (!time.ends_with('Z') || !ipam::parse_rfc3339(time)) return std::string(time);
  if (detail == TimeDetail::day) return std::string(time.substr(0, date_size));
  return fmt::format("{} {} UTC", time.substr(0, date_size),
                     time.substr(date_size + 1, detail == TimeDetail::minute ? 5 : 8));
}

std::string aligned_time(std::string time) {
  if (time.ends_with('Z') && time.find('.') == std::string::npos)
    time.insert(time.size() - 1, ".000");
  return time;
}

}  // namespace cli
