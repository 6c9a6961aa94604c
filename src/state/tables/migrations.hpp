// The migrations of state.db. Each one raises the format by one, and belongs to the command version
// that needs it. README.md explains when a migration runs and how to add one.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "ipam/model/command.hpp"

namespace state {

// The format that rows.hpp defines. Every new file starts in this format, because other nodes may
// not support a later format.
inline constexpr std::int32_t format_first = 8;
inline constexpr std::int32_t format_with_catalog = 9;        // catalog_tables.hpp
inline constexpr std::int32_t format_with_observations = 10;  // observation_rows.hpp
inline constexpr std::int32_t format_with_keys = 11;          // key_rows.hpp
inline constexpr std::int32_t format_with_audit_tables = 12;  // audit_tables.hpp
inline constexpr std::int32_t format_with_grants = 13;        // grant_rows.hpp
inline constexpr std::int32_t format_with_messages = 14;      // audit_messages.hpp

// Returns the first format with the tables of a CatalogRecord, which the type of the id selects.
constexpr std::int32_t format_with_table(ipam::VlanId) { return format_with_catalog; }
constexpr std::int32_t format_with_table(ipam::LabelId) { return format_with_catalog; }

struct Migration {
  ipam::CommandVersion command_version = 0;
  // Any number of statements, without transaction control. A statement that writes rows computes
  // their last column with row_checksum('table', value, ...).
  std::string_view sql;
};

// The first element leads to format_first + 1, the second to format_first + 2, and so on.
using Migrations = std::span<const Migration>;

// The migrations of this binary. Tests append their own.
Migrations known_migrations();

}  // namespace state
