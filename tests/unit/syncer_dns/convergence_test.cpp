// Runs two DNS sync processes under random changes, crashes, lost and late messages, manually added
// records and restored zones. The hosts of two networks and their aliases compete for a few names.
// The test checks safety after every update. At the end, it checks that the zones match the address
// plan.
#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "../rounds.hpp"
#include "model.hpp"
#include "tests/unit/seed.hpp"

using namespace dns_model;

namespace {

// The limit is lower than the default, so that even a small plan needs several update messages.
constexpr std::size_t simulated_rrsets_max = 200;

bool is_in_lab(const std::string& ip) {
  return ipam::parse_prefix("10.0.128.0/17")->contains(*ipam::parse_address(ip));
}

class Simulation {
 public:
  explicit Simulation(std::uint64_t seed) : random_(seed), is_large_(seed % 10 == 0) {
    for (Actor& actor : actors_) restart(actor);
  }

  void run() {
    for (int step = 0; step < (is_large_ ? 250 : 600); ++step) {
      now_.steady_ms += static_cast<std::int64_t>(random_.below(400));
      // The wall clock may jump backward.
      now_.wall_ms = 1'000'000 + static_cast<std::int64_t>(random_.below(1000));
      Actor& actor = actors_.at(random_.below(2));
      const std::uint64_t dice = random_.below(100);
      if (dice < 10) change_plan();
      else if (dice < 12) add_foreign();
      else if (dice < 14) restart(actor);
      else if (dice < 15) restore_zone();
      else if (dice < 16) actor.process->sync.lose_stream("lost", now_);
      else if (dice < 17) damage_zone();
      else if (dice < 35) actor.process->read_events(random_.between(1, 4));
      else advance(actor);
      if (std::exchange(has_repeated_bookmark_, false)) forget_undone_updates();
      ipam_.is_down = random_.chance(3);
    }
    finish();
  }

  // The number of updates that postponed some deletions.
  std::size_t split_deletions = 0;
  std::size_t lost_races = 0;
  // The number of updates that gave an alias another target.
  std::size_t moved_aliases = 0;

 private:
  struct Exchange {
    Task task;
    std::optional<Response> response = {};
  };
  struct Actor {
    std::unique_ptr<Process> process;
    std::vector<Exchange> exchanges;
  };
  struct Backup {
    Lines lines;
    Lines foreign;
  };

  const std::string& any_zone() { return random_.chance(50) ? forward_zone : reverse_zone; }
  std::uint64_t any_host() {
    return random_.below(is_large_ ? 600 : 20) + (random_.chance(15) ? lab : 0);
  }
  std::string any_name() { return fmt::format("h{}", random_.below(is_large_ ? 5000 : 16)); }

  // Crashes and restarts a process. Its requests in flight are kept, because they can still reach
  // the server later.
  void restart(Actor& actor) {
    for (const Exchange& exchange : actor.exchanges)
      if (!exchange.response) strays_.push_back(exchange.task.request);
    actor.exchanges.clear();
    actor.process = std::make_unique<Process>(
        ipam_, Options{.zones = {forward_zone, reverse_zone},
                       .interval_ms = 40'000,
                       .deletions_percent_max = 100,
                       .message_rrsets_max = simulated_rrsets_max});
  }

  // The invariants need unique bookmarks, but a restore lets two updates write the same one (see
  // src/syncer/dns/README.md). Nothing that builds on the first of them may arrive afterward.
  void forget_undone_updates() {
    for (Actor& actor : actors_) restart(actor);
    strays_.clear();
  }

  void change_plan() {
    Ipam::Hosts changes;
    for (auto count = random_.between(1, is_large_ ? 600 : 3); count > 0; --count) {
      Machine& machine = changes[any_host()] = random_.chance(30) ? "" : any_name();
      if (random_.chance(30)) machine.alias = any_name();
    }
    ipam_.write(changes);
  }

  // Adds a record that ipam does not own. The address plan never contains its value, so ipam can
  // never adopt the record.
  void add_foreign() {
    const std::string& zone = any_zone();
    Line line{pointer_of(any_host()), Type::ptr, "manual.other.test"};
    if (zone == forward_zone) {
      const std::string name = any_name() + "." + zone;
      if (!server_.values(zone, name, Type::cname).empty()) return;
      line = {name, Type::a, "198.51.100.1"};
      if (server_.values(zone, name, Type::a).empty() && random_.chance(30))
        line = {name, Type::cname, "other.test"};
    }
    server_.zones[zone].insert(line);
    foreign_[zone].insert(line);
  }

  void damage_zone() {
    const std::string& zone = any_zone();
    const Lines implied = ipam_.implied(zone);
    if (!implied.empty()) server_.zones[zone].erase(*implied.begin());
  }

  void restore_zone() {
    const std::string& zone = any_zone();
    if (backups_.contains(zone) && random_.chance(60)) {
      server_.zones[zone] = backups_[zone].lines;
      foreign_[zone] = backups_[zone].foreign;
    } else {
      backups_[zone] = {server_.zones[zone], foreign_[zone]};
    }
  }

  // Sends a request, lets the server process one, or delivers a response.
  void advance(Actor& actor) {
    if (!strays_.empty() && random_.chance(20)) {
      serve(strays_.back());
      strays_.pop_back();
      if (has_repeated_bookmark_) return;
    }
    if (auto task = actor.process->sync.next(now_)) actor.exchanges.push_back({*std::move(task)});
    if (actor.exchanges.empty()) return;
    if (random_.chance(50)) actor.process->sync.work_ahead(actor.exchanges.back().task.zone);
    const auto exchange = actor.exchanges.begin() +
                          static_cast<std::ptrdiff_t>(random_.below(actor.exchanges.size()));
    if (!exchange->response) exchange->response = serve(exchange->task.request);
    if (random_.chance(40)) return;
    if (random_.chance(3)) exchange->response = Response{Response::Kind::failed, "timed out"};
    actor.process->sync.take(exchange->task.zone, *exchange->response, now_);
    actor.exchanges.erase(exchange);
  }

  Response serve(const Request& request) {
    const auto before = server_.bookmark(request.zone);
    Response response = server_.serve(request);
    lost_races += response.kind == Response::Kind::prerequisite_failed ? 1 : 0;
    if (request.kind != Request::Kind::update || response.kind != Response::Kind::ok)
      return response;
    const auto after = server_.bookmark(request.zone);
    REQUIRE(after);
    has_repeated_bookmark_ = !bookmarks_.emplace(request.zone, to_rdata(*after)).second;
    REQUIRE(request.changes.size() <= simulated_rrsets_max + 1);
    if (before) {
      REQUIRE(after->revision >= before->revision);
      REQUIRE(after->time_ms > before->time_ms);
      if (after->revision == before->revision && !request.changes.front().deletions.empty() &&
          request.changes.size() > 1)
        ++split_deletions;
    }
    // Check that every record is either foreign or owned by ipam. A crash at this moment then
    // leaves no orphaned record.
    Lines allowed = ipam_.implied(request.zone, after->revision);
    const Lines& foreign = foreign_[request.zone];
    allowed.insert(foreign.begin(), foreign.end());
    const Lines present = server_.records(request.zone);
    REQUIRE(std::ranges::includes(allowed, present));
    REQUIRE(std::ranges::includes(present, foreign));
    for (const RRsetChange& change : request.changes) {
      if (change.additions.empty()) continue;
      REQUIRE_FALSE(is_blocked(request.zone, change.name));
      REQUIRE(is_consistent(request.zone, change.name));
      if (change.type != Type::cname) continue;
      REQUIRE(change.is_name_unused == change.before.empty());
      moved_aliases += change.before.size();
    }
    return response;
  }

  // Returns true if the name has either one CNAME record or only addresses of a single network.
  bool is_consistent(const std::string& zone, const std::string& name) const {
    std::set<bool> networks;
    for (const std::string& ip : server_.values(zone, name, Type::a))
      networks.insert(is_in_lab(ip));
    return networks.size() + server_.values(zone, name, Type::cname).size() <= 1;
  }

  // Returns true if another record has priority for this record's name. Only then may a planned
  // record be missing.
  bool is_displaced(const std::string& zone, const Line& line) {
    const auto& [name, type, value] = line;
    if (is_blocked(zone, name) || !server_.values(zone, name, Type::cname).empty()) return true;
    const std::vector<std::string> addresses = server_.values(zone, name, Type::a);
    return !addresses.empty() &&
           (type == Type::cname || is_in_lab(addresses.front()) != is_in_lab(value));
  }

  // Returns true for an alias unless the address of one of its hosts is published.
  bool lacks_host(const Line& line, const Lines& present) const {
    return std::get<1>(line) == Type::cname &&
           std::ranges::none_of(ipam_.history.back(), [&](const auto& entry) {
             const Machine& machine = entry.second;
             return alias_line(machine.alias, machine.name) == line &&
                    present.contains(address_line(machine.name, entry.first));
           });
  }

  bool is_blocked(const std::string& zone, const std::string& name) {
    const auto found = foreign_[zone].lower_bound({name, Type::a, ""});
    return found != foreign_[zone].end() && std::get<0>(*found) == name;
  }

  // Lets one process finish the run. The process is not restarted, so it must recover from its
  // current state.
  void finish() {
    ipam_.is_down = false;
    Actor& actor = actors_.front();
    for (const Exchange& exchange : actor.exchanges)
      actor.process->sync.take(exchange.task.zone, {Response::Kind::failed, "timed out"}, now_);
    actor.process->settle(server_, now_, 120'000);
    for (const std::string& zone : {forward_zone, reverse_zone}) {
      const Lines present = server_.records(zone);
      Lines expected = foreign_[zone];
      for (const Line& line : ipam_.implied(zone))
        if (!lacks_host(line, present) && (present.contains(line) || !is_displaced(zone, line)))
          expected.insert(line);
      REQUIRE(present == expected);
    }
    for (const ZoneStatus& status : actor.process->sync.statuses()) {
      REQUIRE(status.is_in_sync);
      REQUIRE(status.records + status.conflicts == ipam_.implied(status.zone).size());
    }
    for (const std::string& error : actor.process->errors)
      REQUIRE_MESSAGE(error.find("--reset") == std::string::npos, error);
  }

  base::Random random_;
  const bool is_large_;
  Now now_;
  Ipam ipam_;
  Server server_;
  std::array<Actor, 2> actors_;
  std::vector<Request> strays_;
  std::map<std::string, Lines> foreign_;
  std::map<std::string, Backup> backups_;
  std::set<std::pair<std::string, std::string>> bookmarks_;  // all that were written, by zone
  bool has_repeated_bookmark_ = false;
};

}  // namespace

TEST_CASE("zones converge to the plan under faults, and no foreign record changes") {
  const std::uint64_t first = unit::first_seed();
  const std::uint64_t count = unit::seed_count(unit::rounds(200));
  std::size_t split_deletions = 0;
  std::size_t lost_races = 0;
  std::size_t moved_aliases = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    INFO("replay: IPAM_TEST_SEED=", seed,
         " IPAM_TEST_SEEDS=1 build/tests/unit/syncer_dns/test_syncer_dns");
    Simulation simulation(seed);
    simulation.run();
    split_deletions += simulation.split_deletions;
    lost_races += simulation.lost_races;
    moved_aliases += simulation.moved_aliases;
  }
  if (count < 20) return;
  CHECK(split_deletions > 0);
  CHECK(lost_races > 0);
  CHECK(moved_aliases > 0);
}
