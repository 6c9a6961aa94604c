#include "syncer/dns/key_negotiation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/try.hpp"
#include "syncer/dns/wire.hpp"

namespace syncer::dns {
namespace {

constexpr unsigned gss_mode = 3;  // RFC 2930 §2.5
// A server need not fill in the times (RFC 2930 §4.3), so a shorter lifetime is ignored.
constexpr std::uint32_t key_seconds_min = 10;

std::unexpected<std::string> negotiation_failure(std::string_view problem) {
  return std::unexpected(
      fmt::format("the DNS server {} in the Kerberos negotiation (TKEY). Check that "
                  "--dns-server is the full hostname of one domain controller, including its "
                  "domain. If it is, check that the controller accepts secure updates, that "
                  "the clocks agree, and that BIND, if it is used, can read its "
                  "tkey-gssapi-keytab",
                  problem));
}

}  // namespace

std::expected<KeyNegotiation, std::string> KeyNegotiation::begin(
    std::unique_ptr<SecurityContext> context) {
  KeyNegotiation negotiation(std::move(context));
  TRY_VOID(negotiation.advance({}));
  return negotiation;
}

std::expected<void, std::string> KeyNegotiation::advance(std::string_view token) {
  TRY(step_, context_->step(token));
  if (step_.token.size() > unsigned_bytes_max)
    return std::unexpected(
        std::string("the Kerberos ticket does not fit into a DNS message. Use an "
                    "account that is a member of fewer groups"));
  return {};
}

// RFC 2930 §2 defines the TKEY record, and §4 puts it into the additional section.
std::string KeyNegotiation::query(std::uint16_t id, std::uint64_t unix_seconds) {
  queried_at_seconds_ = static_cast<std::int64_t>(unix_seconds);
  constexpr unsigned tkey_type = 249;
  constexpr unsigned any_class = 255;
  const std::string zero = big_endian(0, 2);
  const std::string one = big_endian(1, 2);
  const std::string header = big_endian(id, 2) + zero + one + zero + zero + one;
  const std::string question =
      wire_name(context_->name()) + big_endian(tkey_type, 2) + big_endian(any_class, 2);
  const std::string data = wire_name(gss_algorithm) + big_endian(unix_seconds, 4) +
                           big_endian(unix_seconds + key_seconds_max, 4) + big_endian(gss_mode, 2) +
                           zero + with_length(step_.token) + zero;
  const std::string record = question + big_endian(0, 4) + with_length(data);
  return header + question + record;
}

std::expected<std::unique_ptr<Signer>, std::string> KeyNegotiation::take(
    std::string_view wire, const ParsedResponse& response) {
  const auto& key = response.key;
  if (const unsigned error = key && key->error != 0 ? key->error : response.rcode; error != 0)
    return negotiation_failure("returned " + rcode_name(error));
  if (!key || key->name != context_->name() || key->algorithm != gss_algorithm ||
      key->mode != gss_mode)
    return negotiation_failure("did not return the requested key");
  step_.token.clear();
  if (!step_.is_established) TRY_VOID(advance(key->token));
  if (!step_.token.empty() && ++queries_ < negotiation_queries_max)
    return std::unique_ptr<Signer>();
  if (!step_.token.empty() || !step_.is_established)
    return negotiation_failure("did not reach a result");
  // The query was unsigned, so this signature covers no earlier MAC (RFC 3645 §2.2).
  if (!SignatureChain().take(wire, response.signature, *context_))
    return negotiation_failure("sent no valid signature");
  // The Kerberos library compensates for a wrong clock, but the server would refuse our updates.
  // Later responses need no such check, because they cover the MAC of their request.
  WireReader timers(response.signature->timers, 0);
  const std::int64_t high_bits = timers.number(2);
  const std::int64_t skew = std::abs((high_bits << 32 | timers.number(4)) - queried_at_seconds_);
  if (skew > tsig_fudge_seconds)
    return std::unexpected(
        fmt::format("the DNS server's time differs by {} seconds. Synchronize the "
                    "clocks of this machine and the domain controller",
                    skew));
  lifetime_seconds_ = std::min(key_seconds_max, step_.lifetime_seconds);
  if (key->lifetime_seconds >= key_seconds_min)
    lifetime_seconds_ = std::min(lifetime_seconds_, key->lifetime_seconds);
  return std::unique_ptr<Signer>(std::move(context_));
}

}  // namespace syncer::dns
