// Reports the tokens and grants that `ipam restore` brings back, because some of them may have been
// revoked after the backup. This code does no I/O.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "cli/run.hpp"
#include "server/replica/restoration.hpp"

namespace server {

// Adds the fields `ended_sessions`, `revoked_personal_tokens`, `tokens` and `grants`.
void add_restored_access(boost::json::object& report, const Restoration& done);

// Returns the same facts as text, which is empty if the backup has no tokens or grants.
std::string describe_restored_access(const Restoration& done, const cli::Io& io);

}  // namespace server
