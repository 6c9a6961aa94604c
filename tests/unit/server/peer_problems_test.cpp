#include "server/status/peer_problems.hpp"

#include <doctest/doctest.h>

using server::PeerView;
using server::Surroundings;

namespace {

PeerView reached(std::uint64_t id) {
  return {id, "n" + std::to_string(id) + ":5001", true, true, true, ""};
}

PeerView missing(std::uint64_t id) {
  PeerView peer = reached(id);
  peer.is_reached = peer.reaches_us = false;
  peer.failure = "cannot connect to " + peer.address + ": connection refused";
  return peer;
}

Surroundings cluster(std::vector<PeerView> peers) {
  return {"n1:5001", true, false, std::move(peers)};
}

bool contains(const std::string& text, std::string_view part) {
  return text.contains(part);
}

}  // namespace

TEST_CASE("the reason for a missing leader names the missing voters") {
  Surroundings now = cluster({reached(2), missing(3), missing(4)});
  now.peers[2].is_voter = false;
  now.is_founding = true;
  const std::string text = server::why_no_leader(now);
  CHECK(contains(text, "initial members are running, and node 3 is unreachable: cannot connect"));
  CHECK_FALSE(contains(text, "node 4"));  // Node 4 is not a voter.
  now.is_founding = false;
  CHECK(server::why_no_leader(now).starts_with("no leader: node 3 is unreachable: "));
}

TEST_CASE("the reason for a missing leader names the cause and the next step") {
  const auto says = [](const Surroundings& now, std::string_view cause, std::string_view step) {
    const std::string text = server::why_no_leader(now);
    CAPTURE(text);
    CHECK(text.starts_with("no leader: "));
    CHECK(contains(text, cause));
    CHECK(contains(text, step));
  };
  Surroundings now = cluster({missing(2), missing(3)});
  says(now, "node 2 is unreachable", "Check the network");
  now.recorded_address = "old:5001";
  says(now, "changed to n1:5001, but the other nodes still connect to old:5001", "set-address");
  now = cluster({reached(2), reached(3)});
  says(now, "an election is in progress", "--election-timeout-ms");
  now.is_voter = false;
  says(now, "does not vote yet", "`ipam cluster status`");
  now.lacks_entries = true;
  says(now, "lacks log entries", "Check the network");
  now.peers[0].has_new_directory = now.peers[1].has_new_directory = true;
  says(now, "the data directory of node 2 and node 3 is new", "`ipam cluster recover`");
}

TEST_CASE("the advice names no recovery while a broken link can explain the problem") {
  for (unsigned facts = 0; facts < 128; ++facts) {
    CAPTURE(facts);
    const auto has = [facts](unsigned bit) { return (facts >> bit & 1) != 0; };
    Surroundings now =
        cluster({has(0) ? reached(2) : missing(2), has(1) ? reached(3) : missing(3)});
    now.peers[0].has_new_directory = has(2);
    now.peers[1].has_new_directory = has(3);
    now.has_new_directory = has(4);
    now.lacks_entries = has(5);
    if (has(6)) now.recorded_address = "old:5001";
    const int known_empty = (has(0) && has(2)) + (has(1) && has(3)) + has(4);
    if (known_empty < 2) CHECK_FALSE(contains(server::why_no_leader(now), "recover"));
  }
}

TEST_CASE("a warning says in which direction nothing gets through, and what to see to") {
  const auto text = [](const Surroundings& now) {
    return server::connection_problem(now.peers[0], now);
  };
  Surroundings now = cluster({reached(2)});
  CHECK(text(now).empty());
  now.peers[0].reaches_us = false;
  CHECK(contains(text(now), "node 2 cannot connect to this node at n1:5001. "));
  now.own_address = "localhost:5001";
  CHECK(contains(text(now), "other machines cannot reach this node's address localhost:5001: "));
  now.is_member = false;  // Other nodes do not connect to a node that is not a member yet.
  CHECK(text(now).empty());
  now = cluster({missing(2)});
  now.peers[0].reaches_us = true;
  CHECK(contains(text(now), "node 2 connects to this node, but this node cannot connect to it: "
                            "cannot connect"));
  now.peers[0].address = "127.0.0.1:5002";
  CHECK(contains(text(now), "node 2 has the address 127.0.0.1:5002, which other machines cannot"));
}
