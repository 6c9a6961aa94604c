// Converts an encoding that the user names to UTF-8, with the C library's iconv. Pure.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace transfer {

struct Encoding {
  std::string name;  // as iconv knows it, in lower case
};

// Some names select the superset that Windows writes under that name, as they do in a browser.
std::optional<Encoding> find_encoding(std::string_view name);
inline constexpr std::string_view encoding_advice =
    "a name that `iconv --list` prints, such as windows-1252, gbk or shift_jis";

class Decoder {
 public:
  explicit Decoder(const Encoding& encoding);

  // Both append to `text`. They return false at the first invalid or incomplete character.
  bool feed(std::string_view bytes, std::string& text);
  bool finish(std::string& text);

  bool is_open() const { return converter_ != nullptr; }

 private:
  struct Close {
    void operator()(void* converter) const;
  };

  std::unique_ptr<void, Close> converter_;
  std::string pending_;  // the first bytes of a character
};

}  // namespace transfer
