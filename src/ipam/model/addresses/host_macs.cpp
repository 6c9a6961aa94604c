#include "ipam/model/addresses/host_macs.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace ipam {

std::vector<MacNumber> recorded_macs(const Allocation& host) {
  std::vector<MacNumber> macs;
  if (const MacNumber first = planned_mac_of(host); first != 0) macs.push_back(first);
  if (const std::string* const more = find_value(metadata_of(host), "more_macs"))
    for (const std::string_view word : base::split_list(*more, ",;/ \t\r\n"))
      if (const MacNumber mac = parse_mac_number(word).value_or(0); mac != 0) macs.push_back(mac);
  return macs;
}

MacNumber main_mac(const std::vector<MacNumber>& macs, MacNumber mac) {
  return std::ranges::contains(macs, mac) ? macs.front() : mac;
}

Observation with_main_mac(Observation seen, const std::vector<MacNumber>& macs) {
  seen.mac = main_mac(macs, seen.mac);
  seen.other_mac = main_mac(macs, seen.other_mac);
  if (seen.other_mac == seen.mac) drop_device(seen, seen.other_mac);
  return seen;
}

void drop_device(Observation& seen, MacNumber mac) {
  if (mac != seen.other_mac) {
    if (mac != seen.mac) return;
    // A device that left long ago must not become the latest one.
    const bool keeps_other = is_recent(seen.other_mac_seen, seen.mac_seen);
    seen.mac = keeps_other ? seen.other_mac : 0;
    seen.mac_seen = keeps_other ? seen.other_mac_seen : 0;
    seen.hostname.clear();
  }
  seen.other_mac = 0;
  seen.other_mac_seen = 0;
}

}  // namespace ipam
