// Sends requests to the provider over HTTPS, through the proxy of HTTPS_PROXY if there is one.
// All methods are thread-safe.
#pragma once

#include <chrono>
#include <string>

#include "base/file_descriptor.hpp"
#include "client/channel.hpp"
#include "net/tls_context.hpp"
#include "oidc/cached.hpp"
#include "oidc/responses.hpp"

namespace oidc {

class Transport {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  // Reads the proxy's environment variables.
  explicit Transport(std::string ca_file);

  // Sends the request and returns the response, whatever its status. Redirects are not followed.
  Outcome<http::Response> send(const Url& url, http::Request request, Deadline deadline);

  // Makes running and later requests fail.
  void stop();
  bool is_stopped() const;

 private:
  const std::string ca_file_;
  const std::string https_proxy_;
  const std::string no_proxy_;
  const base::FileDescriptor stopped_;  // This eventfd is readable after stop().
  Cached<net::TlsContext::Pointer> tls_;
};

}  // namespace oidc
