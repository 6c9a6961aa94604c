// A change stream that periodically lists the networks that changed since its last event. The web
// UI then reloads what it displays, so the stream stays small at any write rate. The caller
// supplies the time. This code does no I/O and runs on the io thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "api/watch/change_places.hpp"
#include "http/message.hpp"
#include "ipam/model/change.hpp"

namespace api {

inline constexpr std::uint32_t touched_interval_ms_min = 250;
inline constexpr std::uint32_t touched_interval_ms_max = 60'000;
inline constexpr std::uint32_t touched_interval_ms_default = 500;
// An event lists at most this many networks. If more have changed, the event reports only that
// there were too many.
inline constexpr std::size_t touched_networks_max = 1000;

class TouchedWatches {
 public:
  TouchedWatches();
  // The destructor ends the streams of the watchers, which may outlive this object.
  ~TouchedWatches();

  void publish(ipam::Revision revision, const std::vector<ipam::Change>& changes,
               const std::vector<ipam::VrfId>& places);
  // Moves all streams to `revision`. Use this when the changes up to that revision are not
  // available.
  void restart(ipam::Revision revision);
  // Advances the time, and sends an event to each watcher that is due and has changes.
  void tick(std::uint32_t ms);
  // Sends a keep-alive comment on waiting streams, and ends the streams whose token is no longer
  // valid.
  void keep_alive(const CheckCaller& check_caller);
  // Ends the streams that do not accept stale data with this event.
  void dismiss(const std::string& event);
  void close();

  // Starts a stream. Past changes are not stored, so if `since` is before `applied`, the first
  // event reports that unknown networks have changed.
  std::shared_ptr<http::BodySource> watch(std::optional<ipam::Revision> since,
                                          ipam::Revision applied, std::uint32_t interval_ms,
                                          const Viewer& viewer);
  std::size_t count() const;
  std::size_t count(std::string_view client) const;

 private:
  class Watcher;
  struct Watchers;
  std::shared_ptr<Watchers> watchers_;
};

}  // namespace api
