// Finds which of the zones that the user listed a host belongs to, and which records the host needs
// in each zone. No lookup takes time in proportion to the number of zones. This code does no I/O.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "syncer/dns/options.hpp"
#include "syncer/dns/plan.hpp"

namespace syncer::dns {

// The zones that the user listed. A zone is identified by its index in the list.
class ZoneList {
 public:
  explicit ZoneList(const std::vector<std::string>& zones);

  std::size_t forward_count() const { return forward_.size(); }
  // Returns every zone that contains the name, an alias or the address of the host.
  std::set<std::size_t> zones_of(const Host& host) const;
  // These two functions find the most specific listed zone that contains the name or the address.
  // They return the zone's name or its prefix length, or nothing if no zone matches.
  std::optional<std::string_view> innermost_zone(std::string_view name) const;
  std::optional<int> innermost_length(const ipam::Address& address) const;
  // Returns whether a more specific zone is listed within `zone`.
  bool has_inner_zones(std::string_view zone) const { return outer_.contains(zone); }
  // Returns report rows that explain why a name of the host gets no record in any zone. Names that
  // the user excluded on purpose are listed only if `is_thorough` is set.
  std::vector<Row> omissions_of(const Host& host, bool is_thorough) const;

 private:
  std::map<std::string, std::size_t, std::less<>> forward_;
  std::multimap<ipam::Prefix, std::size_t> reverse_;
  std::set<int, std::greater<>> reverse_lengths_;
  std::set<std::string, std::less<>> outer_;  // The zones that contain another listed zone.
};

// Determines which records belong to one zone, and which of them belong to a more specific listed
// zone instead.
class Scope {
 public:
  // `listed` outlives the scope.
  Scope(std::string zone, const ZoneList& listed);

  const std::string& zone() const { return zone_; }
  bool is_reverse() const { return reverse_.has_value(); }
  // Visits every host that has a record in the zone. It may also visit other hosts.
  void for_each_host(const Plan& plan, const std::function<void(const Host&)>& visit) const;
  // Replaces `rows` with the records of the host and its aliases, whether or not it is published.
  // A row has the action "skip" if its name is unusable, and "add" otherwise.
  void find_rows(const Host& host, std::vector<Row>& rows) const;
  bool is_covered(std::string_view name) const;

 private:
  std::string zone_;
  std::optional<ipam::Prefix> reverse_;
  const ZoneList& listed_;
  bool has_inner_zones_;
};

}  // namespace syncer::dns
