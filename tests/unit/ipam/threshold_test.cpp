// Tests that thresholds count every address that is no longer free.
#include "catalog_plan.hpp"

using namespace ipam;
using namespace catalog_test;

TEST_CASE("reservations, subnets and quarantines count towards a threshold") {
  CatalogPlan plan;
  const NetworkId id = plan.network("10.0.0.0/24");
  plan.apply(UpdateNetwork{.id = id, .quarantine_seconds = 60, .threshold_percent = 50});
  const CreateReservation pool{id, *parse_address("10.0.0.100"), *parse_address("10.0.0.250"), ""};

  SUBCASE("a reservation") {
    const ReservationId reservation = plan.make<Reservation>(pool).id;
    CHECK(plan.audited() == Actions{"reservation_created", "threshold_reached"});
    CHECK(plan.machine.stats(id).threshold_reached);
    plan.apply(DeleteReservation{reservation});
    CHECK(plan.audited() == Actions{"reservation_deleted", "threshold_cleared"});
  }
  SUBCASE("a subnet") {
    plan.network("10.0.0.0/25");
    CHECK(plan.audited() == Actions{"network_created", "threshold_reached"});
  }
  SUBCASE("a quarantine") {
    Allocate block{};
    block.network = id;
    block.count = 200;
    plan.apply(Release{plan.make<Allocation>(block).id});
    CHECK(plan.audited() == Actions{"ip_released"});
    plan.now += 60'000;
    plan.apply(ExpireLeases{});
    CHECK(plan.audited() == Actions{"threshold_cleared"});
  }
  SUBCASE("a split reports the new network that is full") {
    plan.apply(CreateReservation{id, *parse_address("10.0.0.130"), pool.last, ""});
    plan.apply(SplitNetwork{id, 25});
    CHECK(std::ranges::count(plan.audited(), "threshold_reached") == 1);
  }
  SUBCASE("an earlier command version counts only allocations") {
    plan.version = 2;
    plan.apply(pool);
    CHECK(plan.audited() == Actions{"reservation_created"});
  }
}
