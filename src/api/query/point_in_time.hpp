// Finds the revision of a point-in-time read, and checks that the history still has it. This code
// does no I/O.
#pragma once

#include <optional>
#include <string_view>
#include <variant>

#include "api/core/query.hpp"
#include "api/core/steps/steps.hpp"

namespace api {

// The value of the parameter `at`.
using Moment = std::variant<ipam::Revision, ipam::TimeMs>;
Refusable<std::optional<Moment>> read_moment(const Query& query);
// Returns whether a value of `at` is a date, for which read_moment() gives the end of that day.
bool is_date(const std::string& text);

struct PointInTime {
  ipam::Revision revision;
  // This is the time of the replicated clock. It is absent if the current revision was requested.
  std::optional<ipam::TimeMs> time = {};
};

// Returns the revision of `moment`, which defaults to the current one. Ends the request if that
// revision is in the future or is no longer kept.
Task<PointInTime> revision_at(Steps& steps, std::optional<Moment> moment);
// Like revision_at(), but returns the refusal.
Task<Refusable<PointInTime>> try_revision_at(Steps& steps, std::optional<Moment> moment);

// Ends the request if `at` is before `oldest`. The history can be compacted during a read, so call
// this for every piece of VRFs, networks or allocations.
Task<> require_history(Steps& steps, ipam::Revision at, ipam::Revision oldest);
http::Response history_compacted(ipam::Revision at, ipam::Revision oldest);
// The refusal for reservations, VLANs and labels, whose history can begin later than the rest.
http::Response history_begins_later(std::string_view plural, ipam::Revision oldest);

}  // namespace api
