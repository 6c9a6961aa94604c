#include "syncer/dns/signed_message.hpp"

// Without <stdbool.h>, ldns defines `bool` as a macro.
#include <stdbool.h>  // NOLINT(modernize-deprecated-headers)

#include <fmt/format.h>
#include <ldns/ldns.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>
#include <memory>

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "base/try.hpp"
#include "ipam/model/address.hpp"
#include "syncer/dns/wire.hpp"

namespace syncer::dns {
namespace {

constexpr std::size_t additional_count_offset = 10;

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

Type type_of_number(std::uint32_t number) {
  for (int type = 0; type < static_cast<int>(Type::other); ++type)
    if (type_number(static_cast<Type>(type)) == number) return static_cast<Type>(type);
  return Type::other;
}

// Decodes a record's value from the last `size` bytes of `data`, which are its RDATA. If they are
// malformed, the record's type becomes Type::other.
void decode_value(Record& record, WireReader data, std::size_t size) {
  if (record.type == Type::a || record.type == Type::aaaa) {
    ipam::Address address{record.type == Type::a ? ipam::Family::ipv4 : ipam::Family::ipv6};
    for (const char byte : data.bytes(static_cast<std::size_t>(ipam::bits_of(address.family) / 8)))
      address.value = address.value << 8 | static_cast<unsigned char>(byte);
    record.value = ipam::to_string(address);
  } else if (record.type == Type::txt) {
    record.value = data.bytes(size);
  } else if (record.type == Type::ptr) {
    record.value = data.name();
  } else if (record.type < Type::txt || is_service(record.type)) {
    // A service begins with its priority. SRV adds a weight and a port (RFC 2782).
    if (is_service(record.type)) data.bytes(record.type == Type::srv ? 6 : 2);
    record.value = base::lower_case(data.name());
  }
  if (!data.is_valid()) record = {record.name, Type::other, {}, record.ttl};
}

// Decodes a TSIG record (RFC 8945 §4.2). `wire` ends with the record, whose RDATA begins at
// `start`.
std::optional<Signature> decode_signature(std::string_view wire, std::size_t offset,
                                          std::size_t start) {
  constexpr std::size_t timers_bytes = 8;
  WireReader data(wire, start);
  data.name();
  const std::string_view timers = data.bytes(timers_bytes);
  const std::size_t mac_start = data.position();
  const std::size_t mac_bytes = data.counted_bytes().size();
  const std::string_view original_id = data.bytes(2);
  const std::size_t trailer_start = data.position();
  const unsigned error = data.number(2);
  if (!data.is_valid()) return std::nullopt;
  return Signature{offset,      timers, wire.substr(mac_start, 2 + mac_bytes),
                   original_id, wire.substr(trailer_start), error};
}

// Decodes a TKEY record (RFC 2930 §2), whose RDATA extends from `start` to the end of `wire`.
std::optional<KeyRecord> decode_key(const std::string& name, std::string_view wire,
                                    std::size_t start) {
  WireReader data(wire, start);
  KeyRecord key{name, base::lower_case(data.name())};
  const std::uint32_t inception = data.number(4);
  key.lifetime_seconds = data.number(4) - inception;
  key.mode = data.number(2);
  key.error = data.number(2);
  key.token = data.counted_bytes();
  data.counted_bytes();
  if (!data.is_valid() || data.position() != wire.size()) return std::nullopt;
  return key;
}

}  // namespace

HmacSigner::HmacSigner(const Key& key) : Signer(key.name, key.algorithm) {
  const std::unique_ptr<ldns_rdf, void (*)(ldns_rdf*)> field(
      ldns_rdf_new_frm_str(LDNS_RDF_TYPE_B64, key.secret.c_str()), ldns_rdf_deep_free);
  if (field)
    secret_.assign(reinterpret_cast<const char*>(ldns_rdf_data(field.get())),
                   ldns_rdf_size(field.get()));
}

std::expected<std::string, std::string> HmacSigner::sign(std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> mac{};
  unsigned size = 0;
  const unsigned char* const result =
      HMAC(algorithm() == "hmac-sha512" ? EVP_sha512() : EVP_sha256(), secret_.data(),
           static_cast<int>(secret_.size()), reinterpret_cast<const unsigned char*>(text.data()),
           text.size(), mac.data(), &size);
  ASSERT(result != nullptr);
  return std::string(reinterpret_cast<const char*>(mac.data()), size);
}

bool HmacSigner::verify(std::string_view text, std::string_view mac) {
  const std::string expected = *sign(text);
  return mac.size() == expected.size() &&
         CRYPTO_memcmp(mac.data(), expected.data(), mac.size()) == 0;
}

std::optional<std::string> serialize(const ldns_pkt* packet) {
  std::string wire = unsigned_wire(packet, false);
  if (wire.size() > unsigned_bytes_max) wire = unsigned_wire(packet, true);
  if (wire.size() > unsigned_bytes_max) return std::nullopt;
  return wire;
}

// RFC 8945 §4.2 defines the fields of the TSIG record, and §4.3.3 says which of them are signed.
std::expected<SignedMessage, std::string> sign_message(std::string wire, Signer& signer,
                                                       std::uint64_t unix_seconds) {
  const std::string name = wire_name(signer.name());
  const std::string class_and_ttl = big_endian(LDNS_RR_CLASS_ANY, 2) + big_endian(0, 4);
  const std::string algorithm_and_time = wire_name(signer.algorithm()) +
                                         big_endian(unix_seconds, 6) +
                                         big_endian(tsig_fudge_seconds, 2);
  const std::string no_error = big_endian(0, 4);
  TRY(std::string mac, signer.sign(wire + name + class_and_ttl + algorithm_and_time + no_error));
  mac = with_length(mac);
  const std::string id = wire.substr(0, 2);
  wire.replace(additional_count_offset, 2, big_endian(1, 2));
  wire += name + big_endian(LDNS_RR_TYPE_TSIG, 2) + class_and_ttl;
  wire += with_length(algorithm_and_time + mac + id + no_error);
  return SignedMessage{std::move(wire), std::move(mac)};
}

std::string rcode_name(unsigned rcode) {
  constexpr std::array<const char*, 6> extended = {"BADSIG",  "BADKEY",  "BADTIME",
                                                   "BADMODE", "BADNAME", "BADALG"};
  if (rcode >= bad_signature && rcode - bad_signature < extended.size())
    return extended.at(rcode - bad_signature);
  const ldns_lookup_table* const known = ldns_lookup_by_id(ldns_rcodes, static_cast<int>(rcode));
  return known != nullptr ? known->name : fmt::format("RCODE {}", rcode);
}

std::optional<ParsedResponse> parse_response(std::string_view wire) {
  constexpr std::uint32_t response_flag = 0x8000;
  constexpr std::uint32_t rcode_mask = 0xf;
  WireReader reader(wire, 0);
  ParsedResponse response{static_cast<std::uint16_t>(reader.number(2))};
  const std::uint32_t flags = reader.number(2);
  response.rcode = flags & rcode_mask;
  const std::uint32_t questions = reader.number(2);
  const std::uint32_t answers = reader.number(2);
  const std::uint32_t authorities = reader.number(2);
  const std::uint32_t records = answers + authorities + reader.number(2);
  for (std::uint32_t i = 0; i < questions && reader.is_valid(); ++i) {
    reader.name();
    reader.bytes(4);
  }
  for (std::uint32_t i = 0; i < records; ++i) {
    const std::size_t offset = reader.position();
    Record record{base::lower_case(reader.name()), Type::other, {}};
    const std::uint32_t type = reader.number(2);
    reader.bytes(2);
    record.ttl = reader.number(4);
    const std::size_t size = reader.counted_bytes().size();
    if (!reader.is_valid()) return std::nullopt;
    const std::string_view so_far = wire.substr(0, reader.position());
    if (type == LDNS_RR_TYPE_TSIG && i + 1 == records && i >= answers + authorities) {
      response.signature = decode_signature(so_far, offset, so_far.size() - size);
      if (!response.signature) return std::nullopt;
    }
    if (i >= answers || type == LDNS_RR_TYPE_RRSIG || type == LDNS_RR_TYPE_NSEC) continue;
    if (type == LDNS_RR_TYPE_TKEY) {
      if (response.key) return std::nullopt;
      response.key = decode_key(record.name, so_far, so_far.size() - size);
    }
    if (type == LDNS_RR_TYPE_SOA) ++response.soa_count;
    record.type = type_of_number(type);
    decode_value(record, WireReader(so_far, so_far.size() - size), size);
    response.answers.push_back(std::move(record));
  }
  if (!reader.is_valid() || (flags & response_flag) == 0) return std::nullopt;
  return response;
}

bool SignatureChain::take(std::string_view wire, const std::optional<Signature>& signature,
                          Signer& signer) {
  if (!signature) {
    covered_ += wire;
    return !is_first_ && ++unsigned_count_ <= unsigned_messages_max;
  }
  // The MAC covers the message as it was before the TSIG record was added (RFC 8945 §4.3.2).
  const std::size_t start = covered_.size();
  const std::uint32_t additional = WireReader(wire, additional_count_offset).number(2);
  covered_ += wire.substr(0, signature->offset);
  covered_.replace(start, 2, signature->original_id);
  covered_.replace(start + additional_count_offset, 2, big_endian(additional - 1, 2));
  if (is_first_) {
    covered_ += wire_name(signer.name());
    covered_ += big_endian(LDNS_RR_CLASS_ANY, 2) + big_endian(0, 4);
    covered_ += wire_name(signer.algorithm());
  }
  covered_ += signature->timers;
  if (is_first_) covered_ += signature->trailer;
  if (!signer.verify(covered_, signature->mac.substr(2))) return false;
  covered_ = signature->mac;
  is_first_ = false;
  unsigned_count_ = 0;
  return true;
}

}  // namespace syncer::dns
