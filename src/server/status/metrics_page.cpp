#include "server/status/metrics_page.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <sstream>

#include "base/file.hpp"
#include "api/services/service_table.hpp"
#include "metrics/text_format.hpp"
#include "server/status/free_memory.hpp"

namespace server {
namespace {

using metrics::TextWriter;
using metrics::Type;

void write_connections(TextWriter& page, const http::Counts& http) {
  page.single("ipam_http_connections", Type::gauge, "Number of open HTTP connections",
              std::uint64_t{http.connections});
  page.family("ipam_http_connections_closed_total", Type::counter,
              "HTTP connections closed because they exceeded a limit, by reason");
  const auto closed = [&](std::uint64_t count, std::string_view reason) {
    page.sample(count, {{"reason", reason}});
  };
  closed(http.refused_for_address, "per_address");
  closed(http.dropped_for_newcomer, "newcomer");
  closed(http.slow_senders, "slow_sender");
  closed(http.slow_readers, "slow_reader");
  closed(http.refused_for_memory, "request_memory");
  closed(http.cut_for_memory, "answer_memory");
  page.family("ipam_http_buffered_bytes", Type::gauge,
              "Bytes of memory held by large request bodies and unsent responses");
  page.sample(std::uint64_t{http.request_bytes}, {{"of", "requests"}});
  page.sample(std::uint64_t{http.answer_bytes}, {{"of", "answers"}});
}

void write_http(TextWriter& page, const NodeMetrics& metrics, const NodeReadings& readings) {
  const auto each = [&](const auto& visit) {
    auto requests = metrics.requests().begin();
    const auto next = [&](std::string_view method, std::string_view base, std::string_view path) {
      if (!requests->by_status.empty()) visit(method, fmt::format("{}{}", base, path), *requests);
      ++requests;
    };
    for (const api::Route& route : api::route_table())
      next(http::to_string(route.method), "/api/v1", route.pattern);
    for (const api::Route& route : netbox::route_table())
      next(http::to_string(route.method), "/api", route.pattern);
    next("none", "", "none");
  };
  page.family("ipam_http_requests_total", Type::counter,
              "HTTP requests completed, by method, route and status");
  each([&](std::string_view method, const std::string& route, const auto& requests) {
    for (const auto& [status, count] : requests.by_status)
      page.sample(count, {{"method", method},
                          {"route", route},
                          {"status", fmt::format_int(status).str()}});
  });
  page.family("ipam_http_request_duration_seconds", Type::histogram,
              "Time from the start of processing a request until its response begins");
  each([&](std::string_view method, const std::string& route, const auto& requests) {
    page.sample(requests.seconds, {{"method", method}, {"route", route}});
  });
  page.family("ipam_http_requests_denied_total", Type::counter,
              "Requests denied by authentication or a rate limit, by reason");
  page.sample(metrics.denied.without_token, {{"reason", "no_token"}});
  page.sample(metrics.denied.unknown_token, {{"reason", "unknown_token"}});
  page.sample(metrics.denied.expired_token, {{"reason", "expired_token"}});
  page.sample(metrics.denied.too_many_attempts, {{"reason", "too_many_attempts"}});
  page.sample(metrics.denied.too_many_requests, {{"reason", "too_many_requests"}});
  page.family("ipam_sign_ins_total", Type::counter,
              "Attempts to sign in with OpenID Connect or a directory password, by result");
  page.sample(metrics.sign_ins.ok, {{"result", "ok"}});
  page.sample(metrics.sign_ins.refused, {{"result", "refused"}});
  page.sample(metrics.sign_ins.forbidden, {{"result", "forbidden"}});
  page.sample(metrics.sign_ins.provider_failed, {{"result", "provider_failed"}});
  page.sample(metrics.sign_ins.unavailable, {{"result", "unavailable"}});
  page.single("ipam_client_secret_failures_total", Type::counter,
              "Sign-ins that failed because the client secret or the directory's service password "
              "was refused or could not be read",
              metrics.sign_ins.client_secret_failures);
  write_connections(page, readings.http);
  page.single("ipam_watchers", Type::gauge, "Number of clients reading the change stream",
              std::uint64_t{readings.watchers});
}

void write_tls(TextWriter& page, const NodeReadings& readings) {
  const auto& http = readings.certificates.http.lifetimes;
  const auto& peers = readings.certificates.raft.lifetimes;
  if (http.empty() && peers.empty()) return;
  page.family("ipam_tls_handshakes_failed_total", Type::counter,
              "TLS handshakes that failed or timed out");
  if (!http.empty()) page.sample(readings.http.handshakes_failed, {{"port", "http"}});
  if (!peers.empty() && readings.refusals != nullptr) {
    const auto reason = static_cast<std::size_t>(raft::RefusalReason::no_certificate);
    page.sample((*readings.refusals)[reason], {{"port", "raft"}});
  }
  page.family("ipam_tls_certificate_expiry_seconds", Type::gauge,
              "Expiry time of the TLS certificate, as a Unix timestamp");
  const auto earliest = [&](std::span<const net::Lifetime> lifetimes, std::string_view port) {
    const auto first = std::ranges::min_element(lifetimes, {}, &net::Lifetime::not_after);
    page.sample(static_cast<std::uint64_t>(std::max<std::time_t>(first->not_after, 0)),
                {{"port", port}});
  };
  if (!http.empty()) earliest(std::span(http).first(1), "http");
  if (!peers.empty()) earliest(std::span(peers).first(1), "raft");
  page.family("ipam_tls_ca_expiry_seconds", Type::gauge,
              "Earliest expiry time of the CAs that the port relies on, as a Unix timestamp");
  if (http.size() > 1) earliest(std::span(http).subspan(1), "http");
  if (peers.size() > 1) earliest(std::span(peers).subspan(1), "raft");
}

void write_conditions(TextWriter& page, const std::vector<Problem>& problems) {
  page.family("ipam_condition", Type::gauge,
              "1 if GET /health reports the condition, otherwise 0");
  for (const ConditionRow& row : condition_table()) {
    const auto found = std::ranges::find(problems, row.condition, &Problem::condition);
    page.sample(std::uint64_t{found != problems.end()}, {{"condition", row.name}});
  }
}

void write_writes(TextWriter& page, const NodeMetrics& metrics, const NodeReadings& readings) {
  page.single("ipam_write_duration_seconds", Type::histogram,
              "Time from proposing a write on this node until its result is known", metrics.writes);
  page.family("ipam_writes_failed_total", Type::counter,
              "Writes that failed, by reason; those with reason unknown may have been applied");
  page.sample(metrics.writes_refused, {{"reason", "no_leader"}});
  page.sample(metrics.writes_overloaded, {{"reason", "overloaded"}});
  page.sample(metrics.writes_unknown, {{"reason", "unknown"}});
  page.family("ipam_allocations_requested_total", Type::counter,
              "Allocation requests received by this node, by result");
  for (const auto& [result, count] : metrics.allocations) page.sample(count, {{"result", result}});
  page.single("ipam_proposals_pending", Type::gauge,
              "Writes proposed by this node that are waiting for their result",
              std::uint64_t{readings.proposals_pending});
  page.single("ipam_state_changes_queued", Type::gauge,
              "Applied changes that are waiting to be written to state.db",
              std::uint64_t{readings.state_changes_queued});
}

void write_keys(TextWriter& page, const NodeReadings& readings) {
  const ipam::KeyUsage usage = readings.plan->key_usage();
  const ipam::TimeMs now = readings.plan->counters().now;
  page.single("ipam_idempotency_keys", Type::gauge, "Number of stored idempotency keys",
              std::uint64_t{usage.keys});
  page.single("ipam_idempotency_bytes", Type::gauge,
              "Size of the stored idempotency keys and their results, in bytes",
              std::uint64_t{usage.bytes});
  page.single("ipam_idempotency_oldest_key_age_seconds", Type::gauge,
              "Age of the oldest stored idempotency key at the time of the last write",
              static_cast<double>(now - usage.oldest_stored_at.value_or(now)) / 1000);
  page.single("ipam_idempotency_keys_evicted_total", Type::counter,
              "Idempotency keys that were evicted before their retention had passed",
              readings.keys_evicted);
}

void write_members(TextWriter& page, const NodeReadings& readings) {
  const auto& members = readings.status.members;
  const auto id = [](const api::MemberStatus& member) {
    return fmt::format_int(member.node_id).str();
  };
  page.family("ipam_raft_member", Type::gauge,
              "Always 1; the labels give the address and role of each cluster member");
  for (const api::MemberStatus& member : members)
    page.sample(std::uint64_t{1},
                {{"member", id(member)}, {"addr", member.address}, {"role", member.role}});
  page.family("ipam_clock_offset_seconds", Type::gauge,
              "Seconds by which the member's clock is ahead of the time used for timestamps");
  for (const api::MemberStatus& member : members)
    if (member.clock_offset_ms)
      page.sample(static_cast<double>(*member.clock_offset_ms) / 1000, {{"member", id(member)}});
  if (readings.status.role != "leader") return;
  page.family("ipam_raft_member_lag_entries", Type::gauge,
              "Log entries by which the member is behind; reported only by the leader");
  for (const api::MemberStatus& member : members)
    if (member.last_heard_ms >= 0) page.sample(member.lag, {{"member", id(member)}});
  page.family("ipam_raft_member_last_heard_seconds", Type::gauge,
              "Seconds since the member last responded to this leader, or since the election");
  for (const api::MemberStatus& member : members)
    page.sample(static_cast<double>(member.silent_ms) / 1000, {{"member", id(member)}});
}

void write_view(TextWriter& page, const api::ClusterView& view) {
  page.single("ipam_cluster_view_from_leader", Type::gauge,
              "1 if this node has a fresh view of the cluster from the leader, otherwise 0",
              std::uint64_t{view.is_from_leader});
  page.single("ipam_cluster_accepts_changes", Type::gauge,
              "1 if the cluster accepts changes, as far as this node knows",
              std::uint64_t{view.accepts_changes});
  page.family("ipam_cluster_failures_tolerated", Type::gauge,
              "Number of further voters that can fail before changes pause; absent if unknown");
  if (view.failures_tolerated) page.sample(*view.failures_tolerated, {});
  page.family("ipam_cluster_member_state", Type::gauge,
              "1 for the current state of each member, and 0 for the other states");
  for (const api::MemberView& member : view.members)
    for (const std::string_view name : api::member_state_names)
      page.sample(std::uint64_t{name == api::member_state_name(member.state)},
                  {{"member", fmt::format_int(member.id).str()}, {"state", name}});
}

void write_refusals(TextWriter& page, const NodeReadings& readings) {
  if (readings.refusals == nullptr) return;
  page.family("ipam_raft_connections_refused_total", Type::counter,
              "Connections to the Raft port that were refused, by reason");
  for (std::size_t i = 0; i < readings.refusals->size(); ++i)
    page.sample((*readings.refusals)[i],
                {{"reason", raft::to_string(static_cast<raft::RefusalReason>(i))}});
}

void write_roles(TextWriter& page, const NodeMetrics& metrics) {
  const auto by_cause = [&](std::string_view name, std::string_view help,
                            const std::map<raft::RoleCause, std::uint64_t>& counts) {
    page.family(name, Type::counter, help);
    for (const auto& [cause, count] : counts)
      page.sample(count, {{"cause", std::string(raft::name_of(cause))}});
  };
  page.single("ipam_raft_leader_changes_total", Type::counter,
              "Leader changes seen by this node", metrics.leader_changes);
  by_cause("ipam_raft_campaigns_total", "Elections started by this node, by cause",
           metrics.campaigns);
  by_cause("ipam_raft_elections_won_total", "Elections won by this node, by cause",
           metrics.elections_won);
  by_cause("ipam_raft_leaderships_ended_total", "Times this node stopped leading, by cause",
           metrics.leaderships_ended);
  page.single("ipam_raft_hand_overs_failed_total", Type::counter,
              "Leadership transfers that timed out", metrics.hand_overs_failed);
}

void write_raft(TextWriter& page, const NodeMetrics& metrics, const NodeReadings& readings) {
  const api::NodeStatus& status = readings.status;
  const auto gauge = [&](std::string_view name, std::string_view help, std::uint64_t value) {
    page.single(name, Type::gauge, help, value);
  };
  gauge("ipam_ready", "1 if GET /health reports this node as ready, otherwise 0",
        status.not_ready_reason.empty());
  gauge("ipam_warnings", "Number of active warnings; GET /health lists them",
        status.warnings.size());
  gauge("ipam_raft_is_leader", "1 if this node is the leader", status.role == "leader");
  gauge("ipam_raft_has_leader", "1 if this node knows the leader", status.leader_id != 0);
  gauge("ipam_raft_term", "Current Raft term of this node", status.term);
  gauge("ipam_raft_commit_index", "Index of the last committed entry", status.commit_index);
  gauge("ipam_raft_applied_index", "Index of the last applied entry, which is the revision",
        status.applied_index);
  gauge("ipam_raft_last_log_index", "Index of the last entry in the log", status.last_log_index);
  gauge("ipam_raft_compacted_index", "Index of the last entry removed by log compaction",
        status.snapshot_index);
  write_roles(page, metrics);
  page.single("ipam_raft_log_write_duration_seconds", Type::histogram,
              "Duration of write transactions on raft.db, including fsync", metrics.log_writes);
  page.single("ipam_raft_log_entries_written_total", Type::counter, "Entries written to raft.db",
              metrics.log_entries_written);
  page.single("ipam_raft_commit_duration_seconds", Type::histogram,
              "Time from appending a log entry to committing it, sampled on the leader",
              metrics.commits);
  page.single("ipam_raft_turn_duration_seconds", Type::histogram,
              "Duration of one Raft loop iteration, which applies entries and sends messages",
              metrics.turns);
  write_members(page, readings);
  if (status.view) write_view(page, *status.view);
  write_refusals(page, readings);
  if (!readings.snapshot) return;
  page.family("ipam_raft_snapshot_sent_bytes", Type::gauge, "Bytes of the snapshot sent so far");
  const std::string peer = fmt::format_int(readings.snapshot->peer.value()).str();
  page.sample(readings.snapshot->sent_bytes, {{"member", peer}});
  page.family("ipam_raft_snapshot_bytes", Type::gauge,
              "Total size of the snapshot being sent; 0 while it is being created");
  page.sample(readings.snapshot->total_bytes, {{"member", peer}});
}

void write_plan(TextWriter& page, const NodeReadings& readings, FullestNetworks& fullest) {
  const ipam::StateMachine& plan = *readings.plan;
  page.single("ipam_networks", Type::gauge, "Number of networks",
              std::uint64_t{plan.network_count()});
  page.single("ipam_allocations", Type::gauge, "Number of active allocations",
              std::uint64_t{plan.allocation_count()});
  struct Row {
    std::string network, cidr, vrf;
    ipam::NetworkStats stats;
  };
  std::vector<Row> rows;
  for (const ipam::NetworkId id : fullest.look(plan))
    if (const ipam::Network* network = plan.network(id))  // it may be gone since
      rows.push_back({ipam::to_string(id), ipam::to_string(network->prefix),
                      plan.context(*network).vrf, plan.stats(id)});
  page.family("ipam_network_used_ratio", Type::gauge,
              "Fraction of usable addresses that are no longer free; only for the fullest "
              "networks");
  for (const Row& row : rows)
    page.sample(used_part(row.stats),
                {{"network", row.network}, {"cidr", row.cidr}, {"vrf", row.vrf}});
  page.family("ipam_network_threshold_reached", Type::gauge,
              "1 if the network's utilization has reached its threshold_percent, otherwise 0");
  for (const Row& row : rows)
    if (row.stats.threshold_percent > 0)
      page.sample(std::uint64_t{row.stats.threshold_reached},
                  {{"network", row.network}, {"cidr", row.cidr}, {"vrf", row.vrf}});
}

void write_supplies(TextWriter& page, const ipam::StateMachine& plan,
                    const FullestNetworks& fullest) {
  if (const auto count = fullest.running_out_count())
    page.single("ipam_networks_running_out", Type::gauge,
                "Networks whose capacity is low or full, including those without a series", *count);
  std::vector<std::pair<const ipam::Network*, api::Supply>> rows;
  for (const ipam::NetworkId id : fullest.most_urgent()) {
    api::Capacity capacity = api::capacity_of(plan, id);
    for (api::Supply& supply : capacity.supplies)
      if (supply.urgency().is_ranked) rows.emplace_back(plan.network(id), std::move(supply));
  }
  const auto sample = [&](const ipam::Network& network, api::SupplyKind kind, auto value) {
    page.sample(value, {{"network", ipam::to_string(network.id)},
                        {"cidr", ipam::to_string(network.prefix)},
                        {"vrf", plan.context(network).vrf},
                        {"supply", api::supply_name(kind)}});
  };
  page.family("ipam_network_capacity_state", Type::gauge,
              "State of a supply (0 ok, 1 unknown, 2 low, 3 full); only for the most urgent ones");
  for (const auto& [network, supply] : rows)
    sample(*network, supply.kind, static_cast<std::uint64_t>(supply.state));
  page.family("ipam_network_capacity_used_ratio", Type::gauge,
              "Fraction of a supply that is in use; only for the most urgent ones");
  for (const auto& [network, supply] : rows)
    if (supply.is_known) sample(*network, supply.kind, supply.share());
}

void write_observations(TextWriter& page, const NodeReadings& readings) {
  page.single("ipam_observations", Type::gauge, "Number of stored observations",
              std::uint64_t{readings.plan->observation_count()});
  if (!readings.findings) return;
  page.single("ipam_unknown_hosts", Type::gauge,
              "Observed addresses that are neither allocated nor reserved",
              readings.findings->unknown);
  page.single("ipam_address_conflicts", Type::gauge,
              "Addresses that two MAC addresses used on the same day", readings.findings->conflict);
}

void write_services(TextWriter& page, const NodeReadings& readings) {
  if (readings.services == nullptr || readings.services->entries().empty()) return;
  const auto write_samples = [&](const auto& value_of) {
    for (const auto& [id, service] : readings.services->entries())
      page.sample(static_cast<std::uint64_t>(value_of(service)),
                  {{"id", id}, {"name", service.name}, {"kind", service.kind}});
  };
  page.family("ipam_service_ok", Type::gauge,
              "1 if the service is ok or pending, and 0 if it is failing or silent");
  write_samples([&](const api::Service& one) { return is_working(one, readings.services_time); });
  page.family("ipam_service_last_success_timestamp_seconds", Type::gauge,
              "Unix time of the service's last success, or 0 if it has not reported one");
  write_samples([](const api::Service& one) { return one.last_success_at.value_or(0) / 1000; });
}

std::uint64_t size_of(const std::filesystem::path& file) {
  std::error_code missing;
  const auto bytes = std::filesystem::file_size(file, missing);
  return missing ? 0 : bytes;
}

void write_disk(TextWriter& page, const NodeReadings& readings) {
  page.single("ipam_other_histories", Type::gauge,
              "Number of nodes whose log has diverged from this node's after a disk rollback",
              std::uint64_t{readings.other_histories});
  page.family("ipam_file_bytes", Type::gauge, "Size of each database file, in bytes");
  for (const char* file : {"raft.db", "raft.db-wal", "state.db", "state.db-wal"})
    page.sample(std::uint64_t{size_of(readings.data_dir / file)}, {{"file", file}});
  page.single("ipam_disk_low", Type::gauge,
              "1 if the disk is nearly full; this node then avoids becoming the leader",
              std::uint64_t{readings.status.disk_low});
  std::error_code unknown;
  const auto space = std::filesystem::space(readings.data_dir, unknown);
  if (unknown) return;
  page.single("ipam_disk_free_bytes", Type::gauge, "Free bytes on the data directory's disk",
              std::uint64_t{space.available});
}

// The names are those of Prometheus' own client libraries. proc(5) says which field is which.
void write_process(TextWriter& page) {
  constexpr std::size_t stat_bytes_max = 4096;
  const auto text = base::read_file("/proc/self/stat", stat_bytes_max);
  const std::size_t name_end = text ? text->rfind(')') : std::string::npos;
  if (name_end == std::string::npos) return;
  std::istringstream fields(text->substr(name_end + 1));
  std::vector<std::string> field(3);  // counted from 1; the third, "S", comes first here
  for (std::string word; fields >> word;) field.push_back(word);
  if (field.size() <= 24) return;
  const auto number = [&](std::size_t index) { return std::stod(field[index]); };
  const double ticks = static_cast<double>(::sysconf(_SC_CLK_TCK));
  page.single("process_cpu_seconds_total", Type::counter,
              "Total user and system CPU time, in seconds",
              (number(14) + number(15)) / ticks);
  page.single("process_resident_memory_bytes", Type::gauge, "Resident memory, in bytes",
              number(24) * static_cast<double>(::sysconf(_SC_PAGESIZE)));
}

}  // namespace

std::string metrics_page(const NodeMetrics& metrics, const NodeReadings& readings,
                         FullestNetworks& fullest) {
  std::string text;
  TextWriter page(text);
  page.family("ipam_build_info", Type::gauge, "Always 1; the label gives the version of ipam");
  page.sample(std::uint64_t{1}, {{"version", IPAM_VERSION}});
  page.single("ipam_uptime_seconds", Type::gauge, "Seconds since the process started",
              static_cast<std::uint64_t>(readings.status.uptime_seconds));
  page.single("ipam_log_lines_dropped_total", Type::counter,
              "Log lines that were dropped because standard error was not being read",
              readings.log_lines_dropped);
  write_http(page, metrics, readings);
  write_tls(page, readings);
  write_conditions(page, readings.problems);
  write_writes(page, metrics, readings);
  write_keys(page, readings);
  write_raft(page, metrics, readings);
  write_plan(page, readings, fullest);
  write_supplies(page, *readings.plan, fullest);
  write_observations(page, readings);
  write_services(page, readings);
  write_disk(page, readings);
  page.single("ipam_last_backup_timestamp_seconds", Type::gauge,
              "Unix time at which this node last sent a complete backup, or 0 if it never did",
              static_cast<std::uint64_t>(metrics.last_backup_seconds));
  write_process(page);
  if (const auto used = memory_in_use())
    page.single("ipam_memory_used_bytes", Type::gauge,
                "Bytes of memory in use, excluding free memory cached by the allocator",
                std::uint64_t{*used});
  return text;
}

}  // namespace server
