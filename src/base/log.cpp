#include "base/log.hpp"

#include <sys/stat.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>

#include "base/log_queue.hpp"
#include "base/unicode.hpp"
#include "base/utc_text.hpp"

namespace base {
namespace {

const char* name_of(LogLevel level) {
  switch (level) {
    case LogLevel::debug: return "debug";
    case LogLevel::info: return "info";
    case LogLevel::warning: return "warning";
    case LogLevel::error: return "error";
    case LogLevel::off: break;
  }
  return "off";
}

std::string now_rfc3339() {
  timeval now{};
  gettimeofday(&now, nullptr);
  return fmt::format("{}.{:03}Z", utc_text("{:%FT%T}", now.tv_sec), now.tv_usec / 1000);
}

// One line of printable UTF-8, whatever the text is: it may come from a peer, a client or a file.
std::string escaped(std::string_view text, LogFormat format) {
  const bool json = format == LogFormat::json;
  std::string out;
  while (!text.empty()) {
    const auto byte = static_cast<unsigned char>(text.front());
    const std::size_t bytes = utf8_sequence_bytes(text);
    const bool c1 = bytes == 2 && byte == 0xc2 && static_cast<unsigned char>(text[1]) < 0xa0;
    if (bytes == 0 && json)
      out += "\xef\xbf\xbd";  // U+FFFD
    else if (bytes == 0 || (!json && (byte < 0x20 || byte == 0x7f)))
      out += fmt::format("\\x{:02x}", byte);
    else if (byte < 0x20 || byte == 0x7f)
      out += fmt::format("\\u{:04x}", byte);
    else if (c1)
      out += fmt::format("\\u{:04x}", static_cast<unsigned char>(text[1]));
    else if (json && (byte == '"' || byte == '\\'))
      out += {'\\', text.front()};
    else
      out += text.substr(0, bytes);
    text.remove_prefix(std::max<std::size_t>(1, bytes));
  }
  return out;
}

}  // namespace

Logger::Logger(LogLevel level, LogFormat format, int descriptor)
    : level_(level), format_(format), descriptor_(descriptor) {
  struct stat file {};
  if (::fstat(descriptor, &file) != 0 || S_ISREG(file.st_mode)) return;
  queue_ = std::make_unique<LogQueue>(descriptor, [this](std::uint64_t count) {
    return line(now_rfc3339(), LogLevel::warning, "log",
                fmt::format("dropped {} log lines because standard error was not being read; "
                            "check the program that collects the log",
                            count));
  });
}

Logger::~Logger() = default;

std::string Logger::line(std::string_view time, LogLevel level, std::string_view component,
                         std::string_view message) const {
  const std::string text = escaped(message, format_);
  if (format_ == LogFormat::text)
    return fmt::format("{} {:7} {}: {}\n", time, name_of(level), component, text);
  const std::string node = node_id_ == 0 ? "" : fmt::format(R"("node":{},)", node_id_);
  return fmt::format(R"({{"time":"{}","level":"{}",{}"component":"{}","message":"{}"}})"
                     "\n",
                     time, name_of(level), node, component, text);
}

void Logger::write(LogLevel level, std::string_view component, std::string_view message) {
  if (enabled(level)) write_verbatim(line(now_rfc3339(), level, component, message));
}

void Logger::write_verbatim(std::string text) {
  if (queue_) return queue_->push(std::move(text));
  // One write a line keeps lines of several threads whole.
  [[maybe_unused]] const auto written = ::write(descriptor_, text.data(), text.size());
}

std::uint64_t Logger::dropped_lines() const { return queue_ ? queue_->dropped_lines() : 0; }

}  // namespace base
