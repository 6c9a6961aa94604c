// The names of a program's TLS options, which error messages use to tell the user what to change.
#pragma once

#include <string_view>

namespace client {

// Phrases that are inserted into TLS error messages. Each view must refer to a string literal.
struct TlsSettingNames {
  // The phrase that completes the message "pass the certificate of its CA with".
  std::string_view authority = "the setting for trusted CAs";
  // The phrase that completes the message "the server requires a client certificate; pass one
  // with".
  std::string_view certificate_and_key = "the settings for a certificate and its key";
  // The phrase that completes the message "the server does not trust the certificate of".
  std::string_view certificate = "this client";
  // The advice that follows the message "the server does not use TLS on this port".
  std::string_view plain_port_advice = "use http:// in the URL";
};

}  // namespace client
