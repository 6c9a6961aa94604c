// Tracks which host uses which address, and which addresses are in quarantine or were observed. A
// host uses its address until its lease ends or a request releases the address. The oracle derives
// all of this from the requests, and never queries the server for free addresses.
#pragma once

#include <set>

#include "step.hpp"

namespace hosts {

class AddressOracle {
 public:
  void check(const Step& step, const Lineage& lineage);
  void grant_grace(ipam::TimeMs backup_time, ipam::TimeMs until);

  // The addresses that are in quarantine, and those that were recently observed.
  std::vector<Spot> quarantined(ipam::TimeMs now) const;
  std::vector<Spot> observed(ipam::TimeMs now) const;

 private:
  struct Wait {
    ipam::TimeMs until = 0;
    // The allocation that ended, identified by the id that it had before any undo.
    std::string host = {};
    std::string owner = {};
    std::string identity = {};  // An import with this identity may bring the host back.
  };
  using Waits = std::map<Spot, Wait>;

  void end_host(const Step& step, const Lineage& lineage, const ipam::Allocation& allocation);
  void keep_host(const Step& step, const ipam::Allocation& before, const ipam::Allocation& after);
  void start_host(const Step& step, const Lineage& lineage, const ipam::Allocation& allocation);
  void check_waits(const Step& step, const Claim& claim, const std::string& host, const Spot& spot);
  void check_position(const Step& step, const std::string& host,
                      const ipam::Allocation& allocation);
  void take_observations(const Step& step);

  // The time until which each host may rely on its address.
  std::map<ipam::AllocationId, ipam::TimeMs> leases_;
  // The hosts that a request has put on a network or broadcast address. Each host is identified by
  // the id that it had before any undo.
  std::set<std::string> outside_usable_range_;
  Waits quarantines_;
  Waits observations_;
};

}  // namespace hosts
