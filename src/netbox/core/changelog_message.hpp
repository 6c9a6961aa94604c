// NetBox's field `changelog_message`, which any object of a write may have. Pure.
#pragma once

#include "api/core/action.hpp"

namespace netbox {

inline constexpr std::string_view changelog_message_field = "changelog_message";

// Makes the field the message of the write, in place of an X-Ipam-Message header. A request with
// several objects is one write, so their different messages are joined. If the message is invalid,
// the write is replaced by a refusal.
void use_changelog_message(const http::Request& request, api::Body& body);

}  // namespace netbox
