#include "api/core/render.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <charconv>

#include "api/capacity/observed_count.hpp"
#include "api/core/capacity_json.hpp"
#include "api/core/problems.hpp"
#include "api/core/records/record_json.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace api {

namespace {

// ETag, Location, X-Ipam-Revision and X-Ipam-Undo-Revision.
constexpr std::size_t json_headers_usual = 4;

void write_time_or_null(JsonWriter& json, std::string_view name,
                        const std::optional<ipam::TimeMs>& time) {
  if (time)
    json.moment(name, *time);
  else
    json.null(name);
}

void write_address_or_null(JsonWriter& json, std::string_view name,
                           const std::optional<ipam::Address>& address) {
  if (address)
    json.address(name, *address);
  else
    json.null(name);
}

std::string_view status_name(ipam::AllocationStatus status) {
  switch (status) {
    case ipam::AllocationStatus::allocated: return "allocated";
    case ipam::AllocationStatus::released: return "released";
    case ipam::AllocationStatus::expired: return "expired";
  }
  UNREACHABLE();
}

void write_member(JsonWriter& json, const MemberStatus& member, bool seen_by_leader) {
  json.begin_object();
  json.count("node_id", member.node_id);
  json.text("addr", member.address);
  json.text("role", member.role);
  json.boolean("voter", member.voter);
  if (seen_by_leader) {
    json.count("match_index", member.match_index);
    json.count("lag", member.lag);
  } else {
    json.null("match_index");
    json.null("lag");
  }
  if (member.last_heard_ms >= 0)
    json.count("last_heard_ms", static_cast<std::uint64_t>(member.last_heard_ms));
  else
    json.null("last_heard_ms");
  json.count("command_version", member.command_version);
  if (member.clock_offset_ms) {
    json.key("clock_offset_ms");
    json.raw(std::to_string(*member.clock_offset_ms));
  }
  if (!member.connection_error.empty()) json.text("connection_error", member.connection_error);
  json.end_object();
}

void write_count_if_known(JsonWriter& json, std::string_view name,
                          std::optional<std::uint64_t> count) {
  if (count) json.count(name, *count);
}

void write_member_view(JsonWriter& json, const MemberView& member) {
  json.begin_object();
  json.count("id", member.id);
  json.text("addr", member.address);
  json.text("role", member.role);
  json.text("state", member_state_name(member.state));
  write_count_if_known(json, "lag", member.lag);
  write_count_if_known(json, "last_contact_ms", member.last_contact_ms);
  if (!member.version.empty()) json.text("version", member.version);
  json.key("problems");
  json.begin_array();
  for (const MemberProblem& one : member.problems) {
    json.begin_object();
    json.text("cause", one.cause);
    json.text("advice", one.advice);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

std::string summary_of_view(const ClusterView& view) {
  if (!view.accepts_changes) return "Changes are paused";
  if (!view.failures_tolerated) return "The leader's view is not available";
  switch (*view.failures_tolerated) {
    case 0: return "One more failure pauses changes";
    case 1: return "One node can fail";
    case 2: return "Two nodes can fail";
    default: return std::to_string(*view.failures_tolerated) + " nodes can fail";
  }
}

void write_cluster_view(JsonWriter& json, const ClusterView& view) {
  json.key("view");
  json.begin_object();
  json.text("summary", summary_of_view(view));
  json.boolean("from_leader", view.is_from_leader);
  json.count("age_ms", view.age_ms);
  json.boolean("accepts_changes", view.accepts_changes);
  write_count_if_known(json, "failures_tolerated", view.failures_tolerated);
  json.count("log_index", view.last_log_index);
  if (view.last_backup_seconds > 0)
    json.moment("last_backup_at", ipam::TimeMs{view.last_backup_seconds} * 1000);
  json.key("nodes");
  json.begin_array();
  for (const MemberView& member : view.members) write_member_view(json, member);
  json.end_array();
  json.end_object();
}

void write_service(JsonWriter& json, const NodeStatus& status) {
  json.text("service", "ipam");
  json.boolean("cluster_mode", status.cluster_mode);
  json.text("version", IPAM_VERSION);
  json.text("uptime", duration_text(status.uptime_seconds));
}

// One text, as it was when there could be but one. Nothing where there is none.
void write_warning(JsonWriter& json, const NodeStatus& status) {
  if (status.warnings.empty()) return;
  json.text("warning", fmt::format("{}", fmt::join(status.warnings, "; ")));
}

[[gnu::noinline]] void write_extras(JsonWriter& json, const ipam::AllocationExtras& extras) {
  if (!extras.name.empty()) json.text("name", extras.name);  // It has always come first.
  for (const ipam::Attribute& one : ipam::attributes)
    if (one.name != "name" && !(extras.*one.member).empty())
      json.text(one.name, extras.*one.member);
  write_metadata(json, extras.metadata);
}

// What is not the default.
[[gnu::noinline]] void write_extras(JsonWriter& json, const ipam::NetworkExtras& extras) {
  if (extras.strategy != ipam::Strategy::first)
    json.text("strategy", to_string(extras.strategy));
  if (extras.gateway) json.address("gateway", *extras.gateway);
  if (extras.threshold_percent > 0) json.count("threshold_percent", extras.threshold_percent);
  if (extras.is_pool) json.boolean("pool", true);
  if (!extras.comments.empty()) json.text("comments", extras.comments);
  write_metadata(json, extras.metadata);
}

}  // namespace

void write_tags(JsonWriter& json, const std::vector<std::string>& tags, std::string_view name) {
  json.key(name);
  json.begin_array();
  for (const std::string& tag : tags) json.text(tag);
  json.end_array();
}

void write_metadata(JsonWriter& json, const ipam::Metadata& metadata) {
  if (metadata.empty()) return;
  json.key("metadata");
  json.begin_object();
  for (const auto& [key, value] : metadata) {
    json.text_key(key);
    json.text(value);
  }
  json.end_object();
}

void write_vrf(JsonWriter& json, const ipam::Vrf& vrf, std::uint64_t network_count) {
  json.begin_object();
  json.id("id", vrf.id);
  write_table_fields(json, vrf);
  json.count("network_count", network_count);
  json.moment("created_at", vrf.created_at);
  json.moment("updated_at", vrf.updated_at);
  json.count("revision", vrf.revision.value());
  json.end_object();
}

namespace {

// Flattening turns the copy of each key into a few stores.
[[gnu::flatten]] void write_fields(JsonWriter& json, const ipam::Network& network) {
  json.id("id", network.id);
  json.prefix("cidr", network.prefix);
  json.text("description", network.description);
  write_tags(json, network.tags);
  json.text("status", to_string(network.status()));
  json.moment("created_at", network.created_at);
  json.moment("updated_at", network.updated_at);
  json.count("revision", network.revision.value());
  if (network.quarantine_seconds > 0)
    json.count("quarantine_seconds", network.quarantine_seconds);
  if (network.extras) write_extras(json, *network.extras);
}

}  // namespace

void write_network_record(JsonWriter& json, const ipam::Network& network) {
  json.begin_object();
  write_fields(json, network);
  json.id("vrf_id", network.vrf);
  json.end_object();
}

namespace {

void write_context(JsonWriter& json, const ipam::NetworkContext& context) {
  json.text("vrf", context.vrf);
  if (context.parent_id)
    json.id("parent_id", *context.parent_id);
  else
    json.null("parent_id");
  json.count("children_count", context.children_count);
}

void write_copied_contents(JsonWriter& json, const ipam::CopiedContents& contents) {
  json.key("contents");
  json.begin_object();
  json.key("networks");
  json.begin_array();
  for (const ipam::CopiedSubnet& subnet : contents.networks)
    write_network(json, subnet, subnet.context);
  json.end_array();
  json.key("reservations");
  json.begin_array();
  for (const ipam::Reservation& one : contents.reservations) write_reservation(json, one);
  json.end_array();
  json.end_object();
}

}  // namespace

void write_network(JsonWriter& json, const ipam::NetworkView& network) {
  json.begin_object();
  write_fields(json, network);
  write_context(json, network.context);
  if (network.moved_allocations > 0) json.count("moved_allocations", network.moved_allocations);
  if (network.is_reused) json.boolean("reused", true);
  if (network.contents) write_copied_contents(json, *network.contents);
  json.end_object();
}

void write_network(JsonWriter& json, const ipam::Network& network,
                   const ipam::NetworkContext& context, const ipam::StateMachine* current,
                   const FreeAround& free) {
  json.begin_object();
  write_fields(json, network);
  write_context(json, context);
  if (free.before) json.prefix("free_before", *free.before);
  if (free.after) json.prefix("free_after", *free.after);
  if (free.is_all_free_before) json.boolean("all_free_before", true);
  if (free.is_all_free_after) json.boolean("all_free_after", true);
  if (free.inside) {
    json.key("free_blocks");
    json.begin_array();
    for (const ipam::Prefix& block : *free.inside) json.text(ipam::to_string(block));
    json.end_array();
  }
  if (current != nullptr && current->network(network.id) != nullptr) {
    json.key("stats");
    write_stats(json, current->stats_within(network.id), *current);
  }
  json.end_object();
}

void write_networks(JsonWriter& json, const std::vector<ipam::NetworkView>& networks) {
  json.begin_array();
  for (const ipam::NetworkView& network : networks) write_network(json, network);
  json.end_array();
}

void write_allocation(JsonWriter& json, const ipam::Allocation& allocation) {
  json.begin_object();
  write_allocation_fields(json, allocation);
  json.end_object();
}

void write_host_origin(JsonWriter& json, const ipam::Allocation& allocation) {
  if (!allocation.origin) return;
  json.id("host_id", allocation.origin->first);
  json.moment("first_allocated_at", allocation.origin->since);
}

[[gnu::flatten]] void write_allocation_fields(JsonWriter& json,
                                              const ipam::Allocation& allocation) {
  json.id("id", allocation.id);
  json.id("network_id", allocation.network_id);
  json.address("ip", allocation.first);
  if (allocation.last == allocation.first)
    json.null("end_ip");
  else
    json.address("end_ip", allocation.last);
  json.text("hostname", allocation.hostname);
  json.text("description", allocation.description);
  write_tags(json, allocation.tags);
  json.text("status", status_name(allocation.status));
  json.moment("allocated_at", allocation.allocated_at);
  write_host_origin(json, allocation);
  if (allocation.updated_at != 0) json.moment("updated_at", allocation.updated_at);
  write_time_or_null(json, "expires_at", allocation.expires_at);
  write_time_or_null(json, "released_at", allocation.released_at);
  json.count("fence", allocation.fence());
  json.count("revision", allocation.revision.value());
  if (const auto mac = ipam::mac_of(allocation)) json.text("mac", *mac);
  if (allocation.extras) write_extras(json, *allocation.extras);
}

void write_allocations(JsonWriter& json, const std::vector<ipam::Allocation>& allocations) {
  json.begin_array();
  for (const ipam::Allocation& allocation : allocations) write_allocation(json, allocation);
  json.end_array();
}

std::string allocation_json(const ipam::Allocation& allocation) {
  std::string body;
  body.reserve(object_bytes_usual);
  JsonWriter json(body);
  write_allocation(json, allocation);
  return body;
}

void write_release_report(JsonWriter& json, const ipam::ReleaseReport& report) {
  json.begin_object();
  json.id("id", report.id);
  json.count("released", report.released);
  json.count("remaining", report.remaining);
  json.end_object();
}

void write_reservation(JsonWriter& json, const ipam::Reservation& reservation) {
  json.begin_object();
  json.id("id", reservation.id);
  json.id("network_id", reservation.network_id);
  write_table_fields(json, reservation);
  json.moment("created_at", reservation.created_at);
  if (reservation.updated_at != 0) json.moment("updated_at", reservation.updated_at);
  json.count("revision", reservation.revision.value());
  write_metadata(json, reservation.metadata);
  json.end_object();
}

void write_audit_entry(JsonWriter& json, const ipam::AuditEntry& entry) {
  json.begin_object();
  json.id("id", entry.id);
  json.moment("timestamp", entry.timestamp);
  json.text("action", entry.action);
  json.text("resource", entry.resource);
  json.text("details", entry.details);
  json.text("user", entry.user);
  if (!entry.message.empty()) json.text("message", entry.message);
  json.count("revision", entry.revision.value());
  json.text("previous_hash", base::to_hex(entry.previous_hash));
  json.text("hash", base::to_hex(entry.hash));
  json.end_object();
}

void write_vacated(JsonWriter& json, const ipam::VacatedRange& range) {
  json.begin_object();
  json.address("start", range.first);
  json.address("end", range.last);
  json.text("cause", to_string(range.cause));
  json.text("last_day", ipam::date_text(range.last_day));
  json.end_object();
}

void write_stats(JsonWriter& json, const ipam::NetworkStats& stats,
                 const ipam::StateMachine& current, std::string_view cidr) {
  const ipam::U128 observed = observed_count(current, stats);
  json.begin_object();
  json.id("network_id", stats.network_id);
  if (!cidr.empty()) json.text("cidr", cidr);
  json.count("total_ips", stats.total);
  json.count("allocated_ips", stats.allocated);
  json.count("available_ips", stats.available);
  json.count("reserved_ips", stats.reserved);
  json.count("quarantined_ips", stats.quarantined);
  if (stats.vacated > 0) json.count("vacated_ips", stats.vacated);
  json.count("delegated_ips", stats.delegated);
  if (observed > 0) json.count("observed_ips", observed);
  json.key("utilization_percent");
  json.raw(utilization_percent(stats.allocated_within, stats.total_within));
  json.key("used_percent");
  json.raw(utilization_percent(stats.used(), stats.total));
  if (stats.threshold_percent > 0) {
    json.count("threshold_percent", stats.threshold_percent);
    json.boolean("threshold_reached", stats.threshold_reached);
  }
  write_address_or_null(json, "first_available", stats.first_available);
  write_address_or_null(json, "last_allocated", stats.last_allocated);
  write_capacity(json, capacity_of(current, stats.network_id));
  json.end_object();
}

void write_cluster_status(JsonWriter& json, const NodeStatus& status) {
  json.begin_object();
  json.count("node_id", status.node_id);
  json.count("cluster_id", status.cluster_id);
  json.text("role", status.role);
  json.text("raft_state", status.raft_state);
  json.boolean("has_leader", status.leader_id != 0);
  json.count("leader_id", status.leader_id);
  json.count("term", status.term);
  json.count("commit_index", status.commit_index);
  json.count("applied_index", status.applied_index);
  json.text("digest", digest_text(status.digest));
  json.count("last_log_index", status.last_log_index);
  json.count("snapshot_index", status.snapshot_index);
  json.count("command_version", status.command_version);
  json.key("members");
  json.begin_array();
  for (const MemberStatus& member : status.members)
    write_member(json, member, status.role == "leader");
  json.end_array();
  json.key("warnings");
  json.begin_array();
  for (const std::string& warning : status.warnings) json.text(warning);
  json.end_array();
  if (!status.not_ready_reason.empty()) json.text("not_ready_reason", status.not_ready_reason);
  if (status.data_age_seconds) json.count("data_age_seconds", *status.data_age_seconds);
  if (status.view) write_cluster_view(json, *status.view);
  json.end_object();
}

std::string utilization_percent(ipam::U128 allocated, ipam::U128 total) {
  // Scaled down so that times 1000 fits; the bits lost are far below a tenth of a percent.
  while (total >> 100) {
    total >>= 1;
    allocated >>= 1;
  }
  if (total == 0) return "0";
  const auto tenths = static_cast<std::uint64_t>((allocated * 1000 + total / 2) / total);
  if (tenths % 10 == 0) return fmt::format("{}", tenths / 10);
  return fmt::format("{}.{}", tenths / 10, tenths % 10);
}

std::string duration_text(std::int64_t seconds) {
  const std::int64_t hours = seconds / 3600;
  const std::int64_t minutes = seconds / 60 % 60;
  if (hours > 0) return fmt::format("{}h{}m{}s", hours, minutes, seconds % 60);
  if (minutes > 0) return fmt::format("{}m{}s", minutes, seconds % 60);
  return fmt::format("{}s", seconds);
}

http::Response json_response(int status, std::string body) {
  http::Response response{status, "application/json", {}, std::move(body), nullptr};
  response.headers.reserve(json_headers_usual);
  return response;
}

http::Response created(std::string_view location, std::string body) {
  http::Response response = json_response(201, std::move(body));
  response.add_header("Location", location);
  return response;
}

http::Response no_content() {
  http::Response response;
  response.status = 204;
  return response;
}

std::string entity_tag(ipam::Revision revision) {
  std::array<char, 22> tag{'"'};  // A revision has at most 20 digits.
  char* end = std::to_chars(&tag[1], &tag.back(), revision.value()).ptr;
  *end++ = '"';
  return {tag.data(), end};
}

std::string digest_text(std::uint64_t digest) { return fmt::format("{:016x}", digest); }

http::Response with_entity_tag(http::Response response, ipam::Revision revision) {
  response.headers.push_back({"ETag", entity_tag(revision)});
  return response;
}

http::Response health_response(const NodeStatus& status) {
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  if (status.not_ready_reason.empty()) {
    json.text("status", "healthy");
    write_service(json, status);
    write_warning(json, status);
    json.end_object();
    return json_response(200, std::move(body));
  }
  http::Response response = problem(Problem::not_ready, status.not_ready_reason);
  const ProblemRow& row = row_of(Problem::not_ready);
  json.text("type", type_of(row));
  json.text("title", row.title);
  json.text("status", "unhealthy");
  json.text("detail", status.not_ready_reason);
  json.text("error", status.not_ready_reason);
  json.count("code", static_cast<unsigned>(row.status));
  json.text("reason", row.reason);
  write_service(json, status);
  write_warning(json, status);
  json.end_object();
  response.body = std::move(body);
  return response;
}

}  // namespace api
