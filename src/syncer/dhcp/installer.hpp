// Replaces the generated file of a DHCP server and makes the server load it. The steps are ordered
// so that the DHCP server keeps working after any failure or crash. All calls block, and run on the
// command's only thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncer/dhcp/kea_config.hpp"
#include "syncer/dhcp/kea_control.hpp"
#include "syncer/dhcp/reload_timing.hpp"
#include "transfer/export/writer.hpp"

namespace syncer::dhcp {

struct Server {
  transfer::ExportFormat format = transfer::ExportFormat::kea;
  // The path of the generated file. It is absolute and has no symbolic links.
  std::string file = {};
  std::string configuration = {};  // The path of the main configuration file. Empty for dnsmasq.
  // The command that reloads the DHCP server. If it is empty, Kea's control socket is used.
  std::string reload_command = {};
  // The path of Kea's control socket. If it is empty, the path is read from Kea's configuration.
  std::string socket = {};
  std::optional<std::chrono::seconds> reload_interval = {};
  // If true, reloads are never postponed, even if that interrupts a high-availability pair.
  bool reloads_at_once = false;

  bool is_kea() const { return transfer::is_kea_format(format); }
  const KeaFamily& family() const {
    return transfer::dhcp::kea_family(transfer::dhcp_family_of(format));
  }
};

struct Installed {
  enum class Kind : std::uint8_t {
    unchanged,
    updated,  // Kea applied the change without a reload.
    reloaded,
    not_running,  // The file is in place, and Kea is not running.
    postponed,    // The file is in place, and Kea must not be reloaded yet.
    // The file is in place, and the reload waits only for the primary server of the
    // high-availability pair to reload first.
    awaiting_turn,
    busy,  // The file is in place, and Kea has refused the reload for the moment.
  };
  Kind kind = Kind::unchanged;
  std::string reason = {};  // Why the reload is pending.
  std::optional<Outage> outage = {};
  bool is_verified = false;  // True if the DHCP server was asked what it serves.

  bool is_postponed() const {
    return kind == Kind::postponed || kind == Kind::awaiting_turn || kind == Kind::busy;
  }
  bool is_pending() const { return is_postponed() || kind == Kind::not_running; }
  bool is_in_sync() const { return !is_pending() && !outage; }
};

class Installer {
 public:
  using Warn = std::function<void(const std::string&)>;
  // A callback that can veto the replacement of the file. It receives the file's current content,
  // and fails with the reason if it refuses the change.
  using Guard = std::function<std::expected<void, std::string>(const std::string&)>;

  Installer(Server server, Warn warn) : server_(std::move(server)), warn_(std::move(warn)) {}

  // Installs `text` as the new file and makes the DHCP server use it. A null `guard` also
  // confirms dangerous changes of subnets. The error says what failed and in which state the file
  // and the server are. `pool_guard` receives what Kea serves instead of the file, if that is
  // known, because Kea may still run with its former configuration. `own_check` is a check
  // that the caller has already made. Its error is reported together with those of the guards.
  std::expected<Installed, std::string> install(
      const std::string& text, const Guard& guard, const Guard& pool_guard = nullptr,
      const std::expected<void, std::string>& own_check = {});

  // Fails if a guard would stop install(). This changes nothing.
  std::expected<void, std::string> rehearse(const std::string& text, const Guard& guard,
                                            const Guard& pool_guard);

  // Checks whether the reload that install() postponed must still wait. Returns the reason as an
  // Installed value if so, and otherwise nullopt. This is much cheaper than install(). Call it
  // every second, so that a member of a high-availability pair notices when its partner reloads.
  std::optional<Installed> still_postponed();

  // Returns whether Kea has started or stopped since it was last asked, or an outage has begun or
  // ended. This is also cheap.
  bool has_status_changed();

  // Describes the settings that the last round found to endanger later changes.
  std::vector<std::string> setting_warnings() const;

 private:
  using Outcome = std::expected<Installed, std::string>;
  struct Work;

  bool uses_socket() const { return server_.reload_command.empty(); }
  bool can_ask() const { return server_.is_kea() && (uses_socket() || !settings_.socket.empty()); }
  std::string socket() const;
  std::expected<void, std::string> check_socket() const;
  std::expected<void, std::string> prepare(Work& work);
  std::expected<void, std::string> examine(Work& work, const Guard& guard, const Guard& pool_guard);
  void ask_kea(Work& work);
  bool needs_unlimited_rejections(const Work& work) const;
  std::expected<void, std::string> run_guards(const Work& work, const Guard& guard,
                                              const Guard& pool_guard) const;
  Outcome apply(Work& work);
  Outcome reload_when_due(Work& work);
  std::optional<ReloadNeeded> send_commands(Work& work, const std::vector<KeaCommand>& commands);
  Installed finish(const Work& work, Installed::Kind kind);
  void warn_of_reload(const ReloadNeeded& needed);
  std::expected<std::optional<Installed>, std::string> reason_to_wait();
  Installed not_running() const;
  Outcome reload();
  std::string roll_back(const std::optional<std::string>& previous);

  const Server server_;
  const Warn warn_;
  KeaSettings settings_;             // Kea's settings, which every round reads again.
  std::optional<KeaStatus> status_;  // Kea's last status, or nullopt if it did not respond.
  ReloadTiming timing_;
  // The fault that remained after the last reload. It causes no more reloads of the same file.
  std::string lasting_fault_;
  std::string reload_warning_;
};

// Runs Kea's checker with this list of subnets in place of the generated file.
std::expected<void, std::string> check_subnet_list(const Server& server,
                                                   const KeaSettings& settings,
                                                   std::string_view subnets);

bool is_missing(const std::string& path);
std::expected<std::string, std::string> read_file(std::string_view path);
// Replaces a file atomically. An existing file keeps its owner and mode, and a new file is readable
// by everyone.
std::expected<void, std::string> replace_file(const std::string& path, std::string_view text);
// Returns the absolute path without symbolic links. The file need not exist.
std::string resolved_path(std::string_view path);

}  // namespace syncer::dhcp
