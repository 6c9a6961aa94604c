#include "api/query/allocation_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/sparse_hosts.hpp"
#include "api/filter/vrf_counts.hpp"
#include "api/query/expansion.hpp"
#include "api/query/first_hosts.hpp"
#include "api/query/host_sources.hpp"
#include "api/query/past_plan.hpp"
#include "ipam/index/texts/text_index.hpp"

namespace api {
namespace {

// The maximum number of changed allocations that wait ahead of the window. They take about 60 MB.
constexpr std::size_t list_pending_max = 100'000;

// What all walks of one request share.
struct AllocationSource {
  Filter filter;
  Caller caller;
  std::optional<ipam::Address> from;
  bool has_ended = false;
  bool from_memory = false;  // Only the allocations that have since changed come from state.db.
  bool hides_former_vrfs = false;  // A limited caller reads an earlier revision.
  bool expands = false;
  bool expands_earlier_networks = false;
  ipam::Revision at = {};
  // These are set if the filter has exactly one, so that the list need not visit all allocations.
  std::optional<ipam::NetworkId> network_id = {};
  std::optional<ipam::Address> ip = {};
  bool by_address = false;
  ipam::Family family = ipam::Family::ipv4;  // This is the family of a list in address order.
  Candidates candidates = {};
  std::vector<ipam::HostSource> stored = {};  // These narrow a list that is not from memory.
  SparseHosts hosts = {};  // Only a list in address order uses this.
  // A filtered list of the current revision reads this view, so that concurrent writes do not send
  // it to state.db for the many ids that it skips. If the view is lost, it continues without it.
  std::shared_ptr<const ipam::PinnedView> pinned = {};
  PlanAt plan = {};  // Without that view, this has the networks if the list needs them.

  // Makes `pinned` and `plan` valid again after a suspension.
  Task<> refresh(Steps& steps) {
    if (pinned && !pinned->is_valid()) pinned.reset();
    if (!pinned && (filter.needs_network() || hides_former_vrfs || expands_earlier_networks))
      plan = co_await plan_at(steps, at);
  }

  // The network's present VRF decides, even for an ended allocation. At an earlier revision, its
  // VRF of that time must be visible too, or a filter would reveal what the network was there.
  bool may_show(const ipam::StateMachine& state, const ipam::Allocation& allocation) const {
    if (!caller.is_limited()) return true;
    if (hides_former_vrfs && !caller.network(*plan, allocation.network_id)) return false;
    return (pinned ? caller.network(*pinned, allocation.network_id)
                   : caller.network(state, allocation.network_id)) != nullptr;
  }

  std::string json_of(const ipam::StateMachine& state, const ipam::Allocation& allocation) const {
    if (!expands) return allocation_json(allocation);
    return Expansion{caller, expands_earlier_networks ? plan.get() : &state}.json_of(allocation);
  }

  bool collect_hosts(const ipam::StateMachine& state) {
    return pinned ? hosts.collect(*pinned) : hosts.collect(state, state, plan ? *plan : state);
  }
};

// Reads consecutive ranges of keys, called windows, and adds the matches of each to the body.
class AllocationWalk {
 public:
  static Task<> run(Steps& steps, AllocationSource& source, ListBody& body) {
    AllocationWalk walk(steps, source, body);
    if (!walk.move_to_start()) {
      const http::Response refusal = body.page().refuse_cursor();
      co_await steps.refuse(refusal);
    }
    while (walk.position_) {
      co_await source.refresh(steps);
      if (source.collect_hosts(steps.state())) {
        co_await body.end_step(steps);
        continue;
      }
      walk.open_window();
      if (source.ip) co_await walk.read_holders();
      else if (source.from_memory) co_await walk.read_active();
      else co_await walk.read_history();
      walk.add_window();
      if (walk.position_) co_await body.end_step(steps);
    }
  }

 private:
  using Key = ipam::U128;  // This is the number of the id, or the first address.
  using Query = ipam::AtQuery<ipam::Allocation>;
  using Visit = ipam::PinnedView::Visit<ipam::Allocation>;

  AllocationWalk(Steps& steps, AllocationSource& source, ListBody& body)
      : steps_(steps), source_(source), body_(body) {}

  // Returns false if the cursor is invalid.
  bool move_to_start() {
    const PageRequest& page = body_.page();
    if (!source_.by_address) {
      const auto id = page.start_id(steps_.state().counters().next_allocation);
      if (id && (!descending_ || *id > 1)) position_ = *id;
      return id.has_value();
    }
    ASSERT(!descending_);
    if (!page.cursor) {
      position_ = source_.from && source_.from->family == family_ ? source_.from->value : 0;
      return true;
    }
    const auto address = ipam::parse_address(page.cursor->key);
    if (!address) return false;
    family_ = address->family;
    if (address->value + 1 != 0) position_ = address->value + 1;
    return true;
  }

  // An ascending window has no end until the step has found enough.
  void open_window() {
    begin_ = *position_;
    end_.reset();
    if (descending_) {
      end_ = position_;
      const bool is_open = source_.ip || !source_.from_memory;
      begin_ = is_open ? 1 : window_.before(id_of(*end_).value(), body_.room(), bytes_);
    }
    bytes_ = 0;
  }

  // Reads the allocations that hold or held the address of the filter.
  Task<> read_holders() {
    if (source_.from_memory && steps_.view().applied == source_.at) {
      const auto current = steps_.state().allocations_holding(*source_.ip);
      co_await keep_all(current);
      co_return;
    }
    ipam::AddressQuery query{*source_.ip, list_visits_max, source_.at};
    // The holders come in id order, so a list in address order reads them all in one window.
    (descending_ ? query.before : query.from) = id_of(source_.by_address ? 1 : *position_);
    std::vector<ipam::Allocation> holders;
    while (true) {
      holders = co_await steps_.ask<std::vector<ipam::Allocation>>(query);
      co_await source_.refresh(steps_);
      co_await keep_all(holders);
      if (holders.size() < query.limit) co_return;
      if (!source_.by_address) break;
      query.from = holders.back().id + 1;
    }
    if (descending_) begin_ = holders.back().id.value();
    else end_ = holders.back().id.value() + 1;
  }

  // Reads the window from memory, and then what has since changed from state.db.
  Task<> read_active() {
    for (auto rest = scan_memory(begin_); rest; rest = scan_memory(*rest)) co_await pause();
    if (descending_) begin_ = source_.candidates.skip_down(steps_.state(), id_of(begin_).value());
    if (source_.pinned || steps_.view().applied == seen_) {
      if (descending_) skip_unused();
      co_return;
    }
    Query query{.at = seen_, .visits_max = list_visits_max, .only_superseded = true};
    if (source_.by_address) {
      query.network_id = source_.network_id;
      seen_ = steps_.view().applied;
    }
    co_await read_stored(query);
  }

  // Reads one piece, with which the window ends. The first piece assumes that everything matches.
  Task<> read_history() {
    piece_size_ = source_.filter.is_empty()
                      ? body_.room()
                      : std::clamp(2 * piece_size_, body_.room(), list_visits_max);
    const ipam::HostsQuery query{.at = source_.at,
                                 .from = id_of(begin_),
                                 .to = id_of(end_.value_or(ipam::number_max)),
                                 .is_descending = descending_,
                                 .has_ended = source_.has_ended,
                                 .objects_max = piece_size_,
                                 .sources = source_.stored};
    const auto piece = co_await steps_.ask<ipam::PieceAt<ipam::Allocation>>(query);
    co_await require_history(steps_, source_.at, piece.oldest);
    co_await source_.refresh(steps_);
    co_await keep_all(piece.objects);
    if (descending_) begin_ = piece.next.value();
    else if (piece.next < query.to) end_ = piece.next.value();
  }

  // Runs the query for the ids of the window, or for all ids if the list is in address order.
  Task<> read_stored(Query query) {
    if (!source_.by_address) {
      query.from = id_of(begin_);
      if (end_) query.to = id_of(*end_);
    }
    while (true) {
      const auto piece = co_await steps_.ask<ipam::PieceAt<ipam::Allocation>>(query);
      co_await require_history(steps_, source_.at, piece.oldest);
      co_await source_.refresh(steps_);
      co_await keep_all(piece.objects);
      if (has_too_many_pending()) {
        const http::Response refusal =
            problem(Problem::overloaded,
                    "too much data changed while the list was being read; send the request again");
        co_await steps_.refuse(refusal);
      }
      if (descending_ && query.from == id_of(begin_))
        begin_ = std::min<Key>(begin_, piece.unused_from.value());
      if (piece.next >= query.to) co_return;
      query.from = piece.next;
      if (!source_.by_address && !descending_) break;
    }
    // An ascending window of ids ends with its first piece.
    end_ = query.from.value();
    found_.erase(found_.lower_bound(*end_), found_.end());
  }

  // Each expanded allocation has a copy of the network, which may be large.
  bool has_too_many_pending() const {
    const bool has_copies = source_.expands && !found_.empty();
    const std::size_t bytes = has_copies ? found_.begin()->second.size() : 0;
    return found_.size() * (1 + (bytes / object_bytes_usual)) > list_pending_max;
  }

  // The first windows of a descending list are short, so they share one step of gathering.
  void gather(const ipam::StateMachine& state) {
    if (descending_ && !source_.candidates.has_sieve() && begin_ + list_visits_max > gathered_at_)
      return;
    gathered_at_ = begin_;
    source_.candidates.gather(state, source_.plan ? *source_.plan : state);
  }

  // A descending window must be read completely. Returns where it continues if the step is spent.
  std::optional<Key> scan_memory(Key from) {
    const ipam::StateMachine& state = steps_.state();
    if (source_.by_address) source_.candidates.index_hostnames(state);
    else gather(state);
    if (descending_) source_.candidates.end_step_at(id_of(*end_).value());
    const std::size_t enough = found_.size() + body_.room();
    if (scan_by_owner()) return std::nullopt;
    std::size_t visits = 0;
    std::optional<Key> rest;
    const Visit visit = [&](const ipam::Allocation& allocation) {
      const bool is_over = is_step_over(visits++, list_visits_max);
      if (!descending_ &&
          (is_over || found_.size() >= enough || bytes_ > list_step_bytes ||
           (!source_.by_address && source_.candidates.ends_step(allocation.id.value()))))
        end_ = key_of(allocation);
      if (end_ && key_of(allocation) >= *end_) return false;
      if (is_over) rest = key_of(allocation);
      else keep(allocation);
      return !is_over;
    };
    if (can_rule_out_hosts()) visit_possible_first_hosts(id_of(from), visit, visits);
    else if (!source_.by_address) visit_candidates(id_of(from).value(), visit);
    else if (!source_.pinned) source_.hosts.visit(state, *source_.network_id, begin_, visit);
    else source_.hosts.visit(*source_.pinned, *source_.network_id, begin_, visit);
    return rest;
  }

  bool can_rule_out_hosts() const {
    return body_.first_hosts() != nullptr && !descending_ && !source_.by_address &&
           !source_.pinned && !source_.candidates.is_selective() && !source_.candidates.has_sieve();
  }

  // Skips the hosts that cannot be among the first, until they have used up the step's `visits`.
  void visit_possible_first_hosts(ipam::AllocationId from, const Visit& visit,
                                  std::size_t& visits) const {
    constexpr std::size_t skipped_per_visit = 3;
    FirstHosts& first = *body_.first_hosts();
    ipam::Allocation unpacked;
    std::size_t skipped = 0;
    steps_.state().text_index().visit_hosts(from, [&](ipam::PackedAllocation host) {
      if (visits < list_visits_max && first.rules_out(host)) {
        if (++skipped % skipped_per_visit == 0) ++visits;
        return true;
      }
      host.unpack(unpacked);
      return visit(unpacked);
    });
  }

  // A list in address order normally walks its network. If the owner or the hostname has few
  // allocations, they are found by id instead, and found_ sorts them. Returns false if there are
  // too many for one step.
  bool scan_by_owner() {
    if (!source_.by_address || !source_.candidates.has_owner_or_hostname() ||
        std::exchange(has_tried_owner_, true))
      return false;
    std::vector<ipam::Allocation> owned;
    std::size_t visits = 0;
    visit_candidates(1, [&](const ipam::Allocation& allocation) {
      if (allocation.network_id == source_.network_id) owned.push_back(allocation);
      return ++visits <= list_visits_max;
    });
    if (visits > list_visits_max) return false;
    for (const ipam::Allocation& allocation : owned) {
      keep(allocation);
      if (bytes_ <= list_step_bytes && !is_step_spent()) continue;
      bytes_ = 0;  // The walk that follows must make progress.
      return false;
    }
    return true;
  }

  // Extends a descending window over the ids below it that cannot match.
  void skip_unused() {
    begin_ = skip_unused_ids(id_of(begin_).value(), [this](std::uint64_t id) {
      std::uint64_t lowest = ipam::number_max;
      visit_candidates(id, [&lowest](const ipam::Allocation& found) {
        lowest = found.id.value();
        return false;
      });
      return lowest;
    });
  }

  void visit_candidates(std::uint64_t from, const Visit& visit) const {
    const ipam::StateMachine& state = steps_.state();
    if (source_.pinned) source_.candidates.visit(state, *source_.pinned, from, visit);
    else source_.candidates.visit(state, state, from, visit);
  }

  Task<> pause() {
    co_await steps_.yield();
    co_await source_.refresh(steps_);
  }

  Task<> keep_all(const std::vector<ipam::Allocation>& allocations) {
    for (const ipam::Allocation& one : allocations) {
      if (is_step_spent()) co_await pause();
      keep(one);
    }
  }

  // Keeps an allocation if this version of it belongs to the rest of the list.
  void keep(const ipam::Allocation& allocation) {
    const bool is_active = allocation.status == ipam::AllocationStatus::allocated;
    if (allocation.revision > source_.at || !(is_active || source_.has_ended)) return;
    if (!source_.may_show(steps_.state(), allocation)) return;
    const ipam::Network* network = nullptr;
    if (source_.filter.needs_network())
      network = source_.pinned ? source_.pinned->network(allocation.network_id)
                               : source_.plan->network(allocation.network_id);
    if (!source_.filter.admits(allocation, network)) return;
    if (source_.from && allocation.first < *source_.from) return;
    const Key key = key_of(allocation);
    if (descending_ ? key >= *position_ : key < *position_) return;
    source_.hosts.note_match(body_.wants_texts() && body_.page().limit);
    if (FirstHosts* const first = body_.first_hosts()) {
      if (std::string* const row = first->offer(allocation, {0, family_, key})) {
        *row = source_.json_of(steps_.state(), allocation);
        bytes_ += row->size();
      }
      return;
    }
    std::string text =
        body_.wants_texts() ? source_.json_of(steps_.state(), allocation) : std::string();
    bytes_ += text.size();
    found_.emplace(key, std::move(text));
  }

  // Adds the matches of the window to the body, and moves past it.
  void add_window() {
    position_.reset();
    while (!found_.empty()) {
      const auto next = descending_ ? std::prev(found_.end()) : found_.begin();
      if (end_ && next->first >= *end_) break;
      if (!body_.add(cursor_of(next->first), next->second)) return;
      found_.erase(next);
    }
    if (!descending_) position_ = end_;
    else if (begin_ > 1) position_ = begin_;
  }

  static ipam::AllocationId id_of(Key key) {
    return ipam::AllocationId(static_cast<std::uint64_t>(key));
  }
  Key key_of(const ipam::Allocation& allocation) const {
    return source_.by_address ? allocation.first.value : Key{allocation.id.value()};
  }
  std::string cursor_of(Key key) const {
    return source_.by_address ? ipam::to_string(ipam::Address{family_, key})
                              : fmt::format("{}", id_of(key).value());
  }

  Steps& steps_;
  AllocationSource& source_;
  ListBody& body_;
  const bool descending_ = body_.page().descending;
  ipam::Family family_ = source_.family;
  // An ascending walk continues at this key, and a descending one below it. It is nullopt at the
  // end of the list or the page.
  std::optional<Key> position_;
  Key begin_ = 0;  // The window is [begin_, end_).
  std::optional<Key> end_;
  DescendingWindow window_;
  Key gathered_at_ = ~Key{0};  // This is the start of the last window that gathered candidates.
  // The matches of the window. In address order, it also has the changed allocations beyond it.
  std::map<Key, std::string> found_;
  std::size_t bytes_ = 0;             // This is the size of what was found in this window.
  ipam::Revision seen_ = source_.at;  // The changes up to this revision have been read.
  std::size_t piece_size_ = 0;
  bool has_tried_owner_ = false;
};

// Returns the length of the list in the current state, if it is known without a walk.
std::optional<std::uint64_t> known_allocation_count(const ipam::StateMachine& state,
                                                    const AllocationSource& source) {
  if (source.has_ended || source.from) return std::nullopt;
  if (source.network_id && source.filter.conditions().size() == 1)
    return state.allocation_count_in(*source.network_id);
  return count_by_vrf(state, ipam::Table::allocations, source.filter, source.caller);
}

Task<http::Response> read_allocation_page(Steps& steps, AllocationSource source,
                                          const PageRequest& page, std::optional<Moment> moment) {
  const Caller& caller = source.caller;
  source.at = co_await revision_of_page(steps, page, moment);
  std::optional<std::uint64_t> count;
  if (page.is_counted && source.at == steps.view().applied)
    count = known_allocation_count(steps.state(), source);
  co_await source.refresh(steps);
  const ipam::StateMachine* const plan = source.plan ? source.plan.get() : &steps.state();
  co_await source.filter.resolve_at(steps, *plan, source.at);

  if (caller.is_limited() || (source.from_memory && !page.cursor))
    for (const ipam::NetworkId id : source.filter.network_ids())
      if (!caller.network(steps.state(), id)) co_return network_not_found(ipam::to_string(id));
  if (source.network_id)
    if (const ipam::Network* const network = steps.state().network(*source.network_id))
      source.family = network->prefix.base.family;
  if (!source.from_memory && !source.ip)
    source.stored = co_await host_sources(steps, source.filter, caller, source.at);
  if (page.is_counted && !count && moment && !source.has_ended && !source.from)
    count = co_await count_hosts_at(steps, source.filter, caller, source.at);
  // A list in address order walks its network, so the allocations need not be gathered.
  std::span<const ipam::VrfId> vrfs;
  if (source.filter.network_ids().empty()) vrfs = caller.vrfs;
  source.candidates = Candidates(
      ipam::Table::allocations,
      source.by_address ? source.filter.without(object_fields::network_id) : source.filter, vrfs);
  if (source.by_address) source.hosts = SparseHosts(source.filter, {});
  if (source.from_memory && source.at == steps.view().applied &&
      (source.candidates.is_selective() || source.candidates.has_sieve() ||
       source.filter.needs_network())) {
    source.pinned = std::make_shared<const ipam::PinnedView>(steps.state());
    source.plan.reset();
  }
  const ListWalk walk = [&](ListBody& body) { return AllocationWalk::run(steps, source, body); };
  co_return co_await read_page(steps, source.at, page, walk, count);
}

}  // namespace

Body allocation_list(const Call& call, const Filter& filter, std::optional<ipam::Address> from,
                     bool has_ended, const PageRequest& page, std::optional<Moment> moment,
                     bool expands) {
  AllocationSource source{.filter = filter,
                          .caller = call.caller,
                          .from = from,
                          .has_ended = has_ended,
                          .from_memory = !has_ended && !moment,
                          .hides_former_vrfs = moment && call.caller.is_limited(),
                          .expands = expands,
                          .expands_earlier_networks = expands && moment};
  if (const auto ids = filter.network_ids(); ids.size() == 1) source.network_id = ids.front();
  const auto held = filter.required<WantedAddresses>(object_fields::addresses, Comparison::covers);
  if (held.size() == 1) source.ip = held.front().prefix.base;
  source.by_address = source.network_id && source.from_memory && page.sort != "id";
  return Run{call.consistency,
             [=](Steps& steps) { return read_allocation_page(steps, source, page, moment); }};
}

}  // namespace api
