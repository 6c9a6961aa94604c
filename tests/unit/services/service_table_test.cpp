#include "api/services/service_table.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "base/unicode.hpp"

using namespace api;

namespace {

constexpr ipam::TimeMs table_start = 1'700'000'000'000;

Service sample_service(std::string name, std::uint64_t token = 1) {
  return {.token = ipam::TokenId(token),
          .reporter = "sync",
          .name = std::move(name),
          .kind = "dns",
          .vrf = ipam::vrf_default,
          .status = {ServiceState::ok, {{"records", 3}}, {"fine"}},
          .reported_at = table_start,
          .last_success_at = table_start};
}

const Service& only_service(const ServiceTable& table) {
  REQUIRE(table.entries().size() == 1);
  return table.entries().begin()->second;
}

void pass_news(ServiceTable& from, ipam::TimeMs sent_at, ServiceTable& to, ipam::TimeMs now) {
  const auto news = from.take_news(sent_at);
  REQUIRE(news.has_value());
  const auto decoded = decode_services(encode_services(news.value_or(ServiceBatch())));
  REQUIRE((decoded == news));
  to.receive(decoded.value_or(ServiceBatch()), now);
}

}  // namespace

TEST_CASE("a service is silent after three intervals, and is removed 30 days later") {
  ServiceTable table;
  table.report(sample_service("a"));
  const ipam::TimeMs silent_at = table_start + 180'000;
  CHECK(is_working(only_service(table), silent_at - 1));
  CHECK(is_silent(only_service(table), silent_at));
  CHECK_FALSE(is_working(only_service(table), silent_at));
  table.advance_to(silent_at + 30LL * 86'400'000 - 1);
  CHECK(table.entries().size() == 1);
  table.advance_to(silent_at + 30LL * 86'400'000);
  CHECK(table.entries().empty());
}

TEST_CASE("a clock that is set back does not delay the detection of silence") {
  ServiceTable table;
  table.report(sample_service("a"));
  const ipam::TimeMs earlier = table_start - 86'400'000;
  table.advance_to(earlier);
  CHECK(is_silent(only_service(table), earlier + 180'000));
  CHECK(only_service(table).last_success_at == earlier);
}

TEST_CASE("another node converts a report to its own clock, and does not pass it on") {
  ServiceTable first;
  ServiceTable second;
  Service service = sample_service("a");
  service.last_success_at = table_start - 7000;
  first.report(service);
  const ipam::TimeMs ahead = table_start + 3'600'000;
  pass_news(first, table_start + 200, second, ahead);
  CHECK(only_service(second).reported_at == ahead - 200);
  CHECK(only_service(second).last_success_at == ahead - 7200);
  CHECK_FALSE(first.take_news(table_start).has_value());
  CHECK_FALSE(second.take_news(ahead).has_value());

  CHECK(first.forget(service_id(service)));
  pass_news(first, table_start, second, ahead);
  CHECK(second.entries().empty());
}

TEST_CASE("a node that missed a success learns of it from the next report") {
  ServiceTable first;
  ServiceTable second;
  Service service = sample_service("a");
  first.report(service);
  CHECK(first.take_news(table_start).has_value());
  service.status.state = ServiceState::failing;
  service.last_success_at.reset();
  first.report(service);
  pass_news(first, table_start, second, table_start);
  CHECK(only_service(second).last_success_at == table_start);
}

TEST_CASE("many reports of one service are one piece of news, and a message is bounded") {
  ServiceTable table;
  for (int round = 0; round < 3; ++round)
    for (std::size_t i = 0; i <= service_news_max; ++i)
      table.report(sample_service(fmt::format("s{}", i)));
  CHECK(table.take_news(table_start).value_or(ServiceBatch()).services.size() == service_news_max);
  CHECK(table.take_news(table_start).value_or(ServiceBatch()).services.size() == 1);
  CHECK_FALSE(table.take_news(table_start).has_value());
}

TEST_CASE("a full table refuses new services but accepts reports of known ones") {
  ServiceTable table;
  ServiceBatch full;
  for (std::size_t i = 0; i < services_max; ++i)
    full.services.push_back(sample_service(fmt::format("s{}", i), 1 + i / services_per_token_max));
  table.load(full);
  CHECK(table.entries().size() == services_max);
  CHECK(table.report(sample_service("new", 1)) == ServiceTable::Stored::token_is_full);
  CHECK(table.report(sample_service("new", 99)) == ServiceTable::Stored::table_is_full);
  CHECK(table.report(sample_service("s0", 1)) == ServiceTable::Stored::yes);
}

TEST_CASE("a full table of the largest reports fits into the file") {
  constexpr std::size_t header_bytes = 16;
  Service service = sample_service(std::string(service_name_bytes_max, 'n'), ~0ULL);
  service.kind.assign(service_word_bytes_max, 'k');
  service.reporter = service.target = std::string(service_text_bytes_max, 't');
  service.status.messages.assign(service_messages_max, service.target);
  service.status.counts.clear();
  for (std::size_t i = 0; i < service_counts_max; ++i)
    service.status.counts[fmt::format("{:032}", i)] = ~0ULL;
  REQUIRE(is_within_limits(service));
  CHECK((encode_services({0, {service}}).size() + header_bytes) * services_max <
        service_batch_bytes_max);
}

TEST_CASE("the table tells what is unsaved, and a saved table is loaded unchanged") {
  ServiceTable table;
  CHECK(table.unsaved() == ServiceTable::Unsaved::nothing);
  table.report(sample_service("a"));
  CHECK(table.unsaved() == ServiceTable::Unsaved::added_or_removed);
  const base::Bytes file = encode_services(table.take_for_saving(table_start));
  CHECK(table.unsaved() == ServiceTable::Unsaved::nothing);
  table.report(sample_service("a"));
  CHECK(table.unsaved() == ServiceTable::Unsaved::reports);

  ServiceTable restarted;
  restarted.load(decode_services(file).value_or(ServiceBatch()));
  CHECK((restarted.entries() == table.entries()));
  for (std::size_t i = 0; i < file.size(); ++i) {
    base::Bytes damaged = file;
    damaged[i] = static_cast<char>(damaged[i] ^ 1);
    CHECK_FALSE(decode_services(damaged).has_value());
    CHECK_FALSE(decode_services(file.substr(0, i)).has_value());
  }
}

TEST_CASE("a batch with an entry beyond the limits is refused") {
  std::vector<Service> invalid(6, sample_service("a"));
  invalid[0].name = "a/b";
  invalid[1].status.messages = {"escape \x1b[2J"};
  invalid[2].status.messages.resize(service_messages_max + 1);
  invalid[3].interval_seconds = 0;
  invalid[4].reported_at = -1;
  invalid[5].status.counts["\""] = 1;
  for (const Service& service : invalid)
    CHECK_FALSE(decode_services(encode_services({table_start, {service}})).has_value());
}

TEST_CASE("a long text is truncated between two characters") {
  const std::string longest(service_text_bytes_max, 'a');
  CHECK(as_service_text(longest) == longest);
  CHECK(as_service_text(longest + "a") == longest.substr(3) + "...");
  std::string umlauts;
  for (int i = 0; i < 200; ++i) umlauts += "ü";
  CHECK(as_service_text(umlauts) == umlauts.substr(0, 296) + "...");
  CHECK(as_service_text("a\nb\x1b") == "a b ");
  CHECK(base::is_utf8(as_service_text("\xff")));
}
