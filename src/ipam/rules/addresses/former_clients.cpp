#include "ipam/rules/addresses/former_clients.hpp"

#include "base/switch_word.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace ipam {
namespace {

bool keeps_former_clients(const AddressPlan& plan, VrfId vrf, const Address& address) {
  bool is_on = true;
  const Prefix single{address, bits_of(address.family)};
  plan.vrf(vrf)->tree.for_each_containing(single, [&is_on](const NetworkState& around) {
    const std::string* const value = find_value(metadata_of(around.network), dhcp_history_key);
    if (value != nullptr) is_on = base::switch_setting(*value).value_or(is_on);
  });
  return is_on;
}

}  // namespace

void end_stay(const AddressPlan& plan, const Observation& seen, TimeMs end,
              std::vector<Change>& changes) {
  if (!seen.client.exists() || !keeps_former_clients(plan, seen.vrf, seen.address)) return;
  ClientStay stay = stay_of(seen.vrf, seen.address, seen.client, end);
  if (stay.until + former_client_ms_max > end)
    changes.emplace_back(FormerClientPut{std::move(stay)});
}

void end_replaced_stay(const AddressPlan& plan, const Observation& known, const Observation& next,
                       TimeMs now, std::vector<Change>& changes) {
  if (next.client.since == known.client.since && is_same_client(known.client, next.client)) return;
  end_stay(plan, known, next.client.exists() ? next.client.since : now, changes);
}

}  // namespace ipam
