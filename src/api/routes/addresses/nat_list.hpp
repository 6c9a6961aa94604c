// The rows of GET /nat, which GET /addresses/{ip} also shows at both ends. This code does no I/O.
#pragma once

#include <cstddef>
#include <string>

#include "api/core/caller.hpp"
#include "ipam/state_machine.hpp"

namespace api {

inline constexpr std::size_t nat_rows_of_address_max = 200;

// Returns the JSON array of the entries that lead to or from the address, or an empty string.
std::string nat_rows_at(const ipam::StateMachine& state, const Caller& caller, ipam::VrfId vrf,
                        const ipam::Address& address);

}  // namespace api
