#include "api/query/object_at.hpp"

#include "api/core/handlers.hpp"
#include "api/core/render.hpp"
#include "base/assert.hpp"

namespace api {

ListReader::Step NetworkAt::go_on(const View& view) {
  const ipam::StateMachine* const plan = plan_.state(view, revision());
  if (!plan) return plan_.step();
  const auto found = name_.find(*plan);
  if (!found) return found.error();
  const ipam::Network* const network = *found;
  http::Response response = list_head(revision());
  JsonWriter json(response.body);
  write_network(json, *network, plan->context(*network));
  return response;
}

ListReader::Step AllocationAt::go_on(const View& view) {
  if (!found_) {
    ipam::AtQuery<ipam::Allocation> query;
    query.at = revision();
    query.from = id_;
    query.to = id_ + 1;
    return Ask{query};
  }
  // Who is limited sees none of a network that is gone: whose it was is not known any more.
  const bool is_hidden = caller_.is_limited() && !found_->empty() &&
                         !caller_.network(view.state, found_->front().network_id);
  if (found_->empty() || is_hidden) return allocation_not_found(ipam::to_string(id_));
  http::Response response = list_head(revision());
  response.body = allocation_json(found_->front());
  return response;
}

void AllocationAt::accept(const ipam::HistoryAnswer& answer) {
  const auto* piece = std::get_if<ipam::PieceAt<ipam::Allocation>>(&answer);
  ASSERT(piece);
  found_ = piece->objects;
}

}  // namespace api
