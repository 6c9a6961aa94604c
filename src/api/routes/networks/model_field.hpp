// Reads the field `like`, which names the model of a new network. This code does no I/O.
#pragma once

#include "api/core/json.hpp"
#include "ipam/model/commands/networks.hpp"

namespace api {

// The result is empty if the request names no model. A CIDR is left to the decision, which also
// sees the networks that earlier operations of a transaction have created.
base::Boxed<ipam::NetworkModel> read_model_field(Fields& fields);

// Reads the field `force`.
inline ipam::Nesting read_nesting(Fields& fields) {
  return fields.boolean("force").value_or(false) ? ipam::Nesting::forced : ipam::Nesting::checked;
}

}  // namespace api
