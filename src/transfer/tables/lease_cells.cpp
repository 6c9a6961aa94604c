#include "transfer/tables/lease_cells.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

#include "base/text.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/table_row.hpp"

namespace transfer {
namespace {

// Returns the time of a host's cell that is not in RFC 3339 format. Otherwise, the cell becomes
// metadata, unless it must be reported as an error.
std::optional<ipam::TimeMs> read_local_expiry(Field& end, bool is_host, std::uint64_t line,
                                              Findings& findings) {
  const bool names_lease = squeezed(end.label).starts_with("lease") || end.label == "expire";
  const bool is_chosen = end.label == "expires_at" || is_mapped_to("expires_at", end, findings);
  if (is_one_of(word_of(end.value), {"never", "infinite"})) {
    end.name.clear();
    return std::nullopt;
  }
  const auto time = latest_time_of(end.value);
  if (time && (names_lease || (is_chosen && is_host))) return time;
  if (!names_lease && (is_chosen || !is_host)) return std::nullopt;
  // A heading such as "Expires" may concern a warranty, whose end must not release the address.
  if (!names_lease)
    findings.warn(line, fmt::format("the dates in the column {:?} are stored as text, so their "
                                    "hosts do not expire: if they are the ends of leases, map the "
                                    "column to expires_at",
                                    end.label));
  else if (end.value.find_first_of("0123456789") != std::string::npos)
    findings.warn(line, fmt::format("the column {:?} has a time that could not be read, so the "
                                    "lease is imported without an end",
                                    end.label));
  end.name.clear();
  return std::nullopt;
}

}  // namespace

bool has_lease_ended(std::vector<Field>& fields, std::uint64_t line, Findings& findings) {
  const Field* const type = filled_field(fields, "type");
  const bool is_exported = type != nullptr && type->value == "allocation";
  const Field* const status = filled_field(fields, "status");
  if (!is_exported && status != nullptr && filled_field(fields, "ip") != nullptr &&
      is_one_of(word_of(status->value), {"expired", "released", "abgelaufen"}))
    return true;
  Field* const end = filled_field(fields, "expires_at");
  if (end == nullptr) return false;
  auto time = ipam::parse_rfc3339(base::trim(end->value));
  const bool is_local = !time;
  if (is_exported && !is_local) return false;
  if (is_local)
    time = read_local_expiry(*end, filled_field(fields, "ip") != nullptr, line, findings);
  if (!time) return false;
  if (const auto now = findings.options().now; !is_exported && now && *time <= *now) return true;
  if (is_local)
    findings.warn(line, fmt::format("the times in the column {:?} have no time zone, so each lease "
                                    "ends at the latest time that its value can mean",
                                    end->label));
  end->value = ipam::to_rfc3339(*time);
  return false;
}

void warn_of_expired_host(std::vector<Field>& fields, std::uint64_t line, Findings& findings) {
  if (filled_field(fields, "expires_at") != nullptr ||
      !(filled_field(fields, "hostname") || filled_field(fields, "name") ||
        filled_field(fields, "mac")))
    return;
  for (const Field& field : fields)
    if (field.name == "ip" && !says_nothing(field.value))
      findings.warn(line, fmt::format("{:.50} has a name or a MAC address, but is not imported, "
                                      "because its status says that its lease has ended: if it is "
                                      "in use, change the status",
                                      field.value));
}

}  // namespace transfer
