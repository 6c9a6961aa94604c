#include "cli/lists/list.hpp"

#include <memory>
#include <utility>

#include "base/try.hpp"
#include "cli/lists/field_display.hpp"
#include "cli/shared_options.hpp"

namespace cli {
namespace {

CommandError with_partial_output(CommandError error, const OutputQueue& output) {
  if (output.has_printed())
    error.message += "; the list that was printed is incomplete, so run the command again";
  return error;
}

// Chooses the variant of each layout that one command tries.
class LayoutChooser {
 public:
  LayoutChooser(Context& context, const ListLayout& layout)
      : is_for_people_(is_for_terminal(context.io, context.format)) {
    if (!layout.fields_of.empty())
      fields_ = listed_fields_of(context, layout.fields_of, is_for_people_, layout.columns);
  }

  ChosenLayout choose(const ListLayout& layout) const {
    const LayoutForPeople none;
    const LayoutForPeople& people = is_for_people_ ? layout.for_people : none;
    const auto either = [](const auto& own, const auto& usual) {
      return own.empty() ? usual : own;
    };
    if (people.before) people.before();
    ChosenLayout chosen{.is_for_people = is_for_people_,
                        .columns = either(people.named_columns, layout.columns),
                        .shown_columns = people.columns,
                        .named_only = layout.named_only,
                        .if_empty = either(people.if_empty, layout.if_empty),
                        .order = either(people.order, layout.order),
                        .prepare = layout.prepare};
    add_field_columns(chosen, fields_);
    return chosen;
  }

  using PrintList = std::function<CommandResult(const ListRequest&, const ChosenLayout&)>;
  CommandResult print(ListRequest request, const ListLayout& layout,
                      const std::optional<RouteForPeople>& route,
                      const PrintList& print_one) const {
    if (!is_for_people_) return print_one(request, choose(layout));
    if (route) {
      auto printed = print_one(route->request, choose(route->layout));
      if (printed || !route->is_refusal(printed.error())) return printed;
    }
    const Query& added = layout.for_people.query;
    request.query.append_range(added);
    return print_one(request, choose(layout));
  }

 private:
  const bool is_for_people_;
  ShownFields fields_;
};

// A person who has typed --limit knows that rows are missing.
void note_limit(Context& context, const ChosenLayout& layout, std::string_view note) {
  if (!layout.is_for_people || !context.arguments.has("limit")) context.io.print_note(note);
}

constexpr std::string_view more_rows_note =
    "Note: the list is incomplete. To see more rows, give a higher --limit.";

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
    return std::unexpected(with_partial_output(read.error(), *output));
  if (!ends_line) output->write("\n");
  output->drain();
  if (context.client.has_more_rows()) context.io.print_note(more_rows_note);
  return {};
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
  return std::unexpected(client.not_ipam());
}

CommandResult stream_list(Context& context, const ListRequest& request,
                          const ChosenLayout& layout) {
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
  if (!read) return std::unexpected(with_partial_output(read.error(), printer->output()));
  const bool has_more = context.client.has_more_rows() || printer->has_omitted_rows();
  auto printed = printer->finish();
  if (printed && has_more) note_limit(context, layout, more_rows_note);
  return printed;
}

CommandResult print_received_list(Context& context, const std::string& body,
                                  const ChosenLayout& layout) {
  if (context.format == OutputFormat::json && !is_arranged(context.arguments))
    return Content(body).print(context.io);
  ListPrinter printer(context, layout);
  RowParser parser([&printer](boost::json::object& row) { printer.add(row); });
  if (!parser.feed(body) || !parser.is_complete())
    return std::unexpected(context.client.not_ipam());
  return printer.finish();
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

CommandResult print_list(Context& context, const ListRequest& request, const ListLayout& layout,
                         const std::optional<RouteForPeople>& route) {
  return LayoutChooser(context, layout)
      .print(request, layout, route, std::bind_front(stream_list, std::ref(context)));
}

CommandResult print_unpaged_list(Context& context, const ListRequest& request,
                                 std::uint64_t limit_default, const ListLayout& layout) {
  const auto print_one = [&](ListRequest one, const ChosenLayout& chosen) -> CommandResult {
    if (const auto limit = context.arguments.get("limit")) one.query.emplace_back("limit", *limit);
    TRY(const auto body, context.client.get(one.path, one.query));
    TRY(const auto rows, context.client.list(body));
    TRY_VOID(print_received_list(context, body, chosen));
    if (rows.size() >= limit_or(context.arguments, limit_default))
      note_limit(context, chosen,
                 "Note: the list has reached its --limit, so there may be more rows.");
    return {};
  };
  return LayoutChooser(context, layout).print(request, layout, std::nullopt, print_one);
}

CommandResult print_returned_list(Context& context, const std::string& body,
                                  const ListLayout& layout) {
  return print_received_list(context, body, LayoutChooser(context, layout).choose(layout));
}

Content table_of(Context& context, ListLayout layout, boost::json::array rows) {
  return [&context, layout = std::move(layout), rows = std::move(rows)] {
    return print_returned_list(context, boost::json::serialize(rows), layout);
  };
}

CommandResult read_rows(Client& client, const ListRequest& request, const RowParser::TakeRow& take,
                        const std::function<void()>& discard) {
  const auto restart = [&discard] {
    discard();
    return true;
  };
  return parse_list(client, request, take, restart, [] { return false; });
}

}  // namespace cli
