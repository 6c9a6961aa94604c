#include "scan/ptr_messages.hpp"

#include <fmt/format.h>

// clang-format off
// Without <stdbool.h>, ldns defines `bool` as a macro.
#include <stdbool.h>  // NOLINT(modernize-deprecated-headers)

#include <ldns/ldns.h>
// clang-format on

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "base/ascii.hpp"
#include "base/assert.hpp"

namespace scan {
namespace {

using DnsPacket = std::unique_ptr<ldns_pkt, void (*)(ldns_pkt*)>;

// The maximum size of a DNS response over UDP. This size has room for many names and is not
// fragmented on common links.
constexpr std::uint16_t dns_response_bytes_max = 1232;
constexpr int cname_chain_max = 8;  // A longer chain is probably a loop.

// Returns the domain name in lower case and without its final dot. ldns escapes unusual bytes with
// a backslash, so a name with such bytes later fails hostname validation.
std::string domain_name_of(const ldns_rdf* field) {
  const std::unique_ptr<char, void (*)(void*)> text(ldns_rdf2str(field), std::free);
  std::string name = text ? text.get() : "";
  for (char& c : name) c = base::lower_case(c);
  if (name.ends_with('.')) name.pop_back();
  return name;
}

std::vector<std::string> answer_values(const ldns_pkt* packet, const std::string& owner,
                                       ldns_rr_type type) {
  std::vector<std::string> values;
  for (std::size_t i = 0; i < ldns_rr_list_rr_count(ldns_pkt_answer(packet)); ++i) {
    const ldns_rr* const record = ldns_rr_list_rr(ldns_pkt_answer(packet), i);
    if (ldns_rr_get_type(record) == type && ldns_rr_rd_count(record) == 1 &&
        domain_name_of(ldns_rr_owner(record)) == owner)
      values.push_back(domain_name_of(ldns_rr_rdf(record, 0)));
  }
  std::ranges::sort(values);
  return values;
}

// Returns whether the packet is the response to the question. Some servers omit the question when
// they refuse a query.
bool responds_to(const ldns_pkt* packet, const PtrQuestion& question) {
  if (ldns_pkt_id(packet) != question.id || !ldns_pkt_qr(packet)) return false;
  const ldns_rr_list* const questions = ldns_pkt_question(packet);
  if (ldns_rr_list_rr_count(questions) == 0)
    return ldns_pkt_get_rcode(packet) != LDNS_RCODE_NOERROR;
  return domain_name_of(ldns_rr_owner(ldns_rr_list_rr(questions, 0))) == question.name;
}

PtrResult names_in_response(const ldns_pkt* packet, std::string owner) {
  const ldns_pkt_rcode rcode = ldns_pkt_get_rcode(packet);
  if (rcode != LDNS_RCODE_NOERROR && rcode != LDNS_RCODE_NXDOMAIN) {
    const ldns_lookup_table* const known = ldns_lookup_by_id(ldns_rcodes, rcode);
    return std::unexpected(
        fmt::format("it returned {}", known != nullptr ? known->name : "an error"));
  }
  // CNAME records are followed, because the reverse zones of networks smaller than a /24 are
  // delegated with them (RFC 2317).
  for (int step = 0; step < cname_chain_max; ++step) {
    std::vector<std::string> aliases = answer_values(packet, owner, LDNS_RR_TYPE_CNAME);
    if (aliases.empty()) break;
    owner = std::move(aliases.front());
  }
  std::vector<std::string> names = answer_values(packet, owner, LDNS_RR_TYPE_PTR);
  if (names.empty() && ldns_pkt_tc(packet))
    return std::unexpected(std::string("its response was too large for UDP"));
  return names;
}

}  // namespace

std::string ptr_query(const PtrQuestion& question) {
  ldns_pkt* created = nullptr;
  const ldns_status status = ldns_pkt_query_new_frm_str(
      &created, question.name.c_str(), LDNS_RR_TYPE_PTR, LDNS_RR_CLASS_IN, LDNS_RD);
  ASSERT(status == LDNS_STATUS_OK);
  const DnsPacket packet(created, ldns_pkt_free);
  ldns_pkt_set_id(created, question.id);
  ldns_pkt_set_edns_udp_size(created, dns_response_bytes_max);
  std::uint8_t* bytes = nullptr;
  std::size_t size = 0;
  const ldns_status encoded = ldns_pkt2wire(&bytes, created, &size);
  ASSERT(encoded == LDNS_STATUS_OK);
  const std::unique_ptr<std::uint8_t, void (*)(void*)> owner(bytes, std::free);
  return {reinterpret_cast<const char*>(bytes), size};
}

std::optional<PtrResult> parse_ptr_response(std::string_view message, const PtrQuestion& question) {
  ldns_pkt* parsed = nullptr;
  const auto* const bytes = reinterpret_cast<const std::uint8_t*>(message.data());
  if (ldns_wire2pkt(&parsed, bytes, message.size()) != LDNS_STATUS_OK) return std::nullopt;
  const DnsPacket packet(parsed, ldns_pkt_free);
  if (!responds_to(parsed, question)) return std::nullopt;
  return names_in_response(parsed, question.name);
}

}  // namespace scan
