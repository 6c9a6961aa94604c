// Scripts that check that a running majority makes progress. They add these invariants:
//
//   majority_commits         a write commits within a minute, including any election that it needs
//   sound_leader_stays       neither slow followers nor thin links depose a sound leader
//   needed_leader_stays      a slow leader stays if no majority can commit without its disk
//   retry_is_not_replicated  the log holds one copy of a large command, however often it is sent
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <variant>

#include "scripted_run.hpp"

namespace simulation {
namespace {

enum class Health : std::uint8_t { sound, slow, down };

struct Hardship {
  // The first node is the leader when the hardship begins.
  std::array<Health, 3> nodes{};
  Time slow_write = 0;
  bool has_thin_links = false;

  std::ptrdiff_t count(Health health) const { return std::ranges::count(nodes, health); }
};

// Returns every combination in which a majority is running.
std::vector<Hardship> all_hardships() {
  std::vector<Hardship> all;
  for (int digits = 0; digits < 27; ++digits)
    for (const bool has_thin_links : {false, true}) {
      Hardship hardship{{Health(digits % 3), Health(digits / 3 % 3), Health(digits / 9)},
                        2 * second, has_thin_links};
      if (hardship.count(Health::down) > 1) continue;
      all.push_back(hardship);
      hardship.slow_write = 3 * second;
      if (hardship.count(Health::slow) > 0) all.push_back(hardship);
    }
  return all;
}

// This entry occupies a thin link for longer than any election timeout.
ipam::Command large_import() {
  ipam::Import import;
  for (int row = 0; row < 400; ++row) {
    const auto prefix = ipam::parse_prefix(fmt::format("10.{}.{}.0/24", row / 256, row % 256));
    import.rows.push_back({ipam::CreateNetwork{*prefix, std::string(900, 'x'), {}}, {}});
  }
  return {"client", std::move(import)};
}

void begin_hardship(ScriptedRun& run, const Hardship& hardship) {
  if (hardship.has_thin_links)
    run.world().network.quality = {.delay_min = 40 * millisecond,
                                   .delay_max = 40 * millisecond,
                                   .bytes_per_second = thin_link_bytes_per_second};
  for (const std::uint64_t number : {1, 2, 3}) {
    const Health health = hardship.nodes.at(number - 1);
    if (health == Health::slow) run.node(number).write_delay_min = hardship.slow_write;
    if (health == Health::down) run.stop(number, Stop::killed);
  }
}

void majority_progress(ScriptedRun& run) {
  const Hardship hardship = all_hardships().at(run.variant());
  run.bootstrap();
  const raft::Term term = run.node(1).core().term();
  begin_hardship(run, hardship);
  run.commit(hardship.has_thin_links ? large_import() : run.new_write());
  run.commit(run.world().oracle.cut_of_audit_log());
  run.commit(run.new_write());
  const Health leader = hardship.nodes.front();
  if (leader != Health::down && run.node(1).core().term() != term) {
    if (leader == Health::sound)
      throw Violation("sound_leader_stays", "a sound leader was deposed");
    if (hardship.count(Health::down) > 0)
      throw Violation("needed_leader_stays", "the leader left although every write needs its disk");
  }

  run.until("a leader", [&] { return run.cluster().leader() != nullptr; });
  run.restart(run.cluster().leader()->id().value(), Stop::killed);
  run.commit(run.new_write());

  // A node that was down has only audit entries that the others have deleted.
  for (const std::uint64_t number : {1, 2, 3}) run.node(number).write_delay_min = 0;
  run.recover();
}

// A large import crosses thin links. Its client retries on the same node at once, and on all nodes
// from the time when the leader has appended it until well after it was applied.
void retries_of_large_command(ScriptedRun& run) {
  run.bootstrap();
  begin_hardship(run, {.has_thin_links = true});
  ipam::Command import = large_import();
  import.idempotency = {.key = "import", .request_hash = 1, .retention_seconds = 3600};
  const auto reports = std::make_shared<int>(0);
  const auto send_to = [&](std::uint64_t number) {
    run.node(number).write(import, [reports](const server::WriteResult& result) {
      const auto* const decided = std::get_if<server::Decided>(&result);
      if (decided && std::holds_alternative<ipam::ImportReport>(decided->outcome)) ++*reports;
    });
  };
  const auto copies = [&] {
    const raft::Log& log = run.node(1).core().log();
    int count = 0;
    for (raft::Index index = log.first_index(); index <= log.last_index(); ++index)
      if (log.at(index).data->size() > 100'000) ++count;
    return count;
  };
  send_to(1 + run.variant());
  send_to(1 + run.variant());
  run.until("the leader to append the import", [&] { return copies() > 0; });
  constexpr int retries = 12;
  for (std::uint64_t retry = 0; retry < retries; ++retry) {
    send_to(1 + retry % 3);
    run.wait(second);
  }
  run.recover();
  if (copies() != 1)
    throw Violation("retry_is_not_replicated", fmt::format("the log has {} copies", copies()));
  run.until("a report for every attempt", [&] { return *reports == 2 + retries; });
}

// Node 3 misses a cut of the audit log. It returns as the leader fails, so node 2 needs its vote.
void majority_with_node_behind_audit_cut(ScriptedRun& run) {
  run.bootstrap();
  run.stop(3, Stop::gracefully);
  run.commit(run.new_write());
  run.commit(run.world().oracle.cut_of_audit_log());
  run.wait(2 * second);
  run.stop(1, Stop::killed);
  // A restart empties the cache of recent audit entries.
  run.restart(2, Stop::gracefully);
  run.node(3).start();
  run.commit(run.new_write());
  run.recover();
}

// A voter loses power just before another is removed. The removal would leave no quorum.
void removal_after_death(ScriptedRun& run) {
  run.bootstrap();
  run.node(3).stop(Stop::power_cut);
  run.cluster().change_members(false, raft::NodeId(2));
  run.wait(5 * second);
  run.commit(run.new_write());
}

void cluster_drills(ScriptedRun& run) {
  run.bootstrap();
  run.run_closing_drills();
}

}  // namespace

std::vector<NodeScript> progress_scripts() {
  return {{"majority_progress", majority_progress, all_hardships().size()},
          {"majority_with_node_behind_audit_cut", majority_with_node_behind_audit_cut},
          {"retries_of_large_command", retries_of_large_command, 2},
          {"removal_after_death", removal_after_death},
          {"cluster_drills", cluster_drills, 3}};
}

}  // namespace simulation
