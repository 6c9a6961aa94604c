// The --gap option that `ipam restore` and `ipam cluster recover` share (ipam/gap.hpp).
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>

#include "cli/client/client.hpp"
#include "cli/common/arguments.hpp"
#include "ipam/gap.hpp"

namespace server {

inline cli::OptionSpec gap_option() {
  return {"gap", 0, "N",
          fmt::format("number of ids and revisions to skip, so that those of lost writes are not "
                      "reused (default {})",
                      ipam::gap_default)};
}

inline base::Result<std::uint64_t, cli::CommandError> read_gap(const cli::Arguments& arguments) {
  const auto text = arguments.get("gap");
  if (!text) return std::uint64_t{ipam::gap_default};
  const auto gap = cli::parse_number("--gap", *text, 0, ipam::gap_max);
  if (!gap) return base::fail(cli::usage(gap.error()));
  return *gap;
}

// One line of the command's output.
inline std::string describe_gap(std::uint64_t gap) {
  if (gap == 0)
    return "Gap:   none. Ids, fencing tokens and revisions of lost writes are reused.\n";
  return fmt::format("Gap:   ids, fencing tokens and revisions skip ahead by {} (--gap).\n", gap);
}

}  // namespace server
