// Describes a server that runs on this machine: its address and the data that it serves.
#pragma once

#include <cstdint>
#include <string>

namespace cli {

struct RunningServer {
  std::string url;
  std::string fingerprint = {};  // of its certificate, where the URL is https
  std::string data_dir = {};     // which we may not be able to read
  std::uint64_t cluster_id = 0;  // 0: it is alone
};

}  // namespace cli
