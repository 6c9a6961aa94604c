// Signs DNS requests with TSIG (RFC 8945), and reads and verifies the responses. This code does no
// I/O.
//
// Two ldns functions are deliberately not used. ldns_pkt_tsig_sign() always compresses names, which
// would take more than half of the CPU time of a first pass. ldns_wire2pkt() rejects a whole
// message if it cannot parse one unusual record. ldns also cannot verify a signature that covers
// several messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncer/dns/key_file.hpp"
#include "syncer/dns/message.hpp"

struct ldns_struct_pkt;

namespace syncer::dns {

// A key that computes and verifies MACs, either with a shared secret or with GSSAPI.
class Signer {
 public:
  Signer(std::string name, std::string algorithm)
      : name_(std::move(name)), algorithm_(std::move(algorithm)) {}
  Signer(const Signer&) = delete;
  Signer& operator=(const Signer&) = delete;
  virtual ~Signer() = default;

  const std::string& name() const { return name_; }
  const std::string& algorithm() const { return algorithm_; }
  // Returns the MAC of the text, or an error message.
  virtual std::expected<std::string, std::string> sign(std::string_view text) = 0;
  virtual bool verify(std::string_view text, std::string_view mac) = 0;

 private:
  const std::string name_;
  const std::string algorithm_;
};

class HmacSigner final : public Signer {
 public:
  // REQUIRES: the key is from parse_key_file().
  explicit HmacSigner(const Key& key);
  std::expected<std::string, std::string> sign(std::string_view text) override;
  bool verify(std::string_view text, std::string_view mac) override;

 private:
  std::string secret_;
};

// The permitted clock difference, as RFC 8945 §10 recommends.
inline constexpr std::uint16_t tsig_fudge_seconds = 300;
// The maximum size of a message before it is signed. This leaves room for the signature within the
// 65,535 bytes of a TCP message.
inline constexpr std::size_t unsigned_bytes_max = 64'000;

// Names are compressed only if the message would otherwise be too long. Returns nothing if it is
// too long even then.
std::optional<std::string> serialize(const ldns_struct_pkt* packet);

struct SignedMessage {
  std::string wire;
  // The MAC, preceded by its length. The signature of the response also covers this MAC.
  std::string mac;
};

// REQUIRES: `wire` is from serialize(), and it has no additional records.
std::expected<SignedMessage, std::string> sign_message(std::string wire, Signer& signer,
                                                       std::uint64_t unix_seconds);

// These errors of TSIG and TKEY records extend the RCODEs (RFC 8945 §3).
inline constexpr unsigned bad_signature = 16;
inline constexpr unsigned bad_key = 17;
inline constexpr unsigned bad_time = 18;
std::string rcode_name(unsigned rcode);

// The fields of a TSIG record. The string views point into the received message.
struct Signature {
  std::size_t offset = 0;   // The position in the message at which the TSIG record begins.
  std::string_view timers;  // The fields "time signed" and "fudge".
  std::string_view mac;     // The MAC, preceded by its length.
  std::string_view original_id;
  std::string_view trailer;  // The fields "error", "other length" and "other data".
  unsigned error = 0;
};

// The fields of a TKEY record. The token points into the received message.
struct KeyRecord {
  std::string name;
  std::string algorithm;
  std::uint32_t lifetime_seconds = 0;
  unsigned mode = 0;
  unsigned error = 0;
  std::string_view token = {};
};

struct ParsedResponse {
  std::uint16_t id = 0;
  unsigned rcode = 0;
  // The records of the answer section. For a record of an unknown type (RFC 3597), only the name is
  // kept. RRSIG and NSEC records are dropped, because the server maintains them, and they can share
  // a name with a CNAME.
  std::vector<Record> answers = {};
  int soa_count = 0;
  std::optional<Signature> signature = {};
  std::optional<KeyRecord> key = {};
};

// Parses a DNS response. Returns nothing if the bytes are not one.
std::optional<ParsedResponse> parse_response(std::string_view wire);

// RFC 8945 §5.3.1 lets a transfer have this many unsigned messages in a row.
inline constexpr int unsigned_messages_max = 99;

// Verifies the messages of one response, in their order.
class SignatureChain {
 public:
  explicit SignatureChain(std::string request_mac = {}) : covered_(std::move(request_mac)) {}

  // Takes the next message of the response. Returns false if its signature is wrong, or if a
  // required signature is missing.
  bool take(std::string_view wire, const std::optional<Signature>& signature, Signer& signer);
  // The response can be trusted only if this returns true after its last message.
  bool is_verified() const { return !is_first_ && unsigned_count_ == 0; }

 private:
  // The bytes that the next signature must cover. They are the previous MAC, followed by the
  // unsigned messages that arrived after it.
  std::string covered_;
  bool is_first_ = true;
  int unsigned_count_ = 0;
};

}  // namespace syncer::dns
