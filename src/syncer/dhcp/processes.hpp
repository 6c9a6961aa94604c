// Talks to other processes on this machine: checkers, reload commands and Kea's control socket.
// Every call blocks, for at most `command_time_max`.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace syncer::dhcp {

inline constexpr std::chrono::seconds command_time_max{60};

// Runs a program, which is also sought in the sbin folders. The error continues a sentence about
// the program, as in "exited with code 1", and the end of its output follows on further lines.
base::Result<base::Ok, std::string> run_program(const std::vector<std::string>& words);

enum class Reload : std::uint8_t { done, not_running };

// Sends config-reload to Kea's control socket.
base::Result<Reload, std::string> reload_kea(const std::string& socket_path);

}  // namespace syncer::dhcp
