#include "syncer/dns/api_source.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/try.hpp"
#include "cli/common/arguments.hpp"
#include "client/json.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "syncer/dns/plan_json.hpp"
#include "syncer/follow/refusal.hpp"
#include "syncer/follow/required_fields.hpp"
#include "transfer/export/zone.hpp"
#include "transfer/export/zone_record.hpp"

namespace syncer::dns {
namespace {

// The number of objects per page. At this size, the parsed JSON of a page takes a few megabytes.
constexpr std::string_view page_objects = "5000";
// Networks are read one by one only if they are at most this many, and at most half of the VRF.
constexpr std::size_t single_networks_max = 500;

SourceError malformed_response() {
  return {SourceError::Kind::failed,
          "the response does not look like an ipam response; check the URL in --server"};
}

SourceError source_error(const cli::CommandError& error) {
  constexpr int gone = 410;
  if (error.code == cli::ExitCode::not_reachable)
    return {SourceError::Kind::not_reachable, error.message};
  return {error.status == gone ? SourceError::Kind::no_such_revision : SourceError::Kind::failed,
          error.message};
}

// Returns the ranges of the zones if they are all reverse zones. Any host can have a name in a
// forward zone, and a dry run also lists the hosts that no zone contains.
std::vector<ipam::Prefix> needed_ranges(const Options& options) {
  std::vector<ipam::Prefix> ranges;
  for (const std::string& zone : options.zones) {
    const auto range = transfer::reverse_prefix(zone);
    if (!range || options.mode == Mode::dry_run || ranges.size() == single_networks_max) return {};
    ranges.push_back(*range);
  }
  return ranges;
}

}  // namespace

ApiSource::ApiSource(cli::Client& client, std::string vrf, std::string domain,
                     const Options& options)
    : client_(client),
      vrf_(std::move(vrf)),
      domain_(std::move(domain)),
      ranges_(needed_ranges(options)) {}

std::expected<ApiSource::Page, SourceError> ApiSource::get(std::string_view path,
                                                           const cli::Query& query) {
  // The body is parsed as it arrives, while the server is still writing the rest.
  boost::json::stream_parser parser;
  parser.reset(boost::json::make_shared_resource<boost::json::monotonic_resource>());
  boost::system::error_code error;
  const auto response = client_.stream(path, query, [&](std::string_view bytes) {
    parser.write(bytes.data(), bytes.size(), error);
    return !error;
  });
  if (!response) return std::unexpected(source_error(response.error()));
  if (!error) parser.finish(error);
  if (error) return std::unexpected(malformed_response());
  Page page{parser.release()};
  if (page.body.is_array()) {
    const std::string* const header = response->header("X-Ipam-Revision");
    const auto revision = cli::parse_number("", header != nullptr ? *header : "", 0, UINT64_MAX);
    if (!revision) return std::unexpected(malformed_response());
    page.revision = *revision;
  }
  page.cursor = client::next_cursor(*response);
  return page;
}

std::expected<void, SourceError> ApiSource::read_list(
    std::string_view path, const cli::Query& filter, const Plan& plan, bool& may_be_current,
    const std::function<bool(const boost::json::value&)>& take) {
  std::string cursor;
  do {
    cli::Query query = filter;
    query.emplace_back("limit", page_objects);
    if (!cursor.empty()) query.emplace_back("cursor", cursor);
    // Request the page without the `at` parameter first, and use the response if the server is
    // still at the plan's revision. A read of the current state is several times faster than a read
    // from history.
    std::optional<std::expected<Page, SourceError>> current;
    if (may_be_current) current = get(path, query);
    may_be_current = current && (!*current || (*current)->revision == plan.revision());
    query.emplace_back("at", std::to_string(plan.revision()));
    const auto page = may_be_current ? *std::move(current) : get(path, query);
    if (!page) return std::unexpected(page.error());
    if (!page->body.is_array() || page->revision != plan.revision())
      return std::unexpected(malformed_response());
    for (const boost::json::value& object : page->body.get_array())
      if (!take(object)) return std::unexpected(malformed_response());
    cursor = page->cursor;
  } while (!cursor.empty());
  return {};
}

std::expected<Plan, SourceError> ApiSource::fill(Plan plan, bool may_be_current) {
  const auto load = [&plan](const auto& object) {
    if (object) plan.load(*object);
    return object.has_value();
  };
  const cli::Query of_vrf = {{"vrf", fmt::format("vrf-{}", plan.vrf())}};
  // The filter `within` would miss a block of addresses that begins in a zone and ends outside it.
  std::vector<cli::Query> parts;
  std::size_t networks = 0;
  const auto take_network = [&](const boost::json::value& one) {
    const auto network = read_network(one);
    const auto overlaps = [&network](const ipam::Prefix& range) {
      return network && (range.contains(network->prefix) || network->prefix.contains(range));
    };
    ++networks;
    if (parts.size() <= single_networks_max && std::ranges::any_of(ranges_, overlaps))
      parts.emplace_back().emplace_back("network_id", client::view_of(client::member(one, "id")));
    return load(network);
  };
  TRY_VOID(read_list("/networks", of_vrf, plan, may_be_current, take_network));
  if (ranges_.empty() || parts.size() > std::min(single_networks_max, networks / 2))
    parts.assign(1, of_vrf);
  else
    may_be_current = false;  // One of the networks may have been deleted by now.
  const auto take_host = [&](const boost::json::value& one) { return load(read_allocation(one)); };
  for (const cli::Query& part : parts)
    TRY_VOID(read_list("/allocations", part, plan, may_be_current, take_host));
  return plan;
}

std::expected<Plan, SourceError> ApiSource::current() {
  TRY(const auto caller, get("/whoami", {}));
  RequiredFields fields(caller.body);
  const bool is_limited = !fields.list("vrfs").empty();
  if (fields.error()) return std::unexpected(malformed_response());
  if (is_limited)
    return std::unexpected(
        SourceError{SourceError::Kind::failed,
                    "the token is limited to some VRFs. Create one without --vrf: "
                    "`ipam token create dns --role viewer`"});
  TRY(const auto vrf, get("/vrfs/" + vrf_, {}));
  TRY(const auto newest, get("/networks", {{"sort", "-id"}, {"limit", "1"}}));
  const auto vrf_id = read_id(vrf.body, "id");
  const auto* const networks = newest.body.if_array();
  if (!vrf_id || networks == nullptr) return std::unexpected(malformed_response());
  const auto network_id_max =
      networks->empty() ? std::optional<std::uint64_t>(0) : read_id(networks->front(), "id");
  if (!network_id_max) return std::unexpected(malformed_response());
  return fill(Plan(*vrf_id, domain_, newest.revision, *network_id_max), true);
}

std::expected<Plan, SourceError> ApiSource::at(std::uint64_t vrf, std::uint64_t revision) {
  return fill(Plan(vrf, domain_, revision, 0), false);
}

std::expected<std::optional<Allocation>, SourceError> ApiSource::latest(std::uint64_t id) {
  constexpr int not_found = 404;
  constexpr int gone = 410;
  const auto response = client_.perform(
      client::api_request(http::Method::get, fmt::format("/allocations/alloc-{}", id)));
  if (!response) return std::unexpected(source_error(response.error()));
  if ((response->status == not_found || response->status == gone) &&
      classify_refusal(*response) != Refusal::temporary)
    return std::optional<Allocation>();
  if (response->status != 200)
    return std::unexpected(
        SourceError{SourceError::Kind::failed, client_.refused(*response).message});
  auto allocation = read_allocation(client::parse_or_null(response->body));
  if (!allocation) return std::unexpected(malformed_response());
  return allocation;
}

std::expected<bool, SourceError> ApiSource::is_in_pool(std::uint64_t vrf, std::string_view ip) {
  const cli::Query query = {{"vrf", fmt::format("vrf-{}", vrf)}, {"limit", "1"}};
  TRY(const auto page, get(fmt::format("/addresses/{}", ip), query));
  return std::ranges::any_of(
      client::elements_of(client::member(client::member(page.body, "reservation"), "tags")),
      [](const boost::json::value& tag) { return client::view_of(tag) == ipam::dhcp_pool_tag; });
}

std::expected<std::uint64_t, SourceError> ApiSource::probe(std::optional<std::uint64_t> revision) {
  cli::Query query = {{"limit", "1"}};
  if (revision) query.emplace_back("at", std::to_string(*revision));
  TRY(const auto page, get("/allocations", query));
  if (!page.body.is_array()) return std::unexpected(malformed_response());
  return page.revision;
}

}  // namespace syncer::dns
