// Tests the reads of former hosts and of earlier revisions on a real state.db. Their responses must
// equal those of a plain scan, and their work must not grow with the history.
#include <sqlite3.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host_writes.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "sqlite/posix_file_system.hpp"
#include "state/database/database.hpp"
#include "tests/unit/temporary_directory.hpp"

using namespace api_test;

namespace {

struct HostsOnDisk : CountingWorld {
  TemporaryDirectory directory;
  sqlite::PosixFileSystem files;
  std::unique_ptr<::state::Database> database;

  // The file begins in the last format without the indexes.
  HostsOnDisk() {
    version = rules = 12;  // Later commands need tables that these formats lack.
    reopen(::state::format_with_past_hosts - 1);
    on_stored = [this](ipam::Revision at, const std::vector<ipam::Change>& changes) {
      ::state::Position position{at.value(), 1, {}};
      position.command_version = version;
      database->append(state.counters(), position, changes);
    };
  }

  void reopen(int format = ::state::format_with_ends) {
    if (database) database->commit();
    database.reset();
    const auto migrations =
        ::state::known_migrations().first(static_cast<std::size_t>(format - ::state::format_first));
    database = *::state::Database::open(files, directory.path() / "state.db", sqlite::Check::now,
                                        migrations);
    database->migrate(version);
  }

  std::string text_of(const std::string& target) {
    must(get(target));
    return header_of(last, "X-Total-Count") + header_of(last, "Link") +
           (last.stream ? streamed(last) : last.body);
  }
  std::string from_disk(const std::string& target) {
    stored_history = [this](const ipam::HistoryQuery& query) { return database->query(query); };
    std::string text = text_of(target);
    stored_history = nullptr;
    return text;
  }
  // Answers from every row of the file, without the indexes.
  std::string from_scan(const std::string& target) {
    std::optional<std::vector<ipam::Allocation>> all;
    stored_history = [&](const ipam::HistoryQuery& query) -> ipam::HistoryAnswer {
      if (std::holds_alternative<ipam::HostCountsQuery>(query)) return ipam::HostCountsAt();
      const auto* const hosts = std::get_if<ipam::HostsQuery>(&query);
      if (hosts == nullptr) return database->query(query);
      if (!all) all = scan(hosts->at);
      return ipam::PieceAt<ipam::Allocation>{*all, hosts->is_descending ? hosts->from : hosts->to};
    };
    std::string text = text_of(target);
    stored_history = nullptr;
    return text;
  }
  std::vector<ipam::Allocation> scan(ipam::Revision at) const {
    std::vector<ipam::Allocation> all;
    for (ipam::AtQuery<ipam::Allocation> query{.at = at}; query.from != query.to;) {
      const auto piece = std::get<ipam::PieceAt<ipam::Allocation>>(database->query(query));
      all.append_range(piece.objects);
      query.from = piece.next;
    }
    return all;
  }

  // Returns about how many instructions SQLite runs for a read.
  std::size_t work_of(const std::string& target) {
    std::size_t work = 0;
    const auto count = [](void* sum) {
      ++*static_cast<std::size_t*>(sum);
      return 0;
    };
    database->commit();  // Otherwise the read would insert the index rows of earlier writes.
    sqlite3_progress_handler(database->connection().handle(), 1, count, &work);
    from_disk(target);
    sqlite3_progress_handler(database->connection().handle(), 0, nullptr, nullptr);
    return work;
  }

  // Replaces the hosts of the pool net-1.
  void churn(int hosts) {
    must(post("networks/net-1/release"));
    must(post("allocations", fmt::format(R"({{"network_id":"net-1","count":{},"contiguous":false,)"
                                         R"("metadata":{{"tenant":"pool"}}}})",
                                         hosts)));
  }
};

// Spellings of one value that share a term in state.db.
struct Spellings {
  std::string key;
  std::vector<std::string> values;

  bool is_metadata() const { return key != "hostname" && key != "owner"; }
  std::string field(const std::string& value) const {
    const std::string member = fmt::format(R"("{}":"{}")", key, value);
    return is_metadata() ? fmt::format(R"("metadata":{{{}}})", member) : member;
  }
  std::vector<std::string> filters(std::string value) const {
    if (value.ends_with("..")) value.pop_back();  // A write removes one trailing dot.
    std::vector<std::string> all;
    if (is_metadata()) {
      all.push_back(fmt::format("metadata.{}={}", key, value));
      all.push_back(fmt::format("filter=metadata.{}%3D{}", key, value));
      all.push_back(fmt::format("metadata.{0}={1}&metadata.{0}=9", key, value));
    }
    if (key == "mac" && !ipam::parse_mac(value)) return all;
    all.push_back(fmt::format("{}={}", key, value));
    all.push_back(fmt::format("filter={}%3D{}", key, value));
    return all;
  }
};

std::vector<Spellings> host_spellings() {
  return {{"hostname", {"web", "WEB", "web.", "Web.."}},
          {"owner", {"ops", "Ops"}},
          {"tenant", {"acme", "Acme"}},
          {"site", {"Köln", "KÖLN"}},
          {"role", {"vip", "VIP"}},
          {"vlan_group", {"core", "Core"}},
          {"vlan", {"7", "07", "007"}},
          {"vlan", {"5000", "05000"}},
          {"vlan", {"dmz", "DMZ", "0dmz"}},
          {"vlan", {"0", "00"}},
          {"mac", {"02:00:00:00:00:0a", "02-00-00-00-00-0A", "0200.0000.000a", "2:0:0:0:0:a"}},
          {"mac", {"unknown", "Unknown"}}};
}

// Gives a host one spelling and then another, and looks for it at the revision in between.
void check_respelled_host(HostsOnDisk& world, const Spellings& spellings, const std::string& before,
                          const std::string& after) {
  const std::string id = fmt::format("alloc-{}", world.state.counters().next_allocation);
  world.must(
      post("allocations", fmt::format(R"({{"network_id":"net-1",{}}})", spellings.field(before))));
  const std::uint64_t at = world.revision().value();
  world.must(patch("allocations/" + id, fmt::format("{{{}}}", spellings.field(after))));
  for (const std::string& filter : spellings.filters(before)) {
    const std::string target = fmt::format("allocations?{}&at={}", filter, at);
    CAPTURE(target);
    CAPTURE(after);
    const std::string found = world.from_disk(target);
    CHECK(found.find(fmt::format(R"("{}")", id)) != std::string::npos);
    CHECK(found == world.from_scan(target));
  }
}

// Compares the first pages of a random list.
void compare_host_list(HostsOnDisk& world, base::Random& random, std::uint64_t at) {
  std::string target = "allocations?" + random_host_filter(random);
  if (random.chance(15))
    target = fmt::format("allocations?network_id=net-{}",
                         1 + random.below(world.state.counters().next_network));
  const std::uint64_t mode = random.below(4);
  if (mode < 2) target += "&all=true";
  if (mode > 0) target += fmt::format("&at={}", at);
  target += fmt::format("&count=true&limit={}", 1 + random.below(12));
  if (random.chance(50)) target += "&sort=-id";
  for (int page = 0; page < 2; ++page) {
    CAPTURE(target);
    REQUIRE(world.from_disk(target) == world.from_scan(target));
    const std::string link = header_of(world.last, "Link");
    if (link.empty()) break;
    target = link.substr(1, link.find('>') - 1);
  }
}

// What memory said while a revision was the current one.
struct RecordedHosts {
  std::string export_target;
  std::string file;
  decltype(ipam::HostCountsAt::counts) counts = {};
};

RecordedHosts record_hosts(HostsOnDisk& world, base::Random& random) {
  const std::string target = "export?format=csv&" + random_host_filter(random);
  RecordedHosts recorded{target, world.text_of(target)};
  world.state.for_each_network([&](const ipam::Network& one) {
    if (const std::size_t count = world.state.allocation_count_in(one.id))
      recorded.counts.emplace_back(one.id, count);
  });
  return recorded;
}

}  // namespace

TEST_CASE("narrowed reads of past hosts equal a plain scan, before and after the migration") {
  const auto run = [](std::uint64_t seed) {
    base::Random random(seed);
    HostsOnDisk world;
    world.must(post("vrfs", R"({"name":"blue"})"));
    world.must(post("networks", R"({"cidr":"172.16.0.0/20"})"));
    std::map<std::uint64_t, RecordedHosts> records;
    std::set<std::size_t> kinds;
    for (int round = 1; round <= 600 || kinds.size() < kinds_of_host_writes; ++round) {
      REQUIRE_MESSAGE(round < 3000, "a kind of write never succeeds");
      if (const auto kind = write_for_hosts(world, random)) kinds.insert(*kind);
      if (round % 60 == 0) world.churn(400);
      if (round % 40 == 0) {
        const Spellings spellings = one_of(random, host_spellings());
        const std::string before = one_of(random, spellings.values);
        check_respelled_host(world, spellings, before, one_of(random, spellings.values));
      }
      if (round >= 250 && round % 125 == 0) world.reopen();
      // This often stops halfway, as the server does between two steps.
      if (round % 110 == 0) {
        world.database->forget_history(world.now - 190'000, 1 + random.below(1000));
        const auto known = world.database->query(ipam::RevisionQuery{world.revision()});
        records.erase(records.begin(),
                      records.lower_bound(std::get<ipam::KnownRevision>(known).oldest.value()));
      }
      if (round % 6 != 0) continue;
      records[world.revision().value()] = record_hosts(world, random);
      const auto& [at, then] =
          *std::next(records.begin(), static_cast<long>(random.below(records.size())));
      compare_host_list(world, random, at);
      const std::string target = fmt::format("{}&at={}", then.export_target, at);
      CAPTURE(target);
      REQUIRE(world.from_disk(target) == then.file);
      const auto counted = world.database->query(ipam::HostCountsQuery{ipam::Revision(at)});
      if (round >= 250) REQUIRE(std::get<ipam::HostCountsAt>(counted).counts == then.counts);
    }
    world.database->forget_history(world.now + 1, 1'000'000);
    CHECK(world.database->connection().integer("SELECT count(*) FROM former_terms") == 0);
    CHECK(world.database->connection().integer("SELECT count(*) FROM host_counts") == 1);
  };
  for_each_seed(1, run, costs_program);
}

TEST_CASE("a corrected spelling does not hide a host from an earlier revision") {
  HostsOnDisk world;
  world.reopen();
  world.must(post("networks", R"({"cidr":"172.16.0.0/20"})"));
  for (const Spellings& spellings : host_spellings())
    for (const std::string& before : spellings.values)
      for (const std::string& after : spellings.values)
        if (before != after) check_respelled_host(world, spellings, before, after);
}

TEST_CASE("the work for a few past hosts does not grow with the history of other networks") {
  HostsOnDisk world;
  world.reopen();
  world.must(post("networks", R"({"cidr":"172.16.0.0/20"})"));
  world.must(post("networks", R"({"cidr":"10.0.0.0/24","metadata":{"site":"Oslo"}})"));
  world.must(post("allocations", R"({"network_id":"net-2","hostname":"mail","owner":"ops",)"
                                 R"("mac":"02:00:00:00:00:07"})"));
  std::map<std::string, std::size_t> first_work;
  for (const int rounds : {2, 12}) {
    for (int round = 0; round < rounds; ++round) world.churn(1000);
    const std::string at = fmt::format("&at={}", world.revision().value());
    world.churn(1000);
    for (const std::string target :
         {"allocations?hostname=mail&all=true&sort=-id", "allocations?hostname=absent",
          "allocations?mac=02:00:00:00:00:07&all=true", "allocations?owner=ops&all=true",
          "allocations?within=10.0.0.0/24&all=true", "allocations?site=Oslo&count=true",
          "allocations?sort=-id&limit=1", "export?site=Oslo",
          "allocations?filter=site%3Doslo&all=true", "allocations?q=mail"}) {
      CAPTURE(target);
      const std::size_t work = world.work_of(target + at);
      CHECK(work < 2 * first_work.emplace(target, work).first->second);
    }
    // A count reads at most the changes since the last stored one.
    const std::string page = "allocations?vrf=default&limit=1&sort=-id" + at;
    CHECK(world.work_of(page + "&count=true") < world.work_of(page) + 100'000);
  }
  // This list needs more than one piece of consecutive rows.
  for (const std::string order : {"id", "-id"}) {
    const std::string target = "allocations?all=true&count=true&limit=1&sort=" + order;
    CHECK(world.from_disk(target).starts_with("16001<"));
    const std::string active = "allocations?at=31&sort=" + order;
    const std::string expected = world.from_scan(active);
    CHECK(world.from_disk(active) == expected);
    CHECK(world.from_disk(active + "&vrf=default") == expected);
  }
}

TEST_CASE("a damaged column does not hide a host from an earlier revision") {
  for (const std::string damage : {"status=2 WHERE id=3", "revision=99 WHERE id=5"}) {
    HostsOnDisk world;
    world.must(post("networks", R"({"cidr":"172.16.0.0/20"})"));
    world.churn(5);
    world.reopen();
    world.database->connection().execute("UPDATE allocations SET " + damage);
    CHECK_THROWS_AS(world.database->query(ipam::HostsQuery{.at = world.revision()}), state::Damage);
  }
}

TEST_CASE("one subnet in id order skips the hosts of other networks") {
  CountingWorld world;
  world.must(post("networks", R"({"cidr":"172.16.0.0/16"})"));
  world.must(post("networks", R"({"cidr":"10.0.0.0/24"})"));
  for (int round = 0; round < 10; ++round) {
    world.must(post("allocations", R"({"network_id":"net-1","count":1000,"contiguous":false})"));
    if (round == 5) world.must(post("allocations", R"({"network_id":"net-2"})"));
  }
  for (const std::string order : {"id", "-id"}) {
    CHECK(world.turns_of(get("allocations?network_id=net-2&sort=" + order)) <= 3);
    CHECK(parsed(world.last).as_array().size() == 1);
  }
}
