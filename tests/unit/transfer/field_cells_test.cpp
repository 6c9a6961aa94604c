// Custom fields as the columns of imported and exported tables.
#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "read.hpp"
#include "transfer/export/writer.hpp"
#include "transfer/text/spreadsheet_values.hpp"

namespace field_cells_test {

using ipam::FieldType;
using Values = std::vector<std::string>;

struct Sheet {
  std::vector<transfer::Row> rows;
  std::vector<transfer::ReadError> warnings;

  const ipam::Metadata& metadata(std::size_t row = 0) const {
    return std::get<transfer::AllocationRow>(rows.at(row).object).metadata;
  }
};

ipam::CustomField host_field(std::string key, FieldType type = FieldType::text) {
  return {.id = {}, .key = std::move(key), .kinds = {"allocation"}, .type = type};
}

Sheet sheet_of(const std::string& text, const std::vector<ipam::CustomField>& fields) {
  transfer::Reader reader(transfer::Format::csv);
  reader.options().custom_fields = [&fields]() -> const auto& { return fields; };
  reader.feed(text);
  reader.finish();
  REQUIRE(reader.findings().error_count() == 0);
  return {reader.take_rows(), reader.findings().warnings()};
}

Sheet column_of(FieldType type, const Values& cells) {
  std::string text = "ip;hostname;value\n";
  for (const std::string& cell : cells) text += "10.0.0.1;db;" + cell + "\n";
  return sheet_of(text, {host_field("value", type)});
}

std::string first_value(FieldType type, const Values& cells) {
  return column_of(type, cells).metadata().at("value");
}

TEST_CASE("fields accept the notations of spreadsheets") {
  for (const char* const date :
       {"2027/03/31", "3/31/2027", "03/31/27", "31/03/2027", "31.3.27", "31-03-2027", "31 Mar 2027",
        "31-Mar-27", "March 31, 2027", "31. März 2027", "2027-03-31 00:00:00", "3/31/27 12:00 AM"})
    CHECK(first_value(FieldType::date, {date}) == "2027-03-31");
  for (const char* const number : {"1500.0", "1500,00", "1,500", "1.500,00", "1\u202f500", "1'500"})
    CHECK(first_value(FieldType::integer, {number}) == "1500");
  for (const char* const truth : {"TRUE", "Yes", "WAHR", "x"})
    CHECK(first_value(FieldType::boolean, {truth}) == "true");
  CHECK(first_value(FieldType::boolean, {"FALSCH"}) == "false");
}

TEST_CASE("invalid cells and text fields stay as they are") {
  for (const char* const date : {"2/30/2027", "27-03-31", "3/31", "3/31/2027 14:00", "May May 27"})
    CHECK(first_value(FieldType::date, {date}) == date);
  for (const char* const number : {"3.5", "2.125", "1,50", "1.2E+15", "9,223,372,036,854,775,808"})
    CHECK(first_value(FieldType::integer, {number}) == number);
  CHECK(first_value(FieldType::text, {"3/31/2027"}) == "3/31/2027");
}

TEST_CASE("the other cells of a column settle an ambiguous one") {
  CHECK(first_value(FieldType::date, {"3/4/2027", "3/31/2027"}) == "2027-03-04");
  CHECK(first_value(FieldType::date, {"3.4.2027"}) == "2027-04-03");
  CHECK(first_value(FieldType::integer, {"1.000", "1.000.000"}) == "1000");
  Values many(400, "3/4/2027");
  many.emplace_back("31/3/2027");
  CHECK(first_value(FieldType::date, many) == "2027-04-03");
  for (const Values& cells : {Values{"3/4/2027", "31.3.2027", "31/Mar/2027"},
                              Values{"3/4/2027", "3/31/2027", "31/3/2027"}}) {
    const Sheet sheet = column_of(FieldType::date, cells);
    CHECK(sheet.metadata().at("value") == "3/4/2027");
    CHECK(sheet.warnings.at(0).text.find("2027-03-04 or 2027-04-03") != std::string::npos);
  }
}

TEST_CASE("a reformatted date is no edit, and shows the order of its column") {
  const Sheet sheet = sheet_of(R"(ip;metadata;metadata.until
10.0.0.1;"{""until"":""2027-04-03""}";3/4/27
10.0.0.2;"{""until"":""9999-01-01""}";1/1/99
10.0.0.3;"{""until"":""2027-04-03""}";5/6/27
)",
                               {host_field("until", FieldType::date)});
  CHECK(sheet.rows.at(0).column_values.empty());
  CHECK(sheet.rows.at(1).column_values.empty());
  CHECK(sheet.rows.at(2).column_values.at("until") == "2027-06-05");
}

TEST_CASE("an edited date neither decides nor spoils the order of its column") {
  const std::string first = R"(ip;metadata;metadata.until
10.0.0.1;"{""until"":""2027-03-04""}";4/3/2027
)";
  const std::vector fields = {host_field("until", FieldType::date)};
  const Sheet swapped = sheet_of(first + "10.0.0.2;;2027-01-02\n", fields);
  CHECK(swapped.rows.at(0).column_values.at("until") == "4/3/2027");
  CHECK(swapped.warnings.size() == 1);
  CHECK(sheet_of(first + "10.0.0.2;;3/31/2027\n", fields).rows.at(0).column_values.empty());
}

TEST_CASE("an exported column loses its apostrophes in another table too") {
  CHECK(sheet_of("ip,metadata.asset\n10.0.0.1,'007\n", {}).metadata().at("asset") == "007");
}

TEST_CASE("a heading finds the closest field") {
  const std::vector fields = {host_field("cost_center"), host_field("rack"), host_field("Rack")};
  CHECK(sheet_of("ip,Cost Center,Rack\n10.0.0.1,a,b\n", fields).metadata() ==
        ipam::Metadata{{"cost_center", "a"}, {"Rack", "b"}});
  CHECK(sheet_of("ip,Cost center,cost_center\n10.0.0.1,a,b\n", fields).metadata() ==
        ipam::Metadata{{"cost center", "a"}, {"cost_center", "b"}});
}

TEST_CASE("a column that contradicts the JSON cell survives a JSON row") {
  transfer::Row row =
      sheet_of("ip,metadata,Rack\n10.0.0.1,\"{\"\"rack\"\":\"\"a\"\"}\",b\n", {}).rows.at(0);
  CHECK(row.column_values == ipam::Metadata{{"rack", "b"}});
  row.column_values["room"] = " c ";
  std::string line;
  transfer::Writer(transfer::ExportFormat::json).write(line, row.object, {}, {}, row.column_values);
  const Read again = read(transfer::Format::json, line);
  CHECK(again.rows.at(0).object == row.object);
  CHECK(again.rows.at(0).column_values == row.column_values);
}

TEST_CASE("a null among the columns of a JSON row clears nothing") {
  const Read all =
      read(transfer::Format::json,
           R"({"ip":"10.0.0.1","display":[{"columns":{"rack":null}}],"metadata":{"rack":"a"}})");
  CHECK(all.rows.at(0).column_values.empty());
  CHECK(std::get<transfer::AllocationRow>(all.rows.at(0).object).metadata.at("rack") == "a");
}

TEST_CASE("texts that a spreadsheet would convert are recognized") {
  for (const char* const text : {"00742", "3/4", "2E5", "1.10", "True", "Mar 5", "123456789012"})
    CHECK(transfer::may_be_converted(text));
  for (const char* const text : {"", "0", "4100", "-5", "A7", "rack 12", "May"})
    CHECK_FALSE(transfer::may_be_converted(text));
}

}  // namespace field_cells_test
