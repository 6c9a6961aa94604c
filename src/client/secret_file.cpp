#include "client/secret_file.hpp"

#include <fmt/format.h>

#include "base/file.hpp"
#include "base/unicode.hpp"

namespace client {

std::expected<std::string, std::string> read_secret_file(std::string_view what,
                                                         const std::string& file,
                                                         std::string_view option) {
  const std::string place = fmt::format("{} in {} ({})", what, file, option);
  const auto content = base::read_file(file, secret_file_bytes_max);
  if (!content)
    return std::unexpected(fmt::format("cannot read {}: {}", place, content.error().message()));
  std::string_view secret = base::without_byte_order_mark(*content);
  if (secret.ends_with('\n')) secret.remove_suffix(1);
  if (secret.ends_with('\r')) secret.remove_suffix(1);
  if (secret.empty()) return std::unexpected(place + " is empty");
  if (secret.contains('\0'))
    return std::unexpected(place + " has a zero byte. Save the file as UTF-8, and not as UTF-16");
  return std::string(secret);
}

}  // namespace client
