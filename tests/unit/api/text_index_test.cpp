// Compares every list that uses the text index with a plain scan, while the hosts change.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "api/filter/filter_parameters.hpp"
#include "api/query/search_terms.hpp"
#include "base/unicode.hpp"
#include "both_apis.hpp"
#include "tests/unit/rounds.hpp"

using namespace api_test;

namespace {

using HostIds = std::vector<std::uint64_t>;

constexpr const char* rare_words[] = {"Zürich", "STRASSE", "Straße", "ÉVRY", "évry", "東京", "Q",
                                      "z\u00adz", "\u212aelvin", "10.2.0.9", "2001:DB8:0::7",
                                      "001C.C478.EC46", "a_b", "-", "007", "yes"};
constexpr const char* searched_words[] = {
    "q", "Z", "ü", "京", "zz", "ss", "straße", "Évry", "kelvin", "_", "-", "7", "007", ".0.9",
    "00:1c:c4:78:ec:46", "c478", "78-ec", "host", "t-12", "seen", "db8::", "nowhere", "zürich"};

std::string escaped_for_query(std::string_view text) {
  std::string escaped;
  for (const char c : text) escaped += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  return escaped;
}

HostIds numbers_after(std::string_view mark, const std::string& body) {
  HostIds ids;
  for (std::size_t at = body.find(mark); at != std::string::npos; at = body.find(mark, at + 1))
    ids.push_back(std::stoull(body.substr(at + mark.size(), 20)));
  return ids;
}

class SearchedPlan {
 public:
  explicit SearchedPlan(std::uint64_t seed) : random_(seed) {
    for (const char* const cidr : {"10.1.0.0/16", "10.2.0.0/16", "10.3.0.0/16", "2001:db8::/64"})
      add_network(world_, cidr);
    for (int i = 0; i < 2600; ++i) add();
    succeed(world_, post("custom-fields", R"({"key":"due","kinds":["allocation"],"type":"date"})"));
  }

  World& world() { return world_; }

  // Some of these writes are refused, for example because the host has been released.
  void change() {
    const auto host = world_.state.allocation(ipam::AllocationId(one_of(random_, ids_)));
    if (!host) return add();
    const std::string id = ipam::to_string(host->id);
    const std::string network = fmt::format("net-{}", 2 + random_.below(2));
    switch (random_.below(8)) {
      case 0: return add();
      case 1: succeed(world_, post("allocations/" + id + "/release")); return;
      case 2:
        send(world_, post("bulk", fmt::format(
            R"({{"op":"allocation.move","ids":["{}"],"network_id":"{}"}})", id, network)));
        return;
      case 3:
        send(world_, patch("networks/" + network,
                           fmt::format(R"({{"metadata":{{"{}":"{}"}}}})",
                                       one_of(random_, {"site", "tenant", "role"}), word(1))));
        return;
      case 4:
        succeed(world_, post("observations", fmt::format(
            R"({{"trust":true,"hosts":[{{"ip":"{}","hostname":"{}","mac":"{}"}}]}})",
            ipam::to_string(host->first), one_of(random_, {"seen", "zz"}), mac())));
        return;
      default:
        send(world_, patch("allocations/" + id + one_of(random_, {"", "", "?dry_run=true"}),
                           "{" + members(3) + "}"));
    }
  }

  // Loads the state again, as a snapshot does, and skips ids, as a restore does.
  void restore() {
    const ipam::StateMachine& old = world_.state;
    ipam::StateMachine loaded;
    ipam::Counters counters = old.counters();
    counters.next_allocation += one_of(random_, {3000U, 5'000'000U});
    loaded.load_counters(counters);
    old.catalog().labels().visit({}, [&](const ipam::Label& label) {
      loaded.load_label(label);
      return true;
    });
    for (const auto& entry : old.catalog().custom_fields()) loaded.load_record(entry.second);
    old.for_each_network([&](const ipam::Network& one) { loaded.load_network(one); });
    old.for_each_allocation([&](const ipam::Allocation& one) { loaded.load_allocation(one); });
    loaded.finish_loading();
    world_.state = std::move(loaded);
  }

  void check_filter() {
    const std::string text = random_.below(4) == 0 ? term() + " " + term() : term();
    const std::string list = one_of(
        random_, {"allocations?", "allocations?sort=-id&", "allocations?limit=90&", "addresses?",
                  "allocations?limit=90&sort=-id&", "allocations?limit=90&network_id=net-1&",
                  "allocations?within=10.1.0.0/16&", "export?format=json&"});
    INFO(list, text);
    const bool is_narrowed = list.ends_with("net-1&") || list.ends_with("/16&");
    auto filter = api::read_filter({{"filter", text}}, &world_.state.catalog());
    REQUIRE(filter.has_value());
    filter->resolve(world_.state);
    auto hosts = scan([&](const ipam::Allocation& one) {
      return (!is_narrowed || one.network_id.value() == 1) && filter->admits_in(world_.state, one);
    });
    if (!list.starts_with("allocations") || list.ends_with("net-1&"))
      std::ranges::sort(hosts, {}, &ipam::Allocation::first);
    if (list.ends_with("-id&")) std::ranges::reverse(hosts);
    const std::string target = list + "filter=" + escaped_for_query(text);
    if (list.starts_with("export")) {
      CHECK(numbers_after(R"("hostname":"host-)", succeed(world_, get(target))).size() ==
            hosts.size());
      return;
    }
    // Observations have no history, so the words that can match them are read without writes.
    if (!text.contains(' ') && !text.starts_with('"') && !text.starts_with("observed"))
      world_.between_steps = [this, steps = 0]() mutable {
        REQUIRE(++steps < 2000);
        if (steps <= 6) change();
      };
    CHECK(all_pages(target) == ids_of(hosts));
    world_.between_steps = {};
  }

  void check_search() {
    const std::string text = random_.below(2) == 0 ? one_of(random_, searched_words) : term();
    if (text.contains("db8::")) return;  // A search reads this as an address.
    INFO("search for ", text);
    api::SearchTerms terms(text, true, world_.state.catalog());
    terms.resolve(world_.state);
    const ipam::PinnedView view(world_.state);
    CHECK(search(text) ==
          ids_of(scan([&](const ipam::Allocation& one) { return terms.matches(view, one); })));
  }

  void check_mentions() {
    const ipam::Address address =
        *ipam::parse_address(one_of(random_, {"10.2.0.9", "2001:db8::7"}));
    const api::TextMatch mention(address);
    HostIds found = search(ipam::to_string(address));
    std::ranges::sort(found);
    CHECK(found == ids_of(scan([&](const ipam::Allocation& one) { return mention.in(one); })));
  }

  void check_netbox() {
    const std::string text = one_of(random_, {"ü", "strasse", "t-12", "10.2.0.9", "10.1.3.7/1"});
    INFO("NetBox's search for ", text);
    const auto hosts = scan([&](const ipam::Allocation& one) {
      return base::fold_case(one.hostname + " " + one.description).contains(text) ||
             (ipam::to_string(one.first) + "/16").starts_with(text);
    });
    const std::string target = "/api/ipam/ip-addresses/?limit=1000&q=" + escaped_for_query(text) +
                               one_of(random_, {"", "&start=0"});
    const boost::json::value page = parsed(send(world_, get(target)));
    CHECK(page.at("results").as_array().size() == hosts.size());
  }

 private:
  std::string word(std::uint64_t rarity) {
    if (random_.below(rarity) == 0) return one_of(random_, rare_words);
    return fmt::format("w{}", random_.below(300));
  }
  std::string mac() {
    return fmt::format("02:00:{}:{:02x}:{:02x}", random_.below(50) == 0 ? "c4:78" : "11:22",
                       random_.below(256), random_.below(256));
  }
  std::string members(std::uint64_t rarity) {
    const std::string comments(random_.below(200) == 0 ? 3000 : random_.below(2) * 130, 'x');
    return fmt::format(
        R"("hostname":"host-{}","description":"{}","owner":"{}","name":"{}","comments":"{}{}",)"
        R"("tags":["{}"],"metadata":{{"mac":"{}","{}":"{}","units":"{}","due":"2027-02-{}"}})",
        random_.below(5000), word(rarity), random_.below(99) == 0 ? "" : word(rarity), word(rarity),
        comments, word(rarity), word(rarity), mac(),
        random_.below(20) == 0 ? one_of(random_, {"site", "role"}) : "rack", word(rarity),
        random_.below(500), 10 + random_.below(20));
  }
  void add() {
    const std::uint64_t network = random_.below(30) == 0 ? 2 + random_.below(3) : 1;
    ids_.push_back(world_.state.counters().next_allocation);
    send(world_,
         post("allocations", fmt::format(R"({{"network_id":"net-{}",{}}})", network, members(40))));
  }

  std::string term() {
    const char* const key = one_of(random_, {"description", "owner", "name", "comments", "tag",
                                             "metadata.rack", "site", "tenant", "role"});
    switch (random_.below(5)) {
      case 0: return fmt::format("{}={}", key, word(2));
      case 1: return fmt::format("{}~*{}*", key, one_of(random_, searched_words));
      case 2:
        return one_of(random_, {"due<2027-02-11", "due=2027-02-28", "invalid=due", "owner=\"\"",
                                "metadata.units>=495", "hostname~HOST-1?3*", "name!~w*", "tag!~w*",
                                "site!=\"\"", "role!=\"\"", "owner=q owner~*SS*", "q=kelvin",
                                "observed_hostname=SEEN", "observed_mac~*c4:78*",
                                "network=10.2.0.0/16 w1", "within=10.1.2.0/24 w1"});
      default: return fmt::format("\"{}\"", one_of(random_, searched_words));
    }
  }

  std::vector<ipam::Allocation> scan(const std::function<bool(const ipam::Allocation&)>& test) {
    std::vector<ipam::Allocation> hosts;
    world_.state.for_each_allocation([&](const ipam::Allocation& one) {
      if (test(one)) hosts.push_back(one);
    });
    return hosts;
  }
  static HostIds ids_of(const std::vector<ipam::Allocation>& hosts) {
    HostIds ids(hosts.size());
    std::ranges::transform(hosts, ids.begin(), [](const auto& one) { return one.id.value(); });
    return ids;
  }
  HostIds all_pages(std::string target) {
    std::string bodies;
    while (!target.empty()) {
      const http::Response page = send(world_, get(target));
      REQUIRE_MESSAGE(page.status == 200, page.body);
      bodies += page.body;
      const std::string link = header_of(page, "Link");
      target = link.empty() ? link : link.substr(1, link.find('>') - 1);
      if (world_.between_steps) world_.between_steps();
    }
    return numbers_after(R"("id":"alloc-)", bodies);
  }
  HostIds search(const std::string& text) {
    std::string bodies;
    for (std::string cursor; cursor != "&cursor=null";) {
      const http::Response page =
          send(world_, get("search?broad=true&q=" + escaped_for_query(text) + cursor));
      bodies += boost::json::serialize(parsed(page).at("results"));  // `exact` repeats some.
      cursor = "&cursor=" + text_at(page, "next_cursor");
    }
    return numbers_after(R"("id":"alloc-)", bodies);
  }

  base::Random random_;
  World world_;
  HostIds ids_;
};

}  // namespace

TEST_CASE("text index: lists and searches agree with a plain scan while hosts change") {
  for_each_seed(1, [](std::uint64_t seed) {
    SearchedPlan plan(seed);
    REQUIRE(plan.world().state.allocation_count() > 2200);
    const int rounds = unit::is_short ? 12 : 45;
    for (int round = 1; round <= rounds; ++round) {
      for (int i = 0; i < 4; ++i) plan.check_filter();
      plan.check_search();
      if (round % 3 == 0) plan.check_mentions();
      if (round % 3 == 1) plan.check_netbox();
      for (int i = 0; i < 40; ++i) plan.change();
      if (round == rounds * 2 / 3 || round == rounds * 5 / 6 + 1) plan.restore();
    }
  });
}

TEST_CASE("text index: it is built in steps, and then excludes hosts without reading them") {
  World world;
  add_network(world, "10.0.0.0/16");
  for (int i = 0; i < 12'000; ++i)
    world.perform(post("allocations", fmt::format(
        R"({{"network_id":"net-1","hostname":"host-{0}","metadata":{{"units":"{0}"}}}})", i)));
  const std::uint64_t digest = world.state.digest();
  const auto steps_of = [&world](const char* target) {
    int steps = 0;
    world.between_steps = [&steps] { ++steps; };
    CHECK(succeed(world, get(target)).find("host-11999") != std::string::npos);
    world.between_steps = {};
    return steps;
  };
  for (const char* const target : {"search?q=t-11999", "allocations?filter=metadata.units>11998"}) {
    CHECK(steps_of(target) >= 5);
    steps_of(target);  // The second search completes the index.
    CHECK(steps_of(target) <= 1);
  }
  for (const char* const target :
       {"allocations?q=t-11999&sort=-id", "allocations?q=t-11999&network_id=net-1",
        "addresses?filter=hostname~*11999", "/api/ipam/ip-addresses/?q=t-11999",
        "/api/ipam/ip-addresses/?dns_name__ic=t-11999"})
    CHECK_MESSAGE(steps_of(target) <= 5, std::string(target));
  CHECK(world.state.digest() == digest);
}
