// The schema migrations of state.db. Each migration increases the file's format number by one, and
// is tied to the command version that needs the new format. README.md explains when a migration
// runs and how to add one.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "ipam/model/command.hpp"

namespace state {

// The format that rows.hpp defines. Every new file starts in this format and is migrated like an
// old one, so each table is defined only once.
inline constexpr std::int32_t format_first = 8;
inline constexpr std::int32_t format_with_catalog = 9;        // catalog_tables.hpp
inline constexpr std::int32_t format_with_observations = 10;  // observation_rows.hpp
inline constexpr std::int32_t format_with_keys = 11;          // key_rows.hpp
inline constexpr std::int32_t format_with_audit_tables = 12;  // audit_tables.hpp
inline constexpr std::int32_t format_with_grants = 13;        // grant_rows.hpp
inline constexpr std::int32_t format_with_messages = 14;      // audit_messages.hpp
inline constexpr std::int32_t format_with_clock = 15;         // the table `clock_meta`
inline constexpr std::int32_t format_with_access = 16;        // `auth_meta` and `token_creators`
inline constexpr std::int32_t format_with_row_counts = 17;    // row_counts.hpp
inline constexpr std::int32_t format_with_evidence = 18;      // discovery_rows.hpp
inline constexpr std::int32_t format_with_past_hosts = 19;    // past_hosts.hpp
inline constexpr std::int32_t format_with_directory = 20;     // directory_rows.hpp
inline constexpr std::int32_t format_with_ends = 21;          // end_rows.hpp, partitions.hpp
inline constexpr std::int32_t format_with_vacated = 22;       // vacated_rows.hpp
inline constexpr std::int32_t format_with_whole_peaks = 23;   // discovery_rows.hpp
inline constexpr std::int32_t format_with_clients = 23;       // client_rows.hpp

// Returns the first format that has the table for a kind of record. The argument's type selects
// the table, and its value is unused.
constexpr std::int32_t format_with_table(ipam::VlanId) { return format_with_catalog; }
constexpr std::int32_t format_with_table(ipam::LabelId) { return format_with_catalog; }
constexpr std::int32_t format_with_table(ipam::CustomFieldId) { return format_with_row_counts; }

struct Migration {
  ipam::CommandVersion command_version = 0;
  // The SQL statements of the migration, without BEGIN or COMMIT. A statement that writes rows must
  // compute the checksum column with row_checksum('table', value, ...).
  std::string_view sql;
  // The SQL copies rows together with their checksums, so it cannot hide damage.
  bool keeps_checksums = false;
};

// A list of migrations in order. The first one migrates a file to format_first + 1, the second to
// format_first + 2, and so on.
using Migrations = std::span<const Migration>;

// Returns the migrations that this binary knows. Tests extend this list with their own migrations.
Migrations known_migrations();
// Returns true if one of them runs when the active version changes from `before` to `after`.
bool has_migration_between(ipam::CommandVersion before, ipam::CommandVersion after);

}  // namespace state
