// Predicts which site, tenant and VLAN a write gives an object, and which of them are new. It
// serves GET /placement and bulk changes, and its results are only advice. This code does no I/O.
#pragma once

#include <vector>

#include "api/core/caller.hpp"
#include "api/core/json_writer.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace api {

// The VLANs that the network edits of one transaction create.
class NewVlans {
 public:
  NewVlans() = default;
  // It must be constructed before the transaction is applied.
  // REQUIRES: the edited networks exist, and all operations make the same change.
  NewVlans(const ipam::StateMachine& state, const Caller& caller,
           const ipam::Transaction& transaction);

  // Writes the member `new_vlans`, unless there are none.
  void write(JsonWriter& json) const;

 private:
  std::vector<ipam::VlanPlace> new_vlans_;
  bool is_limited_ = false;
};

}  // namespace api
