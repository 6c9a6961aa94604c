#include "cli/support/imports/xls_cells.hpp"

#include <fmt/format.h>
#include <freexl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <fstream>
#include <iostream>
#include <system_error>

#include "base/file_descriptor.hpp"
#include "transfer/workbook/cell_text.hpp"
#include "transfer/workbook/zip_reader.hpp"

namespace cli {

namespace {

using transfer::workbook::XlsSheet;

constexpr unsigned freexl_seconds_max = 20;
constexpr rlim_t freexl_memory_bytes_max = 512u << 20;
constexpr std::size_t freexl_output_bytes_max = 64u << 20;
constexpr int freexl_failed = 1, freexl_too_large = 2;  // exit codes of the child process

// An in-memory file that can be opened by a path, because FreeXL can only open files by path.
class AnonymousFile {
 public:
  AnonymousFile() : descriptor_(::memfd_create("ipam-xls", MFD_CLOEXEC)) {}

  int descriptor() const { return descriptor_.get(); }
  std::string path() const { return fmt::format("/proc/self/fd/{}", descriptor()); }
  bool write(std::string_view bytes) const {
    std::ofstream file(path(), std::ios::binary);
    return (file << bytes).flush().good();
  }

 private:
  base::FileDescriptor descriptor_;
};

std::string freexl_text(const FreeXL_CellValue& cell) {
  if (cell.type == FREEXL_CELL_NULL) return {};
  if (cell.type == FREEXL_CELL_INT) return std::to_string(cell.value.int_value);
  if (cell.type == FREEXL_CELL_DOUBLE)
    return transfer::workbook::number_text(cell.value.double_value);
  return cell.value.text_value == nullptr ? "" : cell.value.text_value;
}

// Converts the workbook to text in the child process, and returns the child's exit code. Each
// output record has the form "ROW COLUMN TEXT" and ends with a NUL byte. A record with row 0 begins
// a sheet, and its text is the sheet's name.
int convert_with_freexl() {
  const void* book = nullptr;
  unsigned sheet_count = 0;
  if (freexl_open("/proc/self/fd/0", &book) != FREEXL_OK ||
      freexl_get_info(book, FREEXL_BIFF_SHEET_COUNT, &sheet_count) != FREEXL_OK)
    return freexl_failed;
  std::string lines;
  for (unsigned sheet = 0; sheet < sheet_count; ++sheet) {
    const auto index = static_cast<unsigned short>(sheet);
    const char* name = nullptr;
    unsigned rows = 0;
    unsigned short columns = 0;
    if (freexl_get_worksheet_name(book, index, &name) != FREEXL_OK || name == nullptr ||
        freexl_select_active_worksheet(book, index) != FREEXL_OK ||
        freexl_worksheet_dimensions(book, &rows, &columns) != FREEXL_OK)
      return freexl_failed;
    lines += fmt::format("0 0 {}{}", name, '\0');
    for (unsigned row = 0; row < rows && columns > 0; ++row)
      for (unsigned short column = 0; column < columns; ++column) {
        FreeXL_CellValue cell{};
        if (freexl_get_cell_value(book, row, column, &cell) != FREEXL_OK) return freexl_failed;
        const std::string text = freexl_text(cell);
        if (!text.empty()) lines += fmt::format("{} {} {}{}", row + 1, column, text, '\0');
        if (lines.size() > freexl_output_bytes_max) return freexl_too_large;
      }
  }
  return (std::cout << lines).flush().good() ? 0 : freexl_failed;
}

// Starts this program again as the child process, and returns 0 or an error number. A plain fork
// would not do: another thread may hold a lock of the allocator, which then stays locked in the
// child forever.
int spawn_xls_reader(pid_t& child, const AnonymousFile& input, const AnonymousFile& output) {
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, input.descriptor(), STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, output.descriptor(), STDOUT_FILENO);
  ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO);
  std::string name(xls_reader_name);
  const std::array<char*, 2> arguments{name.data(), nullptr};
  const int error =
      ::posix_spawn(&child, "/proc/self/exe", &files, nullptr, arguments.data(), environ);
  ::posix_spawn_file_actions_destroy(&files);
  return error;
}

std::vector<XlsSheet> read_freexl_output(const AnonymousFile& output) {
  std::vector<XlsSheet> sheets;
  std::ifstream lines(output.path(), std::ios::binary);
  transfer::workbook::XlsCell cell;
  while (lines >> cell.row >> cell.column && std::getline(lines.ignore(), cell.text, '\0')) {
    if (cell.row == 0)
      sheets.push_back({cell.text, {}});
    else if (!sheets.empty())
      sheets.back().cells.push_back(cell);
  }
  return sheets;
}

}  // namespace

void run_xls_reader() {
  rlim_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  const rlim_t bytes = pages * static_cast<rlim_t>(::getpagesize()) + freexl_memory_bytes_max;
  const rlimit memory{bytes, bytes}, no_core_file{0, 0};
  ::setrlimit(RLIMIT_AS, &memory);
  ::setrlimit(RLIMIT_CORE, &no_core_file);
  ::alarm(freexl_seconds_max);
  ::_exit(convert_with_freexl());
}

std::expected<std::vector<XlsSheet>, std::string> read_xls_cells(std::string_view bytes) {
  const AnonymousFile input, output;
  pid_t child = 0;
  if (const int error = input.write(bytes) ? spawn_xls_reader(child, input, output) : errno;
      child == 0)
    return std::unexpected(
        fmt::format("cannot start the process that reads .xls files ({}): save the "
                    "workbook as .xlsx",
                    std::generic_category().message(error)));
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  if (WIFEXITED(status) && WEXITSTATUS(status) == freexl_too_large)
    return std::unexpected(
        transfer::workbook::too_large("its cells take", freexl_output_bytes_max));
  if (status != 0)
    return std::unexpected(transfer::workbook::damaged(
        "it is damaged or uses a feature of .xls files that ipam does not support"));
  return read_freexl_output(output);
}

}  // namespace cli
