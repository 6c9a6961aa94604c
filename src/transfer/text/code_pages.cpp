#include "transfer/text/code_pages.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/unicode.hpp"

namespace transfer {

namespace {

constexpr char16_t unknown = 0xfffd;

struct CodePage {
  std::string_view name;
  // The characters for the bytes 0x80 to 0xff.
  std::u16string_view upper_half;
};

constexpr std::array<CodePage, 3> pages = {{
    {"windows-1252",
     u"€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffdŽ\ufffd"
     u"\ufffd‘’“”•–—˜™š›œ\ufffdžŸ"
     u"\u00a0¡¢£¤¥¦§¨©ª«¬\u00ad®¯"
     u"°±²³´µ¶·¸¹º»¼½¾¿"
     u"ÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏ"
     u"ÐÑÒÓÔÕÖ×ØÙÚÛÜÝÞß"
     u"àáâãäåæçèéêëìíîï"
     u"ðñòóôõö÷øùúûüýþÿ"},
    {"windows-1250",
     u"€\ufffd‚\ufffd„…†‡\ufffd‰Š‹ŚŤŽŹ"
     u"\ufffd‘’“”•–—\ufffd™š›śťžź"
     u"\u00a0ˇ˘Ł¤Ą¦§¨©Ş«¬\u00ad®Ż"
     u"°±˛ł´µ¶·¸ąş»Ľ˝ľż"
     u"ŔÁÂĂÄĹĆÇČÉĘËĚÍÎĎ"
     u"ĐŃŇÓÔŐÖ×ŘŮÚŰÜÝŢß"
     u"ŕáâăäĺćçčéęëěíîď"
     u"đńňóôőö÷řůúűüýţ˙"},
    {"windows-1251",
     u"ЂЃ‚ѓ„…†‡€‰Љ‹ЊЌЋЏ"
     u"ђ‘’“”•–—\ufffd™љ›њќћџ"
     u"\u00a0ЎўЈ¤Ґ¦§Ё©Є«¬\u00ad®Ї"
     u"°±Ііґµ¶·ё№є»јЅѕї"
     u"АБВГДЕЖЗИЙКЛМНОП"
     u"РСТУФХЦЧШЩЪЫЬЭЮЯ"
     u"абвгдежзийклмноп"
     u"рстуфхцчшщъыьэюя"},
}};

bool is_ascii_letter(char16_t c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
bool is_latin(char16_t c) {
  // The florin sign does not count as a letter, because Japanese text that is decoded with a Latin
  // code page has it in every second position.
  constexpr char16_t florin = 0x192;
  return is_ascii_letter(c) ||
         (c >= 0xc0 && c < 0x250 && c != 0xd7 && c != 0xf7 && c != florin);
}
bool is_cyrillic(char16_t c) { return c >= 0x400 && c < 0x530; }
bool is_letter(char16_t c) { return is_latin(c) || is_cyrillic(c); }

bool is_capital(char16_t c) {
  if (c < 0x80) return c >= 'A' && c <= 'Z';
  if (c < 0x100) return c < 0xdf;
  if (is_cyrillic(c)) return c < 0x430;
  const bool is_odd_pair = (c >= 0x139 && c <= 0x148) || (c >= 0x179 && c <= 0x17e);
  return c == 0x178 || (c % 2 == 1) == is_odd_pair;
}

bool is_among(char16_t c, std::u16string_view signs) {
  return signs.find(c) != std::u16string_view::npos;
}

// Returns whether the decoded text is plausible. A wrong code page gives letters of two scripts in
// one word, capitals after small letters, and symbols in unusual places.
bool is_likely(std::u16string_view text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char16_t c = text[i];
    if (c == unknown) return false;
    const char16_t before = i > 0 ? text[i - 1] : u' ';
    const char16_t after = i + 1 < text.size() ? text[i + 1] : u' ';
    if (is_letter(c)) {
      const bool is_odd = is_latin(c) != is_latin(before) ||
                          (c >= 0x80 && is_capital(c) && !is_capital(before));
      if (is_letter(before) && is_odd) return false;
    } else if (c > 0xa0 || (c >= 0x80 && c < 0xa0)) {
      const bool begins = is_letter(after), ends = is_letter(before);
      if (begins && ends && !is_among(c, u"’·\u00ad")) return false;
      if (begins && !ends && !is_among(c, u"‘“„‚«»‹›¿¡–—•…")) return false;
      if (ends && !begins && !is_among(c, u"’”“‘«»‹›…–—™®²³°ºª")) return false;
    }
  }
  return true;
}

std::u16string decoded(const CodePage& page, std::string_view bytes) {
  std::u16string text;
  text.reserve(bytes.size());
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    text += byte < 0x80 ? static_cast<char16_t>(byte) : page.upper_half[byte - 0x80];
  }
  return text;
}

std::string in_utf8(const CodePage& page, std::string_view bytes) {
  std::string text;
  for (const char16_t c : decoded(page, bytes)) base::append_utf8(text, c);
  return text;
}

}  // namespace

std::string decode_windows_1252(std::string_view bytes) { return in_utf8(pages.front(), bytes); }

bool has_only_accents(std::string_view bytes) {
  // The longest plausible run of accented letters, as in the Czech "příští".
  constexpr std::size_t accents_in_a_row_max = 3;
  const auto is_letter_at = [bytes](std::size_t at) {
    return at < bytes.size() && is_ascii_letter(static_cast<unsigned char>(bytes[at]));
  };
  for (std::size_t begin = 0; begin < bytes.size();) {
    std::size_t end = begin;
    while (end < bytes.size() && (bytes[end] & 0x80) != 0) ++end;
    const bool is_in_word = (begin > 0 && is_letter_at(begin - 1)) || is_letter_at(end);
    if (end - begin > (is_in_word ? accents_in_a_row_max : 1)) return false;
    begin = end + 1;
  }
  return true;
}

std::vector<PageReading> readings_of(std::string_view bytes) {
  std::vector<PageReading> readings;
  for (std::size_t i = 0; i < pages.size(); ++i) {
    if (!is_likely(decoded(pages[i], bytes))) continue;
    std::string text = in_utf8(pages[i], bytes);
    auto known = std::ranges::find(readings, text, &PageReading::text);
    if (known == readings.end()) known = readings.insert(known, {pages[i].name, std::move(text)});
    known->pages |= static_cast<std::uint8_t>(1u << i);
  }
  return readings;
}

}  // namespace transfer
