#include "oidc/signature.hpp"

#include <fmt/format.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include <memory>
#include <optional>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "client/json.hpp"
#include "net/base64.hpp"

namespace oidc {

namespace {

constexpr std::size_t signing_keys_max = 100;
constexpr int rsa_bits_min = 2048;  // RFC 7518 §3.3 requires RSA keys of at least this size.
constexpr std::size_t coordinate_bytes = 32;  // The size of one coordinate of a P-256 point.

template <auto release>
struct OpenSslDeleter {
  template <class T>
  void operator()(T* object) const {
    release(object);
  }
};
template <class T, auto release>
using Owned = std::unique_ptr<T, OpenSslDeleter<release>>;
using OwnedKey = Owned<EVP_PKEY, EVP_PKEY_free>;
using OwnedNumber = Owned<BIGNUM, BN_free>;

const unsigned char* unsigned_data(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

OwnedNumber big_number(std::string_view bytes) {
  return OwnedNumber(BN_bin2bn(unsigned_data(bytes), static_cast<int>(bytes.size()), nullptr));
}

std::optional<PublicKey> read_public_key(const boost::json::value& jwk) {
  const auto text = [&jwk](std::string_view name) {
    return client::string_of(client::member(jwk, name));
  };
  const auto bytes = [&text](std::string_view name) {
    return net::decode_base64url(text(name)).value_or("");
  };
  if (!text("use").empty() && text("use") != "sig") return std::nullopt;
  const boost::json::value& operations = client::member(jwk, "key_ops");
  if (!operations.is_null() && !lists(operations, "verify")) return std::nullopt;
  if (text("kty") == "RSA" && !bytes("n").empty() && !bytes("e").empty())
    return PublicKey{text("kid"), text("alg"), bytes("n"), bytes("e"), ""};
  if (text("kty") != "EC" || text("crv") != "P-256") return std::nullopt;
  std::string point = "\x04";
  for (const std::string& coordinate : {bytes("x"), bytes("y")}) {
    if (coordinate.empty() || coordinate.size() > coordinate_bytes) return std::nullopt;
    // The coordinate is padded, because some providers omit leading zeros.
    point += std::string(coordinate_bytes - coordinate.size(), '\0') + coordinate;
  }
  return PublicKey{text("kid"), text("alg"), "", "", point};
}

// Converts the key to an OpenSSL key. Returns null if OpenSSL rejects it, for example because its
// point is not on the curve.
OwnedKey import_public_key(const PublicKey& key) {
  const bool is_rsa = key.point.empty();
  const Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> builder(OSSL_PARAM_BLD_new());
  const OwnedNumber modulus = big_number(key.modulus);
  const OwnedNumber exponent = big_number(key.exponent);
  if (!builder || !modulus || !exponent) return nullptr;
  OSSL_PARAM_BLD* const list = builder.get();
  const bool is_built =
      is_rsa ? OSSL_PARAM_BLD_push_BN(list, OSSL_PKEY_PARAM_RSA_N, modulus.get()) == 1 &&
                   OSSL_PARAM_BLD_push_BN(list, OSSL_PKEY_PARAM_RSA_E, exponent.get()) == 1
             : OSSL_PARAM_BLD_push_utf8_string(list, OSSL_PKEY_PARAM_GROUP_NAME, "P-256", 0) == 1 &&
                   OSSL_PARAM_BLD_push_octet_string(list, OSSL_PKEY_PARAM_PUB_KEY, key.point.data(),
                                                    key.point.size()) == 1;
  if (!is_built) return nullptr;
  const Owned<OSSL_PARAM, OSSL_PARAM_free> parameters(OSSL_PARAM_BLD_to_param(list));
  const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(
      EVP_PKEY_CTX_new_from_name(nullptr, is_rsa ? "RSA" : "EC", nullptr));
  EVP_PKEY* imported = nullptr;
  if (!parameters || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &imported, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1)
    return nullptr;
  return OwnedKey(imported);
}

// Converts an ECDSA signature from the token's format, in which the two numbers are concatenated,
// to the DER format that OpenSSL expects. The result is empty if the signature has the wrong size.
std::string ecdsa_signature_as_der(std::string_view signature) {
  if (signature.size() != 2 * coordinate_bytes) return {};
  const Owned<ECDSA_SIG, ECDSA_SIG_free> pair(ECDSA_SIG_new());
  OwnedNumber r = big_number(signature.substr(0, coordinate_bytes));
  OwnedNumber s = big_number(signature.substr(coordinate_bytes));
  if (!pair || !r || !s) return {};
  ECDSA_SIG_set0(pair.get(), r.release(), s.release());
  const int size = i2d_ECDSA_SIG(pair.get(), nullptr);
  if (size <= 0) return {};
  std::string der(static_cast<std::size_t>(size), '\0');
  auto* end = reinterpret_cast<unsigned char*>(der.data());
  i2d_ECDSA_SIG(pair.get(), &end);
  return der;
}

Verdict verify_with_key(const SignedToken& token, const PublicKey& public_key) {
  const bool is_ecdsa = token.algorithm == "ES256";
  const OwnedKey key = import_public_key(public_key);
  if (!key || (!is_ecdsa && EVP_PKEY_get_bits(key.get()) < rsa_bits_min)) return Verdict::weak_key;
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> digest(EVP_MD_CTX_new());
  EVP_PKEY_CTX* options = nullptr;  // Owned by `digest`.
  if (!digest ||
      EVP_DigestVerifyInit(digest.get(), &options, EVP_sha256(), nullptr, key.get()) != 1)
    return Verdict::weak_key;
  if (token.algorithm == "PS256" &&
      (EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) != 1 ||
       EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST) != 1))
    return Verdict::weak_key;
  const std::string signature =
      is_ecdsa ? ecdsa_signature_as_der(token.signature) : token.signature;
  const int result = EVP_DigestVerify(digest.get(), unsigned_data(signature), signature.size(),
                                      unsigned_data(token.signed_text), token.signed_text.size());
  return result == 1 ? Verdict::valid : Verdict::wrong_signature;
}

bool key_fits_token(const PublicKey& key, const SignedToken& token) {
  if (!token.key_id.empty() && !key.id.empty() && key.id != token.key_id) return false;
  if (!key.algorithm.empty() && key.algorithm != token.algorithm) return false;
  return key.point.empty() != (token.algorithm == "ES256");
}

boost::json::value decode_token_part(std::string_view part) {
  return client::parse_or_null(net::decode_base64url(part).value_or(""));
}

}  // namespace

Outcome<KeySet> read_key_set(const boost::json::object& document, const Url& source) {
  KeySet keys;
  for (const boost::json::value& jwk : client::elements_of(client::member(document, "keys")))
    if (auto key = read_public_key(jwk)) keys.push_back(std::move(*key));
  if (keys.size() > signing_keys_max)
    return provider_failed(
        fmt::format("{} lists more than {} signing keys", source.text, signing_keys_max));
  // Accept an empty list of keys, so that it replaces any cached keys that the provider has
  // withdrawn.
  if (!client::member(document, "keys").is_array())
    return provider_failed(fmt::format("the response of {} has no list of keys", source.text));
  return keys;
}

Outcome<SignedToken> read_signed_token(std::string_view text, const Secrets& secrets) {
  const std::vector<std::string_view> parts = base::split(text, ".");
  if (parts.size() == 5)
    return refused("the ID token is encrypted; turn off its encryption at the provider");
  if (parts.size() != 3) return refused("the ID token is not a signed JWT");
  const boost::json::value header = decode_token_part(parts[0]);
  boost::json::value claims = decode_token_part(parts[1]);
  auto signature = net::decode_base64url(parts[2]);
  if (!header.is_object() || !claims.is_object() || !signature)
    return refused("the ID token is not a signed JWT");
  std::string algorithm = client::string_of(client::member(header, "alg"));
  if (algorithm != "RS256" && algorithm != "PS256" && algorithm != "ES256")
    return refused(
        fmt::format("the ID token's signature algorithm is {}, but only RS256, PS256 and ES256 are "
                    "accepted",
                    secrets.quote(algorithm)));
  if (header.get_object().contains("crit"))
    return refused("the ID token's header requires an extension (crit) that ipam does not support");
  return SignedToken{std::move(algorithm), client::string_of(client::member(header, "kid")),
                     std::string(text.substr(0, text.rfind('.'))), std::move(*signature),
                     std::move(claims.get_object())};
}

Verdict verify_signature(const SignedToken& token, const KeySet& keys) {
  Verdict verdict = Verdict::unknown_key;
  for (const PublicKey& key : keys) {
    if (!key_fits_token(key, token)) continue;
    const Verdict of_key = verify_with_key(token, key);
    // Clears OpenSSL's error queue, so that a later TLS call on this thread does not report these
    // errors.
    ERR_clear_error();
    if (of_key == Verdict::valid) return of_key;
    // A wrong signature is reported only if the token names this key by ID. Otherwise the verdict
    // stays `unknown_key`, because the provider may have a new key.
    const bool is_named = !key.id.empty() && key.id == token.key_id;
    if (is_named || of_key == Verdict::weak_key) verdict = of_key;
  }
  return verdict;
}

std::string describe(Verdict verdict, const SignedToken& token, const Url& keys_url,
                     const Secrets& secrets) {
  ASSERT(verdict != Verdict::valid);
  if (verdict == Verdict::wrong_signature) return "the ID token's signature is wrong";
  if (verdict == Verdict::weak_key)
    return fmt::format(
        "the key for the ID token's signature at {} is invalid, or is an RSA key of fewer than {} "
        "bits",
        keys_url.text, rsa_bits_min);
  return fmt::format("the ID token's signature matches no {} key at {}{}", token.algorithm,
                     keys_url.text,
                     token.key_id.empty() ? "" : "; its key ID is " + secrets.quote(token.key_id));
}

}  // namespace oidc
