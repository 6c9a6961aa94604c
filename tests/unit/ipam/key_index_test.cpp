#include "ipam/keys/key_index.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/random.hpp"
#include "ipam/model/plan_limits.hpp"
#include "ipam/state_machine.hpp"
#include "tests/unit/rounds.hpp"

using namespace ipam;

namespace {

struct IndexedKeys {
  KeyIndex index;
  std::vector<Change> changes;
  Revision revision;
  TimeMs now = 1'000'000;

  void store(const std::string& owner, const std::string& key, std::size_t keys_max,
             std::uint32_t seconds = 60, std::size_t bytes = 1) {
    ++revision;
    index.store({revision, fingerprint_of(owner, key), owner, 7, seconds, 0,
                 std::string(bytes, 'x')},
                now, keys_max, changes);
  }
  bool has(const std::string& owner, const std::string& key) const {
    return index.find(fingerprint_of(owner, key)) != nullptr;
  }
};

std::uint64_t digest_of_keys(const KeyIndex& index) {
  Digest digest;
  index.add_to(digest);
  return digest.value();
}

// A model that holds the rows that state.db would hold, and the true expiry time of each
// idempotency key.
struct KeyModel {
  std::map<Revision, KeyRecord> rows;
  std::map<Revision, TimeMs> offsets;
  std::map<Revision, TimeMs> expiries;

  void follow(IndexedKeys& keys) {
    for (const Change& change : std::exchange(keys.changes, {})) {
      if (const auto* stored = std::get_if<KeyStored>(&change)) {
        rows[stored->record.revision] = stored->record;
        expiries[stored->record.revision] =
            keys.now + TimeMs{1000} * stored->record.retention_seconds;
      } else if (const auto* removed = std::get_if<KeyRemoved>(&change)) {
        REQUIRE(removed->is_early == (expiries.at(removed->revision) > keys.now));
        rows.erase(removed->revision);
        expiries.erase(removed->revision);
      } else {
        const ClockOffset& offset = std::get<ClockOffsetPut>(change).offset;
        offsets[offset.after] = offset.offset_ms;
      }
    }
  }

  void check(const KeyIndex& index, const KeyFingerprint& fingerprint) const {
    Revision newest;
    for (const auto& [revision, row] : rows)
      if (row.fingerprint == fingerprint) newest = revision;
    const KeyEntry* const found = index.find(fingerprint);
    REQUIRE((found != nullptr ? found->revision : Revision()) == newest);
    if (found != nullptr) REQUIRE(index.expiry_of(*found) == expiries.at(newest));
    REQUIRE(index.size() == rows.size());
  }

  void load(KeyIndex& index) const {
    for (const auto& [after, offset_ms] : offsets) index.load(ClockOffset{after, offset_ms});
    for (const auto& [revision, row] : rows) index.load(row, row.outcome.size());
    index.finish_loading();
  }
};

}  // namespace

TEST_CASE("a fingerprint is the first half of SHA-256 over the owner and the key") {
  // The expected value comes from: printf 'red\njob-17' | sha256sum
  CHECK(fingerprint_of("red", "job-17") == KeyFingerprint{0xf46091868122c41d, 0xa00af0a601fce4e5});
}

TEST_CASE("the key index finds every key while it grows, and needs under 64 bytes for each") {
  constexpr std::size_t count = 100'000;
  IndexedKeys keys;
  for (std::size_t i = 0; i < 2 * count; ++i) {
    keys.store("", std::to_string(i), count);
    keys.changes.clear();
    if (i >= count / 2 && i % 1000 == 0) CHECK(keys.index.memory_bytes() <= 64 * keys.index.size());
  }
  std::size_t wrong = 0;
  for (std::size_t i = 0; i < 2 * count; ++i)
    wrong += keys.has("", std::to_string(i)) == (i >= count) ? 0 : 1;
  CHECK(wrong == 0);
  CHECK(keys.index.memory_bytes() <= 64 * count);
}

TEST_CASE("the key table keeps keys whose hashes collide or wrap around the end of a shard") {
  base::Random random(1);
  KeyTable table;
  std::vector<std::pair<KeySlot, KeyFingerprint>> kept;
  for (std::uint64_t step = 1; step <= 3000; ++step) {
    if (kept.empty() || random.below(kept.size() < 60 ? 3 : 2) > 0) {
      // All keys fall into the same shard. Their hashes have one of five values, which are spread
      // over the shard's whole range.
      const KeyFingerprint fingerprint{step << 32, random.below(5) * 0x3fff'ffff};
      kept.emplace_back(table.insert({.fingerprint = fingerprint, .revision = {}}), fingerprint);
    } else {
      std::swap(kept[random.below(kept.size())], kept.back());
      table.erase(kept.back().first);
      REQUIRE(table.find(kept.back().second) == nullptr);
      kept.pop_back();
    }
    REQUIRE(std::ranges::all_of(
        kept, [&table](const auto& one) { return table.find(one.second) == &table[one.first]; }));
  }
}

TEST_CASE("the owner with the largest share loses the key that would expire first") {
  IndexedKeys keys;
  keys.store("blue", "oldest", 4);
  keys.store("red", "long", 4, 600);
  keys.store("red", "short", 4, 60);
  keys.store("red", "later", 4, 60);
  keys.store("blue", "new", 4);
  CHECK(keys.has("blue", "oldest"));
  CHECK(keys.has("red", "long"));
  CHECK_FALSE(keys.has("red", "short"));
  CHECK(keys.changes.at(4) == Change(KeyRemoved{Revision(3), true}));
}

TEST_CASE("large outcomes are evicted by the limit on bytes, which rises with the limit on keys") {
  for (const std::size_t keys_max : {1000, 200'000}) {
    IndexedKeys keys;
    keys.store("blue", "small", keys_max);
    for (int i = 0; i < 110; ++i) {
      keys.store("red", std::to_string(i), keys_max, 60, (1 << 20) - key_row_bytes);
      keys.changes.clear();
    }
    CHECK(keys.has("blue", "small"));
    CHECK(keys.index.size() == 1 + (keys_max == 1000 ? 63 : 97));
  }
}

TEST_CASE("a lowered limit is reached by one key per command") {
  IndexedKeys keys;
  for (int i = 0; i < 100; ++i) keys.store("", std::to_string(i), 100);
  keys.store("", "next", 10);
  CHECK(keys.index.size() == 99);
  for (int i = 100; i < 200; ++i) keys.store("", std::to_string(i), 10);
  CHECK(keys.index.size() == 10);
}

TEST_CASE("a correction of the clock writes one offset, and keeps the age of the keys") {
  IndexedKeys keys;
  for (int i = 0; i < 100; ++i) keys.store("", std::to_string(i), 100);
  keys.changes.clear();
  keys.index.shift(5000, Revision(), keys.changes);
  CHECK(keys.changes == std::vector<Change>{ClockOffsetPut{{Revision(), 5000}}});
  CHECK(keys.index.oldest_stored_at() == keys.now + 5000);
}

TEST_CASE("under random use, the key index agrees with its rows and can be loaded from them") {
  for (std::uint64_t seed = 1; seed <= unit::rounds(std::uint64_t{40}); ++seed) {
    INFO("seed ", seed);
    base::Random random(seed);
    IndexedKeys keys;
    KeyModel model;
    for (int step = 0; step < 1000; ++step) {
      keys.now += static_cast<TimeMs>(random.below(100));
      keys.index.expire(keys.now, keys.changes);
      const std::string owner(random.below(3), 'o');
      const std::string key = std::to_string(random.below(100));
      keys.store(owner, key, 40 + random.below(2), random.chance(50) ? 1 : 5, random.below(900));
      model.follow(keys);
      if (random.chance(2)) {
        const TimeMs by = static_cast<TimeMs>(random.below(8000)) - 4000;
        const Revision after(random.chance(50) ? 0 : random.below(keys.revision.value() + 1));
        keys.now += by;
        keys.index.shift(by, after, keys.changes);
        for (auto& [revision, expiry] : model.expiries) expiry += revision > after ? by : 0;
        model.follow(keys);
      }
      model.check(keys.index, fingerprint_of(owner, std::to_string(random.below(100))));
      REQUIRE(keys.index.size() <= 41);
    }
    KeyIndex loaded;
    model.load(loaded);
    CHECK(digest_of_keys(loaded) == digest_of_keys(keys.index));
    CHECK(loaded.bytes() == keys.index.bytes());
  }
}

TEST_CASE("a retry is recognized in whichever version it and its first request are written") {
  for (const CommandVersion first : {1, 2, 3}) {
    for (const CommandVersion second : {1, 2, 3}) {
      StateMachine machine;
      const Command command{.body = CreateVrf{"blue", ""}, .idempotency = {"key", 1, 60}};
      (void)machine.apply(Revision(1), 0, command, first);
      const Applied again = machine.apply(Revision(2), 59'999, command, second);
      CHECK(again.first_revision == Revision(1));
      CHECK(again.needs_stored_outcome == (first == 3));
      CHECK_FALSE(machine.apply(Revision(3), 60'000, command, second).replayed);
      CHECK(machine.key_usage().keys == 1);
    }
  }
}
