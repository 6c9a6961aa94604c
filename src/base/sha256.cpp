#include "base/sha256.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <new>

#include "base/assert.hpp"

namespace base {
namespace {

// Looking the algorithm up, and making a context for it, take longer than hashing what is short.
class Hasher {
 public:
  Hasher() : algorithm_(EVP_MD_fetch(nullptr, "SHA256", nullptr)), context_(EVP_MD_CTX_new()) {
    ASSERT_MSG(algorithm_ != nullptr, "OpenSSL has no SHA-256");
    if (context_ == nullptr) throw std::bad_alloc();
  }
  ~Hasher() {
    EVP_MD_CTX_free(context_);
    EVP_MD_free(algorithm_);
  }
  Hasher(const Hasher&) = delete;
  Hasher& operator=(const Hasher&) = delete;

  Sha256 hash(BytesView bytes) {
    Sha256 out;
    const bool done = EVP_DigestInit_ex2(context_, algorithm_, nullptr) == 1 &&
                      EVP_DigestUpdate(context_, bytes.data(), bytes.size()) == 1 &&
                      EVP_DigestFinal_ex(context_, out.data(), nullptr) == 1;
    ASSERT_MSG(done, "OpenSSL cannot hash");
    return out;
  }

 private:
  EVP_MD* const algorithm_;
  EVP_MD_CTX* const context_;
};

}  // namespace

Sha256 sha256(BytesView bytes) {
  thread_local Hasher hasher;
  return hasher.hash(bytes);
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
