#include "api/query/point_in_time.hpp"

#include <fmt/format.h>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/text.hpp"

namespace api {
namespace {

std::optional<ipam::TimeMs> end_of_date(const std::string& text) {
  return ipam::parse_rfc3339(text + "T23:59:59.999Z");
}

}  // namespace

bool is_date(const std::string& text) { return end_of_date(text).has_value(); }

Refusable<std::optional<Moment>> read_moment(const Query& query) {
  const std::string* const text = query.find("at");
  if (!text) return std::optional<Moment>();
  const auto revision = parse_whole_number(*text);
  if (revision && *revision <= ipam::number_max)
    return std::optional<Moment>(ipam::Revision(*revision));
  if (const auto time = parse_query_time(*text)) return std::optional<Moment>(*time);
  // A date means the end of that day, so that the result includes the changes of that day.
  if (const auto time = end_of_date(*text)) return std::optional<Moment>(*time);
  return std::unexpected(
      problem(Problem::invalid_parameter,
              fmt::format("the at parameter must be a revision or a time such as "
                          "2024-01-15T10:30:00Z or 2024-01-15, not {}",
                          quoted(*text))));
}

Task<PointInTime> revision_at(Steps& steps, std::optional<Moment> moment) {
  const Refusable<PointInTime> found = co_await try_revision_at(steps, moment);
  if (!found) co_await steps.refuse(found.error());
  co_return *found;
}

Task<Refusable<PointInTime>> try_revision_at(Steps& steps, std::optional<Moment> moment) {
  const ipam::Revision applied = steps.view().applied;
  const auto* const wanted = moment ? std::get_if<ipam::Revision>(&*moment) : &applied;
  if (wanted != nullptr && *wanted == applied) co_return PointInTime{applied};
  if (wanted != nullptr && *wanted > applied)
    co_return std::unexpected(
        problem(Problem::invalid_parameter,
                fmt::format("the at parameter must not be in the future: revision {} does not "
                            "exist yet; the latest revision is {}",
                            wanted->value(), applied.value())));
  const ipam::RevisionQuery query{*moment};
  const auto known = co_await steps.ask<ipam::KnownRevision>(query);
  if (known.is_in_gap)
    co_return std::unexpected(
        problem(Problem::revision_compacted,
                fmt::format("revision {} belongs to history that was lost in a restore or a "
                            "forced recovery. Read the current state instead",
                            known.revision.value())));
  if (known.revision < known.oldest)
    co_return std::unexpected(history_compacted(known.revision, known.oldest));
  co_return PointInTime{known.revision, known.time};
}

Task<> require_history(Steps& steps, ipam::Revision at, ipam::Revision oldest) {
  if (oldest <= at) co_return;
  const http::Response refusal = history_compacted(at, oldest);
  co_await steps.refuse(refusal);
}

http::Response history_compacted(ipam::Revision at, ipam::Revision oldest) {
  return problem(Problem::revision_compacted,
                 fmt::format("the history of revision {} is no longer kept on this node; the "
                             "oldest available revision is {}",
                             at.value(), oldest.value()));
}

http::Response history_begins_later(std::string_view plural, ipam::Revision oldest) {
  return problem(Problem::revision_compacted,
                 fmt::format("the history of {} on this node begins at revision {}. Read that "
                             "revision or a later one",
                             plural, oldest.value()));
}

}  // namespace api
