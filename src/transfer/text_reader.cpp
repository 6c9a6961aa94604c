#include "transfer/text_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"

namespace transfer {

namespace {

// A line is decoded whole up to here, and a longer one, as of a JSON document, in pieces.
constexpr std::size_t piece_bytes_max = 64 * 1024;
constexpr std::size_t word_bytes_max = 60;
constexpr std::string_view fence = "```";

// What is no text, by its first bytes, and what to do with it.
constexpr std::pair<std::string_view, std::string_view> other_files[] = {
    {"\xd0\xcf\x11", "this is an Excel workbook: open it, and save each sheet as CSV UTF-8"},
    {"PK\x03", "this is a workbook, or another archive: open it, and save each sheet as CSV UTF-8"},
    {"\x1f\x8b\x08", "this file is compressed with gzip: unpack it first, for example with gunzip"},
};

bool is_ascii(std::string_view text) {
  return std::none_of(text.begin(), text.end(), [](char c) { return (c & 0x80) != 0; });
}

// The letters around the first byte that is no UTF-8: what a person needs to see.
std::string_view around_wrong_byte(std::string_view line) {
  std::size_t at = 0;
  while (at < line.size()) {
    const std::size_t bytes = base::utf8_sequence_bytes(line.substr(at));
    if (bytes == 0) break;
    at += bytes;
  }
  const auto is_end = [](char c) { return c == ' ' || c == ',' || c == ';' || c == '"'; };
  std::size_t first = at, last = at;
  while (first > 0 && at - first < word_bytes_max && !is_end(line[first - 1])) --first;
  while (last < line.size() && last - at < word_bytes_max && !is_end(line[last])) ++last;
  return line.substr(first, last - first);
}

std::string not_utf8(std::string_view line) {
  const std::string_view word = around_wrong_byte(line);
  std::string text = "this is not UTF-8";
  const auto readings = readings_of(word);
  for (const PageReading& reading : readings)
    text += fmt::format("{} \"{}\" by {}", &reading == readings.data() ? ", but" : " or",
                        reading.text, reading.page);
  return text + ": save the file as UTF-8 (in Excel: CSV UTF-8), or specify its encoding "
                "(--encoding in the CLI, encoding in the API)";
}

}  // namespace

void TextReader::feed(std::string_view bytes, std::string& text, Findings& findings) {
  if (width_ == Width::unknown) {
    start_ += bytes;
    if (start_.size() < base::byte_order_mark.size()) return;
    bytes = start_;
    for (const auto& [mark, what] : other_files)
      if (bytes.starts_with(mark)) {
        start_.clear();
        return findings.stop(0, std::string(what));
      }
    if (bytes.starts_with("\xff\xfe")) {
      width_ = Width::utf16_le;
      bytes.remove_prefix(2);
    } else if (bytes.starts_with("\xfe\xff")) {
      width_ = Width::utf16_be;
      bytes.remove_prefix(2);
    } else if (bytes[0] != '\0' && bytes[1] == '\0') {
      width_ = Width::utf16_le;
    } else if (bytes[0] == '\0' && bytes[1] != '\0') {
      width_ = Width::utf16_be;
    } else {
      width_ = Width::bytes;
      bytes = base::without_byte_order_mark(bytes);
    }
  }
  if (width_ == Width::bytes)
    take(bytes, text, findings);
  else
    take_utf16(bytes, text, findings);
  start_.clear();
}

void TextReader::finish(std::string& text, Findings& findings) {
  const bool is_mark = start_ == "\xff\xfe" || start_ == "\xfe\xff";
  if (width_ == Width::unknown && !is_mark) take(start_, text, findings);
  if (!odd_.empty() || high_surrogate_ != 0)
    findings.refuse(line_, "the file ends in the middle of a UTF-16 character; check whether it is "
                           "truncated");
  if (unfinished_.empty()) return;
  const std::string last = std::exchange(unfinished_, {});
  end_line(last, text, findings);
}

void TextReader::take_utf16(std::string_view bytes, std::string& text, Findings& findings) {
  std::string decoded;
  for (const char byte : bytes) {
    odd_ += byte;
    if (odd_.size() < 2) continue;
    const bool is_little = width_ == Width::utf16_le;
    const auto low = static_cast<unsigned char>(odd_[is_little ? 0 : 1]);
    const auto high = static_cast<unsigned char>(odd_[is_little ? 1 : 0]);
    odd_.clear();
    const auto unit = static_cast<char16_t>(high << 8 | low);
    const bool is_low_half = unit >= 0xdc00 && unit < 0xe000;
    if (high_surrogate_ != 0 && is_low_half) {
      append_utf8(decoded, 0x10000 + ((high_surrogate_ - 0xd800u) << 10) + (unit - 0xdc00u));
      high_surrogate_ = 0;
      continue;
    }
    if (high_surrogate_ != 0 || is_low_half) {
      high_surrogate_ = 0;
      return findings.stop(line_, "the file is not valid UTF-16");
    }
    if (unit >= 0xd800 && unit < 0xdc00)
      high_surrogate_ = unit;
    else
      append_utf8(decoded, unit);
  }
  take(decoded, text, findings);
}

void TextReader::take(std::string_view bytes, std::string& text, Findings& findings) {
  while (!bytes.empty()) {
    if (std::exchange(after_return_, false) && bytes.front() == '\n') {
      bytes.remove_prefix(1);
      continue;
    }
    const std::size_t room = piece_bytes_max - unfinished_.size();
    const std::string_view window = bytes.substr(0, room);
    const std::size_t feed = window.find('\n');
    const std::size_t end = std::min(feed, window.substr(0, feed).find('\r'));
    if (end == std::string_view::npos) {
      unfinished_ += bytes.substr(0, room);
      bytes.remove_prefix(std::min(room, bytes.size()));
      if (unfinished_.size() < piece_bytes_max) return;
      // Cut before the last letter, of which a part may be still to come.
      std::size_t cut = unfinished_.size() - 1;
      while (cut > piece_bytes_max - 4 && (unfinished_[cut] & 0xc0) == 0x80) --cut;
      append(std::string_view(unfinished_).substr(0, cut), text, findings);
      unfinished_.erase(0, cut);
      continue;
    }
    after_return_ = bytes[end] == '\r';
    if (unfinished_.empty()) {
      end_line(bytes.substr(0, end), text, findings);
    } else {
      unfinished_ += bytes.substr(0, end);
      const std::string line = std::exchange(unfinished_, {});
      end_line(line, text, findings);
    }
    bytes.remove_prefix(end + 1);
  }
}

void TextReader::end_line(std::string_view line, std::string& text, Findings& findings) {
  const bool is_first = is_empty_ && line.find_first_not_of(" \t") != std::string_view::npos;
  if (is_first) is_empty_ = false;
  const bool is_fence = line.starts_with(fence) && (is_first || (is_fenced_ && line == fence));
  if (is_fence)
    is_fenced_ = true;
  else
    append(line, text, findings);
  text += '\n';
  ++line_;
}

void TextReader::append(std::string_view piece, std::string& text, Findings& findings) {
  if (is_ascii(piece)) {
    text += piece;
    return;
  }
  if (page_ != nullptr) {
    text += decode(*page_, piece);
    return;
  }
  if (base::is_utf8(piece)) {
    if (page_line_ != 0)
      findings.refuse(line_, fmt::format("this line is UTF-8, but line {} is not: the file mixes "
                                         "two encodings; save all of it as UTF-8",
                                         page_line_));
    utf8_line_ = line_;
    text += piece;
    return;
  }
  const auto readings = readings_of(piece);
  if (utf8_line_ != 0 || readings.size() != 1) {
    findings.refuse(line_, not_utf8(piece));
    text += decode(*find_code_page("windows-1252"), piece);  // so that more errors are found
    return;
  }
  page_line_ = line_;
  text += readings.front().text;
}

}  // namespace transfer
