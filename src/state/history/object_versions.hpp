// Answers the queries about what a revision changed. Each answer takes a few index lookups per
// object and needs no additional stored data. Only Database uses this struct, for the length of one
// query.
#pragma once

#include <optional>

#include "ipam/model/history.hpp"
#include "sqlite/sqlite.hpp"
#include "state/history/catalog_tables.hpp"
#include "state/history/versions.hpp"

namespace state {

struct ObjectVersions {
  sqlite::Connection& connection;
  Versions<ipam::Vrf>& vrfs;
  Versions<ipam::Network>& networks;
  Versions<ipam::Allocation>& allocations;
  CatalogTables* catalog;  // This is nullptr if the file's format is older than 9.
  ipam::Revision oldest;

  // Returns the history table for this record type, or nullptr if the file's format has none.
  template <ipam::PlanRecord Record>
  Versions<Record>* of() {
    if constexpr (std::is_same_v<Record, ipam::Vrf>)
      return &vrfs;
    else if constexpr (std::is_same_v<Record, ipam::Network>)
      return &networks;
    else if constexpr (std::is_same_v<Record, ipam::Allocation>)
      return &allocations;
    else if constexpr (std::is_same_v<Record, ipam::Reservation>)
      return catalog ? &catalog->reservations : nullptr;
    else
      return catalog && catalog->table<Record>() ? &catalog->table<Record>()->versions : nullptr;
  }

  ipam::ObjectChanges query(const ipam::ChangesQuery& query);
  std::vector<ipam::ObjectId> query(const ipam::SupersededQuery& query);
  std::optional<ipam::PlanObject> find(const ipam::ObjectId& id, ipam::Revision at);
};

}  // namespace state
