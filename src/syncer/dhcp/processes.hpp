// Runs configuration checkers and reload commands, and sends commands to Kea's control socket.
// Every call blocks for at most `command_time_max`.
#pragma once

#include <sys/types.h>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "syncer/follow/program.hpp"

namespace syncer::dhcp {

struct Account {
  uid_t user = 0;
  gid_t group = 0;
  std::string name = {};  // Empty if the user database has no entry.
};

// Returns the owner of a file, if this process is root and the owner is another user.
std::optional<Account> unprivileged_owner_of(const std::string& path);

// Runs a program, which is looked up in PATH and in the sbin directories, and returns the result of
// run_to_end(). REQUIRES: only root passes an account.
std::expected<std::string, std::string> run_program(std::vector<std::string> words,
                                                    const std::optional<Account>& account = {});

struct KeaError {
  enum class Kind : std::uint8_t {
    not_running,
    unsupported,
    busy,  // Kea refused the command before it changed anything, and will accept it later.
    failed,
  };
  Kind kind = Kind::failed;
  std::string message;
};

// Sends a command to Kea's control socket, and returns the arguments of the response.
std::expected<boost::json::value, KeaError> send_to_kea(const std::string& socket_path,
                                                        std::string_view command,
                                                        const boost::json::object& arguments = {});

}  // namespace syncer::dhcp
