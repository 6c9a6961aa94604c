// NetBox's `nat_inside` and `nat_outside`. Both show only the inside host's metadata `nat.netbox`,
// because Terraform sends `nat_inside: null`, which must not erase what people have recorded in
// `nat`. This code does no I/O.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/caller.hpp"
#include "ipam/state_machine.hpp"

namespace netbox {

// These two return only the single addresses that the caller can read.
std::vector<ipam::Allocation> inside_hosts_of(const ipam::StateMachine& state,
                                              const api::Caller& caller, ipam::VrfId vrf,
                                              const ipam::Address& outside);
std::vector<ipam::Allocation> outside_hosts_of(const ipam::StateMachine& state,
                                               const api::Caller& caller, ipam::VrfId vrf,
                                               const ipam::Allocation& inside);

// Returns whether the key only serves those two fields, so that it is no custom field.
bool serves_nat_fields(std::string_view key, const ipam::Metadata& metadata);

// Collects what one request changes in inside hosts.
class NatEdits {
 public:
  // Makes `inside` the only inside host of the address, or removes the present one if it is 0.
  // The error is a complaint about the field.
  std::expected<void, std::string> set_inside(const ipam::StateMachine& state,
                                              const api::Caller& caller, ipam::VrfId vrf,
                                              const ipam::Address& outside,
                                              ipam::AllocationId inside);
  // Removes an address that is deleted from those inside hosts that the caller may edit.
  void forget_outside(const ipam::StateMachine& state, const api::Caller& caller,
                      const ipam::Allocation& outside);

  // Returns the edits. Each is guarded by its host's revision, unless one of the request's own
  // `operations` edits that host. There is none for a host that they release.
  std::vector<ipam::Operation> operations_beside(
      const std::vector<ipam::Operation>& operations) const;

 private:
  struct Edit {
    ipam::Allocation before;
    ipam::Metadata metadata;
  };

  ipam::Metadata& metadata_for(const ipam::Allocation& host);
  void remove(const ipam::Allocation& host, const ipam::Address& outside);

  std::map<ipam::AllocationId, Edit> edits_;
};

}  // namespace netbox
