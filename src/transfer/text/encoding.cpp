#include "transfer/text/encoding.hpp"

#include <iconv.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <utility>

#include "base/ascii.hpp"

namespace transfer {
namespace {

constexpr std::size_t encoding_name_bytes_max = 64;
// The size of the output buffer for one call of iconv.
constexpr std::size_t converted_bytes = 4096;

constexpr auto windows_supersets = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"iso-8859-1", "windows-1252"}, {"latin1", "windows-1252"}, {"latin-1", "windows-1252"},
    {"shift_jis", "cp932"}, {"shift-jis", "cp932"}, {"sjis", "cp932"}, {"gb2312", "gbk"},
    {"euc-kr", "cp949"}, {"ks_c_5601-1987", "cp949"}, {"macroman", "macintosh"}});

}  // namespace

std::optional<Encoding> find_encoding(std::string_view name) {
  Encoding encoding{base::lower_case(name)};
  // Only plain names are accepted. iconv reads a name without letters or digits as the locale's
  // encoding, and "//IGNORE" would drop characters silently.
  constexpr std::string_view characters = "-_.:abcdefghijklmnopqrstuvwxyz0123456789";
  if (name.size() > encoding_name_bytes_max ||
      encoding.name.find_first_not_of(characters) != std::string::npos ||
      encoding.name.find_first_not_of("-_.:") != 0)
    return std::nullopt;
  for (const auto& [alias, superset] : windows_supersets)
    if (encoding.name == alias) encoding.name = superset;
  Decoder decoder(encoding);
  if (!decoder.is_open()) return std::nullopt;
  // iconv has several names for UTF-8.
  constexpr std::string_view probe = "é€";
  if (std::string text; decoder.feed(probe, text) && text == probe) encoding.name = "utf-8";
  return encoding;
}

bool extends_ascii(const Encoding& encoding) {
  constexpr std::string_view probe = "<a b='1'>";
  std::string text;
  return Decoder(encoding).feed(probe, text) && text == probe;
}

std::optional<Encoding> declared_encoding(std::string_view line) {
  if (!line.starts_with("<?xml")) return std::nullopt;
  line = line.substr(0, line.find('>'));
  const std::size_t open = line.find_first_of("\"'", line.find("encoding"));
  if (open == std::string_view::npos) return std::nullopt;
  auto encoding = find_encoding(line.substr(open + 1, line.find(line[open], open + 1) - open - 1));
  if (!encoding || encoding->name == "utf-8" || !extends_ascii(*encoding)) return std::nullopt;
  return encoding;
}

Decoder::Decoder(const Encoding& encoding) {
  void* const converter = iconv_open("UTF-8", encoding.name.c_str());
  if (reinterpret_cast<std::intptr_t>(converter) != -1) converter_.reset(converter);
}

void Decoder::Close::operator()(void* converter) const { iconv_close(converter); }

bool Decoder::feed(std::string_view bytes, std::string& text) {
  if (!is_open()) return false;
  pending_ += bytes;
  char* in = pending_.data();
  std::size_t in_left = pending_.size();
  std::array<char, converted_bytes> buffer{};
  int error = E2BIG;
  while (error == E2BIG && in_left > 0) {
    char* out = buffer.data();
    std::size_t out_left = buffer.size();
    error = iconv(converter_.get(), &in, &in_left, &out, &out_left) == SIZE_MAX ? errno : 0;
    text.append(buffer.data(), out);
  }
  pending_.erase(0, pending_.size() - in_left);
  return error != EILSEQ;
}

bool Decoder::finish(std::string& text) {
  if (!is_open()) return false;
  // Flush the converter, because the converters for Hebrew and Vietnamese buffer a letter in case
  // an accent follows.
  std::array<char, converted_bytes> buffer{};
  char* out = buffer.data();
  std::size_t out_left = buffer.size();
  iconv(converter_.get(), nullptr, nullptr, &out, &out_left);
  text.append(buffer.data(), out);
  return pending_.empty();
}

}  // namespace transfer
