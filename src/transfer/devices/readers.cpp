#include "transfer/devices/readers.hpp"

#include <fmt/format.h>

#include "transfer/devices/inventory.hpp"

namespace transfer::devices {

void WholeFileReader::feed(std::string_view text, Findings& findings) {
  if (text_.size() + text.size() > file_bytes_max)
    return findings.stop(0, fmt::format("the file is larger than {} MiB: export only a part of "
                                        "the configuration", file_bytes_max >> 20));
  text_ += text;
}

void WholeFileReader::finish(Findings& findings) {
  if (findings.is_over()) return;
  Inventory inventory(findings);
  read_(text_, inventory);
  inventory.finish();
}

}  // namespace transfer::devices
