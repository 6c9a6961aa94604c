// The database of a data directory in this very process: what the CLI works on where no server
// runs. A standalone node without a port, asked by the same API.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <string>

#include "cli/run.hpp"
#include "client/connection.hpp"
#include "raft/node/replicated_clock.hpp"

namespace server {

// Waits a while for another `ipam` that holds the directory (lock_timeout). Where a server comes up
// in it meanwhile, the result is a connection to that server. A directory without a database gets
// one by the first write; `note` reports that to the user. For a reader, a directory of
// an earlier release keeps its format and its command version, so that release can still open it.
// Nothing expires either if a server used it last, if its disk is full, or if the command saves or
// verifies it.
std::expected<std::unique_ptr<client::Connection>, std::string> open_embedded(
    const std::string& data_dir, cli::DataUse use, std::function<void(const std::string&)> note);

using SimulatedClocks = std::function<raft::ClockReading(raft::ClockReading real)>;

// Opens the database at once, and creates it if it is missing. `clocks` lets the demo date its
// writes in the past.
std::expected<std::unique_ptr<client::Connection>, std::string> open_directory(
    const std::string& data_dir, cli::DataUse use, const SimulatedClocks& clocks = {});

}  // namespace server
