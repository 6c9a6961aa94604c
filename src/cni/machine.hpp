// What the plugin and `ipam cni gc` need from the node: files, its name, and a connection.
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

// The limit applies to the standard input, configuration files and cache entries.
inline constexpr std::size_t input_bytes_max = 8 << 20;
// Garbage collection sends a request for each address, so it may take this long.
inline constexpr std::chrono::seconds gc_timeout{120};

std::string hostname();

// `name` is how an error calls the input.
Result<std::string> read_input(std::istream& in, const std::string& name);
Result<std::string> read_file(const std::string& path);
// Visits the files of a directory in any order, without keeping their names in memory.
Done for_each_file(const std::filesystem::path& directory, bool may_be_missing,
                   const std::function<void(const std::filesystem::path&)>& visit);

// Returns an empty string if the configuration names no token file.
Result<std::string> read_token(const Config& config);

// The connection tries all servers. Its requests fail once `timeout` has passed.
Result<std::unique_ptr<client::Connection>> connect(const Config& config,
                                                    std::chrono::milliseconds timeout);

}  // namespace cni
