#include "bench/cpu_times.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace bench {
namespace {

template <class Value>
Value first_of(const std::filesystem::path& file) {
  Value value{};
  std::ifstream(file) >> value;
  return value;
}

}  // namespace

CpuTimes cpu_times_of(pid_t pid) {
  CpuTimes out;
  const std::filesystem::path tasks = fmt::format("/proc/{}/task", pid);
  const auto process = first_of<std::string>(tasks / std::to_string(pid) / "comm");
  std::error_code ec;  // the process may end meanwhile
  for (const auto& task : std::filesystem::directory_iterator(tasks, ec)) {
    const auto name = first_of<std::string>(task.path() / "comm");
    const auto ran = first_of<std::int64_t>(task.path() / "schedstat");
    out[name == process ? "io" : name] += std::chrono::nanoseconds(ran);
  }
  return out;
}

std::chrono::nanoseconds cpu_time_of_family(pid_t pid) {
  std::int64_t ticks = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    std::string line, skipped;
    if (!std::getline(std::ifstream(entry.path() / "stat"), line)) continue;
    // In proc(5), field 4 is the parent, and fields 14 to 17 are the times.
    std::istringstream fields(line.substr(line.rfind(')') + 1));
    pid_t parent = 0;
    fields >> skipped >> parent;
    if (parent != pid && entry.path().filename() != std::to_string(pid)) continue;
    for (int field = 5; field < 14; ++field) fields >> skipped;
    for (std::int64_t field = 14, time = 0; field <= 17 && fields >> time; ++field) ticks += time;
  }
  return std::chrono::nanoseconds(std::chrono::seconds(ticks)) / ::sysconf(_SC_CLK_TCK);
}

CpuTimes operator-(const CpuTimes& later, const CpuTimes& earlier) {
  CpuTimes out = later;
  for (const auto& [name, time] : earlier)
    if (const auto found = out.find(name); found != out.end()) found->second -= time;
  return out;
}

CpuUse CpuMeter::now() const {
  const CpuTimes own = cpu_times_of(::getpid());
  CpuUse out;
  out.generator = own.at("io");
  if (cluster_ == nullptr) {
    out.leader["io"] = own.at(own_thread_);
    return out;
  }
  for (std::size_t i = 0; i < cluster_->size(); ++i) {
    const CpuTimes node = cpu_times_of(cluster_->node(i).pid());
    if (i == leader_) {
      out.leader = node;
      continue;
    }
    ++out.followers_count;
    for (const auto& [name, time] : node) out.followers[name] += time;
  }
  return out;
}

CpuUse CpuMeter::use() const {
  CpuUse out = now();
  out.generator -= before_.generator;
  out.leader = out.leader - before_.leader;
  out.followers = out.followers - before_.followers;
  return out;
}

}  // namespace bench
