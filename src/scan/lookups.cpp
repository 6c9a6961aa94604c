#include "scan/lookups.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace scan {

Lookups::Lookups(std::size_t host_count, std::size_t server_count)
    : host_count_(host_count), server_count_(server_count) {
  ASSERT(server_count > 0);
}

std::optional<Lookups::Query> Lookups::start(Time now) {
  if (now >= lookups_time_max || in_flight_.size() == queries_in_flight_max) return std::nullopt;
  if (retries_.empty() && next_host_ == host_count_) return std::nullopt;
  if (retries_.empty()) retries_.push_back({.query = {next_host_++, preferred_server_}});
  Attempt attempt = retries_.front();
  retries_.pop_front();
  attempt.deadline = std::min(now + query_timeout, lookups_time_max);
  in_flight_.emplace(attempt.query.host, attempt);
  return attempt.query;
}

std::vector<std::size_t> Lookups::overdue(Time now) const {
  std::vector<std::size_t> hosts;
  for (const auto& [host, attempt] : in_flight_)
    if (attempt.deadline <= now) hosts.push_back(host);
  return hosts;
}

void Lookups::succeed(std::size_t host) { preferred_server_ = take(host).query.server; }

void Lookups::fail(std::size_t host) {
  const Attempt failed = take(host);
  if (failed.number == server_count_) return;
  retries_.push_back(
      {.query = {host, (failed.query.server + 1) % server_count_}, .number = failed.number + 1});
}

std::optional<Time> Lookups::next_timeout() const {
  std::optional<Time> first;
  for (const auto& entry : in_flight_)
    first = std::min(first.value_or(Time::max()), entry.second.deadline);
  return first;
}

Lookups::Attempt Lookups::take(std::size_t host) {
  const auto node = in_flight_.extract(host);
  ASSERT(!node.empty());
  return node.mapped();
}

}  // namespace scan
