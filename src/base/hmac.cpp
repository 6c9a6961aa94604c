#include "base/hmac.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/assert.hpp"

namespace base {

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

}  // namespace base
