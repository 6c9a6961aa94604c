// Tests that the logger never blocks, even if nobody reads the pipe that it writes to.
#include "base/log_queue.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>

#include "base/log.hpp"

namespace {

// flood() logs twice as many bytes as the log queue holds, which is far more than the pipe holds.
constexpr std::size_t flood_line_bytes = 1000;
constexpr std::size_t flood_lines = 2 * base::log_queue_bytes_max / flood_line_bytes;

void flood(base::Logger& logger) {
  for (std::size_t i = 0; i < flood_lines; ++i)
    logger.info("test", "{}", std::string(flood_line_bytes, 'x'));
}

std::string read_until(int descriptor, std::string_view end) {
  std::string text;
  std::array<char, 4096> bytes{};
  while (!text.ends_with(end)) {
    const ssize_t count = ::read(descriptor, bytes.data(), bytes.size());
    REQUIRE(count > 0);
    text.append(bytes.data(), static_cast<std::size_t>(count));
  }
  return text;
}

}  // namespace

TEST_CASE("log lines that nobody reads are dropped, counted and reported later") {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  {
    base::Logger logger(base::LogLevel::info, base::LogFormat::text, ends[1]);
    flood(logger);
    const std::uint64_t dropped = logger.dropped_lines();
    CHECK(dropped > 0);
    const std::string text = read_until(ends[0], "collects the log\n");
    CHECK(text.find(fmt::format("warning log: dropped {} log lines", dropped)) != text.npos);
    CHECK(std::ranges::count(text, '\n') - 1 + dropped == flood_lines);
    logger.info("test", "the last line");
  }
  CHECK(read_until(ends[0], "\n").ends_with("test: the last line\n"));
  for (const int end : ends) ::close(end);
}

TEST_CASE("a logger can be destroyed while its pipe is full") {
  std::signal(SIGPIPE, SIG_IGN);
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  {
    base::Logger logger(base::LogLevel::info, base::LogFormat::text, ends[1]);
    flood(logger);
    CHECK(logger.dropped_lines() > 0);
  }
  // Closing the read end of the pipe ends the writer thread's blocked write. The write end stays
  // open, because that thread may still use it.
  ::close(ends[0]);
}
