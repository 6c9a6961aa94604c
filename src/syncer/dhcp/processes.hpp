// Runs configuration checkers and reload commands, and sends commands to Kea's control socket.
// Every call blocks for at most `command_time_max`.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "syncer/follow/program.hpp"

namespace syncer::dhcp {

// Runs a program, which is looked up in PATH and in the sbin directories. On failure, returns a
// phrase such as "exited with code 1", followed by the last lines of the program's output. The
// caller puts the program's name before that phrase.
base::Result<base::Ok, std::string> run_program(std::vector<std::string> words);

struct KeaError {
  enum class Kind : std::uint8_t { not_running, unsupported, failed };
  Kind kind = Kind::failed;
  std::string message;
};

// Sends a command to Kea's control socket, and returns the arguments of the response.
base::Result<boost::json::value, KeaError> send_to_kea(const std::string& socket_path,
                                                       std::string_view command,
                                                       const boost::json::object& arguments = {});

}  // namespace syncer::dhcp
