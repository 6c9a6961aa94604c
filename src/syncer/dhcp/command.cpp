#include "syncer/dhcp/command.hpp"

namespace syncer::dhcp {

std::vector<cli::Command> commands() { return {}; }

}  // namespace syncer::dhcp
