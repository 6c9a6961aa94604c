// Maintains the creation and modification times of objects. Command versions 1 to 3 record these
// times only for VRFs and networks, and do not change them in other objects. This code does no I/O.
#pragma once

#include "ipam/model/command.hpp"
#include "ipam/model/versions.hpp"

namespace ipam {

// The maximum amount by which a modification time may be ahead of the clock. A time that is further
// ahead is assumed to date from before a clock correction.
inline constexpr TimeMs change_time_lead_ms_max = 60'000;

// Returns the modification time to record for an edit. The result is later than `previous` even if
// both edits happen in the same millisecond, because clients detect an edit by comparing these
// times.
constexpr TimeMs time_of_change(TimeMs previous, TimeMs now) {
  const bool is_ahead = previous >= now && previous - now < change_time_lead_ms_max;
  return is_ahead && previous < time_ms_max ? previous + 1 : now;
}

// Sets `updated_at` in an edited object. `before` is the version from before the edit, and may be
// the same object as `object`.
template <class Object>
void note_change(Object& object, const Object& before, TimeMs now, CommandVersion version) {
  if constexpr (std::is_same_v<Object, Network>) {
    const bool is_kept = rules_of(version).edits_keep_scans && before.vrf == object.vrf &&
                         before.prefix.contains(object.prefix);
    object.same_range_since = is_kept ? last_growth_of(before) : 0;
  }
  if (rules_of(version).changes_have_times)
    object.updated_at = time_of_change(last_change_of(before), now);
  else if constexpr (std::is_same_v<Object, Vrf> || std::is_same_v<Object, Network>)
    object.updated_at = now;
}

// Sets `created_at` and `updated_at` in a VLAN or a label. `before` is the stored version of the
// record, or nullptr if the record gets a new id. A record that an undo restores keeps its original
// `created_at`.
template <class Record>
void note_record_times(Record& record, const Record* before, TimeMs now, CommandVersion version) {
  if (before != nullptr) {
    record.created_at = before->created_at;
    record.updated_at = before->updated_at;
    note_change(record, *before, now, version);
  } else if (record.created_at != 0) {
    note_change(record, record, now, version);
  } else if (rules_of(version).changes_have_times) {
    record.created_at = now;
    record.updated_at = 0;
  }
}

}  // namespace ipam
