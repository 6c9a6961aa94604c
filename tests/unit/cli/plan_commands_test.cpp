// Tests the requests that `ipam tree` and `ipam map` send, and how they display the responses.
#include <doctest/doctest.h>

#include "world.hpp"

namespace {

std::string planned(const char* id, const char* cidr, const char* vrf = "default") {
  return std::string(R"({"id":")") + id + R"(","cidr":")" + cidr + R"(","vrf":")" + vrf +
         R"(","description":"","parent_id":null,"stats":{"total_ips":"100","allocated_ips":50,)"
         R"("available_ips":50,"reserved_ips":0,"delegated_ips":0}})";
}

// The networks are not in tree order.
const std::string plan = "[" + planned("net-1", "10.0.0.0/16") + "," +
                         planned("net-2", "10.0.2.0/24") + "," + planned("net-3", "10.0.0.0/24") +
                         "]";

// Returns that plan with the free blocks of its first network.
std::string plan_with_free(const std::string& cidrs) {
  return R"([{"free_blocks":[)" + cidrs + "]," + plan.substr(2);
}

const std::string half = "██████████··········  50%\n";
const std::string legend = "\n█ allocated  ▒ in networks within  x reserved  · free\n";

}  // namespace

TEST_CASE("ipam tree nests networks, with free blocks between them") {
  World world;
  world.answer(200, plan_with_free(R"("10.0.1.0/24","10.0.3.0/24")"));
  CHECK(world.run({"tree", "10.0.0.0/8", "--vrf", "default"}) == 0);
  CHECK(world.requests ==
        std::vector<std::string>{
            "GET /api/v1/networks?stats=true&within=10.0.0.0%2F8&vrf=default&free_blocks=1000"});
  CHECK(world.out == "10.0.0.0/16     " + half +      //
                         "├─ 10.0.0.0/24  " + half +  //
                         "├─ 10.0.1.0/24  free\n"     //
                         "├─ 10.0.2.0/24  " +
                         half +  //
                         "└─ 10.0.3.0/24  free\n" + legend);
}

TEST_CASE("ipam tree shows so many levels, and the VRFs where there are several") {
  World world;
  world.answer(200, plan);
  CHECK(world.run({"tree", "--depth", "1"}) == 0);
  CHECK(world.requests.size() == 1);
  CHECK(world.out == "10.0.0.0/16  " + half + legend);

  world.answer(200, "[" + planned("net-1", "10.0.0.0/16") + "," +
                        planned("net-2", "10.0.0.0/24", "blue") + "]");
  CHECK(world.run({"tree"}) == 0);
  CHECK(world.out == "VRF blue\n└─ 10.0.0.0/24  " + half + "VRF default\n└─ 10.0.0.0/16  " + half +
                         legend);

  world.answer(200, "[]");
  CHECK(world.run({"tree"}) == 0);
  CHECK(world.out == "No networks found\n");
  CHECK(world.run({"tree", "--depth", "0"}) == 2);
}

TEST_CASE("ipam tree names the largest free blocks, and how many there are besides") {
  World world;
  std::string free;
  for (int i = 0; i < 20; ++i)
    free += (i > 0 ? ",\"10.0." : "\"10.0.") + std::to_string(100 + i) +
            (i < 4 ? ".0/25\"" : ".0/24\"");
  world.answer(200, plan_with_free(free));
  CHECK(world.run({"tree"}) == 0);
  CHECK(world.out.find("10.0.103.0/25") == std::string::npos);
  CHECK(world.out.find("10.0.104.0/24") != std::string::npos);
  CHECK(world.out.find("└─ …") != std::string::npos);
  CHECK(world.out.find("4 smaller free blocks: ipam network free net-1") != std::string::npos);
}

TEST_CASE("ipam tree for programs: the networks, those of so many levels") {
  World world;
  world.answer(200, plan);
  CHECK(world.run({"tree", "--output", "json"}) == 0);
  CHECK(world.out == plan + "\n");
  world.answer(200, plan);
  CHECK(world.run({"tree", "--output", "json", "--depth", "1"}) == 0);
  CHECK(world.out == "[" + planned("net-1", "10.0.0.0/16") + "]\n");
  world.answer(200, plan);
  CHECK(world.run({"tree", "--output", "csv", "--depth", "1"}) == 0);
  CHECK(world.out == "ID,CIDR,Parent ID,VRF,Description,Total IPs,Allocated,Available,Reserved\r\n"
                     "net-1,10.0.0.0/16,,default,,100,50,50,0\r\n");
}

TEST_CASE("ipam map asks for as many cells as fit, and draws them") {
  World world;
  const auto answer_network = [&world](const char* cidr) {
    world.answer(200, "[" + planned("net-1", cidr) + "]");
    world.answer(200, planned("net-1", cidr));
  };
  answer_network("10.0.0.0/30");
  world.answer(200, R"({"first":"10.0.0.0","last":"10.0.0.3","states":"-a.-"})");
  CHECK(world.run({"map", "10.0.0.0/30"}, 40) == 0);
  CHECK(world.requests.back() == "GET /api/v1/networks/net-1/map?cells=256");
  CHECK(world.out == "10.0.0.0/30: each character is an address\n10.0.0.0 -a.-\n"
                     "a allocated (1)  - not usable (2)\n. free (1)\n");

  const std::string parts = R"({"allocated":[0,500],"delegated":[0,500],"reserved":[1,0]})";
  answer_network("10.0.0.0/8");
  world.answer(200, parts);
  CHECK(world.run({"map", "10.0.0.0/8"}, 0) == 0);
  CHECK(world.requests.back() == "GET /api/v1/networks/net-1/map?cells=1024");
  CHECK(world.out.find("each character is a /9\n10.0.0.0   ░█\n") != std::string::npos);

  answer_network("10.0.0.0/8");
  world.answer(200, parts);
  CHECK(world.run({"map", "10.0.0.0/8", "--output", "csv"}) == 0);
  CHECK(world.requests.back() == "GET /api/v1/networks/net-1/map");
  CHECK(world.out == "First,Allocated,Delegated,Reserved\r\n10.0.0.0,0,0,0.001\r\n"
                     "10.128.0.0,0.5,0.5,0\r\n");

  answer_network("10.0.0.0/8");
  world.answer(200, R"({"something":"else"})");
  CHECK(world.run({"map", "10.0.0.0/8"}) == 1);
}
