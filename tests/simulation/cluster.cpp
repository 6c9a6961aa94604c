#include "cluster.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulation {

using raft::NodeId;

Cluster::Cluster(World& world, OperationListener& listener, const HostOptions& options,
                 std::size_t size)
    : world_(world), listener_(listener), options_(options) {
  State initial;
  for (std::size_t number = 0; number < size; ++number) {
    raft::Member member;
    member.address = fmt::format("node-{}:5000", id_at(number).value());
    member.voter = true;
    if (options.members_known) {
      member.incarnation = Host::first_incarnation(id_at(number));
      member.command_version = 1;
    }
    initial.configuration.members[id_at(number)] = member;
  }
  for (std::size_t number = 0; number < size; ++number)
    hosts_.push_back(std::make_unique<Host>(world, listener, id_at(number), options, initial));
}

Host* Cluster::leader() {
  return leader_among(hosts_, [](const Host&) { return true; });
}

std::vector<NodeId> Cluster::running() const { return running_among(hosts_); }

Host* Cluster::add_host() {
  if (hosts_.size() >= nodes_max) return nullptr;
  hosts_.push_back(
      std::make_unique<Host>(world_, listener_, id_at(hosts_.size()), options_, State()));
  return hosts_.back().get();
}

bool Cluster::converged() {
  return have_converged(hosts_, leader(), [](Host& one, const raft::LogPosition& last) {
    return one.state().last == last;
  });
}

bool Cluster::removed_have_stopped() { return have_removed_stopped(hosts_, leader()); }

bool Cluster::recovering() const {
  return std::any_of(hosts_.begin(), hosts_.end(),
                     [](const auto& host) { return host->recovering(); });
}

std::string Cluster::describe() const {
  std::string text;
  for (const auto& host : hosts_) {
    text += fmt::format("\n  node {}: ", host->id().value());
    if (!host->running()) {
      text += host->was_removed() ? "stopped, removed" : "down";
      continue;
    }
    text += describe_core(host->core(), host->state().last.index);
  }
  return text;
}

std::string describe_core(const raft::RaftCore& core, raft::Index applied) {
  constexpr const char* roles[] = {"follows", "pre-candidate", "candidate", "leads"};
  std::string text;
  text += fmt::format("{} term={} leader={} commit={} log={}..{}/{} applied={} "
                      "configuration at {}{}:",
                      roles[static_cast<std::size_t>(core.role())], core.term().value(),
                      core.leader().value(), core.commit().value(),
                      core.log().first_index().value(), core.log().last().index.value(),
                      core.log().last().term.value(), applied.value(),
                      core.configuration_index().value(),
                      core.configuration().joint ? " joint" : "");
  for (const auto& [id, member] : core.configuration().members)
    text += fmt::format(" {}{}{}{}", id.value(), member.voter ? "v" : "",
                        member.outgoing ? "o" : "", member.promote ? "p" : "");
  for (const auto& progress : core.status().progress)
    text += fmt::format("\n    {} {} match={}", progress.id.value(),
                        progress.state == raft::Progress::State::probe       ? "probe"
                        : progress.state == raft::Progress::State::replicate ? "replicate"
                                                                             : "snapshot",
                        progress.match.value());
  return text;
}

}  // namespace simulation
