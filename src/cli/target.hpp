// Decides whom a command speaks to: a server, or the database that this process opens itself. The
// CLI works whether or not a server runs, so the choice is made anew by every command.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/client/client.hpp"
#include "cli/run.hpp"
#include "cli/saved_login.hpp"

namespace cli {

// What a target has taken from the saved login.
enum class LoginUse : unsigned char { none, credentials, urls_and_credentials };

struct Target {
  std::unique_ptr<client::Connection> connection;
  std::string name;  // for messages: the URL, or the data directory
  std::string token = {};  // The saved or the local token, which is sent if the user gives none.
  std::string note = {};   // This is shown to the user if the choice may be unexpected.
  std::string reason = {};  // What chose this target, such as "--server".
  LoginUse login_use = LoginUse::none;
  std::string selector = {};  // The options that choose it again. A default target has none.
  std::string data_dir = {};  // It is set if the target was found through its data directory.
};

// The command line goes before the environment, and within each a server before a file before a
// directory: --server, --config, --db, IPAM_SERVER, IPAM_CONFIG_FILE, IPAM_DB_PATH, `login`,
// default. The default is the data directory below this one, and where that has no database, the
// service of the machine. `login` may be null, and --cluster ignores it.
// `cluster_command`: the command makes sense on a cluster only, so it never opens a database.
// `needs_server`: the database is never opened directly.
// --server and IPAM_SERVER may have several URLs, between which the connection fails over.
std::expected<Target, CommandError> choose_target(const Arguments& arguments,
                                                  const Environment& environment,
                                                  const Hooks& hooks, const SavedLogin* login,
                                                  bool cluster_command, bool needs_server,
                                                  DataUse use);

// In both functions, `text` has URLs separated by commas, and errors call it `source`.
std::expected<std::vector<client::ServerUrl>, CommandError> parse_server_urls(
    std::string_view source, const std::string& text);
std::expected<Target, CommandError> connect_to(const Hooks& hooks, const net::ClientTls& tls,
                                               std::string_view source, const std::string& text);

// Returns a short name for notes, such as "node1:8080 and 2 other nodes".
// REQUIRES: the login is usable.
std::string cluster_name(const SavedLogin& login);

// Returns true if a saved URL evidently leads to this local server. Only notes depend on this.
bool is_saved_server(const SavedLogin& login, const RunningServer& server);

// Returns the CA and the client certificate that options and variables name.
std::expected<net::ClientTls, CommandError> choose_tls(const Arguments& arguments,
                                                       const Environment& environment);

// --token or IPAM_TOKEN; empty where there is none.
std::expected<std::string, CommandError> choose_token(const Arguments& arguments,
                                                      const Environment& environment);

inline constexpr const char* data_dir_default = "ipam-data";
inline constexpr const char* cluster_data_dir_default = "ipam-cluster-data";

}  // namespace cli
