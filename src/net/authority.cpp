#include "net/authority.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "base/try.hpp"
#include "net/certificate.hpp"

namespace net {
namespace {

// A new key and its unsigned certificate. After a step has failed, the later ones do nothing, and
// sign() reports the failure.
class CertificateDraft {
 public:
  // Without an issuer, the certificate is its own.
  CertificateDraft(const std::string& name, X509* issuer, std::time_t not_before,
                   std::time_t not_after)
      : issuer_(issuer != nullptr ? issuer : certificate_.get()) {
    X509* const own = certificate_.get();
    const std::unique_ptr<X509_NAME, void (*)(X509_NAME*)> subject(X509_NAME_new(), X509_NAME_free);
    std::uint64_t serial = 0;
    is_intact_ = key_ && subject && own != nullptr && X509_set_version(own, X509_VERSION_3) == 1 &&
                 RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1 &&
                 ASN1_INTEGER_set_uint64(X509_get_serialNumber(own), serial | 1U) == 1 &&
                 X509_NAME_add_entry_by_NID(
                     subject.get(), NID_commonName, MBSTRING_UTF8,
                     reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0) == 1 &&
                 X509_set_subject_name(own, subject.get()) == 1 &&
                 X509_set_issuer_name(own, X509_get_subject_name(issuer_)) == 1 &&
                 ASN1_TIME_set(X509_getm_notBefore(own), not_before) != nullptr &&
                 ASN1_TIME_set(X509_getm_notAfter(own), not_after) != nullptr &&
                 X509_set_pubkey(own, key_.get()) == 1;
    extend(NID_subject_key_identifier, "hash");
  }

  // `value` has the syntax of x509v3_config(5).
  void extend(int extension_id, const std::string& value) {
    if (!is_intact_) return;
    X509V3_CTX context{};
    X509V3_set_ctx(&context, issuer_, certificate_.get(), nullptr, nullptr, 0);
    X509_EXTENSION* const extension =
        X509V3_EXT_nconf_nid(nullptr, &context, extension_id, value.c_str());
    is_intact_ = extension != nullptr && X509_add_ext(certificate_.get(), extension, -1) == 1;
    X509_EXTENSION_free(extension);
  }

  EVP_PKEY* key() const { return key_.get(); }

  std::expected<CertifiedKey, std::string> sign(EVP_PKEY* signer) {
    is_intact_ = is_intact_ && X509_sign(certificate_.get(), signer, EVP_sha256()) > 0;
    CertifiedKey made;
    made.certificate =
        capture([this](BIO* out) { return PEM_write_bio_X509(out, certificate_.get()); });
    made.key = capture([this](BIO* out) {
      return PEM_write_bio_PrivateKey(out, key_.get(), nullptr, nullptr, 0, nullptr, nullptr);
    });
    if (!is_intact_) return std::unexpected("cannot create a certificate: " + take_openssl_error());
    return made;
  }

 private:
  std::string capture(const auto& write) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()), BIO_free);
    is_intact_ = is_intact_ && out && write(out.get()) == 1;
    if (!is_intact_) return {};
    char* text = nullptr;
    const long bytes = BIO_get_mem_data(out.get(), &text);
    return {text, static_cast<std::size_t>(bytes)};
  }

  Key key_{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")};
  Certificate certificate_{X509_new()};
  X509* issuer_;
  bool is_intact_ = false;
};

std::string alternative_names(const std::vector<std::string>& hosts) {
  std::string names;
  for (const std::string& host : hosts) {
    ASN1_OCTET_STRING* const address = a2i_IPADDRESS(host.c_str());
    names += fmt::format("{}{}:{}", names.empty() ? "" : ",", address ? "IP" : "DNS", host);
    ASN1_OCTET_STRING_free(address);
  }
  return names;
}

struct Authority {
  Certificate certificate;
  Key key;
};

std::expected<Authority, std::string> read_authority(const std::string& ca_file,
                                                     const std::string& ca_key_file) {
  TRY(auto authorities, read_certificates(ca_file));
  TRY(Key key, read_key(ca_key_file));
  const auto issuer = std::ranges::find_if(authorities, [&key](const Certificate& authority) {
    return X509_check_private_key(authority.get(), key.get()) == 1;
  });
  ERR_clear_error();
  if (issuer == authorities.end())
    return std::unexpected(
        fmt::format("the private key in {} matches no certificate in {}", ca_key_file, ca_file));
  return Authority{std::move(*issuer), std::move(key)};
}

}  // namespace

std::expected<CertifiedKey, std::string> create_authority(const std::string& name,
                                                          std::time_t not_before,
                                                          std::time_t not_after) {
  CertificateDraft draft(name, nullptr, not_before, not_after);
  draft.extend(NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
  draft.extend(NID_key_usage, "critical,keyCertSign");
  return draft.sign(draft.key());
}

std::expected<AuthorityIdentity, std::string> identify_authority(const std::string& ca_file,
                                                                 const std::string& ca_key_file) {
  TRY(const auto found, read_authority(ca_file, ca_key_file));
  return AuthorityIdentity{fingerprint_of(*found.certificate), not_before_of(*found.certificate)};
}

std::expected<CertifiedKey, std::string> issue_certificate(const CertificateOrder& order) {
  TRY(const auto issuer, read_authority(order.ca_file, order.ca_key_file));
  CertificateDraft draft(order.name, issuer.certificate.get(), not_before_of(*issuer.certificate),
                         order.not_after);
  draft.extend(NID_authority_key_identifier, "keyid,issuer");
  draft.extend(NID_basic_constraints, "critical,CA:FALSE");
  draft.extend(NID_key_usage, "critical,digitalSignature");
  draft.extend(NID_ext_key_usage, "serverAuth,clientAuth");
  draft.extend(NID_subject_alt_name, alternative_names(order.hosts));
  return draft.sign(issuer.key.get());
}

}  // namespace net
