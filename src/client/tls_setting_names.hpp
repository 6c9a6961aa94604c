// The names by which a program's users configure TLS. An error uses them to say what to change.
#pragma once

#include <string_view>

namespace client {

// The views refer to string literals.
struct TlsSettingNames {
  // This completes "pass the certificate of its CA with".
  std::string_view authority = "the setting for trusted CAs";
  // This completes "the server requires a client certificate; pass one with".
  std::string_view certificate_and_key = "the settings for a certificate and its key";
  // This completes "the server does not trust the certificate of".
  std::string_view certificate = "this client";
  // This follows "the server does not use TLS on this port".
  std::string_view plain_port_advice = "use http:// in the URL";
};

}  // namespace client
