// Tests how lists are parsed, sorted and printed when they are too long for the memory buffers.
#include <doctest/doctest.h>

#include <algorithm>
#include <future>

#include "cli/lists/list.hpp"
#include "world.hpp"

namespace long_list_test {

constexpr int many = 40'000;

std::string numbered_rows(int count) {
  std::string rows;
  for (int i = 0; i < count; ++i)
    rows += (i == 0 ? "" : ",") + (R"({"id":"alloc-)" + std::to_string(i)) + R"(","note":")" +
            std::string(60, 'x') + "\"}";
  return rows;
}

// A fake connection that delivers `text` in pieces. Its first `failures` responses break off after
// `break_at` bytes.
struct BreakingConnection : client::Connection {
  std::string text;
  std::size_t break_at = 0;
  int failures = 0;
  std::string node;
  std::size_t sent = 0;

  World::Answer perform(const http::Request&) override { return http::Response{}; }
  World::Answer stream(const http::Request&, Wait, const TakeBytes& take) override {
    constexpr std::size_t piece = 1000;
    const bool breaks = failures-- > 0;
    for (sent = 0; sent < text.size(); sent += piece) {
      if (breaks && sent >= break_at)
        return std::unexpected(
            client::ConnectionError{client::ConnectionError::Kind::no_answer, "reset"});
      if (!take(std::string_view(text).substr(sent, piece))) break;
    }
    http::Response response;
    response.status = 200;
    return response;
  }
  std::string node_in_use() const override { return node; }

  cli::CommandResult print(cli::OutputFormat format, std::ostream& out) {
    const auto arguments = cli::parse_arguments(cli::CommandSpec{"list", ""}, {});
    cli::Client client(*this, "server", "");
    cli::Io io{out, out, 0};
    const cli::Hooks hooks;
    const cli::Environment environment{};
    cli::Context context{*arguments, client, format, io, hooks, environment};
    return cli::print_list(context, {"/allocations"},
                           {{{.title = "ID", .text = cli::field("id")},
                             {.title = "Note", .text = cli::field("note")}}});
  }
};

TEST_CASE("the row parser finds the same rows wherever the input is split") {
  const std::string text = R"( [ {"a":"}\"{\\"} ,{"b":{"c":[{}]}},{}] )";
  for (std::size_t size = 1; size <= text.size(); ++size) {
    std::string rows;
    cli::RowParser parser(
        [&rows](boost::json::object& row) { rows += boost::json::serialize(row) + ";"; });
    for (std::size_t at = 0; at < text.size(); at += size)
      CHECK(parser.feed(text.substr(at, size)));
    CHECK(parser.is_complete());
    CHECK(rows == R"({"a":"}\"{\\"};{"b":{"c":[{}]}};{};)");
  }
}

TEST_CASE("the row parser accepts only a complete array of objects") {
  for (const char* text : {"", "{}", "[1]", "[{}", "[{},]", "[,{}]", "[{}{}]", "[{x}]", "[]x"}) {
    CAPTURE(text);
    cli::RowParser parser([](boost::json::object&) {});
    parser.feed(text);
    CHECK_FALSE(parser.is_complete());
  }
}

TEST_CASE("the sorter merges runs from its file and keeps the order of equal keys") {
  const auto value_of = [](int i) {
    return std::to_string(i) + std::string(i == 7 ? 99'999 : 50, '.');
  };
  cli::Sorter sorter(10'000);
  for (int i = 0; i < many; ++i) sorter.add(std::to_string(i % 10), value_of(i));
  int misplaced = 0;
  for (int digit = 0; digit < 10; ++digit)
    for (int i = digit; i < many; i += 10) misplaced += sorter.next() == value_of(i) ? 0 : 1;
  CHECK(misplaced == 0);
  CHECK_FALSE(sorter.next().has_value());
  CHECK_FALSE(sorter.has_failed());
}

TEST_CASE("sort keys order negative numbers, numbers in text and prefixes in both directions") {
  const std::vector<std::string> cells = {
      "-2.5", "-1", "0",   "3%",  "10.0.0.9", "10.0.0.10", "::1",
      "a",    "a-", "a0b", "a01", "A2",       "a10",       "ab"};
  const cli::RowOrder up({}, {"v"}), down({}, {"-v"});
  for (std::size_t i = 1; i < cells.size(); ++i) {
    CAPTURE(cells[i]);
    boost::json::object before, after;
    before["v"] = cells[i - 1];
    after["v"] = cells[i];
    CHECK(up.key_of(before) < up.key_of(after));
    const bool is_other_kind = cells[i] == "10.0.0.9" || cells[i] == "a";
    CHECK((down.key_of(before) < down.key_of(after)) == is_other_kind);
  }
}

TEST_CASE("the last row of a long table still decides its widths") {
  World world;
  world.answer(200, "[]");  // There are no custom fields.
  world.answer(200, "[" + numbered_rows(many) + R"(,{"id":"a-very-long-id","note":"y"}])");
  CHECK(world.run({"list", "--columns", "id,note"}, 0) == 0);
  CHECK(world.out.starts_with("ID              note\nalloc-0         xxx"));
  CHECK(world.out.ends_with("x\na-very-long-id  y\n"));
  CHECK(std::ranges::count(world.out, '\n') == many + 2);
}

TEST_CASE("a list that names no value of a network sends a single request") {
  World world;
  world.answer(200, R"([{"id":"alloc-1","network_id":"net-1","ip":"10.0.0.1"}])");
  CHECK(world.run({"list", "--columns", "ip,hostname,owner,network"}, 0) == 0);
  CHECK(world.requests.size() == 1);
}

TEST_CASE("a long list is sorted completely before --limit applies") {
  World world;
  world.answer(200, "[]");  // There are no custom fields.
  world.answer(200, "[" + numbered_rows(many) + "]");
  CHECK(world.run({"list", "--sort=-id", "--limit", "2", "--output", "json"}) == 0);
  CHECK(world.out.starts_with(R"([{"id":"alloc-39999",)"));
  CHECK(std::ranges::count(world.out, '{') == 2);
}

TEST_CASE("a list that breaks is an error, unless another node can send it again") {
  using cli::OutputFormat;
  for (const auto format : {OutputFormat::table, OutputFormat::csv, OutputFormat::json}) {
    BreakingConnection connection;
    connection.text = "[" + numbered_rows(many / 4) + "]";
    std::ostringstream complete;
    REQUIRE(connection.print(format, complete).has_value());
    for (const bool is_late : {false, true}) {
      for (const bool is_cluster : {false, true}) {
        connection.failures = 1;
        connection.break_at = is_late ? connection.text.size() / 2 : 2000;
        connection.node = is_cluster ? "node" : "";
        std::ostringstream out;
        const auto result = connection.print(format, out);
        const bool has_printed = is_late && format != OutputFormat::table;
        REQUIRE(result.has_value() == (is_cluster && !has_printed));
        CHECK(complete.str().starts_with(out.str()));
        CHECK((out.str() == complete.str()) == result.has_value());
        if (result) continue;
        CHECK(out.str().empty() != has_printed);
        CHECK(result.error().message.contains("incomplete") == has_printed);
      }
    }
  }
}

TEST_CASE("a reader that does not read does not block the download") {
  struct BlockedBuffer : std::stringbuf {
    std::shared_future<void> released;
    std::streamsize xsputn(const char* bytes, std::streamsize count) override {
      released.wait();
      return std::stringbuf::xsputn(bytes, count);
    }
  } buffer;
  std::promise<void> release;
  buffer.released = release.get_future().share();
  std::ostream out(&buffer);
  const std::string text = numbered_rows(many);
  cli::OutputQueue queue(out);
  for (std::size_t at = 0; at < text.size(); at += 1000) queue.write(text.substr(at, 1000));
  release.set_value();
  queue.drain();
  CHECK((buffer.str() == text));
}

TEST_CASE("a long list that cannot be written fails") {
  World world;
  world.is_output_full = true;
  for (const char* format : {"table", "csv", "json"}) {
    world.answer(200, "[" + numbered_rows(many / 4) + "]");
    CHECK(world.run({"list", "--output", format}) == 1);
    CHECK(world.err == "Error: cannot write the output\n");
  }
}

}  // namespace long_list_test
