// Finds candidate ids for a Filter, so that a walk through the objects in id order can skip the
// others. It uses the term index, the hostname index and the prefix trees, and a sieve (sieve.hpp)
// for the other conditions on allocations. The caller must still check every visited object against
// the filter. This code does no I/O.
//
// The indexes describe the current state. An object that has changed since a PinnedView was opened
// is therefore always a candidate.
//
// Allocations are not indexed by id for conditions on their network or address. Their ids are
// collected network by network during the walk, which is called gathering. If many objects match,
// the walk fills a page before the gathering ends. If few match, the gathering ends first, and the
// walk can then skip the other ids.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <type_traits>
#include <vector>

#include "api/filter/filter.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace api {

class Sieve;
struct Clue;

// Visits the objects of a StateMachine or a PinnedView in id order, starting at the id `from`.
template <class Object, class Plan>
void visit_by_id(const Plan& plan, std::uint64_t from,
                 const std::function<bool(const Object&)>& visit) {
  const decltype(Object::id) id(from);
  if constexpr (std::is_same_v<Object, ipam::Network>) plan.visit_networks(id, visit);
  else if constexpr (std::is_same_v<Object, ipam::Allocation>) plan.visit_allocations(id, visit);
  else if constexpr (std::is_same_v<Object, ipam::Vlan>) plan.visit_vlans(id, visit);
  else plan.visit_reservations(id, visit);
}

class Candidates {
 public:
  Candidates() = default;  // Every id is a candidate.
  // Only the objects in `vrfs` can match, unless that list is empty. `clue` describes any
  // further test that the caller applies.
  // REQUIRES: the filter is resolved, and the table is not that of VLANs.
  Candidates(ipam::Table table, const Filter& filter, std::span<const ipam::VrfId> vrfs = {},
             const Clue* clue = nullptr);

  // Whether the filter has a condition whose ids an index can list.
  bool is_selective() const { return !groups_.empty() || !hostnames_.empty(); }
  bool has_sieve() const { return sieve_ != nullptr; }
  // Returns true if the owner index or the hostname index narrows the walk.
  bool has_owner_or_hostname() const { return has_owner_ || !hostnames_.empty(); }

  // Gathers candidate ids for one short step. In a point-in-time read, `networks` has the networks
  // of the earlier revision. Otherwise it is the same object as `state`. A walk that calls this
  // must do so in each step.
  void gather(const ipam::StateMachine& state, const ipam::StateMachine& networks);
  // Whether further steps of gather() can let the walk skip more ids.
  bool is_gathering() const;
  // Performs one short step of building the hostname index, which later reads also use. It gathers
  // no ids.
  void index_hostnames(const ipam::StateMachine& state);
  bool is_indexing_hostnames() const { return !hostnames_.empty() && !has_all_hostnames_; }

  // Returns the first id, starting at `from`, that may match, or ipam::number_max if none is left.
  std::uint64_t next(const ipam::StateMachine& state, std::uint64_t from) const;
  // Returns true if the sieve did not get as far as this id. The walk should continue there in its
  // next step.
  bool ends_step(std::uint64_t id) const;
  // A descending walk calls the first function before it visits a short range of ids, and the
  // second one afterwards. That one lowers `end` over ids that the sieve excludes.
  void end_step_at(std::uint64_t end);
  std::uint64_t skip_down(const ipam::StateMachine& state, std::uint64_t end);

  // Like visit_by_id(), but skips most objects that cannot match the filter. `plan` is either
  // `state` or a PinnedView of it.
  template <class Object, class Plan>
  void visit(const ipam::StateMachine& state, const Plan& plan, std::uint64_t from,
             const std::function<bool(const Object&)>& take) const {
    if (!is_selective() && !has_sieve()) return visit_by_id<Object>(plan, from, take);
    for (from = next(state, from); from < ipam::number_max;) {
      // A lookup costs more than a visit, so a run of consecutive candidates gets fewer lookups.
      std::size_t run = 0;
      visit_by_id<Object>(plan, std::exchange(from, ipam::number_max), [&](const Object& object) {
        if (!take(object)) return false;
        ++run;
        if (run > run_looked_up_max && run % run_looked_up_max != 0) return true;
        const std::uint64_t following = next(state, object.id.value() + 1);
        if (following == object.id.value() + 1) return true;
        from = following;
        return false;
      });
    }
  }

 private:
  static constexpr std::size_t run_looked_up_max = 16;

  // The ids that can meet one condition of the filter.
  struct Group {
    enum class Stage : std::uint8_t { gathering, complete, abandoned };

    std::vector<ipam::Term> own_terms = {};
    // The gathering collects the objects in each network that has one of `network_terms` or is
    // listed in `network_ids`.
    std::vector<ipam::Term> network_terms = {};
    std::vector<ipam::NetworkId> network_ids = {};  // in ascending order
    Stage stage = Stage::complete;
    // The prefixes of an address condition. The first gathering step replaces them with the ids of
    // the overlapping networks, and sets `address_min` and `address_max`.
    std::vector<ipam::Prefix> prefixes = {};
    ipam::U128 address_min = 0;
    ipam::U128 address_max = ~ipam::U128{0};
    // `network` and `address` are the position at which the gathering continues.
    std::uint64_t network = 1;
    ipam::U128 address = 0;
    // A sparse bitmap with one bit for each gathered id.
    std::map<std::uint64_t, std::uint64_t> blocks = {};
    std::vector<ipam::VrfId> vrfs = {};  // Set if the group stands for everything in these VRFs.
  };

  // Returns false if no index can list the objects that meet the condition.
  bool use_indexes(const Condition& condition);
  bool is_sieve_due(std::uint64_t id) const;
  void locate_prefixes(Group& group, const ipam::StateMachine& state) const;
  void gather_group(Group& group, const ipam::StateMachine& state,
                    const ipam::StateMachine& networks, std::size_t visits) const;
  static void add_gathered(Group& group, std::uint64_t id);
  static std::uint64_t next_gathered(const Group& group, std::uint64_t from);

  ipam::Table table_ = ipam::Table::networks;
  std::vector<Group> groups_;
  // If this is not empty, a matching allocation must have one of these hostname terms.
  std::vector<ipam::Term> hostnames_;
  bool has_all_hostnames_ = false;
  bool has_owner_ = false;
  std::shared_ptr<Sieve> sieve_;
  // The other indexes have yielded this many ids near `dense_id_`.
  mutable std::size_t dense_count_ = 0;
  mutable std::uint64_t dense_id_ = 0;
};

}  // namespace api
