// Writes the table `observations`, which format 10 adds (migrations.cpp). The table has no history.
// `sort_key` is the address family followed by the address in network byte order, so one statement
// can delete an address range. Dates are stored as days since 1970, and an unknown MAC address as
// NULL. The tables `partial_observations`, `observation_evidence` and `observation_clients` have
// the same key, and hold the fields of later formats unless they are 0. Database owns this object.
#pragma once

#include <optional>

#include "ipam/model/change.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

class ObservationRows {
 public:
  // The connection must outlive this object.
  explicit ObservationRows(sqlite::Connection& connection);

  void write(const ipam::Observation& observation);
  void erase(const ipam::ObservationsDeleted& range);
  void erase(ipam::VrfId vrf) { delete_vrf_.run(vrf.value()); }

 private:
  sqlite::Statement put_, delete_range_, delete_vrf_;
  // Older formats lack these tables.
  std::optional<sqlite::Statement> put_partial_, put_evidence_, put_client_;
};

// Decodes a row of `observations`. Throws Damage if a value or the checksum is wrong.
ipam::Observation read_observation(const Row& row);
// Does the same for `observation_clients`. The result has only its VRF, address and client.
ipam::Observation read_latest_client(const Row& row);

// These convert the columns that `former_clients` has too. A reader gives nullopt for a bad value.
std::string sort_key_of(const ipam::Address& address);
std::optional<ipam::Address> address_of_sort_key(std::string_view key);
std::optional<std::string> mac_column(ipam::MacNumber mac);
std::optional<ipam::MacNumber> read_mac_column(const Row& row, int column);

}  // namespace state
