#include "base/sha256.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/assert.hpp"

namespace base {

Sha256 sha256(BytesView bytes) {
  // Looking up the algorithm takes longer than hashing a short string, so it is done once.
  static const EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  Sha256 out;
  const bool is_done =
      EVP_Digest(bytes.data(), bytes.size(), out.data(), nullptr, algorithm, nullptr) == 1;
  ASSERT_MSG(is_done, "OpenSSL cannot hash");
  return out;
}

Sha256 hmac_sha256(BytesView key, BytesView bytes) {
  Sha256 out;
  // OpenSSL treats a null key as an error, even if its length is 0.
  const bool is_done =
      HMAC(EVP_sha256(), key.empty() ? "" : key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), out.data(),
           nullptr) != nullptr;
  ASSERT_MSG(is_done, "OpenSSL cannot compute an HMAC");
  return out;
}

std::string to_hex(const Sha256& hash) {
  constexpr char digits[] = "0123456789abcdef";
  std::string text;
  text.reserve(2 * hash.size());
  for (const std::uint8_t byte : hash) {
    text += digits[byte >> 4];
    text += digits[byte & 15];
  }
  return text;
}

bool equal_in_constant_time(const Sha256& a, const Sha256& b) {
  return CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace base
