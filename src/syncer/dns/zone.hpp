// Holds the records of one zone and decides what happens to each. A record can be *present* on the
// DNS server, *implied* by the current plan, and *owned*, which means that the plan implied it at
// the bookmark's revision. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"
#include "syncer/dns/message.hpp"
#include "syncer/dns/options.hpp"
#include "syncer/dns/plan.hpp"

namespace syncer::dns {

inline constexpr std::size_t message_bytes_max = 62 * 1024;
// A message must be able to list an RRset twice, as a prerequisite and as deletions.
inline constexpr std::size_t rrset_records_max = 500;

// Knows which hosts belong to a zone, and which records a more specific listed zone covers.
class Scope {
 public:
  Scope(std::string zone, const std::vector<std::string>& listed);

  const std::string& zone() const { return zone_; }
  // The row has the action "skip" if the name is unusable, and "add" otherwise.
  std::optional<Row> row_of(const Host& host) const;
  bool is_covered(std::string_view name) const;

 private:
  std::string zone_;
  std::optional<ipam::Prefix> reverse_;
  std::vector<std::string> inner_zones_;
  std::vector<ipam::Prefix> inner_prefixes_;
};

// Holds the records of one update message, without the bookmark.
struct Batch {
  std::vector<RRsetChange> changes = {};
  std::size_t records = 0;
  bool moves_revision = false;  // No deletion remains after this message.
};

class Zone {
 public:
  // `scope` outlives the zone. A new zone owns nothing.
  Zone(const Scope& scope, std::vector<Record> present);
  Zone(const Zone&) = delete;
  Zone& operator=(const Zone&) = delete;

  // After a series of these three, review() must be called.
  void imply(const Record& record, bool is_added, bool is_lease);
  void own(const Record& record, bool is_lease);
  void own_implied();
  // Decides about the RRsets that have changed.
  void review();

  // Returns the next message: deletions first, and additions only together with the last deletion
  // or after it. REQUIRES: no imply() before the message is accepted or abandoned.
  Batch next_batch(std::size_t records_max, const Options& options) const;
  void accept(const Batch& batch);
  // Undoes accept(). REQUIRES: the batch only adds, and owns_exactly_implied() held before it.
  void retract(const Batch& batch);
  // Stops assuming that a name is unused because the transfer did not have it. Others may add
  // records of any type later, which must not fail an update.
  void mark_stale();
  // Turns an addition into a conflict.
  void reject(const Record& record, const std::string& reason);

  // Returns the conflicts and the protected records that were found since the last call.
  std::vector<Row> take_notes();
  // Visits all outstanding deletions and additions, and then the foreign records.
  void preview(const std::function<void(const Row&)>& visit) const;

  std::string implied_sum() const;
  std::string owned_sum() const;
  bool owns_exactly_implied() const { return unsettled_.empty(); }
  bool has_changes() const { return !deletions_.empty() || !additions_.empty(); }
  // Returns whether the name has a CNAME or lies at or below a delegation or a DNAME.
  bool is_redirected(std::string_view name) const;
  std::size_t owned_count() const { return owned_count_; }  // It counts only present records.
  std::size_t conflict_count() const { return conflict_count_; }
  std::size_t guarded_deletions() const { return guarded_deletions_; }  // It excludes leases.

 private:
  enum class Verdict : std::uint8_t {
    none, add, remove, remove_lease, keep_name_server, keep_delegated,
    // The others are conflicts.
    foreign, alias, delegated, too_many, rejected,
  };
  struct State {
    std::uint32_t ttl = 0;
    std::int32_t implied = 0;  // Two allocations can imply the record in the middle of an event.
    Type type = Type::a;
    Verdict verdict = Verdict::none;
    bool is_present = false;
    bool is_owned = false;
    bool is_lease = false;
    bool is_counted = false;  // It is included in owned_count_.
  };
  // The key is the line "name type value", so the records of an RRset are adjacent.
  using Records = std::map<std::string, State, std::less<>>;
  using Names = std::set<std::string, std::less<>>;

  State& touch(const Record& record);
  void review_rrset(Records::iterator& next);
  Verdict verdict_on_deletion(std::string_view name, const State& state) const;
  void set_verdict(const std::string& line, State& state, Verdict verdict);
  static std::string reason_of(Verdict verdict);
  bool is_delegated(std::string_view name) const;
  bool is_unused(Records::const_iterator member) const;
  RRsetChange unchanged(std::string_view line, std::uint32_t ttl) const;

  const Scope& scope_;
  Records records_;
  Names aliases_;
  Names cuts_;  // These names have a delegation or a DNAME.
  Names name_servers_;
  Names otherwise_used_;  // These names have a type that the synchronization does not manage.
  bool is_fresh_ = true;  // It is cleared by mark_stale().
  bool is_reviewed_ = false;  // The first review covers every RRset, so nothing is tracked before.
  Names touched_;             // Each is the beginning "name type " of an RRset that needs a review.
  // These refer to the keys of records_.
  std::set<std::string_view> deletions_;
  std::set<std::string_view> additions_;
  std::set<std::string_view> unsettled_;  // Each is either owned or implied, but not both.
  std::vector<Row> notes_;
  std::size_t owned_count_ = 0;
  std::size_t conflict_count_ = 0;
  std::size_t guarded_deletions_ = 0;
};

}  // namespace syncer::dns
