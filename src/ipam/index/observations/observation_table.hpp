// All observations, ordered by VRF and address. Each observation is packed into one block of bytes,
// because the struct Observation is large and a million observations must fit into memory.
// This code does no I/O. The object is owned by the address plan.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "ipam/index/btree.hpp"
#include "ipam/model/addresses/observation.hpp"

namespace ipam {

// A handle to one packed observation. It is valid until the table replaces or removes that
// observation.
//
// The packed bytes hold, in order: the size of the address (u8), the address, `last_seen` (u32),
// the size of the remaining fields (u16), and those fields as pack_observation() writes them.
class PackedObservation {
 public:
  PackedObservation() = default;

  explicit operator bool() const { return bytes_ != nullptr; }
  U128 value() const;  // Returns the numeric value of the address.
  Day last_seen() const;
  Observation unpacked(VrfId vrf) const;

 private:
  friend class ObservationTable;
  explicit PackedObservation(const char* bytes) : bytes_(bytes) {}
  std::size_t address_bytes() const { return static_cast<std::uint8_t>(*bytes_); }

  const char* bytes_ = nullptr;
};

class ObservationTable {
 public:
  ObservationTable() = default;
  ObservationTable(const ObservationTable&) = delete;
  ObservationTable& operator=(const ObservationTable&) = delete;
  ~ObservationTable();

  std::size_t size() const { return size_; }
  PackedObservation find(VrfId vrf, const Address& address) const;
  // Returns the record with the lowest address between `first` and `last`, or an empty handle if
  // there is none.
  PackedObservation first_in(VrfId vrf, const Address& first, U128 last) const;

  // Visits the records between `first` and `last` in ascending order, until `visit` returns false.
  // `visit` must not change the table.
  template <class Visit>
  void visit(VrfId vrf, const Address& first, U128 last, const Visit& visit) const {
    const auto space = spaces_.find({vrf, first.family});
    if (space == spaces_.end()) return;
    const Tree& tree = space->second;
    for (auto it = tree.lower_bound(first.value); it != tree.end(); ++it)
      if ((*it).value() > last || !visit(*it)) return;
  }

  // Adds the record, or replaces the existing record for its address.
  void put(const Observation& observation);
  // REQUIRES: the address has a record.
  void remove(VrfId vrf, const Address& address);

 private:
  struct ValueOf {
    U128 operator()(PackedObservation one) const { return one ? one.value() : 0; }
  };
  using Tree = BTree<PackedObservation, ValueOf>;

  std::map<std::pair<VrfId, Family>, Tree> spaces_;  // None of the trees is empty.
  std::size_t size_ = 0;
};

}  // namespace ipam
