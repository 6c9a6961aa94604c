// GET /networks/{id}/observations and GET /observations/summary. Observations have no history, so
// each step reads the current state.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "api/core/field_parsers.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/discovery/census.hpp"
#include "api/filter/finding.hpp"
#include "api/query/pages.hpp"

namespace api {
namespace {

struct FindingFilter {
  FindingStatuses statuses;
  std::optional<ipam::Address> from;
  std::optional<ipam::Address> to;
  std::optional<ipam::Address> after;  // the last address of the previous page
};

base::Result<FindingFilter, http::Response> read_finding_filter(const Query& query,
                                                                const PageRequest& page) {
  FindingFilter filter;
  const auto statuses = read_finding_statuses(query);
  if (!statuses) return base::fail(statuses.error());
  filter.statuses = *statuses;
  for (const auto& [name, bound] : {std::pair("from", &filter.from), std::pair("to", &filter.to)}) {
    const std::string* const text = query.find(name);
    if (text == nullptr) continue;
    *bound = ipam::parse_address(*text);
    if (!*bound)
      return base::fail(invalid_parameter(
          fmt::format("{} must be an IPv4 or IPv6 address, not {}", name, quoted(*text))));
  }
  if (page.cursor) {
    filter.after = ipam::parse_address(page.cursor->key);
    if (!filter.after) return base::fail(page.refuse_cursor());
  }
  return filter;
}

class FindingList final : public ListReader {
 public:
  FindingList(ipam::NetworkId id, const FindingFilter& filter, PageRequest page, Caller caller)
      : id_(id), filter_(filter), body_(std::move(page)), caller_(std::move(caller)) {}

  Step next(const View& view) override {
    const ipam::Network* const network = caller_.network(view.state, id_);
    if (network == nullptr) return network_not_found(ipam::to_string(id_));
    if (!revision_) {
      revision_ = view.applied;
      body_.begin(revision_);
    }
    const ipam::Address base = network->prefix.base;
    for (const auto& bound : {filter_.from, filter_.to, filter_.after})
      if (bound && bound->family != base.family)
        return invalid_parameter(fmt::format("{} is not of the same address family as {}",
                                             ipam::to_string(*bound),
                                             ipam::to_string(network->prefix)));
    if (!newest_.advance(view.state, *network, list_visits_max)) return Yield{};
    const std::vector<ipam::Address> addresses = next_addresses(view.state, *network);
    for (const ipam::Address& address : addresses) {
      if (address != filter_.after && !add(view.state, *network, address)) break;
      filter_.after = address;
    }
    return body_.step(addresses.size() < list_objects_max);
  }
  void take(const ipam::HistoryAnswer&) override {}
  ipam::Revision revision() const override { return revision_; }

 private:
  // Returns the next addresses to examine. These are the observed addresses and, if needed, the
  // first address of each allocation.
  std::vector<ipam::Address> next_addresses(const ipam::StateMachine& state,
                                            const ipam::Network& network) const {
    const ipam::Address base = network.prefix.base;
    const ipam::Address first =
        std::max({base, filter_.from.value_or(base), filter_.after.value_or(base)});
    const ipam::Address last =
        std::min(network.prefix.last(), filter_.to.value_or(network.prefix.last()));
    // Include allocations without an observation only if the filter includes `unseen`. Such
    // allocations cannot have any other status.
    const bool has_unseen = filter_.statuses.test(static_cast<std::size_t>(FindingStatus::unseen));
    return addresses_with_findings(state, network, {first, last}, has_unseen, list_objects_max);
  }

  // Adds the finding at this address to the page if it matches. Returns false if the page is full.
  bool add(const ipam::StateMachine& state, const ipam::Network& network,
           const ipam::Address& address) {
    if (state.network_of(address, network.vrf) != &network) return true;
    const Finding finding =
        find_at(state, network, address, state.observation(address, network.vrf));
    const FindingStatus status = status_of(finding, newest_.day());
    if (!filter_.statuses.test(static_cast<std::size_t>(status))) return true;
    std::string object;
    JsonWriter json(object);
    write_finding(json, finding, status);
    return body_.add(ipam::to_string(address), object);
  }

  const ipam::NetworkId id_;
  FindingFilter filter_;
  ListBody body_;
  const Caller caller_;
  NewestDay newest_;
  ipam::Revision revision_;
};

void write_finding_counts(JsonWriter& json, const FindingCounts& counts) {
  json.count("unknown", counts.unknown);
  json.count("conflict", counts.conflict);
  json.count("mismatch", counts.mismatch);
  json.count("stale", counts.stale);
}

class FindingSummary final : public ListReader {
 public:
  FindingSummary(std::optional<ipam::VrfReference> vrf, Caller caller)
      : vrf_(std::move(vrf)), caller_(std::move(caller)), census_(caller_.vrfs) {}

  Step next(const View& view) override {
    revision_ = view.applied;
    if (const auto wanted = std::exchange(vrf_, std::nullopt)) {
      const ipam::Vrf* const vrf = view.state.vrf(*wanted);
      if (vrf == nullptr || !caller_.may_see(vrf->id)) return vrf_not_found(*wanted);
      census_ = Census(std::vector{vrf->id});
    }
    if (!census_.advance(view.state, list_visits_max)) return Yield{};
    http::Response response = list_head(revision_);
    response.body = body(view.state);
    return response;
  }
  void take(const ipam::HistoryAnswer&) override {}
  ipam::Revision revision() const override { return revision_; }

 private:
  std::string body(const ipam::StateMachine& state) const {
    std::string text;
    JsonWriter json(text);
    json.begin_object();
    json.count("total", census_.counts().total);
    write_finding_counts(json, census_.counts());
    json.key("networks");
    json.begin_array();
    for (const NetworkFindings& findings : census_.networks()) {
      const ipam::Network* const network = caller_.network(state, findings.id);
      if (network == nullptr) continue;
      json.begin_object();
      json.id("network_id", network->id);
      json.prefix("cidr", network->prefix);
      json.text("vrf", state.context(*network).vrf);
      write_finding_counts(json, findings.counts);
      json.end_object();
    }
    json.end_array();
    json.end_object();
    return text;
  }

  std::optional<ipam::VrfReference> vrf_;  // This is reset once the VRF has been looked up.
  const Caller caller_;
  Census census_;
  ipam::Revision revision_;
};

Body list_observations(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  auto page = PageRequest::read(call, {});
  if (!page) return Answer{page.error()};
  const auto filter = read_finding_filter(call.query, *page);
  if (!filter) return Answer{filter.error()};
  return ReadList{call.consistency,
                  std::make_shared<FindingList>(*id, *filter, *std::move(page), call.caller)};
}

Body summarize_observations(const Call& call) {
  std::optional<ipam::VrfReference> vrf;
  if (const std::string* const name = call.query.find("vrf")) vrf = parse_vrf(*name);
  return ReadList{call.consistency, std::make_shared<FindingSummary>(std::move(vrf), call.caller)};
}

}  // namespace

Routes observation_read_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/observations/summary",
       .handler = summarize_observations,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"vrf"},
       .group = "observations",
       .summary = "Count the observed addresses that differ from the address plan",
       .returns = "ObservationSummary",
       .problems = {vrf_not_found}},
      {.method = http::Method::get,
       .pattern = "/networks/{id}/observations",
       .handler = list_observations,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"status", "from", "to", "limit", "cursor"},
       .group = "observations",
       .summary = "Compare the observed hosts of a network with its allocations, sorted by address",
       .returns = "[]Observation",
       .problems = {network_not_found, invalid_parameter}},
  };
}

}  // namespace api
