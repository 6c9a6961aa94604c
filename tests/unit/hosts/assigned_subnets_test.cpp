// A provider assigns subnets at one site, whose blocks and LANs are random. The model knows who
// holds each subnet, and predicts every automatic choice without reading the server's networks.
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/unit/api/both_apis.hpp"

namespace assigned_subnets {
namespace {

using ipam::Prefix;

Prefix cidr(std::string_view text) { return *ipam::parse_prefix(text); }
bool overlap(const Prefix& a, const Prefix& b) { return a.contains(b) || b.contains(a); }

struct Area {
  enum Kind : std::uint8_t { block, building, with_host, lan };
  Kind kind;
  Prefix prefix;
  std::optional<Prefix> taken = {};  // A building, a host, a gateway or a DHCP pool has this part.
};

class Provider {
 public:
  Provider(std::uint64_t seed, ipam::CommandVersion version) : random_(seed) {
    world_.version = world_.rules = version;
    const bool has_blocks = seed % 4 != 0;
    for (int number = 0; number < 4; ++number)
      add_area(fmt::format("10.0.{}.", 2 * number), random_.below(has_blocks ? 8 : 4));
  }

  // Stops at the first subnet that lands in a LAN or in somebody else's, and describes it.
  std::string run() {
    for (int count = 0; count < 200 && intrusion_.empty(); ++count) {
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
  void add_area(const std::string& octets, std::uint64_t choice) {
    const Prefix whole = cidr(octets + "0/24"), first = cidr(octets + "1/32");
    const std::string path = "networks/" + to_string(whole), ip = '"' + octets + "1\"";
    import_network(whole, choice < 4 ? "active" : "container", "");
    if (choice == 0) {
      areas_.push_back({Area::lan, whole, first});
      api_test::succeed(world_, api_test::patch(path, R"({"gateway":)" + ip + "}"));
    } else if (choice == 1) {
      areas_.push_back({Area::lan, whole});
      api_test::succeed(world_,
                        api_test::patch(path, R"({"metadata":{"site":"Leeds","vlan":"7"}})"));
    } else if (choice == 2) {
      areas_.push_back({Area::lan, whole, first});
      const std::string pool = fmt::format(R"({{"start":{0},"end":{0},"tags":["dhcp"]}})", ip);
      api_test::succeed(world_, api_test::post(path + "/reservations", pool));
    } else if (choice == 3) {
      areas_.push_back({Area::with_host, whole, first});
      api_test::succeed(world_,
                        api_test::post("allocations", R"({"cidr":")" + to_string(whole) + "\"}"));
    } else if (choice < 6) {
      areas_.push_back({Area::block, whole});
    } else {
      areas_.push_back({Area::block, whole, cidr(octets + "128/25")});
      areas_.push_back({Area::building, cidr(octets + "128/25")});
      import_network(areas_.back().prefix, "container", "");
    }
  }

  const Area& area_of(const Prefix& block) const {
    return *std::find_if(areas_.rbegin(), areas_.rend(),
                         [&block](const Area& area) { return area.prefix.contains(block); });
  }

  // Areas are tried in two rounds, and only the first gives no warning.
  static std::optional<int> round_of(const Area& area) {
    if (area.kind > Area::building) return std::nullopt;
    return area.kind == Area::block ? 0 : 1;
  }

  void step() {
    const auto choice = random_.below(10);
    const int length = 26 + static_cast<int>(random_.below(4));
    if (choice < 5 || holders_.empty()) return order(length);
    if (choice == 5) {
      if (const auto block = free_block(api_test::one_of(random_, areas_), length))
        import_network(*block, "active", holders_[*block] = new_holder());
      return;
    }
    const auto held = std::next(holders_.begin(), static_cast<int>(random_.below(holders_.size())));
    const std::string path = "networks/" + to_string(held->first);
    if (choice == 6) {
      grow(held->first, path);
    } else if (choice == 7 && !held->second.empty() &&
               area_of(held->first).kind <= Area::building) {
      api_test::succeed(world_, api_test::patch(path, R"({"status":"container"})"));
    } else {
      api_test::succeed(world_, api_test::del(path));
      holders_.erase(held);
    }
  }

  // One transaction orders subnets for up to three holders.
  void order(int length) {
    const auto before = holders_;
    const bool wants_container =
        random_.chance(30) && std::ranges::contains(areas_, Area::block, &Area::kind);
    bool needs_warning = false;
    const std::string status = wants_container ? R"(,"status":"container")" : "";
    std::string operations;
    std::vector<std::optional<Prefix>> expected(1 + random_.below(3));
    std::vector<std::string> names;
    for (auto& block : expected) {
      names.push_back(new_holder());
      operations += fmt::format(R"(,{{"op":"network.carve","where":{{"site":"Leeds"{}}},)"
                                R"("prefix_length":{},"metadata":{{"tenant":"{}"}}}})",
                                status, length, names.back());
      for (int round = 0; round < 2 && !block; ++round) {
        needs_warning = needs_warning || round > 0;
        for (const Area& area : areas_)
          if (!block && round_of(area) == round) block = free_block(area, length);
      }
      if (block) holders_[*block] = names.back();
    }
    holders_ = before;
    const std::uint64_t first_id = world_.state.counters().next_network;
    const http::Response response = world_.perform(api_test::post(
        "transactions", fmt::format(R"({{"operations":[{}]}})", operations.substr(1))));
    if (response.status != 200) {
      REQUIRE_MESSAGE(api_test::text_at(response, "reason") == "NETWORK_FULL", response.body);
      if (world_.rules == ipam::command_version_latest) REQUIRE_FALSE(expected.back().has_value());
      ++refusals_;
      return;
    }
    std::vector<std::optional<Prefix>> chosen;
    for (const std::string& name : names) {
      const auto request = api_test::get(fmt::format("networks/net-{}", first_id + chosen.size()));
      const Prefix block = cidr(api_test::text_at(world_.perform(request), "cidr"));
      if (!round_of(area_of(block))) intrusion_ = to_string(block) + " divides a LAN";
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
    REQUIRE(has_warning == needs_warning);
  }

  void grow(Prefix block, const std::string& path) {
    Prefix neighbor = block;
    neighbor.base.value ^= block.last().value - block.base.value + 1;
    if (block.length <= 26 || !is_free(area_of(block), neighbor)) return;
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

  bool is_free(const Area& area, const Prefix& block) const {
    return !is_held(block) && !(area.taken && overlap(block, *area.taken));
  }

  std::optional<Prefix> free_block(const Area& area, int length) const {
    for (Prefix block{area.prefix.base, length}; area.prefix.contains(block);
         block.base.value = block.last().value + 1)
      if (is_free(area, block)) return block;
    return std::nullopt;
  }

  std::vector<Area> areas_;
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

TEST_CASE("assigned subnets are divided under command version 7, and LANs under version 8") {
  const auto failures = [](ipam::CommandVersion version, std::string_view kind) {
    int count = 0;
    for (std::uint64_t seed = 1; seed <= 30; ++seed)
      count += Provider(seed, version).run().contains(kind);
    return count;
  };
  CHECK(failures(7, "lies in") >= 5);
  CHECK(failures(8, "divides a LAN") >= 5);
}

}  // namespace assigned_subnets
