#include "syncer/dns/dns_connection.hpp"

#include <fmt/format.h>
// Without <stdbool.h>, ldns defines `bool` as a macro.
#include <stdbool.h>  // NOLINT(modernize-deprecated-headers)

#include <ldns/ldns.h>

#include <array>
#include <memory>
#include <utility>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "syncer/dns/wire.hpp"

namespace syncer::dns {
namespace {

using Packet = std::unique_ptr<ldns_pkt, void (*)(ldns_pkt*)>;
using Field = std::unique_ptr<ldns_rdf, void (*)(ldns_rdf*)>;

constexpr std::chrono::seconds dns_connect_timeout(3);
constexpr std::chrono::seconds dns_silence_timeout(15);
// A domain controller writes each name to its directory, which is much slower than a journal.
constexpr std::chrono::seconds controller_silence_timeout(60);
// A connection that has been idle for longer than this is not reused, because a firewall may have
// dropped its state.
constexpr std::chrono::seconds dns_idle_max(5);
// These limits end an unsigned transfer that never completes.
constexpr std::size_t unsigned_records_max = 5'000'000;
constexpr std::chrono::minutes unsigned_duration_max(30);
// A refusal is not blamed on a Kerberos key that is younger than this and was negotiated on the
// same connection. Otherwise, each refused record would leave several keys on the server.
constexpr std::chrono::seconds fresh_key_age_max(5);

ldns_rr_type wire_type(Type type) { return static_cast<ldns_rr_type>(type_number(type)); }

// ---- requests ----

// Converts a name to an ldns field. Returns nullptr if the name is too long.
ldns_rdf* name_field(const std::string& name) {
  return ldns_dname_new_frm_str((name + ".").c_str());
}

ldns_rdf* value_field(Type type, const std::string& value) {
  if (type == Type::ptr || type == Type::cname) return name_field(value);
  if (type == Type::txt)
    return ldns_rdf_new_frm_data(LDNS_RDF_TYPE_UNKNOWN, value.size(), value.data());
  return ldns_rdf_new_frm_str(type == Type::a ? LDNS_RDF_TYPE_A : LDNS_RDF_TYPE_AAAA,
                              value.c_str());
}

// Adds a record to a section of the packet. Takes ownership of `value`, which may be null.
void push_record(ldns_pkt* packet, ldns_pkt_section section, const ldns_rdf* owner,
                 ldns_rr_type type, ldns_rr_class record_class, ldns_rdf* value = nullptr,
                 std::uint32_t ttl = 0) {
  ldns_rr* const record = ldns_rr_new();
  ASSERT(record != nullptr);
  ldns_rr_set_owner(record, ldns_rdf_clone(owner));
  ldns_rr_set_type(record, type);
  ldns_rr_set_class(record, record_class);
  ldns_rr_set_ttl(record, ttl);
  ldns_rr_set_question(record, section == LDNS_SECTION_QUESTION);
  if (value != nullptr) ldns_rr_push_rdf(record, value);
  ldns_pkt_push_rr(packet, section, record);
}

// Adds the change of one RRset to an update message. The answer section holds the prerequisites,
// and the authority section the updates (RFC 2136 §2).
bool push_change(ldns_pkt* packet, const RRsetChange& change) {
  const Field owner(name_field(change.name), ldns_rdf_deep_free);
  if (!owner) return false;
  const ldns_rr_type type = wire_type(change.type);
  const auto push_values = [&](ldns_pkt_section section, ldns_rr_class record_class,
                               const std::vector<std::string>& values, std::uint32_t ttl) {
    for (const std::string& value : values)
      push_record(packet, section, owner.get(), type, record_class, value_field(change.type, value),
                  ttl);
  };
  push_values(LDNS_SECTION_ANSWER, LDNS_RR_CLASS_IN, change.before, 0);
  const auto require_absent = [&](ldns_rr_type absent) {
    push_record(packet, LDNS_SECTION_ANSWER, owner.get(), absent, LDNS_RR_CLASS_NONE);
  };
  require_absent(change.is_name_unused ? LDNS_RR_TYPE_ANY : LDNS_RR_TYPE_DHCID);
  if (!change.is_name_unused && change.before.empty())
    for (const ldns_rr_type absent : {type, LDNS_RR_TYPE_CNAME}) require_absent(absent);
  if (change.deletes_rrset())
    push_record(packet, LDNS_SECTION_AUTHORITY, owner.get(), type, LDNS_RR_CLASS_ANY);
  else
    push_values(LDNS_SECTION_AUTHORITY, LDNS_RR_CLASS_NONE, change.deletions, 0);
  push_values(LDNS_SECTION_AUTHORITY, LDNS_RR_CLASS_IN, change.additions, change.ttl);
  return true;
}

// Builds the DNS message for a request. Returns nullptr if a name is too long for DNS.
Packet request_packet(const Request& request) {
  Packet packet(ldns_pkt_new(), ldns_pkt_free);
  ASSERT(packet != nullptr);
  ldns_pkt_set_random_id(packet.get());
  const bool is_query = request.kind == Request::Kind::query;
  const bool is_update = request.kind == Request::Kind::update;
  if (is_update) ldns_pkt_set_opcode(packet.get(), LDNS_PACKET_UPDATE);
  const Field name(name_field(is_query ? request.name : request.zone), ldns_rdf_deep_free);
  if (!name) return {nullptr, ldns_pkt_free};
  const ldns_rr_type other_type = is_update ? LDNS_RR_TYPE_SOA : LDNS_RR_TYPE_AXFR;
  push_record(packet.get(), LDNS_SECTION_QUESTION, name.get(),
              is_query ? LDNS_RR_TYPE_TXT : other_type, LDNS_RR_CLASS_IN);
  for (const RRsetChange& change : request.changes)
    if (!push_change(packet.get(), change)) return {nullptr, ldns_pkt_free};
  return packet;
}

// ---- responses ----

// Returns the remedy for a TSIG error, or for an invalid signature if `error` is 0.
std::string_view signature_remedy(unsigned error, bool uses_kerberos) {
  if (error == bad_time) return "Synchronize the clocks of this machine and the DNS server";
  if (uses_kerberos)
    return "Check that --dns-server leads to a single domain controller, and that the zone allows "
           "secure updates";
  if (error == bad_signature) return "Check that the server has the secret that is in --key-file";
  if (error == bad_key)
    return "Check that the server knows the key's name and algorithm, and that it allows the key "
           "to transfer and update the zone";
  return "Check that the server has the zone and the key that is in --key-file";
}

std::string_view refusal_remedy(Request::Kind kind, bool uses_kerberos) {
  if (!uses_kerberos)
    return "Check that the server is the primary of this zone, and that it allows the key to "
           "transfer, update and query the zone";
  if (kind != Request::Kind::transfer)
    return "Check that the domain controller has this zone, and that the zone allows secure "
           "updates";
  return "Check that the zone exists, and allow transfers to this machine's address. On Windows, "
         "use the zone's Zone Transfers tab. With Samba, set `dns zone transfer clients allow` in "
         "smb.conf and restart BIND. Samba's internal DNS server is not supported, because it "
         "cannot transfer zones";
}

std::string_view request_name(Request::Kind kind) {
  if (kind == Request::Kind::transfer) return "zone transfer (AXFR)";
  return kind == Request::Kind::update ? "update" : "query for the bookmark";
}

bool is_about_prerequisite(unsigned rcode) {
  return rcode == LDNS_RCODE_NXRRSET || rcode == LDNS_RCODE_YXRRSET ||
         rcode == LDNS_RCODE_NXDOMAIN || rcode == LDNS_RCODE_YXDOMAIN;
}

// Converts the RCODE of an acceptable response to an error. Returns nullopt if it means success.
std::optional<Response> refusal_of(Request::Kind kind, unsigned rcode, std::string returned,
                                   std::string_view remedy) {
  if (rcode == LDNS_RCODE_NOERROR || (kind == Request::Kind::query && rcode == LDNS_RCODE_NXDOMAIN))
    return std::nullopt;
  if (kind == Request::Kind::update) {
    if (rcode == LDNS_RCODE_REFUSED || rcode == LDNS_RCODE_SERVFAIL ||
        rcode == LDNS_RCODE_FORMERR || rcode == LDNS_RCODE_NOTZONE)
      return Response{Response::Kind::rejected, std::move(returned)};
    if (is_about_prerequisite(rcode))
      return Response{Response::Kind::prerequisite_failed, std::move(returned)};
  }
  if (rcode == LDNS_RCODE_SERVFAIL) remedy = "Check in the server's log that it loaded the zone";
  return Response{Response::Kind::failed, fmt::format("{}. {}", returned, remedy)};
}

}  // namespace

DnsConnection::DnsConnection(client::Endpoint server, const Credentials& credentials)
    : server_(std::move(server)) {
  if (const Key* const key = std::get_if<Key>(&credentials))
    signer_ = std::make_unique<HmacSigner>(*key);
  else
    kerberos_ = std::get<std::unique_ptr<Kerberos>>(credentials).get();
}

void DnsConnection::start(const Request& request) {
  kind_ = request.kind;
  response_ = {};
  is_complete_ = has_resent_ = false;
  soa_count_ = 0;
  may_renegotiate_ = kerberos_ != nullptr;
  const Packet packet = request_packet(request);
  auto wire = packet ? serialize(packet.get()) : std::nullopt;
  if (!wire)
    return fail("the request does not fit into a DNS message, because the zone's name is too long "
                "or one name has thousands of records. Reduce those records manually",
                request.changes.size() > 1 ? Response::Kind::rejected : Response::Kind::failed);
  id_ = ldns_pkt_id(packet.get());
  request_ = *std::move(wire);
  started_at_ = std::chrono::steady_clock::now();
  if (kerberos_ != nullptr && kind_ != Request::Kind::query && started_at_ >= key_renewal_at_)
    signer_.reset();
  if (started_at_ - active_at_ > dns_idle_max) channel_.reset();
  send();
}

// Returns the request, or a query of the negotiation that must precede it. A repeated request gets
// a new signature, because Kerberos rejects replays.
std::expected<std::string, std::string> DnsConnection::next_message() {
  if (!signer_ && !negotiation_) {
    TRY(negotiation_, kerberos_->negotiate());
  }
  const auto now = static_cast<std::uint64_t>(
      std::chrono::system_clock::to_time_t(std::chrono::system_clock::now()));
  if (negotiation_) return negotiation_->query(id_, now);
  if (!is_signed()) return request_;
  TRY(SignedMessage message, sign_message(request_, *signer_, now));
  request_mac_ = std::move(message.mac);
  chain_ = SignatureChain(request_mac_);
  return std::move(message.wire);
}

void DnsConnection::send() {
  is_send_due_ = false;
  input_.clear();
  const auto message = next_message();
  if (!message) return fail(message.error());
  may_resend_ = channel_.has_value() && !has_resent_;
  if (!channel_) {
    auto channel = client::Channel::open(server_, nullptr, dns_connect_timeout);
    if (!channel)
      return fail(
          fmt::format("cannot reach the DNS server {} over TCP: {}. Check --dns-server, "
                      "and check that the server is running",
                      client::to_string(server_), channel.error()));
    channel_.emplace(*std::move(channel));
    key_fresh_until_ = {};  // The server may have restarted.
  }
  active_at_ = std::chrono::steady_clock::now();
  if (auto sent = channel_->send(with_length(*message), dns_connect_timeout); !sent)
    fail_transport(sent.error().text);
}

// Handles a transport error. If the connection was reused, the request is sent again on a new
// connection. Otherwise the request fails. Resending an update is safe, because its prerequisite on
// the previous bookmark record keeps it from being applied twice.
void DnsConnection::fail_transport(const std::string& reason) {
  channel_.reset();
  const std::string_view name = negotiation_ ? "Kerberos negotiation" : request_name(kind_);
  negotiation_.reset();
  if (may_resend_) {
    has_resent_ = true;
    return send();
  }
  fail(fmt::format("the DNS server {} did not complete the {}: {}. Check the server's log",
                   client::to_string(server_), name, reason));
}

void DnsConnection::fail(std::string error, Response::Kind kind) {
  if (kind == Response::Kind::failed) channel_.reset();
  negotiation_.reset();
  if (kerberos_ != nullptr && is_signed() && kind == Response::Kind::failed) signer_.reset();
  response_ = {kind, std::move(error)};
  is_complete_ = true;
}

std::optional<Response> DnsConnection::poll(std::chrono::milliseconds patience) {
  using std::chrono::steady_clock;
  const Time deadline = steady_clock::now() + patience;
  const auto silence_max = kerberos_ != nullptr ? controller_silence_timeout : dns_silence_timeout;
  std::array<char, LDNS_MAX_PACKETLEN> bytes;
  while (!is_complete_) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_clock::now());
    const auto received = channel_->receive(bytes, left);
    if (received && *received > 0) {
      may_resend_ = false;
      active_at_ = steady_clock::now();
      input_.append(bytes.data(), *received);
      take_buffered();
      if (is_send_due_) send();
    } else if (!client::has_timed_out(received)) {
      fail_transport(received ? "the connection was closed" : received.error().text);
    } else if (steady_clock::now() - active_at_ > silence_max) {
      may_resend_ = false;
      fail_transport("timed out");
    }
    if (!is_complete_ && !is_signed() &&
        (response_.records.size() > unsigned_records_max ||
         active_at_ - started_at_ > unsigned_duration_max))
      fail_transport("the response does not end");
    if (!is_complete_ && steady_clock::now() >= deadline) return std::nullopt;
  }
  return std::move(response_);
}

void DnsConnection::take_buffered() {
  std::string_view rest = input_;
  while (!is_complete_ && !is_send_due_ && rest.size() >= 2) {
    const std::size_t size = ldns_read_uint16(rest.data());
    if (rest.size() < 2 + size) break;
    take_message(rest.substr(2, size));
    rest.remove_prefix(2 + size);
  }
  if ((is_complete_ || is_send_due_) && !rest.empty()) channel_.reset();
  input_.erase(0, input_.size() - rest.size());
}

void DnsConnection::take_message(std::string_view wire) {
  auto message = parse_response(wire);
  if (!message || message->id != id_)
    return fail(fmt::format("{} did not send a valid DNS response. Check --dns-server",
                            client::to_string(server_)));
  if (negotiation_) return take_negotiation(wire, *message);
  const unsigned rcode = message->rcode;
  const unsigned error = message->signature && is_signed() ? message->signature->error : 0;
  // Windows is reported to copy the request's signature into some responses.
  const bool uses_kerberos = kerberos_ != nullptr;
  response_.is_unproven = uses_kerberos && is_signed() && message->signature &&
                          message->signature->mac == request_mac_;
  // A server can stop accepting a key and still sign its refusal with it, as BIND does with Samba.
  const bool doubts_key = is_signed() && rcode != LDNS_RCODE_NOERROR &&
                          !is_about_prerequisite(rcode) && started_at_ > key_fresh_until_;
  if ((error == bad_key || doubts_key) && std::exchange(may_renegotiate_, false)) {
    signer_.reset();
    is_send_due_ = true;
    return;
  }
  const std::string returned =
      fmt::format("the DNS server returned {} for the {}", rcode_name(rcode), request_name(kind_));
  if (error != 0)
    return fail(fmt::format("{}, with TSIG error {}. {}", returned, rcode_name(error),
                            signature_remedy(error, uses_kerberos)));
  // A transfer begins and ends with the SOA record (RFC 5936 §2.2).
  soa_count_ += message->soa_count;
  const bool is_last =
      kind_ != Request::Kind::transfer || soa_count_ >= 2 || rcode != LDNS_RCODE_NOERROR;
  if (is_signed() && !response_.is_unproven &&
      (!chain_.take(wire, message->signature, *signer_) || (is_last && !chain_.is_verified())))
    return fail(fmt::format("{}, without a valid TSIG signature. {}", returned,
                            signature_remedy(0, uses_kerberos)));
  const std::string_view remedy = refusal_remedy(kind_, uses_kerberos);
  if (auto refusal = refusal_of(kind_, rcode, returned, remedy)) {
    fail(std::move(refusal->error), refusal->kind);
    response_.is_server_failure = rcode == LDNS_RCODE_SERVFAIL;
    return;
  }
  if (kind_ == Request::Kind::transfer && soa_count_ == 0)
    return fail(fmt::format("the zone transfer does not begin with an SOA record. {}", remedy));
  if (kind_ != Request::Kind::update)
    for (Record& record : message->answers) response_.records.push_back(std::move(record));
  is_complete_ = is_last;
}

void DnsConnection::take_negotiation(std::string_view wire, const ParsedResponse& message) {
  auto signer = negotiation_->take(wire, message);
  if (!signer) return fail(std::move(signer.error()));
  is_send_due_ = true;
  if (*signer == nullptr) return;
  signer_ = *std::move(signer);
  key_fresh_until_ = active_at_ + fresh_key_age_max;
  key_renewal_at_ = active_at_ + std::chrono::seconds(negotiation_->lifetime_seconds()) * 3 / 4;
  negotiation_.reset();
}

}  // namespace syncer::dns
