#include "server/config/new_file.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <tuple>
#include <vector>

namespace server {

std::expected<void, std::string> write_new_file(const std::string& file, std::string_view text,
                                                base::Permissions permissions) {
  if (const std::error_code error = base::create_file(file, text, permissions))
    return std::unexpected(fmt::format("cannot write {}: {}", file, error.message()));
  return {};
}

std::error_code make_data_directory(const std::filesystem::path& directory) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path absolute = fs::absolute(directory, error);
  std::vector<fs::path> missing;
  for (fs::path path = absolute; path.has_relative_path() && !fs::exists(path, error);
       path = path.parent_path())
    missing.push_back(path);
  if (missing.empty()) {
    // An empty directory may have been created a moment ago, for example by `mkdir`.
    if (fs::is_empty(directory, error))
      std::ignore = base::sync_parent_directory(absolute / ".." / ".");
    return {};
  }
  fs::create_directories(directory, error);
  if (!error) fs::permissions(directory, fs::perms::owner_all, error);
  if (error) return error;
  // A directory survives a power cut only if its entry in the parent does. A parent that this user
  // may not read cannot be synced.
  for (const fs::path& created : missing) {
    error = base::sync_parent_directory(created);
    if (error && error != std::errc::permission_denied) return error;
  }
  return {};
}

}  // namespace server
