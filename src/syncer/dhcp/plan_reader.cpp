#include "syncer/dhcp/plan_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/model.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "syncer/follow/database_guard.hpp"
#include "syncer/follow/required_fields.hpp"

namespace syncer::dhcp {
namespace {

// One request filters by at most this many addresses, which keeps the request line short enough for
// any proxy.
constexpr std::size_t addresses_per_request = 50;
constexpr std::size_t identifiers_per_request = 20;  // They can be longer than addresses.
constexpr int history_gone_status = 410;

}  // namespace

PlanQuestions PlanReader::questions() {
  return {[this](const std::vector<FileHost>& hosts) { return ended_leases(hosts); },
          [this](const ipam::Prefix& prefix) {
            return prefixes_of({{"within", ipam::to_string(prefix)}});
          },
          [this](const transfer::RangeSet& addresses) { return pools_with(addresses); },
          [this](const PlannedPool& pool) {
            return ranges_in(pool.range, "/allocations", {{"network_id", pool.network_id}});
          }};
}

FindAllocations PlanReader::allocation_finder() {
  using Found = std::expected<boost::json::array, std::string>;
  return [this](const std::string& key, const std::vector<std::string>& values) -> Found {
    boost::json::array found;
    for (std::size_t first = 0; first < values.size(); first += identifiers_per_request) {
      cli::Query query{{"sort", "id"}};
      for (std::size_t i = first; i < std::min(values.size(), first + identifiers_per_request); ++i)
        query.emplace_back("metadata." + key, values[i]);
      const auto allocations = list("/allocations", std::move(query));
      if (!allocations) return std::unexpected(allocations.error().message);
      client_.take_warnings(false);  // It is no mistake if no allocation has the key.
      found.insert(found.end(), allocations->begin(), allocations->end());
    }
    return found;
  };
}

std::expected<std::vector<PlannedPool>, std::string> PlanReader::pools_with(
    const transfer::RangeSet& addresses) {
  const std::vector<transfer::Range> parts = addresses.ranges();
  const transfer::Range bounds{parts.front().first, parts.back().last};
  ipam::Prefix around{bounds.first, ipam::bits_of(bounds.first.family)};
  while (!around.contains(bounds.last)) {
    --around.length;
    around.base.value &= around.mask();
  }
  std::vector<PlannedPool> pools;
  for (const char* const relation : {"contains", "within"}) {
    const auto networks = list("/networks", {{relation, ipam::to_string(around)}});
    if (!networks) return std::unexpected(networks.error().message);
    for (const boost::json::value& network : *networks) {
      RequiredFields fields(network);
      const std::string id(fields.text("id"));
      const auto prefix = ipam::parse_prefix(fields.text("cidr"));
      if (const auto& error = fields.error()) return std::unexpected(*error);
      if (!prefix || !addresses.overlaps({prefix->base, prefix->last()})) continue;
      const ipam::UsableRange usable = ipam::usable_range(*prefix);
      const transfer::Range limits{usable.first, usable.last};
      const cli::Query tagged{{"tag", std::string(ipam::dhcp_pool_tag)}};
      TRY(const auto ranges, ranges_in(limits, "/networks/" + id + "/reservations", tagged));
      for (const transfer::Range& range : ranges)
        if (addresses.overlaps(range)) pools.push_back({id, range});
    }
  }
  return pools;
}

// Lists a network's allocations or reservations, and returns their parts within `limits`.
std::expected<std::vector<transfer::Range>, std::string> PlanReader::ranges_in(
    const transfer::Range& limits, std::string_view path, const cli::Query& query) {
  const auto body = client_.get(path, query);
  if (!body) return std::unexpected(body.error().message);
  const auto objects = client_.list(*body);
  if (!objects) return std::unexpected(objects.error().message);
  const bool are_hosts = path == "/allocations";
  std::vector<transfer::Range> ranges;
  for (const boost::json::value& object : *objects) {
    RequiredFields fields(object);
    const std::string_view first = fields.text(are_hosts ? "ip" : "start");
    const std::string_view last = fields.text_or_null(are_hosts ? "end_ip" : "end").value_or(first);
    if (const auto& error = fields.error()) return std::unexpected(*error);
    TRY(const auto range, transfer::read_range(first, last));
    if (range.first <= limits.last && limits.first <= range.last)
      ranges.push_back({std::max(range.first, limits.first), std::min(range.last, limits.last)});
  }
  return ranges;
}

std::expected<PlanBookmark, cli::CommandError> PlanReader::bookmark_at(std::uint64_t revision) {
  TRY(const auto newest, newest_allocation_at(revision));
  TRY(const auto cursor, newest_cursor(client_));
  return PlanBookmark{revision, newest, cursor};
}

std::expected<std::string, cli::CommandError> PlanReader::newest_allocation_at(
    std::uint64_t revision) {
  TRY(const auto newest,
      list("/allocations", {{"at", std::to_string(revision)}, {"sort", "-id"}, {"limit", "1"}}));
  if (newest.empty()) return std::string();
  RequiredFields fields(newest.front());
  const std::string_view id = fields.text("id");
  if (const auto& error = fields.error()) return std::unexpected(cli::failed(*error));
  return std::string(id);
}

std::expected<void, std::string> PlanReader::check_history(const PlanBookmark& bookmark,
                                                           std::uint64_t revision) {
  const auto is_same_database = accepts_cursor(client_, bookmark.cursor);
  if (!is_same_database) return std::unexpected(is_same_database.error().message);
  if (*is_same_database && bookmark.revision <= revision) {
    const auto found = newest_allocation_at(bookmark.revision);
    if (found && *found == bookmark.newest_allocation) return {};
    if (!found && found.error().status != history_gone_status)
      return std::unexpected(found.error().message);
  }
  return std::unexpected(with_force_advice(fmt::format(
      "the file comes from revision {}, which is not in the history of this address plan. This "
      "happens after a restore, with another --server or --vrf, and after a pause that is longer "
      "than the history. The file may be the last record of some hosts, so list them with "
      "--dry-run, and import the DHCP server's main configuration to get them back",
      bookmark.revision)));
}

std::expected<boost::json::array, cli::CommandError> PlanReader::list(std::string_view path,
                                                                      cli::Query query) {
  query.emplace_back("vrf", vrf_);
  TRY(const auto body, client_.get(path, query));
  return client_.list(body);
}

// Returns the hosts whose newest allocation has ended and has an expiry time. The ipam server keeps
// the last expiry time of an ended allocation. The result is therefore correct even if the expiry
// time was added or removed while `ipam dhcp sync` was not running.
std::expected<std::set<FileHost>, std::string> PlanReader::ended_leases(
    const std::vector<FileHost>& hosts) {
  std::set<FileHost> ended;
  std::set<FileHost> seen;
  for (std::size_t first = 0; first < hosts.size(); first += addresses_per_request) {
    cli::Query query{{"all", "true"}, {"sort", "-id"}};
    for (std::size_t i = first; i < std::min(hosts.size(), first + addresses_per_request); ++i)
      if (ipam::parse_address(hosts[i].address)) query.emplace_back("within", hosts[i].address);
    if (query.back().first != "within") continue;
    const auto allocations = list("/allocations", std::move(query));
    if (!allocations) return std::unexpected(allocations.error().message);
    for (const boost::json::value& allocation : *allocations) {
      RequiredFields fields(allocation);
      FileHost host{.identifier = {}, .address = std::string(fields.text("ip"))};
      if (host.address.contains(':'))
        host.identifier =
            ipam::parse_duid(string_at(client::member(allocation, "metadata"), ipam::duid_key))
                .value_or("");
      if (host.identifier.empty())
        host.identifier = ipam::parse_mac(fields.text_or_null("mac").value_or("")).value_or("");
      const bool has_ended = fields.text("status") != "allocated";
      const bool is_lease = fields.text_or_null("expires_at").has_value();
      if (const auto& error = fields.error()) return std::unexpected(*error);
      const bool is_newest = seen.insert(host).second;
      if (is_newest && has_ended && is_lease) ended.insert(host);
    }
  }
  return ended;
}

std::expected<std::set<ipam::Prefix>, std::string> PlanReader::prefixes_of(cli::Query query) {
  const auto networks = list("/networks", std::move(query));
  if (!networks) return std::unexpected(networks.error().message);
  std::set<ipam::Prefix> prefixes;
  for (const boost::json::value& network : *networks) {
    RequiredFields fields(network);
    const auto found = ipam::parse_prefix(fields.text("cidr"));
    if (!found) return std::unexpected(fields.error().value_or(client_.not_ipam().message));
    prefixes.insert(*found);
  }
  return prefixes;
}

}  // namespace syncer::dhcp
