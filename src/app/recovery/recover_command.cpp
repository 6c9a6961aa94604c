#include "app/recovery/recover_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>
#include <sstream>
#include <utility>

#include "api/core/render.hpp"
#include "app/node_directory.hpp"
#include "app/recovery/forced_recovery.hpp"
#include "app/recovery/gap_option.hpp"
#include "app/recovery/member_survey.hpp"
#include "app/recovery/node_copy.hpp"
#include "app/settings/service_environment.hpp"
#include "app/start_advice.hpp"
#include "cli/client/client.hpp"
#include "cli/commands.hpp"
#include "raft/core/epoch.hpp"
#include "raft/core/time_text.hpp"
#include "raft/node/envelope.hpp"
#include "raft/node/recovery.hpp"
#include "server/config/cluster_config.hpp"
#include "server/config/peer_tls.hpp"
#include "server/datadir/directory_lock.hpp"
#include "server/datadir/directory_use.hpp"
#include "server/replica/node_files.hpp"
#include "server/replica/random_epochs.hpp"
#include "sqlite/posix_file_system.hpp"

namespace server {
namespace {

using cli::CommandError;
using cli::failed;
using cli::usage;

struct Opened {
  ClusterConfig config;
  NodeSpec spec;
  std::unique_ptr<DirectoryLock> lock;
  NodeFiles files;
  raft::Index applied;  // before the recovery
  std::string digest;   // as of `applied`
  bool is_secured = false;
  std::optional<ipam::TimeMs> last_write;
  MemberSurvey survey = {};
};

// If the log has been compacted since a client last wrote, the audit log has the nearest time.
std::optional<ipam::TimeMs> time_of_last_write(const NodeFiles& files) {
  const std::vector<raft::Entry>& log = files.durable.entries;
  const auto last = std::find_if(log.rbegin(), log.rend(), holds_client_write);
  if (last != log.rend())
    return raft::open_envelope(*last->data)->timestamp_ms - files.state_machine.counters().set_back;
  if (files.last_audit_entry) return files.last_audit_entry->timestamp;
  return std::nullopt;
}

// Returns null if the node uses no TLS, or if its keys cannot be found without its command line.
net::TlsContext::Pointer dialing_context(const std::string& file, const cli::Environment& own) {
  const std::vector<std::string> args{"--cluster", "--config", file, "--explain-config"};
  std::ostringstream notes;
  const auto options = parse_server_options(args, server_environment(args, own, notes));
  if (!options || !options->has_peer_tls()) return nullptr;
  const auto loaded = load_peer_tls(*options);
  return loaded ? loaded->tls.dialling : nullptr;
}

std::expected<Opened, CommandError> open(const std::string& file, sqlite::FileSystem& files,
                                         bool only_reads) {
  auto config = read_cluster_config(file);
  if (!config) return std::unexpected(failed(config.error()));
  NodeSpec spec;
  spec.data_dir = data_directory(*config, file);
  spec.cluster_mode = true;
  spec.only_reads = only_reads;
  spec.node_id = config->node_id;
  spec.cluster_id = config->cluster_id;
  spec.raft_addr = config->raft_addr;
  spec.initial_members = config->initial_members;
  const std::filesystem::path beside = std::filesystem::absolute(file).parent_path();
  std::error_code ec;
  if (raft::LogStore::exists(files, beside) &&
      !std::filesystem::equivalent(beside, spec.data_dir, ec))
    return std::unexpected(failed(fmt::format(
        "{0} lies beside a raft.db, but its data_dir names another directory, {1}. Nothing was "
        "changed. To recover the data beside the file, set data_dir to {2}",
        file, spec.data_dir.string(), beside.string())));
  if (!raft::LogStore::exists(files, spec.data_dir))
    return std::unexpected(
        failed(fmt::format("{} holds no data to recover; run this command on another "
                           "surviving node",
                           spec.data_dir.string())));
  auto lock = DirectoryLock::try_acquire(spec.data_dir);
  if (!lock) return std::unexpected(failed(lock.error()));
  if (!*lock)
    return std::unexpected(failed(
        fmt::format("the node that uses {} is running; stop it first", spec.data_dir.string())));
  auto opened = open_node_files(
      files, spec, 0, [](const std::function<void()>& work) { work(); }, [](const std::string&) {},
      state::Execution::caller);
  if (!opened) return std::unexpected(failed(opened.error()));
  const raft::Index applied = opened->durable.applied.last.index;
  std::string digest = api::digest_text(opened->state_machine.counters().digest);
  const bool is_secured = stores_auth_requirement(*opened) || was_secured(opened->state_machine);
  const auto last_write = time_of_last_write(*opened);
  return Opened{std::move(*config), spec, std::move(*lock), std::move(*opened), applied,
                std::move(digest), is_secured, last_write};
}

std::string describe_members(const Opened& node, const raft::Recovery& plan) {
  std::string text;
  for (const raft::NodeId id : plan.dropped)
    text += fmt::format("\n  {}  {}  {}", id.value(), plan.before.members.at(id).address,
                        describe(node.survey.responses.at(id)));
  return text.empty() ? "\n  none" : text;
}

std::string describe_effect(const Opened& node, const raft::Recovery& plan) {
  if (plan.dropped.empty()) return {};
  const MemberSurvey& survey = node.survey;
  const std::string& address = plan.before.members.at(raft::NodeId(node.config.node_id)).address;
  std::string text =
      survey.has_other_address
          ? fmt::format("The old nodes expect this node at {}, so they do not reach it.\n", address)
          : fmt::format(
                "The old nodes will stop serving when they reach the recovered node at {}.\n",
                address);
  if (survey.is_original_running && !survey.has_other_address)
    text += "Warning: this is a copy of the node that runs there. Never start it at that address.\n"
            "Change raft_addr in its cluster.json first.\n";
  if (survey.successor)
    text += fmt::format(
        "Warning: node {} has already been recovered or restored. Two clusters would allocate the\n"
        "same addresses, so empty this node and add it to that cluster instead.\n",
        survey.successor.value());
  return text;
}

std::string_view next_step(const MemberSurvey& survey) {
  if (!survey.forbids_recovery())
    return "To perform the recovery, run the command again with --yes.";
  if (survey.successor)
    return "Another member has already been recovered or restored, so empty this\n"
           "node and add it to that cluster (see docs/run/recovery.md). To create a second\n"
           "cluster that allocates the same addresses, pass both --yes and --force.";
  return "This node and the running voters are a majority, so start this node instead.\n"
         "A recovery would stop them and could allocate their addresses again. To discard their\n"
         "data anyway, stop them first, or pass both --yes and --force.";
}

void print_table(const Opened& node, const raft::Recovery& plan, const std::string& file,
                 const state::GapOptions& gap, const std::optional<state::WrittenGap>& done,
                 cli::Io& io) {
  io.print_steps(fmt::format(
      "Node {} of cluster {} {} its only member, in epoch {} (previous epoch: {}).\n"
      "Kept:  this node's complete log, up to entry {} of term {}. The entries up to {} were\n"
      "       known to be committed. The time of its last write is {}.\n"
      "       state.db holds the data as of entry {}, with the digest (checksum) {}.\n"
      "Lost:  writes that the other nodes acknowledged and this node never received. If another\n"
      "       surviving node has a longer log (a higher term, or the same term and a higher\n"
      "       entry), recover that node instead. If a backup's revision is higher than this\n"
      "       node's last entry, restore that backup instead.\n",
      node.config.node_id, node.config.cluster_id, done ? "is now" : "would become",
      plan.after.epoch, plan.before.epoch, plan.log_end.index.value(), plan.log_end.term.value(),
      plan.known_committed.value(), node.last_write ? raft::time_text(*node.last_write) : "unknown",
      node.applied.value(), node.digest));
  io.print_steps(describe_gap(gap.size) + describe_grace(gap, done));
  io.print_steps(
      "The cluster refuses connections from removed members. Save any data that only those\n"
      "nodes have, and then add them again with empty data directories.\n"
      "Removed members:" + describe_members(node, plan) + '\n' + describe_effect(node, plan));
  if (done)
    io.print_steps(
        start_advice(node.config, file, node.is_secured ? EarlierUse::secured : EarlierUse::open));
  else
    io.print_steps(fmt::format("\nNothing was changed. {}\n", next_step(node.survey)));
}

void print_json(const Opened& node, const raft::Recovery& plan, const state::GapOptions& gap,
                const std::optional<state::WrittenGap>& done, cli::Io& io) {
  boost::json::array dropped;
  for (const raft::NodeId id : plan.dropped)
    dropped.push_back(
        boost::json::object{{"node_id", id.value()},
                            {"addr", plan.before.members.at(id).address},
                            {"responded", node.survey.responses.at(id) != MemberResponse::none}});
  boost::json::object text{{"node_id", node.config.node_id},
                           {"cluster_id", node.config.cluster_id},
                           {"epoch", plan.after.epoch},
                           {"log_index", plan.log_end.index.value()},
                           {"log_term", plan.log_end.term.value()},
                           {"known_committed", plan.known_committed.value()},
                           {"applied_index", node.applied.value()},
                           {"digest", node.digest},
                           {"gap", gap.size},
                           {"dropped", std::move(dropped)},
                           {"needs_force", node.survey.forbids_recovery()},
                           {"done", done.has_value()}};
  if (node.last_write) text["last_write_at"] = ipam::to_rfc3339(*node.last_write);
  add_grace(text, gap, done);
  io.out << boost::json::serialize(text) << '\n';
}

std::expected<void, CommandError> recover(const cli::Arguments& arguments, cli::Io& io,
                                          const cli::Environment& environment) {
  const auto file = arguments.get("config");
  if (!file) return std::unexpected(usage("'ipam cluster recover' needs --config"));
  auto gap = read_gap(arguments);
  if (!gap) return std::unexpected(gap.error());
  sqlite::PosixFileSystem files;
  auto node = open(*file, files, !arguments.has("yes"));
  if (!node) return std::unexpected(node.error());
  widen_gap(*gap, arguments, node->files.state_machine.counters().now);
  const std::uint64_t epochs =
      raft::epochs_for_recovery(raft::latest_configuration(node->files.durable).epoch) +
      random_epochs();
  const auto plan = raft::plan_recovery(node->files.durable, raft::NodeId(node->config.node_id),
                                        epochs, node->config.raft_addr);
  if (!plan)
    return std::unexpected(
        failed(fmt::format("node {} is not a member of the cluster according to its "
                           "own log; run this command on a node that is a "
                           "member",
                           node->config.node_id)));
  node->survey = survey_members(node->spec, node->files, dialing_context(*file, environment));
  const bool is_allowed = arguments.has("force") || !node->survey.forbids_recovery();
  std::optional<state::WrittenGap> done;
  if (arguments.has("yes") && is_allowed) {
    const auto forced = force_recovery(files, node->spec, std::move(node->files), *plan, *gap);
    if (!forced)
      return std::unexpected(failed(
          fmt::format("the recovery is incomplete. Fix this error, then run the command again: {}",
                      forced.error())));
    done = *forced;
  }
  if (auto given = give_files_to_owner(node->spec.data_dir); !given) return given;
  if (arguments.has("yes") && !done)
    return std::unexpected(failed(fmt::format("nothing was changed. {}{}", next_step(node->survey),
                                              describe_members(*node, *plan))));
  if (arguments.get("output") == "json")
    print_json(*node, *plan, *gap, done, io);
  else
    print_table(*node, *plan, *file, *gap, done, io);
  return {};
}

}  // namespace

cli::CommandSpec recover_spec() {
  return {"cluster recover",
          "Recover a cluster that has lost its majority. Use this if half or more of the nodes are "
          "permanently lost. This node keeps its data and becomes the only member.",
          {},
          {{"config", 0, "FILE",
            "configuration file (cluster.json) of the surviving node, which must be stopped "
            "(required)"},
           {"yes", 0, "", "perform the recovery; without this option, only show what would happen"},
           {"force", 0, "",
            "recover although this node and the running voters are a majority, or another member "
            "has already been recovered or restored"},
           gap_option(),
           grace_option()},
          {"ipam cluster recover --config node2-data/cluster.json",
           "ipam cluster recover --config node2-data/cluster.json --yes"}};
}

int cluster_recover(const std::vector<std::string>& args, cli::Io& io,
                    const cli::Environment& environment) {
  return cli::run_foreign(recover_spec(), args, io, [&](const cli::Arguments& arguments) {
    return recover(arguments, io, environment);
  });
}

}  // namespace server
