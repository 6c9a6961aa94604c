// Creates a certificate authority (CA) and issues certificates with it. All keys are ECDSA P-256.
// Any thread may call these functions.
#pragma once

#include <ctime>
#include <expected>
#include <string>
#include <vector>

namespace net {

// Both are in PEM format.
struct CertifiedKey {
  std::string certificate;
  std::string key;
};

std::expected<CertifiedKey, std::string> create_authority(const std::string& name,
                                                          std::time_t not_before,
                                                          std::time_t not_after);

struct AuthorityIdentity {
  std::string fingerprint;
  std::time_t not_before = 0;
};

// Describes the CA in `ca_file` that belongs to the key.
std::expected<AuthorityIdentity, std::string> identify_authority(const std::string& ca_file,
                                                                 const std::string& ca_key_file);

struct CertificateOrder {
  std::string ca_file;  // It may hold other CAs besides the one that belongs to the key.
  std::string ca_key_file;
  std::string name;
  std::vector<std::string> hosts;  // These are DNS names or IP addresses.
  std::time_t not_after = 0;
};

// Issues a certificate for both ends of a connection. Its validity begins with that of the CA, so
// other machines accept it even if this machine's clock is ahead.
std::expected<CertifiedKey, std::string> issue_certificate(const CertificateOrder& order);

}  // namespace net
