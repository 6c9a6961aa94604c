// A state machine with shorthands for the tests of VLANs, labels, selectors and thresholds.
#pragma once

#include <doctest/doctest.h>

#include "ipam/index/catalog/catalog.hpp"
#include "ipam/state_machine.hpp"

namespace catalog_test {

struct CatalogPlan {
  ipam::StateMachine machine;
  ipam::CommandVersion version = ipam::command_version_latest;
  std::uint64_t revision = 0;
  ipam::TimeMs now = 1705314600000;
  ipam::TokenId token;
  std::vector<ipam::Change> changes;

  // Applies a command after encoding and decoding it, as a real node does.
  ipam::Outcome apply(ipam::CommandBody body) {
    const ipam::Command command{.body = std::move(body), .token = token};
    const auto decoded =
        ipam::decode_command(ipam::encode(command, ipam::command_version_latest).value());
    REQUIRE(decoded.value().command == command);
    ipam::Applied applied = machine.apply(ipam::Revision(++revision), now, command, version);
    changes = std::move(applied.changes);
    return applied.outcome;
  }
  template <class Object>
  Object make(ipam::CommandBody body) {
    const ipam::Outcome outcome = apply(std::move(body));
    if (const auto* error = std::get_if<ipam::Error>(&outcome)) FAIL(error->detail);
    return std::get<Object>(outcome);
  }
  ipam::ErrorCode refusal(ipam::CommandBody body) {
    const ipam::Outcome outcome = apply(std::move(body));
    REQUIRE(std::holds_alternative<ipam::Error>(outcome));
    return std::get<ipam::Error>(outcome).code;
  }

  ipam::NetworkId network(std::string_view cidr, ipam::Metadata metadata = {},
                          ipam::VrfId vrf = ipam::vrf_default) {
    ipam::NetworkExtras extras;
    extras.metadata = std::move(metadata);
    return make<ipam::NetworkView>(
               ipam::CreateNetwork{*ipam::parse_prefix(cidr), "", {}, 0, vrf, extras})
        .id;
  }
  const ipam::Metadata& metadata(ipam::NetworkId id) const {
    return ipam::metadata_of(*machine.network(id));
  }
  const ipam::Vlan* vlan(std::string group, std::uint32_t vid) const {
    return machine.catalog().vlan(ipam::VlanPlace{std::move(group), vid});
  }
  std::optional<ipam::Label> label(ipam::LabelKind kind, std::string_view name) const {
    return machine.catalog().labels().find_name(kind, name);
  }
  std::vector<std::string> audited() const {
    std::vector<std::string> actions;
    for (const ipam::Change& change : changes)
      if (const auto* appended = std::get_if<ipam::AuditAppended>(&change))
        actions.push_back(appended->entry.action);
    return actions;
  }
};

using Actions = std::vector<std::string>;

}  // namespace catalog_test
