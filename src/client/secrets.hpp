// Quotes the text of an identity provider or a directory without revealing a password, a code or a
// token. Some servers repeat such values in their errors. Each sign-in has its own Secrets object.
// This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace client {

class Secrets {
 public:
  void add(std::string_view secret);

  // Returns the beginning of `text` as printable ASCII in quotes. If the text contains a part of a
  // secret or of a JWT, the entire text is omitted, because the surrounding words could reveal what
  // was removed.
  std::string quote(std::string_view text) const;

 private:
  bool are_in(std::string_view text) const;

  std::vector<std::string> forms_;
};

}  // namespace client
