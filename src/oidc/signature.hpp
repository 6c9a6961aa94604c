// Reads signed tokens (RFC 7515) and public keys (RFC 7517), and lets OpenSSL verify signatures.
// Keys come only from the provider's key set. Those that a token's header names with jku, jwk, x5u
// or x5c are ignored. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oidc/responses.hpp"

namespace oidc {

struct PublicKey {
  std::string id;         // It may be empty.
  std::string algorithm;  // If it is empty, any algorithm for this type of key is allowed.
  std::string modulus;    // An RSA key has this and `exponent`.
  std::string exponent;
  std::string point;  // A P-256 key has this, in the uncompressed form of SEC 1.
};
using KeySet = std::vector<PublicKey>;

// Skips keys for encryption, keys of other types and malformed keys.
Outcome<KeySet> read_key_set(const boost::json::object& document, const Url& source);

struct SignedToken {
  std::string algorithm;  // It is RS256, PS256 or ES256.
  std::string key_id;     // It may be empty.
  std::string signed_text;
  std::string signature;
  boost::json::object claims;  // They must not be used before the signature has been verified.
};

Outcome<SignedToken> read_signed_token(std::string_view text, const Secrets& secrets);

enum class Verdict : std::uint8_t { valid, unknown_key, weak_key, wrong_signature };

// A token without a key ID is tried with every key of its type.
Verdict verify_signature(const SignedToken& token, const KeySet& keys);

// Returns why a token is refused. REQUIRES: the verdict is not `valid`.
std::string describe(Verdict verdict, const SignedToken& token, const Url& keys_url,
                     const Secrets& secrets);

}  // namespace oidc
