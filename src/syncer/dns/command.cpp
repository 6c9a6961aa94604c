#include "syncer/dns/command.hpp"

namespace syncer::dns {

std::vector<cli::Command> commands() { return {}; }

}  // namespace syncer::dns
