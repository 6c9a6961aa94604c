#include "syncer/dns/signed_message.hpp"

// Without <stdbool.h>, ldns defines `bool` as a macro.
#include <stdbool.h>  // NOLINT(modernize-deprecated-headers)

#include <ldns/ldns.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>
#include <memory>

#include "base/ascii.hpp"
#include "base/assert.hpp"

namespace syncer::dns {
namespace {

constexpr std::uint16_t tsig_fudge_seconds = 300;  // RFC 8945 §10
// This leaves room for the signature within the 65,535 bytes of a TCP message.
constexpr std::size_t unsigned_bytes_max = 64'000;
constexpr std::size_t additional_count_offset = 10;

std::string big_endian(std::uint64_t value, int bytes) {
  std::string text;
  for (int i = bytes - 1; i >= 0; --i) text += static_cast<char>(value >> (8 * i));
  return text;
}

std::string unsigned_wire(const ldns_pkt* packet, bool compresses) {
  const std::unique_ptr<ldns_buffer, void (*)(ldns_buffer*)> buffer(
      ldns_buffer_new(LDNS_MAX_PACKETLEN), ldns_buffer_free);
  ASSERT(buffer != nullptr);
  const ldns_status status = compresses
                                 ? ldns_pkt2buffer_wire(buffer.get(), packet)
                                 : ldns_pkt2buffer_wire_compress(buffer.get(), packet, nullptr);
  ASSERT(status == LDNS_STATUS_OK);
  return {reinterpret_cast<const char*>(ldns_buffer_begin(buffer.get())),
          ldns_buffer_position(buffer.get())};
}

// Returns an empty string if the text is not valid for that type.
std::string parsed_field(ldns_rdf_type type, const std::string& text) {
  const std::unique_ptr<ldns_rdf, void (*)(ldns_rdf*)> field(
      ldns_rdf_new_frm_str(type, text.c_str()), ldns_rdf_deep_free);
  if (!field) return {};
  return {reinterpret_cast<const char*>(ldns_rdf_data(field.get())), ldns_rdf_size(field.get())};
}

std::string tsig_mac(const Key& key, const std::string& text) {
  const std::string secret = parsed_field(LDNS_RDF_TYPE_B64, key.secret);
  std::array<unsigned char, EVP_MAX_MD_SIZE> mac{};
  unsigned size = 0;
  const unsigned char* const result =
      HMAC(key.algorithm == "hmac-sha512" ? EVP_sha512() : EVP_sha256(), secret.data(),
           static_cast<int>(secret.size()), reinterpret_cast<const unsigned char*>(text.data()),
           text.size(), mac.data(), &size);
  ASSERT(result != nullptr);
  return {reinterpret_cast<const char*>(mac.data()), size};
}

}  // namespace

std::optional<SignedMessage> sign_message(const ldns_pkt* packet, const Key& key,
                                          std::uint64_t unix_seconds) {
  std::string wire = unsigned_wire(packet, false);
  if (wire.size() > unsigned_bytes_max) wire = unsigned_wire(packet, true);
  if (wire.size() > unsigned_bytes_max) return std::nullopt;
  // The fields are those of RFC 8945 §4.2, and §4.3.3 lists the ones that are signed.
  const std::string name = parsed_field(LDNS_RDF_TYPE_DNAME, base::lower_case(key.name));
  const std::string class_and_ttl = big_endian(LDNS_RR_CLASS_ANY, 2) + big_endian(0, 4);
  const std::string algorithm_and_time = parsed_field(LDNS_RDF_TYPE_DNAME, key.algorithm) +
                                         big_endian(unix_seconds, 6) +
                                         big_endian(tsig_fudge_seconds, 2);
  const std::string no_error = big_endian(0, 4);
  std::string mac = tsig_mac(key, wire + name + class_and_ttl + algorithm_and_time + no_error);
  mac.insert(0, big_endian(mac.size(), 2));
  const std::string data = algorithm_and_time + mac + big_endian(ldns_pkt_id(packet), 2) + no_error;
  wire.replace(additional_count_offset, 2, big_endian(1, 2));
  wire += name + big_endian(LDNS_RR_TYPE_TSIG, 2) + class_and_ttl + big_endian(data.size(), 2);
  wire += data;
  return SignedMessage{std::move(wire), std::move(mac)};
}

}  // namespace syncer::dns
