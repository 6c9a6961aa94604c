#include "net/certificate.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <iterator>

#include "base/file.hpp"
#include "base/sha256.hpp"

namespace net {
namespace {

struct BioDeleter {
  void operator()(BIO* bio) const { BIO_free(bio); }
};
using Bio = std::unique_ptr<BIO, BioDeleter>;

// A file of some hundred certificates; a larger one is not what the user meant.
constexpr std::size_t pem_bytes_max = 4u << 20;

// Instead of OpenSSL's own, which asks at the terminal.
int refuse_password(char*, int, int, void* asked) {
  *static_cast<bool*>(asked) = true;
  return -1;
}

std::time_t time_of(const ASN1_TIME* time) {
  std::tm utc{};
  if (time == nullptr || ASN1_TIME_to_tm(time, &utc) != 1) return {};
  return ::timegm(&utc);
}

// Returns the certificate that expires last among those that match, or nullptr. A CA that was
// renewed with the same key may be in a file twice.
X509* longest_lived(const CertificateFile& file, const auto& matches) {
  X509* found = nullptr;
  for (const Certificate& candidate : file.certificates)
    if (matches(*candidate) &&
        (found == nullptr || not_after_of(*candidate) > not_after_of(*found)))
      found = candidate.get();
  return found;
}

X509* issuer_in(const CertificateFile& file, X509& certificate) {
  X509* const issuer = longest_lived(file, [&certificate](X509& candidate) {
    return X509_NAME_cmp(X509_get_subject_name(&candidate), X509_get_issuer_name(&certificate)) ==
               0 &&
           X509_verify(&certificate, X509_get0_pubkey(&candidate)) == 1;
  });
  ERR_clear_error();
  return issuer;
}

Lifetime lifetime_of_ca(const X509& ca, const CertificateFile& file) {
  return {fmt::format("the CA certificate '{}' in {}", subject_of(ca), file.path),
          not_before_of(ca), not_after_of(ca)};
}

}  // namespace

std::expected<std::string, std::string> read_pem_file(const std::string& file) {
  auto text = base::read_file(file, pem_bytes_max);
  if (text) return *std::move(text);
  if (text.error() == std::errc::file_too_large)
    return std::unexpected(fmt::format("{} is too large to be a PEM file", file));
  return std::unexpected(fmt::format("cannot read {}: {}", file, text.error().message()));
}

std::expected<std::vector<Certificate>, std::string> read_certificates(const std::string& file) {
  const auto text = read_pem_file(file);
  if (!text) return std::unexpected(text.error());
  const Bio bio(BIO_new_mem_buf(text->data(), static_cast<int>(text->size())));
  std::vector<Certificate> found;
  ERR_clear_error();
  while (X509* next = PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr))
    found.emplace_back(next);
  const auto last = ERR_peek_last_error();
  const bool at_end =
      ERR_GET_LIB(last) == ERR_LIB_PEM && ERR_GET_REASON(last) == PEM_R_NO_START_LINE;
  const std::string reason = take_openssl_error();
  if (found.empty() && at_end)
    return std::unexpected(fmt::format("{} contains no certificate in PEM format", file));
  if (!at_end)
    return std::unexpected(
        fmt::format("certificate {} in {} is malformed: {}", found.size() + 1, file, reason));
  return found;
}

std::expected<Key, std::string> read_key(const std::string& file) {
  const auto text = read_pem_file(file);
  if (!text) return std::unexpected(text.error());
  const Bio bio(BIO_new_mem_buf(text->data(), static_cast<int>(text->size())));
  ERR_clear_error();
  bool encrypted = false;
  Key key(PEM_read_bio_PrivateKey(bio.get(), nullptr, refuse_password, &encrypted));
  ERR_clear_error();
  if (key) return key;
  if (encrypted)
    return std::unexpected(
        fmt::format("the private key in {} is encrypted, and ipam cannot ask for a "
                    "password. Decrypt the key file, and make it readable only by "
                    "its owner",
                    file));
  return std::unexpected(fmt::format("{} contains no private key in PEM format", file));
}

std::string fingerprint_of(const X509& certificate) {
  unsigned char* der = nullptr;
  const int bytes = i2d_X509(&certificate, &der);
  if (bytes < 0) return {};
  const std::string text =
      base::to_hex(base::sha256({reinterpret_cast<char*>(der), static_cast<std::size_t>(bytes)}));
  OPENSSL_free(der);
  return text;
}

std::time_t not_before_of(const X509& certificate) {
  return time_of(X509_get0_notBefore(&certificate));
}

std::time_t not_after_of(const X509& certificate) {
  return time_of(X509_get0_notAfter(&certificate));
}

std::chrono::system_clock::time_point nearest_clock_time(std::time_t seconds) {
  using Clock = std::chrono::system_clock;
  return Clock::from_time_t(std::clamp(seconds, Clock::to_time_t(Clock::time_point::min()),
                                       Clock::to_time_t(Clock::time_point::max())));
}

std::string subject_of(const X509& certificate) {
  const Bio bio(BIO_new(BIO_s_mem()));
  // Control characters and what is not UTF-8 come out escaped.
  X509_NAME_print_ex(bio.get(), X509_get_subject_name(&certificate), 0,
                     XN_FLAG_ONELINE & ~ASN1_STRFLGS_ESC_MSB);
  char* text = nullptr;
  const long bytes = BIO_get_mem_data(bio.get(), &text);
  return bytes > 0 ? std::string(text, static_cast<std::size_t>(bytes)) : std::string();
}

std::vector<std::string> names_of(const X509& certificate) {
  std::vector<std::string> names;
  auto* found = static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(found); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(found, i);
    if (name->type != GEN_DNS && name->type != GEN_IPADD) continue;
    const ASN1_STRING* value =
        name->type == GEN_DNS ? name->d.dNSName : static_cast<ASN1_STRING*>(name->d.iPAddress);
    const unsigned char* bytes = ASN1_STRING_get0_data(value);
    const int size = ASN1_STRING_length(value);
    char text[INET6_ADDRSTRLEN] = {};
    if (name->type == GEN_DNS)
      names.emplace_back(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
    else if ((size == 4 || size == 16) &&
             ::inet_ntop(size == 4 ? AF_INET : AF_INET6, bytes, text, sizeof text) != nullptr)
      names.emplace_back(text);
  }
  GENERAL_NAMES_free(found);
  return names;
}

std::vector<Lifetime> lifetimes_of(const CertificateFile& own, const CertificateFile& trusted) {
  X509* last = own.certificates.front().get();
  std::vector<Lifetime> lifetimes{
      {"the certificate in " + own.path, not_before_of(*last), not_after_of(*last)}};
  X509* anchor = issuer_in(trusted, *last);
  // The bound ends the walk if CAs have signed each other.
  while (anchor == nullptr && lifetimes.size() < own.certificates.size()) {
    X509* const issuer = issuer_in(own, *last);
    if (issuer == nullptr || issuer == last) break;
    lifetimes.push_back(lifetime_of_ca(*issuer, own));
    last = issuer;
    anchor = issuer_in(trusted, *last);
  }
  if (anchor == nullptr) anchor = longest_lived(trusted, [](const X509&) { return true; });
  if (anchor != nullptr) lifetimes.push_back(lifetime_of_ca(*anchor, trusted));
  return lifetimes;
}

std::string take_openssl_error() {
  const auto oldest = ERR_get_error();
  ERR_clear_error();
  const char* reason = oldest == 0 ? nullptr : ERR_reason_error_string(oldest);
  return reason != nullptr ? reason : "unknown error";
}

}  // namespace net
