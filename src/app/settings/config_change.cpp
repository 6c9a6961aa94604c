#include "app/settings/config_change.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/algorithm/string/replace.hpp>
#include <cerrno>
#include <ctime>
#include <filesystem>
#include <utility>

#include "base/file.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "net/authority.hpp"
#include "server/config/invitation.hpp"
#include "server/config/options.hpp"
#include "server/config/peer_tls.hpp"

namespace server {
namespace {

using StartWarnings = std::expected<std::vector<std::string>, std::string>;

// New files wait beside their targets with their final owner, so a running node can read each one
// from the moment at which it is renamed.
class StagedFiles {
 public:
  StagedFiles() = default;
  StagedFiles(const StagedFiles&) = delete;
  StagedFiles& operator=(const StagedFiles&) = delete;
  ~StagedFiles() {
    for (const auto& file : files_) ::unlink(draft_of(file.target).c_str());
  }

  static std::filesystem::path draft_of(const std::filesystem::path& target) {
    return target.parent_path() / fmt::format(".{}.draft", target.filename().string());
  }

  // The file gets the owner of `model`, and also its mode unless that is a directory.
  std::expected<void, std::string> stage(const std::string& target, const std::string& source,
                                         std::string_view content, const std::string& model) {
    struct stat like = {};
    if (::stat(model.c_str(), &like) != 0) return std::unexpected("cannot find " + model);
    std::erase_if(files_, [&target](const File& file) { return file.target == target; });
    files_.push_back({target, source});
    const auto draft = draft_of(target);
    const auto mode = std::filesystem::perms(like.st_mode) & std::filesystem::perms::all;
    auto ec = base::replace_file(draft, content, base::Durability::synced,
                                 S_ISDIR(like.st_mode) ? base::owner_only : mode);
    const bool needs_owner = ::geteuid() == 0 || ::geteuid() != like.st_uid;
    if (!ec && needs_owner && ::lchown(draft.c_str(), like.st_uid, like.st_gid) != 0)
      ec.assign(errno, std::generic_category());
    if (ec) return std::unexpected(fmt::format("cannot write {}: {}", target, ec.message()));
    return {};
  }

  std::string with_source_names(std::string message) const {
    for (const auto& file : files_)
      boost::replace_all(message, draft_of(file.target).string(), file.source);
    return message;
  }

  std::expected<void, cli::CommandError> install() const {
    for (const auto& file : files_) {
      std::error_code ec;
      std::filesystem::rename(draft_of(file.target), file.target, ec);
      if (!ec) ec = base::sync_parent_directory(file.target);
      if (ec)
        return std::unexpected(cli::failed(fmt::format(
            "cannot replace {}: {}. The change may be incomplete, so repeat it before a restart",
            file.target, ec.message())));
    }
    return {};
  }

 private:
  struct File {
    std::string target;
    std::string source;
  };
  std::vector<File> files_;
};

StartWarnings check_start(const ServerOptions& options) {
  std::vector<std::string> warnings = options.ignored;
  const std::time_t now = std::time(nullptr);
  if (!options.issued_certificate.empty())
    TRY_VOID(net::issue_certificate(
        {options.peer_tls_ca, options.peer_tls_ca_key, "trial", {"localhost"}, now}));
  if (options.tls_cert != options.issued_certificate) {
    TRY(const auto context, net::TlsContext::server({options.tls_cert, options.tls_key, "", ""}));
    for (const net::Lifetime& lifetime : context->lifetimes())
      if (!lifetime.includes(now)) warnings.push_back(lifetime.describe(now));
  }
  if (options.peer_tls_cert != options.issued_certificate) {
    TRY(const auto loaded, load_peer_tls(options));
    if (!loaded.refusal.empty()) warnings.push_back(loaded.refusal);
  }
  for (const std::string& ca : {options.tls_client_ca, options.ldap.ca_file, options.oidc.ca_file})
    if (!ca.empty()) TRY_VOID(net::TlsContext::client({ca, "", "", "", ""}));
  return warnings;
}

StartWarnings stage_and_check(const ConfigChange& change, const cli::Environment& environment,
                              StagedFiles& staged) {
  const std::string& file = change.file;
  ClusterConfig trial = change.config;
  for (const auto& [key, source] : change.sources) {
    const auto content = base::read_file(source, invitation_bytes_max);
    if (!content)
      return std::unexpected(fmt::format("cannot read {}: {}", source, content.error().message()));
    if (base::trim(*content, base::white_space).empty())
      return std::unexpected(source + " is empty");
    std::string& name = trial.settings[key];
    TRY_VOID(staged.stage(std::filesystem::path(file).replace_filename(name), source, *content,
                          data_directory(trial, file)));
    name = StagedFiles::draft_of(name);
  }
  TRY_VOID(staged.stage(file, file, serialize_cluster_config(trial), file));
  const auto options =
      parse_server_options({"--cluster", "--config", StagedFiles::draft_of(file)}, environment);
  if (!options) return std::unexpected(options.error().message);
  TRY_VOID(staged.stage(file, file, serialize_cluster_config(change.config), file));
  return check_start(*options);
}

}  // namespace

std::expected<std::vector<std::string>, cli::CommandError> apply_config_change(
    const ConfigChange& change, const cli::Environment& environment) {
  StagedFiles staged;
  auto warnings = stage_and_check(change, environment, staged);
  if (!warnings)
    return std::unexpected(
        cli::failed(staged.with_source_names(warnings.error()) + ". Nothing was changed"));
  TRY_VOID(staged.install());
  for (std::string& warning : *warnings) warning = staged.with_source_names(warning);
  return std::move(*warnings);
}

}  // namespace server
