#include "api/query/allocation_list.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/filter/vrf_counts.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

using AllocationsAt = ipam::AtQuery<ipam::Allocation>;

// What is kept of the objects ahead of the window that changed meanwhile; some 60 MB at most.
constexpr std::size_t list_pending_max = 100'000;

ipam::AllocationId id_of(ipam::U128 key) {
  return ipam::AllocationId(static_cast<std::uint64_t>(key));
}

}  // namespace

AllocationList::AllocationList(Filter filter, std::optional<ipam::Address> from, Caller caller,
                               bool has_ended, PageRequest page, std::optional<Moment> moment)
    : ReaderAt(page.cursor ? std::optional<Moment>(page.cursor->revision) : moment),
      filter_(std::move(filter)),
      from_(from),
      caller_(std::move(caller)),
      has_ended_(has_ended),
      from_memory_(!has_ended && !moment),
      body_(std::move(page)) {
  if (const auto ids = filter_.network_ids(); ids.size() == 1) network_id_ = ids.front();
  const auto held = filter_.required<WantedAddresses>(object_fields::addresses, Comparison::covers);
  if (held.size() == 1) ip_ = held.front().prefix.base;
  by_address_ = network_id_ && from_memory_ && body_.page().sort != "id";
}

http::Response AllocationList::in_future(ipam::Revision wanted, ipam::Revision applied) const {
  return body_.page().cursor ? body_.page().refuse_cursor()
                             : ReaderAt::in_future(wanted, applied);
}

std::optional<std::uint64_t> AllocationList::known_count(const ipam::StateMachine& state) const {
  if (has_ended_ || from_) return std::nullopt;
  if (network_id_ && filter_.conditions().size() == 1)
    return state.allocation_count_in(*network_id_);
  return count_by_vrf(state, ipam::Table::allocations, filter_, caller_);
}

// ---- steps ----

ListReader::Step AllocationList::go_on(const View& view) {
  if (auto step = prepare_filter(view)) return *std::move(step);
  if (const auto answer = std::exchange(answer_, std::nullopt)) take_answer(*answer);
  if (!begun_) {
    if (auto refusal = begin(view)) return *std::move(refusal);
    begun_ = true;
  }
  if (!gathered_) {
    gather(view);
    gathered_ = true;
  }
  if (found_.size() > list_pending_max)
    return problem(Problem::overloaded, "too much data changed while the list was being read; send "
                                        "the request again");
  if (question_) return Ask{*question_};
  gathered_ = false;
  const bool has_room = show_found();
  return body_.step(has_room && ended_);
}

// Returns a step if the filter needs something from state.db first.
std::optional<ListReader::Step> AllocationList::prepare_filter(const View& view) {
  if (pinned_ && !pinned_->is_valid()) pinned_.reset();
  networks_ = &view.state;
  if (!pinned_ && filter_.needs_network()) networks_ = plan_.state(view, revision());
  if (networks_ == nullptr) return plan_.step();
  if (begun_) return std::nullopt;
  if (auto question = filter_.resolve_at(*networks_, view, revision()))
    return Ask{*std::move(question)};
  // The list walks a network itself, so its allocations need not be gathered.
  candidates_ = Candidates(ipam::Table::allocations, filter_.without(object_fields::network_id));
  if (from_memory_ && view.applied == revision() &&
      (candidates_.is_selective() || filter_.needs_network()))
    pinned_ = std::make_shared<const ipam::PinnedView>(view.state);
  return std::nullopt;
}

std::optional<http::Response> AllocationList::begin(const View& view) {
  const PageRequest& page = body_.page();
  if (caller_.is_limited() || (from_memory_ && !page.cursor && !page.only_counts))
    for (const ipam::NetworkId id : filter_.network_ids())
      if (!caller_.network(view.state, id)) return network_not_found(ipam::to_string(id));
  body_.begin(revision());
  seen_ = revision();
  if (by_address_) position_ = 0;
  const auto* network = network_id_ ? view.state.network(*network_id_) : nullptr;
  if (network) family_ = network->prefix.base.family;
  if (by_address_ && from_ && from_->family == family_) position_ = from_->value;
  if (page.descending) position_ = view.state.counters().next_allocation;
  if (page.cursor && !read_cursor()) return page.refuse_cursor();
  return std::nullopt;
}

bool AllocationList::read_cursor() {
  const PageRequest& page = body_.page();
  if (by_address_) {
    const auto address = ipam::parse_address(page.cursor->key);
    if (!address) return false;
    family_ = address->family;
    position_ = address->value + 1;
    ended_ = position_ == 0;
    return true;
  }
  const auto id = parse_whole_number(page.cursor->key);
  if (!id || *id >= ipam::number_max) return false;
  position_ = page.descending ? std::min<Key>(*id, position_) : Key{*id} + 1;
  return true;
}

void AllocationList::gather(const View& view) {
  if (ended_ || (body_.page().descending && position_ <= 1)) {
    ended_ = true;
    return;
  }
  if (body_.page().descending)
    window_begin_ = ip_ ? 1 : window_.before(id_of(position_).value(), body_.room(), window_bytes_);
  window_bytes_ = 0;
  if (ip_) {
    ask_for_holders(view);
  } else if (!from_memory_) {
    ask_for_history();
  } else {
    gather_active(view);
  }
}

void AllocationList::visit_active(const View& view, Key first,
                                  const ipam::PinnedView::Visit<ipam::Allocation>& visit) const {
  const auto visit_in = [&](const auto& plan) {
    if (by_address_)
      plan.visit_allocations_in(*network_id_, first, visit);
    else
      candidates_.visit<ipam::Allocation>(view.state, plan, id_of(first).value(), visit);
  };
  if (pinned_) visit_in(*pinned_);
  else visit_in(view.state);
}

// A list in address order normally walks its network. If the owner or the hostname has few
// allocations, they are found by id instead, and found_ sorts them. Returns false if there are too
// many for one step.
bool AllocationList::gather_by_owner(const View& view) {
  if (!by_address_ || !candidates_.has_owner_or_hostname() ||
      std::exchange(has_tried_owner_, true))
    return false;
  std::vector<ipam::Allocation> owned;
  std::size_t visits = 0;
  const auto collect = [&](const ipam::Allocation& allocation) {
    if (allocation.network_id == network_id_) owned.push_back(allocation);
    return ++visits <= list_visits_max;
  };
  if (pinned_) candidates_.visit<ipam::Allocation>(view.state, *pinned_, 1, collect);
  else candidates_.visit<ipam::Allocation>(view.state, view.state, 1, collect);
  if (visits > list_visits_max) return false;
  for (const ipam::Allocation& allocation : owned) {
    find(allocation);
    if (window_bytes_ <= list_step_bytes) continue;
    window_bytes_ = 0;  // The walk that follows must make progress.
    return false;
  }
  return true;
}

void AllocationList::gather_active(const View& view) {
  if (by_address_) candidates_.index_hostnames(view.state);
  else candidates_.gather(view.state, *networks_);
  std::size_t visits = 0;
  window_end_.reset();
  const bool descending = body_.page().descending;
  const Key first = descending ? window_begin_ : position_;
  const std::size_t enough = found_.size() + body_.room();
  if (descending) window_end_ = position_;
  const auto visit = [&](const ipam::Allocation& allocation) {
    const Key key = key_of(allocation);
    if (window_end_ && key >= *window_end_) return false;
    if (!descending && (visits++ == list_visits_max || found_.size() >= enough ||
                        window_bytes_ > list_step_bytes)) {
      window_end_ = key;
      return false;
    }
    find(allocation);
    return true;
  };
  if (!gather_by_owner(view)) visit_active(view, first, visit);
  if (pinned_ || view.applied == seen_) {
    const auto first_from = [&](std::uint64_t id) {
      std::uint64_t lowest = ipam::number_max;
      visit_active(view, id, [&lowest](const ipam::Allocation& found) {
        lowest = found.id.value();
        return false;
      });
      return lowest;
    };
    if (descending) window_begin_ = skip_unused_ids(id_of(window_begin_).value(), first_from);
    return;
  }
  AllocationsAt query{.at = seen_, .visits_max = list_visits_max, .only_superseded = true};
  if (by_address_) {
    query.network_id = network_id_;
    seen_next_ = view.applied;
  } else {
    query.from = id_of(first);
    if (window_end_) query.to = id_of(*window_end_);
  }
  question_ = query;
}

void AllocationList::ask_for_history() {
  const bool shows_all = has_ended_ && filter_.is_empty();
  AllocationsAt query{.at = revision(),
                      .visits_max = shows_all ? body_.room() : list_visits_max,
                      .network_id = network_id_};
  window_end_.reset();
  if (body_.page().descending) {
    window_end_ = position_;
    query.to = id_of(position_);
    query.from = id_of(window_begin_);
  } else {
    query.from = id_of(position_);
  }
  question_ = query;
}

// Few, mostly; of a busy address so many at a time.
void AllocationList::ask_for_holders(const View& view) {
  window_end_.reset();
  if (from_memory_ && view.applied == revision()) {
    for (const ipam::Allocation& allocation : view.state.allocations_holding(*ip_))
      find(allocation);
    return;
  }
  ipam::AddressQuery query{*ip_, list_visits_max, revision()};
  (body_.page().descending ? query.before : query.from) = id_of(position_);
  question_ = query;
}

// ---- answers ----

void AllocationList::accept(const ipam::HistoryAnswer& answer) {
  if (!filter_.needs_network()) return take_answer(answer);
  if (!filter_.take(answer) && !plan_.take(answer)) answer_ = answer;
}

void AllocationList::take_answer(const ipam::HistoryAnswer& answer) {
  if (const auto* holders = std::get_if<std::vector<ipam::Allocation>>(&answer))
    return take_holders(*holders);
  const auto* piece = std::get_if<ipam::PieceAt<ipam::Allocation>>(&answer);
  ASSERT(piece);
  take_piece(*piece);
}

void AllocationList::take_piece(const ipam::PieceAt<ipam::Allocation>& piece) {
  auto* const query = std::get_if<AllocationsAt>(&*question_);
  ASSERT(query);
  for (const ipam::Allocation& allocation : piece.objects) find(allocation);
  if (body_.page().descending && query->from == id_of(window_begin_))
    window_begin_ = std::min<Key>(window_begin_, piece.unused_from.value());
  if (!(piece.next < query->to)) {
    question_.reset();
    seen_ = by_address_ ? seen_next_ : seen_;
  } else if (by_address_ || body_.page().descending) {
    query->from = piece.next;
  } else {  // a shorter window than it was to be
    window_end_ = piece.next.value();
    found_.erase(found_.lower_bound(*window_end_), found_.end());
    question_.reset();
  }
}

void AllocationList::take_holders(const std::vector<ipam::Allocation>& holders) {
  const bool is_all = holders.size() < std::get<ipam::AddressQuery>(*question_).limit;
  question_.reset();
  for (const ipam::Allocation& allocation : holders) find(allocation);
  if (is_all) return;
  const std::uint64_t last = holders.back().id.value();
  if (body_.page().descending)
    window_begin_ = last;
  else
    window_end_ = Key{last} + 1;
}

// Keeps it if it is one of the list: as it was, and not shown yet.
void AllocationList::find(const ipam::Allocation& allocation) {
  const bool is_active = allocation.status == ipam::AllocationStatus::allocated;
  if (allocation.revision > revision() || !(is_active || has_ended_)) return;
  const ipam::Network* network = nullptr;
  if (filter_.needs_network())
    network = pinned_ ? pinned_->network(allocation.network_id)
                      : networks_->network(allocation.network_id);
  if (!filter_.admits(allocation, network) || (from_ && allocation.first < *from_)) return;
  const Key key = key_of(allocation);
  const bool is_ahead = body_.page().descending ? key < position_ : key >= position_;
  if (!is_ahead) return;
  std::string text = body_.wants_texts() ? allocation_json(allocation) : std::string();
  window_bytes_ += text.size();
  found_.emplace(key, std::move(text));
}

AllocationList::Key AllocationList::key_of(const ipam::Allocation& allocation) const {
  return by_address_ ? allocation.first.value : Key{allocation.id.value()};
}

std::string AllocationList::text_of(Key key) const {
  if (!by_address_) return fmt::format("{}", static_cast<std::uint64_t>(key));
  return ipam::to_string(ipam::Address{family_, key});
}

// False: the page is full.
bool AllocationList::show_found() {
  const auto show = [&](const auto& entry) {
    return body_.add(text_of(entry.first), entry.second);
  };
  if (body_.page().descending) {
    for (auto it = found_.rbegin(); it != found_.rend(); ++it)
      if (!show(*it)) return false;
    found_.clear();
    position_ = window_begin_;
    ended_ = position_ <= 1;
    return true;
  }
  const auto end = window_end_ ? found_.lower_bound(*window_end_) : found_.end();
  for (auto it = found_.begin(); it != end; ++it)
    if (!show(*it)) return false;
  found_.erase(found_.begin(), end);
  ended_ = !window_end_;
  if (window_end_) position_ = *window_end_;
  return true;
}

}  // namespace api
