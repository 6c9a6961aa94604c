// Remembers which address each owner released last in each network, for the strategy `sticky`.
// AddressPlan owns it and journals its changes. This code does no I/O.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "ipam/index/hashed_map.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

// Beyond this many former owners, a network forgets those whose address has had a later owner.
inline constexpr std::size_t former_owners_kept = 10'000;

using OwnerKey = std::pair<NetworkId, std::string>;

bool was_released_before(const LastHeld& one, const LastHeld& other);

class FormerOwners {
  // Released commands depend on this order within a revision.
  struct ByRevision {
    bool operator()(const LastHeld* one, const LastHeld* other) const;
  };
  using ByAge = std::set<const LastHeld*, ByRevision>;

 public:
  struct Record : LastHeld {
    ByAge::const_iterator age;  // This saves the search when the record is replaced.
  };

  FormerOwners() = default;
  FormerOwners(FormerOwners&&) = default;
  FormerOwners& operator=(FormerOwners&&) = default;

  const std::map<OwnerKey, Record>& all() const { return all_.ordered(); }
  const LastHeld* find(const OwnerKey& key) const { return all_.find(key); }
  // REQUIRES: there is a record.
  const LastHeld& oldest() const { return **by_age_.begin(); }
  // If the network has more than former_owners_kept records, returns the oldest one whose address
  // has a later record. Otherwise, or if there is none, returns nullptr.
  const LastHeld* surplus(NetworkId id) const;

  // Adds the record, or replaces the owner's record in that network.
  void put(LastHeld held);
  // REQUIRES: it exists.
  LastHeld remove(const OwnerKey& key);

 private:
  struct KeyHash {
    std::uint64_t operator()(const OwnerKey& key) const;
  };
  struct ByAddress {
    bool operator()(const LastHeld* one, const LastHeld* other) const;
  };
  // The two sets stay empty until the count first exceeds former_owners_kept, so that releases in
  // ordinary networks do not pay for them.
  struct OfNetwork {
    std::size_t count = 0;
    std::set<const LastHeld*, ByAddress> by_address;  // Each address ends with its latest owner.
    ByAge superseded;

    void index(const LastHeld& held);
    void unindex(const LastHeld& held);
  };

  void link(Record& held);
  void unlink(const Record& held);

  HashedMap<OwnerKey, Record, KeyHash> all_;
  ByAge by_age_;
  std::map<NetworkId, OfNetwork> networks_;
};

}  // namespace ipam
