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
#include "ipam/model/address.hpp"

namespace syncer::dns {
namespace {

// The permitted clock difference, as RFC 8945 §10 recommends.
constexpr std::uint16_t tsig_fudge_seconds = 300;
// The maximum size of a message before it is signed. This leaves room for the signature within the
// 65,535 bytes of a TCP message.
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

// Converts the text to the wire format of this field type. Returns an empty string if the text is
// invalid.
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

// Reads the fields of a message. After an error, every field is empty and is_valid() is false.
class WireReader {
 public:
  WireReader(std::string_view message, std::size_t position)
      : message_(message), position_(position) {}

  bool is_valid() const { return is_valid_; }
  std::size_t position() const { return position_; }

  std::string_view bytes(std::size_t count) {
    is_valid_ = is_valid_ && count <= message_.size() - position_;
    if (!is_valid_) return {};
    position_ += count;
    return message_.substr(position_ - count, count);
  }

  std::uint32_t number(std::size_t size) {
    std::uint32_t value = 0;
    for (const char byte : bytes(size)) value = value << 8 | static_cast<unsigned char>(byte);
    return value;
  }

  // Reads a domain name. Unusual bytes are escaped as \DDD, so that the name has no spaces and its
  // dots always separate labels.
  std::string name() {
    ldns_rdf* parsed = nullptr;
    const auto* const data = reinterpret_cast<const std::uint8_t*>(message_.data());
    is_valid_ = is_valid_ &&
                ldns_wire2dname(&parsed, data, message_.size(), &position_) == LDNS_STATUS_OK &&
                position_ <= message_.size();
    const std::unique_ptr<ldns_rdf, void (*)(ldns_rdf*)> field(parsed, ldns_rdf_deep_free);
    if (!is_valid_) return {};
    std::string_view labels(reinterpret_cast<const char*>(ldns_rdf_data(parsed)),
                            ldns_rdf_size(parsed));
    std::string text;
    while (!labels.empty() && labels.front() != 0) {
      const std::string_view label = labels.substr(1, static_cast<unsigned char>(labels.front()));
      if (!text.empty()) text += '.';
      for (const char c : label) {
        if (c > ' ' && c <= '~' && c != '.' && c != '\\')
          text += c;
        else
          text += fmt::format("\\{:03}", static_cast<unsigned>(static_cast<unsigned char>(c)));
      }
      labels.remove_prefix(label.size() + 1);
    }
    return text;
  }

 private:
  std::string_view message_;
  std::size_t position_;
  bool is_valid_ = true;
};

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
  } else if (record.type < Type::txt) {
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
  const std::size_t mac_bytes = data.bytes(data.number(2)).size();
  const std::string_view original_id = data.bytes(2);
  const std::size_t trailer_start = data.position();
  const unsigned error = data.number(2);
  if (!data.is_valid()) return std::nullopt;
  return Signature{offset,      timers, wire.substr(mac_start, 2 + mac_bytes),
                   original_id, wire.substr(trailer_start), error};
}

}  // namespace

std::optional<SignedMessage> sign_message(const ldns_pkt* packet, const Key& key,
                                          std::uint64_t unix_seconds) {
  std::string wire = unsigned_wire(packet, false);
  if (wire.size() > unsigned_bytes_max) wire = unsigned_wire(packet, true);
  if (wire.size() > unsigned_bytes_max) return std::nullopt;
  // RFC 8945 §4.2 defines the fields of the TSIG record, and §4.3.3 says which of them are signed.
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
    const std::size_t size = reader.bytes(reader.number(2)).size();
    if (!reader.is_valid()) return std::nullopt;
    const std::string_view so_far = wire.substr(0, reader.position());
    if (type == LDNS_RR_TYPE_TSIG && i + 1 == records && i >= answers + authorities) {
      response.signature = decode_signature(so_far, offset, so_far.size() - size);
      if (!response.signature) return std::nullopt;
    }
    if (i >= answers || type == LDNS_RR_TYPE_RRSIG || type == LDNS_RR_TYPE_NSEC) continue;
    if (type == LDNS_RR_TYPE_SOA) ++response.soa_count;
    record.type = type_of_number(type);
    decode_value(record, WireReader(so_far, so_far.size() - size), size);
    response.answers.push_back(std::move(record));
  }
  if (!reader.is_valid() || (flags & response_flag) == 0) return std::nullopt;
  return response;
}

bool SignatureChain::take(std::string_view wire, const std::optional<Signature>& signature,
                          const Key& key) {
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
    covered_ += parsed_field(LDNS_RDF_TYPE_DNAME, base::lower_case(key.name));
    covered_ += big_endian(LDNS_RR_CLASS_ANY, 2) + big_endian(0, 4);
    covered_ += parsed_field(LDNS_RDF_TYPE_DNAME, key.algorithm);
  }
  covered_ += signature->timers;
  if (is_first_) covered_ += signature->trailer;
  const std::string expected = tsig_mac(key, covered_);
  const std::string_view mac = signature->mac.substr(2);
  if (mac.size() != expected.size() || CRYPTO_memcmp(mac.data(), expected.data(), mac.size()) != 0)
    return false;
  covered_ = signature->mac;
  is_first_ = false;
  unsigned_count_ = 0;
  return true;
}

}  // namespace syncer::dns
