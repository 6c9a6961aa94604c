// Tells clients which addresses are vacated, until when, and how to end that. This code does no
// I/O.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "ipam/model/addresses/vacated_range.hpp"

namespace ipam {

class AddressPlan;
struct Decision;

// Sorts the ranges, and joins those that overlap or touch.
void join_vacated(std::vector<VacatedRange>& ranges);

// Returns words such as "10.0.0.1 was a gateway".
std::string vacated_origin(const VacatedRange& range);

// Returns the command, in backticks, that ends the ranges. If there are many, it names only the
// first ones, and says so. REQUIRES: they are sorted, and are of one address family in that VRF.
std::string forgetting_command(const Vrf& vrf, std::span<const VacatedRange> ranges);
// Does the same, but first joins many ranges across the gaps in which nothing else is vacated.
std::string forgetting_command(const AddressPlan& plan, std::span<const VacatedRange> ranges);

// Names what the command has vacated. It runs after the command, because a later operation may put
// the addresses into a pool again.
void warn_of_vacated(Decision& decision);

// Says until when a new pool lacks these parts of it, and how to end that.
void warn_of_gaps_in_pool(Decision& decision, std::span<const VacatedRange> parts);

// Names the ranges that the limit has ended early, as far as the caller can read their VRFs.
void warn_of_dropped_ranges(Decision& decision);

}  // namespace ipam
