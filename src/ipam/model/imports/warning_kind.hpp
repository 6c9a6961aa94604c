// What a warning of an import is about, whether or not it stops a strict import. Programs decide by
// this and never by the warning's wording.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace ipam {

// Values are written to disk: never reuse one.
enum class WarningKind : std::uint8_t {
  other = 0,
  outdated_row = 1,  // The row is skipped, because its object changed or ended after the export.
  lost_value = 2,    // The row replaces or removes the value that the warning names.
};
constexpr bool is_valid(WarningKind kind) { return kind <= WarningKind::lost_value; }

// The API omits the member `kind` for WarningKind::other.
inline constexpr std::array<std::string_view, 3> warning_kind_names = {"", "outdated_row",
                                                                       "lost_value"};

constexpr std::string_view warning_kind_name(WarningKind kind) {
  return warning_kind_names[static_cast<std::size_t>(kind)];
}

constexpr WarningKind warning_kind_named(std::string_view name) {
  for (std::size_t i = 0; i < warning_kind_names.size(); ++i)
    if (warning_kind_names[i] == name) return static_cast<WarningKind>(i);
  return WarningKind::other;
}

}  // namespace ipam
