// Requests a list from the server and processes its rows while they arrive. A command describes
// the list for pipes and for people, and these functions choose.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cli/commands.hpp"
#include "cli/lists/list_printer.hpp"
#include "cli/lists/row_parser.hpp"
#include "cli/view.hpp"

namespace cli {

using PrepareRow = std::function<void(boost::json::object&)>;

// What a terminal gets instead of the members of ListLayout. An empty member changes nothing.
struct LayoutForPeople {
  std::vector<Column> columns = {};        // Those without values are left out.
  std::vector<Column> named_columns = {};  // --columns and --sort know these and `columns`.
  std::string if_empty = {};
  std::vector<std::string> order = {};
  Query query = {};                   // These parameters are added to the request.
  std::function<void()> before = {};  // This precedes the request, and may send others.
};

// How a command shows a list as a table or CSV.
struct ListLayout {
  std::vector<Column> columns;          // These are for pipes, CSV, --columns and --sort.
  std::string if_empty = {};            // If it is set, it replaces a table that has no rows.
  std::vector<std::string> order = {};  // Default sort columns, applied after those of --sort.
  PrepareRow prepare = {};              // print_list() calls this for each row, except for JSON.
  std::string fields_of = {};           // The kind of the rows, if they can have custom fields.
  // Only --columns and --sort know these, and prefer them. CSV ignores those for tables only.
  std::vector<Column> named_only = {};
  LayoutForPeople for_people = {};
};

// A request that serves people better than the command's usual one, but that a server may refuse.
// A table is printed only once it is complete, so the next request can still take over.
struct RouteForPeople {
  ListRequest request;
  ListLayout layout;
  bool (*is_refusal)(const CommandError&);
};

// Returns the value of --limit, or `fallback` without that option.
std::uint64_t limit_or(const Arguments& arguments, std::uint64_t fallback);

// Adds --at and --limit to the request. Without --limit, it requests the complete list.
ListRequest limited_list(const Arguments& arguments, std::string path, Query query);

// Prints a list in the chosen format. Unless --sort or --columns is given, JSON is copied from the
// response unchanged. If a limit leaves out rows, a note on standard error says so, unless a
// person has given that limit.
CommandResult print_list(Context& context, const ListRequest& request, const ListLayout& layout,
                         const std::optional<RouteForPeople>& route = {});
// The same for a route that takes a limit but has no pages, and so does not say whether it has more
// rows. It adds --limit to the request. `limit_default` is the route's default.
CommandResult print_unpaged_list(Context& context, const ListRequest& request,
                                 std::uint64_t limit_default, const ListLayout& layout);
// Prints a list that has already been received.
CommandResult print_returned_list(Context& context, const std::string& body,
                                  const ListLayout& layout);
// Returns the table or the CSV of the rows as part of a view.
Content table_of(Context& context, ListLayout layout, boost::json::array rows);

// Passes each row to `take`. If the request is retried on another node, `discard` is called first,
// so that the caller can drop the rows that it has received so far.
CommandResult read_rows(Client& client, const ListRequest& request, const RowParser::TakeRow& take,
                        const std::function<void()>& discard);

}  // namespace cli
