#include "server/datadir/local_token.hpp"

#include <fmt/format.h>

#include "base/file.hpp"
#include "base/text.hpp"

namespace server {

std::expected<void, std::string> write_local_token(const std::filesystem::path& directory,
                                                   const std::string& secret) {
  const std::string path = directory / local_token_name;
  remove_local_token(directory);  // The token of a crashed server must not outlive a failed write.
  const std::error_code error =
      base::replace_file(path, secret + "\n", base::Durability::unsynced, base::owner_only);
  if (!error) return {};
  return std::unexpected(fmt::format("cannot write {}: {}", path, error.message()));
}

void remove_local_token(const std::filesystem::path& directory) {
  std::error_code ignored;
  std::filesystem::remove(directory / local_token_name, ignored);
}

std::optional<std::string> read_local_token(const std::filesystem::path& directory) {
  constexpr std::size_t file_bytes_max = 4096;
  const auto text = base::read_file(directory / local_token_name, file_bytes_max);
  const std::string_view secret = text ? base::trim(*text, base::white_space) : "";
  if (secret.empty()) return std::nullopt;
  return std::string(secret);
}

}  // namespace server
