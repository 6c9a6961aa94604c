// Tests the table of former DHCP clients: its limit, its aging and its search in steps.
#include "state/tables/client_rows.hpp"

#include "helpers.hpp"

using namespace state_test;

namespace {

struct ClientTable {
  explicit ClientTable(std::uint64_t rows_max) {
    {
      Loop loop;
      auto store = open(directory.path(), loop);
      Node(1, store->take_loaded()).apply(*store, ipam::AdvanceClock{});
    }
    connection.emplace(directory.path() / "state.db", sqlite::OpenMode::existing);
    connection->execute("BEGIN");
    rows.emplace(*connection, rows_max);
  }

  // The client of this number stays from that millisecond until the next.
  void add(int number, ipam::VrfId vrf = ipam::vrf_default) {
    rows->write({vrf, address, static_cast<ipam::MacNumber>(number), "",
                 fmt::format("pc-{}.", number), number, number + 1});
  }
  ipam::FoundClients all() {
    return rows->query(ipam::FormerClientsQuery{.address = address, .limit = 100});
  }

  const ipam::Address address = ipam::parse_address("2001:db8::5").value();
  TemporaryDirectory directory;
  std::optional<sqlite::Connection> connection;
  std::optional<state::ClientRows> rows;
};

}  // namespace

TEST_CASE("the limit of rows removes the oldest clients, and records the time of that cut") {
  ClientTable table(3);
  for (int number = 1; number <= 3; ++number) table.add(number);
  CHECK(table.all().complete_from == 0);
  table.add(4);
  table.add(5);
  CHECK(table.all().complete_from == 3);
  REQUIRE(table.all().stays.size() == 3);
  CHECK(table.all().stays.front().hostname == "pc-5.");

  table.rows->erase(ipam::FormerClientsAged{.left_by = 4});
  CHECK(table.all().stays.size() == 2);
  table.rows->erase(ipam::VrfId(2));
  CHECK(table.all().stays.size() == 2);
  table.rows->erase(ipam::vrf_default);
  CHECK(table.rows->is_empty());
}

TEST_CASE("a search finds each former client once, also at the border of two steps") {
  constexpr int count = state::client_search_rows_max + 2;
  ClientTable table(ipam::former_clients_max);
  for (int number = 1; number <= count; ++number) table.add(number);
  table.add(1, ipam::VrfId(2));
  for (const int number : {1, 2, 3, 4, 5, count}) {
    ipam::ClientSearchQuery query{
        .name = fmt::format("PC-{}.", number), .vrfs = {ipam::vrf_default}, .limit = 10};
    std::size_t found = 0;
    int steps = 0;
    for (; !query.from.is_done; ++steps) {
      const ipam::FoundClients step = table.rows->query(query);
      found += step.stays.size();
      query.from = step.next;
    }
    CHECK_MESSAGE(found == 1, number);
    CHECK(steps == 3);
  }
}

TEST_CASE("a damaged former client fails its query, but leaves without harm") {
  ClientTable table(1);
  table.add(1);
  table.connection->execute("UPDATE former_clients SET hostname = 'other'");
  CHECK_THROWS_AS(table.all(), state::Damage);
  table.add(2);
  CHECK(table.all().stays.size() == 1);
}
