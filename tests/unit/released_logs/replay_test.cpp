// Checks that the rules of released command versions stay frozen (README.md).
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <set>

#include "../reencoding.hpp"
#include "log_file.hpp"

using namespace released_logs;

namespace {

struct Replay {
  std::string difference;  // It describes the first entry that differs from the recording.
  std::set<std::size_t> successful_kinds;
  std::set<std::string> events;
};

std::vector<Entry> log_of(std::size_t version) {
  return read_log(fmt::format("{}/version-{}.log.gz", RELEASED_LOGS, version));
}

std::string describe(const Result& result) {
  return fmt::format("outcome {:?}, first revision {}, digests {:016x} and {:016x}", result.outcome,
                     result.first_revision, result.changes_digest, result.state_digest);
}

void note_contents(Replay& replay, const ipam::Command& command, const ipam::Applied& applied) {
  const auto note = [&](const char* event, bool has_happened) {
    if (has_happened) replay.events.insert(event);
  };
  note("retry", applied.replayed);
  if (applied.replayed) return;
  const auto* const error = std::get_if<ipam::Error>(&applied.outcome);
  // The result of a successful RecordRefusal is the error that it records.
  if (error == nullptr || error->code == ipam::ErrorCode::refused_by_api)
    replay.successful_kinds.insert(command.body.index());
  note(error ? "error with a token" : "success with a token", bool(command.token));
  note(error ? "error with a key" : "success with a key", !command.idempotency.key.empty());
  for (const ipam::Change& change : applied.changes) {
    const auto* const put = std::get_if<ipam::AllocationPut>(&change);
    note("expired lease", put && put->allocation.status == ipam::AllocationStatus::expired);
    note("expired quarantine", std::holds_alternative<ipam::QuarantineEnded>(change) &&
                                   std::holds_alternative<ipam::ExpireLeases>(command.body));
    note("expired key", std::holds_alternative<ipam::OutcomeForgotten>(change) ||
                            std::holds_alternative<ipam::KeyRemoved>(change));
  }
}

// Replays the log of `version`, and decides the entries of that version by the given rules.
Replay replay_log(ipam::CommandVersion version, ipam::CommandVersion rules) {
  Replay replay;
  ipam::StateMachine state;
  int run = 0;
  for (const Entry& entry : log_of(version)) {
    if (entry.revision.value() == 1) {
      state = ipam::StateMachine();
      ++run;
    }
    const std::string place = fmt::format("run {}, revision {}", run, entry.revision.value());
    const auto logged = ipam::decode_command(entry.command);
    if (!logged || !unit::encodes_back(*logged, entry.command)) {
      replay.difference = fmt::format("{}: the encoding of {:?} has changed", place, entry.command);
      break;
    }
    const bool is_older = logged->version < version;
    const ipam::Applied applied = state.apply(entry.revision, entry.time, logged->command,
                                              is_older ? logged->version : rules);
    if (const Result result = result_of(state, entry.revision, applied); result != entry.result) {
      replay.difference = fmt::format(
          "{}: alternative {} of CommandBody in version {}\nreleased: {}\nnow:      {}", place,
          logged->command.body.index(), logged->version, describe(entry.result), describe(result));
      break;
    }
    if (!is_older) note_contents(replay, logged->command, applied);
  }
  return replay;
}

}  // namespace

TEST_CASE("released logs keep their outcomes and digests, and have every kind of command") {
  INFO("replay with: meson test -C build -v released_logs");
  for (std::size_t number = 1; number <= kind_counts.size(); ++number) {
    INFO("the log of command version ", number);
    const auto version = static_cast<ipam::CommandVersion>(number);
    const Replay replay = replay_log(version, version);
    REQUIRE_MESSAGE(replay.difference.empty(), replay.difference);
    for (std::size_t kind = 0; kind < kind_counts.at(number - 1); ++kind)
      CHECK_MESSAGE(replay.successful_kinds.contains(kind), "no success of alternative ", kind);
    for (const std::string event :
         {"expired lease", "expired quarantine", "expired key", "success with a token",
          "error with a token", "success with a key", "error with a key", "retry"})
      CHECK_MESSAGE(replay.events.contains(event), "the log has no ", event);
  }
}

TEST_CASE("released logs differ under the rules of the next released version") {
  for (std::size_t number = 1; number < kind_counts.size(); ++number) {
    const Replay replay = replay_log(static_cast<ipam::CommandVersion>(number),
                                     static_cast<ipam::CommandVersion>(number + 1));
    CHECK_MESSAGE(!replay.difference.empty(), "the log of command version ", number);
  }
}

TEST_CASE("released logs exist for every command version before the latest") {
  CHECK(kind_counts.size() + 1 >= ipam::command_version_latest);
}

TEST_CASE("each command declares the version that introduced it") {
  const auto declared = []<class... Bodies>(const std::variant<Bodies...>&) {
    return std::vector<std::size_t>{Bodies::traits.since...};
  }(ipam::CommandBody());
  for (std::size_t number = 1; number <= kind_counts.size(); ++number)
    for (std::size_t kind = 0; kind < declared.size(); ++kind)
      CHECK_MESSAGE((declared[kind] <= number) == (kind < kind_counts.at(number - 1)),
                    "alternative ", kind, " in version ", number);
}
