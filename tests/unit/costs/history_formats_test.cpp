// Writes the same changes to a state.db that stays in format 20 and to one that migrates to small
// partitions. Every read of the history must get the same response from both.
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "host_writes.hpp"
#include "sqlite/posix_file_system.hpp"
#include "state/database/database.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace history_formats_test {

using namespace api_test;

struct TwoFormats : CountingWorld {
  TemporaryDirectory directory;
  sqlite::PosixFileSystem files;
  std::string small_sql{::state::known_migrations()[format_20.size()].sql};
  std::vector<::state::Migration> small_partitions{format_20.begin(), format_20.end()};
  std::unique_ptr<::state::Database> old_file = open("old.db", format_20);
  std::unique_ptr<::state::Database> new_file = open("new.db", format_20);

  static inline const ::state::Migrations format_20 =
      ::state::known_migrations().first(::state::format_with_directory - ::state::format_first);

  TwoFormats() {
    version = rules = 12;  // Later commands need tables that these formats lack.
    small_sql.replace(small_sql.find("65536"), 5, "64");
    small_partitions.push_back({version, small_sql, true});
    on_stored = [this](ipam::Revision at, const std::vector<ipam::Change>& changes) {
      const ::state::Position position{at.value(), 1, {}, version};
      old_file->append(state.counters(), position, changes);
      new_file->append(state.counters(), position, changes);
    };
    read_from(*new_file);
  }

  std::unique_ptr<::state::Database> open(const char* name, ::state::Migrations migrations) {
    return *::state::Database::open(files, directory.path() / name, sqlite::Check::now, migrations);
  }
  // The first call lets the next write migrate the file.
  void restart() {
    new_file->commit();
    new_file.reset();
    new_file = open("new.db", small_partitions);
    REQUIRE(new_file->load()->state_machine.digest() == state.digest());
    read_from(*new_file);
  }
  void read_from(::state::Database& file) {
    stored_history = [&file](const ipam::HistoryQuery& query) { return file.query(query); };
  }

  std::string pages_of(http::Request request, const Credentials& who) {
    std::string text;
    for (int page = 0; page < 4; ++page) {
      last = who.empty() ? perform(request) : as(who, request);
      const std::string link = header_of(last, "Link");
      text += fmt::format("{} {} {}\n", last.status, header_of(last, "X-Total-Count"), link);
      text += last.stream ? streamed(last) : last.body;
      if (link.empty()) break;
      request = get(link.substr(1, link.find('>') - 1));
    }
    return text;
  }
  // Returns whether the response is a success with some content.
  bool compare(const http::Request& request, const Credentials& who) {
    INFO(request.path, "?", request.query, who.empty() ? "" : " with a limited token");
    read_from(*old_file);
    const std::string expected = pages_of(request, who);
    read_from(*new_file);
    REQUIRE(pages_of(request, who) == expected);
    return expected.starts_with("200") && expected.size() > 100;
  }

  // Retention runs in steps of a random size.
  void forget(base::Random& random, ipam::TimeMs time) {
    for (::state::Database* const file : {old_file.get(), new_file.get()}) {
      while (file->forget_history(time, 1 + random.below(40))) {
      }
      while (file->forget_audit(1 + random.below(200))) {
      }
    }
  }
  void cut_audit(ipam::TimeMs time) {
    const ipam::AuditQuery query{.limit = 1, .until = time};
    const auto entry = std::get<std::vector<ipam::AuditEntry>>(new_file->query(query)).at(0);
    apply({.body = ipam::CutAudit{{entry.id, entry.revision, entry.timestamp, entry.hash}}});
  }
  std::int64_t count(std::string_view from) const {
    new_file->commit();
    return new_file->connection().integer(fmt::format("SELECT count(*) FROM {}", from));
  }
};

// Returns one request for each kind of read.
std::vector<http::Request> random_reads(const TwoFormats& world, base::Random& random) {
  const ipam::Counters& counters = world.state.counters();
  const auto recent = [&random](std::uint64_t next) {
    return next - 1 - random.below(std::min<std::uint64_t>(next - 1, random.chance(50) ? 8 : 500));
  };
  const std::uint64_t at = recent(world.revision().value() + 1);
  const std::string host = fmt::format("alloc-{}", recent(counters.next_allocation));
  const std::string network = fmt::format("net-{}", recent(counters.next_network));
  const std::string ip = fmt::format(
      "{}{}", one_of<std::string>(random, {"10.0.0.", "10.0.2.", "172.16.0.", "2001:db8::"}),
      1 + random.below(3));
  const auto cidr =
      one_of<std::string>(random, {"10.0.0.0/8", "10.0.2.0/24", "172.16.0.0/12", "2001:db8::/32"});
  const auto action = one_of<std::string>(
      random, {"ip_released", "ip_expired", "allocation_updated", "network_deleted"});
  const std::string page = fmt::format("limit={}", 1 + random.below(30));
  const std::string list = page + (random.chance(50) ? "&sort=-id" : "") + "&count=true";
  const std::string filter = random_host_filter(random);
  const std::string changes = "history?objects=true&" + page;
  const auto read = [](fmt::string_view target, const auto&... values) {
    return get(fmt::format(fmt::runtime(target), values...));
  };
  return {read("allocations/{}", host),
          read("allocations/{}?at={}", host, at),
          read("allocations?at={}&{}", at, list),
          read("allocations?all=true&{}", list),
          read("allocations?{}&at={}&{}", filter, at, list),
          read("allocations?{}&all=true&{}", filter, list),
          read("allocations?{}&all=true&at={}&{}", filter, at, list),
          read("allocations?network_id={}&at={}&{}", network, at, page),
          read("allocations?network_id={}&all=true&{}", network, list),
          read("allocations?ip={}&all=true&{}", ip, list),
          read("allocations?ip={}&at={}&{}", ip, at, list),
          read("addresses/{}", ip),
          read("addresses/{}?at={}", ip, at),
          read("networks?at={}", at),
          read("export?format=csv&at={}", at),
          read("audit?resource={}", host),
          read("audit?action={}&{}", action, page),
          read("audit?actor=system&action={}&{}", action, page),
          read("{}&group=write", changes),
          read("{}&revision={}", changes, at),
          read("{}&resource={}", changes, random.chance(50) ? host : network),
          read("{}&ip={}", changes, ip),
          read("{}&ip={}&enclosing=true", changes, ip),
          read("{}&within={}", changes, cidr),
          read("{}&within={}&action={}&vrf=default", changes, cidr, action),
          read("{}&vrf=blue", changes),
          read("{}&site=Oslo", changes),
          read("{}&tenant=pool&action={}", changes, action),
          post(fmt::format("revisions/{}/undo", at), R"({"dry_run":true})")};
}

// The lists use this query to catch up with the writes that came between their steps.
std::vector<ipam::Allocation> superseded_hosts(::state::Database& file,
                                               ipam::AtQuery<ipam::Allocation> query) {
  std::vector<ipam::Allocation> all;
  while (query.from != query.to) {
    const auto piece = std::get<ipam::PieceAt<ipam::Allocation>>(file.query(query));
    all.append_range(piece.objects);
    query.from = piece.next;
  }
  return all;
}

void compare_superseded_hosts(TwoFormats& world, base::Random& random) {
  ipam::AtQuery<ipam::Allocation> query{
      .at = ipam::Revision(1 + random.below(world.revision().value())),
      .visits_max = 1 + random.below(50),
      .only_superseded = true};
  if (random.chance(30))
    query.network_id = ipam::NetworkId(1 + random.below(world.state.counters().next_network));
  CAPTURE(query.at.value());
  REQUIRE((superseded_hosts(*world.new_file, query) == superseded_hosts(*world.old_file, query)));
}

// These writes add leases, blocks, many releases at once, renamed labels and wide prefixes.
void write_more(TwoFormats& world, base::Random& random, int round) {
  const auto allocate = [&world](std::string_view fields) {
    world.perform(post("allocations", fmt::format(R"({{"network_id":"net-1",{}}})", fields)));
  };
  if (round % 7 == 0) allocate(R"("hostname":"web","ttl_seconds":20)");
  if (round % 11 == 0) world.expire_leases();
  if (round % 13 == 0) allocate(R"("count":2,"owner":"team-1")");
  if (round % 45 == 0) {
    world.perform(post("networks/net-1/release"));
    allocate(R"("count":120,"contiguous":false,"metadata":{"tenant":"pool"})");
  }
  if (round % 50 == 0)
    world.perform(patch(fmt::format("labels/label-{}", 1 + random.below(5)),
                        fmt::format(R"({{"name":"renamed-{}"}})", round)));
}

TEST_CASE("every read of the history is the same in the old format and across the migration") {
  const auto run = [](std::uint64_t seed) {
    base::Random random(seed);
    TwoFormats world;
    world.must(post("vrfs", R"({"name":"blue"})"));
    world.must(post("networks", R"({"cidr":"172.16.0.0/24"})"));
    world.must(post("allocations", R"({"network_id":"net-1"})"));
    const Credentials limited = world.token("team", "editor", R"("vrfs":["blue"])");
    std::set<std::size_t> kinds_with_content;
    std::size_t kinds = 0;
    for (int round = 1; round <= 1100; ++round) {
      write_for_hosts(world, random);
      write_more(world, random, round);
      if (round >= 250 && round % 125 == 0) world.restart();
      if (round == 850) world.cut_audit(world.now - 700'000);
      if (round % 170 == 0) world.forget(random, world.now - 650'000);
      if (round % 20 != 0) continue;
      const std::vector<http::Request> reads = random_reads(world, random);
      kinds = reads.size();
      for (std::size_t kind = 0; kind < kinds; ++kind) {
        if (world.compare(reads[kind], {})) kinds_with_content.insert(kind);
        if (random.chance(30)) world.compare(reads[kind], limited);
      }
      compare_superseded_hosts(world, random);
    }
    for (std::size_t kind = 0; kind < kinds; ++kind)
      CHECK_MESSAGE(kinds_with_content.contains(kind), "read ", kind, " never found anything");
    CHECK(world.count("allocation_ends") > 1000);
    CHECK(world.count("(SELECT DISTINCT (term + (1 << 31)) >> 32 FROM former_terms)") > 5);
    CHECK(world.count("(SELECT DISTINCT kind / 512 FROM audit_places)") > 20);
    CHECK(world.count("allocations_with_status WHERE status=1") == world.state.allocation_count());
    CHECK(std::get<ipam::Verification>(world.new_file->query(ipam::VerifyQuery{})).problem == "");

    world.forget(random, world.now + 1);
    for (const char* table : {"allocation_ends", "former_terms", "old_allocations"})
      CHECK(world.count(table) == 0);
    CHECK(world.count("allocations") == world.state.allocation_count());
  };
  for_each_seed(1, run, costs_program);
}

TEST_CASE("retention keeps a hostname that the same host lost again later") {
  for (const int edits_between : {0, 100}) {
    TwoFormats world;
    world.must(post("networks", R"({"cidr":"172.16.0.0/24"})"));
    world.restart();
    world.must(post("allocations", R"({"network_id":"net-1","hostname":"web"})"));
    const auto rename = [&world](std::string_view name) {
      world.now += 1000;
      world.must(patch("allocations/alloc-1", fmt::format(R"({{"hostname":"{}"}})", name)));
    };
    rename("db");
    for (int i = 0; i < edits_between; ++i) rename(fmt::format("other-{}", i));
    rename("web");
    const std::uint64_t at = world.revision().value();
    rename("db");
    base::Random random(1);
    world.forget(random, world.now - 1);
    CHECK(world.count("former_terms") == 1);
    CHECK(world.compare(get(fmt::format("allocations?hostname=web&at={}", at)), {}));
  }
}

}  // namespace history_formats_test
