// Tells the user which sites, tenants and VLANs a write creates by naming them, and when a network
// is not in the VLAN that the user may expect. The facts come from GET /placement. If that request
// fails, these functions say nothing.
#pragma once

#include <string>

#include "cli/commands.hpp"

namespace cli {

// On a terminal, names the records that the write has created, or would create in a dry run.
// `response` is the body of its response, which has an object or a list of objects.
void name_new_records(Context& context, const std::string& response);

// Does what name_new_records() does for the networks that the request in `body` has written. It
// also warns if they have missed an existing VLAN with their VID.
void report_placement(Context& context, const boost::json::object& body,
                      const std::string& response);

// Returns true if name_new_bulk_records() needs the response to a dry run of this bulk change.
bool needs_bulk_preview(const Context& context, const boost::json::object& body);
// Does what name_new_records() does for the request in `body`. `preview` may be empty.
void name_new_bulk_records(Context& context, const boost::json::object& body,
                           const std::string& preview);

}  // namespace cli
