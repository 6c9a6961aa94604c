// The body of GET /export for a DHCP server. It is produced in small pieces from one revision, and
// the node does other work between two pieces. Pure; lives on the io thread.
#pragma once

#include <memory>
#include <string>

#include "base/result.hpp"
#include "http/message.hpp"
#include "ipam/state_machine.hpp"
#include "transfer/export/writer.hpp"

namespace api {

// The error is the response if no IPv4 network of the VRF has the tag. An empty file would remove
// every host from the DHCP server because of a typing mistake.
// REQUIRES: is_dhcp_format(format), and the VRF exists.
base::Result<std::shared_ptr<http::BodySource>, http::Response> dhcp_export(
    const ipam::StateMachine& state, transfer::ExportFormat format, ipam::VrfId vrf,
    const std::string& tag);

}  // namespace api
