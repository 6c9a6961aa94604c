#include "cli/login_commands.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/try.hpp"
#include "base/unicode.hpp"
#include "cli/commands.hpp"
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
      return base::fail(usage(fmt::format("{} is a pipe or a device; use a regular file", file)));
  if (const auto context = net::TlsContext::client(tls); !context)
    return base::fail(failed(context.error()));
  if (!tls.certificate_file.empty()) {
    login.client_certificate_file = std::filesystem::absolute(tls.certificate_file, ec).string();
    login.client_key_file = std::filesystem::absolute(tls.key_file, ec).string();
  }
  if (tls.ca_file.empty()) return base::Ok{};
  const auto text = net::read_pem_file(tls.ca_file);
  if (!text) return base::fail(failed(text.error()));
  login.authorities = base::without_byte_order_mark(*text);
  return base::Ok{};
}

base::Result<std::string, CommandError> read_login_token(const SavedLogin& login,
                                                         const Arguments& arguments,
                                                         const Environment& environment, Io& io) {
  if (arguments.has("token")) return choose_token(arguments, environment);
  if (environment.get("IPAM_TOKEN")) {
    io.err << "Note: using the token in IPAM_TOKEN. To enter another one, unset that variable\n";
    return choose_token(arguments, environment);
  }
  // A secret is shown only once, so a user who replaces the CA may have no other copy.
  const auto earlier = read_login(environment);
  std::string saved = earlier && earlier->has_urls(login.urls) ? earlier->token : "";
  const std::string_view hint = saved.empty() ? "" : "; press Enter to keep the saved one";
  TRY(auto token, read_secret_input(io, fmt::format("Token (not shown{}): ", hint)));
  if (token.empty()) return saved;
  if (!has_only_token_characters(token))
    return base::fail(usage("the input contains a character that is not valid in a token"));
  return token;
}

// Returns the name under which one node knows the token's holder.
base::Result<std::string, CommandError> user_at(const Hooks& hooks, const net::ClientTls& tls,
                                                const client::ServerUrl& url,
                                                const std::string& token) {
  TRY(const auto target, connect_to(hooks, tls, "URL", to_string(url)));
  Client node(*target.connection, target.name, token);
  node.set_url_source("this command");
  TRY(const auto response, node.get("/whoami"));
  TRY(const auto caller, node.object(response));
  if (!caller.contains("user")) return base::fail(node.not_ipam());
  return text_of(caller, "user");
}

// Checks every URL, because a wrong one would otherwise go unnoticed until a failover. Nodes may be
// down, provided that one accepts the token. Returns the user's name.
base::Result<std::string, CommandError> check_login(const Hooks& hooks, const net::ClientTls& tls,
                                                    const SavedLogin& login, Io& io) {
  std::optional<std::string> user;
  for (const client::ServerUrl& url : login.urls) {
    const auto found = user_at(hooks, tls, url, login.token);
    if (found) {
      user = *found;
      continue;
    }
    CommandError error = found.error();
    if (error.status == 401 && login.token.empty())
      error.message = "a token is needed. Enter it at the prompt, or pass it on standard input";
    if (error.message.find(to_string(url)) == std::string::npos)
      error.message = fmt::format("{}: {}", to_string(url), error.message);
    const bool is_down = error.code == ExitCode::not_reachable || error.status >= 500;
    if (!is_down || (!user && &url == &login.urls.back())) {
      error.message += ". The login was not saved";
      return base::fail(std::move(error));
    }
    io.err << "Warning: " << error.message << '\n';
  }
  return user.value_or("");
}

void report_other_targets(const Environment& environment, const Hooks& hooks,
                          const SavedLogin& login, Io& io) {
  for (const char* const variable : {"IPAM_SERVER", "IPAM_DB_PATH"})
    if (environment.get(variable))
      io.err << fmt::format("Warning: {0} overrides the login, so run `unset {0}`\n", variable);
  // Other commands do not repeat this, because a saved URL is often another name of that service.
  const std::vector<RunningServer> servers = hooks.machine_servers();
  if (!servers.empty() && !is_saved_server(login, servers.front()))
    io.err << fmt::format("Note: your commands no longer default to this machine's service at {}\n",
                          printable(servers.front().url));
}

CommandResult log_in(const Arguments& arguments, const Environment& environment, const Hooks& hooks,
                     Io& io) {
  const auto file = login_file(environment);
  if (!file)
    return base::fail(
        failed("cannot save a login; set XDG_CONFIG_HOME or HOME to an absolute path"));
  TRY(auto urls, parse_server_urls("URL", arguments.positional(0)));
  SavedLogin login{.file = *file, .urls = std::move(urls)};
  net::ClientTls tls;
  if (std::ranges::any_of(login.urls, &client::ServerUrl::tls)) {
    TRY(tls, choose_tls(arguments, environment));
    TRY_VOID(add_tls_to_login(tls, login));
  }
  for (const client::ServerUrl& url : login.urls)
    if (!url.tls && !net::is_loopback(url.endpoint.host))
      io.err << fmt::format("Warning: a token is sent to {} without encryption\n", to_string(url));
  TRY(login.token, read_login_token(login, arguments, environment, io));
  TRY(const auto user, check_login(hooks, tls, login, io));
  TRY_VOID(write_login(login));
  io.out << fmt::format("Logged in to {} as {}\nThe login is saved in {}\n", login.url_list(),
                        printable(user), printable(login.file));
  report_other_targets(environment, hooks, login, io);
  return base::Ok{};
}

CommandResult log_out(const Environment& environment, Io& io) {
  const auto login = read_login(environment);
  if (!login) {
    io.out << "No login is saved\n";
    return base::Ok{};
  }
  std::error_code ec;
  std::filesystem::remove(login->file, ec);
  if (ec) return base::fail(failed(fmt::format("cannot remove {}: {}", login->file, ec.message())));
  ::rmdir(std::filesystem::path(login->file).parent_path().c_str());  // It may hold other files.
  io.out << fmt::format("Removed the login in {}\n", printable(login->file));
  if (!login->token.empty()) io.out << "Its token remains valid until it expires or is revoked\n";
  return base::Ok{};
}

}  // namespace

CommandSpec login_spec() {
  return {"login",
          "Save a server and a token for later commands. The token is read from the terminal or "
          "from standard input, unless --token or IPAM_TOKEN gives it. After a check, it is saved "
          "with the URLs and the CA of --ca-cert in the private file ipam/login below "
          "XDG_CONFIG_HOME (default ~/.config). This replaces an earlier login.",
          {{"URL", "URL of the server, or the comma-separated URLs of several cluster nodes"}},
          {},
          {"ipam login https://node1:8080,https://node2:8080 --ca-cert ca.pem",
           "ipam login https://ipam.example.com < token.txt"}};
}

CommandSpec logout_spec() {
  return {"logout", "Remove the saved login. Its token is not revoked.", {}, {}, {"ipam logout"}};
}

int run_login(const std::vector<std::string>& args, const Environment& environment,
              const Hooks& hooks, Io& io) {
  return run_foreign(login_spec(), args, io, [&](const Arguments& arguments) {
    return log_in(arguments, environment, hooks, io);
  });
}

int run_logout(const std::vector<std::string>& args, const Environment& environment, Io& io) {
  return run_foreign(logout_spec(), args, io,
                     [&](const Arguments&) { return log_out(environment, io); });
}

}  // namespace cli
