// Defines the API requests that create the address plan of an imaginary company. `ipam demo` sends
// these requests. GET /sample-plan combines their transactions into a single transaction. This code
// does no I/O.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

namespace api {

inline constexpr int demo_history_days = 365;

// One POST request of the demo. It assumes that the database contains only what the earlier
// requests created.
struct DemoRequest {
  std::string path;  // the path after /api/v1
  boost::json::object body;
  int days_ago = 0;
};

// The network that the demo opens first. It has hosts, a busy DHCP pool and findings of a scan.
inline constexpr const char* demo_first_network = "10.10.20.0/24";

// Returns the oldest request first.
std::vector<DemoRequest> demo_requests();

}  // namespace api
