// Tests sorting, column names, field lists, durations and suggestions.
#include "cli/common/table.hpp"
#include "cli/lists/sorter.hpp"

#include <doctest/doctest.h>

#include "cli/common/duration.hpp"

namespace table_test {

std::string sorted_ids(const std::vector<std::string>& names) {
  boost::json::array rows = boost::json::parse(R"([
      {"id":"net-10","cidr":"10.0.10.0/24","metadata":{"Site":"b","id":"1"},
       "at":"2024-01-15T10:30:00.5Z","stats":{"used_percent":9.5}},
      {"id":"net-9","cidr":"::/64","at":"2024-01-15T10:30:00Z","stats":{"used_percent":100}},
      {"id":"net-2","cidr":"10.0.9.0/24","metadata":{"Site":"A","id":"2"}},
      {"id":"net-3","cidr":"10.0.9.0/25","metadata":{"Site":"b"}}])").as_array();
  const cli::RowOrder order({}, names);
  cli::Sorter sorter;
  for (const auto& row : rows)
    sorter.add(order.key_of(row.as_object()), cli::text_of(row.as_object(), "id").substr(3));
  std::string ids;
  while (const auto id = sorter.next()) ids += *id;
  return ids;
}

TEST_CASE("rows are sorted by value, with empty cells last in both directions") {
  CHECK(sorted_ids({"id"}) == "-2-3-9-10");
  CHECK(sorted_ids({"CIDR"}) == "-2-3-10-9");
  CHECK(sorted_ids({"at"}) == "-9-10-2-3");
  CHECK(sorted_ids({"-utilization"}) == "-9-10-2-3");
  CHECK(sorted_ids({"-site", "id"}) == "-3-10-2-9");
  CHECK(sorted_ids({"-metadata.id"}) == "-2-10-9-3");
}

TEST_CASE("durations are converted to the unit of their option") {
  const auto convert = [](const char* unit, const char* text) {
    const auto number = cli::convert_duration("--x", unit, text);
    return number ? *number : "refused";
  };
  CHECK(convert("SECONDS", "90") == "90");
  CHECK(convert("SECONDS", "90s") == "90");
  CHECK(convert("SECONDS", "1h15m") == "4500");
  CHECK(convert("SECONDS", "30d") == "2592000");
  CHECK(convert("MS", "2s") == "2000");
  CHECK(convert("DAYS", "2w") == "14");
  CHECK(convert("TEXT", "2h") == "2h");
  CHECK(convert("DAYS", "2h") == "refused");
  for (const char* text : {"2x", "1.5h", "1h30", "9999999999999999d"})
    CHECK(convert("SECONDS", text) == "refused");
}

TEST_CASE("a short word gets no suggestion of an unrelated command") {
  CHECK(cli::nearest("scan", {"man", "list"}).empty());
  CHECK(cli::nearest("vlan", {"man", "list"}).empty());
  CHECK(cli::nearest("lsit", {"man", "list"}) == "list");
}

}  // namespace table_test
