#include "cli/commands/imported_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <vector>

#include "base/file.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "transfer/sighting_reader.hpp"
#include "transfer/sightings/parsers.hpp"

namespace cli {
namespace {

// The maximum number of attempts to read Kea's lease files. Kea's cleanup renames files three
// times, and each rename can make one attempt fail.
constexpr int lease_read_attempts_max = 4;
constexpr std::size_t lease_header_bytes_max = 1024;

struct LeaseFile {
  std::string path;
  ino_t inode = 0;

  friend bool operator==(const LeaseFile&, const LeaseFile&) = default;
};

// Returns the files that Kea would load, with the oldest first.
std::vector<LeaseFile> find_lease_files(const std::string& path) {
  std::vector<LeaseFile> files;
  const auto add = [&](const char* suffix) {
    struct stat status = {};
    const bool exists = ::stat((path + suffix).c_str(), &status) == 0 && S_ISREG(status.st_mode);
    if (exists && status.st_size > 0) files.push_back({path + suffix, status.st_ino});
    return exists;
  };
  if (!add(".completed")) {
    add(".2");
    add(".1");
  }
  add("");
  return files;
}

bool has_kea_header(const std::string& path) {
  std::string head(lease_header_bytes_max, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(head.data(), std::ssize(head));
  head.resize(static_cast<std::size_t>(file.gcount()));
  return transfer::sightings::is_kea_lease_file(head);
}

std::string_view take_lease_line(std::string_view& text) {
  return base::trim(base::take_until(text, '\n'), "\r");
}

std::string_view lease_header(std::string_view text) { return take_lease_line(text); }

struct JoinedLeases {
  std::string text;
  // One description for each joined file. It gives the file's name and the line of `text` at which
  // the file begins.
  std::vector<std::string> parts;
};

// Joins the lease files into one CSV text. Newer versions of Kea have additional columns, so the
// rows of files from before an upgrade are padded with empty values.
std::expected<JoinedLeases, std::string> join_lease_files(const std::vector<LeaseFile>& files) {
  std::vector<std::string> texts;
  std::string header;
  std::size_t bytes_left = transfer::sightings::input_bytes_max;
  for (const LeaseFile& file : files) {
    auto text = base::read_file(file.path, bytes_left);
    if (!text)
      return std::unexpected(fmt::format("cannot read {}: {}", file.path, text.error().message()));
    bytes_left -= text->size();
    const std::string_view own = lease_header(*text);
    if (own.size() > header.size() && own.size() <= lease_header_bytes_max) header = own;
    texts.push_back(*std::move(text));
  }
  JoinedLeases joined;
  std::size_t lines = 0;
  for (std::size_t i = 0; i < files.size(); ++i) {
    std::string_view rest = texts[i];
    const std::string_view own = take_lease_line(rest);
    if (!transfer::sightings::is_kea_lease_file(own) || !header.starts_with(own))
      return std::unexpected(
          fmt::format("{} does not have the same columns as the other lease files", files[i].path));
    const auto missing = std::ranges::count(header.substr(own.size()), ',');
    joined.parts.push_back(fmt::format("{} (from line {})", files[i].path, ++lines));
    joined.text += header + '\n';
    for (; !rest.empty(); ++lines) {
      const std::string_view line = take_lease_line(rest);
      joined.text.append(line).append(line.empty() ? 0 : static_cast<std::size_t>(missing), ',');
      joined.text += '\n';
    }
  }
  return joined;
}

std::expected<JoinedLeases, std::string> read_lease_files(const std::string& path) {
  for (int attempt = 0; attempt < lease_read_attempts_max; ++attempt) {
    const std::vector<LeaseFile> files = find_lease_files(path);
    auto joined = join_lease_files(files);
    if (find_lease_files(path) == files) return joined;
  }
  return std::unexpected(std::string("Kea kept renaming the files while they were read"));
}

void warn_if_cleanup_file(Io& io, const std::filesystem::path& path) {
  const std::string suffix = path.extension().string();
  if (suffix != ".1" && suffix != ".2" && suffix != ".completed") return;
  io.err << printable(fmt::format(
                "Warning: {} is a file of Kea's lease cleanup, so it lacks the latest changes. "
                "Name {} to read all leases.",
                path.string(), std::filesystem::path(path).replace_extension().string()))
         << '\n';
}

}  // namespace

std::expected<ImportedFile, CommandError> ImportedFile::open(Context& context,
                                                             const std::string& name) {
  TRY(auto input, Input::open(context, name));
  ImportedFile file(std::move(input));
  std::error_code error;
  // Only a regular file is checked for being a Kea lease file, because a pipe can be read only
  // once.
  if (name == "-" || !std::filesystem::is_regular_file(name, error)) return file;
  const std::string path = std::filesystem::is_symlink(name, error)
                               ? std::filesystem::canonical(name, error).string()
                               : name;
  if (path.empty()) return file;
  const std::vector<LeaseFile> files = find_lease_files(path);
  if (files.empty() || !has_kea_header(files.back().path)) return file;
  warn_if_cleanup_file(context.io, path);
  if (files.front().path == path) return file;
  auto joined = read_lease_files(path);
  if (!joined)
    return std::unexpected(failed(printable(fmt::format(
        "nothing was imported, because Kea keeps its leases in several files and {}. Check the "
        "files, or pass {} on standard input to read only that file",
        joined.error(), name))));
  context.io.err << printable(fmt::format(
                        "Note: Kea keeps its leases in several files, which are read as one: {}.",
                        fmt::join(joined->parts, ", ")))
                 << '\n';
  file.joined_ = std::make_unique<std::istringstream>(std::move(joined->text));
  return file;
}

}  // namespace cli
