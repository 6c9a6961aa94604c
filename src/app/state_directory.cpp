#include "app/state_directory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include "base/file.hpp"
#include "base/text.hpp"
#include "server/config/new_file.hpp"
#include "server/datadir/machine_servers.hpp"

namespace server {
namespace {

constexpr const char* public_state_root = "/var/lib";
constexpr const char* private_state_root = "/var/lib/private";

bool is_on_data_disk(const std::filesystem::path& path) {
  struct stat root = {};
  struct stat other = {};
  return ::stat(public_state_root, &root) == 0 && ::stat(path.c_str(), &other) == 0 &&
         root.st_dev != other.st_dev;
}

bool blocks_renaming(const std::filesystem::path& name) {
  std::error_code ec;
  return std::filesystem::exists(private_state_root / name, ec) ||
         is_on_data_disk(private_state_root);
}

bool is_name_of_unit_directory(const std::string& name) {
  if (name == "ipam") return installed_unit(0).has_value();
  return base::trim(name, "0123456789") == "ipam-node" && installed_unit(1);
}

}  // namespace

std::error_code link_state_directory(const std::filesystem::path& directory) {
  namespace fs = std::filesystem;
  std::error_code ec;
  const fs::path link = fs::absolute(directory / "", ec).parent_path();
  const fs::path name = link.filename();
  if (!is_name_of_unit_directory(name) || fs::exists(fs::symlink_status(link, ec)) ||
      !fs::equivalent(link.parent_path(), public_state_root, ec) || !blocks_renaming(name))
    return {};
  ec = make_data_directory(private_state_root / name);
  // systemd accepts an existing link only in this relative form.
  if (!ec) fs::create_directory_symlink("private" / name, link, ec);
  return ec ? ec : base::sync_parent_directory(link);
}

std::string state_directory_advice(const std::filesystem::path& directory) {
  const std::filesystem::path wanted = private_state_root / directory.filename();
  std::error_code ec;
  const bool is_usable = std::filesystem::is_symlink(directory, ec)
                             ? std::filesystem::equivalent(directory, wanted, ec)
                             : !is_on_data_disk(directory) && !blocks_renaming(wanted.filename());
  if (is_usable) return {};
  return fmt::format(
      "The service cannot start yet, because systemd needs the data in {0}.\n"
      "Mount its disk there or move the files there, and remove {1}. Then run:\n"
      "  ln -s private/{2} {1}\n",
      wanted.string(), directory.string(), wanted.filename().string());
}

}  // namespace server
