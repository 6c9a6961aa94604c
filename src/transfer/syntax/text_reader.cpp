#include "transfer/syntax/text_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/unicode.hpp"
#include "transfer/text/code_pages.hpp"
#include "transfer/text/invisible.hpp"

namespace transfer {

namespace {

// A line up to this size is decoded at once. A longer one, as in a JSON document, is decoded in
// pieces.
constexpr std::size_t piece_bytes_max = 64 * 1024;
constexpr std::size_t word_bytes_max = 60;
constexpr std::string_view fence = "```";

constexpr std::string_view utf32_mark("\xff\xfe\0\0", 4);

bool is_ascii(std::string_view text) {
  return std::none_of(text.begin(), text.end(), [](char c) { return (c & 0x80) != 0; });
}

// Returns the characters around the first invalid UTF-8 byte, so that the user can find the place
// in the file.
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

// Returns whether the line is typical of XML or of a router's configuration, which can contain
// passwords.
bool is_configuration_line(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
  return line.starts_with('<') || line.starts_with('/') || line.starts_with("config ") ||
         line.starts_with("option ") || line.find('=') != std::string_view::npos;
}

std::string not_utf8(std::string_view line, bool may_quote) {
  const std::string_view word = around_wrong_byte(line);
  std::string text = "this is not UTF-8";
  const auto readings = readings_of(word);
  if (!has_only_accents(word))
    return text + ", and its encoding cannot be detected: save the file as UTF-8 (in Excel: CSV "
                  "UTF-8), or specify the encoding (--encoding in the CLI, encoding in the API), "
                  "such as windows-1251 for Cyrillic, windows-1253 for Greek, windows-1255 for "
                  "Hebrew, gbk for Chinese or shift_jis for Japanese";
  for (const PageReading& reading : readings)
    if (may_quote)
      text += fmt::format("{} \"{}\" by {}", &reading == readings.data() ? ", but" : " or",
                          reading.text, reading.page);
  return text + ": save the file as UTF-8 (in Excel: CSV UTF-8), or specify its encoding "
                "(--encoding in the CLI, encoding in the API)";
}

}  // namespace

void TextReader::feed(std::string_view bytes, std::string& text, Findings& findings) {
  if (width_ != Width::unknown) return take_encoded(bytes, text, findings);
  start_ += bytes;
  if (start_.size() >= utf32_mark.size()) begin(text, findings);
}

void TextReader::begin(std::string& text, Findings& findings) {
  const std::string start = std::exchange(start_, {});
  std::string_view bytes = start;
  const bool is_detected = encoding_.name.empty();
  width_ = Width::bytes;
  if (bytes.starts_with(utf32_mark)) {
    encoding_.name = "utf-32le";
    bytes.remove_prefix(utf32_mark.size());
  } else if (bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff")) {
    encoding_ = {};
    width_ = bytes.starts_with('\xff') ? Width::utf16_le : Width::utf16_be;
    bytes.remove_prefix(2);
  } else if (bytes.starts_with(base::byte_order_mark)) {
    encoding_ = {};
    bytes = base::without_byte_order_mark(bytes);
  } else if (is_detected && bytes.size() > 1 && (bytes[0] == '\0') != (bytes[1] == '\0')) {
    width_ = bytes[1] == '\0' ? Width::utf16_le : Width::utf16_be;
  }
  if (!encoding_.name.empty()) decoder_.emplace(encoding_);
  take_encoded(bytes, text, findings);
}

void TextReader::take_encoded(std::string_view bytes, std::string& text, Findings& findings) {
  if (width_ != Width::bytes) return take_utf16(bytes, text, findings);
  if (!decoder_) return take(bytes, text, findings);
  std::string decoded;
  const bool is_valid = decoder_->feed(bytes, decoded);
  take(decoded, text, findings);
  if (!is_valid) stop_at_invalid_byte(findings);
}

void TextReader::stop_at_invalid_byte(Findings& findings) const {
  findings.stop(line_, fmt::format("this line is not valid {}: check the encoding of the file",
                                   encoding_.name));
}

void TextReader::finish(std::string& text, Findings& findings) {
  if (width_ == Width::unknown) begin(text, findings);
  if (decoder_) {
    std::string rest;
    if (!decoder_->finish(rest)) stop_at_invalid_byte(findings);
    take(rest, text, findings);
  }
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
      base::append_utf8(decoded, 0x10000 + ((high_surrogate_ - 0xd800u) << 10) + (unit - 0xdc00u));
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
      base::append_utf8(decoded, unit);
  }
  take(decoded, text, findings);
}

void TextReader::take(std::string_view bytes, std::string& text, Findings& findings) {
  while (!bytes.empty() && !findings.is_over()) {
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
      // Decode everything except the last character, whose remaining bytes may not have arrived
      // yet.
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
  else if (line != "\x1a")  // DOS ends a file with this character.
    append(line, text, findings);
  text += '\n';
  ++line_;
}

void TextReader::append(std::string_view piece, std::string& text, Findings& findings) {
  is_configuration_ = is_configuration_ || is_configuration_line(piece);
  if (is_ascii(piece)) {
    text += piece;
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
  // The piece is not valid UTF-8. This can happen even after conversion with iconv, because iconv
  // accepts code points beyond the Unicode range.
  if (decoder_) return stop_at_invalid_byte(findings);
  const auto readings = readings_of(piece);
  if (utf8_line_ != 0 || readings.size() != 1 || (readings.front().pages & pages_) == 0 ||
      !has_only_accents(piece)) {
    findings.refuse(line_, not_utf8(piece, !is_configuration_));
    text += decode_windows_1252(piece);  // Decoding continues so that later errors are also found.
    return;
  }
  if (page_line_ == 0)
    findings.warn(line_, fmt::format("the file is not UTF-8, so its accented letters were read "
                                     "with a Windows code page, {} in this line. If they are "
                                     "wrong, specify the encoding (--encoding in the CLI, encoding "
                                     "in the API)", readings.front().page));
  page_line_ = line_;
  pages_ &= readings.front().pages;
  text += readings.front().text;
}

base::Result<std::string, std::string> decode_file(std::string_view bytes,
                                                   const Encoding* encoding) {
  TextReader reader(encoding);
  Findings findings(0);
  std::string text;
  reader.feed(bytes, text, findings);
  reader.finish(text, findings);
  if (findings.errors().empty()) return InvisibleFilter().clean(text);
  const ReadError& error = findings.errors().front();
  return base::fail(fmt::format("line {}: {}", error.position, error.text));
}

}  // namespace transfer
