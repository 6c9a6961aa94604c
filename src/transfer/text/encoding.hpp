// Converts other encodings to UTF-8, with the C library's iconv. This code does no I/O.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace transfer {

struct Encoding {
  std::string name;  // The name for iconv, in lower case.
};

// Looks up an encoding by name. As in a web browser, some names select the Windows superset of the
// encoding. For example, "latin1" selects windows-1252.
std::optional<Encoding> find_encoding(std::string_view name);
inline constexpr std::string_view encoding_advice =
    "a name that `iconv --list` prints, such as windows-1252, gbk or shift_jis";

// Returns whether the encoding leaves ASCII as it is, which UTF-16 does not.
bool extends_ascii(const Encoding& encoding);
// Returns the encoding in the XML declaration that begins the line, if it extends ASCII.
std::optional<Encoding> declared_encoding(std::string_view line);

class Decoder {
 public:
  explicit Decoder(const Encoding& encoding);

  // Both functions append to `text`. They return false at the first invalid or incomplete
  // character.
  bool feed(std::string_view bytes, std::string& text);
  bool finish(std::string& text);

  bool is_open() const { return converter_ != nullptr; }

 private:
  struct Close {
    void operator()(void* converter) const;
  };

  std::unique_ptr<void, Close> converter_;
  std::string pending_;  // The first bytes of a character whose remaining bytes have not arrived.
};

}  // namespace transfer
