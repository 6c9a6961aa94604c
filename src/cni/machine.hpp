// Gives the plugin and `ipam cni gc` access to the node's files and hostname, and connects them to
// the ipam servers.
#pragma once

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <istream>
#include <memory>
#include <string>

#include "client/connection.hpp"
#include "cni/config.hpp"

namespace cni {

// The maximum size of the standard input, of a configuration file and of a cache entry.
inline constexpr std::size_t input_bytes_max = 8 << 20;
// The time limit for garbage collection. It is long because each address needs a request.
inline constexpr std::chrono::seconds gc_timeout{120};

std::string hostname();

// Reads the stream to its end. `name` identifies the input in error messages.
Result<std::string> read_input(std::istream& in, const std::string& name);
Result<std::string> read_file(const std::string& path);
// Visits the files of a directory in any order, without keeping their names in memory.
Done for_each_file(const std::filesystem::path& directory, bool may_be_missing,
                   const std::function<void(const std::filesystem::path&)>& visit);

// Reads the API token from the configured token file. Returns an empty string if no file is
// configured.
Result<std::string> read_token(const Config& config);

// Returns a connection that fails over among all configured servers. Its requests fail once
// `timeout` has passed.
Result<std::unique_ptr<client::Connection>> connect(const Config& config,
                                                    std::chrono::milliseconds timeout);

}  // namespace cni
