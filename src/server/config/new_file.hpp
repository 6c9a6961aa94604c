// Makes a file that is there after a crash with all of its content or not at all, and that never
// replaces another: what cluster.json is written with.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include "base/file.hpp"

namespace server {

// The text is in the file and on the disk when this returns. A file of that name that is there
// already is an error, and is left as it is; errors name the file and the reason.
std::expected<void, std::string> write_new_file(const std::string& file, std::string_view text,
                                                base::Permissions permissions = {});

// A data directory, for its owner alone: the files tell the plan of all, whoever may ask the server
// for what. One that is there stays as it is. A new one is made durable by syncing its parent.
std::error_code make_data_directory(const std::filesystem::path& directory);

}  // namespace server
