// Describes the address plan of an imaginary company as the API requests that create it. `ipam
// demo` sends them, and GET /sample-plan joins the transactions among them into one. This code does
// no I/O.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

namespace api {

// One POST request of the demo. It assumes that the database contains only what the earlier
// requests created.
struct DemoRequest {
  std::string path;  // the path after /api/v1
  boost::json::object body;
};

// The network that the demo opens first. It has hosts, a DHCP pool and findings of a scan.
inline constexpr const char* demo_first_network = "10.10.20.0/24";

std::vector<DemoRequest> demo_requests();

}  // namespace api
