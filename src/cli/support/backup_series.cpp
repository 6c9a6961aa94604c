#include "cli/support/backup_series.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <functional>
#include <optional>
#include <string_view>

#include "cli/common/arguments.hpp"

namespace cli {
namespace {

// The pattern for the start of a backup's file name. Each 0 stands for any digit.
constexpr std::string_view series_name_begin = "ipam-00000000T000000Z-";

std::optional<std::uint64_t> number_in_series(std::string_view name, std::string_view extension) {
  const auto fits = [](char wanted, char found) {
    return wanted == '0' ? found >= '0' && found <= '9' : found == wanted;
  };
  if (!name.ends_with(extension)) return std::nullopt;
  name.remove_suffix(extension.size());
  if (!std::ranges::equal(series_name_begin, name.substr(0, series_name_begin.size()), fits))
    return std::nullopt;
  const auto number = parse_number("", name.substr(series_name_begin.size()), 1, INT64_MAX);
  if (!number) return std::nullopt;
  return *number;
}

}  // namespace

std::expected<std::unique_ptr<BackupSeries>, std::string> BackupSeries::open(
    const std::filesystem::path& directory) {
  const int descriptor = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0)
    return std::unexpected(
        fmt::format("cannot open the directory {}: {}", directory.string(), std::strerror(errno)));
  std::unique_ptr<BackupSeries> series(new BackupSeries(directory, descriptor));
  // Some network file systems cannot lock a directory. On those, the backup proceeds without the
  // lock.
  const bool is_locked = ::flock(descriptor, LOCK_EX | LOCK_NB) == 0;
  if (!is_locked && errno == EWOULDBLOCK)
    return std::unexpected(fmt::format(
        "another `ipam backup` is writing to {}. Wait for it to finish", directory.string()));
  std::error_code ec;
  for (std::filesystem::directory_iterator entry(directory, ec), end; !ec && entry != end;
       entry.increment(ec)) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(entry->symlink_status(ignored))) continue;
    const std::string name = entry->path().filename();
    if (const auto number = number_in_series(name, ".db"))
      series->earlier_.push_back({*number, entry->path()});
    else if (is_locked && number_in_series(name, ".db.part"))
      std::filesystem::remove(entry->path(), ignored);
  }
  if (ec)
    return std::unexpected(
        fmt::format("cannot read the directory {}: {}", directory.string(), ec.message()));
  std::ranges::sort(series->earlier_, std::greater<>(), &File::number);
  return series;
}

std::filesystem::path BackupSeries::next_file(ipam::TimeMs now) const {
  std::string time = ipam::to_rfc3339(now - now % 1000);
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  const std::uint64_t number = earlier_.empty() ? 1 : earlier_.front().number + 1;
  return directory_ / fmt::format("ipam-{}-{}.db", time, number);
}

std::size_t BackupSeries::exclude(const std::function<bool(const std::string&)>& matches) {
  return std::erase_if(earlier_, [&matches](const File& file) { return matches(file.path); });
}

std::expected<void, std::string> BackupSeries::keep_earlier(std::uint64_t count) const {
  std::string failure;
  for (std::size_t i = count; i < earlier_.size(); ++i) {
    std::error_code ec;
    std::filesystem::remove(earlier_[i].path, ec);
    if (ec)
      failure = fmt::format("the new backup was saved, but the old backup {} cannot be deleted: {}",
                            earlier_[i].path.string(), ec.message());
  }
  if (!failure.empty()) return std::unexpected(std::move(failure));
  return {};
}

}  // namespace cli
