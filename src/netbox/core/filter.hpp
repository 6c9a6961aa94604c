// The filters of the lists of prefixes, aggregates, addresses, IP ranges and VRFs. The route table
// defines which list accepts which filter. Repeated values match any of them. Pure.
#pragma once

#include <vector>

#include "netbox/core/condition.hpp"

namespace netbox {

inline constexpr std::string_view custom_filter_prefix = "cf_";
inline constexpr std::string_view lookup_separator = "__";
// Returns "description" for "description__ic".
std::string_view without_lookup(std::string_view parameter);

// An empty list admits everything.
struct Filter {
  std::vector<Interface> addresses, prefixes, parents, within, within_include, contains;
  std::vector<Interface> start_addresses, end_addresses;
  std::vector<Condition> conditions;
  std::vector<std::string> searches;  // the values of `q`, in lower case
  std::vector<Interface> searched;    // those of them that are addresses

  // The error is the response.
  static base::Result<Filter, http::Response> read(const api::Query& query, Listed listed);
  // Call it once, before admits().
  void resolve(const ipam::StateMachine& state);

  std::span<const std::uint64_t> ids() const;  // empty if any id can match
  bool admits_vrf_id(ipam::VrfId id) const;
  bool admits(const ipam::Network& network) const;
  bool admits(const ipam::Allocation& allocation, const ipam::Network& network) const;
  bool admits(const ipam::Reservation& range, const ipam::Network& network) const;
  bool admits(const ipam::Vrf& vrf) const;

 private:
  bool meets_conditions(const Compared& object) const;
  bool finds_in(std::string_view text) const;
};

}  // namespace netbox
