// Tests which changes of a DHCP server's file need a confirmation.
#include "syncer/dhcp/guard.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <utility>

using namespace syncer::dhcp;

namespace {

std::string host_lines(int from, int to, int subnet = 0) {
  std::string text;
  for (int i = from; i < to; ++i)
    text += fmt::format("02:00:00:00:00:{:02x},10.0.{}.{}\n", i, subnet, i);
  return text;
}

// Returns the reason why the change from `present` to `wanted` is refused, or an empty string if it
// is allowed. The next function returns its result in the same way.
std::string host_refusal(const std::string& present, const std::string& wanted,
                         const std::string& ended = "") {
  const std::vector<FileHost> leases = hosts_in(ended);
  const PlanQuestions plan{
      [&](const auto&) { return std::set<FileHost>(leases.begin(), leases.end()); }, nullptr};
  return check_hosts(present, wanted, plan).error_or("");
}

std::string subnet_refusal(const std::string& present, const std::string& wanted,
                           std::string_view network = "192.0.2.0/24") {
  const PlanQuestions plan{
      nullptr, [&](const auto&) { return std::set<ipam::Prefix>{*ipam::parse_prefix(network)}; }};
  return check_subnets('[' + present + ']', '[' + wanted + ']', plan).error_or("");
}

constexpr std::string_view with_router = R"("option-data": [{"name": "routers"}])";
constexpr std::string_view with_pool = R"("pools": [{}])";

std::string subnet_entry(std::string_view prefix, std::string_view members = with_router) {
  return fmt::format(R"({{"subnet": "{}", {}}},)", prefix, members);
}

std::string subnet_entries(int from, int to, std::string_view members = with_router) {
  std::string text;
  for (int i = from; i < to; ++i) text += subnet_entry(fmt::format("10.0.{}.0/24", i), members);
  return text;
}

}  // namespace

TEST_CASE("a removal is refused if it takes more than half of the hosts and more than ten") {
  CHECK(host_refusal(host_lines(0, 10), "").empty());
  CHECK_FALSE(host_refusal(host_lines(0, 11), "").empty());
  CHECK(host_refusal(host_lines(0, 40), host_lines(0, 20)).empty());
  CHECK(host_refusal(host_lines(0, 40), host_lines(0, 19)).find("21 of 40") != std::string::npos);
  // Adding other hosts does not offset the removed hosts, but a host that only got a new address
  // does not count as removed.
  CHECK_FALSE(host_refusal(host_lines(0, 40), host_lines(40, 90)).empty());
  CHECK(host_refusal(host_lines(0, 40), host_lines(0, 40, 1)).empty());
}

TEST_CASE("leases that have ended count neither as removed nor as present") {
  CHECK(host_refusal(host_lines(0, 40), host_lines(0, 1), host_lines(1, 40)).empty());
  CHECK(host_refusal(host_lines(0, 90), "", host_lines(12, 90)).find("12 of 12") !=
        std::string::npos);
  // A removed host still counts if its MAC address has a lease in another subnet.
  CHECK_FALSE(host_refusal(host_lines(0, 40), "", host_lines(0, 40, 1)).empty());
}

TEST_CASE("one subnet can disappear or lose its router or pools, but many cannot") {
  CHECK(subnet_refusal(subnet_entries(0, 1), subnet_entries(1, 2)).empty());
  CHECK(subnet_refusal(subnet_entries(0, 1), subnet_entries(0, 1, with_pool)).empty());
  CHECK(subnet_refusal(subnet_entries(0, 4), subnet_entries(0, 2)).empty());
  CHECK(subnet_refusal(subnet_entries(0, 4), subnet_entries(0, 1)).starts_with("3 of 4"));
  CHECK(subnet_refusal(subnet_entries(0, 90), subnet_entries(0, 80)).empty());
  CHECK(subnet_refusal(subnet_entries(0, 90), subnet_entries(0, 79)).starts_with("11 of 90"));
  const std::string routed = subnet_entries(0, 3);
  const std::string pooled = subnet_entries(0, 3, with_pool);
  CHECK(subnet_refusal(routed, pooled).starts_with("3 of 3"));
  CHECK(subnet_refusal(pooled, routed).starts_with("3 of 3"));
}

TEST_CASE("a larger subnet is refused only if the network that it replaces still exists") {
  const std::string parent = subnet_entry("10.0.0.0/16");
  CHECK(subnet_refusal(subnet_entries(1, 2), parent, "10.0.1.0/24")
            .starts_with("the subnet 10.0.0.0/16 would replace 10.0.1.0/24"));
  CHECK_FALSE(subnet_refusal(subnet_entries(0, 1), parent, "10.0.0.0/24").empty());
  CHECK(subnet_refusal(subnet_entries(0, 4), parent, "10.0.0.0/16").empty());
}

TEST_CASE("children without a router are refused only if their parent still exists") {
  const std::string parent = subnet_entry("10.0.0.0/16");
  CHECK(subnet_refusal(parent, subnet_entries(0, 2, with_pool), "10.0.0.0/16")
            .starts_with("the subnet 10.0.0.0/24, which has no router"));
  CHECK(subnet_refusal(parent, subnet_entries(0, 2, with_pool)).empty());
  CHECK(subnet_refusal(parent, subnet_entries(0, 2), "10.0.0.0/16").empty());
}
