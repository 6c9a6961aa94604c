// Tests the table of observations and the migration that adds it.
#include "helpers.hpp"
#include "state/database/database.hpp"

using namespace state_test;

TEST_CASE("a file in format 8 or 9 is migrated for its first observation, and stores it") {
  for (const std::size_t known : {0U, 1U}) {
    CAPTURE(known);
    const TemporaryDirectory directory;
    const fs::path file = directory.path() / "state.db";
    ipam::StateMachine machine;
    state::Position position;
    position.command_version = 3;
    constexpr ipam::Day today = 19'000;
    // Applies one command and reopens the file. The state that is loaded afterwards must equal
    // `machine`.
    const auto write = [&](state::Migrations migrations, const ipam::CommandBody& body) {
      const auto applied = machine.apply(ipam::Revision(++position.index),
                                         ipam::TimeMs{86'400'000} * today, {"tester", body});
      REQUIRE_FALSE(std::holds_alternative<ipam::Error>(applied.outcome));
      auto database = *state::Database::open(files, file, sqlite::Check::now, migrations);
      database->append(machine.counters(), position, applied.changes);
      database->commit();
      const auto loaded = database->load();
      const ipam::StateMachine& stored = loaded->state_machine;
      CHECK(stored.digest() == machine.digest());
      machine.visit_observations(ipam::VrfId(2), {}, [&](const ipam::Observation& seen) {
        CHECK((stored.observation(seen.address, seen.vrf) == seen));
        return true;
      });
      CHECK(std::get<ipam::Verification>(database->query(ipam::VerifyQuery{})).intact);
      return database->format();
    };
    const auto prefix = [](const char* text) { return *ipam::parse_prefix(text); };
    const state::Migrations all = state::known_migrations();
    write(all.first(known), ipam::CreateVrf{"red", ""});
    write(all.first(known), ipam::CreateNetwork{prefix("10.0.0.0/16"), "", {}, 0, "red"});
    CHECK(write(all.first(known), ipam::CreateNetwork{prefix("a00::/16"), "", {}, 0, "red"}) <
          state::format_with_observations);

    // The IPv6 address begins with the same bytes as the IPv4 range whose observations are deleted
    // below.
    ipam::Observe observe{"red"};
    for (const char* text : {"10.0.0.9", "10.0.0.200", "10.0.1.0", "a00:9::"}) {
      const ipam::Address address = ipam::parse_address(text).value();
      observe.sightings.push_back({address, today - 1, 0x0200'0000'00aa});
      observe.sightings.push_back({address, today, 0x0200'0000'00bb, "printer"});
    }
    CHECK(write(all, observe) >= state::format_with_observations);
    write(all, ipam::ForgetObservations{"red", prefix("10.0.0.0/24")});
    CHECK(machine.observation_count() == 2);

    const TemporaryDirectory damaged;
    copy_files(directory.path(), damaged.path());
    sql(damaged.path(), "UPDATE observations SET last_seen = last_seen + 1");
    CHECK(contains(refusal(damaged.path()), "of table observations: its checksum is wrong"));

    // Partial sightings are stored, replaced, completed, and deleted together with their VRF.
    position.command_version = 6;
    for (ipam::Sighting& sighting : observe.sightings) sighting.is_partial = true;
    write(all, observe);
    observe.sightings[1].mac = 0x0200'0000'00cc;
    observe.sightings[3].is_partial = false;
    write(all, observe);
    for (const char* edit : {"UPDATE partial_observations SET partial_days = 1",
                             "DELETE FROM partial_observations"}) {
      const TemporaryDirectory edited;
      copy_files(directory.path(), edited.path());
      sql(edited.path(), edit);
      CHECK(contains(refusal(edited.path()), "table partial_observations"));
    }

    // A host leaves twice, so its second departure replaces the first. A cache then shows it.
    position.command_version = 7;
    ipam::Allocate allocate;
    allocate.network = ipam::NetworkId(1);
    for (const std::uint64_t id : {1U, 2U}) {
      write(all, allocate);
      write(all, ipam::Release{ipam::AllocationId(id)});
    }
    const ipam::Address left = ipam::parse_address("10.0.0.1").value();
    observe.sightings = {{left, today, 0x0200'0000'00dd, "", false, ipam::Evidence::cache}};
    observe.pools = {{ipam::NetworkId(1), {today - 1, true, 5}},
                     {ipam::NetworkId(1), {today, false, 7}}};
    write(all, observe);
    CHECK(machine.observation(left, ipam::VrfId(2)).value().released_on == today);

    // Two former gateways are joined into one range, of which a part is forgotten.
    position.command_version = 13;
    for (const char* text : {"10.0.0.20", "10.0.0.21", "10.0.0.22"})
      write(all,
            ipam::UpdateNetwork{.id = ipam::NetworkId(1), .gateway = ipam::parse_address(text)});
    const ipam::Address router = ipam::parse_address("10.0.0.20").value();
    write(all, ipam::ForgetVacated{"red", {router, router}});
    CHECK(machine.vacated_count() == 1);

    // An edit keeps the network's range, and an empty pool takes the peak down.
    position.command_version = 14;
    write(all, ipam::UpdateNetwork{.id = ipam::NetworkId(1), .description = "edited"});
    CHECK(machine.network(ipam::NetworkId(1))->same_range_since != 0);
    const ipam::Address pooled = ipam::parse_address("10.0.0.30").value();
    write(all, ipam::CreateReservation{ipam::NetworkId(1), pooled, pooled, "pool", {"dhcp"}});
    CHECK(machine.pool_use(ipam::NetworkId(1)).latest.whole_count == 7);
    observe.sightings = {{.address = pooled, .day = today, .mac = 1, .hostname = "first",
                          .evidence = ipam::Evidence::lease, .duid = "00:04:01"}};
    observe.pools = {};
    write(all, observe);
    for (const std::string table : {"observation_evidence", "departures", "pool_uses",
                                    "vacated_ranges", "whole_peaks", "observation_clients"})
      for (const std::string& edit : {"DELETE FROM " + table, "UPDATE " + table + " SET crc = 1"}) {
        const TemporaryDirectory edited;
        copy_files(directory.path(), edited.path());
        sql(edited.path(), edit.c_str());
        CHECK(contains(refusal(edited.path()), "table " + table));
      }

    write(all, ipam::DeleteNetwork{ipam::NetworkId(1)});
    write(all, ipam::DeleteNetwork{ipam::NetworkId(2)});
    write(all, ipam::DeleteVrf{"red"});
    CHECK(machine.observation_count() == 0);
  }
}
