// Tests the truncation of the audit log, its index by location, and the verification of a large
// file.
#include <algorithm>
#include <array>

#include "base/unicode.hpp"
#include "helpers.hpp"
#include "state/copies/backup_file.hpp"
#include "state/database/database.hpp"
#include "state/worker.hpp"

namespace audit_tables_test {

using namespace state_test;
using Entries = std::vector<ipam::AuditEntry>;
using Answer = std::expected<ipam::HistoryAnswer, std::string>;

// A store whose background work runs only when the test lets time pass.
struct Store {
  explicit Store(std::uint64_t seed, sqlite::FileSystem& file_system = files)
      : system(file_system) {
    reopen();
    node.emplace(seed, store->take_loaded());
  }
  void reopen() {
    store.reset();
    store = *state::StateStore::open(
        system, directory.path(), loop.post(), [](const std::string& text) { FAIL(text); },
        state::Execution::caller);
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
    REQUIRE_MESSAGE(answer->has_value(), (answer->has_value() ? "" : answer->error()));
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
         std::ranges::contains(places.vrfs, change.vrf_before) ||
         std::ranges::contains(places.vrfs, change.vrf_after);
}

std::set<ipam::AuditId> all_pages(Store& store, ipam::AuditQuery query) {
  std::set<ipam::AuditId> found;
  for (Entries page; !(page = store.entries(query)).empty(); query.before = page.back().id)
    for (const ipam::AuditEntry& entry : page) REQUIRE(found.insert(entry.id).second);
  return found;
}

std::set<ipam::AuditId> search(Store& store, const ipam::AuditPlacesQuery& places) {
  return all_pages(store, {.limit = 7, .places = places});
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
  // Both sets have an entry in each block, and they share only entry 65.
  std::uint64_t end = 30'000 * state::AuditBlock::size;
  std::size_t lookups = 0;
  for (const bool is_first_step : {true, false}) {
    state::AuditSearch step(1, end);
    for (const std::uint64_t bits : {4, 8}) {
      state::AuditIds ids;
      ids.add([&, bits](std::uint64_t highest, std::size_t count) {
        state::AuditBlocks blocks;
        for (auto n = state::AuditBlock::of(highest).number; n > 0 && blocks.size() < count; --n)
          if (const state::AuditBlock one{n, n == 1 ? 2 : bits}; one.newest(highest) != 0)
            blocks.push_back(one);
        ++lookups;
        step.charge(blocks.size());
        return blocks;
      });
      step.require(std::move(ids));
    }
    end = step.next();
    CHECK(step.is_paused() == is_first_step);
    CHECK(step.next() == 0);
  }
  CHECK(end == 65);
  CHECK(lookups < 1000);
}

// Creates so many networks that the index is searched by block for a prefix around them.
void create_many_networks(Store& store, std::string_view pattern) {
  for (int i = 0; i < 300; ++i) {
    ipam::CreateNetwork network;
    network.prefix =
        *ipam::parse_prefix(fmt::format(fmt::runtime(pattern), 100 + i / 100, i % 100));
    // The node sometimes reuses an idempotency key, and then creates nothing.
    while (store.node->machine().network(network.prefix, ipam::vrf_default) == nullptr)
      store.node->apply(*store.store, network);
  }
}

TEST_CASE("a prefix with a second filter reads only the entries that pass both") {
  Store store(9);
  create_many_networks(store, "10.{}.{}.0/24");
  while (store.node->machine().network(ipam::NetworkId(1)) != nullptr)
    store.node->apply(*store.store, ipam::DeleteNetwork{ipam::NetworkId(1), false});
  // A long time follows in which nothing happens in the prefix.
  for (int i = 0; i < 17'000; ++i)
    store.node->apply(*store.store, ipam::RecordEvent{"leader_elected", "node-1", "Node 1 leads"});
  for (const auto& [cidr, count] : {std::pair("10.0.0.0/8", 301U), {"10.100.0.0/16", 101U}}) {
    const ipam::Prefix prefix = *ipam::parse_prefix(cidr);
    const auto entries_read = [&store](const ipam::AuditPlacesQuery& places) {
      return store.entries({.limit = 1000, .places = places}).size();
    };
    const ipam::AuditCondition deleted{ipam::AuditField::action, {"network_deleted"}};
    CHECK(entries_read({.prefix = prefix}) == count);
    CHECK(entries_read({.prefix = prefix, .conditions = {deleted}}) == 1);
    CHECK(entries_read({.prefix = prefix, .vrfs = {ipam::VrfId(2)}}) == 0);
  }
}

// Tries to undo the edits and deletions of the latest write.
void undo_latest(Store& store) {
  ipam::Undo undo{.revision = ipam::Revision(store.node->position().index)};
  const auto ids = store.query(ipam::SupersededQuery{undo.revision});
  for (const ipam::ObjectId& id : std::get<std::vector<ipam::ObjectId>>(ids)) {
    const ipam::ChangesQuery asked{.objects = {{id, undo.revision}}};
    const auto change = std::get<ipam::ObjectChanges>(store.query(asked)).changes.at(0);
    const bool exists = change.after && !ipam::has_ended(*change.after);
    undo.reversals.push_back({id, exists ? undo.revision : ipam::Revision(), change.before});
  }
  if (!undo.reversals.empty()) store.node->apply(*store.store, undo);
}

struct ScannedEntry {
  ipam::AuditEntry audit;
  ipam::ObjectId id;
  ipam::ObjectChange change;
};

std::vector<ScannedEntry> scan_log(Store& store) {
  std::vector<ScannedEntry> all;
  ipam::ChangesQuery together;
  std::vector<ipam::ObjectChange> changes;
  for (const ipam::AuditEntry& entry : store.entries()) {
    const auto id = ipam::parse_object_id(entry.resource);
    if (!id) continue;
    const ipam::ChangesQuery one{.objects = {together.objects.emplace_back(*id, entry.revision)}};
    changes.push_back(std::get<ipam::ObjectChanges>(store.query(one)).changes.at(0));
    all.push_back({entry, *id, changes.back()});
  }
  CHECK((std::get<ipam::ObjectChanges>(store.query(together)).changes == changes));
  return all;
}

// Combines filters that the entry is likely to pass.
ipam::AuditQuery random_query(Store& store, const ScannedEntry& like, base::Random& random) {
  using enum ipam::AuditField;
  ipam::AuditQuery query{.limit = random.between(5, 200)};
  ipam::AuditPlacesQuery& places = query.places.emplace();
  const auto narrow = [&](const ipam::Address& address, ipam::NetworkId network) {
    if (random.chance(20)) places.network = network;
    if (random.chance(30)) return;
    const int bits = ipam::bits_of(address.family);
    const std::array lengths{0, 8, bits - 16, bits - 8, bits - 2, bits};
    ipam::Prefix prefix{address, lengths.at(random.below(lengths.size()))};
    prefix.base.value &= prefix.mask();
    places.prefix = prefix;
    for (const ipam::Allocation& holder : store.node->machine().allocations_holding(address))
      places.held_by.push_back(holder.id);
  };
  const auto narrow_to = [&](const auto& one) {
    if constexpr (requires { one.prefix; }) narrow(one.prefix.base, one.id);
    else if constexpr (requires { one.first; }) narrow(one.first, one.network_id);
  };
  if (const auto& object = like.change.before ? like.change.before : like.change.after)
    std::visit(narrow_to, *object);
  const ipam::VrfId vrf = random.chance(50) ? like.change.vrf_before : like.change.vrf_after;
  if (vrf) places.vrfs = {vrf};
  if (random.chance(30)) places.conditions.push_back({actor, {like.audit.user}});
  if (random.chance(40)) places.conditions.push_back({action, {like.audit.action, "ip_released"}});
  if (random.chance(10)) places.conditions.push_back({site, {unit::random_label_name(random)}});
  if (random.chance(10)) places.resources = {like.audit.resource, "net-1"};
  if (random.chance(15)) query.message_texts = {"ticket 1"};
  if (random.chance(10)) query.revision = like.audit.revision;
  if (random.chance(20)) query.from = like.audit.id;
  return query;
}

bool passes(Store& store, const ipam::AuditQuery& query, const ScannedEntry& entry) {
  const ipam::AuditPlacesQuery& places = query.places.value();
  const ipam::AuditEntry& audit = entry.audit;
  const auto holds = [&](const ipam::AuditCondition& one) {
    if (one.field == ipam::AuditField::site) return has_site(store, audit, one.any_of.front());
    const bool is_actor = one.field == ipam::AuditField::actor;
    return std::ranges::contains(one.any_of, is_actor ? audit.user : audit.action);
  };
  return audit.id >= query.from && query.revision.value_or(audit.revision) == audit.revision &&
         query.matches_message(audit.message) &&
         (places.resources.empty() || std::ranges::contains(places.resources, audit.resource)) &&
         (!places.prefix || lies_in({.prefix = places.prefix}, entry.id, entry.change)) &&
         (!places.network || lies_in({.network = places.network}, entry.id, entry.change)) &&
         (places.vrfs.empty() || lies_in({.vrfs = places.vrfs}, entry.id, entry.change)) &&
         std::ranges::all_of(places.conditions, holds);
}

void check_combined_searches(Store& store, base::Random& random) {
  const std::vector<ScannedEntry> all = scan_log(store);
  std::size_t matching = 0, returned = 0;
  for (int round = 0; round < 120; ++round) {
    const ipam::AuditQuery query = random_query(store, all[random.below(all.size())], random);
    const std::set<ipam::AuditId> found = all_pages(store, query);
    returned += found.size();
    for (const ScannedEntry& entry : all) {
      if (!passes(store, query, entry)) continue;
      ++matching;
      REQUIRE_MESSAGE(found.contains(entry.audit.id), "round ", round, ": ", entry.audit.details);
    }
  }
  CHECK(matching > 1000);
  CHECK(returned < 2 * matching);
}

TEST_CASE("combined filters find what a scan of the audit log finds") {
  INFO("replay: test_state --test-case='combined filters find*'");
  Store store(1);
  base::Random random(1);
  for (int i = 0; i < 2500; ++i) {
    store.write(1);
    if (random.chance(15)) undo_latest(store);
    if (i == 1800) create_many_networks(store, "10.{}.{}.0/24");
    if (i == 2000) create_many_networks(store, "2001:db8:{}:{}::/120");
  }
  for (const std::string action : {"label_updated", "network_updated", "network_split",
                                   "network_merged", "network_deleted", "write_undone"})
    CHECK_MESSAGE(!store.entries({.action = action}).empty(), action);
  check_combined_searches(store, random);

  store.cut_before(store.entries({.limit = 1, .before = ipam::AuditId(200)}).at(0).timestamp);
  store.reopen();
  store.store->keep_history(2'000'000);
  for (int i = 0; i < 100; ++i) store.step();
  REQUIRE(std::get<ipam::ObjectChanges>(store.query(ipam::ChangesQuery{})).oldest.value() > 500);
  check_combined_searches(store, random);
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
    row.prefix = *ipam::parse_prefix(cidr);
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
  CHECK(search(store, {.prefix = *ipam::parse_prefix("10.0.0.0/8")}).size() == 150);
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
    const state::Partitions partitions;
    state::AuditTables tables(file, partitions);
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
  store.store->cancel_verifications();
  while (!answer) store.step();
  REQUIRE(!answer->has_value());
  CHECK(contains(answer->error(), "cancelled"));
  CHECK(!fs::exists(store.directory.path() / state::verification_file));

  answer.reset();
  store.store->query(ipam::VerifyQuery{}, [&](Answer given) { answer.emplace(std::move(given)); });
  CHECK(store.entries({.limit = 1}).size() == 1);
  CHECK(!answer);
  while (!answer) {
    store.write(5);
    store.step();
  }
  const auto found = std::get<ipam::Verification>(*(*answer));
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
