// Opens the file that `ipam import` or `ipam observation import` reads.
//
// Kea's lease file holds only the changes since its last cleanup. The older leases are in FILE.2
// and FILE.1, or in FILE.completed while a cleanup is finishing. These files are joined with FILE
// in the order in which Kea loads them, so that the last record of an address is the current one.
#pragma once

#include <istream>
#include <memory>
#include <sstream>
#include <string>

#include "cli/commands.hpp"

namespace cli {

class ImportedFile {
 public:
  // Opens the file. The name "-" means standard input. If several Kea lease files are joined, this
  // prints a note that lists them.
  static std::expected<ImportedFile, CommandError> open(Context& context, const std::string& name);

  std::istream& stream() { return joined_ ? *joined_ : input_.stream(); }
  // Returns true if a read failed, so that the stream did not deliver the complete file.
  bool is_broken() const { return input_.is_broken(); }

 private:
  explicit ImportedFile(Input input) : input_(std::move(input)) {}

  Input input_;
  std::unique_ptr<std::istringstream> joined_;
};

}  // namespace cli
