#include "api/import/doubled_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/import/import_rows.hpp"
#include "base/ascii.hpp"
#include "base/unicode.hpp"

namespace api {
namespace {

// The search blocks other requests, so it reads a limited number of existing hosts.
constexpr std::size_t compared_per_network_max = 65'536;
constexpr std::size_t compared_per_import_max = 4 * compared_per_network_max;

class DoubledHostSearch {
 public:
  DoubledHostSearch(const ImportPlan& plan, ipam::OnConflict on_conflict,
                    const ipam::StateMachine& state, const Caller& caller)
      : plan_(plan), updates_(on_conflict == ipam::OnConflict::update), state_(state) {
    for (std::size_t index = 0; index < plan.rows.size(); ++index) {
      const transfer::Object& object = plan.rows[index].object;
      const auto* const host = std::get_if<transfer::AllocationRow>(&object);
      const auto* const network = std::get_if<transfer::NetworkRow>(&object);
      if (network == nullptr && (host == nullptr || host->hostname.empty())) continue;
      const ipam::Vrf* const vrf = state.vrf(import_vrf_of(host ? host->vrf : network->vrf));
      if (vrf == nullptr || !caller.may_see(vrf->id)) continue;
      if (host != nullptr)
        note_host(*host, index, vrf->id);
      else
        listed_networks_.emplace(vrf->id, network->prefix);
    }
  }

  std::map<std::size_t, std::string> warnings() && {
    std::size_t total = 0;
    for (const auto& [id, names] : new_names_) {
      const std::size_t limit = std::min(total + compared_per_network_max, compared_per_import_max);
      if (total == limit) break;
      const ipam::Network& network = *state_.network(id);
      state_.visit_allocations_in(id, network.prefix.base, [&](const ipam::Allocation& held) {
        const auto rows = names.find(base::fold_case(held.hostname));
        if (rows != names.end() && !listed_hosts_.contains(held.id))
          for (const std::size_t index : rows->second) warn(index, held, network);
        return ++total < limit && warnings_.size() < transfer::Findings::errors_max;
      });
    }
    return std::move(warnings_);
  }

 private:
  void note_host(const transfer::AllocationRow& row, std::size_t index, ipam::VrfId vrf) {
    const ipam::Network* const network = state_.network_of(row.first, vrf);
    if (network == nullptr) return;
    const auto held = state_.allocation_of(row.first, vrf);
    const bool is_same = held && base::equal_ignoring_case(held->hostname, row.hostname);
    if (held && (is_same || updates_)) listed_hosts_.insert(held->id);
    if (!held || (!is_same && updates_))
      new_names_[network->id][base::fold_case(row.hostname)].push_back(index);
  }

  // Returns the network that contains the address once the file's networks exist.
  ipam::Prefix final_network(const ipam::Address& address, const ipam::Network& network) const {
    ipam::Prefix prefix{address, address.family == ipam::Family::ipv4 ? 32 : 128};
    for (; prefix.length > network.prefix.length; --prefix.length) {
      prefix.base.value &= prefix.mask();
      if (listed_networks_.contains({network.vrf, prefix})) return prefix;
    }
    return network.prefix;
  }

  void warn(std::size_t index, const ipam::Allocation& held, const ipam::Network& network) {
    if (warnings_.contains(index) || warnings_.size() == transfer::Findings::errors_max) return;
    const auto& row = std::get<transfer::AllocationRow>(plan_.rows[index].object);
    const ipam::Prefix shared = final_network(row.first, network);
    if (shared != final_network(held.first, network)) return;
    warnings_[index] = fmt::format(
        "the hostname {0} of {1} is already used by {2} in {3}: if the host has moved, release {2}",
        row.hostname, ipam::to_string(row.first), ipam::to_string(held.first),
        ipam::to_string(shared));
  }

  const ImportPlan& plan_;
  const bool updates_;
  const ipam::StateMachine& state_;
  // The rows that give a hostname to an address, by network and by hostname in lower case.
  std::map<ipam::NetworkId, std::map<std::string, std::vector<std::size_t>>> new_names_;
  // The file confirms or replaces the hostnames of these hosts, so they are no leftovers.
  std::set<ipam::AllocationId> listed_hosts_;
  std::set<std::pair<ipam::VrfId, ipam::Prefix>> listed_networks_;
  std::map<std::size_t, std::string> warnings_;
};

}  // namespace

std::map<std::size_t, std::string> find_doubled_hosts(const ImportPlan& plan,
                                                      ipam::OnConflict on_conflict,
                                                      const ipam::StateMachine& state,
                                                      const Caller& caller) {
  return DoubledHostSearch(plan, on_conflict, state, caller).warnings();
}

}  // namespace api
