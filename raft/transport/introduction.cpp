#include "raft/transport/introduction.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/sha256.hpp"
#include "raft/transport/frame.hpp"

namespace raft {
namespace {

base::Bytes framed(base::BytesView payload) {
  base::Bytes out;
  append_frame(out, payload);
  return out;
}

base::BytesView view_of(const base::Sha256& hash) {
  return {reinterpret_cast<const char*>(hash.data()), hash.size()};
}

}  // namespace

Introduction::Introduction(Role role, const Handshake& self, const Credentials& credentials,
                           NodeId expected, TwinOf twin_of)
    : role_(role), self_(self), secret_(credentials.secret), expected_(expected),
      twin_of_(std::move(twin_of)), own_bytes_(encode(self)) {
  ASSERT(self.proof == proof_of(credentials));
}

base::Bytes Introduction::start() const {
  return role_ == Role::dialer ? framed(own_bytes_) : base::Bytes();
}

base::Bytes Introduction::receive(base::BytesView payload) {
  ASSERT(!done() && !refusal_);
  return state_ == State::handshake ? receive_handshake(payload) : receive_proof(payload);
}

base::Bytes Introduction::receive_handshake(base::BytesView payload) {
  std::optional<Handshake> other = decode_handshake(payload);
  if (!other) {
    refusal_ = PeerRefusal{RefusalReason::not_a_node,
                           "the other side does not use the Raft peer protocol"};
    return {};
  }
  other_ = std::move(*other);
  other_bytes_ = payload;
  refusal_ = refusal_of_handshakes();
  if (role_ == Role::dialer && !refusal_ && other_.node_id != expected_)
    refusal_ = PeerRefusal{RefusalReason::wrong_node,
                       fmt::format("the node at that address is node {}", other_.node_id.value())};
  if (!refusal_ && twin_of_) refuse_twin();
  if (is_claim(dialer(), acceptor()) || reports_recovery(dialer(), acceptor()) ||
      reports_upgrade(dialer(), acceptor())) {
    // Each can take a node out of service, so the refusal waits for the proofs.
    if (is_proved(self_, other_)) refusal_.reset();
    else is_refusal_trusted_ = self_.proof != Proof::required;
  }
  const bool proves = !refusal_ && is_proved(self_, other_);
  if (!refusal_) state_ = proves ? State::proof : State::done;
  // A dialer below the floor would accept the answer, and then reconnect without a pause.
  if (is_below_floor(self_, other_)) return {};
  // An acceptor answers also where it refuses, so that the other side can say why as well.
  if (role_ == Role::acceptor) return framed(own_bytes_);
  return proves ? framed(view_of(proof(Role::dialer))) : base::Bytes();
}

std::optional<PeerRefusal> Introduction::postponed_refusal() const {
  return role_ == Role::acceptor && state_ == State::proof ? refusal_of_handshakes() : std::nullopt;
}

std::optional<PeerRefusal> Introduction::refusal_of_handshakes() const {
  auto checked = check(self_, other_);
  if (checked) return std::nullopt;
  return std::move(checked).error();
}

void Introduction::refuse_twin() {
  self_.twin = twin_of_(other_);
  if (self_.twin.empty()) return;
  own_bytes_ = encode(self_);
  refusal_ = PeerRefusal{RefusalReason::twin,
                         describe_twins(other_.node_id, "at that address and at " + self_.twin)};
}

base::Bytes Introduction::receive_proof(base::BytesView payload) {
  const bool is_dialer = role_ == Role::dialer;
  const base::Sha256 right = proof(is_dialer ? Role::acceptor : Role::dialer);
  base::Sha256 given{};
  const bool has_length = payload.size() == given.size();
  if (has_length) std::copy(payload.begin(), payload.end(), given.begin());
  if (!has_length || !base::equal_in_constant_time(given, right)) {
    refusal_ = PeerRefusal{RefusalReason::wrong_secret,
                           "the other node has a different cluster secret"};
    return {};
  }
  refusal_ = refusal_of_handshakes();
  is_refusal_trusted_ = refusal_.has_value();
  if (!refusal_) state_ = State::done;
  return is_dialer ? base::Bytes() : framed(view_of(proof(Role::acceptor)));
}

base::Sha256 Introduction::proof(Role prover) const {
  const bool is_dialer = role_ == Role::dialer;
  base::Bytes text;
  base::ByteWriter writer(text);
  writer.string(prover == Role::dialer ? "raftwire dialer" : "raftwire acceptor");
  writer.string(is_dialer ? own_bytes_ : other_bytes_);
  writer.string(is_dialer ? other_bytes_ : own_bytes_);
  return base::hmac_sha256(secret_, text);
}

std::string_view Introduction::missing() const {
  if (state_ == State::handshake) return "no handshake received";
  if (role_ == Role::acceptor)
    return "the other node did not authenticate with the cluster secret";
  return "the other node did not accept this node's authentication (check that both nodes have the "
         "same cluster.secret)";
}

}  // namespace raft
