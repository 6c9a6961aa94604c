// Reads the secret with which ipam authenticates to an identity provider or a directory.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>

namespace client {

inline constexpr std::size_t secret_file_bytes_max = 4096;

// Returns the content of the file without its final line break. The result is never empty. An error
// names the secret as `what`, and the `option` that gave the file.
std::expected<std::string, std::string> read_secret_file(std::string_view what,
                                                         const std::string& file,
                                                         std::string_view option);

}  // namespace client
