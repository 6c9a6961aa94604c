// Opens the files that an imported configuration includes. Only the CLI does this. The server must
// never open a file whose name comes from an upload.
#pragma once

#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/text/encoding.hpp"

namespace cli {

class ImportIncludes {
 public:
  static constexpr std::size_t include_depth_max = 16;
  static constexpr std::size_t included_files_max = 10'000;
  // The maximum total size of all included files.
  static constexpr std::size_t included_bytes_max = 64 << 20;

  // If `main_file` is "-", paths are relative to the working directory. `encoding` may be nullptr;
  // otherwise it must outlive this object.
  ImportIncludes(const std::string& main_file, const transfer::Encoding* encoding);

  // Returns the content of a file that the current source of `findings` includes.
  std::expected<std::string, std::string> read(std::string_view path, transfer::Findings& findings);
  // Returns the sorted paths of a directory's files, in a form that read() accepts. `source` is the
  // path of the file that includes the directory, or empty if the main file does.
  std::expected<std::vector<std::string>, std::string> list(std::string_view path,
                                                            const std::string& source) const;

 private:
  struct Includer {
    std::filesystem::path directory;
    std::size_t depth = 0;
  };

  const Includer& includer_of(const std::string& source) const;
  std::optional<std::filesystem::path> locate(const std::filesystem::path& path,
                                              const Includer& includer) const;

  const Includer main_;
  const transfer::Encoding* const encoding_;
  std::map<std::string, Includer> included_;
  std::size_t files_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace cli
