// A command describes its result as a View, and print() chooses among JSON, CSV, the frozen text of
// a pipe and the view for people. lists/list.hpp does the same for lists of any length.
#pragma once

#include <concepts>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"
#include "cli/common/card.hpp"

namespace cli {

// What one format shows: a text, a card, a table (see table_of()), or a function that returns one
// of them. Such a function runs only if its format is chosen, so it may send requests and fail.
class Content {
 public:
  Content() = default;
  Content(std::string text);  // A missing line break at its end is added.
  Content(Card card);
  Content(CommandResult result) : Content(result ? Content() : failure(result.error())) {}
  template <class T>
  Content(std::expected<T, CommandError> result)
      : Content(result ? Content(*std::move(result)) : failure(result.error())) {}
  template <std::invocable Build>
  Content(Build build) : print_([build](Io& io) { return Content(build()).print(io); }) {}
  static Content sequence(std::vector<Content> parts);

  bool is_set() const { return print_ != nullptr; }
  CommandResult print(Io& io) const { return is_set() ? print_(io) : CommandResult(); }

 private:
  static Content failure(CommandError error);

  std::function<CommandResult(Io&)> print_;
};

// A format prints nothing if its member is not set.
struct View {
  std::string message = {};  // The first line for pipes and people, such as "VRF added".
  Content json = {};
  Content csv = {};
  Content piped = {};
  Content for_people = {};  // If this is not set, people get `piped`.
  // These print notes after the text, and so never with JSON or CSV.
  std::function<void()> notes_for_people = {};
  std::function<void()> notes = {};
};

CommandResult print(Context& context, const View& view);
CommandResult print(Io& io, OutputFormat format, const View& view);
// Prints a view that has only a message.
void print_result(Context& context, std::string_view message);

// Returns true if the output is a table on a terminal or with --output wide. This is for print()
// and the list printer, not for commands.
bool is_for_terminal(const Io& io, OutputFormat format);

}  // namespace cli
