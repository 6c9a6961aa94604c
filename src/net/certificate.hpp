// Certificates: reading them from PEM files, and what they say. Any thread.
#pragma once

#include <openssl/x509.h>

#include <chrono>
#include <ctime>
#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "net/lifetime.hpp"

namespace net {

struct CertificateDeleter {
  void operator()(X509* certificate) const { X509_free(certificate); }
};
using Certificate = std::unique_ptr<X509, CertificateDeleter>;
struct KeyDeleter {
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
};
using Key = std::unique_ptr<EVP_PKEY, KeyDeleter>;

std::expected<std::string, std::string> read_pem_file(const std::string& file);
// All of the file, at least one. The error names the file.
std::expected<std::vector<Certificate>, std::string> read_certificates(const std::string& file);
std::expected<Key, std::string> read_key(const std::string& file);

// The SHA-256 of the DER form in 64 lower case hexadecimal digits.
std::string fingerprint_of(const X509& certificate);
// These return Unix time in seconds. A certificate can be valid until the year 9999
// (RFC 5280 §4.1.2.5), but the system clock's nanoseconds overflow after 2262.
std::time_t not_before_of(const X509& certificate);
std::time_t not_after_of(const X509& certificate);
// Converts Unix time to the nearest time that the system clock can represent.
std::chrono::system_clock::time_point nearest_clock_time(std::time_t seconds);
// On one line: "CN = node-1, O = Example".
std::string subject_of(const X509& certificate);
// The DNS names and the addresses that it was made for (its subjectAltName), as text.
std::vector<std::string> names_of(const X509& certificate);

struct CertificateFile {
  std::string path;
  std::vector<Certificate> certificates;
};
// Returns the lifetimes on which a server depends. The first is that of its own certificate, which
// is the first one in `own`. Its issuers follow, up to the first one in `trusted`, so an old CA
// that remains in a file is not included. If `trusted` did not issue the certificate, that file is
// only for clients, and its CA that expires last is included.
std::vector<Lifetime> lifetimes_of(const CertificateFile& own, const CertificateFile& trusted);

// Takes the oldest error of this thread's queue of OpenSSL, clears the queue, and gives its
// reason, such as "no shared cipher"; "unknown error" where it was empty.
std::string take_openssl_error();

}  // namespace net
