// Signs DNS requests with TSIG (RFC 8945), and reads and verifies the responses. This code does no
// I/O.
//
// Two ldns functions are deliberately not used. ldns_pkt_tsig_sign() always compresses names, which
// would take more than half of the CPU time of a first pass. ldns_wire2pkt() rejects a whole
// message if it cannot parse one unusual record. ldns also cannot verify a signature that covers
// several messages.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncer/dns/key_file.hpp"
#include "syncer/dns/message.hpp"

struct ldns_struct_pkt;

namespace syncer::dns {

struct SignedMessage {
  std::string wire;
  // The MAC, preceded by its length. The signature of the response also covers this MAC.
  std::string mac;
};

// Serializes and signs the packet. Names are compressed only if the message would otherwise be too
// long. Returns nothing if it is too long even then. REQUIRES: the key is from parse_key_file(),
// and the packet has no additional records.
std::optional<SignedMessage> sign_message(const ldns_struct_pkt* packet, const Key& key,
                                          std::uint64_t unix_seconds);

// The fields of a TSIG record. The string views point into the received message.
struct Signature {
  std::size_t offset = 0;   // The position in the message at which the TSIG record begins.
  std::string_view timers;  // The fields "time signed" and "fudge".
  std::string_view mac;     // The MAC, preceded by its length.
  std::string_view original_id;
  std::string_view trailer;  // The fields "error", "other length" and "other data".
  unsigned error = 0;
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
  bool take(std::string_view wire, const std::optional<Signature>& signature, const Key& key);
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
