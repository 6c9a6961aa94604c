// Watches the connections between this node and its peers. It warns about peers that this node
// cannot reach, peers that cannot reach this node, and addresses that other machines cannot use.
// Pure: StatusReporter owns it and passes in the current state once a second.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace server {

// Another node as this one sees it.
struct PeerView {
  std::uint64_t node_id = 0;
  std::string address;      // where this node dials it
  bool is_voter = false;
  bool is_reached = false;  // this node has a connection to it
  bool reaches_us = false;  // it has one to this node
  std::string failure;      // why it is not reached; empty as long as no try has ended
  // It runs with another data directory than the one that the cluster recorded, and cannot vote.
  bool has_new_directory = false;
};

struct Surroundings {
  std::string own_address;  // where the others dial this node
  bool is_member = false;
  bool has_leader = false;
  bool is_founding = false;  // there never was a leader
  std::vector<PeerView> peers;
  bool is_voter = true;
  bool has_new_directory = false;  // as in PeerView
  bool lacks_entries = false;      // raft::RaftCore::lacks_entries
  std::string recorded_address = {};  // of this node, in the cluster's membership
  std::string not_ready_reason = {};  // empty if the node serves requests
};

// Whom of the voters it lacks: "node 3 is unreachable: …; node 4 …". Empty: nobody.
std::string missing_voters(const Surroundings& now);
// Why there is no leader, as far as this node can see, and what to do about it.
std::string why_no_leader(const Surroundings& now);

class PeerWatch {
 public:
  using Time = std::chrono::milliseconds;  // since whatever

  // What is to be logged now: what has just become a warning, and again after a while. While the
  // node cannot serve, the reason is logged every ten seconds.
  // REQUIRES: `now` never goes back.
  std::vector<std::string> look(Time now, const Surroundings& surroundings);
  // What has been so for some seconds: restarts pass unnoticed.
  std::vector<std::string> warnings() const;

 private:
  struct Warning {
    std::string text;
    Time since{};
    Time logged{};
    bool is_due = false;  // it has lasted long enough
  };
  std::map<std::uint64_t, Warning> of_peer_;
  Time not_ready_since_{};  // or since the last line about it
  bool was_ready_ = true;
};

}  // namespace server
