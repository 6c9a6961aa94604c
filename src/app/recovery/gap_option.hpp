// Defines the options --gap and --grace (see ipam/gap.hpp) and the output that describes their
// effect. `ipam restore` and `ipam cluster recover` share this code.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "cli/client/client.hpp"
#include "cli/common/arguments.hpp"
#include "ipam/gap.hpp"
#include "state/copies/backup_file.hpp"

namespace server {

inline cli::OptionSpec gap_option() {
  return {"gap", 0, "N",
          fmt::format("number of object ids and change numbers (revisions) to skip, so that ipam "
                      "does not reuse numbers that it gave out in the changes that were lost "
                      "(default {}, plus 10 for each second of the data's age)",
                      ipam::gap_default)};
}

inline cli::OptionSpec grace_option() {
  return {"grace", 0, "SECONDS",
          fmt::format("keep existing leases (allocations with an expiry time) from expiring for "
                      "this long, so that clients have time to renew them. The waiting time before "
                      "a released address is reused is extended in the same way. Give seconds, a "
                      "duration such as 7d, or 0 to extend nothing (default {}h)",
                      ipam::grace_seconds_default / 3600)};
}

inline std::expected<state::GapOptions, cli::CommandError> read_gap(
    const cli::Arguments& arguments) {
  const auto read = [&](const std::string& name, std::uint64_t by_default, std::uint64_t most) {
    return cli::parse_number("--" + name, arguments.get(name).value_or(std::to_string(by_default)),
                             0, most);
  };
  const auto size = read("gap", ipam::gap_default, ipam::gap_max);
  if (!size) return std::unexpected(cli::usage(size.error()));
  const auto seconds = read("grace", ipam::grace_seconds_default, ipam::grace_seconds_max);
  if (!seconds) return std::unexpected(cli::usage(seconds.error()));
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  return state::GapOptions{*size, static_cast<std::uint32_t>(*seconds), now.count()};
}

// Completes the default gap for data whose last entry has this time.
inline void widen_gap(state::GapOptions& gap, const cli::Arguments& arguments, ipam::TimeMs time) {
  if (arguments.has("gap") || time <= 0 || gap.wall_now <= time) return;
  gap.size += static_cast<std::uint64_t>((gap.wall_now - time) / ipam::gap_growth_interval_ms);
  gap.size = std::min(gap.size, ipam::gap_max);
}

// Returns the output line that says how many IDs and revisions are skipped.
inline std::string describe_gap(std::uint64_t gap) {
  if (gap == 0)
    return "Gap:   none. Ids, fencing tokens and revisions of lost writes are reused.\n";
  return fmt::format("Gap:   ids, fencing tokens and revisions skip ahead by {} (--gap).\n", gap);
}

// Returns the output lines that describe the grace period. `written` is empty if the command only
// shows what it would do.
inline std::string describe_grace(const state::GapOptions& options,
                                  const std::optional<state::WrittenGap>& written) {
  if (options.grace_seconds == 0)
    return "Grace: none. Overdue leases expire when the server starts, even if a lost write had\n"
           "       renewed them. Their addresses can then be allocated to other hosts.\n";
  if (!written)
    return fmt::format(
        "Grace: no existing lease or quarantine would end in the {} seconds after the recovery\n"
        "       (--grace), so that holders can renew their leases.\n",
        options.grace_seconds);
  return fmt::format(
      "Grace: no existing lease or quarantine ends before {} (--grace).\n"
      "       Extended leases: {}. Extended quarantines: {}.\n"
      "       Start the server early enough that holders can renew their leases by then.\n",
      ipam::to_rfc3339(written->grace.ends_at), written->extended_leases,
      written->extended_quarantines);
}

// Adds the facts that describe_grace() prints to the JSON output.
inline void add_grace(boost::json::object& output, const state::GapOptions& options,
                      const std::optional<state::WrittenGap>& written) {
  output["grace_seconds"] = options.grace_seconds;
  if (!written) return;
  output["grace_ends_at"] = nullptr;
  if (options.grace_seconds > 0) output["grace_ends_at"] = ipam::to_rfc3339(written->grace.ends_at);
  output["extended_leases"] = written->extended_leases;
  output["extended_quarantines"] = written->extended_quarantines;
}

}  // namespace server
