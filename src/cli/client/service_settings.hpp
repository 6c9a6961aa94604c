// Holds what a status reporter needs from its command, so that it need not know the command line.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <ostream>
#include <string>

#include "cli/client/client.hpp"

namespace cli {

struct ServiceSettings {
  using UseClient = std::function<void(Client&)>;

  Client& client;  // Only the command's thread may use this client.
  std::ostream& log;
  std::optional<std::string> name = {};
  std::optional<std::uint64_t> interval_seconds = {};
  bool is_dry_run = false;
  // Calls its argument with a client that has its own connection. Any
  // thread may call it.
  std::function<std::expected<void, CommandError>(const UseClient&)> with_new_client = {};
};

}  // namespace cli
