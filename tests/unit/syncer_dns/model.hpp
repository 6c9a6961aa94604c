// Models of ipam and of a DNS server, and a process that connects the real decision logic to them.
// The models derive the expected records without using the code under test.
#pragma once

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "syncer/dns/synchronizer.hpp"

namespace dns_model {

using namespace syncer::dns;

inline const std::string forward_zone = "example.test";
inline const std::string reverse_zone = "10.in-addr.arpa";

using Line = std::tuple<std::string, Type, std::string>;
using Lines = std::set<Line>;

inline std::string ip_of(std::uint64_t host) {
  return fmt::format("10.0.{}.{}", host / 256, host % 256);
}
inline std::string pointer_of(std::uint64_t host) {
  return fmt::format("{}.{}.0.10.in-addr.arpa", host % 256, host / 256);
}
inline Line address_line(const std::string& name, std::uint64_t host) {
  return {name + "." + forward_zone, Type::a, ip_of(host)};
}

// Has one network. A host is identified by the last two bytes of its address.
struct Ipam : PlanSource {
  using Hosts = std::map<std::uint64_t, std::string>;
  std::vector<Hosts> history = {{}};  // The index is the revision.
  std::vector<Event> events = {{}};
  std::uint64_t oldest = 0;
  bool is_down = false;
  bool has_leases = false;

  Allocation allocation(std::uint64_t host, const std::string& name) const {
    return {host + 1, 1, *ipam::parse_address(ip_of(host)), name, has_leases};
  }

  // An empty name releases the host.
  void write(const Hosts& changes) {
    Hosts hosts = history.back();
    Event event{history.size()};
    for (const auto& [host, name] : changes) {
      hosts[host] = name;
      if (name.empty()) hosts.erase(host);
      event.allocations.push_back(allocation(host, name));
    }
    history.push_back(hosts);
    events.push_back(event);
  }

  Lines implied(const std::string& zone, std::uint64_t revision) const {
    Lines lines;
    for (const auto& [host, name] : history.at(revision))
      lines.insert(zone == forward_zone
                       ? address_line(name, host)
                       : Line{pointer_of(host), Type::ptr, name + "." + forward_zone});
    return lines;
  }
  Lines implied(const std::string& zone) const { return implied(zone, history.size() - 1); }

  base::Result<Plan, SourceError> current() override { return at(1, history.size() - 1); }
  base::Result<Plan, SourceError> at(std::uint64_t vrf, std::uint64_t revision) override {
    if (const auto probed = probe(revision); !probed) return base::fail(probed.error());
    Plan plan(vrf, forward_zone, revision, 1);
    plan.load(Network{1, vrf, *ipam::parse_prefix("10.0.0.0/16")});
    for (const auto& [host, name] : history.at(revision)) plan.load(allocation(host, name));
    return plan;
  }
  base::Result<std::uint64_t, SourceError> probe(std::optional<std::uint64_t> revision) override {
    if (is_down) return base::fail(SourceError{SourceError::Kind::not_reachable, "down"});
    if (revision && *revision < oldest)
      return base::fail(SourceError{SourceError::Kind::no_such_revision, "compacted"});
    return revision.value_or(history.size() - 1);
  }
};

// Applies updates as RFC 2136 describes.
struct Server {
  std::map<std::string, Lines> zones = {{forward_zone, {}}, {reverse_zone, {}}};
  std::function<bool(const RRsetChange&)> rejects = [](const RRsetChange&) { return false; };
  bool serves_bookmark = true;
  std::vector<Request> accepted;
  std::size_t updates = 0;

  std::vector<std::string> values(const std::string& zone, const std::string& name,
                                  Type type) const {
    std::vector<std::string> found;
    const Lines& lines = zones.at(zone);
    for (auto line = lines.lower_bound({name, type, ""});
         line != lines.end() && std::get<0>(*line) == name && std::get<1>(*line) == type; ++line)
      found.push_back(std::get<2>(*line));
    return found;
  }

  bool is_used(const std::string& zone, const std::string& name) const {
    const auto first = zones.at(zone).lower_bound({name, Type::a, ""});
    return first != zones.at(zone).end() && std::get<0>(*first) == name;
  }

  std::optional<Bookmark> bookmark(const std::string& zone) const {
    const auto found = values(zone, "_ipam-vrf-1." + zone, Type::txt);
    return found.size() == 1 ? parse_bookmark(found.front()) : std::nullopt;
  }

  Lines records(const std::string& zone) const {
    Lines lines = zones.at(zone);
    std::erase_if(lines, [](const Line& line) { return std::get<1>(line) == Type::txt; });
    return lines;
  }

  Response serve(const Request& request) {
    if (request.kind == Request::Kind::update) return update(request);
    Response response;
    for (const auto& [name, type, value] : zones.at(request.zone))
      if (request.kind == Request::Kind::transfer || (name == request.name && serves_bookmark))
        response.records.push_back({name, type, value, 3600});
    return response;
  }

  Response update(const Request& request) {
    ++updates;
    for (const RRsetChange& change : request.changes) {
      if (values(request.zone, change.name, change.type) != change.before ||
          (change.before.empty() && !values(request.zone, change.name, Type::cname).empty()))
        return {Response::Kind::prerequisite_failed, "NXRRSET"};
      if (change.is_name_unused && is_used(request.zone, change.name))
        return {Response::Kind::prerequisite_failed, "YXDOMAIN"};
      if (rejects(change)) return {Response::Kind::rejected, "REFUSED"};
    }
    Lines& lines = zones.at(request.zone);
    for (const RRsetChange& change : request.changes) {
      for (const std::string& value : change.deletions)
        lines.erase({change.name, change.type, value});
      for (const std::string& value : change.additions)
        lines.emplace(change.name, change.type, value);
    }
    accepted.push_back(request);
    return {};
  }
};

struct Process {
  Process(Ipam& source, Options options)
      : ipam(source),
        sync(std::move(options), source,
             {[this](const std::string&, const Row& row) { rows.push_back(row); },
              [this](const std::string& message) { errors.push_back(message); }},
             1) {}

  void read_events(std::size_t count) {
    if (const auto start = sync.take_stream_start()) position = *start;
    for (; count > 0 && position + 1 < ipam.events.size(); --count)
      sync.apply(ipam.events[++position]);
  }

  // Runs without faults until nothing is due within `horizon_ms`.
  void settle(Server& server, Now& now, std::int64_t horizon_ms = 31'000) {
    for (const std::int64_t end_ms = now.steady_ms + horizon_ms; !sync.is_finished();) {
      read_events(SIZE_MAX);
      if (sync.due_ms() > end_ms) return;
      now.steady_ms = std::max(now.steady_ms, sync.due_ms());
      const auto task = sync.next(now);
      if (!task) continue;
      sync.work_ahead(task->zone);
      sync.take(task->zone, server.serve(task->request), now);
    }
  }

  Lines reported(std::string_view action) const {
    Lines lines;
    for (const Row& row : rows)
      if (row.action == action) lines.emplace(row.record.name, row.record.type, row.record.value);
    return lines;
  }

  Ipam& ipam;
  std::vector<Row> rows;
  std::vector<std::string> errors;
  Synchronizer sync;
  std::uint64_t position = 0;
};

}  // namespace dns_model
