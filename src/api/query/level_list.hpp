// Lists one level of the network tree by address, in steps: the direct children of a network, or
// the top-level networks of a VRF. A tree view requests this when a row is expanded. This code does
// no I/O.
#pragma once

#include <functional>
#include <optional>

#include "api/core/handlers.hpp"
#include "api/core/render.hpp"
#include "api/query/pages.hpp"
#include "api/query/past_plan.hpp"
#include "api/query/reader_at.hpp"

namespace api {

struct Level {
  // The network whose children are listed. If this is absent, the top-level networks of the VRF are
  // listed.
  std::optional<ipam::NetworkId> parent = {};
  ipam::VrfReference vrf = ipam::vrf_default;
  std::optional<ipam::Address> from = {};  // The list starts at this address.
  bool has_stats = false;                  // Each network gets its current statistics.
  bool has_free = false;                   // Free blocks are listed too; this requires a parent.
};

// Handles a request for one level. It reads the parameters `from`, `stats`, `free` and `at`, and
// the paging parameters.
Body list_level(const Call& call, Level level);

class LevelList : public ReaderAt {
 public:
  LevelList(Level level, Caller caller, PageRequest page, std::optional<Moment> moment);
  ListBody& body() { return body_; }

 protected:
  Step go_on(const View& view) override;
  void accept(const ipam::HistoryAnswer& answer) override { (void)plan_.take(answer); }
  std::optional<std::uint64_t> known_count(const ipam::StateMachine& state) const override;
  http::Response in_future(ipam::Revision wanted, ipam::Revision applied) const override;

 private:
  std::optional<http::Response> begin(const ipam::StateMachine& plan);
  FreeAround free_around(const ipam::Prefix& network, const ipam::StateMachine& plan,
                         const ipam::StateMachine& applied) const;
  void visit(const ipam::StateMachine& plan,
             const std::function<bool(const ipam::Network&)>& visit) const;

  const Level level_;
  const Caller caller_;
  PlanAt plan_;
  ListBody body_;
  ipam::VrfId vrf_;
  ipam::Address from_;
  ipam::U128 free_from_ = 0;  // the first address after the last item
  bool begun_ = false;
};

}  // namespace api
