#include "cli/view.hpp"

#include <chrono>
#include <utility>

#include "base/try.hpp"
#include "cli/common/wrapping.hpp"

namespace cli {
namespace {

// All reads that add details to the result of a write share this time.
constexpr std::chrono::seconds result_details_time{2};

}  // namespace

bool is_for_terminal(const Io& io, OutputFormat format) {
  return io.is_terminal && format == OutputFormat::table;
}

CommandResult print(Io& io, OutputFormat format, const View& view) {
  if (format == OutputFormat::json) return view.json.print(io);
  if (format == OutputFormat::csv) return view.csv.print(io);
  const bool is_for_people = is_for_terminal(io, format);
  if (!view.message.empty())
    io.out << (is_for_people ? wrapped("", view.message, 0, io.canvas()) : view.message + '\n');
  TRY_VOID((is_for_people && view.for_people.is_set() ? view.for_people : view.piped).print(io));
  if (is_for_people && view.notes_for_people) view.notes_for_people();
  if (view.notes) view.notes();
  return {};
}

CommandResult print(Context& context, const View& view) {
  const bool is_result = !context.client.written_revisions().empty() ||
                         (!view.message.empty() && !context.arguments.has("dry-run"));
  if (!is_result || !is_for_terminal(context.io, context.format))
    return print(context.io, context.format, view);
  client::Connection& connection = context.client.connection();
  connection.limit_waits({.deadline = client::WaitLimits::Clock::now() + result_details_time});
  CommandResult printed = print(context.io, context.format, view);
  connection.limit_waits({});
  return printed;
}

void print_result(Context& context, std::string_view message) {
  *print(context, {.message = std::string(message)});
}

Content::Content(std::string text)
    : print_([text = std::move(text)](Io& io) -> CommandResult {
        io.out << text << (text.empty() || text.ends_with('\n') ? "" : "\n");
        return {};
      }) {}

Content::Content(Card card)
    : print_([card = std::move(card)](Io& io) -> CommandResult {
        io.out << card.render(io.canvas());
        return {};
      }) {}

Content Content::sequence(std::vector<Content> parts) {
  Content all;
  all.print_ = [parts = std::move(parts)](Io& io) -> CommandResult {
    for (const Content& part : parts) TRY_VOID(part.print(io));
    return {};
  };
  return all;
}

Content Content::failure(CommandError error) {
  Content failing;
  failing.print_ = [error = std::move(error)](Io&) { return std::unexpected(error); };
  return failing;
}

}  // namespace cli
