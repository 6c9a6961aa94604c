#include "syncer/dhcp/processes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <thread>

#include "base/text.hpp"
#include "cli/common/output.hpp"
#include "client/json.hpp"

namespace syncer::dhcp {
namespace {

constexpr std::chrono::milliseconds exit_poll_interval{5};
constexpr off_t shown_output_bytes_max = 4000;
// The response to config-get has about 250 bytes for each host.
constexpr std::size_t kea_response_bytes_max = std::size_t{512} << 20;
constexpr std::uint64_t kea_result_unsupported = 2;
// The PATH of cron and of ordinary users lacks the folders in which the checkers are installed.
constexpr const char* with_sbin = R"(PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"; exec "$@")";

class Descriptor {
 public:
  explicit Descriptor(int number) : number_(number) {}
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;

  int get() const { return number_; }

 private:
  const int number_;
};

std::string error_text(int error) { return std::generic_category().message(error); }

// The child gets its own process group, so that a timeout also ends what it has started. It does
// not inherit the signals that this process blocks or ignores. The error is an errno.
base::Result<pid_t, int> spawn_shell(std::vector<std::string> words, int output) {
  words.insert(words.begin(), {"sh", "-c", with_sbin, "sh"});
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);

  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
  ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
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
      ::posix_spawn(&child, "/bin/sh", &files, &attributes, arguments.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  if (error != 0) return base::fail(error);
  return child;
}

// Returns an empty string if the child succeeds.
std::string failure_of(pid_t child) {
  const auto deadline = std::chrono::steady_clock::now() + command_time_max;
  int status = 0;
  for (pid_t ended = 0; ended != child; ended = ::waitpid(child, &status, WNOHANG)) {
    if (ended < 0) return "could not be awaited: " + error_text(errno);
    if (std::chrono::steady_clock::now() >= deadline) {
      ::kill(-child, SIGKILL);
      ::waitpid(child, &status, 0);
      return fmt::format("did not finish within {} seconds", command_time_max.count());
    }
    std::this_thread::sleep_for(exit_poll_interval);
  }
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

// Returns 0 or an errno.
int send_request(int socket, std::string_view request) {
  while (!request.empty()) {
    const ssize_t count = ::send(socket, request.data(), request.size(), MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) return errno;
    if (count > 0) request.remove_prefix(static_cast<std::size_t>(count));
  }
  return 0;
}

// Kea closes the connection after its response.
base::Result<std::string, std::string> receive_response(int socket) {
  std::string response;
  std::array<char, 4096> buffer{};
  while (response.size() < kea_response_bytes_max) {
    const ssize_t count = ::recv(socket, buffer.data(), buffer.size(), 0);
    if (count == 0) break;
    if (count > 0)
      response.append(buffer.data(), static_cast<std::size_t>(count));
    else if (errno == EAGAIN)
      return base::fail(fmt::format("no response within {} seconds", command_time_max.count()));
    else if (errno != EINTR)
      return base::fail(error_text(errno));
  }
  return response;
}

}  // namespace

// The output goes to a file in memory and not to a pipe, because a daemon that the command starts
// would keep a pipe open. The seal stops such a daemon from filling the memory.
base::Result<base::Ok, std::string> run_program(const std::vector<std::string>& words) {
  const Descriptor output(::memfd_create("output", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  if (output.get() < 0) return base::fail("could not be started: " + error_text(errno));
  const auto child = spawn_shell(words, output.get());
  if (!child) return base::fail("could not be started: " + error_text(child.error()));
  const std::string failure = failure_of(*child);
  ::fcntl(output.get(), F_ADD_SEALS, F_SEAL_GROW);
  if (failure.empty()) return base::Ok{};
  return base::fail(failure + indented_tail(output.get()));
}

base::Result<boost::json::value, KeaError> send_to_kea(const std::string& socket_path,
                                                       std::string_view command,
                                                       const boost::json::object& arguments) {
  using Kind = KeaError::Kind;
  const auto fail = [&](std::string_view reason, Kind kind = Kind::failed) {
    return base::fail(
        KeaError{kind, fmt::format("{} on {} failed: {}", command, socket_path, reason)});
  };
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_path.size() >= sizeof(address.sun_path)) return fail(error_text(ENAMETOOLONG));
  socket_path.copy(address.sun_path, socket_path.size());
  const Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (socket.get() < 0) return fail(error_text(errno));
  const timeval limit{command_time_max.count(), 0};
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
    ::setsockopt(socket.get(), SOL_SOCKET, option, &limit, sizeof(limit));
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) {
    const int error = errno;
    return fail(error_text(error),
                error == ENOENT || error == ECONNREFUSED ? Kind::not_running : Kind::failed);
  }
  boost::json::object request;
  request["command"] = command;
  if (!arguments.empty()) request["arguments"] = arguments;
  if (const int error = send_request(socket.get(), boost::json::serialize(request)); error != 0)
    return fail(error_text(error));
  const auto text = receive_response(socket.get());
  if (!text) return fail(text.error());
  boost::json::value response = client::parse_or_null(*text);
  if (!response.is_object()) return fail("the response is not a JSON object");
  const auto result = client::whole_number_of(client::member(response, "result"));
  if (result == 0U) return std::move(response.get_object()["arguments"]);
  return fail(cli::printable(client::view_of(client::member(response, "text"))),
              result == kea_result_unsupported ? Kind::unsupported : Kind::failed);
}

}  // namespace syncer::dhcp
