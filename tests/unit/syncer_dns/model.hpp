// Models of ipam and of a DNS server, and a process that connects the real decision logic to them.
// The models derive the expected records without using the code under test.
#pragma once

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <functional>
#include <map>
#include <memory>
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

inline Line alias_line(const std::string& alias, const std::string& name) {
  return {alias + "." + forward_zone, Type::cname, name + "." + forward_zone};
}

// A host in the address plan. An empty name means that the host was released.
struct Machine {
  Machine(std::string hostname = {}) : name(std::move(hostname)) {}  // NOLINT(*-explicit-*)
  Machine(const char* hostname) : name(hostname) {}                  // NOLINT(*-explicit-*)

  Machine with_alias(std::string text) const { return with(&Machine::alias, std::move(text)); }
  Machine with_sync(std::string text) const { return with(&Machine::sync, std::move(text)); }
  Machine shared() const { return with(&Machine::sharing, std::string("on")); }
  Machine leased() const { return with(&Machine::is_lease, true); }
  template <class Value>
  Machine with(Value Machine::* member, Value value) const {
    Machine copy = *this;
    copy.*member = std::move(value);
    return copy;
  }

  std::string name;
  std::string alias;
  std::string sync;
  std::string sharing;
  bool is_lease = false;
};

// A host's number is the last two bytes of its address. A host with a lower number is older.
// The hosts from this number on are in a second network.
inline constexpr std::uint64_t lab = 0x8000;

struct Ipam : PlanSource {
  using Hosts = std::map<std::uint64_t, Machine>;
  std::vector<Hosts> history = {{}};  // The hosts at each revision, indexed by revision.
  std::vector<Event> events = {{}};
  std::map<std::uint64_t, Allocation> latest_states;
  std::uint64_t oldest = 0;
  bool is_down = false;
  bool has_leases = false;

  Allocation allocation(std::uint64_t host, const Machine& machine) const {
    return {host + 1,     host < lab ? 1U : 2U,           *ipam::parse_address(ip_of(host)),
            machine.name, has_leases || machine.is_lease, {"", machine.sync, machine.sharing},
            machine.alias};
  }

  std::expected<bool, SourceError> is_in_pool(std::uint64_t /*vrf*/,
                                              std::string_view /*ip*/) override {
    return false;  // The model's networks have no pools.
  }

  void write(const Hosts& changes) {
    Hosts hosts = history.back();
    Event event{history.size()};
    for (const auto& [host, machine] : changes) {
      // A released allocation keeps its metadata and its expiry.
      const bool is_released = machine.name.empty();
      if (!is_released) hosts[host] = machine;
      Allocation state = allocation(host, hosts[host]);
      if (is_released) state.hostname.clear();
      if (is_released) hosts.erase(host);
      latest_states[state.id] = state;
      event.allocations.push_back(state);
    }
    history.push_back(hosts);
    events.push_back(event);
  }

  // Returns the records that the address plan implies at that revision, ignoring the metadata key
  // dns.sync.
  Lines implied(const std::string& zone, std::uint64_t revision) const {
    Lines lines;
    for (const auto& [host, machine] : history.at(revision)) {
      if (zone != forward_zone) {
        lines.emplace(pointer_of(host), Type::ptr, machine.name + "." + forward_zone);
        continue;
      }
      lines.insert(address_line(machine.name, host));
      if (!machine.alias.empty()) lines.insert(alias_line(machine.alias, machine.name));
    }
    return lines;
  }
  Lines implied(const std::string& zone) const { return implied(zone, history.size() - 1); }

  std::expected<Plan, SourceError> current() override { return at(1, history.size() - 1); }
  std::expected<Plan, SourceError> at(std::uint64_t vrf, std::uint64_t revision) override {
    if (const auto probed = probe(revision); !probed) return std::unexpected(probed.error());
    Plan plan(vrf, forward_zone, revision, 2);
    plan.load(Network{1, vrf, *ipam::parse_prefix("10.0.0.0/17")});
    plan.load(Network{2, vrf, *ipam::parse_prefix("10.0.128.0/17")});
    for (const auto& [host, machine] : history.at(revision)) plan.load(allocation(host, machine));
    return plan;
  }
  std::expected<std::optional<Allocation>, SourceError> latest(std::uint64_t id) override {
    if (const auto probed = probe({}); !probed) return std::unexpected(probed.error());
    const auto found = latest_states.find(id);
    return found != latest_states.end() ? std::optional(found->second) : std::nullopt;
  }
  std::expected<std::uint64_t, SourceError> probe(std::optional<std::uint64_t> revision) override {
    if (is_down) return std::unexpected(SourceError{SourceError::Kind::not_reachable, "down"});
    if (revision && *revision < oldest)
      return std::unexpected(SourceError{SourceError::Kind::no_such_revision, "compacted"});
    return revision.value_or(history.size() - 1);
  }
};

// A model of a DNS server, which applies updates as RFC 2136 describes.
struct Server {
  std::map<std::string, Lines> zones = {{forward_zone, {}}, {reverse_zone, {}}};
  std::function<bool(const RRsetChange&)> rejects = [](const RRsetChange&) { return false; };
  // The prerequisites of these changes always fail, as they do below a wildcard in Samba.
  std::function<bool(const RRsetChange&)> contradicts = [](const RRsetChange&) { return false; };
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
      if (!values(request.zone, change.name, Type::dhcid).empty())
        return {Response::Kind::prerequisite_failed, "YXRRSET"};
      if ((change.is_name_unused && is_used(request.zone, change.name)) || contradicts(change))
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
              [this](const std::string& message) { errors.push_back(message); },
              [this](const std::string& zone, const Summary& one) { summaries[zone] = one; }},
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
  std::map<std::string, Summary> summaries;
  Synchronizer sync;
  std::uint64_t position = 0;
};

struct Site {
  Ipam ipam;
  Server server;
  Now now{0, 1'000'000};
  Options options{.zones = {forward_zone}, .mode = Mode::once};

  std::unique_ptr<Process> run() {
    auto process = std::make_unique<Process>(ipam, options);
    process->settle(server, now);
    return process;
  }
  void write_many(std::uint64_t count, const std::string& prefix) {
    Ipam::Hosts hosts;
    for (std::uint64_t host = 0; host < count; ++host)
      hosts[host] = prefix.empty() ? "" : prefix + std::to_string(host);
    ipam.write(hosts);
  }
  bool is_equal() const { return server.records(forward_zone) == ipam.implied(forward_zone); }
};

inline bool has_error(const Process& process, std::string_view part) {
  return process.errors.size() == 1 && process.errors.front().contains(part);
}

}  // namespace dns_model
