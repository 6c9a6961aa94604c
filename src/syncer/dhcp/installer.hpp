// Replaces the generated file of a DHCP server and makes the server load it. The steps are ordered
// so that the DHCP server keeps working after any failure or crash. All calls block, and run on the
// command's only thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "syncer/dhcp/reload_timing.hpp"
#include "transfer/export/writer.hpp"

namespace syncer::dhcp {

inline constexpr const char* default_kea_socket = "/run/kea/kea4-ctrl-socket";

struct Server {
  transfer::ExportFormat format = transfer::ExportFormat::kea;
  std::string file = {};            // An absolute path without symbolic links.
  std::string configuration = {};   // The path of the main configuration file. Empty for dnsmasq.
  std::string reload_command = {};  // If this is empty, Kea is controlled through its socket.
  std::string socket = {};          // If this is empty, the configuration names the socket.
  std::optional<std::chrono::seconds> reload_interval = {};
  // If true, reloads are never postponed, even if that interrupts a high-availability pair.
  bool reloads_at_once = false;
};

struct Installed {
  enum class Kind : std::uint8_t {
    unchanged,
    updated,  // Kea applied the change without a reload.
    reloaded,
    not_running,  // The file is in place, and Kea is not running.
    postponed,    // The file is in place, and Kea must not be reloaded yet.
    // Like `postponed`, but only because the primary server of the pair reloads first.
    awaiting_turn,
  };
  Kind kind = Kind::unchanged;
  std::string reason = {};  // Why the reload is pending.

  bool is_postponed() const { return kind == Kind::postponed || kind == Kind::awaiting_turn; }
  bool is_pending() const { return is_postponed() || kind == Kind::not_running; }
};

class Installer {
 public:
  using Warn = std::function<void(const std::string&)>;
  // A Guard receives the content of the present file. It returns the reason why the file must not
  // be replaced, or nullopt to allow the replacement.
  using Guard = std::function<std::optional<std::string>(const std::string&)>;

  Installer(Server server, Warn warn) : server_(std::move(server)), warn_(std::move(warn)) {}

  // Installs `text` as the new file and makes the DHCP server use it. `guard` may be null. The
  // error says what failed and in which state the file and the server are.
  base::Result<Installed, std::string> install(const std::string& text, const Guard& guard);

  // Returns the postponed state if the reload that install() postponed must still wait, and
  // otherwise nullopt. This is much cheaper than install(). Calling it every second lets a member
  // of a high-availability pair notice when its partner reloads.
  std::optional<Installed> still_postponed();

 private:
  using Outcome = base::Result<Installed, std::string>;

  bool uses_socket() const { return server_.reload_command.empty(); }
  std::string socket() const;
  std::optional<std::string> check_socket() const;
  Outcome finish_pending();
  bool update_without_reload(const std::string& previous, const std::string& text);
  base::Result<std::optional<Installed>, std::string> reason_to_wait();
  Installed not_running() const;
  Outcome reload();
  std::string roll_back(const std::optional<std::string>& previous);

  const Server server_;
  const Warn warn_;
  KeaSettings settings_;  // The settings are read again before each change.
  ReloadTiming timing_;
  bool has_warned_of_pair_ = false;
};

base::Result<std::string, std::string> read_file(std::string_view path);
// Replaces a file atomically. An existing file keeps its owner and mode, and a new file is readable
// by everyone.
base::Result<base::Ok, std::string> replace_file(const std::string& path, std::string_view text);
// Returns the absolute path without symbolic links. The file need not exist.
std::string resolved_path(std::string_view path);

}  // namespace syncer::dhcp
