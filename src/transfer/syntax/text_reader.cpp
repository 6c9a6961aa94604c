#include "transfer/syntax/text_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/unicode.hpp"
#include "transfer/text/invisible.hpp"

namespace transfer {

namespace {

// A line up to this size is decoded at once. A longer one, as in a JSON document, is decoded in
// pieces.
constexpr std::size_t piece_bytes_max = 64 * 1024;
constexpr std::string_view fence = "```";

// The mark of UTF-32 comes first, because it begins with that of UTF-16.
constexpr std::size_t mark_bytes_max = 4;
constexpr auto byte_order_marks = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{{"\xff\xfe\0\0", mark_bytes_max}, "utf-32le"},
     {"\xff\xfe", "utf-16le"},
     {"\xfe\xff", "utf-16be"},
     {base::byte_order_mark, "utf-8"}});

// The encoding that has just failed is left out.
std::string encoding_examples(std::string_view failed) {
  constexpr auto examples = std::to_array<std::pair<std::string_view, std::string_view>>(
      {{"windows-1252", " for Western European languages"},
       {"cp850", " for the output of a Windows console"},
       {"windows-1251", " for Cyrillic"},
       {"gbk", " for Chinese"},
       {"utf-16le", ""}});
  std::string text;
  for (const auto& [name, use] : examples) {
    const bool is_alias = failed.starts_with("cp") && name.ends_with(failed.substr(2));
    if (name != failed && !is_alias)
      text += fmt::format("{}{}{}", text.empty() ? "" : ", ", name, use);
  }
  return text.insert(text.rfind(", ") + 2, "or ");
}

}  // namespace

void TextReader::feed(std::string_view bytes, std::string& text, Findings& findings) {
  if (has_begun_) return take_encoded(bytes, text, findings);
  start_ += bytes;
  if (start_.size() >= mark_bytes_max) begin(text, findings);
}

void TextReader::begin(std::string& text, Findings& findings) {
  has_begun_ = true;
  std::string_view bytes = start_;
  for (const auto& [mark, name] : byte_order_marks) {
    if (!bytes.starts_with(mark)) continue;
    bytes.remove_prefix(mark.size());
    encoding_.name = name;
    has_mark_ = true;
    break;
  }
  if (!encoding_.name.empty() && encoding_.name != "utf-8") decoder_.emplace(encoding_);
  if (decoder_ && !has_mark_) as_utf8_.emplace(Encoding{"utf-8"});
  take_encoded(bytes, text, findings);
  start_ = {};
}

void TextReader::take_encoded(std::string_view bytes, std::string& text, Findings& findings) {
  if (!decoder_) return take(bytes, text, findings);
  check_for_utf8(bytes);
  if (!has_invalid_byte_) {
    std::string decoded;
    has_invalid_byte_ = !decoder_->feed(bytes, decoded);
    take(decoded, text, findings);
  }
  // If the whole file turns out to be UTF-8, finish() gives better advice.
  if (has_invalid_byte_ && !as_utf8_) stop_at_invalid_byte(findings);
}

void TextReader::check_for_utf8(std::string_view bytes) {
  if (!as_utf8_) return;
  // UTF-16 can pass as UTF-8 with NUL bytes.
  std::string text;
  if (bytes.contains('\0') || !as_utf8_->feed(bytes, text)) return as_utf8_.reset();
  if (utf8_line_ > 0) return;
  for (const char c : text) {
    if ((c & 0x80) != 0) {
      utf8_line_ = ascii_line_;
      return;
    }
    if (c == '\r' || (c == '\n' && last_ascii_ != '\r')) ++ascii_line_;
    last_ascii_ = c;
  }
}

void TextReader::stop_at_invalid_byte(Findings& findings) const {
  const std::string name = encoding_.name.empty() ? "UTF-8" : encoding_.name;
  if (has_mark_)
    return findings.stop(line_, fmt::format("this line is not valid {}, which the file's byte "
                                            "order mark names: correct the line, and save the file "
                                            "again", name));
  const std::string mixed =
      utf8_line_ == 0 || decoder_
          ? ":"
          : fmt::format(", but line {} is: if the file mixes encodings, correct this line. "
                        "Otherwise,", utf8_line_);
  findings.stop(line_,
                fmt::format("this line is not {} text{} save the file as UTF-8 (in Excel: CSV "
                            "UTF-8), or specify its encoding (--encoding in the CLI, encoding in "
                            "the API), such as {}", name, mixed, encoding_examples(name)),
                "WRONG_ENCODING");
}

void TextReader::finish(std::string& text, Findings& findings) {
  if (!has_begun_) begin(text, findings);
  if (std::string rest; as_utf8_ && utf8_line_ > 0 && as_utf8_->finish(rest))
    return findings.stop(utf8_line_,
                         fmt::format("the file is valid UTF-8, so {0} would garble this line: "
                                     "remove the encoding (--encoding in the CLI, encoding in the "
                                     "API). If the file is {0} nevertheless, save it as UTF-8",
                                     encoding_.name),
                         "WRONG_ENCODING");
  if (decoder_ && !findings.is_over()) {
    std::string rest;
    if (has_invalid_byte_ || !decoder_->finish(rest)) stop_at_invalid_byte(findings);
    take(rest, text, findings);
  }
  if (unfinished_.empty()) return;
  const std::string last = std::exchange(unfinished_, {});
  end_line(last, text, findings);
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
      append(std::string_view(unfinished_).substr(0, cut), false, text, findings);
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
  const bool is_fence = line.starts_with(fence) && (is_first || (is_fenced_ && line == fence));
  if (is_fence)
    is_fenced_ = true;
  else if (line != "\x1a")  // DOS ends a file with this character.
    append(line, true, text, findings);
  if (is_first) is_empty_ = false;
  text += '\n';
  ++line_;
}

void TextReader::append(std::string_view piece, bool ends_line, std::string& text,
                        Findings& findings) {
  if (is_empty_ && encoding_.name.empty()) {
    // Without a byte order mark, UTF-16 can pass as UTF-8 with NUL bytes. In a later line, they are
    // damage, which the format's reader judges.
    if (piece.contains('\0')) return stop_at_invalid_byte(findings);
    if (!declared_) declared_ = declared_encoding(piece);
  }
  if (declared_ && !declared_decoder_ && utf8_line_ == 0 && !base::is_utf8(piece)) {
    encoding_ = *declared_;
    declared_decoder_.emplace(encoding_);
  }
  if (declared_decoder_) {
    std::string decoded;
    if (!declared_decoder_->feed(piece, decoded) ||
        (ends_line && !declared_decoder_->finish(decoded)) || !base::is_utf8(decoded))
      return stop_at_invalid_byte(findings);
    text += decoded;
    return;
  }
  // The output of iconv is checked too, because iconv accepts code points beyond the Unicode range.
  if (!base::is_utf8(piece)) return stop_at_invalid_byte(findings);
  if (!decoder_ && utf8_line_ == 0 && std::ranges::any_of(piece, [](char c) { return c & 0x80; }))
    utf8_line_ = line_;
  text += piece;
}

std::string decode_included_file(std::string_view path, std::string_view bytes,
                                 const Encoding* encoding, Findings& findings) {
  const std::string outer = findings.source();
  findings.set_source(std::string(path));
  TextReader reader(encoding);
  std::string text;
  reader.feed(bytes, text, findings);
  reader.finish(text, findings);
  findings.set_source(outer);
  return InvisibleFilter().clean(text);
}

}  // namespace transfer
