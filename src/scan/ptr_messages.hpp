// Builds DNS queries for PTR records and parses the responses, with ldns. This code does no I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace scan {

struct PtrQuestion {
  std::uint16_t id = 0;
  std::string name;  // For example, 1.2.0.192.in-addr.arpa.
};

// Builds the DNS query message. REQUIRES: the name is a valid domain name.
std::string ptr_query(const PtrQuestion& question);

// On success, the result lists the names in lower case, sorted and without the final dot. The list
// is empty if the address has no name. The names are not validated. An error says why the lookup
// failed.
using PtrResult = std::expected<std::vector<std::string>, std::string>;

// Returns nullopt if the message is not a response to the question.
std::optional<PtrResult> parse_ptr_response(std::string_view message, const PtrQuestion& question);

}  // namespace scan
