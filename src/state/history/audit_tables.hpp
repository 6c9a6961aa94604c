// Manages the two tables that format 12 adds for deleting old audit entries and for searching the
// audit log.
//
// A cut deletes all audit entries up to a certain entry. `audit_meta` stores the position and hash
// of the latest cut. The entry at the cut stays in the table `audit`, because the next entry's hash
// depends on it, but no query returns it. `audit_meta` also stores the hash and time of the very
// first entry, which identify the cluster.
//
// `audit_places` is the search index (audit_places.hpp). The migration to format 12 must be fast,
// so existing entries are indexed afterwards in small steps, newest first. Only Database uses this
// class.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/history.hpp"
#include "state/history/audit_places.hpp"
#include "state/history/object_versions.hpp"

namespace state {

class AuditTables {
 public:
  AuditTables(sqlite::Connection& connection, const Partitions& partitions);

  // Initializes the new tables. Call this once, in the transaction that migrates to format 12.
  void begin(std::uint64_t next_entry);
  void read_meta(ipam::Counters& counters);
  // Writes the buffered changes. Call this before a commit.
  void flush();

  // ---- deleting old entries ----
  void cut(const ipam::AuditCut& cut);
  // Returns the id, time and hash of the very first audit entry if a cut has deleted it, and
  // otherwise nullopt.
  std::optional<ipam::AuditEntry> cut_first_entry() const;
  // Deletes up to `rows_max` audit entries that are older than the cut. Returns true if more such
  // entries remain.
  bool delete_cut_entries(std::size_t rows_max);

  // ---- the index ----
  //
  // Indexes the audit entries in `changes`, which come from one write. The changes must already
  // have been written to the tables. `before` holds the counters before the write. `flush_rows`
  // writes buffered rows so that they can be read. If `vrfs` is not nullptr, it receives the VRFs
  // that the write affects. That set is empty if the write also affects an object outside any VRF.
  void index(const std::vector<ipam::Change>& changes, const ipam::Counters& before,
             ObjectVersions& versions, const std::function<void()>& flush_rows,
             std::set<ipam::VrfId>* vrfs = nullptr);
  // Returns the id of the oldest indexed entry. All later entries are indexed too.
  std::uint64_t indexed_from() const { return indexed_from_; }
  bool has_unindexed_entries() const { return indexed_from_ > cut_.id.value() + 1; }
  void index_older_entries(ObjectVersions& versions, std::size_t count);
  AuditPlaces& places() { return places_; }

 private:
  struct NetworkPlaces {
    AuditKey network;
    ipam::VrfId vrf;
    std::vector<AuditKey> labels;
  };
  struct NewObjects;

  void add_actor_and_action(const ipam::AuditEntry& entry);
  void add_labels(ipam::AuditId entry, const ipam::Metadata& metadata);
  void add(ipam::AuditId entry, ipam::VrfId vrf);
  void add(ipam::AuditId entry, const ipam::Network& network, const AuditKey& place);
  bool add(const ipam::AuditEntry& entry, const ipam::Allocation& allocation,
           ObjectVersions& versions, const std::function<void()>& flush_rows);
  void add_by_versions(const ipam::AuditEntry& entry, ObjectVersions& versions);
  void add_version(const ipam::AuditEntry& entry, const ipam::PlanObject& object, ipam::Revision at,
                   ObjectVersions& versions);

  sqlite::Connection& connection_;
  AuditPlaces places_;
  ipam::AuditCut cut_;
  base::Sha256 first_hash_{};
  ipam::TimeMs first_time_ = 0;
  std::uint64_t indexed_from_ = 1;
  bool has_new_meta_ = false;
  // A cache of each network's index keys, by network id.
  std::unordered_map<std::uint64_t, NetworkPlaces> networks_;
  // The VRFs that the current write affects. They are collected only if the caller of index()
  // passes `vrfs`.
  std::optional<std::set<ipam::VrfId>> vrfs_of_write_;
};

}  // namespace state
