#include "http/scheduler.hpp"

#include <algorithm>
#include <utility>

namespace http {
namespace {

// The fixed time that is charged for each turn. It covers the turn's system calls and its share of
// a write to the log.
constexpr std::chrono::microseconds turn_overhead{50};
constexpr std::chrono::nanoseconds time_per_byte{1};  // the cost of passing a byte through a socket
// The minimum length of a pause. A client keeps running until the pause that it owes is longer than
// this.
constexpr std::chrono::milliseconds rest_min{1};
// At most this much of a request's time in flight is charged to its client. A request that takes
// longer was probably waiting for a leader.
constexpr std::chrono::seconds cost_time_max{1};

Account::Queue& queue_of(Account& account, Lane lane) {
  return account.lanes[static_cast<std::size_t>(lane)];
}

}  // namespace

std::string_view Client::name() const { return account_ ? account_->name : std::string_view(); }

void Client::in_turn(Lane lane, Work work, std::size_t bytes) const {
  if (!account_ || account_->scheduler == nullptr) return work();
  // Keep the account alive, because the work may destroy the owner of this handle.
  const Scheduler::Pointer account = account_;
  account->scheduler->take(account, lane, {std::move(work), bytes});
}

Charge::Charge(std::shared_ptr<Account> account, Lane lane, std::size_t records)
    : account_(records > 0 ? std::move(account) : nullptr), lane_(lane), records_(records) {
  if (!account_ || account_->scheduler == nullptr) return;
  queue_of(*account_, lane).cost += records;
  if (is_timed()) began_ = account_->scheduler->now_();
}

Charge::~Charge() {
  if (account_ && account_->scheduler != nullptr)
    account_->scheduler->settle(*account_, lane_, records_, began_);
}

Scheduler::Pointer Scheduler::account(std::string_view name) {
  if (const auto known = accounts_.find(name); known != accounts_.end()) return known->second;
  Pointer made = std::make_shared<Account>();
  made->scheduler = hurries_ ? nullptr : this;
  made->name = name;
  return accounts_.emplace(name, std::move(made)).first->second;
}

void Scheduler::want(const Pointer& account) {
  account->wants_until = now_() + wanting_time;
  if (!std::exchange(account->is_wanting, true)) wanting_.push_back(account);
}

void Scheduler::take(const Pointer& account, Lane lane, Account::Waiting&& work) {
  Account::Queue& queue = queue_of(*account, lane);
  const bool is_next = queue.waiting.empty() && !is_at_limit(queue);
  if (is_next && working_ == account.get() && work.bytes == 0) return work.work();
  if (queue.waiting.empty()) queue.had = std::max(queue.had, account->lane_had);
  const Time rest = rest_left(*account);
  if (is_next && rest == Time() && has_slice(*account) && next_lane(*account) == nullptr)
    return perform(*account, queue, work);
  queue.waiting.push_back(std::move(work));
  if (!std::exchange(account->is_waiting, true)) waiting_.push_back(account);
  if (!is_at_limit(queue)) wake_in(rest);
}

void Scheduler::run() {
  wakes_at_.reset();
  ++round_;
  for (const Pointer& account : std::exchange(waiting_, {})) {
    while (Account::Queue* const lane = next_lane(*account)) {
      if (const Time rest = rest_left(*account); rest > Time() || !has_slice(*account)) {
        wake_in(rest);
        break;
      }
      Account::Waiting work = std::move(lane->waiting.front());
      lane->waiting.pop_front();
      perform(*account, *lane, work);
    }
    account->is_waiting = std::ranges::any_of(
        account->lanes, [](const Account::Queue& lane) { return !lane.waiting.empty(); });
    if (account->is_waiting) waiting_.push_back(account);
  }
}

void Scheduler::perform(Account& account, Account::Queue& lane, Account::Waiting& work) {
  if (&lane != &queue_of(account, Lane::events)) account.lane_had = lane.had;
  const Time began = now_();
  const Account* const before = std::exchange(working_, &account);
  work.work();
  working_ = before;
  const Time now = now_();
  const Time cost = now - began + time_per_byte * static_cast<std::int64_t>(work.bytes);
  account.slice_used += cost;
  charge(account, lane, cost + turn_overhead, now);
}

void Scheduler::charge(Account& account, Account::Queue& lane, Time cost, Time now) const {
  const std::size_t idle = &lane == &queue_of(account, Lane::events) ? 0 : account.watches;
  const std::size_t rests = std::min((account.requests - idle) / requests_per_rest, rests_max);
  lane.had += cost;
  account.rests_until =
      std::max(account.rests_until, now + leapt_) + cost * static_cast<std::int64_t>(rests);
}

// Removes a finished request's cost from its lane, and charges a large request's time in flight to
// the client. Time during which several requests overlapped is charged only once.
void Scheduler::settle(Account& account, Lane lane, std::size_t records, Time began) {
  Account::Queue& queue = queue_of(account, lane);
  queue.cost -= records;
  if (records >= cost_timed_min) {
    const Time now = now_();
    const Time from = std::max(began, std::exchange(account.cost_counted_until, now));
    charge(account, queue, std::min<Time>(now - from, cost_time_max), now);
  }
  if (!queue.waiting.empty()) wake_in(rest_left(account));
}

bool Scheduler::is_at_limit(const Account::Queue& lane) const {
  return lane.cost >= cost_max && !hurries_;
}

Account::Queue* Scheduler::next_lane(Account& account) const {
  Account::Queue* next = nullptr;
  for (Account::Queue& lane : account.lanes) {
    if (lane.waiting.empty() || is_at_limit(lane)) continue;
    if (&lane == &queue_of(account, Lane::events)) return &lane;
    if (next == nullptr || lane.had < next->had) next = &lane;
  }
  return next;
}

bool Scheduler::has_slice(Account& account) const {
  if (std::exchange(account.round, round_) != round_) account.slice_used = {};
  return account.slice_used < turn_slice;
}

Scheduler::Time Scheduler::rest_left(const Account& account) {
  if (hurries_) return {};
  const Time now = now_();
  const Time line = now + leapt_;
  if (account.rests_until <= line + rest_min) return {};
  Time first = account.rests_until;
  for (const Pointer& other : wanting_) {
    if (other->wants_until > now) first = std::min(first, other->rests_until);
    if (first <= line) break;
  }
  if (first > line) {
    leapt_ += first - line;
    if (first < account.rests_until) wake_in({});  // Another client's pause has ended.
  }
  const Time left = account.rests_until - now - leapt_;
  return left <= rest_min ? Time() : std::min<Time>(left, wanting_time);
}

void Scheduler::wake_in(Time time) {
  const Time at = time == Time() ? Time::min() : now_() + time;
  if (wakes_at_ && *wakes_at_ <= at) return;
  wakes_at_ = at;
  wake_(time);
}

void Scheduler::sweep() {
  const Time now = now_();
  for (const Pointer& account : wanting_) account->is_wanting = account->wants_until > now;
  std::erase_if(wanting_, [](const Pointer& account) { return !account->is_wanting; });
  std::erase_if(accounts_, [](const auto& entry) { return entry.second.use_count() == 1; });
}

void Scheduler::hurry() {
  hurries_ = true;
  if (!waiting_.empty()) wake_in({});
}

void Scheduler::close() {
  hurries_ = true;
  for (const auto& [name, account] : accounts_) account->scheduler = nullptr;
  for (const Pointer& account : std::exchange(waiting_, {}))
    for (Account::Queue& lane : account->lanes) lane.waiting.clear();
}

}  // namespace http
