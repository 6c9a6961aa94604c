#include "syncer/follow/program.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <thread>

#include "base/assert.hpp"
#include "base/file.hpp"
#include "base/file_descriptor.hpp"
#include "base/text.hpp"
#include "cli/common/output.hpp"
#include "client/channel.hpp"

namespace syncer {
namespace {

constexpr std::chrono::milliseconds exit_poll_interval{5};
// A program whose output is taken can run for minutes, so it is polled less often.
constexpr std::chrono::milliseconds output_poll_interval{50};
constexpr off_t shown_output_bytes_max = 4000;

std::string errno_text(int error) { return std::generic_category().message(error); }

// Starts the program and returns its process id, or an errno value. The program gets its own
// process group, so that a timeout also kills its child processes. It does not inherit this
// process's blocked or ignored signals.
std::expected<pid_t, int> spawn(Program& program, int input, int output, int errors) {
  std::vector<char*> arguments;
  arguments.reserve(program.words.size() + 1);
  for (std::string& word : program.words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const std::string withheld = fmt::format("{}=", program.withheld_variable);
  std::vector<char*> variables;
  for (char** variable = environ; *variable != nullptr; ++variable)
    if (!std::string_view(*variable).starts_with(withheld)) variables.push_back(*variable);
  variables.push_back(nullptr);

  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, errors, STDERR_FILENO);
  ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t signals;
  ::sigemptyset(&signals);
  ::posix_spawnattr_setsigmask(&attributes, &signals);
  ::sigfillset(&signals);
  ::posix_spawnattr_setsigdefault(&attributes, &signals);
  ::posix_spawnattr_setflags(
      &attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);

  pid_t child = 0;
  const int error =
      ::posix_spawnp(&child, arguments[0], &files, &attributes, arguments.data(), variables.data());
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  if (error != 0) return std::unexpected(error);
  return child;
}

// Frees all but the last shown_output_bytes_max bytes of the in-memory output file. Otherwise a
// program that writes endlessly would fill the memory.
void discard_old_output(int output) {
  struct stat file {};
  if (::fstat(output, &file) == 0 && file.st_size > shown_output_bytes_max)
    ::fallocate(output, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0,
                file.st_size - shown_output_bytes_max);
}

// Passes the bytes of the file from `offset` on to Program::take_output, and frees them.
bool pass_output(const Program& program, int file, off_t& offset) {
  if (!program.take_output) return true;
  std::array<char, 16384> buffer{};
  for (;;) {
    const ssize_t count = ::pread(file, buffer.data(), buffer.size(), offset);
    if (count <= 0) return true;
    offset += count;
    ::fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, offset);
    if (!program.take_output({buffer.data(), static_cast<std::size_t>(count)})) return false;
  }
}

// Waits for the child and describes how it failed. Returns an empty string if it succeeded.
std::string failure_of(pid_t child, const Program& program, int output, int taken) {
  using Steady = std::chrono::steady_clock;
  constexpr const char* too_much = "printed too much output";
  const client::WaitLimits& limits = program.limits;
  const Steady::time_point timeout = Steady::now() + program.time_max;
  Steady::time_point deadline = timeout;
  off_t offset = 0;
  int status = 0;
  for (pid_t ended = 0; ended != child; ended = ::waitpid(child, &status, WNOHANG)) {
    if (ended < 0) return "could not be awaited: " + errno_text(errno);
    if (limits.are_reached()) deadline = std::min(deadline, Steady::now() + limits.grace);
    const bool is_taken = pass_output(program, taken, offset);
    if (!is_taken || Steady::now() >= deadline) {
      ::kill(-child, SIGKILL);
      ::waitpid(child, &status, 0);
      if (!is_taken) return too_much;
      if (deadline < timeout) return "was interrupted";
      return fmt::format("did not finish within {} seconds", program.time_max.count());
    }
    discard_old_output(output);
    std::this_thread::sleep_for(program.take_output ? output_poll_interval : exit_poll_interval);
  }
  if (!pass_output(program, taken, offset)) return too_much;
  if (WIFSIGNALED(status)) return fmt::format("was ended by signal {}", WTERMSIG(status));
  return WEXITSTATUS(status) == 0 ? "" : fmt::format("exited with code {}", WEXITSTATUS(status));
}

std::string indented_tail(int output) {
  const off_t size = std::max<off_t>(::lseek(output, 0, SEEK_END), 0);
  const off_t count = std::min(size, shown_output_bytes_max);
  std::string tail(static_cast<std::size_t>(count), ' ');
  if (::pread(output, tail.data(), tail.size(), size - count) < 0) return {};
  std::string lines;
  for (const std::string_view line : base::split_list(tail, "\n"))
    lines += "\n  " + cli::printable(line);
  return lines;
}

}  // namespace

// Runs the program with in-memory files as its input and output. Pipes are not used, because a
// write blocks if the program does not read, and a daemon that the program starts would keep a pipe
// open. When the program exits, the output file is sealed so that such a daemon cannot grow it.
std::expected<std::string, std::string> run_to_end(Program program) {
  ASSERT(!program.words.empty());
  const auto not_started = [](int error) {
    return std::unexpected("could not be started: " + errno_text(error));
  };
  const base::FileDescriptor input(::memfd_create("input", MFD_CLOEXEC));
  const base::FileDescriptor output(::memfd_create("output", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  const base::FileDescriptor taken(::memfd_create("taken", MFD_CLOEXEC));
  if (input.get() < 0 || output.get() < 0 || taken.get() < 0) return not_started(errno);
  if (const std::error_code error = base::write_all(input.get(), program.input))
    return not_started(error.value());
  ::lseek(input.get(), 0, SEEK_SET);
  const auto child =
      spawn(program, input.get(), program.take_output ? taken.get() : output.get(), output.get());
  if (!child) return not_started(child.error());
  const std::string failure = failure_of(*child, program, output.get(), taken.get());
  ::fcntl(output.get(), F_ADD_SEALS, F_SEAL_GROW);
  if (failure.empty()) return indented_tail(output.get());
  return std::unexpected(failure + indented_tail(output.get()));
}

}  // namespace syncer
