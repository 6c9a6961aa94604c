// The settings with which an operator configures the OpenID Connect provider.
#pragma once

#include <string>
#include <vector>

namespace oidc {

// If one of the lists in these settings is empty, its default is used.
struct Settings {
  std::string issuer;  // Sign-in is off if this is empty.
  std::string client_id;
  std::string secret_file;
  std::string ca_file;  // If this is empty, the system's certificates are trusted.
  std::string redirect_uri;
  std::vector<std::string> scopes;
  std::vector<std::string> name_claims;
  std::vector<std::string> groups_claims;
};

}  // namespace oidc
