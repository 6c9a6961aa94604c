// Identifies the version of the object that an exported row shows.
// Ids and revisions repeat in other databases, so a stamp also has the time of creation.
//
// Its text is "alloc-7@42/1705314600000+2500": the id, the revision, the time of creation, and the
// milliseconds from then to the last edit unless they are 0. web/table/table-tools.js also
// writes it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/plan_object.hpp"

namespace ipam {

struct ExportStamp {
  ObjectId id = {};
  Revision revision = {};
  TimeMs created_at = 0;
  TimeMs edited_at = 0;  // A renewal changes the revision, but not this time.

  bool is_same_object(const ExportStamp& other) const {
    return id == other.id && created_at == other.created_at;
  }

  static void fields(auto& it, auto visit) {
    visit(it.id, it.revision, it.created_at, it.edited_at);
  }
  friend bool operator==(const ExportStamp&, const ExportStamp&) = default;
};

template <PlanRecord Record>
ExportStamp export_stamp_of(const Record& record) {
  return {object_id_of(record.id), record.revision, creation_of(record), last_change_of(record)};
}

bool is_stamped_version(const PlanObject& version, const ExportStamp& stamp);

std::string to_string(const ExportStamp& stamp);
std::optional<ExportStamp> parse_export_stamp(std::string_view text);

}  // namespace ipam
