#include "transfer/devices/readers.hpp"

#include <fmt/format.h>

#include "transfer/inventory/inventory.hpp"
#include "transfer/rows/fields.hpp"

namespace transfer::devices {

std::string vid_in_name(std::string_view device) {
  const std::size_t dot = device.rfind('.');
  if (dot == device.npos || !read_vid(device.substr(dot + 1))) return {};
  return std::string(device.substr(dot + 1));
}

void WholeFileReader::feed(std::string_view text, Findings& findings) {
  if (text_.size() + text.size() > file_bytes_max)
    return findings.stop(0, fmt::format("the file is larger than {} MiB: export only a part of "
                                        "the configuration", file_bytes_max >> 20));
  text_ += text;
}

void WholeFileReader::finish(Findings& findings) {
  if (findings.is_over()) return;
  Inventory inventory(findings, device_rules);
  read_(text_, inventory);
  if (findings.error_count() > 0) return;
  if (!inventory.has_content())
    return findings.refuse(0,
                           "the file has no networks, address ranges or hosts with a fixed "
                           "address");
  inventory.finish();
}

}  // namespace transfer::devices
