#include "cli/common/canvas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/timestamp.hpp"

namespace cli {
namespace {

// The codes of ECMA-48 for each Tone.
constexpr std::array<std::string_view, 7> tone_codes = {"", "1", "2", "32", "33", "31", "34"};

bool starts_character(char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }

// `text` follows an opening quote. The binary may have a path, or follow sudo.
bool is_quoted_command(std::string_view text) {
  return text.starts_with("ipam ") || text.substr(0, text.find('\'')).ends_with(" --help");
}

// Returns the end of the consecutive options that begin at `at`, such as "--a 'b c' --d e".
std::size_t end_of_options(std::string_view text, std::size_t at) {
  const auto end_of_word = [text](std::size_t begin) {
    char quote = 0;
    for (; begin < text.size() && (quote != 0 || text[begin] != ' '); ++begin) {
      if (text[begin] == quote)
        quote = 0;
      else if (quote == 0 && text[begin] == '\\')
        ++begin;
      else if (quote == 0 && (text[begin] == '\'' || text[begin] == '`'))
        quote = text[begin];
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

std::vector<std::string_view> words_outside_backticks(std::string_view text) {
  std::vector<std::string_view> words;
  std::size_t start = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (i == start && text.substr(i).starts_with("--")) {
      i = end_of_options(text, i) - 1;
    } else if (text[i] == '`') {
      if (const std::size_t end = text.find('`', i + 1); end != std::string_view::npos) i = end;
    } else if (text.substr(i).starts_with(" '") && is_quoted_command(text.substr(i + 2))) {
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

std::string printable(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    const bool c1 = byte == 0xc2 && i + 1 < text.size() &&
                    static_cast<unsigned char>(text[i + 1]) < 0xa0;  // U+0080 to U+009F
    if (c1) ++i;
    out.push_back(byte < 0x20 || byte == 0x7f || c1 ? '?' : text[i]);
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

std::size_t width_of(std::string_view text) {
  std::size_t width = 0;
  bool is_code = false;
  for (const char c : text) {
    if (is_code || c == '\x1b')
      is_code = c != 'm';
    else if (starts_character(c))
      ++width;
  }
  return width;
}

std::string cut(std::string_view text, std::size_t width) {
  if (width_of(text) <= width) return std::string(text);
  std::size_t characters = 0;
  std::size_t end = 0;
  for (; end < text.size(); ++end)
    if (starts_character(text[end]) && ++characters == width) break;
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
  std::size_t used = width_of(line);
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::size_t needed = width_of(words[i]);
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
  const std::string lines = printable_lines(text, 0);
  std::string_view rest = lines;
  std::string out;
  do {
    const std::string_view line = base::take_until(rest, '\n');
    const std::string painted = paint(line, tone, canvas);
    const auto words = line.starts_with("  ") ? std::vector<std::string_view>{painted}
                                              : words_outside_backticks(painted);
    if (words.empty()) start.erase(start.find_last_not_of(' ') + 1);
    out += fill_lines(std::exchange(start, std::string(indent, ' ')), words, indent, canvas.width);
  } while (!rest.empty());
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
    std::size_t widest = width_of(paragraph);
    std::size_t indent = 0;
    while (!is_command && !paragraph.empty() && continues(text)) {
      const std::string_view line = base::take_until(text, '\n');
      widest = std::max(widest, width_of(line));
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
