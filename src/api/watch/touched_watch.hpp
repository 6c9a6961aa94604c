// A change stream that periodically lists the networks that changed since its last event. The web
// UI then reloads what it displays, so the stream stays small at any write rate. The caller
// supplies the time. Pure; lives on the io thread.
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
// Of one event; where there are more, it says so in place of them.
inline constexpr std::size_t touched_networks_max = 1000;

class TouchedWatches {
 public:
  TouchedWatches();
  ~TouchedWatches();  // watchers may outlive it; they end

  void publish(ipam::Revision revision, const std::vector<ipam::Change>& changes,
               const std::vector<ipam::VrfId>& places);
  // What lies between is not known here.
  void restart(ipam::Revision revision);
  // So much time has passed: whoever is due gets its event, if there is something to tell.
  void tick(std::uint32_t ms);
  void keep_alive(const DenialOf& denial_of);  // as WatchHub's
  void close();

  // What changed between `since` and `applied` is not remembered: the first event then says so.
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
