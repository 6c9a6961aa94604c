// One running node of ipam: the files of its data directory, the Raft node, the replica and the
// executor, wired. `ipam server` puts HTTP in front of it, the CLI's embedded database calls it
// directly. Runs on the io thread; outlives io.run().
#pragma once

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/watch/watch_hub.hpp"
#include "base/log.hpp"
#include "server/datadir/directory_lock.hpp"
#include "server/datadir/provenance_keeper.hpp"
#include "server/replica/node_files.hpp"
#include "server/replica/replica.hpp"
#include "server/requests/executor.hpp"
#include "server/requests/gate.hpp"
#include "server/status/last_backup.hpp"
#include "server/status/node_metrics.hpp"
#include "server/status/service_keeper.hpp"
#include "server/status/status_reporter.hpp"
#include "sqlite/posix_file_system.hpp"

namespace server {

struct InstanceOptions {
  NodeSpec node;
  std::chrono::milliseconds election_timeout{1000};
  std::chrono::milliseconds heartbeat{100};
  std::uint64_t log_entries_kept = 10000;
  std::uint64_t log_bytes_kept = 16 << 20;  // 0 leaves only the limit of entries.
  GateOptions gate;
  std::optional<bool> requires_auth = false;  // If this is unset, the data decides.
  // It is called once, by start() or later, when the node knows whether it requires authentication.
  std::function<void(bool is_required)> on_auth_decided = {};
  std::string raft_listen;  // empty: as node.raft_addr says
  raft::Credentials credentials;  // towards the other nodes
  // Where members are dialled before the log has named any.
  std::map<std::uint64_t, std::string> known_members;
  std::vector<std::string> ignored_settings;  // One sentence for each setting that does not apply.
  std::string shared_settings;                // See config/shared_settings.hpp.
  state::Provenance provenance = {};          // The caller fills in only the CA.
  std::function<raft::ClockReading(raft::ClockReading real)> simulated_clocks = {};
  // For start_read_only() on a full disk. Current data is then still served from memory if state.db
  // fails, and only the reads that need that file return its error.
  bool outlives_state_store = false;
  std::shared_ptr<const api::MacVendors> mac_vendors = {};
};

class Instance {
 public:
  // REQUIRES: `lock` is held on options.node.data_dir. The error is a text for the user, and
  // `io` must not be run after it.
  static std::expected<std::unique_ptr<Instance>, std::string> open(
      asio::io_context& io, base::Logger& logger, InstanceOptions options,
      std::unique_ptr<DirectoryLock> lock, ReplicaEvents events);
  ~Instance();

  std::expected<void, std::string> start();
  // Replaces start() on a standalone node that will get no writes. It applies the stored log and
  // starts neither Raft nor any timer, so nothing is appended and nothing expires.
  void start_read_only();
  // True if the node is to keep its stored version, but start() would write a newer one.
  bool would_upgrade() const { return would_upgrade_; }
  Executor& executor() { return *executor_; }
  StatusReporter& status() { return *status_; }
  // Logs the changes in the health of the node. It is also called once a second.
  void log_problems();
  NodeMetrics& metrics() { return metrics_; }
  // The TLS of connections to other nodes from now on; before start() where none may be plain.
  void use_peer_tls(raft::TransportTls tls) { node_->use_peer_tls(std::move(tls)); }
  Gate& gate() { return *gate_; }  // for who comes from outside
  // Begins to end the leases and quarantines that are due; false: there are none.
  bool expire_due_leases();
  DirectoryLock& lock() { return *lock_; }
  // Hands leadership over, ends what is pending, writes everything out; then `done`.
  void stop(std::function<void()> done);

 private:
  Instance(asio::io_context& io, base::Logger& logger, std::unique_ptr<DirectoryLock> lock)
      : logger_(logger), lock_(std::move(lock)), lease_timer_(io), keep_alive_timer_(io),
        upkeep_timer_(io) {}
  void schedule_leases();
  std::vector<std::string> settings_of_voters() const;
  void agree_on_retention();
  void apply_auth_mode();
  void check_watches();
  void schedule_keep_alive();
  void schedule_upkeep();

  base::Logger& logger_;
  std::unique_ptr<DirectoryLock> lock_;  // destroyed last: the files are closed before
  sqlite::PosixFileSystem file_system_;
  std::unique_ptr<api::WatchHub> hub_;
  NodeMetrics metrics_;
  std::unique_ptr<LastBackup> last_backup_;
  std::unique_ptr<ProvenanceKeeper> provenance_;  // Only a server has one.
  std::unique_ptr<ServiceKeeper> services_;
  std::string shared_settings_;
  std::vector<std::string> ignored_settings_;
  std::unique_ptr<Replica> replica_;
  std::unique_ptr<raft::Node> node_;
  std::unique_ptr<StatusReporter> status_;
  std::unique_ptr<Executor> executor_;
  std::unique_ptr<AuthRequirement> auth_;
  std::function<void(bool is_required)> on_auth_decided_;
  std::unique_ptr<Gate> gate_;
  bool is_read_only_ = false;
  bool would_upgrade_ = false;
  asio::steady_timer lease_timer_;
  asio::steady_timer keep_alive_timer_;  // of the watches
  asio::steady_timer upkeep_timer_;
};

}  // namespace server
