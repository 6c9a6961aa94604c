// Two sides of a connection introduce themselves, with an attacker in between who has no secret.
#include "raft/transport/introduction.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "raft/core/epoch.hpp"
#include "raft/transport/frame.hpp"

using namespace raft;

namespace {

using Side = Introduction::Role;

const base::Bytes secret(32, 's'), other_secret(32, 't');

Handshake handshake(std::uint64_t id, const Credentials& credentials, char nonce) {
  Handshake out;
  out.cluster_id = 7;
  out.node_id = NodeId{id};
  out.process.incarnation = 90 + id;
  out.address = "node:5001";
  out.proof = proof_of(credentials);
  out.nonce.fill(nonce);
  return out;
}

// Node 1 dials, node 2 accepts.
Introduction dialer(const Credentials& credentials, char nonce = 'd') {
  return {Side::dialer, handshake(1, credentials, nonce), credentials, NodeId{2}};
}
Introduction acceptor(const Credentials& credentials, char nonce = 'a') {
  return {Side::acceptor, handshake(2, credentials, nonce), credentials, NodeId{}};
}

std::string payload_of(base::BytesView frame) {
  FrameDecoder decoder(handshake_bytes_max);
  decoder.feed(frame);
  const auto payload = decoder.next();
  REQUIRE(payload.has_value());
  return std::string(*payload);
}

// Carries frames between them until nobody says anything more. What went over the wire.
std::vector<std::string> talk(Introduction& one, Introduction& two) {
  std::vector<std::string> wire;
  base::Bytes frame = one.start();
  CHECK(two.start().empty());
  for (Introduction* to = &two; !frame.empty(); to = to == &two ? &one : &two) {
    wire.push_back(payload_of(frame));
    if (to->done() || to->refusal()) break;
    frame = to->receive(wire.back());
  }
  return wire;
}

bool refused(const Introduction& side, RefusalReason reason) {
  return !side.done() && side.refusal() && side.refusal()->reason == reason;
}

}  // namespace

TEST_CASE("whether two sides come together, for all they may have") {
  const std::vector<Credentials> kinds{{},
                                       {secret, false},
                                       {secret, true},
                                       {other_secret, false},
                                       {other_secret, true}};
  for (const Credentials& left : kinds)
    for (const Credentials& right : kinds) {
      CAPTURE(left.secret);
      CAPTURE(left.required);
      CAPTURE(right.secret);
      CAPTURE(right.required);
      Introduction one = dialer(left), two = acceptor(right);
      const std::size_t frames = talk(one, two).size();
      const bool none = left.secret.empty() || right.secret.empty();
      const bool one_requires = left.required || right.required;
      if (!one_requires) {
        CHECK((one.done() && two.done()));
        CHECK(frames == 2);
      } else if (none) {
        CHECK(refused(one, RefusalReason::no_proof));
        CHECK(refused(two, RefusalReason::no_proof));
        CHECK(frames == 2);  // nobody has proved anything
      } else if (left.secret == right.secret) {
        CHECK((one.done() && two.done()));
        CHECK(frames == 4);
        CHECK(one.other().node_id == NodeId{2});
        CHECK(two.other().node_id == NodeId{1});
      } else {
        CHECK(refused(two, RefusalReason::wrong_secret));
        CHECK_FALSE(one.done());
        CHECK(frames == 3);  // the acceptor gives no proof to who has none
        CHECK(one.missing().find("have the same cluster.secret") != std::string::npos);
      }
    }
}

TEST_CASE("a proof holds for its own connection, direction and nodes alone") {
  const Credentials both{secret, true};
  Introduction one = dialer(both), two = acceptor(both);
  const std::vector<std::string> wire = talk(one, two);
  REQUIRE(wire.size() == 4);
  REQUIRE((one.done() && two.done()));

  SUBCASE("replayed to the acceptor: its nonce is another") {
    Introduction again = acceptor(both, 'b');
    again.receive(wire[0]);
    CHECK(again.receive(wire[2]).empty());
    CHECK(refused(again, RefusalReason::wrong_secret));
  }
  SUBCASE("replayed to the dialer") {
    Introduction again = dialer(both, 'e');
    again.receive(wire[1]);
    again.receive(wire[3]);
    CHECK(refused(again, RefusalReason::wrong_secret));
  }
  SUBCASE("reflected: the dialer's own proof comes back to it") {
    Introduction again = dialer(both);
    const std::string proof = payload_of(again.receive(wire[1]));
    CHECK(proof == wire[2]);
    again.receive(proof);
    CHECK(refused(again, RefusalReason::wrong_secret));
  }
  SUBCASE("reflected: the acceptor's handshake comes back to it as a dialer's") {
    Introduction again = acceptor(both);
    again.receive(wire[1]);
    CHECK(refused(again, RefusalReason::wrong_node));  // its own id
  }
  SUBCASE("used for another node") {
    Introduction three(Side::acceptor, handshake(3, both, 'a'), both, NodeId{});
    three.receive(wire[0]);
    three.receive(wire[2]);
    CHECK(refused(three, RefusalReason::wrong_secret));
  }
  SUBCASE("cut, grown, changed in any bit, or not there") {
    std::vector<std::string> bad{"", wire[2] + "x", wire[2].substr(1), std::string(32, '\0')};
    for (std::size_t bit = 0; bit < 8 * wire[2].size(); ++bit) {
      bad.push_back(wire[2]);
      bad.back()[bit / 8] = static_cast<char>(bad.back()[bit / 8] ^ (1 << bit % 8));
    }
    for (std::size_t size = 0; size < wire[2].size(); ++size)
      bad.push_back(wire[2].substr(0, size));
    for (const std::string& proof : bad) {
      Introduction again = acceptor(both);
      again.receive(wire[0]);
      CHECK(again.receive(proof).empty());
      CHECK(refused(again, RefusalReason::wrong_secret));
    }
  }
}

TEST_CASE("whoever changes a handshake on its way is found out where both prove") {
  const Credentials required{secret, true};
  for (const bool to_acceptor : {true, false}) {
    Introduction one = dialer(required), two = acceptor(required);
    const auto change = [](const std::string& payload) {
      Handshake changed = *decode_handshake(payload);
      changed.address = "attacker:1";  // where the node would be dialled back
      return encode(changed);
    };
    std::string hello = payload_of(one.start());
    if (to_acceptor) hello = change(hello);
    std::string answer = payload_of(two.receive(hello));
    if (!to_acceptor) answer = change(answer);
    const std::string proof = payload_of(one.receive(answer));
    two.receive(proof);
    CHECK(refused(two, RefusalReason::wrong_secret));
  }
}

TEST_CASE("a downgrade is refused where proof is required, and only there") {
  for (const bool required : {true, false}) {
    const Credentials credentials{secret, required};
    // An attacker takes the proof out of both handshakes, as if neither side had a secret.
    const auto strip = [](const std::string& payload) {
      Handshake old = *decode_handshake(payload);
      old.proof = Proof::none;
      return encode(old);
    };
    Introduction one = dialer(credentials), two = acceptor(credentials);
    const std::string answer = payload_of(two.receive(strip(payload_of(one.start()))));
    one.receive(strip(answer));
    CHECK(one.done() == !required);
    CHECK(two.done() == !required);
    if (required) CHECK(refused(one, RefusalReason::no_proof));
    if (required) CHECK(refused(two, RefusalReason::no_proof));
  }
}

TEST_CASE("a dialer proves nothing to a node that it did not mean") {
  const Credentials both{secret, true};
  Introduction one(Side::dialer, handshake(1, both, 'd'), both, NodeId{3});
  Introduction two = acceptor(both);
  CHECK(talk(one, two).size() == 2);
  CHECK(refused(one, RefusalReason::wrong_node));
  CHECK(one.refusal()->text == "the node at that address is node 2");
}

TEST_CASE("an acceptor answers no garbage") {
  Introduction two = acceptor({secret, true});
  CHECK(two.receive("GET / HTTP/1.1").empty());
  CHECK(refused(two, RefusalReason::not_a_node));
}

TEST_CASE("equal refusals make one line in a window, and what is rare is not lost behind them") {
  using namespace std::chrono_literals;
  RefusalLog log(60s, 3);
  const PeerRefusal garbage{RefusalReason::not_a_node, "garbage"};
  CHECK(log.note(garbage, 1000s) == 0);
  for (int i = 0; i < 1000; ++i) CHECK_FALSE(log.note(garbage, 1001s).has_value());
  // Texts that an attacker chooses: three of each reason.
  unsigned lines = 0;
  for (int i = 0; i < 1000; ++i) {
    const PeerRefusal changing{RefusalReason::other_cluster, "cluster " + std::to_string(i)};
    lines += log.note(changing, 1002s).has_value();
  }
  CHECK(lines == 3);
  CHECK(log.note({RefusalReason::wrong_secret, "another secret"}, 1003s) == 0);
  CHECK(log.note(garbage, 1061s) == 1000);  // the next window says how many there were
  CHECK(log.counts()[static_cast<std::size_t>(RefusalReason::not_a_node)] == 1002);
  CHECK(log.counts()[static_cast<std::size_t>(RefusalReason::other_cluster)] == 1000);
  for (std::size_t reason = 0; reason < refusal_reasons; ++reason)
    CHECK_FALSE(to_string(static_cast<RefusalReason>(reason)).empty());
}

TEST_CASE("only a node that would be let in can claim a voter that has other data") {
  const std::vector<Credentials> kinds{{}, {secret, false}, {secret, true}, {other_secret, true}};
  for (const Credentials& left : kinds)
    for (const Credentials& right : kinds)
      for (const unsigned called : {0U, 2U, 3U}) {
        INFO(left.secret, left.required, " calls ", called, ": ", right.secret, right.required);
        Handshake caller = handshake(1, left, 'd');
        Handshake emptied = handshake(2, right, 'a');
        caller.called_voter = NodeId{called};
        caller.first_record = {1, 11, 0};
        emptied.first_record = {1, 22, 0};
        Introduction one(Side::dialer, caller, left, NodeId{2});
        Introduction two(Side::acceptor, emptied, right, NodeId{});
        talk(one, two);
        CHECK_FALSE((one.done() || two.done()));
        const bool needs_secret = right.required || (left.required && !right.secret.empty());
        CHECK(two.has_claim() == (called == 2 && (!needs_secret || left.secret == right.secret)));
        if (two.has_claim()) CHECK(refused(one, RefusalReason::other_cluster));
      }
}

TEST_CASE("a report counts only from the expected node, after the required authentication") {
  const std::vector<Credentials> kinds{{}, {secret, false}, {secret, true}, {other_secret, true}};
  for (const Credentials& left : kinds)
    for (const Credentials& right : kinds)
      for (const bool is_upgrade : {false, true})
        for (const std::uint64_t id : {1, 2, 3}) {
          INFO(left.secret, left.required, " calls ", id, right.secret, right.required, is_upgrade);
          Handshake behind = handshake(1, left, 'd');
          Handshake ahead = handshake(id, right, 'a');
          behind.cluster_epoch = 1;
          ahead.cluster_epoch = is_upgrade ? 1 : 2 + epochs_for_recovery(1);
          ahead.command_version_in_force = is_upgrade ? 1 : 0;
          Introduction one(Side::dialer, behind, left, NodeId{2});
          Introduction two(Side::acceptor, ahead, right, NodeId{});
          talk(one, two);
          CHECK_FALSE((one.done() || two.done() || two.has_claim()));
          const bool needs_secret = left.required || (right.required && !left.secret.empty());
          const bool counts = id == 2 && (!needs_secret || left.secret == right.secret);
          CHECK(one.has_recovery() == (counts && !is_upgrade));
          CHECK(one.has_upgrade() == (counts && is_upgrade));
        }
}

TEST_CASE("only an active version of the same cluster and epoch is reported as an upgrade") {
  Handshake one = handshake(1, {}, 'd');
  Handshake two = handshake(2, {}, 'a');
  one.cluster_epoch = two.cluster_epoch = 1;
  one.first_record = two.first_record = {1, 5, 0};
  one.process.command_version = one.command_version_in_force = 8;
  two.process.command_version = two.command_version_in_force = 9;
  REQUIRE(reports_upgrade(one, two));
  SUBCASE("the version is only supported there") { two.command_version_in_force = 8; }
  SUBCASE("the version is supported here") { one.process.command_version = 9; }
  SUBCASE("the other node was restored") { two.cluster_epoch = 6; }
  SUBCASE("neither node has data") { one.cluster_epoch = two.cluster_epoch = 0; }
  SUBCASE("the cluster ids differ") { two.cluster_id = 8; }
  SUBCASE("the first records differ") { two.first_record.hash = 6; }
  SUBCASE("the upgraded node dials") { std::swap(one, two); }
  CHECK_FALSE(reports_upgrade(one, two));
}

TEST_CASE("only a later recovery is reported, and never a restore") {
  const auto recover = [](std::uint64_t epoch) { return epoch + epochs_for_recovery(epoch) + 5; };
  const auto restore = [](std::uint64_t epoch) { return epoch + epochs_for_restore(epoch) + 5; };
  const auto reports = [](std::uint64_t own, std::uint64_t other) {
    Handshake one = handshake(1, {}, 'd');
    Handshake two = handshake(2, {}, 'a');
    one.cluster_epoch = own;
    two.cluster_epoch = other;
    return reports_recovery(one, two);
  };
  for (const std::uint64_t epoch : {restore(1), recover(1), restore(recover(1))}) {
    CAPTURE(epoch);
    CHECK(reports(epoch, recover(epoch)));
    CHECK(reports(epoch, recover(recover(epoch))));
    CHECK_FALSE(reports(recover(epoch), epoch));
    CHECK_FALSE(reports(recover(epoch), recover(epoch) + 1));
    CHECK_FALSE(reports(epoch, restore(epoch)));
    CHECK_FALSE(reports(epoch, restore(recover(epoch))));
    CHECK_FALSE(reports(0, recover(epoch)));
  }
}
