// Explains what is wrong with the connections between this node and its peers, and why there is no
// leader. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace server {

// Another node as this one sees it.
struct PeerView {
  std::uint64_t node_id = 0;
  std::string address;  // the address at which this node connects to it
  bool is_voter = false;
  bool is_reached = false;  // this node has a connection to it
  bool reaches_us = false;  // The peer has a connection to this node.
  std::string failure;      // why it is unreachable; empty until an attempt has ended
  // True if the peer runs with a different data directory than the cluster has recorded for it.
  // Such a peer cannot vote.
  bool has_new_directory = false;
  std::string shared_settings = {};  // Empty if it is not connected or does not send them.
};

struct Surroundings {
  std::string own_address;  // the address at which the other nodes connect to this one
  bool is_member = false;
  bool is_founding = false;  // The cluster has never had a leader.
  std::vector<PeerView> peers;
  bool is_voter = true;
  bool has_new_directory = false;     // as in PeerView
  bool lacks_entries = false;         // raft::RaftCore::lacks_entries
  std::string recorded_address = {};  // this node's address in the cluster's member list
};

// Returns an empty string if the connections in both directions are established.
std::string connection_problem(const PeerView& peer, const Surroundings& now);
// Describes the voters that this node cannot reach, as in "node 3 is unreachable: …; node 4 …". The
// result is empty if it reaches all of them.
std::string missing_voters(const Surroundings& now);
// Why there is no leader, as far as this node can see, and what to do about it.
std::string why_no_leader(const Surroundings& now);

}  // namespace server
