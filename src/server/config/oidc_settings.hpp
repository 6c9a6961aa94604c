// Parses, prints and validates the settings for sign-in with OpenID Connect (oidc/settings.hpp).
#pragma once

#include "server/config/settings.hpp"

namespace server {

Kind public_url_kind();
Kind oidc_issuer_kind();
Kind oidc_scopes_kind();
Kind oidc_name_claim_kind();
Kind oidc_groups_claim_kind();

// Checks that the OpenID Connect settings are consistent with each other. Call this after all
// settings have been read.
Step check_oidc_settings(const ServerOptions& options);

}  // namespace server
