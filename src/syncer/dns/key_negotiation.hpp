// Negotiates a GSS-TSIG key with TKEY queries (RFC 3645 §3.1). The caller exchanges the messages
// and supplies the security context. This code does no I/O.
//
// A key is left to expire on the server instead of being deleted (§3.2.1), which could delay the
// end of the process.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "syncer/dns/signed_message.hpp"

namespace syncer::dns {

inline constexpr std::string_view gss_algorithm = "gss-tsig";
// Samba checks the negotiation's Kerberos token again for each update, and accepts it only for the
// five minutes by which clocks may differ.
inline constexpr std::uint32_t key_seconds_max = 240;
inline constexpr int negotiation_queries_max = 10;  // RFC 3645 §3.1.3.2

// A security context of GSSAPI. It can sign and verify once it is established.
class SecurityContext : public Signer {
 public:
  struct Step {
    std::string token;  // If it is not empty, the server must receive it.
    bool is_established = false;
    std::uint32_t lifetime_seconds = 0;
  };

  explicit SecurityContext(std::string name)
      : Signer(std::move(name), std::string(gss_algorithm)) {}
  // Takes the server's token, which is empty in the first call.
  virtual std::expected<Step, std::string> step(std::string_view token) = 0;
};

class KeyNegotiation {
 public:
  static std::expected<KeyNegotiation, std::string> begin(std::unique_ptr<SecurityContext> context);

  // Returns the next query. REQUIRES: the negotiation has neither finished nor failed.
  std::string query(std::uint16_t id, std::uint64_t unix_seconds);
  // Takes the response to that query. Returns the key, or nullptr if another query is needed.
  std::expected<std::unique_ptr<Signer>, std::string> take(std::string_view wire,
                                                           const ParsedResponse& response);
  std::uint32_t lifetime_seconds() const { return lifetime_seconds_; }

 private:
  explicit KeyNegotiation(std::unique_ptr<SecurityContext> context)
      : context_(std::move(context)) {}
  std::expected<void, std::string> advance(std::string_view token);

  std::unique_ptr<SecurityContext> context_;
  SecurityContext::Step step_;
  std::int64_t queried_at_seconds_ = 0;
  int queries_ = 0;
  std::uint32_t lifetime_seconds_ = key_seconds_max;
};

}  // namespace syncer::dns
