// GET /addresses lists the allocations of many networks, and GET /observations lists their
// discovery findings.
#include <set>
#include <utility>

#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/discovery/finding_filter.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/finding.hpp"
#include "api/filter/sparse_hosts.hpp"
#include "api/filter/vrf_counts.hpp"
#include "api/query/address_walk.hpp"

namespace api {
namespace {

// The maximum number of candidates to take from an index. With more candidates, the list walks
// through all networks, because so many matches fill a page quickly.
constexpr std::size_t indexed_addresses_max = 20'000;

void write_network_place(JsonWriter& json, const ipam::PinnedView& plan,
                         const ipam::Network& network) {
  json.prefix("network", network.prefix);
  json.text("vrf", plan.vrf(network.vrf)->name);
}

class AllocatedAddresses final : public AddressWalk {
 public:
  using AddressWalk::AddressWalk;

 private:
  std::optional<std::uint64_t> known_count(const ipam::StateMachine& state) const override {
    if (!has_all_addresses()) return std::nullopt;
    return count_by_vrf(state, ipam::Table::allocations, filter(), caller());
  }

  // Collects the VRFs and addresses of the matching allocations, if an index can find them. The
  // walk can then skip all other addresses.
  Task<> prepare(Steps& steps, const ipam::PinnedView& plan) override {
    scans_.emplace(plan.current());
    hosts_ = SparseHosts(filter(), caller().vrfs);
    // The conditions on VRFs and addresses are removed, because the walk applies them itself.
    const Filter rest = filter().without(object_fields::vrf_id).without(object_fields::addresses);
    Candidates candidates(ipam::Table::allocations, rest);
    if (!candidates.is_selective()) co_return;
    std::set<AddressPlace> matches;
    std::uint64_t next_id = 1;
    for (std::size_t visits = 0; visits <= indexed_addresses_max;) {
      candidates.gather(plan.current(), plan.current());
      const std::size_t visits_max = visits + list_visits_max;
      bool is_paused = candidates.is_indexing_hostnames();
      const auto collect = [&](const ipam::Allocation& allocation) {
        next_id = allocation.id.value();
        is_paused = visits == visits_max || candidates.ends_step(next_id);
        if (is_paused) return false;
        ++visits;
        const ipam::Network* const network = caller().network(plan, allocation.network_id);
        if (network != nullptr && filter().admits(allocation, network))
          matches.insert({network->vrf, allocation.first});
        return true;
      };
      if (!is_paused) candidates.visit<ipam::Allocation>(plan.current(), plan, next_id, collect);
      if (!is_paused) {
        matches_ = std::move(matches);
        hosts_ = SparseHosts();
        count_visits(list_visits_max - (visits_max - visits));
        co_return;
      }
      co_await steps.yield();
    }
  }

  std::optional<AddressPlace> skip(const ipam::PinnedView&, const AddressPlace& from) override {
    if (!matches_) return from;
    const auto next = matches_->lower_bound(from);
    return next != matches_->end() ? std::optional(*next) : std::nullopt;
  }

  std::optional<ipam::Address> walk(const ipam::PinnedView& plan, const ipam::Network& network,
                                    const ipam::AddressRange& range) override {
    const bool needs_scan = !filter().required<std::string>(object_fields::discovery).empty();
    if (needs_scan && !scans_->newest_day(network)) return std::nullopt;
    if (hosts_.collect(plan)) {
      count_visits(list_visits_max);
      return range.first;
    }
    std::optional<ipam::Address> rest;
    hosts_.visit(plan, network.id, range.first.value, [&](const ipam::Allocation& one) {
      if (range.last < one.first) return false;
      const bool is_due = may_visit() && (!matches_ || one.first == range.first);
      const bool is_match = is_due && filter().admits(one, &network);
      if (is_match) hosts_.note_match(wants_texts());
      if (!is_due || (is_match && !add({network.vrf, one.first}, text_of(plan, network, one))))
        rest = one.first;
      return !rest;
    });
    return rest;
  }

  std::string text_of(const ipam::PinnedView& plan, const ipam::Network& network,
                      const ipam::Allocation& allocation) {
    std::string text;
    if (!wants_texts()) return text;
    JsonWriter json(text);
    json.begin_object();
    write_allocation_fields(json, allocation);
    write_network_place(json, plan, network);
    json.key("observation");
    if (const auto found = scans_->finding_of(allocation))
      write_finding(json, found->first, found->second);
    else
      json.null();
    json.end_object();
    return text;
  }

  std::optional<NetworkScans> scans_;
  // The VRFs and addresses of the matches, or nullopt if no index is used.
  std::optional<std::set<AddressPlace>> matches_;
  SparseHosts hosts_;
};

class ObservedAddresses final : public AddressWalk {
 public:
  ObservedAddresses(AddressWalkRequest request, FindingStatuses statuses)
      : AddressWalk(std::move(request)), statuses_(statuses) {}

 private:
  bool has(FindingStatus status) const { return statuses_.test(static_cast<std::size_t>(status)); }

  // Skips to the next observed address, because every status except `unseen` requires an
  // observation.
  std::optional<AddressPlace> skip(const ipam::PinnedView& plan,
                                   const AddressPlace& from) override {
    if (has(FindingStatus::unseen)) return from;
    AddressPlace next{from.vrf, {ipam::Family::ipv6, 0}};
    if (from.address.family == ipam::Family::ipv6) next = {ipam::VrfId(from.vrf.value() + 1), {}};
    plan.current().visit_observations(from.vrf, from.address, [&](const ipam::Observation& seen) {
      next = {from.vrf, seen.address};
      return false;
    });
    return next;
  }

  std::optional<ipam::Address> walk(const ipam::PinnedView& plan, const ipam::Network& network,
                                    const ipam::AddressRange& range) override {
    const ipam::StateMachine& state = plan.current();
    const auto newest = (scans_ ? *scans_ : scans_.emplace(state)).newest_day(network);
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
      write_finding_fields(json, finding, status);
      json.id("network_id", network.id);
      write_network_place(json, plan, network);
      json.end_object();
      if (!add({network.vrf, address}, text)) return address;
    }
    return std::nullopt;
  }

  FindingStatuses statuses_;
  std::optional<NetworkScans> scans_;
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
                .parameters = {"from", "to", "limit", "cursor", "count"},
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
