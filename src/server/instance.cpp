#include "server/instance.hpp"

#include <algorithm>
#include <asio/post.hpp>
#include <utility>

#include "api/core/problems.hpp"
#include "base/entropy.hpp"
#include "server/config/shared_settings.hpp"
#include "server/datadir/directory_use.hpp"
#include "server/replica/set_aside.hpp"
#include "server/replica/whole_log.hpp"
#include "server/status/free_memory.hpp"
#include "server/status/node_report.hpp"

namespace server {
namespace {

constexpr std::chrono::milliseconds lease_check_interval{250};
// Below the minute or so after which proxies take a silent connection for dead.
constexpr std::chrono::seconds keep_alive_interval{15};
constexpr std::chrono::seconds upkeep_interval{1};

// To members that catch up while clients write, whatever the heartbeat is: some 50,000 allocations.
constexpr std::size_t catch_up_bytes_per_second = 2560u << 10;
// At 8 Mbit/s, a follower receives the largest log (DriverOptions::log_bytes_max) in this time.
constexpr std::chrono::seconds log_bytes_age_seconds{600};

// The note cannot change later, so a new member says nothing about a mode that it has yet to learn.
std::string note_for_peers(const InstanceOptions& options, AuthMode auth) {
  if (auth == AuthMode::required)
    return with_shared_setting(options.shared_settings, "auth", "required");
  if (auth == AuthMode::undecided && !options.node.initial_members.contains(options.node.node_id))
    return with_shared_setting(options.shared_settings, "auth", "");
  return options.shared_settings;
}

// Two ticks a heartbeat: fine enough for timeouts that differ, coarse enough to cost nothing.
raft::NodeOptions node_options(const InstanceOptions& options, std::uint64_t origin) {
  raft::NodeOptions out;
  out.tick = std::max(options.heartbeat / 2, std::chrono::milliseconds(1));
  const auto ticks = [&](std::chrono::milliseconds time) {
    return static_cast<unsigned>(std::max<std::int64_t>(1, time / out.tick));
  };
  out.driver.origin = origin;
  out.driver.log_entries_kept = options.log_entries_kept;
  out.driver.log_bytes_kept = options.log_bytes_kept;
  out.driver.log_bytes_age_ticks = ticks(log_bytes_age_seconds);
  out.driver.proposal_timeout_ticks = ticks(std::chrono::seconds(5));
  out.driver.read_timeout_ticks = ticks(std::chrono::seconds(5));
  out.driver.read_retry_ticks = ticks(options.election_timeout / 2);
  out.driver.disk_stall_ticks = ticks(options.election_timeout);
  out.driver.state_stall_ticks = ticks(5 * options.election_timeout);
  out.driver.member_change_timeout_ticks = ticks(std::chrono::seconds(10));
  out.driver.snapshot_resend_ticks = ticks(std::chrono::seconds(2));
  out.driver.snapshot_give_up_ticks = ticks(std::chrono::seconds(60));
  out.driver.core.id = raft::NodeId(options.node.node_id);
  out.driver.core.seed = base::fresh_id();
  out.driver.core.command_version_floor = ipam::command_version_floor;
  out.driver.core.heartbeat_ticks = ticks(options.heartbeat);
  out.driver.core.catch_up_bytes_per_tick =
      catch_up_bytes_per_second * static_cast<std::size_t>(out.tick.count()) / 1000;
  out.driver.core.election_timeout_ticks =
      std::max(ticks(options.election_timeout), 2 * out.driver.core.heartbeat_ticks);
  // By then a leader that lives has connected and sent a heartbeat or two.
  out.driver.core.first_wait_ticks_min = std::min(2 * out.driver.core.heartbeat_ticks + 1,
                                                  out.driver.core.election_timeout_ticks);
  if (options.node.cluster_mode) out.address = options.node.raft_addr;
  out.returns_free_pages = !options.node.only_reads;
  out.listen_address = options.raft_listen;
  out.credentials = options.credentials;
  out.simulated_clocks = options.simulated_clocks;
  for (const auto& [id, address] : options.known_members)
    out.known_addresses[raft::NodeId(id)] = address;
  return out;
}

}  // namespace

std::expected<std::unique_ptr<Instance>, std::string> Instance::open(
    asio::io_context& io, base::Logger& logger, InstanceOptions options,
    std::unique_ptr<DirectoryLock> lock, ReplicaEvents events) {
  std::unique_ptr<Instance> instance(new Instance(io, logger, std::move(lock)));
  Instance* self = instance.get();
  const auto post = [&io](std::function<void()> work) { asio::post(io, std::move(work)); };
  const auto failed = [self, outlives = options.outlives_state_store](const std::string& reason) {
    if (self->replica_ && !outlives) self->replica_->on_failure(reason);
  };
  auto files = open_for_use(self->file_system_, options.node, base::fresh_id(), post, failed);
  if (!files) return std::unexpected(files.error());
  if (!files->may_start) {
    // `ipam restore` reads only state.db, so it recovers the remaining writes only if they are
    // applied. No other node could have overwritten the entries of a standalone server.
    if (!options.node.cluster_mode)
      static_cast<void>(apply_whole_log(logger, options.node, *files, state::Execution::thread));
    return std::unexpected(files->missing_log);
  }
  if (options.node.only_reads) {
    const ipam::CommandVersion stored = stored_command_version(*files);
    options.node.command_version = std::max(stored, ipam::command_version_floor);
    instance->would_upgrade_ = options.node.command_version != stored;
  }
  const AuthMode auth = auth_mode_at_start(options.requires_auth, options.node, *files);
  const std::uint64_t origin = base::fresh_id();
  instance->hub_ = std::make_unique<api::WatchHub>(
      files->last_audit_entry.value_or(ipam::AuditEntry()).revision);
  api::WatchHub& hub = *instance->hub_;
  events.on_changed = [&hub, self](ipam::Revision revision, const ipam::SharedChanges& changes) {
    hub.publish(revision, changes, self->replica_->state_machine());
  };
  events.on_batch = [&hub, self, post] {
    self->auth_->note_state();
    if (self->auth_->has_work()) post([self] { self->auth_->advance(); });
    hub.deliver();
  };
  events.on_replaced = [&hub, self](ipam::Revision revision, ipam::Revision last_audited) {
    self->auth_->note_state();
    hub.restart(revision, last_audited);
  };
  instance->replica_ =
      std::make_unique<Replica>(logger, options.node, origin, *files, std::move(events));
  raft::NodeOptions node = node_options(options, origin);
  node.note = note_for_peers(options, auth);
  node.identity = files->identity;
  node.driver.stands_aside = was_set_back(self->file_system_, options.node.data_dir);
  node.driver.undecided_forks = undecided_forks(self->file_system_, options.node.data_dir);
  node.observer = &instance->metrics_;
  node.driver.core.process = {files->identity.incarnation, options.node.command_version, origin};
  instance->services_ = std::make_unique<ServiceKeeper>(
      logger, options.node.data_dir,
      [self](const base::SharedBytes& news) { self->node_->broadcast(news); });
  node.on_broadcast = [self](raft::NodeId from, base::BytesView news) {
    if (is_node_report(news))
      self->status_->receive_report(from, news);
    else
      self->services_->receive(news);
  };
  instance->node_ = std::make_unique<raft::Node>(io, logger, node, std::move(files->log_store),
                                                 std::move(files->durable), *instance->replica_);
  instance->replica_->attach(*instance->node_);
  instance->status_ = std::make_unique<StatusReporter>(
      io, options.node, node.tick, *instance->replica_, *instance->node_, hub, instance->metrics_,
      instance->services_->table());
  instance->last_backup_ =
      std::make_unique<LastBackup>(logger, options.node.data_dir, instance->metrics_);
  const auto backup_ended = [self](const BackupReport& end) {
    if (!self->is_read_only_) self->last_backup_->note(end);
  };
  instance->shared_settings_ = options.shared_settings;
  if (options.node.is_server)
    instance->provenance_ =
        std::make_unique<ProvenanceKeeper>(logger, self->file_system_, options.node.data_dir,
                                           options.provenance, self->settings_of_voters());
  instance->ignored_settings_ = options.ignored_settings;
  instance->status_->use_settings(options.ignored_settings, node.note);
  instance->executor_ =
      std::make_unique<Executor>(io, options.node, *instance->replica_, *instance->node_, hub,
                                 instance->metrics_, *instance->status_, backup_ended);
  instance->executor_->use_vendors(options.mac_vendors);
  instance->on_auth_decided_ = options.on_auth_decided;
  instance->auth_ = std::make_unique<AuthRequirement>(auth, *instance->replica_, *instance->node_,
                                                      [self] { self->apply_auth_mode(); });
  instance->gate_ = std::make_unique<Gate>(io, options.gate, *instance->replica_, *instance->node_,
                                           *instance->executor_, *instance->auth_,
                                           instance->metrics_, logger);
  return instance;
}

Instance::~Instance() = default;

std::expected<void, std::string> Instance::start() {
  const bool is_auth_decided = auth_->mode() != AuthMode::undecided;
  if (auto started = node_->start(); !started) return started;
  if (is_auth_decided) apply_auth_mode();
  status_->start();
  replica_->store().watch_files();
  schedule_leases();
  schedule_keep_alive();
  schedule_upkeep();
  return {};
}

void Instance::start_read_only() {
  is_read_only_ = true;
  const raft::Log& log = node_->core().log();
  while (replica_->failure().empty() && replica_->applied() < log.last_index())
    apply_stored_entry(*replica_, log.at(replica_->applied() + 1));
  executor_->skip_barriers();
}

void Instance::apply_auth_mode() {
  const bool is_required = auth_->mode() == AuthMode::required;
  if (is_required) {
    gate_->require_authentication();
    check_watches();
    shared_settings_ = with_shared_setting(shared_settings_, "auth", "required");
  }
  status_->use_settings(ignored_settings_, shared_settings_);
  if (on_auth_decided_) on_auth_decided_(is_required);
}

// An anonymous watch may have begun while the node was undecided.
void Instance::check_watches() {
  hub_->keep_alive([this](const api::Caller& who) -> std::expected<void, api::Denial> {
    if (auth_->mode() == AuthMode::required && who == api::Caller())
      return std::unexpected(api::Denial::no_token);
    return executor_->check_watcher(who);
  });
}

bool Instance::expire_due_leases() {
  replica_->expire_leases();
  return replica_->has_due_leases() || replica_->may_owe_grace();
}

// The settings of a voter that is not connected are unknown, so nothing is deleted meanwhile.
std::vector<std::string> Instance::settings_of_voters() const {
  const std::vector<raft::PeerStatus> peers = node_->peers();
  std::vector<std::string> settings{shared_settings_};
  // A new node does not know the voters yet, and must not delete history from its first snapshot.
  if (!node_->core().configuration().contains(node_->core().id())) settings.emplace_back();
  for (const auto& [id, member] : node_->core().configuration().members) {
    if (id == node_->core().id() || member.learner()) continue;
    const auto peer = std::ranges::find(peers, id, &raft::PeerStatus::id);
    settings.push_back(peer == peers.end() ? std::string() : peer->note);
  }
  return settings;
}

void Instance::agree_on_retention() {
  const std::vector<std::string> settings = settings_of_voters();
  if (provenance_) provenance_->update(settings);
  replica_->set_retention(longest_retention_ms("history-retention", settings),
                          longest_retention_ms("audit-retention", settings));
}

void Instance::schedule_leases() {
  lease_timer_.expires_after(lease_check_interval);
  lease_timer_.async_wait([this](const std::error_code& ec) {
    if (ec || node_->stopping()) return;
    replica_->expire_leases();
    agree_on_retention();
    replica_->advance(lease_check_interval);
    auth_->advance();
    gate_->note_uses();
    if (ProviderKeeper* const keeper = gate_->provider_keeper()) keeper->advance();
    services_->tick();
    status_->send_report();
    hub_->tick(lease_check_interval.count());
    schedule_leases();
  });
}

void Instance::schedule_keep_alive() {
  keep_alive_timer_.expires_after(keep_alive_interval);
  keep_alive_timer_.async_wait([this](const std::error_code& ec) {
    if (ec || node_->stopping()) return;
    check_watches();
    schedule_keep_alive();
  });
}

void Instance::schedule_upkeep() {
  upkeep_timer_.expires_after(upkeep_interval);
  upkeep_timer_.async_wait([this](const std::error_code& ec) {
    if (ec || node_->stopping()) return;
    log_problems();
    if (const std::string why = status_->lasting_outage(); !why.empty())
      hub_->dismiss(api::problem(api::Problem::not_ready, why));
    give_back_free_memory();
    status_->resume_counting();
    schedule_upkeep();
    if (status_->is_second_cluster() && replica_->latest_client_record() == 0U)
      replica_->on_set_back("this node has bootstrapped an empty cluster, and now returns to the "
                            "cluster of " + node_->claimed_by());
  });
}

void Instance::log_problems() {
  for (const ProblemWatch::Line& line : status_->look_at_problems())
    logger_.write(line.is_warning ? base::LogLevel::warning : base::LogLevel::info, "server",
                  line.text);
}

void Instance::stop(std::function<void()> done) {
  lease_timer_.cancel();
  keep_alive_timer_.cancel();
  upkeep_timer_.cancel();
  status_->stop();
  gate_->stop();
  executor_->stop();
  if (is_read_only_) return replica_->flush(std::move(done));
  services_->send_news();
  auto stopped = [this, done = std::move(done)] {
    // Only now: a watcher that has all that was applied can go on here after the restart.
    hub_->close();
    replica_->fail_waiting();
    services_->save_at_exit();
    replica_->flush(done);
  };
  node_->stop(std::move(stopped));
}

}  // namespace server
