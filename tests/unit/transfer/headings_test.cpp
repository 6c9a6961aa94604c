// Tests how headings are compared, and which columns a secret heading spans.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "read.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/tables/row_account.hpp"

namespace headings_test {

using namespace transfer;

struct Outcome {
  std::string stored;
  std::string shown;  // the preview and the warnings
};

Outcome outcome_of(std::string_view text) {
  Reader reader(Format::automatic);
  reader.findings().ledger().enable_preview(upload_preview_bytes_max);
  reader.feed(text);
  reader.finish();
  REQUIRE(reader.findings().errors().empty());
  Outcome outcome;
  const auto add = [&outcome](const auto& row) {
    if constexpr (requires { row.hostname; }) outcome.stored += row.hostname + " ";
    if constexpr (requires { row.description; }) outcome.stored += row.description + " ";
    if constexpr (requires { row.comments; }) outcome.stored += row.comments + " ";
    if constexpr (requires { row.metadata; })
      for (const auto& [key, value] : row.metadata)
        outcome.stored += fmt::format("{}={} ", key, value);
  };
  for (const Row& row : reader.findings().rows()) std::visit(add, row.object);
  for (const ReadError& warning : reader.findings().warnings()) outcome.shown += warning.text;
  const RowAccount account = account_for_rows(reader.findings().ledger(), {}, RowDetail::tables);
  for (const RowAccount::Table& table : account.tables)
    for (const auto& row : table.rows)
      for (const std::string_view cell : row.cells) outcome.shown += cell;
  return outcome;
}

std::size_t count_of(std::string_view word, std::string_view text) {
  std::size_t count = 0;
  for (std::size_t at = 0; (at = text.find(word, at)) != text.npos; ++at) ++count;
  return count;
}

// Each "kept" of the file must be stored, and no "hunter" may be stored or shown.
void check_file(const std::string& text) {
  CAPTURE(text.substr(0, 200));
  const Outcome outcome = outcome_of(text);
  CHECK(count_of("kept", outcome.stored) == count_of("kept", text));
  CHECK(count_of("hunter", outcome.stored) == 0);
  CHECK(count_of("hunter", outcome.shown) == 0);
  CHECK((count_of("is left out", outcome.shown) > 0) == (count_of("hunter", text) > 0));
}

// Returns more rows than the sample of a table has.
std::string many_rows(std::string_view format) {
  std::string rows;
  for (int i = 0; i < 310; ++i)
    rows += fmt::format(fmt::runtime(format), fmt::format("{}.{}", i / 200, i % 200 + 1));
  return rows;
}

TEST_CASE("letter case and normalization make no difference in a heading") {
  for (const char* heading :
       {"DESCRIPCIÓN", "Descripcio\u0301n", "DESCRIÇÃO", "ОПИСАНИЕ", "Ｄｅｓｃｒｉｐｔｉｏｎ"})
    CHECK(read(Format::csv, fmt::format("IP,{}\n10.0.0.2,a\n", heading))
              .only<AllocationRow>()
              .description == "a");
  CHECK(field_of("DIRECCIO\u0301N IP") == "ip");
  CHECK(is_same_heading("ŁĄCZE\nWAN", "ła\u0328cze wan"));
  CHECK(is_same_heading("GRÖSSE", "Größe"));
  CHECK(metadata_key("UBICACIO\u0301N") == "ubicación");
  CHECK(metadata_key("Größe (m²)") == "größe (m²)");
  CHECK(metadata_key("ΟΡΟΦΟΣ") == "οροφος");
  CHECK(metadata_key("metadata.Порт") == "Порт");
}

TEST_CASE("a mapping finds its column in another letter case") {
  Reader reader(Format::csv);
  reader.options().columns = {{"łącze", "description"}};
  reader.feed("IP,ŁA\u0328CZE\n10.0.0.2,a\n");
  reader.finish();
  REQUIRE(reader.findings().errors().empty());
  CHECK(std::get<AllocationRow>(reader.findings().rows().at(0).object).description == "a");
}

TEST_CASE("a secret heading covers the columns that it spans") {
  for (const char* text : {
           "IP,Password,,Rack\n10.0.0.2,hunter1,hunter2,kept\n",
           "IP\tRack\tKennwort\t\t\n10.0.0.2\tkept\thunter1\t\thunter2\n",
           "| IP | Password | | Rack |\n|-|-|-|-|\n| 10.0.0.2 | hunter1 | hunter2 | kept |\n",
           ",,Passwords,\nIP,Rack,root,iLO\n10.0.0.2,kept,hunter1,hunter2\n",
           ",Passwords,,,\nIP,root,iLO,Notes,Rack\n10.0.0.2,hunter1,hunter2,kept,kept\n",
           "Passwords,,,\nroot,iLO,IP,Hostname\nhunter1,hunter2,10.0.0.2,kept\n",
           ",,Passwords,\nIP,Name,Host,Router\n10.0.0.2,kept,hunter1,hunter2\n",
           "Servers,,,\n,,Mots de passe,\n,,,\nIP,Rack,root,iLO\n10.0.0.2,kept,hunter1,hunter2\n",
           ",,Passwords,\nHost,,Linux,BMC\nIP,Rack,root,admin\n10.0.0.2,kept,hunter1,hunter2\n",
           "IP,Rack,\n10.0.0.1,kept,\n,,Passwords\nIP,Hostname,root\n10.0.0.2,kept,hunter1\n",
           "IP,Rack,SNMP,,\n,,Contact,RO,RW\n10.0.0.2,kept,kept,hunter1,hunter2\n",
           "IP,PW,,IP,Rack,PW,\n10.0.0.2,hunter1,hunter2,10.0.1.2,kept,hunter3,hunter4\n",
       })
    check_file(text);
  check_file("IP,Password,\n" + many_rows("10.0.{},,\n") + "10.1.0.1,,hunter2\n");
}

TEST_CASE("a title or a note that mentions secrets covers no column") {
  for (const char* title : {"Community Hospital,,", "Password policy,,", "Servers (no passwords),,",
                            ",,Passwords are in the vault", "SNMP,,", "No passwords,,"})
    check_file(fmt::format("{}\nDevice,IP,Rack\nkept,10.0.0.2,kept\n", title));
}

TEST_CASE("a table keeps the secret columns of the table that it continues") {
  check_file(
      ",,Passwords\nIP,Rack,root\n10.0.0.2,kept,hunter1\n\n"
      "Second floor\nIP,Rack,root\n10.0.1.2,kept,hunter2\n");
  check_file("IP,Rack,PW\n10.0.0.2,kept,hunter1\n\nIP,Rack,\n10.0.1.2,kept,hunter2\n");
  check_file(
      "| IP | PW | Rack |\n|-|-|-|\n| 10.0.0.2 | hunter1 | kept |\n\n"
      "| | | |\n|-|-|-|\n| 10.0.0.3 | hunter2 | kept |\n");
}

TEST_CASE("Enable and SNMP are secret unless all their cells are settings") {
  const std::string settings = "IP,Enable,SNMP\n10.2.0.1,yes,v2c\n10.2.0.2,No,3\n";
  CHECK(count_of("enable=yes snmp=v2c", outcome_of(settings).stored) == 1);
  check_file(settings);
  CHECK(count_of("snmp", outcome_of(settings + "10.2.0.3,no,hunter1\n").stored) == 0);
  check_file(settings + "10.2.0.3,hunter1,hunter2\n");
  check_file(settings + many_rows("10.0.{},yes,\n") + "10.2.0.3,hunter1,hunter2\n");
  check_file("Site,SNMP\n" + many_rows("s{},v3\n") + "Leeds,hunter1\n");
  check_file(R"({"ip":"10.0.0.2","snmp":"hunter1"})");
  CHECK(count_of("snmp=v3", outcome_of(R"({"ip":"10.0.0.2","snmp":"v3"})").stored) == 1);
}

}  // namespace headings_test
