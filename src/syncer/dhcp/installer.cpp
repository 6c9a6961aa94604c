#include "syncer/dhcp/installer.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <limits>
#include <optional>
#include <system_error>

#include "base/file.hpp"
#include "cli/common/draft_file.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/decisions.hpp"
#include "syncer/dhcp/processes.hpp"

namespace syncer::dhcp {
namespace {

using Done = base::Result<base::Ok, std::string>;

// While this file exists, the DHCP server may not have read the present file.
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

// A failed reload makes Kea stop serving, so the server's own checker first reads a copy of the
// main configuration that includes the draft. Kea's config-test command would not notice that the
// main configuration on disk is broken.
Done check_draft(const Server& server, const std::string& draft) {
  if (server.configuration.empty()) return base::Ok{};
  const auto original = read_file(server.configuration);
  if (!original) return base::fail(original.error());
  const bool is_kea = server.format == transfer::ExportFormat::kea;
  const auto is_file = [&](std::string_view path) { return resolved_path(path) == server.file; };
  const auto text = with_include_replaced(*original, is_file, draft);
  if (!text)
    return base::fail(fmt::format(
        "{} does not include the file. Add this line to it: {}", server.configuration,
        is_kea ? fmt::format(R"("subnet4": <?include "{}"?>)", server.file)
               : fmt::format(R"(include "{}";)", server.file)));
  // The copy is never finished, so it stays private and is removed at the end.
  cli::DraftFile copy(server.configuration + ".check");
  if (!copy.write(*text)) return base::fail(copy.error());
  const auto checked = is_kea ? run_program({"kea-dhcp4", "-t", copy.draft()})
                              : run_program({"dhcpd", "-t", "-cf", copy.draft()});
  if (checked) return base::Ok{};
  return base::fail(fmt::format("the check of {} with the new file failed. `{} -t` {}",
                                server.configuration, is_kea ? "kea-dhcp4" : "dhcpd",
                                checked.error()));
}

// Removes the marker if the server has read the file.
base::Result<Reload, std::string> reload(const Server& server) {
  if (server.reload_command.empty()) {
    auto reloaded = reload_kea(server.socket);
    if (!reloaded || *reloaded == Reload::not_running) return reloaded;
  } else if (const auto ran = run_program({"/bin/sh", "-c", server.reload_command}); !ran) {
    return base::fail(fmt::format("`{}` {}", server.reload_command, ran.error()));
  }
  // A marker that stays causes only another reload.
  static_cast<void>(remove_file(marker_of(server)));
  return Reload::done;
}

// Returns a sentence about the result.
std::string roll_back(const Server& server, const std::optional<std::string>& previous) {
  const Done restored = previous ? replace_file(server.file, *previous) : remove_file(server.file);
  if (!restored) return "The previous file could not be restored: " + restored.error();
  const auto reloaded = reload(server);
  if (reloaded && *reloaded == Reload::done) return "The previous file was restored and reloaded";
  return "The previous file was restored but could not be reloaded either, so check that the DHCP "
         "server is running";
}

}  // namespace

base::Result<Installed, std::string> install(const Server& server, const std::string& text,
                                             bool is_forced) {
  const auto refuse = [&server](const std::string& reason) {
    return base::fail(fmt::format("{} was not changed: {}", server.file, reason));
  };
  std::optional<std::string> previous;
  if (!is_missing(server.file)) {
    auto present = read_file(server.file);
    if (!present) return refuse(present.error());
    previous = *std::move(present);
  }
  if (previous == text && is_missing(marker_of(server))) return Installed::unchanged;
  if (previous && !is_forced) {
    if (const auto allowed = check_removals(*previous, text); !allowed)
      return refuse(allowed.error());
  }

  cli::DraftFile draft(server.file);
  if (!draft.inherit_access() || !draft.write(text) || !draft.sync()) return refuse(draft.error());
  if (const auto checked = check_draft(server, draft.draft()); !checked)
    return refuse(checked.error());
  if (const auto marked = replace_file(marker_of(server), ""); !marked)
    return refuse(marked.error());
  if (!draft.finish(true)) return base::fail(draft.error());

  const auto reloaded = reload(server);
  if (reloaded) return *reloaded == Reload::done ? Installed::reloaded : Installed::reload_pending;
  return base::fail(fmt::format(
      "the DHCP server did not reload {}. {}. The cause: {}", server.file,
      previous == text ? "The reload is still pending" : roll_back(server, previous),
      reloaded.error()));
}

base::Result<std::string, std::string> read_file(std::string_view path) {
  const auto fail = [path](std::string_view reason) {
    return base::fail(fmt::format("{} cannot be read: {}", path, reason));
  };
  std::error_code ec;
  if (!std::filesystem::is_regular_file(path, ec))
    return fail(ec ? ec.message() : "it is not a regular file");
  // A regular file has an end, and the generated files grow with the address plan.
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
