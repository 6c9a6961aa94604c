// GET /stats/fullest lists the networks with the largest used share, and when they will run out.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

Body list_fullest(const Call& call);

}  // namespace api
