// No step of a request does more than a bounded amount of work, however costly its filter is. The
// tests count work and queries, not time.
#include "api/core/steps/step_work.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "api/filter/folded_search.hpp"
#include "both_apis.hpp"

using namespace api_test;

namespace {

constexpr int objects_of_each_kind = 120;
constexpr std::size_t long_comment_bytes = 16'000;
constexpr std::size_t description_bytes = 1000;
constexpr std::size_t short_text_bytes = 250;

// Each of these alternatives reads the complete string, and only the last one matches.
std::string costly_filter(std::string_view key) {
  return fmt::format("{0}~*a*z? {0}~*aa*z? {0}~*a*z?? {0}~*a?z", key);
}

std::string in_query(std::string text) {
  std::ranges::replace(text, ' ', '+');
  return text;
}

World world_with_long_texts() {
  World world;
  const std::string comments = std::string(long_comment_bytes, 'a') + 'z';
  const std::string metadata =
      fmt::format(R"("metadata":{{"note":"{}z"}})", std::string(short_text_bytes, 'a'));
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/16"})"));
  for (int i = 1; i <= objects_of_each_kind; ++i) {
    const std::string texts =
        fmt::format(R"("comments":"{}","description":"{}",{})", comments,
                    comments.substr(comments.size() - description_bytes), metadata);
    succeed(world, post("networks", fmt::format(R"({{"cidr":"10.1.{}.0/24",{}}})", i, texts)));
    succeed(world, post("allocations", fmt::format(R"({{"network_id":"net-1",{}}})", texts)));
    succeed(world, post("networks/net-1/reservations",
                        fmt::format(R"({{"start":"10.0.9.{0}",{1}}})", i, metadata)));
    succeed(world, post("observations", fmt::format(R"({{"hosts":[{{"ip":"10.0.0.{}"}}]}})", i)));
    succeed(world, post("vlans", fmt::format(R"({{"vid":{0},"name":"v{0}",{1}}})", i, metadata)));
    succeed(world,
            post("labels", fmt::format(R"({{"kind":"site","name":"s{}",{}}})", i, metadata)));
  }
  return world;
}

struct MeteredResponse {
  http::Response response;
  std::uint64_t total = 0;
  std::uint64_t largest_step = 0;
};

MeteredResponse metered(World& world, const http::Request& request) {
  MeteredResponse result;
  std::uint64_t before = api::StepWork::total();
  const auto end_step = [&] {
    const std::uint64_t work =
        api::StepWork::total() - std::exchange(before, api::StepWork::total());
    result.total += work;
    result.largest_step = std::max(result.largest_step, work);
    return false;
  };
  world.is_abandoned = end_step;
  result.response = netbox::has_path(request.path) ? send(world, request) : world.perform(request);
  world.is_abandoned = nullptr;
  end_step();
  for (bool has_more = result.response.stream != nullptr; has_more; end_step())
    result.response.stream->next([&](const http::BodySource::Piece& piece) {
      result.response.body += piece.bytes;
      has_more = piece.after == http::BodySource::After::more;
    });
  return result;
}

// Returns the body. A step may exceed its limit by a few tests of one object.
std::string check_steps(World& world, const http::Request& request, std::size_t object_work) {
  INFO(request.path, "?", request.query);
  const MeteredResponse result = metered(world, request);
  REQUIRE_MESSAGE(result.response.status == 200, result.response.body);
  const std::uint64_t step_max = api::step_work_max + 5 * object_work;
  CHECK(result.largest_step <= step_max);
  CHECK(result.total > 2 * step_max);
  return result.response.body;
}

constexpr std::size_t work_of_patterns(std::size_t bytes) {
  return 4 * bytes * (api::decoded_byte_work + 8);
}

std::size_t occurrences_in(const std::string& text, std::string_view part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1))
    ++count;
  return count;
}

}  // namespace

TEST_CASE("every route with a filter ends its steps after a bounded amount of work") {
  World world = world_with_long_texts();
  const std::string at = fmt::format("&at={}", world.revision().value());
  succeed(world, post("networks", R"({"cidr":"10.2.0.0/16"})"));
  const std::string filter = "filter=" + in_query(costly_filter("metadata.note"));
  std::set<std::string_view> tested;
  for (const api::Route& route : api::route_table()) {
    const auto takes = [&](std::string_view name) { return api::is_among(name, route.parameters); };
    if (route.method != http::Method::get || !takes("filter")) continue;
    tested.insert(route.pattern);
    std::string target(route.pattern.substr(1));
    if (const std::size_t id = target.find("{id}"); id != std::string::npos)
      target.replace(id, 4, "net-1");
    target += "?" + filter;
    if (takes("limit")) target += "&limit=1000";
    if (route.pattern == "/search") target += "&q=aaz";
    std::vector<std::string> variants = {""};
    if (takes("at")) variants.push_back(at);
    if (route.pattern == "/allocations")
      variants.insert(variants.end(), {"&network_id=net-1", "&all=true"});
    if (route.pattern == "/networks") variants.emplace_back("&within=10.1.0.0/16");
    const bool has_order = route.pattern == "/allocations" || route.pattern == "/networks";
    for (const std::string& variant : variants) {
      const std::size_t work = work_of_patterns(short_text_bytes);
      const std::string body = check_steps(world, get(target + variant), work);
      INFO(target, variant);
      const char* const mark = route.pattern == "/observations" ? R"("ip")" : R"("note")";
      if (route.pattern != "/stats/totals")
        CHECK(occurrences_in(body, mark) >= objects_of_each_kind);
      if (!has_order || variant.starts_with("&network_id")) continue;
      boost::json::array reversed =
          boost::json::parse(check_steps(world, get(target + variant + "&sort=-id"), work))
              .as_array();
      std::ranges::reverse(reversed);
      CHECK(reversed.size() == objects_of_each_kind);
      CHECK((reversed == boost::json::parse(body).as_array()));
    }
  }
  CHECK(tested.size() >= 9);
}

TEST_CASE("a filter that matches nothing ends its steps in the text index too") {
  World world = world_with_long_texts();
  for (const std::string list : {"allocations?", "allocations?sort=-id&", "addresses?"})
    CHECK(check_steps(world, get(list + "limit=10&filter=comments~*a*z?"),
                      work_of_patterns(long_comment_bytes) / 4) == "[]");
}

TEST_CASE("a search in the NetBox API ends its steps after a bounded amount of work") {
  World world = world_with_long_texts();
  const std::string word = std::string(60, 'a') + 'z';
  for (const std::string list : {"ip-addresses", "prefixes"}) {
    const std::string body =
        check_steps(world, get(fmt::format("/api/ipam/{}/?limit=1&q={}", list, word)),
                    description_bytes * word.size());
    CHECK(boost::json::parse(body).at("count") == objects_of_each_kind);
  }
}

TEST_CASE("a bulk change ends its steps after a bounded amount of work") {
  World world = world_with_long_texts();
  std::string ids;
  for (int i = 1; i <= objects_of_each_kind; ++i)
    ids += fmt::format(R"({}"alloc-{}")", i > 1 ? "," : "", i);
  for (const std::string& more : {std::string(), fmt::format(R"(,"ids":[{}])", ids)}) {
    const std::string body =
        fmt::format(R"({{"op":"allocation.update","dry_run":true,"where":{{"filter":"{}"}}{}}})",
                    costly_filter("comments"), more);
    const std::string report =
        check_steps(world, post("bulk", body), work_of_patterns(long_comment_bytes));
    CHECK(boost::json::parse(report).at("count") == objects_of_each_kind);
  }
}

TEST_CASE("an export of an earlier revision reads many small networks with one query") {
  World world;
  const auto allocate = [&](int network) {
    succeed(world, post("allocations", fmt::format(R"({{"network_id":"net-{}"}})", network)));
  };
  for (int i = 1; i <= 600; ++i) {
    succeed(world, post("networks", fmt::format(R"({{"cidr":"2001:db8:{}::/64"}})", i)));
    if (i % 7 != 0) allocate(i);
  }
  for (int i = 0; i < 1100; ++i) allocate(300);  // This network is too large to share a query.
  const std::string then = succeed(world, get("export?format=csv"));
  const std::uint64_t at = world.revision().value();
  allocate(1);
  succeed(world, post("allocations/alloc-2/release"));
  std::size_t queries = 0;
  world.on_answer = [&](const ipam::HistoryAnswer& answer) {
    queries += std::holds_alternative<ipam::PieceAt<ipam::Allocation>>(answer) ? 1 : 0;
  };
  CHECK((succeed(world, get(fmt::format("export?format=csv&at={}", at))) == then));
  CHECK(queries > 0);
  CHECK(queries < 20);
}
