// Compares the present file of a DHCP server with a new one, for the dry run and for the guard of
// the first synchronization. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "syncer/dhcp/comparison/declarations.hpp"
#include "transfer/export/writer.hpp"

namespace syncer::dhcp {

struct Difference {
  std::string object;  // For example, "host 02:00:00:00:00:01 (10.0.0.5)".
  std::string change;  // For example, "loses filename pxelinux.0".
  // True if something is removed, changed or overridden, or cannot be parsed.
  bool is_loss = true;
  bool is_certain = true;  // False if the comparison cannot tell what clients will get.

  friend bool operator==(const Difference&, const Difference&) = default;
};

// Returns the differences, with the losses first. Order, layout, comments and the spelling of
// addresses are not differences, and neither is a value that an object would inherit anyway.
std::vector<Difference> compare_files(transfer::ExportFormat format, std::string_view present,
                                      std::string_view wanted, const Surroundings& around);

}  // namespace syncer::dhcp
