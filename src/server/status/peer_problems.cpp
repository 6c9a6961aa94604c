#include "server/status/peer_problems.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ipam/model/command_version.hpp"
#include "net/loopback.hpp"
#include "raft/transport/address.hpp"

namespace server {
namespace {

bool is_loopback(const std::string& address) {
  const auto parts = raft::split_address(address);
  return parts && net::is_loopback(parts->host);
}

// The advice for a node that has an address which other machines cannot reach.
constexpr const char* change_it =
    "give the node an address that other machines can reach (see docs/run/membership.md)";

// The missing nodes may be running and have a leader, so this must not advise a recovery.
constexpr const char* network_advice =
    "Check the network between the nodes, and start any node that is stopped (see "
    "docs/run/troubleshooting.md)";

// Returns the voters whose data directory was replaced, as a string such as "node 2 and node 3".
// Returns an empty string if there are none.
std::string voters_with_new_directory(const Surroundings& now) {
  std::string text = now.is_voter && now.has_new_directory ? "this node" : "";
  for (const PeerView& peer : now.peers)
    if (peer.is_voter && peer.is_reached && peer.has_new_directory)
      text += fmt::format("{}node {}", text.empty() ? "" : " and ", peer.node_id);
  return text;
}

std::string why_not_founded(const std::string& missing) {
  const std::string rule = "the first leader is elected once all initial members are running";
  if (missing.empty())
    return rule + "; all initial members are running now, so try again in a moment";
  return fmt::format("{}, and {}. Start the missing nodes, or see docs/run/membership.md", rule,
                     missing);
}

// Returns true if so many voters are known to have lost their data that no working link can help.
bool has_lost_majority(const Surroundings& now) {
  int margin = 0;  // This counts the voters that may have data minus the others.
  if (now.is_voter) margin += now.has_new_directory ? -1 : 1;
  for (const PeerView& peer : now.peers)
    if (peer.is_voter) margin += peer.is_reached && peer.has_new_directory ? -1 : 1;
  return margin <= 0;
}

// Returns the most likely reason why there is no leader. Root causes are checked before their
// consequences.
std::string cause_of_no_leader(const Surroundings& now) {
  for (const PeerView& peer : now.peers)
    if (peer.reports_recovery)
      return fmt::format(
          "node {0} reported that `ipam cluster recover` has dropped this node, so it has stopped "
          "serving and kept its data. Save any writes that only it has with "
          "`ipam backup FILE --stale --cluster`, "
          "and then empty this node and add it again. If the recovery was a mistake or a drill, "
          "follow 'Reverse a mistaken recovery' in docs/run/recovery.md instead",
          peer.node_id);
  for (const PeerView& peer : now.peers)
    if (peer.reports_upgrade)
      return fmt::format(
          "node {0} reported that the cluster has activated a newer command version than this "
          "binary supports, so this node has stopped serving and kept its data. Upgrade this node "
          "to the release that node {0} runs, and restart it (see docs/run/upgrade.md)",
          peer.node_id);
  for (const PeerView& peer : now.peers)
    if (peer.is_below_floor)
      return fmt::format(
          "node {} runs a release before {}, which cannot share a cluster with this one. Reinstall "
          "the old release here and upgrade one release at a time, or stop all nodes and upgrade "
          "them together (see docs/run/upgrade.md)",
          peer.node_id, ipam::release_of_floor);
  const std::string missing = missing_voters(now);
  const std::string besides = missing.empty() ? "" : " In addition, " + missing + '.';
  if (!missing.empty() && !now.recorded_address.empty() && now.recorded_address != now.own_address)
    return fmt::format(
        "the address of this node changed to {}, but the other nodes still connect to {}. If the "
        "other nodes still have a leader, run `ipam cluster set-address` against one of those "
        "nodes. If a majority of the nodes have new addresses, see docs/run/troubleshooting.md.{}",
        now.own_address, now.recorded_address, besides);
  if (const std::string wiped = voters_with_new_directory(now); !wiped.empty())
    return fmt::format(
        "the data directory of {} is new or was emptied. A node that has lost its data cannot vote "
        "until it has caught up. {}.{}",
        wiped,
        has_lost_majority(now)
            ? "The remaining voters are not a majority, so stop all nodes and run `ipam cluster "
              "recover` on a node that has the data (see docs/run/recovery.md)"
            : network_advice,
        besides);
  if (now.lacks_entries)
    return fmt::format(
        "this node lacks log entries that the cluster has committed, so it waits for a leader that "
        "has those entries. {}. Run `ipam cluster status` against the other nodes to see whether "
        "they have a leader.{}",
        network_advice, besides);
  if (now.is_founding) return why_not_founded(missing);
  if (!missing.empty()) return fmt::format("{}. {}", missing, network_advice);
  if (!now.is_voter)
    return "this node does not vote yet, and the voters have not elected a leader. Run `ipam "
           "cluster status` against a voter to see why";
  return "all voters are reachable, and an election is in progress. If no leader is elected within "
         "seconds, check each node's /health and disk, or raise --election-timeout-ms";
}

}  // namespace

std::string connection_problem(const PeerView& peer, const Surroundings& now) {
  if (!peer.is_reached) {
    if (is_loopback(peer.address) && !is_loopback(now.own_address))
      return fmt::format("node {} has the address {}, which other machines cannot reach: {}",
                         peer.node_id, peer.address, change_it);
    const std::string why = peer.failure.empty() ? "no response yet" : peer.failure;
    if (peer.reaches_us)
      return fmt::format("node {} connects to this node, but this node cannot connect to it: {}. "
                         "Correct that node's address with `ipam cluster set-address`, or fix its "
                         "DNS name",
                         peer.node_id, why);
    return fmt::format("node {} is unreachable: {}", peer.node_id, why);
  }
  if (peer.reaches_us && std::ranges::contains(now.silent_peers, peer.node_id))
    return fmt::format("node {} is unreachable: it has stopped responding", peer.node_id);
  if (peer.reaches_us || !now.is_member) return {};
  if (is_loopback(now.own_address) && !is_loopback(peer.address))
    return fmt::format("node {} cannot connect to this node, because other machines cannot reach "
                       "this node's address {}: {}",
                       peer.node_id, now.own_address, change_it);
  return fmt::format("node {} cannot connect to this node at {}. Check that address and any "
                     "firewall, or run `ipam cluster status` against that node to see the error. "
                     "If that node does not respond, it may be frozen",
                     peer.node_id, now.own_address);
}

std::string missing_voters(const Surroundings& now) {
  std::string text;
  for (const PeerView& peer : now.peers) {
    const std::string warning = peer.is_voter ? connection_problem(peer, now) : std::string();
    if (!warning.empty()) text += (text.empty() ? "" : "; ") + warning;
  }
  return text;
}

std::string why_no_leader(const Surroundings& now) {
  return "no leader: " + cause_of_no_leader(now);
}

}  // namespace server
