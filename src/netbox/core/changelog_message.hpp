// Supports NetBox's `changelog_message` field, which any object in a write request may have. This
// code does no I/O.
#pragma once

#include "api/core/action.hpp"

namespace netbox {

inline constexpr std::string_view changelog_message_field = "changelog_message";

// Sets the write's history message from the `changelog_message` fields of the request, overriding
// any X-Ipam-Message header. A request with several objects is one write, so their distinct
// messages are joined. If the message is invalid, `body` is replaced by an error response.
void use_changelog_message(const http::Request& request, api::Body& body);

}  // namespace netbox
