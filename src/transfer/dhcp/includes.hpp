// Reads the files that a configuration includes, through the callbacks in ReadOptions. The number
// of files and the nesting depth are limited. This code does no I/O.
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
  // A callback that parses the text of an included file. While it runs, errors and warnings are
  // attributed to that file.
  using Parse = std::function<void(std::string_view text)>;
  using Filter = std::function<bool(std::string_view file_name)>;

  explicit Includes(Findings& findings) : findings_(findings) {}

  void read_file(const std::string& path, std::uint64_t line, const Parse& parse);
  void read_directory(const std::string& path, std::uint64_t line, const Filter& is_wanted,
                      const Parse& parse);
  bool is_directory(const std::string& path) const;

  // Reports an error if any included file could not be read. Call this if the configuration has no
  // content apart from its includes.
  void refuse_if_unread();

 private:
  bool count_file(std::uint64_t line);
  void note_unread(std::string_view path, std::uint64_t line, std::string_view reason);

  Findings& findings_;
  std::vector<std::string> open_;  // The paths of the files being read, outermost first.
  std::string unread_;             // The paths of the first few files that could not be read.
  std::size_t file_count_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace transfer::dhcp
