// GET /addresses lists the allocations of many networks, and GET /observations lists their
// discovery findings.
#include <algorithm>
#include <set>
#include <utility>

#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/discovery/finding_filter.hpp"
#include "api/discovery/finding_sieve.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/finding.hpp"
#include "api/filter/sparse_hosts.hpp"
#include "api/filter/vrf_counts.hpp"
#include "api/query/address_walk.hpp"
#include "api/query/first_hosts.hpp"

namespace api {
namespace {

// The maximum number of candidates to take from an index. With more candidates, the list walks
// through all networks, because so many matches fill a page quickly.
constexpr std::size_t indexed_addresses_max = 20'000;
// The same for the text index, in which a common word has many more candidates.
constexpr std::size_t sifted_addresses_max = 2000;

void write_network_place(JsonWriter& json, const ipam::PinnedView& plan,
                         const ipam::Network& network) {
  json.prefix("network", network.prefix);
  json.text("vrf", plan.vrf(network.vrf)->name);
}

// A walk that visits only the addresses of `matches_` and those that `sieve_` finds. Without
// either, it visits all addresses.
class NarrowedWalk : public AddressWalk {
 public:
  using AddressWalk::AddressWalk;

 protected:
  // Like walk(), for a range that the indexes do not narrow any further.
  virtual std::optional<ipam::Address> walk_all(const ipam::PinnedView& plan,
                                                const ipam::Network& network,
                                                const ipam::AddressRange& range) = 0;

  // The conditions on VRFs and addresses are removed, because the walk applies them itself.
  Candidates indexed_hosts() const {
    return {ipam::Table::allocations,
            filter().without(object_fields::vrf_id).without(object_fields::addresses)};
  }

  // Sets `matches_` to the allocations that pass `rest`, unless there are too many candidates.
  Task<> collect_matches(Steps& steps, const ipam::PinnedView& plan, Candidates& candidates,
                         const Filter& rest) {
    const std::size_t count_max =
        candidates.is_selective() ? indexed_addresses_max : sifted_addresses_max;
    std::set<AddressPlace> matches;
    std::uint64_t next_id = 1;
    for (std::size_t visits = 0; visits <= count_max;) {
      candidates.gather(plan.current(), plan.current());
      const std::size_t earlier = visits;
      bool is_paused = candidates.is_indexing_hostnames();
      const auto collect = [&](const ipam::Allocation& allocation) {
        next_id = allocation.id.value();
        is_paused =
            is_step_over(visits - earlier, list_visits_max) || candidates.ends_step(next_id);
        if (is_paused) return false;
        ++visits;
        const ipam::Network* const network = caller().network(plan, allocation.network_id);
        if (network != nullptr && rest.admits(allocation, network))
          matches.insert({network->vrf, allocation.first});
        return true;
      };
      if (!is_paused) candidates.visit<ipam::Allocation>(plan.current(), plan, next_id, collect);
      if (!is_paused) {
        matches_ = std::move(matches);
        count_visits(visits - earlier);
        co_return;
      }
      co_await steps.yield();
    }
  }

  std::optional<NetworkScans> scans_;
  const MacVendors* vendors_ = nullptr;
  std::optional<std::set<AddressPlace>> matches_;
  std::optional<FindingSieve> sieve_;

 private:
  std::optional<AddressPlace> skip(const ipam::PinnedView&, const AddressPlace& from) final {
    if (!matches_ && !sieve_) return from;
    std::optional<AddressPlace> start;
    if (sieve_) {
      std::size_t work = 0;
      const auto range = sieve_->next(from.vrf, from.address, work);
      count_visits(work);
      start = range ? AddressPlace{from.vrf, range->first} : AddressPlace{from.vrf + 1};
      if (range) last_candidate_ = range->last;
    }
    if (!matches_) return start;
    const auto match = matches_->lower_bound(from);
    if (match == matches_->end() || (start && *start <= *match)) return start;
    last_candidate_ = match->address;
    return *match;
  }

  std::optional<ipam::Address> walk(const ipam::PinnedView& plan, const ipam::Network& network,
                                    const ipam::AddressRange& range) final {
    const ipam::Address last = std::min(range.last, last_candidate_.value_or(range.last));
    const std::optional<ipam::Address> rest = walk_all(plan, network, {range.first, last});
    if (rest || last == range.last) return rest;
    return ipam::Address{last.family, last.value + 1};
  }

  std::optional<ipam::Address> last_candidate_;  // This ends the range that skip() has found.
};

class AllocatedAddresses final : public NarrowedWalk {
 public:
  using NarrowedWalk::NarrowedWalk;

 private:
  std::optional<std::uint64_t> known_count(const ipam::StateMachine& state) const override {
    if (!has_all_addresses()) return std::nullopt;
    return count_by_vrf(state, ipam::Table::allocations, filter(), caller());
  }

  Task<> prepare(Steps& steps, const ipam::PinnedView& plan) override {
    vendors_ = steps.view().vendors;
    scans_.emplace(plan.current());
    Candidates candidates = indexed_hosts();
    if (candidates.is_selective()) co_await collect_matches(steps, plan, candidates, filter());
    if (matches_) co_return;
    hosts_ = SparseHosts(filter(), caller().vrfs);
    if (FindingSieve::narrows(filter()))
      sieve_.emplace(*scans_, filter(), FindingSieve::Items::allocations, ~FindingStatuses());
  }

  std::optional<ipam::Address> walk_all(const ipam::PinnedView& plan, const ipam::Network& network,
                                        const ipam::AddressRange& range) override {
    if (hosts_.collect(plan)) {
      count_visits(list_visits_max);
      return range.first;
    }
    std::optional<ipam::Address> rest;
    hosts_.visit(plan, network.id, range.first.value, [&](const ipam::Allocation& one) {
      if (range.last < one.first) return false;
      const bool is_due = may_visit();
      const bool is_match = is_due && filter().admits(one, &network);
      if (is_match) hosts_.note_match(wants_texts());
      if (!is_due || (is_match && !add_host(plan, network, one))) rest = one.first;
      return !rest && one.last < range.last;
    });
    return rest;
  }

  bool add_host(const ipam::PinnedView& plan, const ipam::Network& network,
                const ipam::Allocation& host) {
    if (first_hosts() == nullptr)
      return add({network.vrf, host.first}, wants_texts() ? text_of(plan, network, host) : "");
    const FirstHosts::Place place{network.vrf.value(), host.first.family, host.first.value};
    if (std::string* const row = first_hosts()->offer(host, place))
      *row = text_of(plan, network, host);
    return true;
  }

  std::string text_of(const ipam::PinnedView& plan, const ipam::Network& network,
                      const ipam::Allocation& allocation) {
    std::string text;
    JsonWriter json(text);
    json.begin_object();
    write_allocation_fields(json, allocation);
    write_network_place(json, plan, network);
    json.key("observation");
    if (const auto found = scans_->finding_of(allocation))
      write_finding(json, found->first, found->second, {plan.current(), vendors_});
    else
      json.null();
    json.end_object();
    return text;
  }

  SparseHosts hosts_;
};

class ObservedAddresses final : public NarrowedWalk {
 public:
  ObservedAddresses(AddressWalkRequest request, FindingStatuses statuses)
      : NarrowedWalk(std::move(request)), statuses_(statuses) {}

 private:
  bool has(FindingStatus status) const { return statuses_.test(static_cast<std::size_t>(status)); }

  Task<> prepare(Steps& steps, const ipam::PinnedView& plan) override {
    vendors_ = steps.view().vendors;
    Candidates candidates = indexed_hosts();
    // Few allocated hosts have one of the other statuses, so the sieve finds those faster.
    const bool wants_many =
        has(FindingStatus::ok) || has(FindingStatus::stale) || has(FindingStatus::unseen);
    // A filter sees a block as one of its addresses, so walk_all() alone can decide.
    const Filter none;
    const bool is_worth_sifting = candidates.has_sieve() && has_all_addresses();
    if (wants_many && (candidates.is_selective() || is_worth_sifting))
      co_await collect_matches(steps, plan, candidates, none);
    using enum FindingSieve::Items;
    sieve_.emplace(scans_.emplace(plan.current()), filter(),
                   matches_ ? findings_without_hosts : findings, statuses_);
  }

  std::optional<ipam::Address> walk_all(const ipam::PinnedView& plan, const ipam::Network& network,
                                        const ipam::AddressRange& range) override {
    const ipam::StateMachine& state = plan.current();
    const auto newest = scans_->newest_day(network);
    if (!newest) return std::nullopt;
    // One address more than the limit is fetched, to know where the next step continues.
    const std::vector<ipam::Address> addresses = addresses_with_findings(
        state, network, range, has(FindingStatus::unseen), list_objects_max + 1);
    for (std::size_t i = 0; i < addresses.size(); ++i) {
      const ipam::Address& address = addresses[i];
      if (i == list_objects_max || !may_visit()) return address;
      const Finding finding =
          find_at(state, network, address, state.observation(address, network.vrf));
      const FindingStatus status = status_of(finding, *newest);
      if (!has(status) || !admits_finding(filter(), state, network, finding, status)) continue;
      std::string text;
      JsonWriter json(text);
      json.begin_object();
      write_finding_fields(json, finding, status, {state, vendors_});
      json.id("network_id", network.id);
      write_network_place(json, plan, network);
      json.end_object();
      if (!add({network.vrf, address}, text)) return address;
    }
    return std::nullopt;
  }

  FindingStatuses statuses_;
};

Body list_allocated_addresses(const Call& call) {
  auto request = AddressWalkRequest::read(call);
  if (!request) return Answer{request.error()};
  const auto list = std::make_shared<AllocatedAddresses>(*std::move(request));
  return Run{call.consistency, [list](Steps& steps) { return list->read(steps); }};
}

Body list_observed_addresses(const Call& call) {
  const auto statuses = read_finding_statuses(call.query);
  if (!statuses) return Answer{statuses.error()};
  auto request = AddressWalkRequest::read(call, {"status"});
  if (!request) return Answer{request.error()};
  const auto list = std::make_shared<ObservedAddresses>(*std::move(request), *statuses);
  return Run{call.consistency, [list](Steps& steps) { return list->read(steps); }};
}

}  // namespace

Routes address_list_routes() {
  using enum Problem;
  return {
      filtered({.method = http::Method::get,
                .pattern = "/addresses",
                .handler = list_allocated_addresses,
                .access = for_viewers,
                .traits = Trait::reads_data,
                .parameters = {"from", "to", "limit", "cursor", "count", "sort"},
                .group = "allocations",
                .summary = "List the active allocations of all networks, sorted by VRF and address",
                .returns = "[]AllocatedAddress",
                .problems = {invalid_parameter, invalid_cidr}},
               {"vrf", "within", "hostname", "owner", "owner_prefix", "name", "description", "tag",
                "discovery", "q"}),
      {.method = http::Method::get,
       .pattern = "/observations",
       .handler = list_observed_addresses,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"vrf", "within", "status", "filter", "from", "to", "limit", "cursor",
                      "count"},
       .group = "observations",
       .summary = "Compare the observed hosts of all scanned networks with their allocations",
       .returns = "[]ObservedAddress",
       .problems = {invalid_parameter, invalid_cidr}},
  };
}

}  // namespace api
