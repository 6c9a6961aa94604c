// Queries the ipam server for the additional data that the safety checks in guard.hpp need. Every
// call blocks.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/client.hpp"
#include "syncer/dhcp/guard.hpp"
#include "syncer/dhcp/kea_base.hpp"
#include "syncer/dhcp/sync_state.hpp"

namespace syncer::dhcp {

class PlanReader {
 public:
  // `client` outlives the reader. `vrf` is a name or an id.
  PlanReader(cli::Client& client, std::string vrf) : client_(client), vrf_(std::move(vrf)) {}

  // Returns the queries for the checks of guard.hpp. The result must not outlive the reader.
  PlanQuestions questions();
  // Returns the query for merge_with_base(). It must not outlive the reader either.
  FindAllocations allocation_finder();

  std::expected<PlanBookmark, cli::CommandError> bookmark_at(std::uint64_t revision);

  // Checks that the bookmarked state is still in the ipam server's history. If it is not, the
  // export is refused. This happens after a restore, because the revisions after
  // the backup are lost. `revision` is the revision of the new export.
  std::expected<void, std::string> check_history(const PlanBookmark& bookmark,
                                                 std::uint64_t revision);

 private:
  std::expected<std::string, cli::CommandError> newest_allocation_at(std::uint64_t revision);
  std::expected<boost::json::array, cli::CommandError> list(std::string_view path,
                                                            cli::Query query);
  std::expected<std::set<FileHost>, std::string> ended_leases(const std::vector<FileHost>& hosts);
  std::expected<std::set<ipam::Prefix>, std::string> prefixes_of(cli::Query query);
  std::expected<std::vector<PlannedPool>, std::string> pools_with(
      const transfer::RangeSet& addresses);
  std::expected<std::vector<transfer::Range>, std::string> ranges_in(const transfer::Range& limits,
                                                                     std::string_view path,
                                                                     const cli::Query& query);

  cli::Client& client_;
  const std::string vrf_;
};

}  // namespace syncer::dhcp
