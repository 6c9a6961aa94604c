// Holds the records of one zone and decides which of them to add or delete. This code does no I/O.
// Three terms describe a record:
// - It is *present* if the DNS server has it.
// - It is *implied* if the current address plan requires it.
// - It is *owned* if the address plan required it at the revision in the zone's bookmark record.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/address.hpp"
#include "syncer/dns/message.hpp"
#include "syncer/dns/options.hpp"
#include "syncer/dns/plan.hpp"
#include "syncer/dns/scope.hpp"

namespace syncer::dns {

inline constexpr std::size_t message_bytes_max = 62 * 1024;
// The maximum number of records in one RRset. With more, a BIND secondary fails every transfer of
// the zone, unless its max-records-per-type was raised.
inline constexpr std::size_t rrset_records_max = 100;

// Holds the records of one update message, without the bookmark.
struct Batch {
  std::vector<RRsetChange> changes = {};
  std::size_t records = 0;
  // True if this message advances the revision in the zone's bookmark. That happens once no
  // deletions remain to be sent.
  bool moves_revision = false;
  // If it is set, the batch only adds present records again, and this is the position of the last.
  std::optional<std::string> refreshes_until = {};
};

struct Deletion {
  Record record;
  bool is_lease = false;
};

// Says whether a host may use its name. An alias takes the highest value among its hosts.
enum class NameAccess : std::uint8_t { refused, unknown, granted };

class Zone {
 public:
  // Looks up the address record of an alias's host, which may be in another zone.
  using AccessLookup = std::function<NameAccess(const Record& address)>;

  // `scope` must outlive the zone. `present` holds the records on the DNS server. Initially, none
  // of them is owned. Only a zone with aliases needs `lookup`.
  Zone(const Scope& scope, std::vector<Record> present, AccessLookup lookup = {});
  Zone(const Zone&) = delete;
  Zone& operator=(const Zone&) = delete;

  // These five functions change which records are implied or owned. Call review() after any series
  // of such calls.
  void imply(const Record& record, const Host& host);
  void withdraw(const Record& record, const Host& host, Ending ending);
  void own(const Record& record, const Host& host, Ending ending);
  void own_implied();
  // Owns the implied records, except those of allocations that are newer than all published ones.
  void own_all_but_newest();
  void own_nothing();
  // Returns whether the record is present although the current plan does not imply it.
  bool is_leftover(const Record& record) const;
  // Decides what to do with the records of each name that has changed since the last review.
  void review();
  // Makes the next review look up the hosts of all aliases again.
  void recheck_aliases();
  // Prevents the deletion of aliases whose hosts were refused their names.
  void spare_aliases() { spares_aliases_ = true; }
  // Returns `unknown` if the address record is not implied.
  NameAccess access_of(const Record& address) const;

  // Returns the records for the next update message. Deletions are sent first. Additions are
  // included only if no deletions remain for a later message.
  // REQUIRES: imply() and withdraw() are not called until the batch is accepted or abandoned.
  Batch next_batch(std::size_t records_max, const Options& options) const;
  // Returns a batch that adds the owned records after `position` again, with their present TTLs.
  // The first position is the empty string. The batch is empty if no record remains.
  Batch next_refresh(std::string_view position, std::size_t records_max,
                     const Options& options) const;
  void accept(const Batch& batch);
  // Undoes accept(). REQUIRES: the batch has only additions, and owns_exactly_implied() was true
  // before accept().
  void retract(const Batch& batch);
  // Marks the data from the zone transfer as possibly outdated. Later updates no longer require a
  // name to be completely unused, because other DNS clients may have added records of other types.
  void mark_stale() { is_fresh_ = false; }
  // Marks the record as a conflict. Call this when the DNS server has refused to add or delete it.
  // A record that is not implied loses its owner when the bookmark's revision advances.
  void reject(const Record& record, const std::string& reason);

  // Returns the report rows that were added since the last call. They describe conflicts, and
  // records that are kept instead of deleted.
  std::vector<Row> take_notes();
  // Visits the records that ipam adopts. These records already exist on the server, and become
  // owned when the bookmark's revision advances.
  void for_each_adoption(const std::function<void(const Row&)>& visit) const;
  // Visits the rows of a dry run: the pending changes, the RRsets with addresses in several
  // networks, and the records that ipam does not own.
  void preview(const std::function<void(const Row&)>& visit) const;

  // Returns the records, other than PTR, whose deletion was decided since the last call.
  std::vector<Deletion> take_deletions() { return std::exchange(new_deletions_, {}); }
  // Visits the records that ipam does not manage and that point to an address or a host.
  using ForeignVisitor =
      std::function<void(std::string_view name, Type type, std::string_view value)>;
  void for_each_foreign(const ForeignVisitor& visit) const;
  // Returns whether the name has an address, an alias or a delegation after the pending changes.
  bool resolves(std::string_view name) const;
  // Returns whether the name has a record of another type, or a wildcard may cover it.
  bool has_other_answer(std::string_view name) const;

  std::string implied_sum() const;
  std::string owned_sum() const;
  bool owns_exactly_implied() const { return unsettled_.empty(); }
  bool has_changes() const { return !deletions_.empty() || !additions_.empty(); }
  // Returns whether the name has a CNAME or lies at or below a delegation or a DNAME.
  bool is_redirected(const std::string& name) const;
  // Counts the records that the address plan requires and the records on the server. This iterates
  // over the whole zone.
  Summary count() const;
  // Counts the owned records that are present on the server.
  std::size_t owned_count() const { return owned_count_; }
  std::size_t conflict_count() const { return conflicts_.size(); }
  std::vector<std::string> describe_conflicts(std::size_t count_max) const;
  // Returns the number of pending deletions that count toward the limit on mass deletions. Records
  // of leases do not count.
  std::size_t guarded_deletions() const { return guarded_deletions_; }

 private:
  class Packer;

  enum class Verdict : std::uint8_t {
    none,
    add,
    adopt,
    remove,
    remove_lease,
    // The record is added in a later message. A CNAME and another record cannot replace each other
    // within one message, because the server checks the prerequisites first.
    add_later,
    // This verdict and all later ones are reported to the user.
    hand_back,
    keep_name_server,
    keep_delegated,
    keep_dhcp,
    // This verdict and all later ones are conflicts.
    foreign,
    other_network,
    outside_domain,
    aliased,
    computed,
    apex,
    name_in_use,
    other_alias,
    host_refused,
    host_unknown,
    dhcp,
    delegated,
    too_many,
    rejected,
  };
  struct State {
    NameClaim claim = {};  // That of the host that implies the record.
    std::uint32_t ttl = 0;
    // The number of hosts that require this record. It can exceed 1 if two hosts have the same
    // alias, or briefly while an event is applied.
    std::int32_t implied = 0;
    Type type = Type::a;
    Verdict verdict = Verdict::none;
    NameAccess access = NameAccess::granted;  // Only an alias can have another value.
    // Says how to treat the record once the address plan no longer requires it.
    Ending ending = {};
    bool is_present = false;
    bool is_owned = false;
    bool is_counted = false;  // True if the record is included in owned_count_.

    bool is_wanted() const { return implied > 0 && access == NameAccess::granted; }
    bool is_leaving() const {
      return verdict == Verdict::remove || verdict == Verdict::remove_lease;
    }
  };
  // The key is the line "name type value", so the records of a name and of an RRset are adjacent.
  using Records = std::map<std::string, State, std::less<>>;
  using Entry = Records::value_type;
  using Names = std::set<std::string, std::less<>>;

  // Summarizes one group of the records at a name: either its CNAME records or all its other
  // records.
  struct Usage {
    bool is_present = false;
    // True if the group has a record that will remain on the server. An alias that only gets a new
    // target counts as remaining.
    bool stays = false;
    const NameClaim* best = nullptr;  // The claim with the lowest rank among the implied records.
  };

  State& touch(const Record& record);
  void review_aliases(bool may_grant);
  void review_name(Records::iterator& next);
  bool is_misleading(std::string_view name, const State& state) const;
  Verdict verdict_on_present(std::string_view name, const State& state) const;
  Verdict verdict_on_name(std::string_view name, Type type, Usage aliases, Usage others) const;
  static std::optional<std::uint64_t> renamed_holder(Records::iterator first,
                                                     Records::iterator end);
  void review_additions(Records::iterator first, Records::iterator end, Verdict verdict,
                        std::optional<std::uint64_t> preferred);
  // Returns the conflict of a missing record with the records that its name will have, and the
  // record that causes it. The verdict is `none` if there is no conflict.
  static std::pair<Verdict, const Entry*> conflict_of(const State& state,
                                                      const std::vector<const Entry*>& members);
  // Stores the verdict for a record. If the verdict is a conflict, `rival` is the conflicting
  // record.
  void set_verdict(Entry& entry, Verdict verdict, const Entry* rival = nullptr);
  std::string reason_of(Verdict verdict, const Entry* rival) const;
  bool is_delegated(std::string_view name) const;
  bool is_unused(Records::const_iterator member) const;
  RRsetChange unchanged(std::string_view line, std::uint32_t ttl) const;
  void preview_shared(const std::function<void(const Row&)>& visit) const;

  const Scope& scope_;
  Records records_;
  AccessLookup lookup_;
  // For each target and each of its aliases, the addresses of the hosts that imply the alias.
  std::map<std::string, std::map<std::string, std::multiset<ipam::Address>>, std::less<>> aliases_;
  Names touched_targets_;  // The aliases of these targets need a review.
  bool spares_aliases_ = false;
  Names cuts_;  // These names have a delegation or a DNAME.
  Names name_servers_;
  std::vector<Record> services_;  // The NS records, and those for which is_service() holds.
  Names dhcp_names_;  // These names have a DHCID record (RFC 4701).
  Names computed_names_;  // These names have an ALIAS or LUA record of PowerDNS.
  // These names have a record of a type other than A, AAAA, PTR and CNAME.
  Names otherwise_used_;
  // The original letter case of PTR values, by the key of records_. PowerDNS deletes a single PTR
  // value only if the letter case matches.
  std::map<std::string, std::string, std::less<>> spellings_;
  // The prefix of each network by ID, for use in conflict messages.
  std::map<std::uint64_t, ipam::Prefix> prefixes_;
  bool is_fresh_ = true;  // True until mark_stale() is called.
  // True after the first call of review(). That call covers every name, so touched_ is not filled
  // before it.
  bool is_reviewed_ = false;
  // The names that need a review. Each has a trailing space, so it is a prefix of keys in records_.
  Names touched_;
  // The views in the following sets point to the keys of records_.
  std::set<std::string_view> deletions_;
  std::set<std::string_view> additions_;
  std::set<std::string_view> adoptions_;
  std::set<std::string_view> foreign_;  // PTR records are not included.
  // The records that are either owned or implied, but not both.
  std::set<std::string_view> unsettled_;
  std::map<std::string_view, std::string> conflicts_;  // The values are the reasons.
  std::vector<Row> notes_;
  std::vector<Deletion> new_deletions_;
  std::size_t owned_count_ = 0;
  std::size_t guarded_deletions_ = 0;
};

}  // namespace syncer::dns
