// Checks each step against the guarantees in the manual. Every check throws a Violation if it
// fails. The oracle can be copied, and a copy describes the state of a backup.
#pragma once

#include "address_oracle.hpp"
#include "scope_oracle.hpp"
#include "step.hpp"

namespace hosts {

class Oracle {
 public:
  // Command version 3 loses protections so often that a run would end before an address is given
  // away, and its runs exist to show that the oracle notices the latter.
  explicit Oracle(ipam::CommandVersion version)
      : compares_protections_(version > 3),
        checks_vacating_(version >= 12),
        checks_nat_(version >= 14) {}

  void check(const Step& step, bool has_succeeded);
  // Applies the grace period of a restore. A lease or quarantine that was active at `backup_time`
  // may not end before `until`.
  void grant_grace(ipam::TimeMs backup_time, ipam::TimeMs until) {
    addresses_.grant_grace(backup_time, until);
  }

  const AddressOracle& addresses() const { return addresses_; }

 private:
  bool compares_protections_;
  bool checks_vacating_;  // Version 12 vacates nothing, and shows that the oracle notices that.
  bool checks_nat_;
  Lineage lineage_;
  AddressOracle addresses_;
  ScopeOracle scopes_;
};

// Checks that no address lost a protection by accident.
void check_protections(const Step& step);

// Checks that exactly the addresses which the manual names become vacated, that they stay so, and
// that no choice takes one.
void check_vacating(const Step& step);

// Checks that each VID belongs to only one VLAN, and that no named VLAN disappears. If an implicit
// VLAN merely gets a new id, that id is recorded in `lineage`.
void check_vlans(const Step& step, Lineage& lineage);

// Checks that the caller changed only what its grants allow. Call it before `addresses` has
// processed the step.
void check_grants(const Step& step, const AddressOracle& addresses);

// Checks that `statistics`, the response to GET /stats, agrees with the address plan.
void check_statistics(const Plan& plan, const json::value& statistics);

}  // namespace hosts
