#include <fmt/format.h>

#include "base/text.hpp"
#include "cli/commands.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/common/wrapping.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/view.hpp"
#include "client/event_stream.hpp"
#include "client/json.hpp"

namespace cli {

namespace {

CommandResult check_watch(const Arguments& arguments) {
  if (const auto since = arguments.get("since")) {
    const auto number = parse_number("--since", *since, 0, UINT64_MAX);
    if (!number) return std::unexpected(usage(number.error()));
  }
  const auto count = parse_number("--count", arguments.get("count").value_or("1"), 1, UINT64_MAX);
  if (!count) return std::unexpected(usage(count.error()));
  return {};
}

// Prints what comes; goes on until it has what was asked for, or something is wrong.
class Printer {
 public:
  Printer(Context& context, std::uint64_t count) : context_(context), left_(count) {}

  bool take(std::string_view bytes) {
    const bool goes_on = print_events(bytes);
    context_.io.out.flush();
    if (!context_.io.out.good()) {  // a full disk: what was not printed is to come again
      error_ = "cannot write the output";
      return false;
    }
    last_id_ = seen_id_;
    is_printing_ = false;
    return goes_on;
  }

  bool finished() const { return left_ == 0 && error_.empty(); }
  // Whether the stream had begun, and ended for a reason that another node may not have.
  bool can_resume() const { return has_id_ && error_.empty(); }
  bool has_ended_with_503() const { return error_status_ == 503; }
  const std::string& last_id() const { return last_id_; }
  // Discards the incomplete event of the previous stream.
  void begin_stream() {
    events_ = {};
    server_error_.clear();
    has_id_ = false;
    error_status_ = nullptr;
  }
  // The text that says why it ended, and how to go on.
  std::string ended(const CommandError& cause) const {
    std::string why = cause.message;
    if (!server_error_.empty()) why = server_error_;
    if (!error_.empty()) why = error_;
    // Status 410 means that the server no longer has the changes after `last_id_`.
    if (last_id_.empty() || cause.status == 410 || error_status_ == 410) return why;
    const std::string command = context_.hints.command("watch --since " + last_id_);
    if (context_.io.is_err_terminal) return fmt::format("{}. To resume, run:\n  {}", why, command);
    return fmt::format("{} (resume with: {})", why, command);
  }

 private:
  bool print_events(std::string_view bytes) {
    events_.feed(bytes);
    while (const auto event = events_.next()) {
      if (!event->id.empty()) seen_id_ = event->id;
      has_id_ = !event->id.empty();
      if (event->type == "error") {
        server_error_ = printable(client::reason_of_error_event(event->data));
        const boost::json::value problem = client::parse_or_null(event->data);
        error_status_ = client::member(problem, "status");
        return false;
      }
      if (event->data.empty()) {
        if (!is_printing_) last_id_ = seen_id_;  // up to here there is nothing to print
        continue;
      }
      is_printing_ = true;
      if (!print(event->data)) return false;
      if (--left_ == 0) return false;
    }
    if (events_.too_large()) error_ = "the server's response is not a valid event stream";
    return error_.empty();
  }

  bool print(const std::string& data) {
    auto event = context_.client.object(data);
    if (!event) {
      error_ = event.error().message;
      return false;
    }
    boost::json::array rows;
    for (const boost::json::value& change : client::elements_of(client::member(*event, "changes")))
      if (const boost::json::value& entry = client::member(change, "entry"); entry.is_object())
        rows.push_back(entry);
    const auto csv = [&] {
      std::string text;
      if (!rows.empty() && !std::exchange(headed_, true))
        append_csv_header(text, piped::watch_columns());
      for (const auto& row : rows) append_csv_row(text, piped::watch_columns(), row.get_object());
      return text;
    };
    const auto lines = [&rows](auto line_of) {
      return [&rows, line_of] {
        std::string text;
        for (const auto& row : rows) text += line_of(row.get_object());
        return text;
      };
    };
    const View view{.json = data,
                    .csv = csv,
                    .piped = lines(piped::watched_change),
                    .for_people = lines(std::bind_front(&Printer::line_for_people, this))};
    return cli::print(context_, view).has_value();
  }

  // A stream has no columns, because the widths of its later rows are unknown.
  std::string line_for_people(const boost::json::object& entry) const {
    const std::string start =
        printable(fmt::format("{}  {}  ", text_of(entry, "revision"),
                              shown_time(text_of(entry, "timestamp"), TimeDetail::second)));
    const std::string details = text_of(entry, "details");
    std::string text;
    for (const std::string_view word : base::split(details, " "))
      text += shown_time(word, TimeDetail::second) + " ";
    text += fmt::format("({})", text_of(entry, "user"));
    return wrapped_value(start, printable(text), width_of(start), context_.io.canvas());
  }

  Context& context_;
  client::EventStream events_;
  std::uint64_t left_;
  std::string seen_id_;
  std::string last_id_;       // of what is printed for sure
  bool is_printing_ = false;  // what came since then
  bool has_id_ = false;       // The current stream has sent an id.
  std::string error_;
  std::string server_error_;  // The explanation in an `error` event.
  boost::json::value error_status_;
  bool headed_ = false;
};

CommandResult watch(Context& context) {
  Query query;
  if (const auto since = context.arguments.get("since")) query.emplace_back("since", *since);
  std::uint64_t count = UINT64_MAX;
  if (const auto text = context.arguments.get("count"))
    count = *parse_number("--count", *text, 1, UINT64_MAX);
  Printer printer(context, count);
  bool has_begun = false;
  bool has_warned = false;
  while (true) {
    const std::string began_at = printer.last_id();
    if (!began_at.empty()) query = Query{{"since", began_at}};
    printer.begin_stream();
    const auto streamed = context.client.stream(
        "/watch", query, [&printer](std::string_view bytes) { return printer.take(bytes); });
    if (printer.finished()) return {};
    const bool is_unavailable =
        printer.has_ended_with_503() || (!streamed && context.client.is_unavailable());
    bool resumes = has_begun && is_unavailable;
    if (printer.can_resume()) {
      has_begun = true;
      has_warned = false;
      resumes = context.client.connection().leave_streaming_node() || is_unavailable;
    } else if (resumes && !streamed && !std::exchange(has_warned, true)) {
      context.io.err << "warning: the watch is interrupted and keeps reconnecting: "
                     << streamed.error().message << '\n' << std::flush;
    }
    if (!resumes) {
      const CommandError why = streamed ? failed("the server ended the watch") : streamed.error();
      return std::unexpected(CommandError{why.code, printer.ended(why)});
    }
    if (printer.last_id() == began_at) context.io.pause();
  }
}

}  // namespace

std::vector<Command> watch_commands() {
  return {
      {{"watch",
        "Show every change as it happens.",
        {},
        {{"since", 0, "REVISION",
          "start with the changes after this revision (a change number from 'ipam history'). By "
          "default, only new changes are shown"},
         {"count", 0, "N",
          "exit after showing N changes. A request that changes several objects at once counts as "
          "one change"}},
        {"ipam watch", "ipam watch --since 1042 --output json"}},
       check_watch,
       watch},
  };
}

}  // namespace cli
