#include <doctest/doctest.h>

#include <string>

#include "read.hpp"
#include "transfer/rows/plan.hpp"

namespace {

using namespace transfer;

TEST_CASE("rows come in the order in which the plan needs them") {
  Read file = read(Format::csv, "type,name,cidr,ip,start\nallocation,,,10.0.0.9,\n"
                                "reservation,,,,10.0.0.5\nnetwork,,10.0.0.0/24,,\n"
                                "network,,10.0.0.0/8,,\nvrf,blue,,,\nnetwork,,11.0.0.0/24,,\n");
  REQUIRE(file.errors.empty());
  arrange(file.rows);
  std::string positions;
  for (const Row& row : file.rows) positions += std::to_string(row.position);
  CHECK(positions == "645723");
}

TEST_CASE("a range over several networks has a part in each") {
  Read file = read(Format::csv, "start,end,cidr\n10.0.0.200,10.0.1.20,\n,,10.0.0.0/23\n"
                                ",,10.0.0.0/24\n,,10.0.1.0/24\n");
  REQUIRE(file.errors.empty());
  arrange(file.rows);
  REQUIRE(file.rows.size() == 5);
  const auto& first = std::get<ReservationRow>(file.rows[3].object);
  const auto& second = std::get<ReservationRow>(file.rows[4].object);
  CHECK(ipam::to_string(first.last) == "10.0.0.255");
  CHECK(ipam::to_string(second.first) == "10.0.1.0");
  CHECK(ipam::to_string(second.last) == "10.0.1.20");
  CHECK(file.rows[4].position == 2);
}

}  // namespace
