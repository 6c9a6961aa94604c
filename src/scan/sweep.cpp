#include "scan/sweep.hpp"

#include <algorithm>
#include <utility>

namespace scan {

Sweep::Sweep(std::vector<Target> targets, int rate) : targets_(std::move(targets)), rate_(rate) {}

Sweep::Step Sweep::next(Time now) {
  if (targets_.empty()) return {.is_done = true};
  if (pass_ == 1 && position_ == targets_.size()) {
    pass_ = 2;
    position_ = 0;
    due_ = std::max(due_, last_sent_ + pause_between_passes);
    for (Target& target : targets_)
      if (target.retries_with_echo) target.method = Method::attached_echo;
  }
  while (position_ < targets_.size() && answers_.contains(targets_[position_].ip)) ++position_;
  if (position_ == targets_.size()) {
    // The scan waits even if every address has answered, because a second host may reply for one of
    // the addresses.
    const Time end = last_sent_ + final_wait;
    return {.wait_until = end, .is_done = now >= end};
  }
  if (now < due_) return {.wait_until = due_};
  return {.probe = &targets_[position_]};
}

void Sweep::sent(Time now) {
  const bool is_limited = targets_[position_].method == Method::attached_echo;
  const int rate = is_limited ? std::min(rate_, attached_echo_rate_max) : rate_;
  // The time between two probes is one second divided by the rate, rounded up.
  const Time interval = (Time(std::chrono::seconds(1)) + Time(rate - 1)) / rate;
  due_ = std::max(due_, now - catch_up_max) + interval;
  last_sent_ = now;
  failing_since_.reset();
  ++position_;
}

bool Sweep::retry(Time now) {
  const Time since = failing_since_.value_or(now);
  failing_since_ = since;
  due_ = now + send_retry_pause;
  return now - since < send_retry_time_max;
}

const Target* Sweep::find_probed(const Address& ip) const {
  const auto end =
      pass_ == 1 ? targets_.begin() + static_cast<std::ptrdiff_t>(position_) : targets_.end();
  const auto found = std::ranges::lower_bound(targets_.begin(), end, ip, {}, &Target::ip);
  return found != end && found->ip == ip ? &*found : nullptr;
}

void Sweep::on_neighbor_reply(const NeighborReply& reply, int interface_index) {
  const Target* const target = find_probed(reply.sender);
  if (target == nullptr || (target->method != Method::neighbor && !target->retries_with_echo) ||
      target->source->interface_index != interface_index)
    return;
  std::set<Mac>& macs = answers_[reply.sender];
  if (macs.size() < macs_per_address_max) macs.insert(reply.mac);
}

void Sweep::on_echo_reply(const Address& sender) {
  const Target* const target = find_probed(sender);
  if (target != nullptr && target->method != Method::neighbor) answers_.try_emplace(sender);
}

void Sweep::on_group_reply(const Address& sender) {
  if (find_probed(all_nodes) != nullptr && answers_.size() < group_replies_max)
    answers_.try_emplace(sender);
}

std::vector<Host> Sweep::hosts() const {
  std::vector<Host> hosts;
  for (const auto& [ip, macs] : answers_) {
    if (macs.empty()) hosts.push_back({ip});
    for (const Mac& mac : macs) hosts.push_back({ip, mac});
  }
  return hosts;
}

}  // namespace scan
