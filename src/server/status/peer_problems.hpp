// Explains what is wrong with the connections between this node and its peers, and why there is no
// leader. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace server {

// What this node knows about one peer.
struct PeerView {
  std::uint64_t node_id = 0;
  std::string address;  // The address that this node uses to connect to the peer.
  bool is_voter = false;
  bool is_reached = false;  // True if this node has a connection to the peer.
  bool reaches_us = false;  // True if the peer has a connection to this node.
  // The reason why the peer is unreachable. This is empty until a connection attempt has failed.
  std::string failure;
  // True if the peer runs with a different data directory than the cluster has recorded for it.
  // Such a peer cannot vote.
  bool has_new_directory = false;
  // The peer's encoded settings that must match on all nodes. This is empty if the peer is not
  // connected or does not send them.
  std::string shared_settings = {};
  bool reports_recovery = false;  // See raft::Node::dropped_by.
  bool reports_upgrade = false;   // See raft::Node::outdated_by.
  bool is_below_floor = false;    // See raft::PeerStatus.
};

struct Surroundings {
  std::string own_address;  // The address that the other nodes use to connect to this node.
  bool is_member = false;
  bool is_founding = false;  // The cluster has never had a leader.
  std::vector<PeerView> peers;
  bool is_voter = true;
  // True if this node's data directory is not the one that the cluster has recorded for it.
  bool has_new_directory = false;
  // True if this node's log lacks entries that it once acknowledged or that another node committed.
  bool lacks_entries = false;
  std::string recorded_address = {};  // This node's address in the cluster's member list.
  std::vector<std::uint64_t> silent_peers = {};  // These peers have stopped sending reports.
};

// Describes what is wrong with the connections to and from `peer`. Returns an empty string if both
// connections are established.
std::string connection_problem(const PeerView& peer, const Surroundings& now);
// Describes the voters that this node cannot reach, as in "node 3 is unreachable: …; node 4 …". The
// result is empty if it reaches all of them.
std::string missing_voters(const Surroundings& now);
// Returns a message that explains why this node sees no leader and what the operator should do.
std::string why_no_leader(const Surroundings& now);

}  // namespace server
