// A provider assigns subnets from the blocks of one site. The model knows who holds each subnet,
// and predicts every automatic choice without reading the server's networks.
#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>

#include "tests/unit/api/both_apis.hpp"

namespace assigned_subnets {
namespace {

using ipam::Prefix;

Prefix cidr(std::string_view text) { return ipam::parse_prefix(text).value(); }
bool overlap(const Prefix& a, const Prefix& b) { return a.contains(b) || b.contains(a); }

class Provider {
 public:
  Provider(std::uint64_t seed, ipam::CommandVersion version) : random_(seed) {
    world_.version = world_.rules = version;
    for (const Prefix& pool : pools_) import_network(pool, "container", "");
  }

  // Stops at the first subnet that lands in somebody else's, and describes it.
  std::string run() {
    for (int count = 0; count < 120 && intrusion_.empty(); ++count) {
      world_.now += 1000;
      const auto before = holders_;
      step();
      if (holders_ == before || !random_.chance(15)) continue;
      api_test::succeed(
          world_,
          api_test::post(fmt::format("revisions/{}/undo", world_.revision().value()), "{}"));
      holders_ = before;
    }
    return intrusion_;
  }

  int refusals() const { return refusals_; }

 private:
  void step() {
    const auto choice = random_.below(10);
    const int length = 26 + static_cast<int>(random_.below(4));
    if (choice < 5 || holders_.empty()) return order(length);
    if (choice == 5) {
      if (const auto block = free_block(api_test::one_of(random_, pools_), length))
        import_network(*block, "active", holders_[*block] = new_holder());
      return;
    }
    const auto held = std::next(holders_.begin(), static_cast<int>(random_.below(holders_.size())));
    const std::string path = "networks/" + to_string(held->first);
    if (choice == 6) {
      grow(held->first, path);
    } else if (choice == 7 && !held->second.empty()) {
      api_test::succeed(world_, api_test::patch(path, R"({"status":"container"})"));
    } else {
      api_test::succeed(world_, api_test::del(path));
      holders_.erase(held);
    }
  }

  // One transaction orders subnets for up to three holders.
  void order(int length) {
    const auto before = holders_;
    const std::string status = random_.chance(30) ? R"(,"status":"container")" : "";
    std::string operations;
    std::vector<std::optional<Prefix>> expected(1 + random_.below(3));
    std::vector<std::string> names;
    for (auto& block : expected) {
      names.push_back(new_holder());
      operations += fmt::format(R"(,{{"op":"network.carve","where":{{"site":"Leeds"{}}},)"
                                R"("prefix_length":{},"metadata":{{"tenant":"{}"}}}})",
                                status, length, names.back());
      for (const Prefix& pool : pools_)
        if (!block) block = free_block(pool, length);
      if (block) holders_[*block] = names.back();
    }
    holders_ = before;
    const std::uint64_t first_id = world_.state.counters().next_network;
    const http::Response response = world_.perform(api_test::post(
        "transactions", fmt::format(R"({{"operations":[{}]}})", operations.substr(1))));
    if (response.status != 200) {
      REQUIRE_MESSAGE(api_test::text_at(response, "reason") == "NETWORK_FULL", response.body);
      REQUIRE_FALSE(expected.back().has_value());
      ++refusals_;
      return;
    }
    std::vector<std::optional<Prefix>> chosen;
    for (const std::string& name : names) {
      const auto request = api_test::get(fmt::format("networks/net-{}", first_id + chosen.size()));
      const Prefix block = cidr(api_test::text_at(world_.perform(request), "cidr"));
      for (const auto& [other, holder] : holders_)
        if (overlap(block, other))
          intrusion_ = fmt::format("{} lies in {} of {}", to_string(block), to_string(other),
                                   holder.empty() ? "the office" : holder);
      holders_[block] = name;
      chosen.emplace_back(block);
    }
    if (!intrusion_.empty() || world_.rules != ipam::command_version_latest) return;
    REQUIRE_MESSAGE((chosen == expected), response.body);
    const bool has_warning = !api_test::header_of(response, "Warning").empty();
    REQUIRE(has_warning == pools_.back().contains(chosen.back().value()));
  }

  void grow(Prefix block, const std::string& path) {
    Prefix neighbor = block;
    neighbor.base.value ^= block.last().value - block.base.value + 1;
    if (block.length <= 26 || is_held(neighbor)) return;
    const Prefix both{std::min(block.base, neighbor.base), block.length - 1};
    api_test::succeed(world_,
                      api_test::patch(path, fmt::format(R"({{"cidr":"{}"}})", to_string(both))));
    holders_[both] = holders_.at(block);
    holders_.erase(block);
  }

  void import_network(const Prefix& block, std::string_view status, std::string_view tenant) {
    const std::string file =
        fmt::format("cidr,status,site,tenant\n{},{},Leeds,{}\n", to_string(block), status, tenant);
    api_test::succeed(world_,
                      api_test::request(http::Method::post, "import?format=csv", file, "text/csv"));
  }

  std::string new_holder() { return random_.chance(25) ? "" : fmt::format("c{}", ++customers_); }

  bool is_held(const Prefix& block) const {
    return std::ranges::any_of(holders_,
                               [&](const auto& one) { return overlap(one.first, block); });
  }

  std::optional<Prefix> free_block(const Prefix& pool, int length) const {
    for (Prefix block{pool.base, length}; pool.contains(block);
         block.base.value = block.last().value + 1)
      if (!is_held(block) && (pool == pools_.back() || !overlap(block, pools_.back())))
        return block;
    return std::nullopt;
  }

  // The last pool lies in the first, so it is the last resort.
  const std::array<Prefix, 4> pools_ = {cidr("10.0.0.0/24"), cidr("10.0.2.0/25"),
                                        cidr("10.0.4.0/24"), cidr("10.0.0.128/25")};
  base::Random random_;
  api_test::World world_;
  std::map<Prefix, std::string> holders_;  // An office LAN has no tenant.
  std::string intrusion_;
  int customers_ = 0;
  int refusals_ = 0;
};

}  // namespace

TEST_CASE("assigned subnets are never divided by an automatic choice") {
  const auto run = [](std::uint64_t seed) {
    Provider provider(seed, ipam::command_version_latest);
    CHECK(provider.run() == "");
    CHECK_MESSAGE(provider.refusals() > 0, "the blocks never became full");
  };
  api_test::for_each_seed(30, run, "build/tests/unit/hosts/test_hosts -tc='assigned subnets*'");
}

TEST_CASE("assigned subnets are divided under the rules of command version 7") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) CHECK(Provider(seed, 7).run() != "");
}

}  // namespace assigned_subnets
