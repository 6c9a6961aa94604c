// Replaces the file of a DHCP server and reloads the server, in an order that leaves it working
// after any failure or crash. It blocks, and it runs on the command's only thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "transfer/export/writer.hpp"

namespace syncer::dhcp {

struct Server {
  transfer::ExportFormat format = transfer::ExportFormat::kea;
  std::string file;            // An absolute path without symbolic links.
  std::string configuration;   // The main configuration. It is empty for dnsmasq.
  std::string reload_command;  // If this is empty, Kea is reloaded through its socket.
  std::string socket;
};

enum class Installed : std::uint8_t {
  unchanged,
  reloaded,
  reload_pending,  // The file is in place, but Kea is not running.
};

// The error says what failed and in which state the file and the server are.
base::Result<Installed, std::string> install(const Server& server, const std::string& text,
                                             bool is_forced);

base::Result<std::string, std::string> read_file(std::string_view path);
// Replaces a file atomically. It keeps its owner and mode, and a new file is readable by everyone.
base::Result<base::Ok, std::string> replace_file(const std::string& path, std::string_view text);
// Returns the absolute path without symbolic links. The file need not exist.
std::string resolved_path(std::string_view path);

}  // namespace syncer::dhcp
