// Finds observed hosts by address, hostname or MAC address for GET /search, in bounded steps.
// Observations have no history, so each step reads the current state. This code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/core/caller.hpp"
#include "api/filter/clue.hpp"
#include "api/filter/finding.hpp"
#include "api/query/search_terms.hpp"

namespace api {

class ObservationSearch {
 public:
  // An address replaces the terms. REQUIRES: the references outlive this object.
  ObservationSearch(const SearchTerms& terms, const Filter& filter, const Caller& caller,
                    std::size_t limit, std::optional<ipam::Address> address)
      : terms_(terms), filter_(filter), caller_(caller), limit_(limit), address_(address) {}

  // Takes one step, and returns true when the search has finished. `plan` is the view in which the
  // allocations were searched. REQUIRES: the terms and the filter are resolved.
  bool advance(const ipam::PinnedView& plan);
  // Writes the matches, if there are any, into a JSON object that is already open.
  void write(JsonWriter& json, const DeviceSources& sources) const;

 private:
  struct Match {
    Finding finding;
    ipam::NetworkId network_id;
    ipam::Prefix prefix;
    std::string vrf;
  };

  // These return false if they must continue in the next step.
  bool search_vrf(const ipam::PinnedView& plan, const ipam::Vrf& vrf);
  bool find_newest_days(const ipam::StateMachine& state);
  // Searches one block of the index. Returns true if the address family needs no further search.
  bool search_block(const ipam::PinnedView& plan, const ipam::Vrf& vrf);

  void consider(const ipam::PinnedView& plan, const ipam::Vrf& vrf, const ipam::Observation& seen);

  const SearchTerms& terms_;
  const Filter& filter_;
  const Caller& caller_;
  std::size_t limit_;
  std::optional<ipam::Address> address_;
  Clue clue_ = terms_.clue_of_observations();
  // The next step continues at this VRF and address.
  ipam::VrfId vrf_ = ipam::vrf_default;
  ipam::Address next_;
  std::size_t step_visits_ = 0;
  std::vector<Match> matches_;
  bool has_more_ = false;
  // Holds only the networks in which a match may be stale.
  std::map<ipam::NetworkId, NewestDay> newest_days_;
  ipam::NetworkId last_dated_;
};

}  // namespace api
