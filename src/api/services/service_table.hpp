// Holds the latest report of every service. Each node has its own table. Raft does not replicate
// the table, because a report per minute would fill the log, and because failures must be visible
// without a leader. The server's ServiceKeeper owns the table on the io thread, saves it, and sends
// its changes (called news) to the other nodes. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "api/services/service_codec.hpp"

namespace api {

inline constexpr std::int64_t service_missed_reports_max = 3;
inline constexpr std::int64_t service_silence_days = 30;
// The maximum number of changes in one message to other nodes. It is small because the message
// shares a connection with Raft's heartbeats.
inline constexpr std::size_t service_news_max = 64;

bool is_silent(const Service& service, ipam::TimeMs now);
// Returns whether the service is neither failing nor silent.
bool is_working(const Service& service, ipam::TimeMs now);

class ServiceTable {
 public:
  enum class Stored : std::uint8_t { yes, token_is_full, table_is_full };
  enum class Unsaved : std::uint8_t { nothing, reports, added_or_removed };

  // The key is service_id().
  const std::map<std::string, Service>& entries() const { return entries_; }

  // ---- Requests from clients. Their changes are queued for the other nodes. ----

  // Stores the report. The time of the last success is kept from the existing entry, unless the
  // report has a later time.
  // REQUIRES: is_within_limits(service).
  Stored report(Service service);
  // Returns false if there is no such entry.
  bool forget(const std::string& id);

  // ---- The other nodes ----

  // Returns the oldest unsent changes, at most service_news_max of them. Several reports of one
  // service count as one change, so a client cannot flood the cluster's connections.
  std::optional<ServiceBatch> take_news(ipam::TimeMs now);
  // Stores a batch from another node and converts its times to this node's clock. These changes are
  // not forwarded to other nodes.
  void receive(ServiceBatch batch, ipam::TimeMs now);

  // ---- The file and the clock ----

  Unsaved unsaved() const { return unsaved_; }
  ServiceBatch take_for_saving(ipam::TimeMs now);
  // REQUIRES: the table is empty.
  void load(ServiceBatch saved);
  // Removes the entries that have been silent for too long. If the clock jumped back, this also
  // resets timestamps that are now in the future. Such timestamps would delay the detection of a
  // silent service.
  void advance_to(ipam::TimeMs now);

 private:
  Stored store(const std::string& id, Service service);
  bool remove(const std::string& id);
  void add_news(const std::string& id);

  std::map<std::string, Service> entries_;
  // The distinct IDs whose changes have not been sent. An ID that is not in `entries_` stands for a
  // removal.
  std::deque<std::string> news_;
  Unsaved unsaved_ = Unsaved::nothing;
};

}  // namespace api
