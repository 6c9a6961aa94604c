// Compares exported rows with the objects that have their addresses now. If this database never had
// a row's version, the row may come from lost writes, and nothing has kept others from getting its
// addresses. The comparison only words warnings, and decides no row. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "ipam/model/command.hpp"

namespace ipam {

class AddressPlan;
struct Decision;
enum class RowAge : std::uint8_t;

// These bound the work and the report of one command. A warning says where the comparison stopped.
inline constexpr std::size_t compared_holders_max = 200'000;
inline constexpr std::size_t holder_warning_bytes_max = 8 << 20;

using ObjectAtRow = std::optional<PlanObject> (*)(const AddressPlan&, const CommandBody&);

// Returns the warnings of each row. REQUIRES: no row has been applied yet.
std::vector<std::vector<std::string>> compare_holders(const Decision& decision,
                                                      const Import& command,
                                                      const std::vector<RowAge>& ages,
                                                      ObjectAtRow object_at);

}  // namespace ipam
