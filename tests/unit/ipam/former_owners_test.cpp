#include "ipam/index/former_owners.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <string>

#include "base/random.hpp"
#include "tests/unit/seed.hpp"

namespace former_owners_test {

// Every record of the test has a revision of its own.
const ipam::LastHeld* naive_surplus(const ipam::FormerOwners& owners) {
  if (owners.all().size() <= ipam::former_owners_kept) return nullptr;
  std::map<ipam::Address, ipam::Revision> latest;
  for (const auto& [key, held] : owners.all())
    latest[held.address] = std::max(latest[held.address], held.revision);
  const ipam::LastHeld* oldest = nullptr;
  for (const auto& [key, held] : owners.all())
    if (held.revision < latest[held.address] && (!oldest || held.revision < oldest->revision))
      oldest = &held;
  return oldest;
}

TEST_CASE("former owners are surplus from the oldest on, but never the latest of an address") {
  INFO("IPAM_TEST_SEED=", unit::first_seed(), " build/tests/unit/ipam/test_ipam -tc='former*'");
  base::Random random(unit::first_seed());
  const ipam::NetworkId network(1);
  ipam::FormerOwners owners;
  int surplus_count = 0;
  for (std::uint64_t step = 1; step <= 60'000; ++step) {
    const ipam::OwnerKey key(network, std::to_string(random.below(15'000)));
    const ipam::Revision revision(random.below(1000) * 100'000 + step);
    if (owners.all().contains(key) && random.chance(30))
      owners.remove(key);
    else
      owners.put({network, key.second, {ipam::Family::ipv4, random.below(9000)}, {}, revision});
    if (step % 300 != 0) continue;
    const ipam::LastHeld* const surplus = owners.surplus(network);
    REQUIRE(surplus == naive_surplus(owners));
    if (surplus == nullptr) continue;
    owners.remove({network, surplus->owner});
    ++surplus_count;
  }
  CHECK(surplus_count > 50);
}

}  // namespace former_owners_test
