// GET /search?q=: networks, reservations and active allocations that an address, a CIDR, an id or a
// text finds.
#include <fmt/format.h>

#include <utility>

#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/query/matching.hpp"
#include "api/query/pinned_reader.hpp"

namespace api {

namespace {

constexpr std::uint64_t search_limit_default = 100;
constexpr std::uint64_t search_limit_max = 1000;  // bounds the memory of one answer
constexpr std::size_t search_bytes_max = 1024;  // the longest text that could be found
// Objects that one request looks at, one with much text counted as several; then it gives a cursor.
// So a search for what is not there does not hold up the node.
constexpr std::uint64_t search_visits_max = 100'000;
constexpr std::size_t bytes_per_visit = 256;
constexpr std::uint64_t search_step_visits = 4000;
constexpr std::size_t search_answer_bytes = 1 << 20;  // it ends with the object that reaches this

struct WantedSearch {
  std::string text;
  std::uint64_t limit = search_limit_default;
  Caller caller = {};
  // Where to go on: of an address at this VRF, else at this network, reservation or allocation,
  // then at all of the kinds behind it.
  std::optional<ipam::VrfId> vrf;
  std::optional<ipam::NetworkId> network;
  std::optional<ipam::ReservationId> reservation;
  std::optional<ipam::AllocationId> allocation;

  // False: it is no id.
  bool go_on_at(std::string_view id) {
    vrf = ipam::parse_vrf_id(id);
    network = ipam::parse_network_id(id);
    reservation = ipam::parse_reservation_id(id);
    allocation = ipam::parse_allocation_id(id);
    return vrf || network || reservation || allocation;
  }
};

// One answer in the making. What the caller may not see takes steps, and counts for nothing else.
class Search : public PinnedReader {
 public:
  explicit Search(WantedSearch wanted) : wanted_(std::move(wanted)), left_(wanted_.limit) {
    json_.begin_object();
    json_.key("results");
    json_.begin_array();
  }

  // False, and the cursor stands before the object, where no more may be looked at in this step.
  bool may_visit(const auto& object) {
    const bool is_seen = may_see(object);
    is_full_ = is_seen &&
               (left_ == 0 || visits_ >= search_visits_max || body_.size() >= search_answer_bytes);
    if (is_full_ || step_visits_ >= search_step_visits) {
      cursor_ = ipam::to_string(object.id);
      return false;
    }
    std::uint64_t visits = 1;
    if constexpr (requires { ipam::text_bytes(object); })
      visits += ipam::text_bytes(object) / bytes_per_visit;
    step_visits_ += visits;
    if (is_seen) visits_ += visits;
    return true;
  }

  void found(const ipam::Network& network) {
    if (!may_see(network)) return;
    begin("network");
    write_network(json_, network, plan_->context(network));
    json_.end_object();
  }
  void found(const ipam::Reservation& reservation) {
    if (!may_see(reservation)) return;
    begin("reservation");
    write_reservation(json_, reservation);
    json_.end_object();
  }
  void found(const ipam::Allocation& allocation) {
    if (!may_see(allocation)) return;
    begin("allocation");
    write_allocation(json_, allocation);
    json_.end_object();
  }

  bool is_at_end() const { return cursor_.empty(); }

  http::Response response() {
    json_.end_array();
    if (cursor_.empty())
      json_.null("next_cursor");
    else
      json_.text("next_cursor", cursor_);
    json_.end_object();
    return json_response(200, std::move(body_));
  }

 private:
  Step step(const ipam::PinnedView& plan) override;

  void begin(std::string_view type) {
    if (left_ > 0) --left_;
    json_.begin_object();
    json_.text("type", type);
    json_.key(type);
  }

  bool may_see(const ipam::Vrf& vrf) const { return wanted_.caller.may_see(vrf.id); }
  bool may_see(const ipam::Network& network) const { return wanted_.caller.may_see(network.vrf); }
  bool may_see(const auto& held) const {
    return !wanted_.caller.is_limited() || wanted_.caller.network(*plan_, held.network_id);
  }

  WantedSearch wanted_;
  const ipam::PinnedView* plan_ = nullptr;
  std::uint64_t step_visits_ = 0;
  bool is_full_ = false;
  std::string body_;
  JsonWriter json_{body_};
  std::uint64_t left_;
  std::uint64_t visits_ = 0;
  std::string cursor_;
};

// The networks around it, from the inside out, VRF by VRF, each VRF's with the reservation that the
// address is in, and its holder. A page ends with a VRF.
void search_address(Search& search, const ipam::PinnedView& plan, const WantedSearch& wanted,
                    ipam::Address address) {
  plan.visit_vrfs(wanted.vrf.value_or(ipam::VrfId(1)), [&](const ipam::Vrf& vrf) {
    if (!search.may_visit(vrf)) return false;
    const ipam::Network* const innermost = plan.network_of(address, vrf.id);
    if (innermost == nullptr) return true;
    for (const auto* around = innermost; around; around = plan.parent_of(vrf.id, around->prefix))
      search.found(*around);
    if (const auto* reserved = plan.reservation_of(innermost->id, address)) search.found(*reserved);
    if (const auto held = plan.allocation_of(innermost->id, address)) search.found(*held);
    return true;
  });
}

// Everything that `matches` in the order of ids, networks first, then reservations.
template <class Matches>
void search_all(Search& search, const ipam::PinnedView& plan, const WantedSearch& wanted,
                const Matches& matches) {
  const auto visit = [&](const auto& object) {
    if (!search.may_visit(object)) return false;
    if (matches(object)) search.found(object);
    return true;
  };
  if (!wanted.allocation && !wanted.reservation)
    plan.visit_networks(wanted.network.value_or(ipam::NetworkId(1)), visit);
  if (!wanted.allocation && search.is_at_end())
    plan.visit_reservations(wanted.reservation.value_or(ipam::ReservationId(1)), visit);
  if (search.is_at_end())
    plan.visit_allocations(wanted.allocation.value_or(ipam::AllocationId(1)), visit);
}

void search_step(Search& search, const ipam::PinnedView& plan, const WantedSearch& wanted) {
  const ipam::StateMachine& state = plan.current();  // A search for an id takes only one step.
  if (const auto address = ipam::parse_address(wanted.text)) {
    search_address(search, plan, wanted, *address);
  } else if (const auto prefix = ipam::parse_prefix(wanted.text)) {
    const auto is_within = [&](const auto& object) {
      if constexpr (requires { object.prefix; })
        return prefix->contains(object.prefix);
      else
        return object.first.family == prefix->base.family && object.first <= prefix->last() &&
               prefix->base <= object.last;
    };
    search_all(search, plan, wanted, is_within);
  } else if (const auto network_id = ipam::parse_network_id(wanted.text)) {
    if (const ipam::Network* network = state.network(*network_id)) search.found(*network);
  } else if (const auto reservation_id = ipam::parse_reservation_id(wanted.text)) {
    if (const auto* reservation = state.reservation(*reservation_id)) search.found(*reservation);
  } else if (const auto allocation_id = ipam::parse_allocation_id(wanted.text)) {
    if (const auto held = state.allocation(*allocation_id)) search.found(*held);
  } else {
    const TextMatch match(wanted.text);
    search_all(search, plan, wanted, [&](const auto& object) { return match.in(object); });
  }
}

ListReader::Step Search::step(const ipam::PinnedView& plan) {
  plan_ = &plan;
  step_visits_ = 0;
  search_step(*this, plan, wanted_);
  if (is_full_ || is_at_end()) return response();
  wanted_.go_on_at(std::exchange(cursor_, {}));
  return Yield{};
}

}  // namespace

Body search(const Call& call) {
  const auto invalid = [](std::string_view detail) {
    return Answer{problem(Problem::invalid_parameter, detail)};
  };
  WantedSearch wanted;
  const std::string* text = call.query.find("q");
  if (!text || text->empty()) return invalid("q is required: give the text to search for");
  if (text->size() > search_bytes_max)
    return invalid(fmt::format("q must be at most {} bytes long", search_bytes_max));
  wanted.text = *text;
  const auto limit = call.query.whole_number("limit", search_limit_max, search_limit_default);
  if (!limit) return Answer{limit.error()};
  wanted.limit = *limit;
  wanted.caller = call.caller;
  if (const std::string* cursor = call.query.find("cursor"); cursor && !wanted.go_on_at(*cursor))
    return invalid("cursor must be the next_cursor of an earlier response");
  return ReadList{call.consistency, std::make_shared<Search>(std::move(wanted))};
}

}  // namespace api
