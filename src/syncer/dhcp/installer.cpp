#include "syncer/dhcp/installer.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <limits>
#include <map>
#include <system_error>
#include <tuple>

#include "base/file.hpp"
#include "base/try.hpp"
#include "cli/common/draft_file.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/kea_comparison.hpp"
#include "syncer/dhcp/kea_requirements.hpp"
#include "syncer/dhcp/lease_safety.hpp"
#include "syncer/dhcp/processes.hpp"
#include "syncer/dhcp/sync_state.hpp"
#include "transfer/dhcp/limits.hpp"

namespace syncer::dhcp {
namespace {

using Done = std::expected<void, std::string>;

// Returns the path of the marker file. While the marker exists, the DHCP server may not have loaded
// the current version of the generated file. For Kea, it lists the outlines of the earlier versions
// (kea_comparison.hpp). An empty marker means that only a reload can bring the server up to date.
std::string marker_of(const Server& server) { return server.file + ".reload"; }

Done remove_file(const std::string& path) {
  std::error_code ec;
  std::filesystem::remove(path, ec);
  if (ec) return std::unexpected(fmt::format("{} cannot be removed: {}", path, ec.message()));
  return {};
}

// Holds temporary copies of the DHCP server's configuration files, so that a draft of the generated
// file can be checked. Each file that includes the generated file, directly or indirectly, is
// copied and changed to include the draft. The name of each copy is derived from the generated
// file's name, so that two processes can check the same configuration. The destructor removes the
// copies.
class ConfigurationCopies {
 public:
  ConfigurationCopies(const Server& server, const std::string& draft, std::optional<Account> reader)
      : file_(server.file), reader_(std::move(reader)), replacements_{{server.file, draft}} {}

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
    // The copy keeps the mode 0600, because a configuration can contain passwords.
    if (!copy.write(*text))
      error_ = copy.error();
    else if (reader_ && ::lchown(copy.draft().c_str(), reader_->user, reader_->group) != 0)
      error_ = fmt::format("{} cannot be given to Kea's user: {}", copy.draft(),
                           std::generic_category().message(errno));
    entry->second = copy.draft();
    return entry->second;
  }

  const std::string& error() const { return error_; }

 private:
  const std::string file_;
  const std::optional<Account> reader_;
  std::map<std::string, std::optional<std::string>> replacements_;
  std::deque<cli::DraftFile> copies_;
  std::string error_;
};

// Returns the user who will read Kea's files, or nullopt to check them as the current user. A check
// as root would accept files that Kea cannot read. Under Debian's AppArmor profile, it would also
// fail to open files that Kea can read.
std::optional<Account> kea_account(const Server& server, const std::string& socket) {
  if (auto owner = unprivileged_owner_of(socket)) return owner;
  return unprivileged_owner_of(std::filesystem::path(server.file).parent_path());
}

// Runs the DHCP server's own configuration checker on the draft of the new file, because Kea stops
// serving after a failed reload. The checker reads a copy of the main configuration that includes
// the draft. Kea's config-test command is not used, because it would miss errors in the main
// configuration on disk.
Done check_draft(const Server& server, const std::string& socket, const std::string& draft) {
  if (server.configuration.empty()) return {};
  const bool is_kea = server.is_kea();
  const std::string program(is_kea ? server.family().program : "dhcpd");
  const auto reader = is_kea ? kea_account(server, socket) : std::nullopt;
  ConfigurationCopies copies(server, draft, reader);
  const auto copy = copies.copy_of(server.configuration, 0);
  if (!copies.error().empty()) return std::unexpected(copies.error());
  if (!copy)
    return std::unexpected(fmt::format(
        "{} does not include the file. Add this line to it: {}", server.configuration,
        is_kea ? fmt::format(R"("{}": <?include "{}"?>)", server.family().subnets, server.file)
               : fmt::format(R"(include "{}";)", server.file)));
  // The directory of Kea's log lock may be missing or read-only.
  const auto checked =
      is_kea ? run_program({"env", "KEA_LOCKFILE_DIR=none", program, "-t", *copy}, reader)
             : run_program({program, "-t", "-cf", *copy});
  if (checked) return {};
  std::string user;
  if (reader)
    user = fmt::format(" as the user {}",
                       reader->name.empty() ? std::to_string(reader->user) : reader->name);
  return std::unexpected(fmt::format("the check of {} with the new file failed. `{} -t`{} {}",
                                     server.configuration, program, user, checked.error()));
}

// Returns the path of the control socket according to Kea's configuration. A relative name is
// resolved against Kea's socket directory, as Kea does.
std::string configured_socket(const KeaSettings& settings) {
  if (settings.socket.empty()) return std::string(settings.family.default_socket);
  const char* const folder = std::getenv("KEA_CONTROL_SOCKET_DIR");
  return std::filesystem::path(folder != nullptr ? folder : "/run/kea") / settings.socket;
}

std::string socket_of(const Server& server, const KeaSettings& settings) {
  return server.socket.empty() ? configured_socket(settings) : server.socket;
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

void add_refusal(std::expected<void, std::string>& allowed,
                 const std::expected<void, std::string>& more) {
  if (more) return;
  allowed =
      allowed.has_value()
          ? more
          : std::unexpected(fmt::format("{}. In addition, {}", allowed.error(), more.error()));
}

constexpr std::string_view still_pending = "The reload is still pending";

}  // namespace

// What one call of install() knows about the file and the DHCP server.
struct Installer::Work {
  const std::string& text;
  std::optional<std::string> previous = {};
  bool is_new = false;        // True if `text` differs from `previous`.
  bool is_checked = false;    // True if the server's checker has accepted `text`.
  bool needs_reload = false;  // True if the marker is empty, or will be.
  // The remaining members are used only for Kea.
  boost::json::array wanted = {};
  boost::json::array replaced = {};  // The subnets of `previous`, if the file is new.
  boost::json::array former = {};    // The outlines for the marker.
  std::optional<boost::json::array> served = {};
  std::optional<KeaError> error = {};  // Why Kea did not say what it serves.
  std::string fault = {};              // What commands or a reload must correct in Kea.
  std::optional<Outage> outage = {};   // What Kea's settings or status show to be wrong.
  bool has_hooks = false;              // True if Kea can take changes as commands.
};

Installer::Outcome Installer::install(const std::string& text, const Guard& guard,
                                      const Guard& pool_guard,
                                      const std::expected<void, std::string>& own_check) {
  const auto refuse = [this](std::string_view reason) {
    return std::unexpected(not_changed(server_, reason));
  };
  Work work{text};
  auto allowed = examine(work, guard, pool_guard);
  add_refusal(allowed, own_check);
  if (!allowed) return refuse(allowed.error());
  if (!work.is_new) return apply(work);

  cli::DraftFile draft(server_.file);
  if (!draft.inherit_access() || !draft.write(text) || !draft.sync()) return refuse(draft.error());
  if (const auto checked = check_draft(server_, socket(), draft.draft()); !checked)
    return refuse(checked.error());
  work.is_checked = true;
  const std::string marker = work.needs_reload ? "" : boost::json::serialize(work.former);
  if (const auto marked = replace_file(marker_of(server_), marker); !marked)
    return refuse(marked.error());
  if (!draft.finish(true)) return std::unexpected(draft.error());
  lasting_fault_.clear();
  return apply(work);
}

std::expected<void, std::string> Installer::rehearse(const std::string& text, const Guard& guard,
                                                     const Guard& pool_guard) {
  Work work{text};
  return examine(work, guard, pool_guard);
}

std::expected<void, std::string> Installer::examine(Work& work, const Guard& guard,
                                                    const Guard& pool_guard) {
  TRY_VOID(prepare(work));
  ask_kea(work);
  settings_.needs_unlimited_rejections = needs_unlimited_rejections(work);
  return run_guards(work, guard, pool_guard);
}

// Reads the file, the marker and Kea's settings.
std::expected<void, std::string> Installer::prepare(Work& work) {
  if (!is_missing(server_.file)) {
    auto present = read_file(server_.file);
    if (!present) return std::unexpected(present.error());
    work.previous = *std::move(present);
  }
  work.is_new = work.previous != work.text;
  const bool is_marked = !is_missing(marker_of(server_));
  work.needs_reload = !uses_socket() && (work.is_new || is_marked);
  if (!server_.is_kea()) return {};

  auto wanted = parse_kea_subnets(work.text);
  if (!wanted) return std::unexpected("the export cannot be read as a list of subnets");
  work.wanted = *std::move(wanted);
  const auto list_in = [&work](std::string_view text) {
    auto list = parse_kea_subnets(text);
    if (!list) work.needs_reload = true;
    return std::move(list).value_or(boost::json::array());
  };
  if (is_marked) {
    const auto marker = read_file(marker_of(server_));
    if (!marker) return std::unexpected(marker.error());
    work.former = list_in(*marker);
  }
  if (work.is_new && work.previous) work.replaced = list_in(*work.previous);
  add_outlines(work.former, work.replaced);
  const auto is_file = [this](std::string_view path) {
    return resolved_path(path) == server_.file;
  };
  settings_ = read_kea_settings(server_.configuration, is_file, read_file, server_.family());
  work.has_hooks = has_command_hooks(settings_.configured);
  return check_socket();
}

// Compares the running Kea with the wanted subnets, if the server has a control socket.
void Installer::ask_kea(Work& work) {
  status_.reset();
  work.served.reset();
  work.error.reset();
  work.fault.clear();
  work.outage.reset();
  if (!can_ask()) return;
  const auto status = read_kea_status(socket(), server_.family());
  if (!status) {
    work.error = status.error();
    return;
  }
  status_ = *status;
  work.outage = status->outage;
  const auto running = read_kea_configuration(socket(), server_.family());
  if (!running) {
    work.error = running.error();
    return;
  }
  if (auto checked = check_settings(Purpose::serving, *running, settings_); !checked)
    work.outage = Outage{checked.error()};
  work.has_hooks = has_command_hooks(*running);
  work.served = served_subnets(*running, work.wanted, work.former, settings_.other_subnets);
  if (const auto subnet = first_difference(*work.served, work.wanted))
    work.fault = fmt::format("Kea's subnet {} differs from the file", *subnet);
  else if (!status->recovered_interface.empty())
    work.fault = fmt::format("Kea has not opened the interface {}", status->recovered_interface);
}

// The program is asked for its version, because the file also changes while Kea is stopped.
bool Installer::needs_unlimited_rejections(const Work& work) const {
  if (!settings_.is_paired) return false;
  if (work.has_hooks && settings_.is_top_level && uses_socket()) return false;
  const auto version = run_program({std::string(server_.family().program), "-v"});
  return !version || !predates_rejection_limit(*version);
}

std::vector<std::string> Installer::setting_warnings() const {
  std::vector<std::string> warnings;
  if (uses_socket() && !status_)
    if (auto checked = check_settings(Purpose::controlling, settings_.configured, settings_);
        !checked)
      warnings.push_back(checked.error());
  for (const Purpose purpose : {Purpose::reloading, Purpose::changing_subnets})
    if (auto checked = check_settings(purpose, settings_.configured, settings_); !checked)
      warnings.push_back(checked.error());
  return warnings;
}

// The guards are reported together, because one --force confirms all of them.
std::expected<void, std::string> Installer::run_guards(const Work& work, const Guard& guard,
                                                       const Guard& pool_guard) const {
  TRY_VOID(check_pools(work.wanted, settings_));
  if (!guard) return {};
  std::expected<void, std::string> allowed;
  const auto add = [&allowed](const auto& more) { add_refusal(allowed, more); };
  if (work.is_new && work.previous) add(guard(*work.previous));
  if (pool_guard && work.served && !work.fault.empty())
    add(pool_guard(boost::json::serialize(*work.served)));
  else if (pool_guard && work.is_new && work.previous)
    add(pool_guard(*work.previous));
  // Without Kea's response or an earlier file, no change of subnets is known.
  const auto& on_disk = work.is_new && work.previous ? work.replaced : work.wanted;
  const auto& present = work.served ? *work.served : on_disk;
  auto safe = check_subnet_ids(present, work.wanted, settings_);
  // A change of IDs stops both members, so they cannot disagree about the subnets.
  if (safe) safe = check_partnership(present, work.wanted, settings_);
  add(safe);
  return allowed;
}

// Makes the DHCP server use the file, which is in place.
Installer::Outcome Installer::apply(Work& work) {
  using Kind = Installed::Kind;
  if (work.error && uses_socket()) {
    timing_.reset();
    if (work.error->kind == KeaError::Kind::not_running) return not_running();
    return std::unexpected(
        fmt::format("{} is up to date, but Kea could not be compared with it: {}", server_.file,
                    work.error->message));
  }
  if (work.needs_reload) return reload_when_due(work);
  if (work.fault.empty() || work.fault == lasting_fault_)
    return finish(work, work.is_new ? Kind::updated : Kind::unchanged);
  if (!uses_socket()) return reload_when_due(work);

  const auto commands =
      commands_for_kea(socket(), *work.served, work.wanted, settings_.is_top_level);
  const auto needed = commands ? send_commands(work, *commands) : commands.error();
  if (!needed) return finish(work, Kind::updated);
  warn_of_reload(*needed);
  return reload_when_due(work);
}

// Returns nullopt if Kea serves the file after the commands. The check also proves that Kea's
// configuration includes the file.
std::optional<ReloadNeeded> Installer::send_commands(Work& work,
                                                     const std::vector<KeaCommand>& commands) {
  if (commands.empty()) return ReloadNeeded{work.fault};
  work.is_checked = work.is_checked || check_draft(server_, socket(), server_.file).has_value();
  if (!work.is_checked) return ReloadNeeded{work.fault};
  for (const KeaCommand& command : commands)
    if (const auto sent = send_to_kea(socket(), command.name, command.arguments); !sent)
      return ReloadNeeded{sent.error().message};
  work.former.clear();
  ask_kea(work);
  if (work.error) return ReloadNeeded{work.error->message};
  if (!work.fault.empty()) return ReloadNeeded{work.fault};
  return std::nullopt;
}

// Reloads the DHCP server unless it must wait. A file from an earlier round is checked again first,
// because the main configuration may have been edited since then.
Installer::Outcome Installer::reload_when_due(Work& work) {
  const auto waiting = reason_to_wait();
  if (!waiting) return std::unexpected(not_reloaded(server_, still_pending, waiting.error()));
  if (std::optional<Installed> pending = *waiting) {
    if (work.outage && !work.outage->is_temporary) pending->outage = work.outage;
    return *pending;
  }
  if (!work.is_checked)
    if (const auto checked = check_draft(server_, socket(), server_.file); !checked)
      return std::unexpected(not_reloaded(server_, still_pending, checked.error()));
  auto reloaded = reload();
  if (!reloaded)
    return std::unexpected(
        not_reloaded(server_, work.is_new ? roll_back(work.previous) : std::string(still_pending),
                     reloaded.error()));
  if (reloaded->is_pending()) return reloaded;
  work.former.clear();
  ask_kea(work);
  return finish(work, Installed::Kind::reloaded);
}

// Ends a round that has nothing more to try, and reports what Kea last said.
Installed Installer::finish(const Work& work, Installed::Kind kind) {
  timing_.reset();
  std::ignore = remove_file(marker_of(server_));
  lasting_fault_ = work.fault;
  Installed installed{.kind = kind, .is_verified = work.served.has_value()};
  if (work.error && uses_socket())
    installed.outage = Outage{work.error->message};
  else if (work.outage)
    installed.outage = work.outage;
  else if (!work.fault.empty())
    installed.outage = Outage{fmt::format("{} even after a reload. Check that Kea runs with {}",
                                          work.fault, server_.configuration)};
  return installed;
}

void Installer::warn_of_reload(const ReloadNeeded& needed) {
  if (needed.lacks_hooks && !(status_ && status_->pair)) return;
  const std::string warning =
      needed.lacks_hooks
          ? "every reload interrupts the DHCP service of a high-availability pair. Use Kea 3.0 "
            "with the hooks libdhcp_host_cmds and libdhcp_subnet_cmds, which needs no reloads, or "
            "shorten the interruption with \"heartbeat-delay\": 1000"
          : "Kea needs a reload, because " + needed.reason;
  if (std::exchange(reload_warning_, warning) != warning) warn_(warning);
}

bool Installer::has_status_changed() {
  if (!can_ask()) return false;
  const auto now = read_kea_status(socket(), server_.family());
  const auto before = std::exchange(status_, now ? std::optional(*now) : std::nullopt);
  if (!now || !before) return now.has_value() != before.has_value();
  return now->pid != before->pid || now->outage != before->outage ||
         now->recovered_interface != before->recovered_interface;
}

std::optional<Installed> Installer::still_postponed() {
  const auto waiting = reason_to_wait();
  if (!waiting) return std::nullopt;
  const std::optional<Installed>& pending = *waiting;
  return pending && pending->is_postponed() ? pending : std::nullopt;
}

std::string Installer::socket() const { return socket_of(server_, settings_); }

// Fails if --socket is wrong. The option may differ from the path in Kea's
// configuration, for example if Kea runs in a container. It is therefore wrong only if Kea responds
// at the configured path but not at the --socket path.
std::expected<void, std::string> Installer::check_socket() const {
  const std::string configured = configured_socket(settings_);
  if (settings_.socket.empty() || socket() == configured || send_to_kea(socket(), "version-get") ||
      !send_to_kea(configured, "version-get"))
    return {};
  return std::unexpected(
      fmt::format("Kea does not respond on {}, but on {}, which {} names. Omit --socket", socket(),
                  configured, server_.configuration));
}

std::expected<std::optional<Installed>, std::string> Installer::reason_to_wait() {
  const std::optional<Installed> none;
  if (!uses_socket() || server_.reloads_at_once) return none;
  const auto status = read_kea_status(socket(), server_.family());
  if (!status) {
    timing_.reset();
    if (status.error().kind == KeaError::Kind::not_running) return std::optional(not_running());
    return std::unexpected(status.error().message);
  }
  ReloadTiming::Situation situation{
      .pair = status->pair, .heartbeat = settings_.heartbeat, .interval = server_.reload_interval};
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
    if (!reloaded && reloaded.error().kind == KeaError::Kind::busy)
      return Installed{Installed::Kind::busy, "Kea is cleaning up its lease file"};
    // Record the time even if the reload failed. A failed reload also interrupts DHCP service, so
    // the minimum interval between reloads applies to it too.
    timing_.reset();
    SyncState state = read_sync_state(server_.file);
    state.reloaded_ms =
        static_cast<std::uint64_t>(milliseconds_of<std::chrono::system_clock>().count());
    if (const auto written = write_sync_state(server_.file, state); !written)
      warn_("the time of the reload was not recorded: " + written.error());
    if (!reloaded) {
      // Kea now serves nobody, although config-get may still match the file.
      if (const auto marked = replace_file(marker_of(server_), ""); !marked) warn_(marked.error());
      return std::unexpected(reloaded.error().message);
    }
  } else if (const auto ran = run_program({"/bin/sh", "-c", server_.reload_command}); !ran) {
    return std::unexpected(fmt::format("`{}` {}", server_.reload_command, ran.error()));
  }
  // A failure to remove the marker is ignored, because it only causes one more reload.
  std::ignore = remove_file(marker_of(server_));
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

std::expected<void, std::string> check_subnet_list(const Server& server,
                                                   const KeaSettings& settings,
                                                   std::string_view subnets) {
  cli::DraftFile draft(server.file);
  if (!draft.inherit_access() || !draft.write(subnets)) return std::unexpected(draft.error());
  return check_draft(server, socket_of(server, settings), draft.draft());
}

bool is_missing(const std::string& path) {
  std::error_code ec;
  return std::filesystem::status(path, ec).type() == std::filesystem::file_type::not_found;
}

std::expected<std::string, std::string> read_file(std::string_view path) {
  const auto fail = [path](std::string_view reason) {
    return std::unexpected(fmt::format("{} cannot be read: {}", path, reason));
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

std::expected<void, std::string> replace_file(const std::string& path, std::string_view text) {
  cli::DraftFile draft(path);
  if (draft.inherit_access() && draft.write(text) && draft.sync() && draft.finish(true)) return {};
  return std::unexpected(draft.error());
}

std::string resolved_path(std::string_view path) {
  std::error_code ec;
  const auto absolute = std::filesystem::absolute(path, ec);
  if (ec) return std::string(path);
  const auto canonical = std::filesystem::weakly_canonical(absolute, ec);
  return ec ? absolute.string() : canonical.string();
}

}  // namespace syncer::dhcp
