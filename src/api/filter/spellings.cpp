#include "api/filter/spellings.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "base/unicode.hpp"

namespace api {

std::vector<std::string> folded_spellings(std::string_view text) {
  std::vector<std::string> spellings = {base::fold_case(text)};
  const std::string terminated(text);
  for (const auto normalize : {utf8proc_NFC, utf8proc_NFD}) {
    // The result is null for a text that is not UTF-8.
    const std::unique_ptr<utf8proc_uint8_t, void (*)(void*)> form(
        normalize(reinterpret_cast<const utf8proc_uint8_t*>(terminated.c_str())), std::free);
    if (!form || terminated.contains('\0')) break;
    std::string folded = base::fold_case(reinterpret_cast<const char*>(form.get()));
    if (!std::ranges::contains(spellings, folded)) spellings.push_back(std::move(folded));
  }
  return spellings;
}

}  // namespace api
