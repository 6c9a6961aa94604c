// Checks each step against the guarantees in the manual. Every check throws a Violation if it
// fails. The oracle can be copied, and a copy describes the state of a backup.
#pragma once

#include "address_oracle.hpp"
#include "scope_oracle.hpp"
#include "step.hpp"

namespace hosts {

class Oracle {
 public:
  void check(const Step& step, bool has_succeeded);
  // Nothing that was running at `backup_time` may end before `until`.
  void grant_grace(ipam::TimeMs backup_time, ipam::TimeMs until) {
    addresses_.grant_grace(backup_time, until);
  }

  const AddressOracle& addresses() const { return addresses_; }

 private:
  Lineage lineage_;
  AddressOracle addresses_;
  ScopeOracle scopes_;
};

// Checks that each VID belongs to only one VLAN, and that no named VLAN disappears. An implicit
// VLAN that only gets a new id is added to the lineage.
void check_vlans(const Step& step, Lineage& lineage);

// A caller changes only what its grants allow. `addresses` must not have seen the step yet.
void check_grants(const Step& step, const AddressOracle& addresses);

// `statistics` is the response to GET /stats.
void check_statistics(const Plan& plan, const json::value& statistics);

}  // namespace hosts
