// Reads a provider's discovery document (OpenID Connect Discovery 1.0). This code does no I/O.
#pragma once

#include <optional>
#include <string_view>

#include "oidc/responses.hpp"

namespace oidc {

// The settings from a provider's discovery document. All URLs use HTTPS.
struct Discovery {
  Url authorization;
  Url token;
  Url keys;
  std::optional<Url> user_info;
  bool takes_secret_in_body = false;
  bool has_groups_scope = false;
};

Outcome<Url> discovery_url(std::string_view issuer);

// Parses the discovery document. `source` is the URL from which it was fetched.
Outcome<Discovery> read_discovery(const boost::json::object& document, const Url& source,
                                  std::string_view issuer);

}  // namespace oidc
