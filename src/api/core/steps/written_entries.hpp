// Lets the response to a write read what that write has logged. write.cpp implements it.
#pragma once

#include <optional>
#include <vector>

#include "api/core/steps/steps.hpp"

namespace api {

// Like Steps::ask(), but returns nullopt if state.db fails, because the write has succeeded anyway.
Task<std::optional<std::vector<ipam::AuditEntry>>> read_written_entries(Steps& steps,
                                                                        ipam::AuditQuery query);

}  // namespace api
