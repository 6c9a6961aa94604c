// Tests that raft.db returns its free pages on a simulated disk that is nearly full.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "raft/storage/log_store.hpp"
#include "server/replica/node_files.hpp"
#include "simulated_files.hpp"

namespace {

using raft::Index;
using raft::Term;

constexpr std::uint64_t stored_entries = 100;
constexpr std::uint64_t stored_entry_bytes = 20'000;

class SmallDiskFiles : public simulation::SimulatedFiles {
 public:
  using SimulatedFiles::SimulatedFiles;
  sqlite::Space space(const std::filesystem::path&) override { return {free_bytes, 100 << 20}; }

  std::uint64_t free_bytes = 8 << 20;
};

// A log whose entries are compacted except for the last `kept`. Some of their rows still exist.
struct CompactedLog {
  explicit CompactedLog(std::uint64_t seed, std::uint64_t kept = 2) : disk(seed) {
    REQUIRE(raft::LogStore::create(files, "", {1, raft::NodeId(1), 1}).has_value());
    start();
    for (Index index(1); index <= Index(stored_entries); ++index) {
      const raft::Entry entry{index, Term(1), raft::EntryKind::command,
                              base::share(base::Bytes(stored_entry_bytes, 'x'))};
      store->persist({raft::HardState{Term(1), raft::NodeId(1), index}, {}, {entry}, {}});
      if (index > Index(stored_entries - kept)) entries.push_back(entry);
    }
    store->persist({{}, {}, {}, raft::LogPosition{Index(stored_entries - kept), Term(1)}});
    store->checkpoint();
  }

  // Stores and compacts more entries than raft.db has room for. They stay in the write-ahead log.
  void outgrow_file() {
    const Index last(stored_entries + 2);
    const raft::Entry large{Index(stored_entries + 1), Term(1), raft::EntryKind::command,
                            base::share(base::Bytes(2 * stored_entries * stored_entry_bytes, 'x'))};
    entries = {{last, Term(1), raft::EntryKind::command, base::share(base::Bytes(1, 'x'))}};
    store->persist({raft::HardState{Term(1), raft::NodeId(1), last}, {}, {large, entries[0]}, {}});
    store->persist({{}, {}, {}, raft::LogPosition{large.index, Term(1)}});
  }

  raft::LoadedLog start() {
    store = *raft::LogStore::open(files, "");
    return *store->load();
  }

  void check_after_power_cut() {
    disk.switch_off();
    store.reset();
    disk.lose_power();
    const raft::LoadedLog loaded = start();
    CHECK(loaded.entries == entries);
    CHECK(loaded.hard_state.vote == raft::NodeId(1));
    CHECK_FALSE((loaded.regressed || loaded.is_end_unknown));
  }

  bool is_small() { return files.file_size("raft.db") < 10 * stored_entry_bytes; }

  simulation::SimulatedDisk disk;
  SmallDiskFiles files{disk, fmt::format("free-pages-{}", fmt::ptr(this))};
  std::unique_ptr<raft::LogStore> store;
  std::vector<raft::Entry> entries;
};

}  // namespace

TEST_CASE("raft.db shrinks on a low disk, and a power cut at any call loses nothing") {
  std::uint64_t call = 1;
  for (bool was_cut = true; was_cut; ++call) {
    CAPTURE(call);
    CompactedLog log(call);
    log.disk.lose_power_at(call);
    try {
      log.store->return_free_pages();
    } catch (const raft::StorageFailure&) {
      REQUIRE(log.disk.off());
    }
    was_cut = log.disk.off();
    log.disk.cancel_power_cut();
    if (!was_cut) CHECK(log.files.file_size("raft.db-wal") == 0);
    log.check_after_power_cut();
    log.store->return_free_pages();
    log.store->checkpoint();
    CHECK(log.is_small());
  }
  CHECK(call > 20);
}

TEST_CASE("raft.db keeps its size on a large disk, and shrinks on a full one") {
  CompactedLog log(1);
  log.files.free_bytes = 40 << 20;
  log.store->return_free_pages();
  CHECK_FALSE(log.is_small());
  log.files.free_bytes = 0;
  log.disk.set_room(0);
  log.store->return_free_pages();
  CHECK(log.is_small());
  log.check_after_power_cut();
}

TEST_CASE("raft.db is left alone if the disk lacks the room for a checkpoint") {
  CompactedLog log(1);
  log.outgrow_file();
  const std::uint64_t bytes = log.files.file_size("raft.db");
  log.files.free_bytes = 100'000;
  log.disk.set_room(100'000);
  log.store->return_free_pages();
  CHECK(log.disk.errors() == 0);
  CHECK(log.files.file_size("raft.db") == bytes);
  log.check_after_power_cut();
}

TEST_CASE("a disk that fills up while raft.db shrinks does not end the store") {
  for (const std::uint64_t room : {0, 5'000, 1'000'000}) {
    CAPTURE(room);
    CompactedLog log(room);
    log.outgrow_file();
    log.disk.set_room(room);
    log.store->return_free_pages();
    CHECK(log.disk.errors() > 0);
    log.disk.set_full(false);
    log.disk.set_room(100 << 20);
    log.store->return_free_pages();
    CHECK(log.is_small());
    log.check_after_power_cut();
  }
}

TEST_CASE("any other I/O error while raft.db shrinks ends the store") {
  CompactedLog log(1);
  log.outgrow_file();
  log.disk.fail_sync(1);
  CHECK_THROWS_AS(log.store->return_free_pages(), raft::StorageFailure);
  CHECK_THROWS_AS(log.store->checkpoint(), raft::StorageFailure);
}

TEST_CASE("opening a data directory shrinks raft.db unless the process only reads") {
  for (const bool only_reads : {true, false}) {
    CompactedLog log(1);
    log.store.reset();
    server::NodeSpec spec;
    spec.only_reads = only_reads;
    // The missing state.db makes this fail, but only after raft.db has been opened.
    std::ignore = server::open_node_files(
        log.files, spec, 1, [](const std::function<void()>& work) { work(); },
        [](const std::string&) {}, state::Execution::caller);
    CHECK(log.is_small() == !only_reads);
  }
}
