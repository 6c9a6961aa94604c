// Follows the includes of a configuration through ReadOptions, within limits. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer::dhcp {

// A file that cannot be read causes a warning and not an error, because many includes hold only
// keys or options. A cycle or an exceeded limit stops the import.
class Includes {
 public:
  // Is called with the text of an included file while that file is the source of the findings.
  using Parse = std::function<void(std::string_view text)>;
  using Filter = std::function<bool(std::string_view file_name)>;

  explicit Includes(Findings& findings) : findings_(findings) {}

  void read_file(const std::string& path, std::uint64_t line, const Parse& parse);
  void read_directory(const std::string& path, std::uint64_t line, const Filter& is_wanted,
                      const Parse& parse);
  bool is_directory(const std::string& path) const;

  // Refuses a configuration without content of its own if some of its includes were not read.
  void refuse_if_unread();

 private:
  bool count_file(std::uint64_t line);
  void note_unread(std::string_view path, std::uint64_t line, std::string_view reason);

  Findings& findings_;
  std::vector<std::string> open_;  // the files that are being read, outermost first
  std::string unread_;             // the first few paths that were not read
  std::size_t file_count_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace transfer::dhcp
