#include "api/routes/networks/model_field.hpp"

#include <fmt/format.h>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"

namespace api {

base::Boxed<ipam::NetworkModel> read_model_field(Fields& fields) {
  const auto text = fields.unchecked_text("like");
  const bool keeps_vlans = fields.boolean("keep_vlans").value_or(false);
  if (keeps_vlans && !text) fields.refuse("keep_vlans", "keep_vlans requires like");
  if (!text) return {};
  // Without `cidr`, the strategy chooses a free block and is no setting of the network.
  ipam::NetworkModel model{.has_own_tags = fields.given("tags"),
                           .has_own_gateway = fields.given("gateway"),
                           .has_own_vlan = fields.given("vlan"),
                           .has_own_status = fields.given("status"),
                           .has_own_strategy = fields.has("cidr") && fields.given("strategy"),
                           .has_own_quarantine = fields.given("quarantine_seconds"),
                           .has_own_threshold = fields.given("threshold_percent"),
                           .has_own_pool = fields.given("pool"),
                           .keeps_vlans = keeps_vlans};
  if (const auto id = ipam::parse_network_id(*text)) {
    model.id = *id;
  } else if (!text->contains('/')) {
    fields.complain(
        Problem::invalid_field,
        fmt::format("\"like\" must be the ID or the CIDR of a network, not {}", quoted(*text)));
  } else if (const auto prefix = parse_cidr(*text)) {
    model.prefix = *prefix;
  } else {
    fields.complain(Problem::invalid_cidr, prefix.error());
  }
  return model;
}

}  // namespace api
