#include "cli/common/wrapping.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace cli {
namespace {

// Returns the position of the mark that closes the one at `at`, or `at` if there is none.
std::size_t closing_mark(std::string_view text, std::size_t at) {
  for (std::size_t end = at + 1; end < text.size(); ++end) {
    if (text[end] == text[at]) return end;
    if (text[at] == '"' && text[end] == '\\') ++end;
  }
  return at;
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

// Backticks and single quotes enclose one word, and a series of options is one too. This does not
// apply to entered text, which has double quotes in a message.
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
    } else if (is_ours && (text[i] == '`' || (text[i] == '\'' && i == start))) {
      i = closing_mark(text, i);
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

}  // namespace cli
