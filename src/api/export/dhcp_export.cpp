#include "api/export/dhcp_export.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "api/core/problems.hpp"
#include "api/core/steps/steps.hpp"
#include "api/core/text.hpp"
#include "api/filter/candidates.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/pinned_view.hpp"

namespace api {
namespace {

bool carries_tag(const auto& object, std::string_view tag) {
  return std::ranges::contains(object.tags, tag);
}

class DhcpSource final : public http::BodySource {
 public:
  DhcpSource(const ipam::StateMachine& state, const transfer::dhcp::ExportChoices& choices,
             ipam::VrfId vrf, std::string tag)
      : plan_(state), vrf_(vrf), tag_(std::move(tag)), writer_(choices) {
    Filter tagged;
    tagged.add({.field = object_fields::tags, .any_of = {tag_}});
    candidates_ = Candidates(ipam::Table::networks, tagged, std::array{vrf});
    if (!writer_.is_rehearsal()) writer_.begin(out_);
  }

  void next(TakePiece done) override {
    if (is_cancelled_ || !plan_.is_valid()) return done({{}, After::broken});
    for (left_ = list_visits_max; left_ > 0 && stage_ != Stage::done;) {
      --left_;
      step();
    }
    if (writer_.is_rehearsal()) out_.clear();
    done({std::exchange(out_, {}), stage_ == Stage::done ? After::end : After::more});
  }
  void cancel() override { is_cancelled_ = true; }

 private:
  // The stages of the export. The networks of a DHCP subnet are visited twice, because the writer
  // needs all pools before any allocation.
  enum class Stage : std::uint8_t {
    tags,
    search,
    pools,
    allocations,
    quarantines,
    vacated,
    output,
    done
  };

  void step() {
    if (stage_ == Stage::tags) return find_tagged();
    if (stage_ == Stage::output) {
      if (!writer_.write_more(out_)) stage_ = Stage::search;
      return;
    }
    if (stage_ == Stage::quarantines) return read_quarantine();
    if (stage_ == Stage::vacated) return read_vacated();
    if (stage_ == Stage::search) return search(skip_to_tagged() ? next_network() : nullptr);
    const ipam::Network* const network = next_network();
    if (network != nullptr && subnet_.contains(network->prefix)) return read(*network);
    if (stage_ == Stage::pools) next_ = subnet_;
    stage_ = stage_ == Stage::pools ? Stage::allocations : Stage::quarantines;
  }

  void find_tagged() {
    stage_ = Stage::search;
    const auto note = [this](const ipam::Network& network) {
      next_candidate_ = network.id.value() + 1;
      const bool is_served = network.vrf == vrf_ && carries_tag(network, tag_);
      if (is_served && network.prefix.base.family == writer_.family())
        tagged_.insert(network.prefix);
      if (left_ == 0) stage_ = Stage::tags;
      else --left_;
      return stage_ == Stage::search;
    };
    candidates_.visit<ipam::Network>(plan_.current(), plan_, next_candidate_, note);
  }

  // Moves `next_` to the next network with the tag. If that network has unvisited ancestors,
  // `next_` moves to the widest of them, because a network inherits their settings. Returns false
  // if no tagged network is left.
  bool skip_to_tagged() {
    const auto tagged = tagged_.lower_bound(next_);
    if (tagged == tagged_.end()) return false;
    ipam::Prefix widest = *tagged;
    for (const ipam::Network* parent = plan_.parent_of(vrf_, widest);
         parent != nullptr && next_ <= parent->prefix; parent = plan_.parent_of(vrf_, widest))
      widest = parent->prefix;
    next_ = widest;
    return true;
  }

  // Reads the next quarantine in a pool. Quarantines come from the current state, because a
  // PinnedView has none. This is safe: if a quarantine has ended since the export began, its
  // address may be leased. The lookup is by address, so it still works if a network is split or
  // merged during the export.
  void read_quarantine() {
    const auto pool = writer_.next_in_pool(unchecked_);
    if (!pool) {
      stage_ = Stage::vacated;
      unchecked_ = 0;
      return;
    }
    const ipam::Quarantine* const quarantine = plan_.current().first_quarantine_over(vrf_, *pool);
    if (quarantine != nullptr) writer_.add_quarantine(*quarantine);
    unchecked_ =
        (quarantine != nullptr ? std::min(quarantine->last, pool->last) : pool->last).value + 1;
  }

  // Reads the next vacated range from the current state, like a quarantine. A former pool needs no
  // check, because a pool that covers it again ends its mark.
  void read_vacated() {
    const auto pool = writer_.next_in_pool(unchecked_);
    if (!pool) {
      stage_ = Stage::output;
      return;
    }
    std::optional<ipam::VacatedRange> next;
    plan_.current().visit_vacated(vrf_, *pool, [&next](const auto& range) {
      next = range;
      return false;
    });
    if (!next)
      unchecked_ = pool->last.value + 1;
    else if (next->cause == ipam::VacatedBy::pool)
      unchecked_ = next->last.value + 1;
    else
      unchecked_ = writer_.add_vacated(*next);
  }

  // Returns the first network at or after `next_`. Networks are sorted by address, and a network
  // comes before its children.
  const ipam::Network* next_network() const {
    ipam::NetworkId found;
    plan_.visit_networks_from(vrf_, next_, [&found](const ipam::Network& network) {
      found = network.id;
      return false;
    });
    return found ? plan_.network(found) : nullptr;
  }

  void pass(const ipam::Network& network) {
    next_ = {network.prefix.base, network.prefix.length + 1};
  }

  void search(const ipam::Network* network) {
    if (network == nullptr && writer_.is_rehearsal()) {
      writer_.end_rehearsal();
      out_.clear();
      writer_.begin(out_);
      next_ = {};
    } else if (network == nullptr) {
      writer_.end(out_);
      stage_ = Stage::done;
    } else if (carries_tag(*network, tag_)) {
      writer_.open_subnet(out_, *network);
      subnet_ = network->prefix;
      unchecked_ = 0;
      stage_ = Stage::pools;
    } else {
      writer_.pass_network(*network);
      pass(*network);
    }
  }

  void read(const ipam::Network& network) {
    const ipam::U128 from = resume_at_.value_or(network.prefix.base.value);
    if (stage_ == Stage::allocations && !resume_at_) writer_.add_network(out_, network);
    resume_at_.reset();
    if (stage_ == Stage::pools) {
      plan_.visit_reservations_in(network.id, from, [this](const ipam::Reservation& reservation) {
        if (!has_time_for(reservation.first)) return false;
        if (ipam::is_dhcp_pool(reservation)) writer_.add_pool(out_, reservation);
        return true;
      });
    } else {
      plan_.visit_allocations_in(network.id, from, [this](const ipam::Allocation& allocation) {
        if (!has_time_for(allocation.first)) return false;
        writer_.add_allocation(out_, allocation);
        return true;
      });
    }
    if (!resume_at_) pass(network);
  }

  // Counts one object against the budget of this piece. If the budget is used up, it returns false,
  // and the next piece begins with the object at `first`.
  bool has_time_for(const ipam::Address& first) {
    if (left_ == 0) {
      resume_at_ = first.value;
      return false;
    }
    --left_;
    return true;
  }

  const ipam::PinnedView plan_;
  const ipam::VrfId vrf_;
  const std::string tag_;
  transfer::dhcp::ExportWriter writer_;
  std::string out_;
  std::size_t left_ = 0;  // The number of steps and objects that still fit into this piece.
  Candidates candidates_;
  std::uint64_t next_candidate_ = 1;
  std::set<ipam::Prefix> tagged_;
  Stage stage_ = Stage::tags;
  ipam::Prefix subnet_;
  ipam::Prefix next_;  // The search for the next network starts at this prefix.
  std::optional<ipam::U128> resume_at_;
  // The lowest address that the current stage has not checked yet.
  ipam::U128 unchecked_ = 0;
  bool is_cancelled_ = false;
};

}  // namespace

std::expected<std::shared_ptr<http::BodySource>, http::Response> dhcp_export(
    const ipam::StateMachine& state, const transfer::dhcp::ExportChoices& choices, ipam::VrfId vrf,
    const std::string& tag) {
  const ipam::Family family = transfer::dhcp_family_of(choices.format);
  bool is_found = false;
  state.catalog().terms(ipam::Table::networks).visit(ipam::Term::tag(tag), 0, [&](auto id) {
    const ipam::Network* const network = state.network(ipam::NetworkId(id));
    is_found = network != nullptr && network->vrf == vrf && network->prefix.base.family == family &&
               carries_tag(*network, tag);
    return !is_found;
  });
  if (!is_found)
    return std::unexpected(problem(
        Problem::network_not_found,
        fmt::format("no IPv{} network in the VRF {} has the tag {}. Add that tag to the networks "
                    "that the DHCP server serves, or choose another tag or VRF",
                    family == ipam::Family::ipv6 ? 6 : 4, quoted(state.vrf(vrf)->name),
                    quoted(tag))));
  return std::shared_ptr<http::BodySource>(std::make_shared<DhcpSource>(state, choices, vrf, tag));
}

}  // namespace api
