// Parses signed tokens (RFC 7515) and public keys (RFC 7517), and verifies signatures with OpenSSL.
// Only keys from the provider's key set are used. The header fields jku, jwk, x5u and x5c, with
// which a token can supply its own key, are ignored. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oidc/responses.hpp"

namespace oidc {

struct PublicKey {
  std::string id;         // The key ID (`kid`), which may be empty.
  std::string algorithm;  // If empty, any algorithm for this type of key is allowed.
  std::string modulus;    // `modulus` and `exponent` are set only for an RSA key.
  std::string exponent;
  std::string point;  // Set only for a P-256 key, in the uncompressed form of SEC 1.
};
using KeySet = std::vector<PublicKey>;

// Reads the public keys of a JSON Web Key Set. Skips keys for encryption, keys of other types and
// malformed keys.
Outcome<KeySet> read_key_set(const boost::json::object& document, const Url& source);

struct SignedToken {
  std::string algorithm;  // RS256, PS256 or ES256.
  std::string key_id;     // The key ID (`kid`), which may be empty.
  std::string signed_text;
  std::string signature;
  // The claims must not be used before the signature has been verified.
  boost::json::object claims;
};

Outcome<SignedToken> read_signed_token(std::string_view text, const Secrets& secrets);

enum class Verdict : std::uint8_t { valid, unknown_key, weak_key, wrong_signature };

// Verifies the token's signature. If the token has no key ID, every key of the right type is tried.
Verdict verify_signature(const SignedToken& token, const KeySet& keys);

// Returns why a token is refused. REQUIRES: the verdict is not `valid`.
std::string describe(Verdict verdict, const SignedToken& token, const Url& keys_url,
                     const Secrets& secrets);

}  // namespace oidc
