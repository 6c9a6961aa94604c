#include <fmt/format.h>

#include <array>
#include <cstdio>
#include <iostream>
#include <sstream>

#include "base/unicode.hpp"
#include "cli/commands.hpp"
#include "cli/common/object_text.hpp"
#include "cli/support/placement.hpp"
#include "cli/view.hpp"
#include "transfer/text/json_limits.hpp"

namespace cli {

std::expected<Input, CommandError> Input::open(Context& context, const std::string& name) {
  Input input;
  if (name == "-") {
    input.stream_ = context.io.in;
    return input;
  }
  input.file_ = std::make_unique<std::ifstream>(name, std::ios::binary);
  if (!input.file_->is_open()) return std::unexpected(failed(fmt::format("cannot open {}", name)));
  input.stream_ = input.file_.get();
  return input;
}

// What std::cin reads by way of stdio it takes for the end where that fails.
bool Input::is_broken() const {
  return stream_->bad() || (stream_ == &std::cin && std::ferror(stdin) != 0);
}

namespace {

// {"operations":[…]}, or the operations alone.
std::expected<boost::json::object, CommandError> read_transaction(Context& context) {
  const std::string name = context.arguments.positional(0);
  auto input = Input::open(context, name);
  if (!input) return std::unexpected(input.error());
  std::ostringstream text;
  while (input->stream() && !text.fail()) {
    std::array<char, 4096> bytes;
    input->stream().read(bytes.data(), bytes.size());
    text.write(bytes.data(), input->stream().gcount());
  }
  if (input->is_broken()) return std::unexpected(failed(fmt::format("cannot read {}", name)));
  boost::system::error_code error;
  boost::json::value value =
      boost::json::parse(base::without_byte_order_mark(text.view()), error);
  if (const auto limit = transfer::broken_json_limit(error))
    return std::unexpected(failed(fmt::format("{} exceeds a limit: {}", name, *limit)));
  if (error)
    return std::unexpected(failed(fmt::format("{} is not JSON: {}", name, error.message())));
  if (value.is_object()) return std::move(value.as_object());
  if (!value.is_array())
    return std::unexpected(
        failed(fmt::format("{} must contain a JSON array of operations, or an object "
                           "with the field \"operations\"",
                           name)));
  boost::json::object body;
  body["operations"] = std::move(value);
  return body;
}

// Adds a row for each network, allocation and reservation in the result of an operation.
void add_result_rows(boost::json::array& rows, std::size_t operation,
                     const boost::json::value& result) {
  for (const boost::json::value& one : client::elements_of(result))
    add_result_rows(rows, operation, one);
  const boost::json::object& object = client::object_of(result);
  const auto add = [&](const std::string& address, const std::string& name) {
    rows.push_back(boost::json::object{{"operation", operation},
                                       {"id", text_of(object, "id")},
                                       {"address", address},
                                       {"name", name}});
  };
  if (object.contains("cidr"))
    add(text_of(object, "cidr"), description_or_name(object));
  else if (object.contains("ip"))
    add(address_text(object), host_text(object));
  else if (object.contains("start"))
    add(reserved_text(object), text_of(object, "reason"));
}

View transaction_view(Context& context, const std::string& answer, bool is_dry_run) {
  const boost::json::value parsed = client::parse_or_null(answer);
  const boost::json::array& results = client::elements_of(parsed);
  const std::size_t count = results.size();
  boost::json::array rows;
  for (std::size_t i = 0; i < count; ++i) add_result_rows(rows, i, results[i]);
  const auto total = [](const char* title, std::size_t number) {
    const auto text = [number](const auto& /*row*/) { return std::to_string(number); };
    return Column{.title = title, .text = text, .shown = Shown::csv_only};
  };
  const std::vector<Column> columns{
      total("Operations", count),
      total("Applied", is_dry_run ? 0 : count),
      {.title = "Operation", .text = field("operation")},
      {.title = "ID", .text = field("id")},
      {.title = "Address", .text = field("address")},
      {.title = "Name", .text = field("name"), .shrinks = true, .hidden_if_empty = true}};
  return {.message =
              fmt::format("Transaction {}: {} operation{}",
                          is_dry_run ? "would succeed" : "applied", count, count == 1 ? "" : "s"),
          .json = answer,
          .csv = rows.empty() ? render_csv_record(columns, {}) : render_csv(columns, rows),
          .piped = rows.empty() ? Content() : render_table(columns, rows, context.io.canvas())};
}

CommandResult apply_transaction(Context& context) {
  auto body = read_transaction(context);
  if (!body) return std::unexpected(body.error());
  if (context.arguments.has("dry-run")) (*body)["dry_run"] = true;
  const auto* flag = body->if_contains("dry_run");
  const bool dry_run = flag && flag->is_bool() && flag->as_bool();
  auto answer = context.client.post("/transactions", *body);
  if (!answer) return std::unexpected(answer.error());
  name_new_records(context, *answer);
  return print(context, transaction_view(context, *answer, dry_run));
}

}  // namespace

std::vector<Command> transaction_commands() {
  return {
      {{"transaction apply",
        "Apply several changes atomically. Either all succeed or none is applied.",
        {{"FILE", "JSON file that lists the changes, such as "
                  "[{\"op\":\"network.create\",\"cidr\":\"10.1.0.0/24\"}], or - for standard "
                  "input"}},
        {{"dry-run", 0, "",
          "check whether the transaction would succeed, without changing anything"}},
        {"echo '[{\"op\":\"network.create\",\"cidr\":\"10.1.0.0/24\"},"
         "{\"op\":\"allocation.create\",\"network_id\":\"$0.id\"}]' | ipam transaction apply -",
         "ipam transaction apply changes.json --dry-run"}},
       nullptr,
       apply_transaction},
  };
}

}  // namespace cli
