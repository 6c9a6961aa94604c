// Tests the scheduling and the DNS messages of `ipam scan --resolve`.
#include <doctest/doctest.h>

#include <algorithm>

#include "scan/lookups.hpp"
#include "scan/ptr_messages.hpp"

using namespace scan;
using namespace std::chrono_literals;
using namespace std::string_literals;

namespace {

struct LookupTrace {
  std::size_t queries = 0;
  std::size_t succeeded = 0;
  std::size_t most_in_flight = 0;
  Time end = {};
};

// Simulates the name lookups for `hosts` hosts. The DNS servers before the index `first_live` never
// respond, and the others respond immediately.
LookupTrace run_lookups(std::size_t hosts, std::size_t servers, std::size_t first_live) {
  Lookups lookups(hosts, servers);
  LookupTrace trace;
  for (;;) {
    while (const auto query = lookups.start(trace.end)) {
      ++trace.queries;
      if (query->server < first_live) continue;
      lookups.succeed(query->host);
      ++trace.succeeded;
    }
    const auto timeout = lookups.next_timeout();
    if (!timeout) return trace;
    trace.end = *timeout;
    const std::vector<std::size_t> overdue = lookups.overdue(trace.end);
    REQUIRE(!overdue.empty());
    trace.most_in_flight = std::max(trace.most_in_flight, overdue.size());
    for (const std::size_t host : overdue) lookups.fail(host);
  }
}

PtrQuestion sample_question() { return {0x1234, "1.2.0.192.in-addr.arpa"}; }

// Returns a DNS response with one PTR record, which maps the queried name to "Pc.test".
std::string sample_response() {
  return "\x12\x34\x81\x80\0\1\0\1\0\0\0\0\0011\0012\0010\003192\7in-addr\4arpa\0\0\14\0\1"
         "\300\14\0\14\0\1\0\0\0\1\0\11\2Pc\4test\0"s;
}

}  // namespace

TEST_CASE("dead name servers delay even the largest scan by less than 30 seconds") {
  for (const std::size_t servers : {1U, 3U}) {
    const LookupTrace trace = run_lookups(65'534, servers, servers);
    CHECK(trace.end.count() < Time(30s).count());
    CHECK(trace.most_in_flight == 16);
  }
  CHECK(run_lookups(3, 1, 1).end.count() == Time(2s).count());
}

TEST_CASE("a dead first name server costs one timeout, and every host is still looked up") {
  const LookupTrace trace = run_lookups(1000, 2, 1);
  CHECK(trace.succeeded == 1000);
  CHECK(trace.queries == 1016);
  CHECK(trace.end.count() == Time(2s).count());
}

TEST_CASE("a DNS message counts only if it is a complete response to the question") {
  const std::string response = sample_response();
  const auto result = parse_ptr_response(response, sample_question());
  REQUIRE((result && *result));
  CHECK(**result == std::vector<std::string>{"pc.test"});
  CHECK(!parse_ptr_response(response, {0x1235, sample_question().name}).has_value());
  CHECK(!parse_ptr_response(response, {0x1234, "2.2.0.192.in-addr.arpa"}).has_value());
  CHECK(!parse_ptr_response(ptr_query(sample_question()), sample_question()).has_value());
  for (std::size_t size = 0; size < response.size(); ++size)
    CHECK(!parse_ptr_response(response.substr(0, size), sample_question()).has_value());
}

TEST_CASE("a server failure and a truncated response are failed lookups") {
  for (const std::string flags : {"\x81\x82", "\x83\x80"}) {
    const auto result =
        parse_ptr_response(ptr_query(sample_question()).replace(2, 2, flags), sample_question());
    REQUIRE(result.has_value());
    CHECK(!result->has_value());
  }
}
