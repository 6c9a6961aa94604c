#include "api/query/pinned_reader.hpp"

#include "api/core/problems.hpp"

namespace api {

ListReader::Step PinnedReader::next(const View& view) {
  if (!plan_) {
    plan_.emplace(view.state);
    revision_ = view.applied;
  }
  if (!plan_->is_valid())
    return problem(Problem::overloaded,
                   "too much data changed while the list was being read; send the request again");
  Step next = step(*plan_);
  // The view is released after the last step, so that a slow client does not keep old versions in
  // memory.
  const auto* const piece = std::get_if<Piece>(&next);
  if (piece ? piece->is_last : std::holds_alternative<http::Response>(next)) plan_.reset();
  return next;
}

}  // namespace api
