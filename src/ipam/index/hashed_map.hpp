// An ordered map whose keys are found through a hash table, which saves the cache misses of a deep
// tree. Only a new key still descends the tree. The hash table cannot be enumerated, so nothing can
// depend on its order. This code does no I/O.
#pragma once

#include <array>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "base/assert.hpp"

namespace ipam {

template <class Key, class Value, class Hash>
class HashedMap {
 public:
  using Ordered = std::map<Key, Value>;

  HashedMap() = default;
  HashedMap(HashedMap&&) = default;
  HashedMap& operator=(HashedMap&&) = default;

  const Ordered& ordered() const { return ordered_; }

  const Value* find(const Key& key) const {
    const Probe probe{key};
    const Shard& shard = shards_[probe.shard()];
    const auto found = shard.find(probe);
    return found == shard.end() ? nullptr : &(*found)->second;
  }
  Value* find(const Key& key) { return const_cast<Value*>(std::as_const(*this).find(key)); }

  // The value stays in its place until it is erased. REQUIRES: the key is new.
  Value& insert(Key key) {
    const auto [entry, is_new] = ordered_.try_emplace(std::move(key));
    ASSERT(is_new);
    shards_[Probe{entry->first}.shard()].insert(entry);
    return entry->second;
  }

  // REQUIRES: the key exists.
  void erase(const Key& key) {
    const Probe probe{key};
    Shard& shard = shards_[probe.shard()];
    const auto found = shard.find(probe);
    ASSERT(found != shard.end());
    const Entry entry = *found;
    shard.erase(found);
    ordered_.erase(entry);
  }

 private:
  // Each shard grows separately, so that rehashing never causes a long pause.
  static constexpr int shard_bits = 8;

  using Entry = typename Ordered::iterator;
  struct Probe {
    const Key& key;
    std::uint64_t hash = Hash()(key);

    std::size_t shard() const { return hash * 0xff51afd7ed558ccd >> (64 - shard_bits); }
  };
  struct EntryHash {
    using is_transparent = void;
    std::size_t operator()(const Probe& probe) const { return probe.hash; }
    std::size_t operator()(Entry entry) const { return Hash()(entry->first); }
  };
  struct SameEntry {
    using is_transparent = void;
    bool operator()(const Probe& probe, Entry entry) const { return probe.key == entry->first; }
    bool operator()(Entry one, Entry other) const { return one == other; }
  };
  using Shard = boost::unordered_flat_set<Entry, EntryHash, SameEntry>;

  Ordered ordered_;
  std::array<Shard, std::size_t{1} << shard_bits> shards_;
};

}  // namespace ipam
