// Computes the expected schema of each format of state.db, and migrates a file to the next format.
// The expected schema comes from running the migrations on an empty in-memory database. Use these
// functions on the thread that owns the connection.
#pragma once

#include <string>
#include <vector>

#include "sqlite/sqlite.hpp"
#include "state/tables/migrations.hpp"

namespace state {

// A table whose rows carry checksums, which is every table except `meta`.
struct Table {
  std::string name;
  std::string sql;
  std::string key;               // The columns of the primary key, separated by commas.
  std::vector<int> key_columns;  // The positions of those columns in a row.

  bool operator==(const Table&) const = default;
};

struct Schema {
  std::string text;  // The result of schema_text().
  // The tables in the order in which they are verified. The audit log comes last.
  std::vector<Table> tables;
};

// Returns the definitions of all tables and indexes of a database.
std::string schema_text(sqlite::Connection& connection);

// Returns the schema of a file that has gone through these migrations.
Schema expected_schema(Migrations applied);

// Runs the last of `migrations` and raises the format of the file. Throws Damage or sqlite::Error.
// REQUIRES: a transaction is open, and the file has gone through the other migrations.
void run_last_migration(sqlite::Connection& connection, Migrations migrations);

}  // namespace state
