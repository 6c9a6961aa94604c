// Tests the limits of the values from phpIPAM and NetBox. tests/e2e/imports/recorded_exports.py
// imports their real files.
#include <doctest/doctest.h>

#include "read.hpp"
#include "transfer/rows/repeated_rows.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/text/html_entities.hpp"

using namespace transfer;

TEST_CASE("every kind of line end in a value becomes LF") {
  CHECK(cleaned("\ra\r\nb\n\r\r\nc\r") == "\na\nb\n\n\nc\n");
}

TEST_CASE("HTML entities are decoded once, and invalid ones stay") {
  CHECK(without_html_entities("&AElig;&thetasym;&euro;&#039;&#x6771;&&amp;lt;") == "Æϑ€'東&&lt;");
  const std::string invalid = "R&D; &; &#; &#x; &#0; &#27; &#xd800; &#x110000; &#-1; &amp &";
  CHECK(without_html_entities(invalid) == invalid);
  CHECK(read(Format::csv, "ip,owner\n10.0.0.1,R&amp;D\n").only<AllocationRow>().owner == "R&amp;D");
}

TEST_CASE("a note of phpIPAM that exceeds the comments is truncated and counted") {
  const std::string fitting(ipam::comments_bytes_max - 1, 'x');
  const Read file = read(Format::phpipam, "IP Address,Note\n10.0.0.1," + fitting + "&auml;\n");
  CHECK(file.only<AllocationRow>().comments == fitting);
  CHECK(file.ignored == std::vector<Ignored>{{"note beyond 16384 bytes", 1}});
}

TEST_CASE("the rows of a shared address are combined across batches") {
  const Read file = read(Format::csv, "ip,role,hostname,description,device\n"
                                      "10.0.0.1,VRRP,a,first,r1\n10.0.0.2,,b,,\n"
                                      "10.0.0.1,VRRP,c,second,r2\n10.0.0.1,Loopback,d,,r3\n");
  Findings findings(1);
  RepeatedRows rows(true);
  CHECK_FALSE(rows.add(Row(file.rows.at(0)), false, findings).has_value());
  CHECK_FALSE(rows.add(Row(file.rows.at(1)), false, findings).has_value());
  CHECK(rows.take_batch().size() == 1);
  CHECK_FALSE(rows.add(Row(file.rows.at(2)), false, findings).has_value());
  CHECK(rows.add(Row(file.rows.at(3)), false, findings).has_value());
  const std::vector<Row> rest = rows.take_batch();
  REQUIRE(rest.size() == 1);
  const auto& shared = std::get<AllocationRow>(rest[0].object);
  CHECK(shared.hostname == "a");
  CHECK(shared.description == "first, second");
  CHECK(shared.metadata ==
        ipam::Metadata{{"device", "r1, r2"}, {"other_hostname", "c"}, {"role", "VRRP"}});
}

TEST_CASE("JSON rows can have their keys in different orders") {
  const Read file = read(Format::json, R"({"Subnet":"10.0.0.0/24","desc":"a"}
                                          {"Subnet":"10.0.0.0/24","desc":"a"}
                                          {"desc":"a","Subnet":"10.0.0.0/24"})");
  REQUIRE(file.rows.size() == 3);
  for (const Row& row : file.rows) CHECK(std::get<NetworkRow>(row.object).description == "a");
}
