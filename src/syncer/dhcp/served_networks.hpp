// Decides whether an event of the change stream can affect the export. It knows the tagged
// networks, their subnets, and the networks whose settings they inherit. In doubt, an event counts
// as relevant. Every call may block on the ipam server.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/client/client.hpp"
#include "ipam/model/address.hpp"

namespace syncer::dhcp {

class ServedNetworks {
 public:
  // `client` outlives this object. `vrf` is a name or an id.
  ServedNetworks(cli::Client& client, std::string vrf, std::string tag, ipam::Family family)
      : client_(client), vrf_(std::move(vrf)), tag_(std::move(tag)), all_{{family, 0}, 0} {}

  // Reads the networks unless they are known. Call this before each export.
  void update();
  void forget() { known_.reset(); }
  // Returns the revision after which is_affected_by() must see every event.
  std::uint64_t revision() const { return known_ ? known_->revision : UINT64_MAX; }
  // Takes an event of the view `touched`, and forgets the networks if they may have changed.
  bool is_affected_by(std::string_view event);

 private:
  struct Known {
    std::uint64_t revision = UINT64_MAX;
    std::string vrf_id;
    std::vector<ipam::Prefix> tagged;
    std::set<std::string> served_ids;
    std::set<std::string> enclosing_ids;
  };

  std::optional<Known> read();
  std::optional<boost::json::array> list(cli::Query query, Known& known);
  bool may_have_joined(const std::string& id, const Known& known);

  cli::Client& client_;
  const std::string vrf_;
  const std::string tag_;
  const ipam::Prefix all_;  // All addresses of the family that the DHCP server serves.
  std::optional<Known> known_;
};

}  // namespace syncer::dhcp
