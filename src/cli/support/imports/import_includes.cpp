#include "cli/support/imports/import_includes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <climits>

#include "base/file.hpp"
#include "transfer/syntax/text_reader.hpp"

namespace cli {

ImportIncludes::ImportIncludes(const std::string& main_file, const transfer::Encoding* encoding)
    : main_{std::filesystem::path(main_file).parent_path()}, encoding_(encoding) {}

const ImportIncludes::Includer& ImportIncludes::includer_of(const std::string& source) const {
  const auto found = included_.find(source);
  return found == included_.end() ? main_ : found->second;
}

std::optional<std::filesystem::path> ImportIncludes::locate(const std::filesystem::path& name,
                                                            const Includer& includer) const {
  if (name.empty() || name.native().size() > PATH_MAX) return std::nullopt;
  const std::filesystem::path whole = name.has_filename() ? name : name.parent_path();
  std::vector<std::filesystem::path> candidates = {includer.directory / whole,
                                                   main_.directory / whole};
  // A configuration that was copied from a server still includes files by absolute paths, such as
  // /etc/dhcp/conf.d/lab. Look for such a file as conf.d/lab and as lab, relative to the main file.
  if (whole.is_absolute())
    for (std::string rest = whole.relative_path().string(); !rest.empty();
         rest.erase(0, std::min(rest.find_first_not_of('/', rest.find('/')), rest.size())))
      candidates.push_back(main_.directory / rest);
  for (const std::filesystem::path& candidate : candidates)
    if (std::error_code ec; std::filesystem::exists(candidate, ec)) return candidate;
  return std::nullopt;
}

std::expected<std::string, std::string> ImportIncludes::read(std::string_view name,
                                                             transfer::Findings& findings) {
  const Includer includer = includer_of(findings.source());
  if (includer.depth >= include_depth_max)
    return std::unexpected(
        fmt::format("includes are nested more than {} levels deep; check whether a "
                    "file includes itself",
                    include_depth_max));
  if (++files_ > included_files_max)
    return std::unexpected(fmt::format("more than {} files are included", included_files_max));
  const auto file = locate(name, includer);
  if (!file)
    return std::unexpected(
        std::string("the file does not exist; copy it next to the imported file, "
                    "keeping any relative path"));
  std::error_code ec;
  const std::uintmax_t size = std::filesystem::file_size(*file, ec);
  if (ec) return std::unexpected(std::string("it is not a regular file"));
  if (size > included_bytes_max - bytes_)
    return std::unexpected(fmt::format("the included files are larger than {} MiB together",
                                       included_bytes_max >> 20));
  bytes_ += size;
  const auto bytes = base::read_file(*file, size);
  if (!bytes) return std::unexpected("the file cannot be read: " + bytes.error().message());
  included_[std::string(name)] = {file->parent_path(), includer.depth + 1};
  return transfer::decode_included_file(name, *bytes, encoding_, findings);
}

std::expected<std::vector<std::string>, std::string> ImportIncludes::list(
    std::string_view name, const std::string& source) const {
  const auto directory = locate(name, includer_of(source));
  if (!directory)
    return std::unexpected(
        std::string("the directory does not exist; copy it next to the imported "
                    "file, keeping any relative path"));
  std::vector<std::string> files;
  std::error_code ec;
  for (std::filesystem::directory_iterator entry(*directory, ec), end; !ec && entry != end;
       entry.increment(ec)) {
    if (std::error_code ignored; !entry->is_regular_file(ignored)) continue;
    if (files.size() == included_files_max)
      return std::unexpected(
          fmt::format("the directory has more than {} files", included_files_max));
    files.push_back((std::filesystem::path(name) / entry->path().filename()).string());
  }
  if (ec) return std::unexpected("the directory cannot be read: " + ec.message());
  std::ranges::sort(files);
  return files;
}

}  // namespace cli
