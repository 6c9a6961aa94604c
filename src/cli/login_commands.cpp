#include "cli/login_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "base/try.hpp"
#include "base/unicode.hpp"
#include "cli/commands.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/saved_login.hpp"
#include "cli/support/secret_input.hpp"
#include "cli/target.hpp"
#include "net/certificate.hpp"
#include "net/loopback.hpp"

namespace cli {
namespace {

// The CA is copied, because users delete their download. A client certificate is renewed in place.
CommandResult add_tls_to_login(const net::ClientTls& tls, SavedLogin& login) {
  std::error_code ec;
  for (const std::string& file : {tls.ca_file, tls.certificate_file, tls.key_file})
    if (std::filesystem::is_other(file, ec))
      return std::unexpected(
          usage(fmt::format("{} is a pipe or a device; use a regular file", file)));
  if (const auto context = net::TlsContext::client(tls); !context)
    return std::unexpected(failed(context.error()));
  if (!tls.certificate_file.empty()) {
    login.client_certificate_file = std::filesystem::absolute(tls.certificate_file, ec).string();
    login.client_key_file = std::filesystem::absolute(tls.key_file, ec).string();
  }
  if (tls.ca_file.empty()) return {};
  const auto text = net::read_pem_file(tls.ca_file);
  if (!text) return std::unexpected(failed(text.error()));
  login.authorities = base::without_byte_order_mark(*text);
  return {};
}

using LoginUrls = std::vector<client::ServerUrl>;

// An argument defines the URLs, whereas --server and IPAM_SERVER select a saved login as usual.
std::expected<LoginUrls, CommandError> choose_login_urls(const Arguments& arguments,
                                                         const Environment& environment) {
  if (!arguments.positionals().empty()) return parse_server_urls("URL", arguments.positional(0));
  const auto current = read_login(environment);
  const bool has_option = arguments.has("server");
  if (const auto text = has_option ? arguments.get("server") : environment.get("IPAM_SERVER")) {
    TRY(const auto urls, parse_server_urls(has_option ? "--server" : "IPAM_SERVER", *text));
    const SavedLogin* const saved = current ? current->saved_for(urls) : nullptr;
    return saved != nullptr ? saved->urls : urls;
  }
  if (!current) return std::unexpected(usage("there is no login to renew. Run `ipam login URL`"));
  if (current->problem.empty()) return current->urls;
  return std::unexpected(failed(fmt::format(
      "cannot renew the login in {}: {}. Run `ipam login URL`", current->file, current->problem)));
}

// Returns the saved login of this cluster, or one without URLs.
SavedLogin former_login(const LoginUrls& urls, const Environment& environment) {
  for (const SavedLogin& login : read_logins(environment))
    if (login.shares_url(urls)) return login;
  return {};
}

// A secret is shown only once, so a user who replaces the CA may have no other copy than `saved`.
std::expected<std::string, CommandError> read_login_token(const std::string& saved,
                                                          const Arguments& arguments,
                                                          const Environment& environment, Io& io) {
  if (arguments.has("token")) return choose_token(arguments, environment);
  if (environment.get("IPAM_TOKEN")) {
    io.print_note("Note: using the token in IPAM_TOKEN. To enter another one, unset that variable");
    return choose_token(arguments, environment);
  }
  const std::string_view hint = saved.empty() ? "" : "; press Enter to keep the saved one";
  TRY(auto token, read_secret_input(io, fmt::format("Token (not shown{}): ", hint)));
  if (token.empty()) return saved;
  if (!has_only_token_characters(token))
    return std::unexpected(usage("the input contains a character that is not valid in a token"));
  return token;
}

struct TokenHolder {
  std::string name;
  std::string expires_at;  // It is empty if the token is permanent.
};
using HolderResult = std::expected<TokenHolder, CommandError>;

HolderResult user_at(const Hooks& hooks, const net::ClientTls& tls, const client::ServerUrl& url,
                     const std::string& token) {
  TRY(const auto target, connect_to(hooks, tls, "URL", to_string(url)));
  Client node(*target.connection, target.name, token);
  node.set_url_source("this command");
  TRY(const auto response, node.get("/whoami"));
  TRY(const auto caller, node.object(response));
  if (!caller.contains("user")) return std::unexpected(node.not_ipam());
  return TokenHolder{text_of(caller, "user"), text_of(caller, "expires_at")};
}

// Checks every URL, because a wrong one would otherwise go unnoticed until a failover. Nodes may be
// down, provided that one accepts the token.
HolderResult check_login(const Hooks& hooks, const net::ClientTls& tls, const SavedLogin& login,
                         std::ostream& warnings) {
  std::optional<TokenHolder> user;
  for (const client::ServerUrl& url : login.urls) {
    const auto found = user_at(hooks, tls, url, login.token);
    if (found) {
      user = *found;
      continue;
    }
    CommandError error = found.error();
    if (error.status == 401 && login.token.empty())
      error.message = "a token is needed. Enter it at the prompt, or pass it on standard input";
    if (!error.message.contains(to_string(url)))
      error.message = fmt::format("{}: {}", to_string(url), error.message);
    const bool is_down = error.code == ExitCode::not_reachable || error.status >= 500;
    if (!is_down || (!user && &url == &login.urls.back())) {
      error.message += ". The login was not saved";
      return std::unexpected(std::move(error));
    }
    warnings << "Warning: " << error.message << '\n';
  }
  return user.value_or(TokenHolder());
}

// Completes `login` with the former CA and client certificate, unless it works only without them.
// That happens if the server now has a public certificate, so only explicit URLs get a second try.
HolderResult check_renewal(const Hooks& hooks, const net::ClientTls& given,
                           const SavedLogin& former, bool has_explicit_urls, SavedLogin& login,
                           Io& io) {
  const net::ClientTls tls = former.completed(given);
  if (tls.ca_file == given.ca_file && tls.certificate_file == given.certificate_file)
    return check_login(hooks, given, login, io.err);
  std::ostringstream warnings;
  auto user = check_login(hooks, tls, login, warnings);
  if (!user && user.error().status == 0 && has_explicit_urls) {
    std::ostringstream later_warnings;
    if (auto second = check_login(hooks, given, login, later_warnings)) {
      io.err << later_warnings.str() << "Note: the saved certificates are no longer used\n";
      return second;
    }
  }
  io.err << warnings.str();
  if (given.ca_file.empty()) login.authorities = former.authorities;
  if (given.certificate_file.empty()) {
    login.client_certificate_file = former.client_certificate_file;
    login.client_key_file = former.client_key_file;
  }
  return user;
}

void report_default_login(const Environment& environment, Io& io) {
  if (const auto current = read_login(environment); current && current->problem.empty())
    io.out << fmt::format("Your commands default to {}\n", current->url_list());
}

void report_other_logins(const Environment& environment, const SavedLogin& login,
                         const SavedLogin& former, Io& io) {
  for (const SavedLogin& other : read_logins(environment))
    if (other.file != login.file && other.problem.empty())
      io.print_note(fmt::format("Note: your login to {} remains, and --server selects it",
                                other.url_list()));
  if (!login.has_urls(former.urls))
    io.print_note("Note: this replaces your login to " + former.url_list());
}

void report_other_targets(const Environment& environment, const Hooks& hooks,
                          const SavedLogin& login, Io& io) {
  for (const char* const variable : {"IPAM_SERVER", "IPAM_DB_PATH"})
    if (environment.get(variable))
      io.err << fmt::format("Warning: {0} overrides the login, so run `unset {0}`\n", variable);
  // Other commands do not repeat this, because a saved URL is often another name of that service.
  const std::vector<RunningServer> servers = hooks.machine_servers();
  if (!servers.empty() && !is_saved_server(login, servers.front()))
    io.print_note("Note: your commands no longer default to this machine's service at " +
                  printable(servers.front().url));
}

CommandResult log_in(const Arguments& arguments, const Environment& environment, const Hooks& hooks,
                     Io& io) {
  const auto file = login_file(environment);
  if (!file)
    return std::unexpected(
        failed("cannot save a login; set XDG_CONFIG_HOME or HOME to an absolute path"));
  TRY(auto urls, choose_login_urls(arguments, environment));
  const SavedLogin former = former_login(urls, environment);
  SavedLogin login{.file = *file, .urls = std::move(urls)};
  const bool renews = arguments.has("renew");
  if (renews && !former.has_urls(login.urls))
    return std::unexpected(failed(
        fmt::format("there is no login to renew for {}. Run `ipam login URL`", login.url_list())));
  if (renews) login = {.file = former.file, .urls = former.urls};
  net::ClientTls tls;
  if (std::ranges::any_of(login.urls, &client::ServerUrl::tls)) {
    TRY(tls, choose_tls(arguments, environment));
    TRY_VOID(add_tls_to_login(tls, login));
  }
  for (const client::ServerUrl& url : login.urls)
    if (!url.tls && !net::is_loopback(url.endpoint.host))
      io.print_note("Warning: a token is sent to " + to_string(url) + " without encryption");
  const bool has_explicit_urls = !arguments.positionals().empty();
  if (!has_explicit_urls) io.err << fmt::format("Logging in to {}\n", login.url_list());
  const std::string saved_token = former.has_urls(login.urls) ? former.token : "";
  TRY(login.token, read_login_token(saved_token, arguments, environment, io));
  TRY(const auto user, check_renewal(hooks, tls, former, has_explicit_urls, login, io));
  TRY_VOID(renews ? renew_login(login, environment) : write_login(login, environment));
  io.print_steps(fmt::format("Logged in to {} as {}\nThe login is saved in {}\n", login.url_list(),
                             printable(user.name), printable(login.file)));
  if (!user.expires_at.empty())
    io.out << "The token expires at "
           << printable(io.is_terminal ? shown_time(user.expires_at) : user.expires_at) << '\n';
  if (renews) {
    report_default_login(environment, io);
    return {};
  }
  report_other_logins(environment, login, former, io);
  report_other_targets(environment, hooks, login, io);
  return {};
}

CommandResult log_out(const Arguments& arguments, const Environment& environment, Io& io) {
  const auto text = arguments.positionals().empty() ? arguments.get("server")
                                                    : std::optional(arguments.positional(0));
  LoginUrls urls;
  if (text) {
    TRY(urls, parse_server_urls("URL", *text));
  }
  TRY(const auto removed, remove_logins(urls, environment));
  if (removed.empty())
    io.out << "No login is saved" << (text ? " for " + printable(*text) : "") << '\n';
  for (const SavedLogin& login : removed) {
    io.out << fmt::format("Removed the login in {}{}\n", printable(login.file),
                          login.urls.empty() ? "" : " for " + login.url_list());
    if (!login.token.empty()) io.out << "Its token remains valid until it expires or is revoked\n";
  }
  report_default_login(environment, io);
  return {};
}

}  // namespace

CommandSpec login_spec() {
  return {"login",
          "Save a server and a token for later commands. The token is read from the terminal or "
          "from standard input, unless --token or IPAM_TOKEN gives it. After a check, it is saved "
          "with the URLs and the CA of --ca-cert in the private file ipam/login below "
          "XDG_CONFIG_HOME (default ~/.config). The latest login is the default, and --server "
          "selects that of another cluster.",
          {{"URL", "comma-separated URLs of the nodes; omit them to renew the login", true}},
          {{"renew", 0, "", "replace the token of a saved login, and keep the default cluster"}},
          {"ipam login https://node1:8080,https://node2:8080 --ca-cert ca.pem",
           "ipam login https://ipam.example.com < token.txt"}};
}

CommandSpec logout_spec() {
  return {"logout",
          "Remove saved logins. Their tokens are not revoked.",
          {{"URL", "remove only this cluster's login", true}},
          {},
          {"ipam logout"}};
}

int run_login(const std::vector<std::string>& args, const Environment& environment,
              const Hooks& hooks, Io& io) {
  return run_foreign(login_spec(), args, io, [&](const Arguments& arguments) {
    return log_in(arguments, environment, hooks, io);
  });
}

int run_logout(const std::vector<std::string>& args, const Environment& environment, Io& io) {
  return run_foreign(logout_spec(), args, io, [&](const Arguments& arguments) {
    return log_out(arguments, environment, io);
  });
}

}  // namespace cli
