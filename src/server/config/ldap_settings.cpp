#include "server/config/ldap_settings.hpp"

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "cli/common/output.hpp"
#include "client/endpoint.hpp"
#include "ipam/model/plan_limits.hpp"
#include "ldap/settings.hpp"
#include "server/config/options.hpp"

namespace server {
namespace {

std::expected<client::Endpoint, std::string> parse_ldap_url(std::string_view url) {
  constexpr std::string_view scheme = "ldaps://";
  if (!base::equal_ignoring_case(url.substr(0, scheme.size()), scheme))
    return std::unexpected(
        "does not begin with ldaps://. Passwords need TLS, and StartTLS is not "
        "supported");
  url.remove_prefix(scheme.size());
  const std::string authority(base::take_until(url, '/'));
  if (!url.empty()) return std::unexpected("has a path. Give the base with --ldap-base");
  // A group of another domain could have the name of a group that has a grant.
  if (authority.ends_with(":3269"))
    return std::unexpected("is a global catalog, which mixes several domains. Use port 636");
  const bool has_port = authority.contains(':') && !authority.ends_with(']');
  return client::parse_endpoint(has_port ? authority : authority + ":636");
}

Step read_ldap_urls(std::string_view name, const std::string& text, ServerOptions& options) {
  options.ldap.servers.clear();
  for (const std::string_view url : base::split_list(text, ", ")) {
    const auto endpoint = parse_ldap_url(url);
    if (!endpoint)
      return std::unexpected(
          cli::usage(fmt::format("{} takes URLs such as ldaps://dc1.example.com, but '{}' {}", name,
                                 cli::printable(url), endpoint.error())));
    options.ldap.servers.push_back(*endpoint);
  }
  if (options.ldap.is_on()) return {};
  return std::unexpected(cli::usage(fmt::format("{} must not be empty", name)));
}

std::string show_ldap_urls(const ServerOptions& options) {
  std::string text;
  for (const client::Endpoint& endpoint : options.ldap.servers)
    text += (text.empty() ? "" : ",") + ldap::url_of(endpoint);
  return text;
}

}  // namespace

Kind ldap_url_kind() { return SpecialKind{read_ldap_urls, show_ldap_urls, ""}; }

Step check_ldap_settings(const ServerOptions& options) {
  const ldap::Settings& settings = options.ldap;
  const auto refuse = [](const std::string& message) {
    return std::unexpected(cli::usage(message));
  };
  for (const auto& [option, value] : {std::pair("--ldap-base", &settings.search_base),
                                      std::pair("--ldap-bind-dn", &settings.bind_dn),
                                      std::pair("--ldap-password-file", &settings.password_file)}) {
    if (settings.is_on() && value->empty())
      return refuse(fmt::format("--ldap-url needs {}", option));
    if (!settings.is_on() && !value->empty())
      return refuse(fmt::format("{} needs --ldap-url", option));
  }
  if (!settings.is_on()) {
    if (!settings.ca_file.empty()) return refuse("--ldap-ca-file needs --ldap-url");
    if (!options.checked_user) return {};
    return refuse("--check-directory needs --ldap-url. Give it the same options, variables or "
                  "--cluster --config as the server");
  }
  if (!options.oidc.issuer.empty())
    return refuse("--ldap-url cannot be combined with --oidc-issuer; choose one way to sign in");
  if (!options.auth_required)
    return refuse(
        "--ldap-url needs --auth required, because otherwise every client has full access");
  if (options.public_origin.empty())
    return refuse("--ldap-url needs --public-url, at which the web UI asks for passwords");
  if (!settings.search_base.contains('=') || settings.issuer().size() > ipam::issuer_bytes_max)
    return refuse("--ldap-base must be a distinguished name such as dc=example,dc=com");
  return {};
}

}  // namespace server
