#include "bench/processes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <limits>
#include <sstream>
#include <stdexcept>

#include "base/file.hpp"

namespace bench {

using std::chrono::milliseconds;

std::string read_file(const std::string& file) {
  auto text = base::read_file(file, std::numeric_limits<std::size_t>::max());
  return text ? *std::move(text) : std::string();
}

Process::Process(std::vector<std::string> words, std::string log_file, ProcessOptions options)
    : words_(std::move(words)), log_file_(std::move(log_file)), options_(options) {}

Process::~Process() {
  if (!runs()) return;
  signal(options_.end_signal);
  wait();
}

void Process::start() {
  std::vector<char*> arguments;
  for (const std::string& word : words_) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  const pid_t parent = ::getpid();
  pid_ = ::fork();
  if (pid_ < 0) throw std::runtime_error(fmt::format("cannot fork: {}", std::strerror(errno)));
  if (pid_ > 0) return;
  // The child, which may do little: the parent has threads.
  const int log = ::open(log_file_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  ::dup2(log, STDOUT_FILENO);
  ::dup2(log, STDERR_FILENO);
  if (const auto& account = options_.account;
      account && (::setgroups(0, nullptr) != 0 || ::setgid(account->group) != 0 ||
                  ::setuid(account->user) != 0 || ::chdir("/") != 0))
    ::_exit(126);
  // A change of the user clears this setting, so it must come afterwards.
  ::prctl(PR_SET_PDEATHSIG, options_.end_signal);
  if (::getppid() != parent) ::_exit(126);
  ::execvp(arguments[0], arguments.data());
  ::_exit(127);
}

void Process::signal(int number) {
  if (runs()) ::kill(pid_, number);
}

int Process::wait() {
  int status = 0;
  while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
  }
  pid_ = 0;
  return status;
}

std::uint64_t Process::resident_bytes() const { return proc_number("status", "VmRSS:") * 1024; }

std::uint64_t Process::written_bytes() const { return proc_number("io", "write_bytes:"); }

std::uint64_t Process::proc_number(const std::string& file, const std::string& label) const {
  std::istringstream lines(read_file(fmt::format("/proc/{}/{}", pid_, file)));
  for (std::string line; std::getline(lines, line);)
    if (line.starts_with(label)) return std::strtoull(line.c_str() + label.size(), nullptr, 10);
  return 0;
}

milliseconds Process::cpu_time() const {
  const std::string text = read_file(fmt::format("/proc/{}/stat", pid_));
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  std::string skipped;
  for (int i = 0; i < 11; ++i) fields >> skipped;  // state … cmajflt
  std::int64_t user = 0, system = 0;
  fields >> user >> system;
  return milliseconds((user + system) * 1000 / ::sysconf(_SC_CLK_TCK));
}

Folder::Folder(const std::string& parent) : path_(parent + "/ipam-bench-XXXXXX") {
  if (::mkdtemp(path_.data()) == nullptr)
    throw std::runtime_error(fmt::format("cannot create {}: {}", path_, std::strerror(errno)));
}

Folder::~Folder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
  ::sync();  // what the file system still has to do would be measured with what comes next
}

}  // namespace bench
