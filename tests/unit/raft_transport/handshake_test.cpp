#include "raft/transport/handshake.hpp"

#include <doctest/doctest.h>

#include "raft/core/configuration.hpp"
#include "raft/core/message.hpp"
#include "raft/transport/address.hpp"

using namespace raft;

namespace {

Handshake node(std::uint64_t id) {
  Handshake handshake;
  handshake.cluster_id = 7;
  handshake.cluster_epoch = 2;
  handshake.node_id = NodeId{id};
  handshake.process = {99, 3};
  handshake.address = "node.example.com:5001";
  handshake.proof = Proof::offered;
  handshake.nonce.fill('n');
  handshake.command_version_in_force = 2;
  handshake.first_record = {1, 0xabcdef, 1'700'000'000'000};
  return handshake;
}

}  // namespace

TEST_CASE("a handshake survives encoding, and later versions may append to it") {
  Handshake self = node(3);
  self.protocol_max = 8;
  self.process.run = 98;
  self.twin = "10.0.0.1:5001";
  for (const std::string tail : {"", "more"}) {
    const auto again = decode_handshake(encode(self) + tail);
    REQUIRE(again.has_value());
    CHECK(again->protocol_min == 7);
    CHECK(again->protocol_max == 8);
    CHECK(again->cluster_id == 7);
    CHECK(again->cluster_epoch == 2);
    CHECK(again->node_id == NodeId{3});
    CHECK(again->process == ProcessInfo{99, 3, 98});
    CHECK(again->address == self.address);
    CHECK(again->proof == Proof::offered);
    CHECK(again->nonce == self.nonce);
    CHECK(again->command_version_in_force == 2);
    CHECK(again->twin == "10.0.0.1:5001");
    CHECK(again->first_record == self.first_record);
  }
  self.address = self.twin = std::string(address_bytes_max, 'a');
  CHECK(encode(self).size() <= handshake_bytes_max);
}

TEST_CASE("a note follows the other fields, and a bad one is ignored") {
  Handshake self = node(3);
  const base::Bytes plain = encode(self);
  self.note = "auth=off";
  CHECK(encode(self).starts_with(plain));
  CHECK(decode_handshake(encode(self) + "more").value().note == "auth=off");
  CHECK(decode_handshake(plain).value().note.empty());
  self.note = "two\nlines";
  CHECK(decode_handshake(encode(self)).value().note.empty());
  self.note = std::string(note_bytes_max, 'n');
  self.address = self.twin = std::string(address_bytes_max, 'a');
  CHECK(encode(self).size() <= handshake_bytes_max);
}

TEST_CASE("a node of an older protocol is understood well enough to be refused by name") {
  Handshake old = node(3);
  old.protocol_min = old.protocol_max = 1;
  const base::Bytes bytes = encode(old);
  const Handshake read = decode_handshake(bytes.substr(0, bytes.find("5001") + 4)).value();
  Handshake self = node(1);
  CHECK(check(self, read).error().reason == RefusalReason::other_protocol);
  self.command_version_floor = 4;
  CHECK(check(self, read).error().text.starts_with("node 3 runs a release that is too old"));
  CHECK(is_below_floor(self, read));
}

TEST_CASE("a node refuses a peer below its floor, and does not stop that peer's cluster") {
  Handshake upgraded = node(1);
  upgraded.process.command_version = 5;
  upgraded.command_version_floor = 4;
  Handshake old = node(2);
  CHECK(check(upgraded, old)
            .error()
            .text.ends_with(
                "upgrade one release at a time, or stop all nodes and upgrade them together"));
  CHECK(is_below_floor(upgraded, old));
  const Handshake heard = decode_handshake(encode(upgraded)).value();
  CHECK(heard.command_version_in_force == 2);
  CHECK_FALSE(reports_upgrade(old, heard));

  SUBCASE("the previous release is welcome") {
    old.process.command_version = 4;
    CHECK(check(upgraded, old).has_value());
  }
  SUBCASE("once the floor is active, it is the old node that must change") {
    upgraded.command_version_in_force = 4;
    CHECK(check(upgraded, old).error().text.ends_with("the release that the other nodes run"));
  }
  SUBCASE("a node of another cluster is no reason to go back") { old.cluster_id = 8; }
  CHECK_FALSE(is_below_floor(upgraded, old));
}

TEST_CASE("what is no handshake is refused") {
  const base::Bytes good = encode(node(3));
  for (std::size_t size = 0; size < good.size(); ++size)
    CHECK_FALSE(decode_handshake(base::BytesView(good).substr(0, size)).has_value());
  base::Bytes bad = good;
  bad[0] ^= 1;  // magic
  CHECK_FALSE(decode_handshake(bad).has_value());
  bad = good;
  bad[8] = 9;  // protocol_min above protocol_max
  CHECK_FALSE(decode_handshake(bad).has_value());
  bad = good;
  bad[28] = 0;  // node id
  CHECK_FALSE(decode_handshake(bad).has_value());
  bad = good;
  bad[good.find("node.")] = '\n';  // would forge a line of the log
  CHECK_FALSE(decode_handshake(bad).has_value());
  bad = good;
  bad[good.find("5001") + 4] = 3;  // no such kind of proof
  CHECK_FALSE(decode_handshake(bad).has_value());
}

TEST_CASE("check names what keeps two nodes apart") {
  using enum RefusalReason;
  const Handshake self = node(1);
  CHECK(check(self, node(2)).has_value());
  Handshake other = node(2);
  other.cluster_id = 8;
  CHECK(check(self, other).error().text ==
        "the other node belongs to cluster 8, but this node belongs to cluster 7. Check the Raft "
        "addresses and the cluster id of both nodes");
  CHECK(check(self, other).error().reason == other_cluster);
  other = node(2);
  other.cluster_epoch = 3;
  CHECK(check(self, other).error().text.find("cluster epoch 3") != std::string::npos);
  other.cluster_epoch = 0;  // waits to be added
  CHECK(check(self, other).has_value());
  other = node(2);
  other.protocol_min = other.protocol_max = 8;
  CHECK(check(self, other).error().text ==
        "the other node supports peer protocol versions 8 to 8, but this node "
        "supports 7 to 7. Upgrade the older node");
  CHECK(check(self, other).error().reason == other_protocol);
  CHECK(check(self, node(1)).error().text ==
        "the other node has the same node id as this node (1). Each node needs its own id and its "
        "own Raft address");
  CHECK(check(self, node(1)).error().reason == wrong_node);
  other = node(2);
  other.protocol_max = 8;  // the ranges overlap
  CHECK(check(self, other).has_value());
}

TEST_CASE("a node with data of another cluster is refused, and neither is told to give way") {
  const Handshake self = node(1);
  Handshake other = node(2);
  other.first_record = {1, 0xabcdee, 1'700'000'100'000};
  other.cluster_epoch = 9;
  const auto checked = check(self, other);
  REQUIRE(!checked);
  CHECK(checked.error().reason == RefusalReason::other_cluster);
  CHECK(checked.error().text.starts_with(
      "node 2 has data of another cluster, created 2023-11-14 22:15:00 UTC. The cluster of this "
      "node (node 1) was created 2023-11-14 22:13:20 UTC. A node can join only"));
  CHECK(!check_again(self, other));
  // Without data, and programs that do not say it.
  other = node(2);
  other.first_record = {};
  CHECK(check(self, other).has_value());
  CHECK(check(other, self).has_value());
}

TEST_CASE("a node whose program does not know the commands in force is refused by name") {
  const Handshake member = node(1);
  Handshake old = node(4);
  old.process.command_version = 2;  // as many as are in force
  CHECK(check(member, old).has_value());
  old.process.command_version = 1;
  old.command_version_in_force = 0;  // it waits to be added
  const std::string there = check(member, old).error().text;
  CHECK(there == "the binary of node 4 supports the format of the replicated log (the command "
                 "version) up to version 1, and this cluster uses version 2. Upgrade that node to "
                 "the release that the other nodes run");
  CHECK(check(member, old).error().reason == RefusalReason::old_program);
  const std::string here = check(old, member).error().text;
  CHECK(here == "the other node's cluster uses version 2 of the replicated log's format (the "
                "command version), but the binary of this node (node 4) supports only versions up "
                "to 1. Upgrade this node to the release that the other nodes run");
}

TEST_CASE("of two processes with one id, the one at its address counts, else the first one heard") {
  CHECK(run_that_counts(7, 8, true) == 7);
  CHECK(run_that_counts(0, 8, true) == 8);
  CHECK(run_that_counts(0, 8, false) == 0);
  CHECK(run_that_counts(0, 0, true) == 0);
}

TEST_CASE("a side that requires proof lets nobody in who has none, and only both prove") {
  for (const Proof one : {Proof::none, Proof::offered, Proof::required})
    for (const Proof two : {Proof::none, Proof::offered, Proof::required}) {
      Handshake self = node(1), other = node(2);
      self.proof = one;
      other.proof = two;
      const bool is_missing = (one == Proof::required && two == Proof::none) ||
                              (two == Proof::required && one == Proof::none);
      CHECK(!check(self, other) == is_missing);
      if (is_missing) CHECK(check(self, other).error().reason == RefusalReason::no_proof);
      const bool is_wanted = one == Proof::required || two == Proof::required;
      const bool is_possible = one != Proof::none && two != Proof::none;
      CHECK(is_proved(self, other) == (is_wanted && is_possible));
    }
}

TEST_CASE("an address is a host and a port") {
  const auto host = [](std::string_view text) { return split_address(text)->host; };
  CHECK(host("localhost:5001") == "localhost");
  CHECK(host("[::1]:5001") == "::1");
  CHECK(split_address("10.0.0.1:65535")->port == 65535);
  for (const char* bad : {"", ":", "host", "host:", ":5", "host:65536", "host:-1", "host:5x",
                          "::1:5001", "[]:5", "[::1]", "host:5 "}) {
    CAPTURE(bad);
    CHECK_FALSE(split_address(bad).has_value());
  }
}
