// One network or allocation as it was at a revision or a time. Pure.
#pragma once

#include <utility>
#include <vector>

#include "api/core/action.hpp"
#include "api/query/nearby_plan.hpp"
#include "api/query/network_name.hpp"
#include "api/query/reader_at.hpp"

namespace api {

class NetworkAt : public ReaderAt {
 public:
  NetworkAt(NetworkName name, ipam::NetworkId id, Moment moment)
      : ReaderAt(moment),
        name_(std::move(name)),
        plan_(WantedNetworks{.ids = {id}, .has_relatives = true}) {}

 protected:
  Step go_on(const View& view) override;
  void accept(const ipam::HistoryAnswer& answer) override { (void)plan_.take(answer); }

 private:
  const NetworkName name_;
  NearbyPlan plan_;
};

class AllocationAt : public ReaderAt {
 public:
  AllocationAt(ipam::AllocationId id, Caller caller, Moment moment)
      : ReaderAt(moment), id_(id), caller_(std::move(caller)) {}

 protected:
  Step go_on(const View& view) override;
  void accept(const ipam::HistoryAnswer& answer) override;

 private:
  const ipam::AllocationId id_;
  const Caller caller_;
  std::optional<std::vector<ipam::Allocation>> found_;
};

}  // namespace api
