// Finds the listed zones that a host belongs to, and the records that it has in each. No lookup
// takes time in proportion to the number of zones. Pure.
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

// A zone is identified by its position in the list.
class ZoneList {
 public:
  explicit ZoneList(const std::vector<std::string>& zones);

  std::size_t forward_count() const { return forward_.size(); }
  // Returns every zone that contains the name, an alias or the address of the host.
  std::set<std::size_t> zones_of(const Host& host) const;
  // These return the name or the length of the most specific zone, or nothing.
  std::optional<std::string_view> innermost_zone(std::string_view name) const;
  std::optional<int> innermost_length(const ipam::Address& address) const;
  // Returns whether a more specific zone is listed within this one.
  bool has_inner_zones(std::string_view zone) const { return outer_.contains(zone); }
  // Returns the rows that say why names of the host get no record in any zone. Names that were
  // excluded on purpose are listed only if `is_thorough` is set.
  std::vector<Row> omissions_of(const Host& host, bool is_thorough) const;

 private:
  std::map<std::string, std::size_t, std::less<>> forward_;
  std::multimap<ipam::Prefix, std::size_t> reverse_;
  std::set<int, std::greater<>> reverse_lengths_;
  std::set<std::string, std::less<>> outer_;  // These zones contain another listed zone.
};

// Knows which records belong to one zone, and which of them a more specific listed zone covers.
class Scope {
 public:
  // `listed` outlives the scope.
  Scope(std::string zone, const ZoneList& listed);

  const std::string& zone() const { return zone_; }
  bool is_reverse() const { return reverse_.has_value(); }
  // Visits at least the hosts that have a record in the zone.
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
