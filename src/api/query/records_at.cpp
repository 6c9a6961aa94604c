#include "api/query/records_at.hpp"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/query/pages.hpp"
#include "api/query/past_plan.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

class VrfAt final : public ReaderAt {
 public:
  VrfAt(Moment moment, Caller caller, ipam::VrfReference vrf)
      : ReaderAt(moment), caller_(std::move(caller)), vrf_(std::move(vrf)) {}

 private:
  Step go_on(const View& view) override {
    const ipam::StateMachine* const plan = plan_.state(view, revision());
    if (plan == nullptr) return plan_.step();
    const ipam::Vrf* const vrf = plan->vrf(vrf_);
    if (vrf == nullptr || !caller_.may_see(vrf->id)) return vrf_not_found(vrf_);
    http::Response response = list_head(revision());
    JsonWriter json(response.body);
    write_vrf(json, *vrf, plan->network_count_in(vrf->id));
    return response;
  }
  void accept(const ipam::HistoryAnswer& answer) override { (void)plan_.take(answer); }

  const Caller caller_;
  const ipam::VrfReference vrf_;
  PlanAt plan_;
};

// Reads the matching reservations of a network at an earlier revision. It collects all of them
// before it responds, because the history is ordered by id but the response is ordered by address.
// A network has at most ipam::reservations_max reservations.
class ReservationsAt : public ReaderAt {
 public:
  ReservationsAt(Moment moment, Caller caller, ipam::NetworkId network, Filter filter,
                 ipam::AtQuery<ipam::Reservation> ids)
      : ReaderAt(moment),
        caller_(std::move(caller)),
        network_id_(network),
        filter_(std::move(filter)),
        query_(ids) {}

 protected:
  using ByAddress = std::map<ipam::Address, ipam::Reservation>;

  // This is called in every step after the last query, until the response is complete.
  virtual Step respond(ByAddress& found) = 0;

 private:
  Step go_on(const View& view) final {
    if (!network_) {
      const ipam::StateMachine* const plan = plan_.state(view, revision());
      if (plan == nullptr) return plan_.step();
      const ipam::Network* const network = caller_.network(*plan, network_id_);
      if (network == nullptr) return network_not_found(ipam::to_string(network_id_));
      if (auto query = filter_.resolve_at(*plan, view, revision())) return Ask{*std::move(query)};
      network_ = *network;
      query_.at = revision();
    }
    if (oldest_ > revision()) return history_begins_later("reservations", oldest_);
    if (query_.from < query_.to) return Ask{query_};
    return respond(found_);
  }

  void accept(const ipam::HistoryAnswer& answer) final {
    if (plan_.take(answer) || filter_.take(answer)) return;
    ASSERT(network_);
    const auto& piece = std::get<ipam::PieceAt<ipam::Reservation>>(answer);
    for (const ipam::Reservation& one : piece.objects)
      if (one.network_id == network_id_ && filter_.admits(one, &*network_))
        found_.emplace(one.first, one);
    query_.from = piece.next;
    oldest_ = piece.oldest;
  }

  const Caller caller_;
  const ipam::NetworkId network_id_;
  Filter filter_;
  ipam::AtQuery<ipam::Reservation> query_;  // the query for the ids that have not been read yet
  PlanAt plan_;
  std::optional<ipam::Network> network_;
  ipam::Revision oldest_;
  ByAddress found_;
};

class ReservationListAt final : public ReservationsAt {
 public:
  using ReservationsAt::ReservationsAt;

 private:
  Step respond(ByAddress& found) override {
    body_.begin(revision());
    for (std::size_t count = 0; count < list_objects_max && !found.empty(); ++count) {
      std::string text;
      JsonWriter json(text);
      write_reservation(json, found.extract(found.begin()).mapped());
      const bool has_room = body_.add({}, text);
      ASSERT(has_room);  // The list is not paged, so add() cannot fail.
    }
    return body_.step(found.empty());
  }

  ListBody body_{PageRequest()};
};

class ReservationAt final : public ReservationsAt {
 public:
  ReservationAt(Moment moment, Caller caller, ipam::NetworkId network,
                ipam::AtQuery<ipam::Reservation> id, http::Response not_found)
      : ReservationsAt(moment, std::move(caller), network, {}, id),
        not_found_(std::move(not_found)) {}

 private:
  Step respond(ByAddress& found) override {
    if (found.empty()) return not_found_;
    http::Response response = list_head(revision());
    JsonWriter json(response.body);
    write_reservation(json, found.begin()->second);
    return response;
  }

  const http::Response not_found_;
};

}  // namespace

std::shared_ptr<ListReader> read_vrf_at(Moment moment, Caller caller, ipam::VrfReference vrf) {
  return std::make_shared<VrfAt>(moment, std::move(caller), std::move(vrf));
}

std::shared_ptr<ListReader> list_reservations_at(Moment moment, Caller caller,
                                                 ipam::NetworkId network, Filter filter) {
  return std::make_shared<ReservationListAt>(moment, std::move(caller), network, std::move(filter),
                                             ipam::AtQuery<ipam::Reservation>());
}

std::shared_ptr<ListReader> read_reservation_at(Moment moment, Caller caller,
                                                ipam::NetworkId network, ipam::ReservationId id,
                                                http::Response not_found) {
  ipam::AtQuery<ipam::Reservation> query{.from = id, .to = id};
  if (id.value() < ipam::number_max) query.to = id + 1;
  return std::make_shared<ReservationAt>(moment, std::move(caller), network, query,
                                         std::move(not_found));
}

http::Response history_begins_later(std::string_view plural, ipam::Revision oldest) {
  return problem(Problem::revision_compacted,
                 fmt::format("the history of {} on this node begins at revision {}. Read that "
                             "revision or a later one",
                             plural, oldest.value()));
}

}  // namespace api
