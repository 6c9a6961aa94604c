#include "transfer/dhcp/includes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transfer/dhcp/limits.hpp"
#include "transfer/dhcp/syntax.hpp"

namespace transfer::dhcp {
namespace {

constexpr std::size_t shown_path_bytes_max = 300;
constexpr std::string_view not_followed =
    "only `ipam import FILE` follows includes, because the server does not open files";

std::string shown_path(std::string_view path) {
  return fmt::format("{:?}", path.substr(0, shown_path_bytes_max));
}

}  // namespace

void Includes::read_file(const std::string& path, std::uint64_t line, const Parse& parse) {
  if (!findings_.options().read_include) return note_unread(path, line, not_followed);
  if (std::ranges::contains(open_, path))
    return findings_.stop(line, fmt::format("{} includes itself, directly or through other files: "
                                            "remove this include", shown_path(path)));
  if (open_.size() >= include_depth_max)
    return findings_.stop(line, fmt::format("includes are nested more than {} levels deep at {}",
                                            include_depth_max, shown_path(path)));
  if (!count_file(line)) return;
  const auto text = findings_.options().read_include(path);
  if (!text) return note_unread(path, line, text.error());
  bytes_ += text->size();
  if (bytes_ > included_bytes_max)
    return findings_.stop(line, fmt::format("the included files have more than {} MiB: import "
                                            "them separately", included_bytes_max >> 20));
  const std::string outer = findings_.source();
  open_.push_back(path);
  findings_.set_source(path);
  parse(*text);
  findings_.set_source(outer);
  open_.pop_back();
}

void Includes::read_directory(const std::string& path, std::uint64_t line, const Filter& is_wanted,
                              const Parse& parse) {
  if (!findings_.options().list_include) return note_unread(path, line, not_followed);
  if (!count_file(line)) return;
  const auto files = findings_.options().list_include(path);
  if (!files) return note_unread(path, line, files.error());
  for (const std::string& file : *files) {
    if (findings_.is_over()) return;
    if (is_wanted(std::string_view(file).substr(file.rfind('/') + 1)))
      read_file(file, line, parse);
    else
      count_file(line);
  }
}

bool Includes::is_directory(const std::string& path) const {
  return findings_.options().list_include && findings_.options().list_include(path).has_value();
}

void Includes::refuse_if_unread() {
  if (unread_.empty()) return;
  findings_.refuse(0, fmt::format("the file has no subnets or hosts of its own, and its includes "
                                  "were not read ({}): run `ipam import FILE` on a machine that "
                                  "has them, or import them separately", unread_));
}

bool Includes::count_file(std::uint64_t line) {
  if (++file_count_ > included_files_max)
    findings_.stop(line, fmt::format("the configuration includes more than {} files: import them "
                                     "separately", included_files_max));
  return !findings_.is_over();
}

void Includes::note_unread(std::string_view path, std::uint64_t line, std::string_view reason) {
  if (unread_.size() < shown_path_bytes_max) append(unread_, ", ", shown_path(path));
  findings_.ignore("include that was not read");
  findings_.warn_about_include(
      line, fmt::format("the include {} was not read ({}): if it has subnets or hosts, import it "
                        "separately", shown_path(path), reason));
}

}  // namespace transfer::dhcp
