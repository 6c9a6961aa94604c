#include "app/recovery/member_survey.hpp"

#include <chrono>
#include <vector>

#include "raft/node/recovery.hpp"
#include "raft/transport/probe.hpp"

namespace server {
namespace {

// This allows for a distant site, and for two lost packets while connecting.
constexpr std::chrono::seconds survey_timeout{4};

// A node that has refused TLS cannot be identified, so it counts as the member.
MemberResponse judge(const raft::ProbeResult& result, const NodeSpec& spec) {
  if (!result.has_responded) return MemberResponse::none;
  const auto& other = result.handshake;
  if (!other) return MemberResponse::running;
  const bool is_empty =
      other->protocol_max >= raft::protocol_oldest && other->first_record.number == 0;
  return is_empty || other->cluster_id != spec.cluster_id ? MemberResponse::without_data
                                                          : MemberResponse::running;
}

}  // namespace

std::string_view describe(MemberResponse response) {
  if (response == MemberResponse::none) return "did not respond";
  return response == MemberResponse::running ? "responded"
                                             : "responded, but has no data of this cluster";
}

MemberSurvey survey_members(const NodeSpec& spec, const NodeFiles& files,
                            const net::TlsContext::Pointer& tls) {
  const raft::Configuration cluster = raft::latest_configuration(files.durable);
  const raft::NodeId self(spec.node_id);
  MemberSurvey survey;
  if (cluster.members.size() == 1) return survey;
  std::vector<std::string> addresses;
  addresses.reserve(cluster.members.size());
  for (const auto& [id, member] : cluster.members) addresses.push_back(member.address);
  const auto results = raft::probe_nodes(addresses, tls, survey_timeout);
  auto result = results.begin();
  for (const auto& [id, member] : cluster.members) {
    survey.responses[id] = judge(*result, spec);
    if (survey.responses[id] == MemberResponse::running && result->handshake &&
        result->handshake->cluster_epoch > cluster.epoch)
      survey.successor = id;
    ++result;
  }
  const auto runs = [&survey](raft::NodeId id) {
    return survey.responses.at(id) == MemberResponse::running;
  };
  // The only voter has every committed write, and may be repeating an interrupted recovery.
  survey.has_majority_with_self =
      raft::has_quorum(cluster, [&](raft::NodeId id) { return id == self || runs(id); }) &&
      !raft::has_quorum(cluster, [&](raft::NodeId id) { return id == self; });
  survey.is_original_running = runs(self);
  survey.has_other_address = !raft::leads_to(cluster.members.at(self).address, spec.raft_addr);
  return survey;
}

}  // namespace server
