// The period in which a certificate is valid, and the words with which messages describe it.
#pragma once

#include <ctime>
#include <string>

namespace net {

struct Lifetime {
  std::string name;  // A description for messages: "the certificate in server.pem".
  std::time_t not_before = 0;
  std::time_t not_after = 0;

  bool includes(std::time_t now) const { return not_before <= now && now < not_after; }
  // Says when the certificate becomes valid, when it expires or when it expired.
  std::string describe(std::time_t now) const;
};

}  // namespace net
