// Copies generated address plans, and compares each copy with the same plan created one by one.
#include "copies.hpp"
#include "tests/unit/rounds.hpp"

namespace copy_tests {
namespace {

using namespace api_test;
using namespace api_test::copies;

namespace json = boost::json;

constexpr const char* office_dns = "192.0.2.1";
constexpr const char* new_office_dns = "192.0.2.2";

// Creates a random office of 65,536 addresses. The same seed gives the same office in any block.
class OfficeBuilder {
 public:
  OfficeBuilder(World& world, std::uint64_t seed, std::string site)
      : world_(world), random_(seed), site_(std::move(site)), is_model_(site_ == "London") {}

  // `dns` is the server with which an enclosing subnet overrides that of the office, if one does.
  void build(const ipam::Prefix& prefix, int depth = 0, bool is_skipped = false,
             const std::string& dns = {}) {
    json::object body = settings(prefix, depth);
    const std::string own_dns = add_dns(body.at("metadata").as_object(), depth, dns);
    if (depth > 0 && random_.chance(12)) {
      is_skipped = true;
      if (random_.chance(50))
        body["status"] = "deprecated";
      else
        body["metadata"].as_object()["tenant"] = "Acme";
    }
    const bool exists = is_model_ || !is_skipped;
    body["force"] = true;  // The generated LANs contradict each other.
    if (exists) succeed(world_, post("networks", json::serialize(body)));
    // The first quarter has the gateway, so subnets and reservations use the other three.
    for (unsigned quarter = 1; quarter < 4; ++quarter) {
      ipam::Prefix part{prefix.base, prefix.length + 2};
      part.base.value += (part.last().value - part.base.value + 1) * quarter;
      if (depth < 4 && random_.chance(depth == 0 ? 80 : 35))
        build(part, depth + 1, is_skipped, own_dns);
      else if (random_.chance(50))
        add_reservation(prefix, part, exists);
    }
    const bool has_host = random_.chance(40);
    if (is_model_ && has_host && !body.contains("status"))
      succeed(world_, allocation_in(to_string(prefix)));
  }

 private:
  // Returns the override that applies to the network. In the new office, a subnet that only
  // repeats the old office's server has none of its own.
  std::string add_dns(json::object& metadata, int depth, const std::string& outer) {
    if (depth == 0) metadata["dhcp.dns"] = is_model_ ? office_dns : new_office_dns;
    if (depth == 0 || !random_.chance(40)) return outer;
    const std::string own = one_of(random_, {office_dns, "198.51.100.1", "198.51.100.2"});
    const bool follows_office = outer.empty() && own == office_dns;
    if (is_model_ || !follows_office) metadata["dhcp.dns"] = own;
    return follows_office ? "" : own;
  }

  json::object settings(const ipam::Prefix& prefix, int depth) {
    json::object body{{"cidr", to_string(prefix)}};
    json::object metadata{{"site", site_}};
    if (depth > 0 || is_model_)
      for (const char* name : {"description", "comments"}) body[name] = fmt::format("L{}", depth);
    if (random_.chance(25)) body["status"] = "container";
    if (random_.chance(15) && depth > 0) body["status"] = "reserved";
    if (random_.chance(50)) body["gateway"] = "first";
    if (random_.chance(30)) body["tags"] = json::array{"dhcp", "lan"};
    if (random_.chance(30)) body["quarantine_seconds"] = random_.between(1, 9000);
    if (random_.chance(20)) body["threshold_percent"] = random_.between(1, 100);
    if (random_.chance(20)) body["strategy"] = "last";
    if (random_.chance(10)) body["pool"] = true;
    if (random_.chance(30)) metadata["role"] = one_of(random_, {"office", "voice"});
    if (random_.chance(30)) metadata["dhcp.lease"] = one_of(random_, {"600", "3600"});
    if (random_.chance(30) && is_model_) metadata["vpc"] = "vpc-1";
    if (random_.chance(40)) {
      const std::uint64_t vid = random_.between(1, 8);
      metadata["vlan"] = std::to_string(vid);
      if (vid > 3) metadata["vlan_name"] = fmt::format("lan{}", vid);
    }
    body["metadata"] = std::move(metadata);
    return body;
  }

  void add_reservation(const ipam::Prefix& network, const ipam::Prefix& part, bool exists) {
    ipam::Address first = part.base;
    ipam::Address last = part.last();
    first.value += random_.below(8);
    last.value -= random_.below(8);
    const char* const fields = one_of(
        random_, {R"("reason":"Routers")", R"("tags":["dhcp"])", R"("metadata":{"role":"nat"})"});
    if (exists) reserve(world_, to_string(network), to_string(first), to_string(last), fields);
  }

  World& world_;
  base::Random random_;
  std::string site_;
  bool is_model_;
};

TEST_CASE("a copy of a generated plan equals the same objects created one by one") {
  std::size_t copied = 0;
  const auto run = [&copied](std::uint64_t seed) {
    const bool is_ipv6 = seed % 2 == 0;
    const auto model = *ipam::parse_prefix(is_ipv6 ? "fd00:1::/112" : "10.1.0.0/16");
    const auto target = *ipam::parse_prefix(is_ipv6 ? "fd00:2::/112" : "10.2.0.0/16");
    World by_copy;
    World by_hand;
    OfficeBuilder(by_copy, seed, "London").build(model);
    OfficeBuilder(by_hand, seed, "London").build(model);
    OfficeBuilder(by_hand, seed, "Leeds").build(target);
    const json::object request{
        {"cidr", to_string(target)},
        {"like", to_string(model)},
        {"metadata", json::object{{"site", "Leeds"}, {"dhcp.dns", new_office_dns}}}};
    const auto copy = json::parse(succeed(by_copy, post("networks", json::serialize(request))));
    copied += copy.at("contents").at("networks").as_array().size();
    CHECK(without_stamps(succeed(by_copy, get("export?format=csv"))) ==
          without_stamps(succeed(by_hand, get("export?format=csv"))));
  };
  for_each_seed(unit::rounds(200), run, "build/tests/unit/grants/test_grants -tc='a copy of a g*'");
  CHECK(copied > 0);
}

// A /27 with a gateway and short reservations, which often adjoin each other. It says where they
// belong in another size by walking through its addresses.
class GeneratedLan {
 public:
  explicit GeneratedLan(base::Random& random) {
    if (random.chance(40)) gateway_ = random.chance(25) ? 1 : random.between(6, last_usable);
    const bool is_full = random.chance(30);
    for (std::uint64_t first = is_full && gateway_ == 1 ? 2 : 1; first <= last_usable;) {
      const std::uint64_t last = std::min(first + random.below(4), last_usable);
      if (is_full || random.chance(first < 5 || last > 22 ? 70 : 10))
        ranges_.push_back({first, last, !is_full && random.chance(15)});
      first = last + 1;
    }
  }

  void create(World& world) const {
    add(world, fmt::format(R"("cidr":"10.1.0.0/27","gateway":"10.1.0.{}")", gateway_));
    for (const Range& one : ranges_)
      reserve(world, "net-1", fmt::format("10.1.0.{}", one.first),
              fmt::format("10.1.0.{}", one.last), one.is_pool ? R"("tags":["dhcp"])" : "");
  }

  // Returns the layout of a copy at 10.2.0.0, or "refused".
  std::string copied_to(int length, bool has_groups) const {
    const std::uint64_t end = (std::uint64_t{1} << (32 - length)) - 2;
    const std::uint64_t group = has_groups ? group_start() : last_usable;
    const std::uint64_t gateway = gateway_ >= group ? gateway_ + end - last_usable : gateway_;
    if (gateway < 1 || gateway > end) return "refused";
    std::string layout = fmt::format("10.2.0.{}", gateway);
    std::uint64_t previous = 0;
    for (const Range& one : ranges_) {
      Range copy = one;
      if (!one.is_pool && one.last >= group) {
        copy.first += end - last_usable;
        copy.last += end - last_usable;
      }
      if (copy.first <= previous || copy.first > end || copy.last > end) return "refused";
      if ((has_groups || one.is_pool) && copy.covers(gateway) && !one.covers(gateway_))
        return "refused";
      layout += fmt::format(" 10.2.0.{}-10.2.0.{}", copy.first, copy.last);
      previous = copy.last;
    }
    return layout;
  }

 private:
  static constexpr std::uint64_t last_usable = 30;

  struct Range {
    std::uint64_t first;
    std::uint64_t last;
    bool is_pool;

    bool covers(std::uint64_t offset) const { return first <= offset && offset <= last; }
  };

  std::uint64_t group_start() const {
    const auto can_move = [this](std::uint64_t offset) {
      return offset == gateway_ || std::ranges::any_of(ranges_, [offset](const Range& one) {
               return one.covers(offset) && !one.is_pool;
             });
    };
    std::uint64_t start = last_usable + 1;
    while (start > 1 && can_move(start - 1)) --start;
    if (start > 1) return start;
    for (const Range& one : ranges_)
      if (one.first >= 16 && one.first <= gateway_) return one.first;
    return last_usable;
  }

  std::uint64_t gateway_ = last_usable;
  std::vector<Range> ranges_;
};

TEST_CASE("a copy of a generated LAN has the expected layout in each size and version") {
  std::size_t changed = 0;
  const auto run = [&changed](std::uint64_t seed) {
    base::Random random(seed);
    const GeneratedLan lan(random);
    for (const int length : {25, 26, 28, 29}) {
      for (ipam::CommandVersion version = 10; version <= 11; ++version) {
        World world;
        world.version = world.rules = version;
        lan.create(world);
        const http::Response response = world.perform(
            post("networks", fmt::format(R"({{"cidr":"10.2.0.0/{}","like":"net-1"}})", length)));
        INFO(layout_of(world, "net-1"), " in version ", version, ": ", response.body);
        CHECK((response.status == 400 ? "refused" : layout_of(world, "net-2")) ==
              lan.copied_to(length, version >= 11));
      }
      if (lan.copied_to(length, true) != lan.copied_to(length, false)) ++changed;
    }
  };
  for_each_seed(unit::rounds(200), run, "build/tests/unit/grants/test_grants -tc='a copy of a g*'");
  CHECK(changed > 0);
}

}  // namespace
}  // namespace copy_tests
