// Serializes a DNS request and signs it with TSIG (RFC 8945). ldns_pkt_tsig_sign() is not used,
// because it always compresses names, which took more than half of the CPU time of a first pass.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "syncer/dns/key_file.hpp"

struct ldns_struct_pkt;

namespace syncer::dns {

struct SignedMessage {
  std::string wire;
  std::string mac;  // It begins with its length. The signature of the response covers it.
};

// Names are compressed only if the message would otherwise be too long. Returns nothing if it is
// too long even then. REQUIRES: the key is from parse_key_file(), and the packet has no additional
// records.
std::optional<SignedMessage> sign_message(const ldns_struct_pkt* packet, const Key& key,
                                          std::uint64_t unix_seconds);

}  // namespace syncer::dns
