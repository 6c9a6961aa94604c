// The handlers of the routes for observations, which are the hosts that were seen on the network.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

Body record_observations(const Call& call);     // report_route.cpp
Body forget_observations(const Call& call);     // report_route.cpp
Body list_observations(const Call& call);       // observation_reads.cpp
Body summarize_observations(const Call& call);  // observation_reads.cpp

}  // namespace api
