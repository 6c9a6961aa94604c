// Describes a server that runs on this machine: its address and the data that it serves.
#pragma once

#include <cstdint>
#include <string>

namespace cli {

struct RunningServer {
  std::string url;
  std::string fingerprint = {};  // the fingerprint of its certificate, if the URL uses HTTPS
  std::string data_dir = {};     // This user may be unable to read it.
  std::uint64_t cluster_id = 0;  // 0 for a standalone server
};

}  // namespace cli
