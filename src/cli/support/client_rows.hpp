// Shows the DHCP clients that the API lists for an address or finds by a search.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

std::vector<Column> client_columns_for_people();

// Returns the response of GET /observations/clients. It is empty if the text cannot name a client,
// or if the server is too old to know any. Another failure causes a warning.
boost::json::object find_clients(Context& context, const std::string& text,
                                 const std::string& limit);

// Prints what the response says about the limits of its clients to standard error.
void note_limits_of_clients(Context& context, const boost::json::value& response);

}  // namespace cli
