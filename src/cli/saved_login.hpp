// The private files in which `ipam login` saves a user's clusters. The file `login` has the default
// cluster, and `login.N` have the others, with the highest N for the latest. A file's first line is
// a JSON object with `urls`, `token`, `client_cert` and `client_key`, and the CA's certificates
// follow in PEM format. OpenSSL skips the first line, so the file also serves as the CA file. Two
// files could not be replaced atomically.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/command_error.hpp"
#include "client/endpoint.hpp"
#include "net/tls_context.hpp"

namespace cli {

struct SavedLogin {
  std::string file;
  std::vector<client::ServerUrl> urls = {};
  std::string token = {};        // It is empty if the server needs none.
  std::string authorities = {};  // PEM. It is empty if the system's CAs are trusted.
  std::string client_certificate_file = {};
  std::string client_key_file = {};
  // Explains why the file is unusable, in which case `urls` is empty. Only a command that has no
  // other target reports this.
  std::string problem = {};
  // A command's first connection sets this before any thread starts. Later connections reuse it,
  // because the file with the CA may have been replaced or removed by then.
  mutable net::TlsContext::Pointer tls_context = {};
  std::vector<SavedLogin> earlier = {};  // read_login() puts the logins of other clusters here.

  // Compares the scheme, the host name, the port and the path.
  bool has_url(const client::ServerUrl& url) const;
  bool has_urls(const std::vector<client::ServerUrl>& others) const;
  // Logins that share a URL belong to the same cluster.
  bool shares_url(const std::vector<client::ServerUrl>& others) const;
  std::string url_list() const;
  // Adds the saved CA and client certificate, unless `tls` has its own.
  net::ClientTls completed(net::ClientTls tls) const;
  // Returns this login or an earlier one if it has all of these URLs, and otherwise nullptr.
  const SavedLogin* saved_for(const std::vector<client::ServerUrl>& others) const;
};

// Returns the path below XDG_CONFIG_HOME or HOME. The user database is not consulted, so a process
// without these variables has no login.
std::optional<std::string> login_file(const Environment& environment);

// Returns the default login.
std::optional<SavedLogin> read_login(const Environment& environment);
// Returns all logins, including unusable ones, with the latest first.
std::vector<SavedLogin> read_logins(const Environment& environment);
// Saves the default login, and removes earlier logins of its cluster.
// REQUIRES: `login.file` is login_file().
std::expected<void, CommandError> write_login(const SavedLogin& login,
                                              const Environment& environment);
// Replaces the saved login of this cluster in its own file, so that the default stays the same.
std::expected<void, CommandError> renew_login(const SavedLogin& login,
                                              const Environment& environment);
// Removes and returns the logins that have one of the URLs, or all if `urls` is empty. The latest
// remaining login becomes the default.
std::expected<std::vector<SavedLogin>, CommandError> remove_logins(
    const std::vector<client::ServerUrl>& urls, const Environment& environment);

// RFC 6750 §2.1 allows fewer characters, but it only matters that none can end the header.
bool has_only_token_characters(const std::string& token);

}  // namespace cli
