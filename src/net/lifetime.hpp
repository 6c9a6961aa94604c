// The validity period of a certificate, and its description in messages.
#pragma once

#include <ctime>
#include <string>

namespace net {

struct Lifetime {
  std::string name;  // A description for messages: "the certificate in server.pem".
  std::time_t not_before = 0;
  std::time_t not_after = 0;

  bool includes(std::time_t now) const { return not_before <= now && now < not_after; }
  // Returns a text that says when the certificate becomes valid, will expire or has expired,
  // depending on `now`.
  std::string describe(std::time_t now) const;
};

}  // namespace net
