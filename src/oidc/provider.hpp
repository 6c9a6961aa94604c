// Signs people in at one OpenID Connect provider, with the authorization code flow. A Provider
// caches the discovery document and the signing keys, and remembers nothing about a sign-in.
// All methods are thread-safe. They block, so the server must not call them on its `io` thread.
#pragma once

#include <chrono>
#include <expected>
#include <memory>
#include <string>

#include "oidc/outcome.hpp"
#include "oidc/settings.hpp"

namespace oidc {

class Provider {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  // The constructor neither uses the network nor reads a file.
  explicit Provider(Settings settings);
  Provider(const Provider&) = delete;
  Provider& operator=(const Provider&) = delete;
  // REQUIRES: no call is running.
  ~Provider();

  std::expected<Start, Failure> start(Deadline deadline);
  // Exchanges the code for an ID token, and verifies the token. `code` and `verifier` are untrusted
  // input.
  std::expected<Person, Failure> finish(const std::string& code, const std::string& verifier,
                                        Deadline deadline);
  // Fetches the discovery document past the cache, to see whether the provider is usable.
  std::expected<void, Failure> check(Deadline deadline);
  // Makes running and later calls fail at once. It does not block.
  void stop();

 private:
  class Flow;
  std::unique_ptr<Flow> flow_;
};

}  // namespace oidc
