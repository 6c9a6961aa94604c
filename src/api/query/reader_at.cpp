#include "api/query/reader_at.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/text.hpp"

namespace api {

base::Result<std::optional<Moment>, http::Response> read_moment(const Query& query) {
  const std::string* const text = query.find("at");
  if (!text) return std::optional<Moment>();
  const auto revision = parse_whole_number(*text);
  if (revision && *revision <= ipam::number_max)
    return std::optional<Moment>(ipam::Revision(*revision));
  if (const auto time = parse_query_time(*text)) return std::optional<Moment>(*time);
  // A date means the end of that day, so that the result includes the changes of that day.
  if (const auto time = ipam::parse_rfc3339(*text + "T23:59:59.999Z"))
    return std::optional<Moment>(*time);
  return base::fail(
      problem(Problem::invalid_parameter,
              fmt::format("the at parameter must be a revision or a time such as "
                          "2024-01-15T10:30:00Z or 2024-01-15, not {}",
                          quoted(*text))));
}

ListReader::Step ReaderAt::next(const View& view) {
  if (!revision_) {
    if (auto step = resolve(view)) return *std::move(step);
  }
  if (*revision_ < oldest_) return compacted();  // meanwhile
  if (counter_ && !counter_->revision_ && *revision_ == view.applied)
    if (const auto count = known_count(view.state)) {
      total_ = {"X-Total-Count", std::to_string(*count)};
      counter_.reset();
    }
  if (counter_) counter_->revision_ = revision_;
  Step step = counter_ ? counter_->next(view) : go_on(view);
  auto* const whole = std::get_if<http::Response>(&step);
  if (whole == nullptr || whole->status != 200) return step;
  if (total_) whole->headers.push_back(*total_);
  if (!counter_) return step;
  total_ = {"X-Total-Count", *whole->header("X-Total-Count")};
  counter_.reset();
  return Yield{};
}

http::Response ReaderAt::head() const {
  http::Response response = ListReader::head();
  if (total_) response.headers.push_back(*total_);
  return response;
}

void ReaderAt::take(const ipam::HistoryAnswer& answer) {
  if (const auto* known = std::get_if<ipam::KnownRevision>(&answer)) {
    known_ = *known;
    return;
  }
  if (counter_) return counter_->take(answer);
  const auto oldest_of = [](const auto& one) {
    if constexpr (requires { one.oldest; }) return one.oldest;
    return ipam::Revision();
  };
  // The history of these tables can begin later than the rest. The reader handles that itself.
  const bool may_begin_later = std::holds_alternative<ipam::PieceAt<ipam::Reservation>>(answer) ||
                               std::holds_alternative<ipam::PieceAt<ipam::Vlan>>(answer) ||
                               std::holds_alternative<ipam::PieceAt<ipam::Label>>(answer);
  if (!may_begin_later) oldest_ = std::max(oldest_, std::visit(oldest_of, answer));
  if (*revision_ >= oldest_) accept(answer);
}

// Nothing: the revision is known.
std::optional<ListReader::Step> ReaderAt::resolve(const View& view) {
  if (!moment_) {
    revision_ = view.applied;
    return std::nullopt;
  }
  const auto* const wanted = std::get_if<ipam::Revision>(&*moment_);
  if (wanted && *wanted > view.applied) return in_future(*wanted, view.applied);
  if (wanted && *wanted == view.applied) {
    revision_ = view.applied;
    return std::nullopt;
  }
  if (!known_) return Ask{ipam::RevisionQuery{*moment_}};
  revision_ = known_->revision;
  oldest_ = known_->oldest;
  if (known_->is_in_gap)
    return problem(Problem::revision_compacted,
                   fmt::format("revision {} belongs to history that was lost in a restore or a "
                               "forced recovery. Read the current state instead",
                               revision_->value()));
  if (*revision_ >= oldest_) return std::nullopt;
  return compacted();
}

http::Response ReaderAt::compacted() const {
  return problem(Problem::revision_compacted,
                 fmt::format("the history of revision {} is no longer kept on this node; the "
                             "oldest available revision is {}",
                             revision_->value(), oldest_.value()));
}

http::Response ReaderAt::in_future(ipam::Revision wanted, ipam::Revision applied) const {
  return problem(Problem::invalid_parameter,
                 fmt::format("the at parameter must not be in the future: revision {} does not "
                             "exist yet; the latest revision is {}",
                             wanted.value(), applied.value()));
}

http::Response ListReader::head() const { return list_head(revision()); }

http::Response list_head(ipam::Revision revision) {
  http::Response response = json_response(200, {});
  response.headers.push_back({"X-Ipam-Revision", fmt::format("{}", revision.value())});
  return response;
}

}  // namespace api
