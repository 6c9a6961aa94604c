// Lists and counts the allocations of a revision, and maintains the tables that make this cheap.
// Before format 19, only networks narrow a list, and no counts are known. Database owns the object.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "state/history/former_hosts.hpp"
#include "state/history/host_counts.hpp"
#include "state/history/versions.hpp"

namespace state {

class PastHosts {
 public:
  // The arguments outlive this object.
  PastHosts(sqlite::Connection& connection, Versions<ipam::Allocation>& versions,
            const Partitions& partitions);

  // REQUIRES: the file has format 19.
  void open_indexes();
  // Fills the tables of that format. The history is complete from `oldest` on.
  void build_indexes(ipam::Revision oldest);

  std::optional<HostHeads::Head> stored_head(std::uint64_t id);
  // Call this after Versions::supersede(), and before the row is written. `before` describes the
  // row that is replaced.
  void note(const ipam::Allocation& allocation, std::uint64_t revision,
            const std::optional<HostHeads::Head>& before);
  // Call this before a commit.
  void flush();
  // Call this after the changes of each entry.
  void end_entry(std::uint64_t revision);
  // Performs Versions::forget() for allocations.
  bool forget(std::uint64_t oldest, std::size_t rows_max);

  ipam::PieceAt<ipam::Allocation> query(const ipam::HostsQuery& query);
  ipam::HostCountsAt query(const ipam::HostCountsQuery& query);
  // Visits the ids of the address's holders that have a row in `allocation_ends`, and possibly
  // others, in the order of the query.
  void visit_ended_at(const ipam::AddressQuery& query, const FormerHosts::Visit& visit);

 private:
  struct Window;

  // Returns false if no index can serve the source.
  bool find_ids(const ipam::HostsQuery& query, const ipam::HostSource& source, Window& window);
  void add_networks(const ipam::HostsQuery& query, const std::vector<ipam::NetworkId>& networks,
                    Window& window);
  std::optional<Window> narrowest(const ipam::HostsQuery& query, const Window& all);

  sqlite::Connection& connection_;
  Versions<ipam::Allocation>& versions_;
  const Partitions& partitions_;
  HostHeads heads_;
  std::optional<FormerHosts> former_;
  std::optional<HostCounts> counts_;
};

}  // namespace state
