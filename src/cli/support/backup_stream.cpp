#include "cli/support/backup_stream.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace cli {
namespace {

constexpr std::size_t stream_piece_bytes = 256 << 10;

// Passes `source` to the callback piece by piece. Returns false if `source` could not be read.
bool for_each_piece(std::istream& source, const std::function<bool(std::string_view)>& take) {
  std::string piece(stream_piece_bytes, '\0');
  while (source) {
    source.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    if (!take({piece.data(), static_cast<std::size_t>(source.gcount())})) break;
  }
  return !source.bad();
}

// Returns true if the path is a symbolic link to an entry of /proc/PID/fd, such as /dev/stdout or
// /dev/fd/3.
bool names_descriptor(std::filesystem::path path) {
  constexpr int links_max = 40;  // the limit on nested symbolic links that Linux uses
  std::error_code ec;
  for (int links = 0; links < links_max && std::filesystem::is_symlink(path, ec); ++links) {
    const auto folder =
        std::filesystem::canonical(std::filesystem::absolute(path, ec).parent_path(), ec);
    if (folder.string().starts_with("/proc/") && folder.filename() == "fd") return true;
    path = folder / std::filesystem::read_symlink(path, ec);
  }
  return false;
}

bool names_standard_output(const std::string& name) {
  struct stat named {};
  struct stat output {};
  if (name == "-") return true;
  return ::stat(name.c_str(), &named) == 0 && ::fstat(STDOUT_FILENO, &output) == 0 &&
         named.st_dev == output.st_dev && named.st_ino == output.st_ino;
}

}  // namespace

bool is_stream(const std::string& name) {
  std::error_code ec;
  return name == "-" || std::filesystem::is_other(name, ec) || names_descriptor(name);
}

std::expected<void, std::string> read_pieces(const std::string& name, Io& io,
                                             const std::function<bool(std::string_view)>& take) {
  if (name == "-" && io.has_user)
    return std::unexpected(
        std::string("standard input is a terminal. Pipe the backup into the command, "
                    "or give the path of the backup file"));
  std::ifstream file;
  if (name != "-") file.open(name, std::ios::binary);
  std::istream& source = name == "-" ? *io.in : file;
  if (source && for_each_piece(source, take)) return {};
  return std::unexpected(fmt::format("{} cannot be read: {}", name == "-" ? "standard input" : name,
                                     std::strerror(errno)));
}

std::string about_source(std::string message, const std::string& copy, const std::string& source) {
  const std::string name = source == "-" ? "standard input" : source;
  for (auto at = message.find(copy); at != std::string::npos;
       at = message.find(copy, at + name.size()))
    message.replace(at, copy.size(), name);
  return message;
}

std::expected<std::unique_ptr<ScratchDirectory>, std::string> ScratchDirectory::make() {
  std::error_code ec;
  std::string path = std::filesystem::temp_directory_path(ec) / "ipam-backup-XXXXXX";
  if (ec || ::mkdtemp(path.data()) == nullptr)
    return std::unexpected(
        fmt::format("cannot create a temporary directory to check the backup in: {}. "
                    "Set TMPDIR to a writable directory with room for the backup",
                    ec ? ec.message() : std::strerror(errno)));
  return std::unique_ptr<ScratchDirectory>(new ScratchDirectory(std::move(path)));
}

ScratchDirectory::~ScratchDirectory() {
  std::error_code ec;
  std::filesystem::remove_all(path_, ec);
}

std::expected<std::unique_ptr<OutputStream>, std::string> OutputStream::open(
    const std::string& name, Io& io) {
  const bool is_standard = names_standard_output(name);
  const int descriptor =
      is_standard ? -1 : ::open(name.c_str(), O_WRONLY | O_APPEND | O_NOCTTY | O_CLOEXEC);
  if (!is_standard && descriptor < 0)
    return std::unexpected(fmt::format("{} cannot be written: {}", name, std::strerror(errno)));
  std::unique_ptr<OutputStream> stream(
      new OutputStream(is_standard ? "standard output" : name, io, descriptor));
  if (is_standard ? io.width > 0 : ::isatty(descriptor) != 0)
    return std::unexpected(
        fmt::format("{} is a terminal, and a backup is binary data. Redirect the "
                    "output to a file or pipe it into another command",
                    stream->name_));
  return stream;
}

bool OutputStream::write(std::string_view bytes) {
  if (is_standard_output()) return (io_.out << bytes << std::flush).good();
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor_.get(), bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

std::expected<void, std::string> OutputStream::copy_from(std::istream& source) {
  // Ignore SIGPIPE, so that write() returns an error if the reader exits early.
  (void)std::signal(SIGPIPE, SIG_IGN);
  bool is_written = true;
  const auto take = [&](std::string_view bytes) { return is_written = write(bytes); };
  // Pipes and most devices cannot be synced and return EINVAL.
  if (source && for_each_piece(source, take) && is_written &&
      (is_standard_output() || ::fsync(descriptor_.get()) == 0 || errno == EINVAL))
    return {};
  return std::unexpected(
      fmt::format("the backup could not be written to {}: {}. Discard the incomplete "
                  "output",
                  name_, std::strerror(errno)));
}

}  // namespace cli
