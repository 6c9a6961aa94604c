// The option --like of `ipam network add` and `ipam network carve`, and the tree of what such a
// command has created.
#pragma once

#include <string>

#include "cli/support/records.hpp"

namespace cli {

OptionSpec like_option();
OptionSpec keep_vlans_option();

// Sends a request that creates networks, with the values of --like and --dry-run. The server
// finds the model, so that the lookup and the copy are one write.
ResponseBody post_networks(Context& context, const std::string& path, boost::json::object& body);

// Draws the new networks with their values and contents, or nothing if the response has no new
// copy.
std::string draw_copies(const std::string& response, const Canvas& canvas);

}  // namespace cli
