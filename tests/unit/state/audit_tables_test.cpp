// Tests the truncation of the audit log, its index by location, and the verification of a large
// file.
#include <algorithm>

#include "helpers.hpp"
#include "state/copies/backup_file.hpp"
#include "state/database/database.hpp"
#include "state/worker.hpp"

namespace audit_tables_test {

using namespace state_test;
using Entries = std::vector<ipam::AuditEntry>;
using Answer = base::Result<ipam::HistoryAnswer, std::string>;

// A store whose background work runs only when the test lets time pass.
struct Store {
  explicit Store(std::uint64_t seed, sqlite::FileSystem& file_system = files)
      : system(file_system) {
    reopen();
    node.emplace(seed, store->take_loaded());
  }
  void reopen() {
    store.reset();
    store = state::StateStore::open(
                system, directory.path(), loop.post(), [](const std::string& text) { FAIL(text); },
                state::Execution::caller)
                .value();
  }
  void step() {
    now += std::chrono::seconds(1);
    store->perform_due(now);
    loop.run_pending();
  }
  void settle() {
    do step();
    while (store->perform_due(now));
  }
  ipam::HistoryAnswer query(const ipam::HistoryQuery& question) {
    std::optional<Answer> answer;
    store->query(question, [&answer](Answer given) { answer.emplace(std::move(given)); });
    while (!answer) step();
    REQUIRE_MESSAGE(answer->ok(), (answer->ok() ? "" : answer->error()));
    return **answer;
  }
  Entries entries(const ipam::AuditQuery& question = {.limit = 1'000'000}) {
    return std::get<Entries>(query(question));
  }
  ipam::Verification verify() { return std::get<ipam::Verification>(query(ipam::VerifyQuery{})); }
  void write(int count) {
    for (int i = 0; i < count; ++i) node->apply_random(*store);
  }
  ipam::AuditEntry cut_before(ipam::TimeMs time) {
    const ipam::AuditEntry last = entries({.limit = 1, .until = time}).at(0);
    node->apply(*store, ipam::CutAudit{{last.id, last.revision, last.timestamp, last.hash}});
    return last;
  }
  std::int64_t count_when_closed(const std::string& query_text) {
    store.reset();
    const std::int64_t count =
        sqlite::Connection(directory.path() / "state.db", sqlite::OpenMode::existing)
            .integer(query_text);
    reopen();
    return count;
  }

  sqlite::FileSystem& system;
  TemporaryDirectory directory;
  Loop loop;
  state::Moment now;
  std::unique_ptr<state::StateStore> store;
  std::optional<Node> node;
};

// Returns true if GET /history would show the entry when it is filtered by `places`.
bool lies_in(const ipam::AuditPlacesQuery& places, const ipam::ObjectId& id,
             const ipam::ObjectChange& change) {
  const ipam::ObjectId network{ipam::ObjectKind::network, places.network.value()};
  const auto holds = [&]<class Object>(const Object& one) {
    if constexpr (requires { one.prefix; })
      return places.prefix && places.prefix->contains(one.prefix);
    else if constexpr (requires { one.first; })
      return one.network_id == places.network ||
             (places.prefix && one.first <= places.prefix->last() &&
              places.prefix->base <= one.last);
    else
      return false;
  };
  return id == network || (change.before && std::visit(holds, *change.before)) ||
         (change.after && std::visit(holds, *change.after)) ||
         std::ranges::count(places.vrfs, change.vrf_before) > 0 ||
         std::ranges::count(places.vrfs, change.vrf_after) > 0;
}

std::set<ipam::AuditId> search(Store& store, const ipam::AuditPlacesQuery& places) {
  std::set<ipam::AuditId> found;
  ipam::AuditQuery query{.limit = 7, .places = places};
  for (Entries page; !(page = store.entries(query)).empty(); query.before = page.back().id)
    for (const ipam::AuditEntry& entry : page) REQUIRE(found.insert(entry.id).second);
  return found;
}

void check_searches(Store& store, base::Random& random) {
  Entries all = store.entries();
  std::erase_if(all, [](const auto& entry) { return !ipam::parse_object_id(entry.resource); });
  ipam::ChangesQuery asked;
  for (const auto& entry : all)
    asked.objects.emplace_back(ipam::parse_object_id(entry.resource).value(), entry.revision);
  const auto changes = std::get<ipam::ObjectChanges>(store.query(asked)).changes;
  std::size_t matching = 0;
  std::size_t returned = 0;
  for (int round = 0; round < 80; ++round) {
    ipam::AuditPlacesQuery places;
    const std::string net = random.chance(25)
                                ? fmt::format("2001:db8:{:x}::", random.below(16))
                                : fmt::format("10.{}.{}.", random.below(4), random.below(2));
    if (round % 4 == 0) {
      places.network = ipam::NetworkId(1 + random.below(40));
    } else if (round % 4 == 1) {
      places.vrfs = {ipam::VrfId(2 + random.below(3))};
    } else {
      const auto address = ipam::parse_address(net + std::to_string(random.below(4))).value();
      places.prefix = {address, ipam::bits_of(address.family) - (round % 4 == 2 ? 0 : 10)};
      places.prefix->base.value &= places.prefix->mask();
      for (const ipam::Allocation& holder : store.node->machine().allocations_holding(address))
        places.held_by.push_back(holder.id);
    }
    const std::set<ipam::AuditId> found = search(store, places);
    returned += found.size();
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!lies_in(places, asked.objects[i].first, changes[i])) continue;
      ++matching;
      CHECK_MESSAGE(found.contains(all[i].id), "round ", round, ": ", all[i].details);
    }
  }
  CHECK(matching > 100);
  CHECK(returned < 3 * matching);
}

// Returns true if GET /history would show the entry when it is filtered by this site. The caller is
// assumed to see all VRFs.
bool has_site(Store& store, const ipam::AuditEntry& entry, const std::string& site) {
  const auto change_of = [&](const ipam::ObjectId& id) {
    ipam::ChangesQuery asked;
    asked.objects.emplace_back(id, entry.revision);
    return std::get<ipam::ObjectChanges>(store.query(asked)).changes.at(0);
  };
  const auto is_at_site = [&](const auto& one) {
    const auto names_it = [&](const ipam::Metadata& metadata) {
      return metadata.contains("site") && metadata.at("site") == site;
    };
    if constexpr (requires { one.metadata; }) return names_it(one.metadata);
    else if constexpr (requires { one.extras; }) return names_it(ipam::metadata_of(one));
    else return false;
  };
  const auto id = ipam::parse_object_id(entry.resource);
  if (!id) return false;
  const ipam::ObjectChange change = change_of(*id);
  for (const auto side : {&ipam::ObjectChange::before, &ipam::ObjectChange::after}) {
    if (!(change.*side)) continue;
    if (std::visit(is_at_site, *(change.*side))) return true;
    const auto container = ipam::container_of(*(change.*side));
    if (!container || container->kind != ipam::ObjectKind::network) continue;
    const auto network = change_of(*container).*side;
    if (network && std::visit(is_at_site, *network)) return true;
  }
  return false;
}

TEST_CASE("the index finds the entries of an actor, an action or a site, and combines them") {
  using enum ipam::AuditField;
  Store store(5);
  store.write(1500);
  store.settle();
  const Entries all = store.entries();
  const auto ids_where = [&all](const auto& holds) {
    std::set<ipam::AuditId> ids;
    for (const ipam::AuditEntry& entry : all)
      if (holds(entry)) ids.insert(entry.id);
    return ids;
  };
  std::set<std::pair<std::string, std::string>> pairs;
  for (const ipam::AuditEntry& entry : all) pairs.emplace(entry.user, entry.action);
  REQUIRE(pairs.size() > 10);
  for (const auto& pair : pairs) {
    CAPTURE(pair.second);
    const ipam::AuditPlacesQuery places{
        .conditions = {{actor, {pair.first}}, {action, {pair.second, "unused"}}}};
    CHECK(search(store, places) == ids_where([&](const ipam::AuditEntry& entry) {
            return entry.user == pair.first && entry.action == pair.second;
          }));
  }
  CHECK(search(store, {.conditions = {{actor, {"nobody"}}}}).empty());

  base::Random random(5);
  std::size_t matching = 0;
  for (int round = 0; round < 4; ++round) {
    const std::string name = unit::random_label_name(random);
    const auto found = search(store, {.conditions = {{site, {name}}}});
    const auto wanted = ids_where([&](const auto& entry) { return has_site(store, entry, name); });
    CHECK_MESSAGE(std::ranges::includes(found, wanted), name);
    CHECK(found.size() <= 2 * wanted.size() + 5);
    matching += wanted.size();
  }
  CHECK(matching > 50);
}

TEST_CASE("a search for two values that rarely meet continues where its step has ended") {
  Store store(6);
  store.write(10);  // The first write creates the tables.
  store.settle();
  store.store.reset();
  sqlite::Connection file(store.directory.path() / "state.db", sqlite::OpenMode::existing);
  file.execute("BEGIN");
  file.execute("DELETE FROM audit_places");
  state::AuditPlaces places(file);
  const auto alice = state::AuditKey::of_value(ipam::AuditField::actor, "alice");
  const auto oslo = state::AuditKey::of_value(ipam::AuditField::site, "Oslo");
  // Both have an entry in each block, and they share only entry 65.
  constexpr std::uint64_t end = std::uint64_t{64} * 3000;
  places.add(ipam::AuditId(65), oslo);
  for (std::uint64_t first = 64; first < end; first += 64) {
    places.add(ipam::AuditId(first + 1), alice);
    places.add(ipam::AuditId(first + 2), oslo);
  }
  places.add(ipam::AuditId(3), state::AuditKey());
  places.flush();
  state::NewestIds first_step(1, end, 10);
  places.find(state::AuditKey(), first_step);
  places.find_in_all({{alice}, {oslo}}, first_step);
  REQUIRE(first_step.ids().size() == 1);
  REQUIRE(*first_step.ids().begin() > 65);
  state::NewestIds second_step(1, *first_step.ids().begin(), 10);
  places.find_in_all({{alice}, {oslo}}, second_step);
  CHECK(second_step.ids() == std::set<std::uint64_t>{65});
}

TEST_CASE("the index finds every entry of an address, a prefix, a network or a VRF") {
  for (const std::uint64_t seed : {1, 2, 3}) {
    CAPTURE(seed);
    Store store(seed);
    base::Random random(seed);
    store.write(500);
    store.settle();
    store.reopen();
    store.write(500);
    check_searches(store, random);
  }
}

TEST_CASE("imported networks share rows of the index, and each is found by prefix and by id") {
  Store store(8);
  std::vector<std::string> cidrs = {"20.0.0.0/8", "30.0.0.1/32", "2001:db8:ffff::100/120"};
  for (int i = 0; i < 150; ++i) {
    cidrs.push_back(fmt::format("10.0.{}.0/24", i));
    cidrs.push_back(fmt::format("2001:db8:{:x}::/48", i));
  }
  ipam::Import command;
  for (const std::string& cidr : cidrs) {
    ipam::CreateNetwork row;
    row.prefix = ipam::parse_prefix(cidr).value();
    command.rows.push_back({row, {}});
  }
  store.node->apply(*store.store, command);
  const Entries created = store.entries({.limit = 1000, .action = "network_created"});
  REQUIRE(created.size() == cidrs.size());
  for (const ipam::AuditEntry& entry : created) {
    CAPTURE(entry.details);
    const ipam::NetworkId id = ipam::parse_network_id(entry.resource).value();
    CHECK(search(store, {.network = id}) == std::set{entry.id});
    const ipam::AuditPlacesQuery places{.prefix = store.node->machine().network(id)->prefix};
    const Entries found = store.entries({.places = places});
    CHECK(std::ranges::count(found, entry.id, &ipam::AuditEntry::id) == 1);
    CHECK(found.size() <= 64);
  }
  CHECK(search(store, {.prefix = ipam::parse_prefix("10.0.0.0/8").value()}).size() == 150);
  CHECK(store.count_when_closed("SELECT count(*) FROM audit_places") < 50);
}

TEST_CASE("entries from before the index are found at once, and are indexed in the background") {
  Store store(4);
  store.write(2000);
  store.store.reset();
  const std::uint64_t next = store.node->machine().counters().next_audit;
  {
    sqlite::Connection file(store.directory.path() / "state.db", sqlite::OpenMode::existing);
    file.execute("DELETE FROM audit_places");
    state::AuditTables tables(file);
    tables.begin(next);
    tables.flush();
  }
  store.reopen();
  REQUIRE(next > 700);
  const ipam::AuditPlacesQuery first{.network = ipam::NetworkId(1)};
  const Entries oldest = store.entries({.limit = 50, .before = ipam::AuditId(51), .places = first});
  CHECK(oldest.size() == 50);
  store.settle();
  CHECK(store.count_when_closed("SELECT indexed_from FROM audit_meta") == 1);
  base::Random random(4);
  check_searches(store, random);
  CHECK(store.verify().intact);
}

TEST_CASE(
    "a cut hides older entries at once, deletes them later, and leaves a chain that verifies") {
  Store store(5);
  store.write(3000);
  const Entries before = store.entries();
  const ipam::AuditEntry last = store.cut_before(before.at(before.size() / 5).timestamp);
  REQUIRE(last.id.value() > state::forget_rows_max);
  const Entries kept = store.entries();
  CHECK(kept.front().action == ipam::audit_cut_action);
  CHECK(kept.back().id == last.id + 1);
  CHECK(kept.back().revision > last.revision);
  CHECK(kept.back().previous_hash == last.hash);
  const auto known = [&](ipam::TimeMs time) {
    return std::get<ipam::KnownRevision>(store.query(ipam::RevisionQuery{time}));
  };
  CHECK(known(last.timestamp).revision == last.revision);
  CHECK(known(last.timestamp - 1).revision < known(last.timestamp).oldest);
  CHECK(store.verify().entries == kept.size());

  store.settle();
  CHECK(store.count_when_closed("SELECT count(*) FROM audit") == std::ssize(kept) + 1);
  CHECK(store.count_when_closed("SELECT min(block) FROM audit_places") >= last.id.value() / 64);
  CHECK(store.count_when_closed("SELECT min(until) FROM old_allocations") > last.revision.value());
  const state::Loaded loaded = store.store->take_loaded();
  check_equal(loaded, *store.node);
  // The hash of the first audit entry must be kept, because other nodes identify the cluster by it.
  CHECK(loaded.first_audit_entry.value().hash == before.back().hash);
  const ipam::Verification verified = store.verify();
  CHECK_MESSAGE(verified.intact, verified.problem);
  CHECK(verified.entries == kept.size());

  store.store.reset();
  sql(store.directory.path(), fmt::format("DELETE FROM audit WHERE id <= {}", last.id.value() + 1));
  store.reopen();
  CHECK(contains(store.verify().problem, "is missing from the audit log"));
}

TEST_CASE("a cut that is not ahead of the last one changes nothing") {
  Store store(6);
  store.write(200);
  const ipam::AuditEntry last = store.cut_before(store.entries().at(10).timestamp);
  for (const ipam::AuditId id : {last.id, last.id + 1'000'000})
    store.node->apply(*store.store, ipam::CutAudit{{id, last.revision, 0, {}}});
  CHECK(store.node->machine().counters().audit_cut.hash == last.hash);
}

// A file system that reports too little free space for a copy of the database.
struct FullDisk : sqlite::PosixFileSystem {
  sqlite::Space space(const fs::path& directory) override {
    sqlite::Space real = sqlite::PosixFileSystem::space(directory);
    real.free_bytes = 0;
    return real;
  }
};

TEST_CASE("a large file is verified while writes and queries go on") {
  FullDisk full;
  bool has_room = true;
  SUBCASE("on a copy") {}
  SUBCASE("row by row if there is no room") { has_room = false; }
  Store store(7, has_room ? static_cast<sqlite::FileSystem&>(files) : full);
  const std::string text(1000, 'x');
  for (int i = 0; i < 9000; ++i) store.node->apply(*store.store, ipam::RecordEvent{"a", "b", text});
  const std::uint64_t written = store.node->machine().counters().next_audit - 1;
  std::optional<Answer> answer;
  store.store->query(ipam::VerifyQuery{}, [&](Answer given) { answer.emplace(std::move(given)); });
  CHECK(store.entries({.limit = 1}).size() == 1);
  CHECK(!answer);
  while (!answer) {
    store.write(5);
    store.step();
  }
  const auto found = std::get<ipam::Verification>(answer->value());
  CHECK_MESSAGE(found.intact, found.problem);
  CHECK(found.entries >= written);
  CHECK(found.has_checked_structure == has_room);
  CHECK(!fs::exists(store.directory.path() / state::verification_file));

  store.store.reset();
  sql(store.directory.path(), "UPDATE audit SET user='mallory' WHERE id=8000");
  store.reopen();
  CHECK(contains(store.verify().problem, "row 8000 of table audit"));
}

}  // namespace audit_tables_test
