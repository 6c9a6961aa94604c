#include <fmt/format.h>

#include <array>
#include <cstdio>
#include <iostream>
#include <sstream>

#include "base/unicode.hpp"
#include "cli/commands.hpp"
#include "cli/support/placement.hpp"
#include "cli/view.hpp"

namespace cli {

base::Result<Input, CommandError> Input::open(Context& context, const std::string& name) {
  Input input;
  if (name == "-") {
    input.stream_ = context.io.in;
    return input;
  }
  input.file_ = std::make_unique<std::ifstream>(name, std::ios::binary);
  if (!input.file_->is_open()) return base::fail(failed(fmt::format("cannot open {}", name)));
  input.stream_ = input.file_.get();
  return input;
}

// What std::cin reads by way of stdio it takes for the end where that fails.
bool Input::is_broken() const {
  return stream_->bad() || (stream_ == &std::cin && std::ferror(stdin) != 0);
}

namespace {

// {"operations":[…]}, or the operations alone.
base::Result<boost::json::object, CommandError> read_transaction(Context& context) {
  const std::string name = context.arguments.positional(0);
  auto input = Input::open(context, name);
  if (!input) return base::fail(input.error());
  std::ostringstream text;
  while (input->stream() && !text.fail()) {
    std::array<char, 4096> bytes;
    input->stream().read(bytes.data(), bytes.size());
    text.write(bytes.data(), input->stream().gcount());
  }
  if (input->is_broken()) return base::fail(failed(fmt::format("cannot read {}", name)));
  boost::system::error_code error;
  boost::json::value value =
      boost::json::parse(base::without_byte_order_mark(text.view()), error);
  if (error) return base::fail(failed(fmt::format("{} is not JSON: {}", name, error.message())));
  if (value.is_object()) return std::move(value.as_object());
  if (!value.is_array())
    return base::fail(failed(fmt::format("{} must contain a JSON array of operations, or an object "
                                         "with the field \"operations\"",
                                         name)));
  boost::json::object body;
  body["operations"] = std::move(value);
  return body;
}

CommandResult apply_transaction(Context& context) {
  auto body = read_transaction(context);
  if (!body) return base::fail(body.error());
  if (context.arguments.has("dry-run")) (*body)["dry_run"] = true;
  const auto* flag = body->if_contains("dry_run");
  const bool dry_run = flag && flag->is_bool() && flag->as_bool();
  auto answer = context.client.post("/transactions", *body);
  if (!answer) return base::fail(answer.error());
  name_new_records(context, *answer);
  const std::size_t count = client::elements_of(client::parse_or_null(*answer)).size();
  return print(
      context,
      {.message = fmt::format("Transaction {}: {} operation{}",
                              dry_run ? "would succeed" : "applied", count, count == 1 ? "" : "s"),
       .json = *answer,
       .csv = fmt::format("Operations,Applied\r\n{},{}\r\n", count, dry_run ? 0 : count)});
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
