// The --where option: filters for lists, the choice of a network, and bulk changes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

// Returns the --where option. Its help text is `purpose` followed by "that match this filter", so
// `purpose` is a phrase such as "list only networks".
OptionSpec where_option(std::string_view purpose);
// Returns the --where option of a command that chooses a network, which takes only KEY=VALUE.
OptionSpec choosing_where_option(std::string_view network, std::string_view need);
// Appends the filters of --where to the query of the route `list`, such as "/networks". A key that
// is not a parameter of that route goes into `filter`. The server checks and applies them.
CommandResult add_where(Context& context, std::string_view list, Query& query);
// Stores the filters of --where in the `where` field of `body`. If --vrf or --from-vrf is given, it
// is added as another filter. REQUIRES: the body of a bulk change has its `op`.
CommandResult put_where(Context& context, boost::json::object& body);

// Appends three options: --where, --dry-run and --yes. The user gives --where in place of the
// command's positional arguments. The command must honor --dry-run even without --where.
std::vector<OptionSpec> with_bulk_options(std::vector<OptionSpec> options,
                                          std::string_view purpose);
// Like with_bulk_options(), but for an edit command, which also gets --add-tag and --remove-tag.
std::vector<OptionSpec> with_bulk_edit_options(std::vector<OptionSpec> options,
                                               std::string_view purpose);
bool changes_tags(const Arguments& arguments);

// Applies an operation such as "network.update" to every object that matches --where. Unless --yes
// is given, it first shows the objects and asks for confirmation.
CommandResult change_matching(Context& context, std::string_view op, boost::json::object fields);
// Does the same for VLANs, which POST /bulk selects only by id.
CommandResult change_matching_vlans(Context& context, boost::json::object fields);
// Sends `body` to POST /bulk and prints the result. If `body` has no `ids`, it first asks for
// confirmation, as change_matching() does.
CommandResult send_bulk_change(Context& context, boost::json::object body);
// Updates the object `id`. The update sets `fields` and applies --add-tag and --remove-tag.
CommandResult change_tags(Context& context, std::string_view op, const std::string& id,
                          boost::json::object fields);

}  // namespace cli
