#include "server/config/cluster_secret.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "base/file.hpp"
#include "base/shell_quoting.hpp"
#include "base/text.hpp"
#include "server/config/new_file.hpp"

namespace server {

std::expected<std::string, std::string> check_cluster_secret(std::string_view source,
                                                             std::string_view text) {
  text = base::trim(text, base::white_space);
  if (text.empty()) return std::unexpected(fmt::format("{} is empty", source));
  if (text.size() < cluster_secret_bytes_min || text.size() > cluster_secret_bytes_max)
    return std::unexpected(fmt::format("{} must have from {} to {} characters, not {}", source,
                                       cluster_secret_bytes_min, cluster_secret_bytes_max,
                                       text.size()));
  const auto is_printable = [](char c) { return c > ' ' && c < 0x7f; };
  if (!std::all_of(text.begin(), text.end(), is_printable))
    return std::unexpected(
        fmt::format("{} must be one line of printable ASCII without spaces", source));
  return std::string(text);
}

std::expected<std::string, std::string> read_cluster_secret(const std::string& file) {
  // The file may have white space around the secret.
  const auto text = base::read_file(file, 16 * cluster_secret_bytes_max);
  if (!text)
    return std::unexpected(fmt::format("cannot read {}: {}", file, text.error().message()));
  return check_cluster_secret(file, *text);
}

std::expected<std::optional<std::string>, std::string> given_cluster_secret(
    const std::string& file, const cli::Environment& environment) {
  std::expected<std::string, std::string> secret = std::string();
  if (!file.empty()) {
    secret = read_cluster_secret(file);
  } else if (const auto text = environment.get("IPAM_CLUSTER_SECRET")) {
    secret = check_cluster_secret("IPAM_CLUSTER_SECRET", *text);
  } else if (const auto name = environment.get("IPAM_CLUSTER_SECRET_FILE")) {
    secret = read_cluster_secret(*name);
  } else {
    return std::optional<std::string>();
  }
  if (!secret) return std::unexpected(secret.error());
  return std::optional(std::move(*secret));
}

std::expected<std::optional<std::string>, std::string> kept_cluster_secret(
    const std::string& directory) {
  const std::filesystem::path file = std::filesystem::path(directory) / cluster_secret_name;
  std::error_code error;
  // symlink_status: a dangling link is a mistake, not "none".
  if (!std::filesystem::exists(std::filesystem::symlink_status(file, error)))
    return std::optional<std::string>();
  // The account of a packaged service cannot read a copy that root has made.
  if (::access(file.c_str(), R_OK) != 0 && errno == EACCES)
    return std::unexpected(fmt::format(
        "this account may not read {}. If root copied the file there, run `chown --reference={} "
        "{}`",
        file.string(), base::shell_word(directory), base::shell_word(file.string())));
  auto secret = read_cluster_secret(file.string());
  if (!secret) return std::unexpected(secret.error());
  return std::optional(std::move(*secret));
}

std::expected<void, std::string> keep_cluster_secret(const std::string& directory,
                                                     const std::string& secret) {
  const auto kept = kept_cluster_secret(directory);
  if (!kept) return std::unexpected(kept.error());
  const std::string file = (std::filesystem::path(directory) / cluster_secret_name).string();
  if (!*kept) return write_new_file(file, secret + "\n", base::owner_only);
  if (**kept == secret) return {};
  return std::unexpected(
      fmt::format("{} already exists and contains a different secret; remove that "
                  "file first",
                  file));
}

}  // namespace server
