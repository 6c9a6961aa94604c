// A recorded log of commands, with the results that a released state machine gave them. The file is
// compressed with gzip. It has the fields of each Entry in order, as base::ByteWriter writes them.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "ipam/state_machine.hpp"

namespace released_logs {

// The number of kinds of commands in each released version, beginning with version 1. A version has
// that many of the first alternatives of CommandBody.
inline constexpr std::array<std::size_t, 13> kind_counts = {23, 25, 36, 44, 45, 48, 49,
                                                            49, 49, 49, 49, 49, 50};

struct Result {
  base::Bytes outcome;               // It is empty if only state.db has the outcome of a retry.
  std::uint64_t first_revision = 0;  // It is 0 unless the command is a retry.
  std::uint64_t changes_digest = 0;
  std::uint64_t state_digest = 0;  // It is 0 in most entries, which keeps the file small.

  friend bool operator==(const Result&, const Result&) = default;
};

struct Entry {
  ipam::Revision revision;  // Revision 1 begins a new run with an empty state machine.
  ipam::TimeMs time = 0;
  base::Bytes command;
  Result result;
};

// REQUIRES: `state` has just applied this revision.
Result result_of(const ipam::StateMachine& state, ipam::Revision revision,
                 const ipam::Applied& applied);

// Both throw std::runtime_error on a failure. write_log() refuses to replace a file.
std::vector<Entry> read_log(const std::string& path);
void write_log(const std::string& path, const std::vector<Entry>& entries);

}  // namespace released_logs
