// Reads the address plan from the ipam API, page by page. All pages are read at the same revision.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/client.hpp"
#include "syncer/dns/options.hpp"
#include "syncer/dns/plan.hpp"

namespace syncer::dns {

class ApiSource : public PlanSource {
 public:
  // `client` outlives the source. `vrf` is a name or an id.
  // A plan may lack the hosts that cannot have a record in the zones of `options`.
  ApiSource(cli::Client& client, std::string vrf, std::string domain, const Options& options);

  std::expected<Plan, SourceError> current() override;
  std::expected<Plan, SourceError> at(std::uint64_t vrf, std::uint64_t revision) override;
  std::expected<std::optional<Allocation>, SourceError> latest(std::uint64_t id) override;
  std::expected<bool, SourceError> is_in_pool(std::uint64_t vrf, std::string_view ip) override;
  std::expected<std::uint64_t, SourceError> probe(std::optional<std::uint64_t> revision) override;

 private:
  struct Page {
    boost::json::value body;
    std::uint64_t revision = 0;
    std::string cursor = {};  // The cursor of the next page, or empty on the last page.
  };
  std::expected<Page, SourceError> get(std::string_view path, const cli::Query& query);
  // Reads all pages of a list and passes each object to `take`, which returns false for a malformed
  // object. `may_be_current` is cleared once the server has moved past the plan's revision.
  std::expected<void, SourceError> read_list(
      std::string_view path, const cli::Query& filter, const Plan& plan, bool& may_be_current,
      const std::function<bool(const boost::json::value&)>& take);
  std::expected<Plan, SourceError> fill(Plan plan, bool may_be_current);

  cli::Client& client_;
  const std::string vrf_;
  const std::string domain_;
  std::vector<ipam::Prefix> ranges_;  // If this is not empty, hosts elsewhere are not needed.
};

}  // namespace syncer::dns
