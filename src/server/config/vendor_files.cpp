#include "server/config/vendor_files.hpp"

#include <filesystem>

#include "base/file.hpp"

namespace server {

std::shared_ptr<const api::MacVendors> read_mac_vendors(const ServerOptions& options,
                                                        base::Logger& logger) {
  auto vendors = std::make_shared<api::MacVendors>();
  for (const std::string_view name : api::mac_vendor_files) {
    const std::filesystem::path path = std::filesystem::path(options.mac_vendors) / name;
    const auto text = base::read_file(path, api::mac_vendor_file_bytes_max);
    if (!text && text.error() == std::errc::no_such_file_or_directory) continue;
    const auto added = text ? vendors->add(*text) : std::unexpected(text.error().message());
    if (!added)
      logger.warning("server",
                     "some vendors of MAC addresses are not shown, because {} cannot be "
                     "read: {}. Replace the file, and restart the server",
                     path.string(), added.error());
  }
  if (!vendors->empty()) return vendors;
  if (options.origins.contains("mac-vendors"))
    logger.warning("server",
                   "vendors of MAC addresses are not shown, because {} has no list such as "
                   "oui.csv",
                   options.mac_vendors);
  return nullptr;
}

}  // namespace server
