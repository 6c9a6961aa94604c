#include "api/services/service_table.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace api {
namespace {

ipam::TimeMs silence_begins_at(const Service& service) {
  const auto interval_ms = static_cast<ipam::TimeMs>(service.interval_seconds) * 1000;
  return service.reported_at + service_missed_reports_max * interval_ms;
}

}  // namespace

bool is_silent(const Service& service, ipam::TimeMs now) {
  return now >= silence_begins_at(service);
}

bool is_working(const Service& service, ipam::TimeMs now) {
  return service.status.state != ServiceState::failing && !is_silent(service, now);
}

ServiceTable::Stored ServiceTable::report(Service service) {
  ASSERT(is_within_limits(service));
  const std::string id = service_id(service);
  const Stored stored = store(id, std::move(service));
  if (stored == Stored::yes) add_news(id);
  return stored;
}

bool ServiceTable::forget(const std::string& id) {
  if (!remove(id)) return false;
  add_news(id);
  return true;
}

std::optional<ServiceBatch> ServiceTable::take_news(ipam::TimeMs now) {
  if (news_.empty()) return std::nullopt;
  ServiceBatch batch{.written_at = now};
  for (std::size_t taken = 0; taken < service_news_max && !news_.empty(); ++taken) {
    if (const auto found = entries_.find(news_.front()); found != entries_.end())
      batch.services.push_back(found->second);
    else
      batch.removed_ids.push_back(news_.front());
    news_.pop_front();
  }
  return batch;
}

void ServiceTable::receive(ServiceBatch batch, ipam::TimeMs now) {
  const auto convert = [now, offset = now - batch.written_at](ipam::TimeMs& time) {
    time = std::clamp<ipam::TimeMs>(time + offset, 0, now);
  };
  for (const std::string& id : batch.removed_ids) remove(id);
  for (Service& service : batch.services) {
    convert(service.reported_at);
    if (service.last_success_at) convert(*service.last_success_at);
    const std::string id = service_id(service);
    store(id, std::move(service));
  }
}

ServiceBatch ServiceTable::take_for_saving(ipam::TimeMs now) {
  ServiceBatch batch{.written_at = now};
  batch.services.reserve(entries_.size());
  for (const auto& [id, service] : entries_) batch.services.push_back(service);
  unsaved_ = Unsaved::nothing;
  return batch;
}

void ServiceTable::load(ServiceBatch saved) {
  ASSERT(entries_.empty());
  for (Service& service : saved.services) {
    const std::string id = service_id(service);
    store(id, std::move(service));
  }
  unsaved_ = Unsaved::nothing;
}

void ServiceTable::advance_to(ipam::TimeMs now) {
  for (auto& [id, service] : entries_) {
    service.reported_at = std::min(service.reported_at, now);
    if (service.last_success_at > now) service.last_success_at = now;
  }
  const auto has_expired = [now](const auto& entry) {
    return now >= silence_begins_at(entry.second) + service_silence_days * 86'400'000;
  };
  if (std::erase_if(entries_, has_expired) > 0) unsaved_ = Unsaved::added_or_removed;
}

ServiceTable::Stored ServiceTable::store(const std::string& id, Service service) {
  if (const auto found = entries_.find(id); found != entries_.end()) {
    service.last_success_at = std::max(service.last_success_at, found->second.last_success_at);
    found->second = std::move(service);
    unsaved_ = std::max(unsaved_, Unsaved::reports);
    return Stored::yes;
  }
  const auto has_same_token = [&service](const auto& entry) {
    return entry.second.token == service.token;
  };
  if (std::cmp_greater_equal(std::ranges::count_if(entries_, has_same_token),
                             services_per_token_max))
    return Stored::token_is_full;
  if (entries_.size() >= services_max) return Stored::table_is_full;
  entries_.emplace(id, std::move(service));
  unsaved_ = Unsaved::added_or_removed;
  return Stored::yes;
}

bool ServiceTable::remove(const std::string& id) {
  if (entries_.erase(id) == 0) return false;
  unsaved_ = Unsaved::added_or_removed;
  return true;
}

// Queues a changed entry for sending to the other nodes. If the queue is full, the oldest change is
// dropped. The queue fills only if a client keeps adding and removing entries.
void ServiceTable::add_news(const std::string& id) {
  if (std::ranges::contains(news_, id)) return;
  if (news_.size() == 2 * services_max) news_.pop_front();
  news_.push_back(id);
}

}  // namespace api
