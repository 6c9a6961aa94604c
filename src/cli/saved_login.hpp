// The private file in which `ipam login` saves a user's cluster. Its first line is a JSON object
// with `urls`, `token`, `client_cert` and `client_key`, and the CA's certificates follow in PEM
// format. OpenSSL skips the first line, so the file also serves as the CA file. Two files could not
// be replaced atomically.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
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

  // Compares the scheme, the host name, the port and the path.
  bool has_url(const client::ServerUrl& url) const;
  bool has_urls(const std::vector<client::ServerUrl>& others) const;
  std::string url_list() const;
};

// Returns the path below XDG_CONFIG_HOME or HOME. The user database is not consulted, so a process
// without these variables has no login.
std::optional<std::string> login_file(const Environment& environment);

std::optional<SavedLogin> read_login(const Environment& environment);
base::Result<base::Ok, CommandError> write_login(const SavedLogin& login);

// RFC 6750 §2.1 allows fewer characters, but it only matters that none can end the header.
bool has_only_token_characters(const std::string& token);

}  // namespace cli
