// Fits a data directory to the layout that DynamicUser= requires of the packaged units: the data is
// in /var/lib/private/NAME, and /var/lib/NAME is a link to it. systemd converts a plain directory
// by renaming it, which cannot work across disks. A fixed user would need no link, but systemd
// would then move existing data away from the paths in operators' scripts.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>

namespace server {

// Creates `directory` as that link if it is the missing directory of an installed unit, and systemd
// could not rename it. Otherwise, it does nothing.
std::error_code link_state_directory(const std::filesystem::path& directory);

// Returns what to do if systemd will refuse this directory of a unit, or else an empty string.
std::string state_directory_advice(const std::filesystem::path& directory);

}  // namespace server
