// Parses, prints and validates the settings for sign-in at a directory (ldap/settings.hpp).
#pragma once

#include "server/config/settings.hpp"

namespace server {

Kind ldap_url_kind();

// Call this after all settings have been read.
Step check_ldap_settings(const ServerOptions& options);

}  // namespace server
