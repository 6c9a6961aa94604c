#include "state/tables/row_writer.hpp"

#include <doctest/doctest.h>

#include "base/random.hpp"
#include "state/tables/row_checksum.hpp"

TEST_CASE("a row writer leaves the table that one insert for each row leaves") {
  sqlite::Connection connection(":memory:", sqlite::OpenMode::create);
  connection.execute("CREATE TABLE many(id INTEGER PRIMARY KEY, a, b, c);"
                     "CREATE TABLE single(id INTEGER PRIMARY KEY, a, b, c)");
  state::RowWriter writer(connection, "many", 4);
  sqlite::Statement insert = connection.prepare("INSERT INTO single VALUES(?,?,?,?)");
  base::Random random(1);
  std::uint64_t key = 0;
  for (int row = 0; row < 3000; ++row) {
    key += random.below(10) == 0 ? 3 : 1;
    // Use only a few values, so that a column often has the same value as in the previous row.
    const std::string bytes(random.below(3) * 20, static_cast<char>('a' + random.below(2)));
    const auto number = random.below(3) == 0 ? std::nullopt : std::optional(random.below(2));
    const auto text = random.below(3) == 0 ? std::nullopt : std::optional(bytes);
    writer.run(key, number, text, sqlite::Blob{bytes});
    insert.run(key, number, text, sqlite::Blob{bytes});
    if (random.below(50) > 0) continue;
    writer.flush_around(key);
    CHECK(connection.integer("SELECT count(*) FROM many") == row + 1);
  }
  writer.flush();
  CHECK(connection.integer("SELECT count(*) FROM (SELECT * FROM many INTERSECT "
                           "SELECT * FROM single)") == 3000);
}

TEST_CASE("a row writer notices that a row did not get its key") {
  sqlite::Connection connection(":memory:", sqlite::OpenMode::create);
  connection.execute("CREATE TABLE many(id INTEGER PRIMARY KEY); INSERT INTO many VALUES(100)");
  state::RowWriter writer(connection, "many", 1);
  writer.run(1);
  writer.run(2);
  CHECK_THROWS_AS(writer.flush(), state::Damage);
}

TEST_CASE("the checksum of a row does not depend on where its buffer ends") {
  for (std::size_t size = 0; size < 600; ++size) {
    const std::string text(size, 'x');
    state::RowChecksum checksum("table");
    checksum.add(text);
    checksum.add(std::int64_t{-2});
    checksum.add(nullptr);
    base::Bytes bytes;
    base::ByteWriter expected(bytes);
    expected.string("table");
    expected.u8(2);
    expected.string(text);
    expected.u8(1);
    expected.i64(-2);
    expected.u8(4);
    CHECK(checksum.value() == base::crc32c(bytes));
  }
}
