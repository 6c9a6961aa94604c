// Describes a server that runs on this machine: its address and the data that it serves.
#pragma once

#include <cstdint>
#include <string>

namespace cli {

struct RunningServer {
  std::string url;
  std::string fingerprint = {};  // the fingerprint of its certificate, if the URL uses HTTPS
  // The server's data directory. The current user may have no permission to read it.
  std::string data_dir = {};
  std::uint64_t cluster_id = 0;  // 0 for a standalone server
};

}  // namespace cli
