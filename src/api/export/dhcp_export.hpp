// The body of GET /export for a DHCP server. It is produced in small pieces from one revision, and
// the node does other work between two pieces. This code does no I/O and runs on the io thread.
#pragma once

#include <expected>
#include <memory>
#include <string>

#include "http/message.hpp"
#include "ipam/state_machine.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace api {

// Returns the body of the export. It returns an error response if no network of the VRF and of the
// format's family has the tag, because a mistyped tag would otherwise produce an empty file that
// removes every host from the DHCP server. REQUIRES: the VRF exists.
std::expected<std::shared_ptr<http::BodySource>, http::Response> dhcp_export(
    const ipam::StateMachine& state, const transfer::dhcp::ExportChoices& choices, ipam::VrfId vrf,
    const std::string& tag);

}  // namespace api
