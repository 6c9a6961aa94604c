// Compares the simulator's rule for regained entries with a real write-ahead log on a real disk.
#include "cut_off_entries.hpp"

#include <doctest/doctest.h>

#include <span>

#include "recovery.hpp"
#include "tests/unit/raft_storage/helpers.hpp"

namespace {

namespace storage = raft_storage_test;

raft::DurableState state_of(const raft::LoadedLog& log) {
  raft::DurableState state;
  state.hard_state = log.hard_state;
  state.entries = log.entries;
  return state;
}

// A node that wrote six entries, and has started again after damage to the third. That entry is in
// the first frame, because a node's first write begins a new write-ahead log if any frame is valid.
struct DamagedLog {
  DamagedLog() {
    const TemporaryDirectory original;
    storage::make(original.path());
    raft::PersistBatch first_two = storage::hard_state(1, 2, 0);
    first_two.entries = {written[0], written[1]};
    storage::open(original.path()).store->persist(first_two);
    const storage::Opened second = storage::open(original.path());
    for (const raft::Entry& entry : std::span(written).subspan(2))
      second.store->persist(storage::batch_of({entry}));
    storage::copy_files(original.path(), directory.path());

    std::string wal = storage::read_file(directory.path() / "raft.db-wal");
    wal.at(wal.find("entry 3 of")) ^= 1;
    storage::write_file(directory.path() / "raft.db-wal", wal);
    running = storage::open(directory.path());
    REQUIRE(running.loaded.entries.size() == 2);

    const raft::DurableState found = state_of(running.loaded);
    cut_off.note_start(simulation::model_of(with_all_entries()), found);
    model = simulation::model_of(found);
  }

  raft::DurableState with_all_entries() const {
    raft::DurableState state = state_of(running.loaded);
    state.entries = written;
    return state;
  }

  void persist(const raft::PersistBatch& batch) {
    running.store->persist(batch);
    cut_off.note_write(model, batch);
    model.write(simulation::batch_for_model(batch));
  }

  raft::DurableState after_power_cut() const {
    const TemporaryDirectory image;
    storage::copy_files(directory.path(), image.path());
    return state_of(storage::open(image.path()).loaded);
  }

  const std::vector<raft::Entry> written = storage::entries(1, 6, 1);
  const TemporaryDirectory directory;
  storage::Opened running;
  simulation::Disk model{simulation::State()};
  simulation::CutOffEntries cut_off;
};

}  // namespace

TEST_CASE_FIXTURE(DamagedLog, "writing the damaged entry again brings the later ones back") {
  persist(storage::batch_of({written[2]}));
  const raft::DurableState found = after_power_cut();
  CHECK(found.entries.size() == 6);
  CHECK(cut_off.without_regained(found, model).entries.size() == 3);
}

TEST_CASE_FIXTURE(DamagedLog, "no entry comes back after a new term or a different entry") {
  SUBCASE("a new term") {
    persist(storage::hard_state(2, 0, 0));
    persist(storage::batch_of({written[2]}));
  }
  SUBCASE("a different entry") { persist(storage::batch_of({storage::entry(3, 1, "other")})); }
  CHECK(after_power_cut().entries.size() == 3);
  // The rule no longer excuses a log that has them.
  CHECK(cut_off.without_regained(with_all_entries(), model).entries.size() == 6);
}
