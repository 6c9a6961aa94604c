// Finds the foreign records that have lost their target, such as the MX record of a renamed host or
// the second name of a moved one, and the names that a move would leave behind. This code does no
// I/O, except through PlanSource.
//
// Such a record is a conflict if this process deleted its target. Otherwise it is only listed,
// because the old faults of a zone must not keep the service from being `ok`.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "syncer/dns/zone.hpp"

namespace syncer::dns {

// Remembers the names and addresses whose records were deleted in any zone. They last through the
// next comparison, which reveals the records that people have added since the previous one.
class DeletedTargets {
 public:
  // `source` outlives this object.
  explicit DeletedTargets(PlanSource& source) : source_(source) {}

  void add(const Deletion& deletion);
  void begin_comparison();
  // Returns the name of a deleted record that had this name or address, or nullptr.
  const std::string* name_of(std::string_view target) const;
  // Returns whether the address is in a DHCP pool. No request lists all pools, so each address is
  // requested once per comparison. After a failure, the others count as outside until the next one.
  bool is_in_pool(const Plan& plan, std::string_view address);

 private:
  PlanSource& source_;
  std::map<std::string, bool> pooled_;
  bool has_source_failed_ = false;
  std::array<std::map<std::string, std::string, std::less<>>, 2> generations_;  // Newest first.
};

// Holds the records of one zone that have lost their target, or will not follow it.
class Dependents {
 public:
  // Returns the zone of a name, nullptr if its records are unknown, or nullopt if it is not listed.
  using ZoneOf = std::function<std::optional<const Zone*>(std::string_view name)>;

  // Checks the zone's foreign records, and returns the rows that have not been reported yet.
  std::vector<Row> check(const Zone& zone, const ZoneOf& zone_of, const Plan& plan,
                         DeletedTargets& deleted);
  // Returns whether the last check found that the record will not follow its host.
  bool is_unmanaged_name(const Record& record) const;
  // Adds the conflicts to the status, and describes records until it has `texts_max` messages.
  void add_to(ZoneStatus& status, std::size_t texts_max) const;

 private:
  std::map<std::string, Row> rows_;  // The key is the line "name type value".
  // The lines of the names that will not follow their hosts. They are no part of the status.
  std::set<std::string> unmanaged_names_;
};

}  // namespace syncer::dns
