// Reads and writes small files in one piece. These functions block on the disk, so the io thread
// may call them only for /proc or while the server starts or stops. Modules that must do no I/O may
// not include this header. The databases use sqlite::FileSystem, so that the simulator can inject
// faults.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

namespace base {

// Returns the content of a file, a pipe or a device. If there are more than `bytes_max` bytes, it
// stops reading and fails with std::errc::file_too_large.
std::expected<std::string, std::error_code> read_file(const std::filesystem::path& path,
                                                      std::size_t bytes_max);

enum class Durability : std::uint8_t {
  synced,    // The file survives a power cut once the function has returned.
  unsynced,  // The file may be old or empty after a power cut.
};

// The exact permissions of a new file. The default is 0644, restricted by the umask.
using Permissions = std::optional<std::filesystem::perms>;
inline constexpr std::filesystem::perms owner_only =
    std::filesystem::perms::owner_read | std::filesystem::perms::owner_write;

// Writes a temporary file next to `path` and renames it, so that a reader sees either the old or
// the new content. A failure leaves the old file in place, unless only the final sync of the
// directory failed. REQUIRES: no other thread of this process is writing the same path.
[[nodiscard]] std::error_code replace_file(const std::filesystem::path& path, std::string_view text,
                                           Durability durability, Permissions permissions = {});

// Works like a synced replace_file(), but fails with std::errc::file_exists if `path` exists.
[[nodiscard]] std::error_code create_file(const std::filesystem::path& path, std::string_view text,
                                          Permissions permissions = {});

// The remaining functions are the steps of a write, for callers that stream a large file.

// Writes all bytes, and continues after a partial or interrupted write.
[[nodiscard]] std::error_code write_all(int descriptor, std::string_view bytes);

// Renames a file, but fails with std::errc::file_exists if `to` exists.
[[nodiscard]] std::error_code rename_new(const std::filesystem::path& from,
                                         const std::filesystem::path& to);

// Syncs the directory that contains `path`, which makes the creation or renaming of `path` durable.
[[nodiscard]] std::error_code sync_parent_directory(const std::filesystem::path& path);

}  // namespace base
