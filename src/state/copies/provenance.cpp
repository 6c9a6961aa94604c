#include "state/copies/provenance.hpp"

#include <fmt/format.h>

#include <string_view>
#include <system_error>

#include "base/crc32c.hpp"
#include "base/text.hpp"

namespace state {
namespace {

constexpr std::string_view provenance_prefix = "ipam-provenance-1,";
// The size of a database is a multiple of SQLite's smallest page, and the line is shorter.
constexpr std::size_t smallest_page_bytes = 512;

std::optional<Provenance> decode_provenance(std::string_view line) {
  if (!line.starts_with(provenance_prefix)) return std::nullopt;
  std::string_view rest = line.substr(provenance_prefix.size());
  const auto field = [&rest] { return base::take_until(rest, ','); };
  Provenance read;
  read.retention.history_days = base::parse_integer<std::uint32_t>(field()).value_or(0);
  read.retention.audit_days = base::parse_integer<std::uint32_t>(field()).value_or(0);
  read.ca_fingerprint = field();
  read.ca_not_before = base::parse_integer<std::int64_t>(field()).value_or(0);
  if (encode_provenance(read) != line) return std::nullopt;
  return read;
}

}  // namespace

std::string encode_provenance(const Provenance& provenance) {
  const std::string fields = fmt::format(
      "{}{},{},{},{}", provenance_prefix, provenance.retention.history_days,
      provenance.retention.audit_days, provenance.ca_fingerprint, provenance.ca_not_before);
  return fmt::format("{},{:08x}\n", fields, base::crc32c(fields));
}

std::optional<Provenance> provenance_of_directory(sqlite::FileSystem& files,
                                                  const std::filesystem::path& directory) {
  const std::filesystem::path path = directory / provenance_name;
  try {
    if (files.kind(path) != sqlite::FileKind::regular) return std::nullopt;
    const auto file = files.open(path, sqlite::FileMode::read);
    return decode_provenance(file->read_at(0, smallest_page_bytes));
  } catch (const std::system_error&) {
    return std::nullopt;
  }
}

BackupTrailer read_trailer(sqlite::FileSystem& files, const std::filesystem::path& backup) {
  const std::uint64_t size = files.file_size(backup);
  BackupTrailer trailer{.offset = size - size % smallest_page_bytes};
  if (trailer.offset == size) return trailer;
  const std::string line =
      files.open(backup, sqlite::FileMode::read)->read_at(trailer.offset, smallest_page_bytes);
  // Other bytes after a database are ignored, as SQLite ignores them.
  if (!provenance_prefix.starts_with(line.substr(0, provenance_prefix.size())))
    return {.offset = size};
  trailer.provenance = decode_provenance(line);
  trailer.is_damaged = !trailer.provenance;
  return trailer;
}

}  // namespace state
