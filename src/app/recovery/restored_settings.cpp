#include "app/recovery/restored_settings.hpp"

#include <fmt/format.h>

#include "base/file.hpp"
#include "base/try.hpp"
#include "cli/common/output.hpp"
#include "net/authority.hpp"
#include "server/config/options.hpp"
#include "server/config/settings.hpp"

namespace server {
namespace {

std::expected<state::Retention, std::string> configured_retention(const ClusterConfig& config) {
  ServerOptions options;
  for (const char* option : {"history-retention", "audit-retention"}) {
    const Setting& setting = server_setting(option);
    const auto given = config.settings.find(std::string(setting.file_key));
    if (given == config.settings.end()) continue;
    if (const auto done = apply_setting(setting, given->first, given->second, options); !done)
      return std::unexpected(done.error().message);
  }
  return state::Retention{options.history_days, options.audit_days};
}

std::string describe_retention(state::Retention retention) {
  const auto period = [](std::uint32_t days) {
    return days == 0 ? "forever" : fmt::format("for {} day{}", days, days == 1 ? "" : "s");
  };
  return fmt::format("history {} and the audit log {}", period(retention.history_days),
                     period(retention.audit_days));
}

std::string retention_note(const std::optional<state::Provenance>& source, state::Retention kept) {
  if (!source)
    return "Note: the backup records no retention, so no history or audit entry is deleted until "
           "you set one.\n";
  if (source->retention == kept)
    return fmt::format("Note: like the backup's source, this server keeps {}.\n",
                       describe_retention(kept));
  return fmt::format("Note: the backup's source kept {}.\nThis server keeps {}.\n",
                     describe_retention(source->retention), describe_retention(kept));
}

std::expected<void, std::string> write_restored_file(const std::filesystem::path& file,
                                                     std::string_view text) {
  if (const auto ec = base::replace_file(file, text, base::Durability::synced, base::owner_only))
    return std::unexpected(fmt::format("cannot write {}: {}", file.string(), ec.message()));
  return {};
}

}  // namespace

std::expected<std::string, std::string> inherit_retention(
    const std::optional<state::Provenance>& source, ClusterConfig* cluster,
    const std::filesystem::path& directory) {
  const bool is_cluster = cluster != nullptr;
  TRY(const auto configured, configured_retention(is_cluster ? *cluster : ClusterConfig()));
  // The invitation may be newer than the backup, so neither shortens the other's periods.
  const state::Retention kept =
      source ? state::longer_retention(source->retention, configured) : state::Retention();
  TRY_VOID(write_restored_file(directory / state::provenance_name,
                               state::encode_provenance({.retention = kept})));
  if (is_cluster) {
    if (kept.history_days != configured.history_days)
      cluster->settings["history_retention"] = std::to_string(kept.history_days);
    if (kept.audit_days != configured.audit_days)
      cluster->settings["audit_retention"] = std::to_string(kept.audit_days);
  } else {
    TRY_VOID(write_restored_file(directory / restored_retention_name,
                                 fmt::format("{}\n", kept.history_days)));
  }
  if (source && source->retention == configured) return std::string();
  return retention_note(source, kept) +
         (is_cluster ? "To change that, use `ipam config set` with history_retention or "
                       "audit_retention.\nGive all nodes the same values. An old invitation does "
                       "not carry a changed value.\n"
                     : "--history-retention, --audit-retention and their environment variables "
                       "override that.\n");
}

std::string compare_authorities(const state::Provenance& source, const ClusterConfig& invited,
                                const std::filesystem::path& directory) {
  const auto& settings = invited.settings;
  if (source.ca_fingerprint.empty() || !invited.has_authority() ||
      !settings.contains("peer_tls_ca"))
    return {};
  const auto own = net::identify_authority(directory / settings.at("peer_tls_ca"),
                                           directory / settings.at("peer_tls_ca_key"));
  if (!own) return fmt::format("Warning: the invitation's CA is unusable: {}\n", own.error());
  if (own->fingerprint == source.ca_fingerprint) return {};
  std::string_view verdict = "Both have the same age, so check which one your clients trust.";
  if (own->not_before > source.ca_not_before)
    verdict = "The invitation's CA is newer, as expected if you changed the keys after the backup.";
  if (own->not_before < source.ca_not_before)
    verdict =
        "The backup's CA is newer, so this node has keys that were replaced and may have "
        "leaked.\nEmpty it, and restore with a newer invitation or with `ipam cluster create "
        "--from`.";
  return fmt::format(
      "Warning: the invitation has another CA than the backup's cluster.\n"
      "  invitation: sha256 {}\n  backup:     sha256 {}\n{}\n",
      own->fingerprint, cli::printable(source.ca_fingerprint), verdict);
}

}  // namespace server
