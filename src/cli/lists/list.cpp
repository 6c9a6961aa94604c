#include "cli/lists/list.hpp"

#include <memory>
#include <utility>

#include "base/try.hpp"
#include "cli/shared_options.hpp"

namespace cli {
namespace {

CommandError with_partial_output(CommandError error, const OutputQueue& output) {
  if (output.has_printed())
    error.message += "; the list that was printed is incomplete, so run the command again";
  return error;
}

// A person who has typed --limit knows that rows are missing.
bool knows_of_limit(const Context& context) {
  return is_for_terminal(context) && context.arguments.has("limit");
}

void note_more_rows(Context& context) {
  if (knows_of_limit(context)) return;
  context.io.print_note("Note: the list is incomplete. To see more rows, give a higher --limit.");
}

CommandResult copy_json_list(Context& context, const ListRequest& request) {
  auto output = std::make_unique<OutputQueue>(context.io.out);
  bool ends_line = false;
  const auto take = [&](std::string_view bytes) {
    if (!bytes.empty()) ends_line = bytes.back() == '\n';
    output->write(bytes);
    if (output->has_printed()) context.client.connection().keep_streaming_node();
    return !output->has_failed();
  };
  const auto restart = [&] {
    if (output->has_printed()) return false;
    output = std::make_unique<OutputQueue>(context.io.out);
    return true;
  };
  if (auto read = context.client.read_list(request, take, restart); !read)
    return base::fail(with_partial_output(read.error(), *output));
  if (!ends_line) output->write("\n");
  output->drain();
  if (context.client.has_more_rows()) note_more_rows(context);
  return base::Ok{};
}

// Requests the list and parses its rows as they arrive. It stops early, without an error, once
// `is_unwanted` returns true.
CommandResult parse_list(Client& client, const ListRequest& request, const RowParser::TakeRow& take,
                         const std::function<bool()>& restart,
                         const std::function<bool()>& is_unwanted) {
  auto parser = std::make_unique<RowParser>(take);
  auto read = client.read_list(
      request, [&](std::string_view bytes) { return parser->feed(bytes) && !is_unwanted(); },
      [&] {
        parser = std::make_unique<RowParser>(take);
        return restart();
      });
  if (!read || parser->is_complete() || is_unwanted()) return read;
  return base::fail(client.not_ipam());
}

}  // namespace

std::uint64_t limit_or(const Arguments& arguments, std::uint64_t fallback) {
  const auto limit = parse_number("--limit", arguments.get("limit").value_or(""), 1, UINT64_MAX);
  return limit ? *limit : fallback;
}

ListRequest limited_list(const Arguments& arguments, std::string path, Query query) {
  add_at(arguments, query);
  ListRequest request{std::move(path), std::move(query)};
  // With --sort, the limit applies after the complete list has been sorted.
  if (arguments.has("limit") && !arguments.has("sort"))
    request.paged_limit = limit_or(arguments, UINT64_MAX);
  return request;
}

CommandResult print_list(Context& context, const ListRequest& request, const ListLayout& layout) {
  const bool is_json = context.format == OutputFormat::json;
  if (is_json && !is_arranged(context.arguments)) return copy_json_list(context, request);
  auto printer = std::make_unique<ListPrinter>(context, layout);
  const auto take = [&](boost::json::object& row) {
    if (layout.prepare && !is_json) layout.prepare(row);
    printer->add(row);
    if (printer->output().has_printed()) context.client.connection().keep_streaming_node();
  };
  const auto restart = [&] {
    if (printer->output().has_printed()) return false;
    printer = std::make_unique<ListPrinter>(context, layout);
    return true;
  };
  const auto read = parse_list(context.client, request, take, restart,
                               [&] { return printer->output().has_failed(); });
  if (!read) return base::fail(with_partial_output(read.error(), printer->output()));
  const bool has_more = context.client.has_more_rows() || printer->has_omitted_rows();
  auto printed = printer->finish();
  if (printed && has_more) note_more_rows(context);
  return printed;
}

CommandResult print_unpaged_list(Context& context, ListRequest request, std::uint64_t limit_default,
                                 const ListLayout& layout) {
  if (const auto limit = context.arguments.get("limit"))
    request.query.emplace_back("limit", *limit);
  TRY(const auto body, context.client.get(request.path, request.query));
  TRY(const auto rows, context.client.list(body));
  auto printed = print_returned_list(context, body, layout);
  const bool is_full = rows.size() >= limit_or(context.arguments, limit_default);
  if (printed && is_full && !knows_of_limit(context))
    context.io.print_note("Note: the list has reached its --limit, so there may be more rows.");
  return printed;
}

CommandResult print_returned_list(Context& context, const std::string& body,
                                  const ListLayout& layout) {
  if (context.format == OutputFormat::json && !is_arranged(context.arguments)) {
    print_json(context.io, body);
    return base::Ok{};
  }
  ListPrinter printer(context, layout);
  RowParser parser([&printer](boost::json::object& row) { printer.add(row); });
  if (!parser.feed(body) || !parser.is_complete()) return base::fail(context.client.not_ipam());
  return printer.finish();
}

CommandResult read_rows(Client& client, const ListRequest& request, const RowParser::TakeRow& take,
                        const std::function<void()>& discard) {
  const auto restart = [&discard] {
    discard();
    return true;
  };
  return parse_list(client, request, take, restart, [] { return false; });
}

void print_rows(Context& context, const std::vector<Column>& columns,
                const boost::json::array& rows) {
  ASSERT(context.format != OutputFormat::json);
  ListPrinter printer(context, {columns});
  for (const boost::json::value& row : rows) printer.add(row.as_object());
  // On failure, mark the output stream as bad. The CLI's run() function then reports the error.
  if (!printer.finish()) context.io.out.setstate(std::ios::badbit);
}

}  // namespace cli
