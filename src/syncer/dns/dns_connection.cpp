#include "syncer/dns/dns_connection.hpp"

#include <fmt/format.h>
// Without <stdbool.h>, ldns defines `bool` as a macro.
#include <stdbool.h>  // NOLINT(modernize-deprecated-headers)

#include <ldns/ldns.h>

#include <algorithm>
#include <array>
#include <memory>

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "ipam/model/address.hpp"
#include "syncer/dns/signed_message.hpp"

namespace syncer::dns {
namespace {

using Packet = std::unique_ptr<ldns_pkt, void (*)(ldns_pkt*)>;
using Field = std::unique_ptr<ldns_rdf, void (*)(ldns_rdf*)>;

constexpr std::chrono::seconds dns_connect_timeout(3);
constexpr std::chrono::seconds dns_silence_timeout(15);
// An older connection is not reused, because a firewall may have forgotten it.
constexpr std::chrono::seconds dns_idle_max(5);
constexpr std::size_t tsig_mac_field = 3;
constexpr std::size_t tsig_error_field = 5;

// The order is that of Type, whose last value stands for all remaining types.
constexpr std::array<ldns_rr_type, 7> wire_types = {
    LDNS_RR_TYPE_A,     LDNS_RR_TYPE_AAAA, LDNS_RR_TYPE_PTR, LDNS_RR_TYPE_CNAME,
    LDNS_RR_TYPE_DNAME, LDNS_RR_TYPE_NS,   LDNS_RR_TYPE_TXT};

ldns_rr_type wire_type(Type type) { return wire_types.at(static_cast<std::size_t>(type)); }

std::string_view field_bytes(const ldns_rdf* field) {
  if (field == nullptr) return {};
  return {reinterpret_cast<const char*>(ldns_rdf_data(field)), ldns_rdf_size(field)};
}

// ---- requests ----

// Returns nullptr if the name is too long.
ldns_rdf* name_field(const std::string& name) {
  return ldns_dname_new_frm_str((name + ".").c_str());
}

ldns_rdf* value_field(Type type, const std::string& value) {
  if (type == Type::ptr) return name_field(value);
  if (type == Type::txt)
    return ldns_rdf_new_frm_data(LDNS_RDF_TYPE_UNKNOWN, value.size(), value.data());
  return ldns_rdf_new_frm_str(type == Type::a ? LDNS_RDF_TYPE_A : LDNS_RDF_TYPE_AAAA,
                              value.c_str());
}

// Takes ownership of `value`, which may be null.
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

// The answer section holds the prerequisites, and the authority section the updates (RFC 2136 §2).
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
  if (change.is_name_unused)
    push_record(packet, LDNS_SECTION_ANSWER, owner.get(), LDNS_RR_TYPE_ANY, LDNS_RR_CLASS_NONE);
  else if (change.before.empty())
    for (const ldns_rr_type absent : {type, LDNS_RR_TYPE_CNAME})
      push_record(packet, LDNS_SECTION_ANSWER, owner.get(), absent, LDNS_RR_CLASS_NONE);
  if (change.deletes_rrset())
    push_record(packet, LDNS_SECTION_AUTHORITY, owner.get(), type, LDNS_RR_CLASS_ANY);
  else
    push_values(LDNS_SECTION_AUTHORITY, LDNS_RR_CLASS_NONE, change.deletions, 0);
  push_values(LDNS_SECTION_AUTHORITY, LDNS_RR_CLASS_IN, change.additions, change.ttl);
  return true;
}

// Returns nullptr if a name is too long for DNS.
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

// Unusual bytes become \DDD, so that a name has no spaces and its dots always separate labels.
std::string name_text(std::string_view wire) {
  std::string text;
  while (!wire.empty() && wire.front() != 0) {
    const std::string_view label = wire.substr(1, static_cast<unsigned char>(wire.front()));
    if (!text.empty()) text += '.';
    for (const char c : label) {
      if (c > ' ' && c <= '~' && c != '.' && c != '\\')
        text += base::lower_case(c);
      else
        text += fmt::format("\\{:03}", static_cast<unsigned>(static_cast<unsigned char>(c)));
    }
    wire.remove_prefix(label.size() + 1);
  }
  return text;
}

// If the synchronization does not know the type of a record, only its name is kept.
Record decoded_record(const ldns_rr* wire) {
  const auto* const found = std::ranges::find(wire_types, ldns_rr_get_type(wire));
  Record record{name_text(field_bytes(ldns_rr_owner(wire))), Type::other, {}, ldns_rr_ttl(wire)};
  if (found == wire_types.end() || ldns_rr_rd_count(wire) == 0) return record;
  record.type = static_cast<Type>(found - wire_types.begin());
  const std::string_view data = field_bytes(ldns_rr_rdf(wire, 0));
  if (record.type == Type::a || record.type == Type::aaaa) {
    ipam::Address address{record.type == Type::a ? ipam::Family::ipv4 : ipam::Family::ipv6};
    for (const char byte : data)
      address.value = address.value << 8 | static_cast<unsigned char>(byte);
    record.value = ipam::to_string(address);
  } else if (record.type == Type::txt) {
    for (std::size_t i = 0; i < ldns_rr_rd_count(wire); ++i)
      record.value += field_bytes(ldns_rr_rdf(wire, i));
  } else {
    record.value = name_text(data);
  }
  return record;
}

std::string_view tsig_field(const ldns_pkt* packet, std::size_t index) {
  const ldns_rr* const tsig = ldns_pkt_tsig(packet);
  return tsig != nullptr ? field_bytes(ldns_rr_rdf(tsig, index)) : std::string_view();
}

// RFC 8945 §3.
std::string tsig_problem(const ldns_pkt* packet) {
  constexpr unsigned bad_signature = 16;
  constexpr unsigned bad_key = 17;
  constexpr unsigned bad_time = 18;
  const std::string_view bytes = tsig_field(packet, tsig_error_field);
  const unsigned error = bytes.size() == 2 ? ldns_read_uint16(bytes.data()) : 0;
  if (error == bad_signature)
    return "TSIG error BADSIG. Check that the server has the secret that is in --key-file";
  if (error == bad_key)
    return "TSIG error BADKEY. Check that the server knows the key's name and algorithm, and that "
           "it allows the key to transfer and update the zone";
  if (error == bad_time)
    return "TSIG error BADTIME. Synchronize the clocks of this machine and the DNS server";
  return error == 0 ? "" : fmt::format("TSIG error {}", error);
}

std::string rcode_name(ldns_pkt_rcode rcode) {
  const ldns_lookup_table* const known = ldns_lookup_by_id(ldns_rcodes, rcode);
  return known != nullptr ? known->name : fmt::format("RCODE {}", static_cast<int>(rcode));
}

std::string_view request_name(Request::Kind kind) {
  if (kind == Request::Kind::transfer) return "zone transfer (AXFR)";
  return kind == Request::Kind::update ? "update" : "query for the bookmark";
}

// Returns the error for a message with a valid signature, or nothing if it reports success.
std::optional<Response> refusal_of(Request::Kind kind, ldns_pkt_rcode rcode, std::string returned) {
  if (rcode == LDNS_RCODE_NOERROR || (kind == Request::Kind::query && rcode == LDNS_RCODE_NXDOMAIN))
    return std::nullopt;
  if (kind == Request::Kind::update) {
    if (rcode == LDNS_RCODE_REFUSED || rcode == LDNS_RCODE_SERVFAIL)
      return Response{Response::Kind::rejected, std::move(returned)};
    if (rcode == LDNS_RCODE_NXRRSET || rcode == LDNS_RCODE_YXRRSET ||
        rcode == LDNS_RCODE_NXDOMAIN || rcode == LDNS_RCODE_YXDOMAIN)
      return Response{Response::Kind::prerequisite_failed,
                      returned + ", because another writer changed the zone first. The update was "
                                 "not applied, and the next comparison will retry it"};
  }
  return Response{Response::Kind::failed,
                  returned + ". Check that the server is the primary of this zone, and that it "
                             "allows the key to transfer, update and query the zone"};
}

}  // namespace

void DnsConnection::start(const Request& request) {
  kind_ = request.kind;
  response_ = {};
  input_.clear();
  is_first_ = true;
  is_complete_ = false;
  soa_count_ = 0;
  const Packet packet = request_packet(request);
  const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  const auto message =
      packet ? sign_message(packet.get(), key_, static_cast<std::uint64_t>(now)) : std::nullopt;
  if (!message)
    return fail("the request does not fit into a DNS message, because the zone's name is too long "
                "or one name has thousands of records. Reduce those records manually");
  id_ = ldns_pkt_id(packet.get());
  mac_ = message->mac;
  const std::string& wire = message->wire;
  output_ = {static_cast<char>(wire.size() >> 8), static_cast<char>(wire.size())};
  output_ += wire;
  if (std::chrono::steady_clock::now() - active_at_ > dns_idle_max) channel_.reset();
  send();
}

void DnsConnection::send() {
  may_resend_ = channel_.has_value();
  if (!channel_) {
    auto channel = client::Channel::open(server_, nullptr, dns_connect_timeout);
    if (!channel)
      return fail(
          fmt::format("cannot reach the DNS server {} over TCP: {}. Check --dns-server, "
                      "and check that the server is running",
                      client::to_string(server_), channel.error()));
    channel_.emplace(*std::move(channel));
  }
  active_at_ = std::chrono::steady_clock::now();
  if (const auto reason = channel_->send(output_, dns_connect_timeout)) fail_transport(*reason);
}

// Sending an update twice is safe, because its prerequisites include the bookmark.
void DnsConnection::fail_transport(const std::string& reason) {
  channel_.reset();
  if (may_resend_) return send();
  fail(fmt::format("the DNS server {} did not complete the {}: {}. Check the server's log",
                   client::to_string(server_), request_name(kind_), reason));
}

void DnsConnection::fail(std::string error, Response::Kind kind) {
  if (kind == Response::Kind::failed) channel_.reset();
  response_ = {kind, std::move(error)};
  is_complete_ = true;
}

std::optional<Response> DnsConnection::poll(std::chrono::milliseconds patience) {
  using std::chrono::steady_clock;
  const Time deadline = steady_clock::now() + patience;
  std::array<char, LDNS_MAX_PACKETLEN> bytes;
  while (!is_complete_) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_clock::now());
    const auto received = channel_->receive(bytes, left);
    if (received && *received > 0) {
      may_resend_ = false;
      active_at_ = steady_clock::now();
      input_.append(bytes.data(), *received);
      take_buffered();
    } else if (received || received.error() != "timed out") {
      fail_transport(received ? "the connection was closed" : received.error());
    } else if (steady_clock::now() - active_at_ > dns_silence_timeout) {
      may_resend_ = false;
      fail_transport("timed out");
    }
    if (!is_complete_ && steady_clock::now() >= deadline) return std::nullopt;
  }
  return std::move(response_);
}

void DnsConnection::take_buffered() {
  std::string_view rest = input_;
  while (!is_complete_ && rest.size() >= 2) {
    const std::size_t size = ldns_read_uint16(rest.data());
    if (rest.size() < 2 + size) break;
    take_message(rest.substr(2, size));
    rest.remove_prefix(2 + size);
  }
  if (is_complete_ && !rest.empty()) channel_.reset();
  input_.erase(0, input_.size() - rest.size());
}

void DnsConnection::take_message(std::string_view wire) {
  const auto* const data = reinterpret_cast<const std::uint8_t*>(wire.data());
  ldns_pkt* parsed = nullptr;
  const bool is_parsed = ldns_wire2pkt(&parsed, data, wire.size()) == LDNS_STATUS_OK;
  const Packet packet(is_parsed ? parsed : nullptr, ldns_pkt_free);
  if (!packet || ldns_pkt_id(parsed) != id_ || !ldns_pkt_qr(parsed))
    return fail(fmt::format("{} did not send a valid DNS response. Check --dns-server",
                            client::to_string(server_)));
  const ldns_pkt_rcode rcode = ldns_pkt_get_rcode(parsed);
  const std::string returned =
      fmt::format("the DNS server returned {} for the {}", rcode_name(rcode), request_name(kind_));
  if (const std::string problem = tsig_problem(parsed); !problem.empty())
    return fail(fmt::format("{}, with {}", returned, problem));
  const Field previous(ldns_rdf_new_frm_data(LDNS_RDF_TYPE_INT16_DATA, mac_.size(), mac_.data()),
                       ldns_rdf_deep_free);
  if (!ldns_pkt_tsig_verify_next(parsed, data, wire.size(), key_.name.c_str(), key_.secret.c_str(),
                                 previous.get(), std::exchange(is_first_, false) ? 0 : 1))
    return fail(returned + ", without a valid TSIG signature. Check that the server has the zone "
                           "and the key that is in --key-file");
  mac_ = tsig_field(parsed, tsig_mac_field);
  if (auto refusal = refusal_of(kind_, rcode, returned))
    return fail(std::move(refusal->error), refusal->kind);
  const ldns_rr_list* const answers = ldns_pkt_answer(parsed);
  const std::size_t count = kind_ == Request::Kind::update ? 0 : ldns_rr_list_rr_count(answers);
  for (std::size_t i = 0; i < count; ++i) {
    const ldns_rr* const answer = ldns_rr_list_rr(answers, i);
    if (ldns_rr_get_type(answer) == LDNS_RR_TYPE_SOA) ++soa_count_;
    response_.records.push_back(decoded_record(answer));
  }
  // A transfer begins and ends with the SOA record (RFC 5936 §2.2).
  if (kind_ == Request::Kind::transfer && soa_count_ == 0)
    return fail("the zone transfer does not begin with an SOA record. Check that the server is the "
                "primary of this zone");
  is_complete_ = kind_ != Request::Kind::transfer || soa_count_ >= 2;
}

}  // namespace syncer::dns
