// Clients of the address plan: each does one thing after the other at whatever node it chooses. One
// that was refused tries again; one that does not know the outcome goes on to something else.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "node_cluster.hpp"

namespace simulation {

class NodeWorkload {
 public:
  NodeWorkload(NodeWorld& world, NodeCluster& cluster, std::uint64_t seed, bool has_mutant);

  void start();
  void step(std::uint64_t client);

  void stop() { stopped_ = true; }
  void go_on() {
    stopped_ = false;
    start();
  }
  // While `nodes` is not empty, clients send only writes that succeed, and only to these nodes.
  void insist_on(std::vector<raft::NodeId> nodes) { insists_on_ = std::move(nodes); }
  // From now on one client counts what succeeds.
  void begin_final();
  void end_final() { final_ = false; }
  std::uint64_t final_writes() const { return final_writes_; }
  std::uint64_t final_reads() const { return final_reads_; }

 private:
  struct Client {
    std::uint64_t operation = 0;  // 0: none
    Time deadline = 0;
    // It was refused; or it has an idempotency key, and no answer yet.
    std::optional<ipam::Command> again;
  };

  void write(std::uint64_t client, SimulatedNode& node);
  void read(std::uint64_t client, SimulatedNode& node);
  // False where the client has given this operation up.
  bool finish(std::uint64_t client, std::uint64_t operation);
  ipam::AllocateOptions draw_options();
  ipam::Command draw_command();
  ipam::Command draw_first_command();
  // What came with version 2 of commands.
  ipam::CommandBody draw_second_command();
  ipam::Import draw_import();
  // VLANs, labels and undo, which came with version 3.
  ipam::CommandBody draw_third_command();
  static ipam::Prefix draw_prefix(base::Random& random);
  ipam::UpdateAllocation draw_update(ipam::AllocationId id);
  ipam::VrfReference draw_vrf();
  ipam::CommandBody draw_vrf_command();
  ipam::IdempotencyKey draw_key();

  NodeWorld& world_;
  NodeCluster& cluster_;
  std::uint64_t clients_ = 1;
  Time think_max_ = 0;
  std::uint64_t read_percent_ = 0, text_bytes_max_ = 0;
  // Of commands of version 2, and of how many of 100 are: half of the seeds have none, and do what
  // they did before there were any.
  base::Random second_;
  base::Random fields_;  // The same seeds also use custom fields.
  std::uint64_t second_percent_ = 0;
  std::map<std::uint64_t, Client> current_;
  std::uint64_t last_operation_ = 0, last_key_ = 0;
  bool stopped_ = false, final_ = false;
  std::vector<raft::NodeId> insists_on_;
  std::uint64_t final_writes_ = 0, final_reads_ = 0;
};

}  // namespace simulation
