// Requests a list from the server and processes its rows while they arrive.
#pragma once

#include <functional>
#include <string>

#include "cli/commands.hpp"
#include "cli/lists/list_printer.hpp"
#include "cli/lists/row_parser.hpp"

namespace cli {

// Returns the value of --limit, or `fallback` without that option.
std::uint64_t limit_or(const Arguments& arguments, std::uint64_t fallback);

// Adds --at and --limit to the request. Without --limit, it requests the complete list.
ListRequest limited_list(const Arguments& arguments, std::string path, Query query);

// Prints a list in the chosen format. Unless --sort or --columns is given, JSON is copied from the
// response unchanged. If a limit leaves out rows, a note on standard error says so, unless a
// person has given that limit.
CommandResult print_list(Context& context, const ListRequest& request, const ListLayout& layout);
// The same for a route that takes a limit but has no pages, and so does not say whether it has more
// rows. It adds --limit to the request. `limit_default` is the route's default.
CommandResult print_unpaged_list(Context& context, ListRequest request, std::uint64_t limit_default,
                                 const ListLayout& layout);
// Prints a list that has already been received.
CommandResult print_returned_list(Context& context, const std::string& body,
                                  const ListLayout& layout);

// Passes each row to `take`. If the request is retried on another node, `discard` is called first,
// so that the caller can drop the rows that it has received so far.
CommandResult read_rows(Client& client, const ListRequest& request, const RowParser::TakeRow& take,
                        const std::function<void()>& discard);

}  // namespace cli
