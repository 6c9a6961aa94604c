#include "state/migrations.hpp"

#include <algorithm>
#include <array>

namespace state {
namespace {

// Add rows at the end, and raise the size. Never change the SQL of a released row, not even its
// white space, because verification compares the schema of a file with the text of this SQL.
constexpr std::array<Migration, 0> migration_table = {};

// The released binaries that know this command version open only format_first.
constexpr ipam::CommandVersion last_version_of_first_format = 2;

static_assert(std::ranges::is_sorted(migration_table, {}, &Migration::command_version));
static_assert(std::ranges::all_of(migration_table, [](const Migration& migration) {
  return migration.command_version > last_version_of_first_format &&
         migration.command_version <= ipam::command_version_latest;
}));

}  // namespace

Migrations known_migrations() { return migration_table; }

}  // namespace state
