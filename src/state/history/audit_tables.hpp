// The tables of format 12, which keep the audit log bounded and searchable.
//
// `audit_meta` has the checkpoint of the latest cut, which is the point up to which old entries
// were deleted. The entry at the cut stays in `audit` until the next cut, so that its successor has
// a previous hash, but no query returns it. The row also has the hash and time of the very first
// entry, which identify the cluster.
//
// `audit_places` is the index of audit_places.hpp. A migration must not take long, so the entries
// that existed before the migration are indexed later in small steps, newest first. Only Database
// uses this class.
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
  explicit AuditTables(sqlite::Connection& connection);

  // Must be called once, in the transaction of the migration.
  void begin(std::uint64_t next_entry);
  void read_meta(ipam::Counters& counters);
  // Writes the buffered changes. Call this before a commit.
  void flush();

  // ---- the cut ----
  void cut(const ipam::AuditCut& cut);
  // Returns the id, time and hash of the very first audit entry if a cut has deleted it, and
  // otherwise nullopt.
  std::optional<ipam::AuditEntry> cut_first_entry() const;
  // Deletes at most this many entries before the cut, and returns true if more are left.
  bool delete_cut_entries(std::size_t rows_max);

  // ---- the index ----
  //
  // Indexes the audit entries among the changes of one write, which the tables must already hold.
  // `before` holds the counters before the write, and `flush_rows` makes buffered rows readable.
  // Unless `vrfs` is nullptr, it receives the VRFs that the write affects, or an empty set if the
  // write also affects something that belongs to no VRF.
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
    Place network;
    ipam::VrfId vrf;
    std::vector<Place> labels;
  };
  struct NewObjects;

  void add_actor_and_action(const ipam::AuditEntry& entry);
  void add_labels(ipam::AuditId entry, const ipam::Metadata& metadata);
  void add(ipam::AuditId entry, ipam::VrfId vrf);
  void add(ipam::AuditId entry, const ipam::Network& network);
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
  std::unordered_map<std::uint64_t, NetworkPlaces> networks_;  // a cache, by id
  // This is set only if the caller of index() asks for the VRFs.
  std::optional<std::set<ipam::VrfId>> vrfs_of_write_;
};

}  // namespace state
