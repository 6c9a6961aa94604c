#include "server/config/proxy_settings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "cli/common/output.hpp"
#include "http/target.hpp"
#include "ipam/model/address.hpp"
#include "server/config/cluster_secret.hpp"
#include "server/config/options.hpp"

namespace server {

using cli::usage;

namespace {

std::string joined(const auto& items, const auto& text_of_item) {
  std::string text;
  for (const auto& item : items) text += (text.empty() ? "" : ",") + text_of_item(item);
  return text;
}

Step read_addresses(std::string_view name, const std::string& text, ServerOptions& options) {
  options.sign_in.addresses.clear();
  for (const std::string& item : cli::split_list(text)) {
    if (const auto address = ipam::parse_address(item)) {
      const int bits = address->family == ipam::Family::ipv4 ? 32 : 128;
      options.sign_in.addresses.push_back({*address, bits});
      continue;
    }
    const auto network = ipam::parse_prefix(item);
    if (!network)
      return std::unexpected(
          usage(fmt::format("{} must be addresses and networks, separated by commas: "
                            "{}",
                            name, cli::printable(network.error()))));
    options.sign_in.addresses.push_back(*network);
  }
  if (!options.sign_in.addresses.empty()) return {};
  return std::unexpected(usage(fmt::format("{} must not be empty", name)));
}

Step read_groups(std::string_view name, const std::string& text, ServerOptions& options) {
  options.sign_in.groups.clear();
  for (const std::string& item : cli::split_list(text)) {
    const std::size_t sign = item.rfind('=');
    if (sign == std::string::npos || sign == 0 || sign + 1 == item.size())
      return std::unexpected(
          usage(fmt::format("{} must be GROUP=TOKEN pairs, separated by commas, not "
                            "'{}'",
                            name, cli::printable(item))));
    options.sign_in.groups.push_back({item.substr(0, sign), item.substr(sign + 1)});
  }
  if (!options.sign_in.groups.empty()) return {};
  return std::unexpected(usage(fmt::format("{} must not be empty", name)));
}

// Parses the list of allowed CORS origins. Each origin is stored as browsers send it, without a
// path and without the scheme's default port.
Step read_origins(std::string_view name, const std::string& text, ServerOptions& options) {
  options.cors_origins.clear();
  for (std::string origin : cli::split_list(text)) {
    if (origin.ends_with('/')) origin.pop_back();
    const bool is_tls = origin.starts_with("https://");
    const std::string host =
        is_tls || origin.starts_with("http://") ? origin.substr(origin.find('/') + 2) : "";
    if (host.empty() || !http::is_host(host) || host.contains('*'))
      return std::unexpected(
          usage(fmt::format("{} must name each origin in full, such as "
                            "https://portal.example.com, separated by commas, not "
                            "'{}'",
                            name, cli::printable(origin))));
    if (origin.ends_with(is_tls ? ":443" : ":80")) origin.erase(origin.rfind(':'));
    options.cors_origins.push_back(std::move(origin));
  }
  if (!options.cors_origins.empty()) return {};
  return std::unexpected(usage(fmt::format("{} must not be empty", name)));
}

// Stores `text` in `header` if it is a valid HTTP header name. An invalid name is an error, because
// no request could have such a header.
Step read_header(std::string_view name, const std::string& text, std::string& header) {
  const auto is_good = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           c == '-' || c == '_';
  };
  if (text.empty() || !std::all_of(text.begin(), text.end(), is_good))
    return std::unexpected(
        usage(fmt::format("{} must be the name of a header, such as Remote-User, not "
                          "'{}'",
                          name, cli::printable(text))));
  header = text;
  return {};
}

Step read_groups_separator(std::string_view name, const std::string& text, ServerOptions& options) {
  if (text != "," && text != "|" && text != ";")
    return std::unexpected(
        usage(fmt::format("{} must be ',', '|' or ';', not '{}'", name, cli::printable(text))));
  options.sign_in.groups_separator = text;
  return {};
}

}  // namespace

Kind cors_origins_kind() {
  const auto show = [](const ServerOptions& options) {
    return joined(options.cors_origins, [](const std::string& origin) { return origin; });
  };
  return SpecialKind{read_origins, show, ""};
}

Kind proxy_addresses_kind() {
  return SpecialKind{read_addresses,
                     [](const ServerOptions& options) {
                       return joined(options.sign_in.addresses, [](const ipam::Prefix& prefix) {
                         return ipam::to_string(prefix);
                       });
                     },
                     ""};
}

Kind proxy_groups_kind() {
  return SpecialKind{read_groups,
                     [](const ServerOptions& options) {
                       return joined(options.sign_in.groups, [](const api::GroupToken& rule) {
                         return rule.group + "=" + rule.token;
                       });
                     },
                     ""};
}

Kind proxy_user_header_kind() {
  return SpecialKind{[](std::string_view name, const std::string& text, ServerOptions& options) {
                       return read_header(name, text, options.sign_in.user_header);
                     },
                     [](const ServerOptions& options) { return options.sign_in.user_header; },
                     "X-Forwarded-User"};
}

Kind proxy_groups_header_kind() {
  return SpecialKind{[](std::string_view name, const std::string& text, ServerOptions& options) {
                       return read_header(name, text, options.sign_in.groups_header);
                     },
                     [](const ServerOptions& options) { return options.sign_in.groups_header; },
                     "X-Forwarded-Groups"};
}

Kind proxy_groups_separator_kind() {
  return SpecialKind{read_groups_separator,
                     [](const ServerOptions& options) { return options.sign_in.groups_separator; },
                     ","};
}

Step complete_proxy_settings(ServerOptions& options) {
  const bool is_trusted = !options.sign_in.addresses.empty() || !options.proxy_secret_file.empty();
  const std::string option = options.sign_in.groups.empty() ? "--proxy-sign-in" : "--proxy-groups";
  if (options.sign_in.is_on() && !is_trusted)
    return std::unexpected(usage(option +
                                 " needs --proxy-addresses or --proxy-secret-file, "
                                 "because otherwise any client could forge the proxy's headers"));
  if (options.sign_in.is_on() && !options.auth_required)
    return std::unexpected(usage(option + " needs --auth required, because otherwise every client "
                                          "has full access"));
  if (options.proxy_secret_file.empty()) return {};
  const auto secret = read_cluster_secret(options.proxy_secret_file);
  if (!secret) return std::unexpected(usage(secret.error()));
  options.sign_in.secret_hash = base::sha256(*secret);
  return {};
}

}  // namespace server
