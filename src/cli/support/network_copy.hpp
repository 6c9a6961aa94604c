// The option --like of `ipam network add` and `ipam network carve`, and the tree of what such a
// command has created.
#pragma once

#include <string>
#include <string_view>

#include "cli/support/records.hpp"

namespace cli {

OptionSpec like_option();

// Sends a request that creates networks, with the values of --like and --dry-run. The server
// finds the model, so that the lookup and the copy are one write.
ResponseBody post_networks(Context& context, const std::string& path, boost::json::object& body);

// Prints the message and the new networks with their values and contents. Returns false and prints
// nothing if the output is not for a terminal, or if the response has no new copy.
bool print_copies(Context& context, const std::string& response, std::string_view message);

}  // namespace cli
