#include "server/config/oidc_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.hpp"
#include "cli/common/output.hpp"
#include "ipam/model/plan_limits.hpp"
#include "net/loopback.hpp"
#include "oidc/url.hpp"
#include "server/config/options.hpp"

namespace server {

namespace {

std::expected<oidc::Url, cli::CommandError> read_url_setting(std::string_view name,
                                                             const std::string& text,
                                                             std::string_view example,
                                                             bool allows_query = false) {
  auto url = oidc::parse_url(text);
  if (url && (allows_query || !text.contains('?'))) return std::move(*url);
  return std::unexpected(
      cli::usage(fmt::format("{} must be a URL such as {}, but '{}' {}", name, example,
                             cli::printable(text), url ? "has a query" : url.error())));
}

Step read_public_url(std::string_view name, const std::string& text, ServerOptions& options) {
  const auto url = read_url_setting(name, text, "https://ipam.example.com/");
  if (!url) return std::unexpected(url.error());
  if (!url->server.tls && !net::is_loopback(url->server.endpoint.host))
    return std::unexpected(cli::usage(fmt::format(
        "{} must use HTTPS unless its host is a loopback address, because sessions would otherwise "
        "cross the network unencrypted",
        name)));
  options.oidc.redirect_uri = text;
  options.public_origin = oidc::origin_of(*url);
  options.is_public_url_https = url->server.tls;
  return {};
}

Step read_oidc_issuer(std::string_view name, const std::string& text, ServerOptions& options) {
  std::string_view issuer = std::string_view(text).substr(0, text.find('?'));
  const bool is_document = issuer.ends_with(oidc::discovery_path);
  if (is_document) issuer.remove_suffix(oidc::discovery_path.size());
  const auto url = read_url_setting(name, text, "https://login.example.com", is_document);
  if (!url) return std::unexpected(url.error());
  if (!url->server.tls) return std::unexpected(cli::usage(fmt::format("{} must use HTTPS", name)));
  if (text.size() > ipam::issuer_bytes_max)
    return std::unexpected(
        cli::usage(fmt::format("{} can have at most {} bytes", name, ipam::issuer_bytes_max)));
  options.oidc.issuer = issuer;
  options.oidc.discovery_url = is_document ? text : "";
  return {};
}

// Returns the Kind for a setting whose value is a list separated by commas. The list of scopes may
// also be separated by spaces, as in OAuth, because a scope cannot contain a space.
template <std::vector<std::string> oidc::Settings::*list>
Kind oidc_list_kind() {
  const auto read = [](std::string_view name, const std::string& text,
                       ServerOptions& options) -> Step {
    const auto items = base::split_list(text, list == &oidc::Settings::scopes ? ", " : ",");
    if (items.empty())
      return std::unexpected(cli::usage(fmt::format("{} must not be empty", name)));
    (options.oidc.*list).assign(items.begin(), items.end());
    return {};
  };
  const auto show = [](const ServerOptions& options) {
    return fmt::format("{}", fmt::join(options.oidc.*list, ","));
  };
  return SpecialKind{read, show, ""};
}

}  // namespace

Kind public_url_kind() {
  return SpecialKind{read_public_url, [](const ServerOptions& o) { return o.oidc.redirect_uri; },
                     ""};
}

Kind oidc_issuer_kind() {
  const auto show = [](const ServerOptions& options) {
    return options.oidc.discovery_url.empty() ? options.oidc.issuer : options.oidc.discovery_url;
  };
  return SpecialKind{read_oidc_issuer, show, ""};
}

Kind oidc_scopes_kind() { return oidc_list_kind<&oidc::Settings::scopes>(); }
Kind oidc_name_claim_kind() { return oidc_list_kind<&oidc::Settings::name_claims>(); }
Kind oidc_groups_claim_kind() { return oidc_list_kind<&oidc::Settings::groups_claims>(); }

Step check_oidc_settings(const ServerOptions& options) {
  const oidc::Settings& settings = options.oidc;
  const auto refuse = [](const char* message) { return std::unexpected(cli::usage(message)); };
  if (settings.issuer.empty()) {
    if (!settings.client_id.empty()) return refuse("--oidc-client-id needs --oidc-issuer");
    if (!settings.secret_file.empty()) return refuse("--oidc-secret-file needs --oidc-issuer");
    return {};
  }
  if (!options.auth_required)
    return refuse(
        "--oidc-issuer needs --auth required, because otherwise every client has full access");
  if (settings.redirect_uri.empty())
    return refuse("--oidc-issuer needs --public-url, to which the provider sends people back");
  if (settings.client_id.empty()) return refuse("--oidc-issuer needs --oidc-client-id");
  if (settings.secret_file.empty()) return refuse("--oidc-issuer needs --oidc-secret-file");
  return {};
}

}  // namespace server
