// Keeps the file that backups end with (state/copies/provenance.hpp) up to date. The Instance of a
// server owns it, and calls it on the io thread.
#pragma once

#include <filesystem>
#include <future>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "state/copies/provenance.hpp"

namespace server {

class ProvenanceKeeper {
 public:
  // `own` names the node's CA. The file is up to date when the constructor returns.
  ProvenanceKeeper(base::Logger& logger, sqlite::FileSystem& files,
                   const std::filesystem::path& data_dir, state::Provenance own,
                   std::vector<std::string> voters);

  // `voters` are their shared settings, which are empty if unknown. The file is written in the
  // background, and a call during that time is ignored.
  void update(std::vector<std::string> voters);

 private:
  state::Retention retention_of(std::vector<std::string> voters) const;
  void save() const;

  base::Logger& logger_;
  const std::filesystem::path file_;
  state::Provenance provenance_;
  std::future<void> saving_;  // The destructor waits for it.
};

}  // namespace server
