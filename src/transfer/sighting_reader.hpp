// Extracts the observed hosts from a network scan, a neighbor table or a lease file. Encodings and
// line endings are handled as for any other imported file. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/sightings/sighting.hpp"
#include "transfer/text/encoding.hpp"

namespace transfer::sightings {

// The maximum size of the input file, which is held in memory.
inline constexpr std::size_t input_bytes_max = 256 << 20;

struct SeenFile {
  // The name of the format, or empty if the file is empty or was not recognized.
  std::string_view format = {};
  std::vector<SeenHost> hosts = {};  // Empty if there are errors.
  std::vector<ReadError> errors = {}, warnings = {};
  std::vector<Ignored> ignored = {};
  bool is_damaged = false;  // A lease could not be read.
  // The file has only the hosts that one machine has talked to, unless that machine is the router.
  bool may_lack_hosts = false;
};

// Returns "auto" and the name of each format.
std::vector<std::string> seen_formats();

// Reads the hosts from a file. `format` is one of seen_formats(), and `now` decides which leases
// have expired. `encoding` is nullptr unless the user named one. An empty file is valid, because
// tools print nothing for an empty neighbor table.
SeenFile read_seen_file(std::string_view bytes, std::string_view format, ipam::TimeMs now,
                        const Encoding* encoding = nullptr);

}  // namespace transfer::sightings
