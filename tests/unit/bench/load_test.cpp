// The load generator against the bare server, in one process.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <asio/ip/tcp.hpp>
#include <random>
#include <set>
#include <sstream>
#include <vector>

#include "bench/bare_server.hpp"
#include "bench/histogram.hpp"
#include "bench/http_load.hpp"
#include "bench/pgbench_log.hpp"
#include "bench/random_keys.hpp"
#include "bench/workloads.hpp"
#include "tests/unit/seed.hpp"

using namespace bench;
using namespace std::chrono_literals;

namespace {

LoadOptions load_of(std::vector<std::uint16_t> ports, std::size_t clients,
                    std::chrono::milliseconds duration) {
  LoadOptions load;
  load.ports = std::move(ports);
  load.clients = clients;
  load.warm_up = 0ms;
  load.duration = duration;
  return load;
}

http::Response answer(int status, std::string_view body) {
  http::Response out;
  out.status = status;
  out.body = body;
  return out;
}

}  // namespace

TEST_CASE("a histogram's parts are at most 1.6 % above what a sorted list says") {
  const auto seed = unit::first_seed();
  INFO("replay with IPAM_TEST_SEED=", seed);
  std::mt19937_64 random(seed);
  Histogram histogram, first, second;
  std::vector<std::int64_t> values;
  for (int i = 0; i < 10'000; ++i) {
    // Of all orders of magnitude up to a minute.
    const auto value = static_cast<std::int64_t>(random() >> (28 + random() % 36));
    values.push_back(value);
    histogram.record(std::chrono::nanoseconds(value));
    (i % 2 == 0 ? first : second).record(std::chrono::nanoseconds(value));
  }
  std::sort(values.begin(), values.end());
  first.add(second);
  for (const double part : {0.0, 0.01, 0.5, 0.9, 0.99, 0.999, 1.0}) {
    const std::size_t at = std::min(static_cast<std::size_t>(part * 10'000), std::size_t{9'999});
    const auto found = histogram.at(part).count();
    CHECK(found >= values[at]);
    CHECK(static_cast<double>(found) <= static_cast<double>(values[at]) * 1.016 + 1);
    CHECK(first.at(part) == histogram.at(part));
  }
  CHECK(first.count() == 10'000);
  CHECK(first.max().count() == values.back());
}

TEST_CASE("a run of a number of requests ends with the last of them") {
  BareServer server("{}");
  SameRequest request(request_bytes("GET", "/"), 200);
  LoadOptions load = load_of({server.port()}, 4, 60s);
  load.requests_max = 100;
  const LoadResult result = run_load(load, request);
  CHECK(result.done == 100);
  CHECK(result.failed == 0);
  CHECK(result.seconds < 30);
}

TEST_CASE("an open loop sends what is due, and each slice has its part") {
  BareServer server("{}");
  SameRequest request(request_bytes("GET", "/"), 200);
  LoadOptions load = load_of({server.port()}, 8, 400ms);
  load.rate = 1000;
  load.slice = 100ms;
  const LoadResult result = run_load(load, request);
  CHECK(result.done <= 400);
  CHECK(result.done > 100);
  REQUIRE(result.slices.size() <= 4);
  std::uint64_t sum = 0;
  for (const Histogram& slice : result.slices) sum += slice.count();
  CHECK(sum == result.done);
}

TEST_CASE("a client that gets no answer asks the next server") {
  asio::io_context io;
  // It takes connections into its queue, and never reads.
  asio::ip::tcp::acceptor silent(io, {asio::ip::address_v4::loopback(), 0});
  BareServer server("{}");
  SameRequest request(request_bytes("GET", "/"), 200);
  LoadOptions load = load_of({silent.local_endpoint().port(), server.port()}, 1, 60s);
  load.deadline = 20ms;
  load.requests_max = 10;
  const LoadResult result = run_load(load, request);
  CHECK(result.done == 10);
  CHECK(result.failed == 1);
  CHECK(result.longest_gap >= 20ms);
}

TEST_CASE("an address that is handed out twice ends the run") {
  Allocate allocate("net-1");
  CHECK(allocate.accept(0, answer(201, R"({"id":"alloc-1","ip":"10.0.0.1"})")));
  CHECK(allocate.accept(1, answer(201, R"({"id":"alloc-2","ip":"10.0.0.2"})")));
  CHECK_FALSE(allocate.accept(0, answer(503, "")));
  CHECK_THROWS(allocate.accept(0, answer(201, R"({"id":"alloc-3","ip":"10.0.0.1"})")));
  CHECK_THROWS(allocate.accept(0, answer(201, R"({"id":"alloc-3","ip":"11.0.0.1"})")));
  CHECK(allocate.addresses() == 2);
}

TEST_CASE("what was released may be handed out again, and only then") {
  AllocateAndRelease work("net-1", 2);
  CHECK(work.request(0).find("POST /api/v1/allocations HTTP") == 0);
  CHECK(work.accept(0, answer(201, R"({"id":"alloc-7","ip":"10.0.0.1"})")));
  work.request(1);
  CHECK_THROWS(work.accept(1, answer(201, R"({"id":"alloc-8","ip":"10.0.0.1"})")));
  CHECK(work.request(0).find("POST /api/v1/allocations/alloc-7/release") == 0);
  // Before the answer is there: the server may have been faster.
  CHECK(work.accept(1, answer(201, R"({"id":"alloc-8","ip":"10.0.0.1"})")));
  CHECK_FALSE(work.accept(0, answer(503, "")));
  // The answer was lost, and it is asked again: it holds nothing any more.
  CHECK(work.request(0).find("POST /api/v1/allocations/alloc-7/release") == 0);
  work.request(0);
  CHECK_THROWS(work.accept(1, answer(201, R"({"id":"alloc-9","ip":"10.0.0.1"})")));
  CHECK(work.accept(0, answer(409, "")));
  CHECK(work.request(0).find("POST /api/v1/allocations HTTP") == 0);
}

TEST_CASE("every request gets a new idempotency key, also in another run") {
  SameRequest plain(request_bytes("POST", "/x", "{}"), 201);
  constexpr std::string_view start = "POST /x HTTP/1.1\r\nIdempotency-Key: ";
  std::set<std::string> keys;
  for (int run = 0; run < 2; ++run) {
    WithRandomKeys keyed(plain, 2);
    const std::string_view pending = keyed.request(1);
    const std::string copy(pending);
    for (int i = 0; i < 1000; ++i) {
      const std::string request(keyed.request(0));
      const std::string key = request.substr(start.size(), 36);
      CHECK(key.find_first_not_of("0123456789abcdef-") == std::string::npos);
      CHECK(request == fmt::format("{}{}{}", start, key, plain.request(0).substr(16)));
      keys.insert(key);
    }
    CHECK(pending == copy);
    CHECK(keyed.keys_count() == 1001);
    CHECK(keyed.accept(0, answer(201, "")));
    CHECK_FALSE(keyed.accept(0, answer(503, "")));
  }
  CHECK(keys.size() == 2000);
}

TEST_CASE("every host has an owner and its own hostname, MAC address and description") {
  AllocateHosts hosts("net-1", 500, 2);
  const std::string_view pending = hosts.request(0);
  std::string sent(hosts.request(1));
  sent += pending;
  const auto distinct = [&](const char* field) {
    const std::string key = fmt::format(R"("{}":")", field);
    std::set<std::string> values;
    for (auto at = sent.find(key); at != std::string::npos; at = sent.find(key, at)) {
      at += key.size();
      values.insert(sent.substr(at, sent.find('"', at) - at));
    }
    return values.size();
  };
  for (const char* field : {"hostname", "mac", "description"}) CHECK(distinct(field) == 1000);
  CHECK(distinct("owner") == 200);
  CHECK(hosts.accept(0, answer(200, "")));
  CHECK_FALSE(hosts.accept(0, answer(429, "")));
  CHECK_FALSE(hosts.accept(0, answer(503, "")));
  CHECK_THROWS(hosts.accept(0, answer(400, "")));
}

TEST_CASE("a pgbench log is counted from the end of the warm-up to the end of the round") {
  const auto read = [](const std::string& text, std::chrono::milliseconds duration) {
    std::istringstream log(text);
    return read_pgbench_log(log, 500ms, duration);
  };
  const std::string log =
      "0 1 90000 0 100 0\n"
      "1 1 2000 0 100 600000\n"
      "0 2 3000 0 101 400000 17\n"  // With --rate, a line ends with the schedule lag.
      "1 2 80000 0 102 500000\n";
  const LoadResult second = read(log, 1s);
  CHECK(second.done == 2);
  CHECK(second.seconds == 1);
  CHECK(second.latency.max() == 3ms);
  CHECK(read(log, 10s).seconds == 2);  // The log ends before the round does.
  CHECK_THROWS(read("", 1s));
  CHECK_THROWS(read("0 1 90000 0 100 0\n", 1s));
  CHECK_THROWS(read(log + "0 3 failed 0 103 0\n", 1s));
}
