#include "syncer/dhcp/installer.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <deque>
#include <filesystem>
#include <limits>
#include <map>
#include <system_error>

#include "base/file.hpp"
#include "cli/common/draft_file.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/kea_control.hpp"
#include "syncer/dhcp/processes.hpp"
#include "syncer/dhcp/sync_state.hpp"
#include "transfer/dhcp/limits.hpp"

namespace syncer::dhcp {
namespace {

using Done = base::Result<base::Ok, std::string>;

// Returns the path of the marker file. While the marker exists, the DHCP server may not have loaded
// the current version of the generated file.
std::string marker_of(const Server& server) { return server.file + ".reload"; }

bool is_missing(const std::string& path) {
  std::error_code ec;
  return std::filesystem::status(path, ec).type() == std::filesystem::file_type::not_found;
}

Done remove_file(const std::string& path) {
  std::error_code ec;
  std::filesystem::remove(path, ec);
  if (ec) return base::fail(fmt::format("{} cannot be removed: {}", path, ec.message()));
  return base::Ok{};
}

// Holds temporary copies of the DHCP server's configuration files, so that a draft of the generated
// file can be checked. Each file that includes the generated file, directly or indirectly, is
// copied and changed to include the draft. The name of each copy is derived from the generated
// file's name, so that two processes can check the same configuration. The destructor removes the
// copies.
class ConfigurationCopies {
 public:
  ConfigurationCopies(const Server& server, const std::string& draft)
      : file_(server.file), replacements_{{server.file, draft}} {}

  // Copies a configuration file and returns the name of the copy. Returns nullopt if the file does
  // not include the generated file, directly or indirectly. Unreadable and circular includes are
  // left for the DHCP server's checker to report.
  std::optional<std::string> copy_of(std::string_view path, std::size_t depth) {
    const auto [entry, is_new] = replacements_.try_emplace(resolved_path(path));
    if (!is_new || depth > transfer::dhcp::include_depth_max) return entry->second;
    const auto original = read_file(path);
    if (!original) {
      if (depth == 0) error_ = original.error();
      return std::nullopt;
    }
    const auto text = with_includes_replaced(
        *original, [&](std::string_view included) { return copy_of(included, depth + 1); });
    if (!text) return std::nullopt;
    cli::DraftFile& copy = copies_.emplace_back(fmt::format("{}.check{}", file_, copies_.size()));
    if (!copy.write(*text)) error_ = copy.error();
    entry->second = copy.draft();
    return entry->second;
  }

  const std::string& error() const { return error_; }

 private:
  const std::string file_;
  std::map<std::string, std::optional<std::string>> replacements_;
  std::deque<cli::DraftFile> copies_;
  std::string error_;
};

// Runs the DHCP server's own configuration checker on the draft of the new file, because Kea stops
// serving after a failed reload. The checker reads a copy of the main configuration that includes
// the draft. Kea's config-test command is not used, because it would miss errors in the main
// configuration on disk.
Done check_draft(const Server& server, const std::string& draft) {
  if (server.configuration.empty()) return base::Ok{};
  const bool is_kea = server.format == transfer::ExportFormat::kea;
  ConfigurationCopies copies(server, draft);
  const auto copy = copies.copy_of(server.configuration, 0);
  if (!copies.error().empty()) return base::fail(copies.error());
  if (!copy)
    return base::fail(
        fmt::format("{} does not include the file. Add this line to it: {}", server.configuration,
                    is_kea ? fmt::format(R"("subnet4": <?include "{}"?>)", server.file)
                           : fmt::format(R"(include "{}";)", server.file)));
  const auto checked =
      is_kea ? run_program({"kea-dhcp4", "-t", *copy}) : run_program({"dhcpd", "-t", "-cf", *copy});
  if (checked) return base::Ok{};
  return base::fail(fmt::format("the check of {} with the new file failed. `{} -t` {}",
                                server.configuration, is_kea ? "kea-dhcp4" : "dhcpd",
                                checked.error()));
}

// Returns the path of the control socket according to Kea's configuration. A relative name is
// resolved against Kea's socket directory, as Kea does.
std::string configured_socket(const KeaSettings& settings) {
  if (settings.socket.empty()) return default_kea_socket;
  const char* const folder = std::getenv("KEA_CONTROL_SOCKET_DIR");
  return std::filesystem::path(folder != nullptr ? folder : "/run/kea") / settings.socket;
}

template <typename ClockType>
ReloadTiming::Time milliseconds_of() {
  return std::chrono::duration_cast<ReloadTiming::Time>(ClockType::now().time_since_epoch());
}

std::string not_reloaded(const Server& server, std::string_view state, std::string_view cause) {
  return fmt::format("the DHCP server did not reload {}. {}. The cause: {}", server.file, state,
                     cause);
}

std::string not_changed(const Server& server, std::string_view reason) {
  return fmt::format("{} was not changed: {}", server.file, reason);
}

constexpr std::string_view still_pending = "The reload is still pending";

}  // namespace

base::Result<Installed, std::string> Installer::install(const std::string& text,
                                                        const Guard& guard) {
  const auto refuse = [this](std::string_view reason) {
    return base::fail(not_changed(server_, reason));
  };
  std::optional<std::string> previous;
  if (!is_missing(server_.file)) {
    auto present = read_file(server_.file);
    if (!present) return refuse(present.error());
    previous = *std::move(present);
  }
  const bool was_in_sync = is_missing(marker_of(server_));
  if (was_in_sync) timing_.reset();
  if (previous == text && was_in_sync) return Installed{};
  if (uses_socket()) {
    const auto is_file = [this](std::string_view path) {
      return resolved_path(path) == server_.file;
    };
    settings_ = read_kea_settings(server_.configuration, is_file, read_file);
    if (const auto wrong = check_socket()) return refuse(*wrong);
  }
  if (previous == text) return finish_pending();
  if (previous && guard)
    if (const auto refusal = guard(*previous)) return refuse(*refusal);

  cli::DraftFile draft(server_.file);
  if (!draft.inherit_access() || !draft.write(text) || !draft.sync()) return refuse(draft.error());
  if (const auto checked = check_draft(server_, draft.draft()); !checked)
    return refuse(checked.error());
  if (const auto marked = replace_file(marker_of(server_), ""); !marked)
    return refuse(marked.error());
  if (!draft.finish(true)) return base::fail(draft.error());

  // Try to update Kea without a reload, but only if Kea is known to have loaded the previous file.
  // After an interrupted round, Kea may have loaded either file.
  if (previous && was_in_sync && update_without_reload(*previous, text))
    return Installed{Installed::Kind::updated};
  const auto waiting = reason_to_wait();
  if (!waiting) return base::fail(not_reloaded(server_, still_pending, waiting.error()));
  if (const std::optional<Installed>& pending = *waiting) return *pending;
  auto reloaded = reload();
  if (!reloaded) return base::fail(not_reloaded(server_, roll_back(previous), reloaded.error()));
  return reloaded;
}

std::optional<Installed> Installer::still_postponed() {
  if (is_missing(marker_of(server_))) return std::nullopt;
  const auto waiting = reason_to_wait();
  if (!waiting) return std::nullopt;
  const std::optional<Installed>& pending = *waiting;
  return pending && pending->is_postponed() ? pending : std::nullopt;
}

std::string Installer::socket() const {
  return server_.socket.empty() ? configured_socket(settings_) : server_.socket;
}

// Returns an error message if --socket is wrong. The option may differ from the path in Kea's
// configuration, for example if Kea runs in a container. It is therefore wrong only if Kea responds
// at the configured path but not at the --socket path.
std::optional<std::string> Installer::check_socket() const {
  const std::string configured = configured_socket(settings_);
  if (settings_.socket.empty() || socket() == configured || send_to_kea(socket(), "version-get") ||
      !send_to_kea(configured, "version-get"))
    return std::nullopt;
  return fmt::format("Kea does not respond on {}, but on {}, which {} names. Omit --socket",
                     socket(), configured, server_.configuration);
}

// Performs a pending reload if it is due. The configuration is checked again first, because it may
// have been edited since the file was installed.
Installer::Outcome Installer::finish_pending() {
  const auto waiting = reason_to_wait();
  if (!waiting) return base::fail(not_reloaded(server_, still_pending, waiting.error()));
  if (const std::optional<Installed>& pending = *waiting) return *pending;
  if (const auto checked = check_draft(server_, server_.file); !checked)
    return base::fail(not_reloaded(server_, still_pending, checked.error()));
  auto reloaded = reload();
  if (!reloaded) return base::fail(not_reloaded(server_, still_pending, reloaded.error()));
  return reloaded;
}

bool Installer::update_without_reload(const std::string& previous, const std::string& text) {
  if (!uses_socket()) return false;
  const auto updated = update_kea(socket(), previous, text, settings_.is_top_level);
  if (updated) return remove_file(marker_of(server_)).ok();
  if (!updated.error().is_expected) warn_("Kea needs a reload, because " + updated.error().reason);
  return false;
}

base::Result<std::optional<Installed>, std::string> Installer::reason_to_wait() {
  const std::optional<Installed> none;
  if (!uses_socket() || server_.reloads_at_once) return none;
  const auto pair = read_pair_status(socket());
  if (!pair) {
    timing_.reset();
    if (pair.error().kind == KeaError::Kind::not_running) return std::optional(not_running());
    return base::fail(pair.error().message);
  }
  if (pair->has_value() && !std::exchange(has_warned_of_pair_, true))
    warn_(
        "every reload interrupts the DHCP service of a high-availability pair. Use Kea 3.0 with "
        "the hooks libdhcp_host_cmds and libdhcp_subnet_cmds, which needs no reloads, or shorten "
        "the interruption with \"heartbeat-delay\": 1000");
  ReloadTiming::Situation situation{
      .pair = *pair, .heartbeat = settings_.heartbeat, .interval = server_.reload_interval};
  if (const auto reloaded_ms = read_sync_state(server_.file).reloaded_ms)
    situation.since_reload =
        milliseconds_of<std::chrono::system_clock>() - ReloadTiming::Time(*reloaded_ms);
  const auto wait = timing_.postponement(situation, milliseconds_of<std::chrono::steady_clock>());
  if (!wait) return none;
  return std::optional(
      Installed{wait->awaits_turn ? Installed::Kind::awaiting_turn : Installed::Kind::postponed,
                wait->reason});
}

Installed Installer::not_running() const {
  return {Installed::Kind::not_running,
          fmt::format("Kea is not listening on {}. If Kea is running, check its control socket and "
                      "--socket",
                      socket())};
}

// Reloads the DHCP server, and removes the marker file once the server has loaded the new file.
Installer::Outcome Installer::reload() {
  if (uses_socket()) {
    const auto reloaded = send_to_kea(socket(), "config-reload");
    if (!reloaded && reloaded.error().kind == KeaError::Kind::not_running) return not_running();
    // Record the time even if the reload failed. A failed reload also interrupts DHCP service, so
    // the minimum interval between reloads applies to it too.
    timing_.reset();
    SyncState state = read_sync_state(server_.file);
    state.reloaded_ms =
        static_cast<std::uint64_t>(milliseconds_of<std::chrono::system_clock>().count());
    if (const auto written = write_sync_state(server_.file, state); !written)
      warn_("the time of the reload was not recorded: " + written.error());
    if (!reloaded) return base::fail(reloaded.error().message);
  } else if (const auto ran = run_program({"/bin/sh", "-c", server_.reload_command}); !ran) {
    return base::fail(fmt::format("`{}` {}", server_.reload_command, ran.error()));
  }
  // A failure to remove the marker is ignored, because it only causes one more reload.
  static_cast<void>(remove_file(marker_of(server_)));
  return Installed{Installed::Kind::reloaded};
}

// Restores the previous file after a failed reload, and returns a sentence that describes the
// result. This reload is never postponed, because Kea serves no clients after a failed reload.
std::string Installer::roll_back(const std::optional<std::string>& previous) {
  const Done restored =
      previous ? replace_file(server_.file, *previous) : remove_file(server_.file);
  if (!restored) return "The previous file could not be restored: " + restored.error();
  const auto reloaded = reload();
  if (reloaded && !reloaded->is_pending()) return "The previous file was restored and reloaded";
  return "The previous file was restored but could not be reloaded either, so check that the DHCP "
         "server is running";
}

base::Result<std::string, std::string> read_file(std::string_view path) {
  const auto fail = [path](std::string_view reason) {
    return base::fail(fmt::format("{} cannot be read: {}", path, reason));
  };
  std::error_code ec;
  if (!std::filesystem::is_regular_file(path, ec))
    return fail(ec ? ec.message() : "it is not a regular file");
  // Read the file without a size limit, because generated files grow with the address plan. The
  // check above excludes devices and pipes, which could be endless.
  auto text = base::read_file(path, std::numeric_limits<std::size_t>::max());
  if (!text) return fail(text.error().message());
  return *std::move(text);
}

base::Result<base::Ok, std::string> replace_file(const std::string& path, std::string_view text) {
  cli::DraftFile draft(path);
  if (draft.inherit_access() && draft.write(text) && draft.sync() && draft.finish(true))
    return base::Ok{};
  return base::fail(draft.error());
}

std::string resolved_path(std::string_view path) {
  std::error_code ec;
  const auto absolute = std::filesystem::absolute(path, ec);
  if (ec) return std::string(path);
  const auto canonical = std::filesystem::weakly_canonical(absolute, ec);
  return ec ? absolute.string() : canonical.string();
}

}  // namespace syncer::dhcp
