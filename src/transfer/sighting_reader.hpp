// Reads a scan, a neighbor table or a lease file into the hosts that it shows to be on the network.
// Encodings and line endings are handled as for any other imported file. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/sightings/sighting.hpp"
#include "transfer/text/encoding.hpp"

namespace transfer::sightings {

inline constexpr std::size_t input_bytes_max = 256 << 20;  // The file is held in memory.

struct SeenFile {
  std::string_view format = {};      // It is empty if the file is empty or was not recognized.
  std::vector<SeenHost> hosts = {};  // It is empty if there are errors.
  std::vector<ReadError> errors = {}, warnings = {};
  std::vector<Ignored> ignored = {};
};

// Returns "auto" and the name of each format.
std::vector<std::string> seen_formats();

// `format` is one of seen_formats(), and `now` decides which leases have expired. `encoding` is
// nullptr unless the user named one. An empty file is valid, because an empty table prints nothing.
SeenFile read_seen_file(std::string_view bytes, std::string_view format, ipam::TimeMs now,
                        const Encoding* encoding = nullptr);

}  // namespace transfer::sightings
