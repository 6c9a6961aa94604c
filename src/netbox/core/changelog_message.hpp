// NetBox's field `changelog_message`, which any object of a write may have. This code does no I/O.
#pragma once

#include "api/core/action.hpp"

namespace netbox {

inline constexpr std::string_view changelog_message_field = "changelog_message";

// Uses the field as the message of the write, instead of an X-Ipam-Message header. A request with
// several objects is one write, so their distinct messages are joined. If the message is invalid,
// the write is replaced by an error response.
void use_changelog_message(const http::Request& request, api::Body& body);

}  // namespace netbox
