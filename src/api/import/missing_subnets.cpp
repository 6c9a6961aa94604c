#include "api/import/missing_subnets.hpp"

#include <algorithm>
#include <iterator>

#include "api/import/import_rows.hpp"
#include "ipam/model/imports/export_stamp.hpp"
#include "transfer/rows/plan.hpp"

namespace api {
namespace {

constexpr int proposed_ipv4_length = 24;
constexpr int proposed_ipv6_length = 64;
constexpr int proposed_growth_bits_max = 16;  // up to a /8 or a /48

ipam::Prefix subnet_around(const ipam::Address& address, int length) {
  ipam::Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

struct NeededSubnet {
  std::string vrf;
  ipam::Address address;
  ipam::Address last;
  int length_min = 0;  // that of the network which the row names
};

std::optional<NeededSubnet> subnet_needed_by(const transfer::Object& object) {
  if (const auto* const host = std::get_if<transfer::AllocationRow>(&object))
    return NeededSubnet{host->vrf, host->first, host->last,
                        host->has_network ? host->network.length : 0};
  if (const auto* const range = std::get_if<transfer::ReservationRow>(&object))
    return NeededSubnet{range->vrf, range->first, range->last};
  return std::nullopt;
}

// Shortens the proposed length until one subnet holds all addresses of the row.
void propose_length_for(const NeededSubnet& needed, SubnetLengths& proposed) {
  const bool is_ipv4 = needed.address.family == ipam::Family::ipv4;
  const int usual = is_ipv4 ? proposed_ipv4_length : proposed_ipv6_length;
  int& length = proposed.try_emplace(needed.address.family, usual).first->second;
  while (length > usual - proposed_growth_bits_max &&
         !subnet_around(needed.address, length).contains(needed.last))
    --length;
}

// The networks of the address plan, and those that the import adds.
class KnownSubnets {
 public:
  KnownSubnets(const ipam::StateMachine& state, const Caller& caller)
      : state_(state), caller_(caller) {}

  void add(const transfer::NetworkRow& row) {
    added_.emplace(row.prefix, name_of(row.vrf));
    lengths_.insert(row.prefix.length);
  }

  bool has(const NeededSubnet& needed) const {
    const ipam::Vrf* const vrf = state_.vrf(import_vrf_of(needed.vrf));
    if (vrf != nullptr && caller_.may_see(vrf->id)) {
      const ipam::Network* const stored = state_.network_of(needed.address, vrf->id);
      if (stored != nullptr && stored->prefix.length >= needed.length_min) return true;
    }
    return std::ranges::any_of(lengths_, [&](int length) {
      return length >= needed.length_min && length <= ipam::bits_of(needed.address.family) &&
             added_.contains({subnet_around(needed.address, length), name_of(needed.vrf)});
    });
  }

 private:
  static std::string name_of(const std::string& vrf) {
    return vrf.empty() ? std::string(ipam::vrf_default_name) : vrf;
  }

  const ipam::StateMachine& state_;
  const Caller& caller_;
  std::set<std::pair<ipam::Prefix, std::string>> added_;
  std::set<int> lengths_;
};

}  // namespace

void add_missing_subnets(ImportPlan& plan, const SubnetLengths& lengths,
                         const ipam::StateMachine& state, const Caller& caller) {
  const auto first_host = std::ranges::find_if(plan.rows, [](const transfer::Row& row) {
    return transfer::rank_of(row.object) == transfer::rank_max;
  });
  if (first_host == plan.rows.end()) return;
  KnownSubnets known(state, caller);
  std::vector<transfer::Row> added;
  SubnetLengths proposed = lengths;
  std::uint64_t lacking_count = 0;
  for (const transfer::Row& row : plan.rows) {
    if (const auto* network = std::get_if<transfer::NetworkRow>(&row.object)) known.add(*network);
    const std::optional<NeededSubnet> needed = subnet_needed_by(row.object);
    if (!needed || known.has(*needed)) continue;
    // The network of an exported row was probably deleted on purpose.
    if (ipam::parse_export_stamp(transfer::revision_in(row.object))) continue;
    const ipam::Family family = needed->address.family;
    if (lengths.contains(family)) {
      const int length = needed->length_min > 0 ? needed->length_min : lengths.at(family);
      const transfer::NetworkRow subnet{
          .vrf = needed->vrf, .prefix = subnet_around(needed->address, length), .is_implied = true};
      if (subnet.prefix.contains(needed->last)) {
        known.add(subnet);
        added.push_back({.position = row.position, .object = subnet, .source = row.source});
        continue;
      }
    }
    propose_length_for(*needed, proposed);
    ++lacking_count;
  }
  plan.rows.insert(first_host, std::make_move_iterator(added.begin()),
                   std::make_move_iterator(added.end()));
  if (lacking_count > 0)
    plan.advice.push_back(
        {std::string(ImportAdvice::for_subnets), subnet_lengths_text(proposed), lacking_count});
}

}  // namespace api
