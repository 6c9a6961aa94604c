#include "base/sha256.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include "base/assert.hpp"

namespace base {

// OpenSSL 3 deprecates these functions in favor of EVP, which runs the same code but allocates,
// wipes and frees a context for each hash. Every write hashes one or two short strings.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
Sha256 sha256(BytesView bytes) {
  Sha256 out;
  SHA256_CTX context;
  const bool is_done = SHA256_Init(&context) == 1 &&
                       SHA256_Update(&context, bytes.data(), bytes.size()) == 1 &&
                       SHA256_Final(out.data(), &context) == 1;
  ASSERT_MSG(is_done, "OpenSSL cannot hash");
  return out;
}
#pragma GCC diagnostic pop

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
