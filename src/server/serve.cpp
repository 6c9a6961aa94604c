#include "server/serve.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>
#include <asio/steady_timer.hpp>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>

#include "api/core/action.hpp"
#include "api/core/problems.hpp"
#include "base/shell_quoting.hpp"
#include "client/endpoint.hpp"
#include "http/server.hpp"
#include "net/authority.hpp"
#include "net/loopback.hpp"
#include "server/certificate_keeper.hpp"
#include "server/config/cluster_secret.hpp"
#include "server/config/new_file.hpp"
#include "server/config/secret.hpp"
#include "server/config/shared_settings.hpp"
#include "server/config/vendor_files.hpp"
#include "server/datadir/local_token.hpp"
#include "server/datadir/machine_servers.hpp"
#include "server/instance.hpp"
#include "server/replica/set_aside.hpp"

namespace server {
namespace {

constexpr std::chrono::milliseconds drain_deadline{10000};
// Clients cannot use these descriptors. They are for the peers, for connections to the Raft port
// that have not completed the handshake, and for the databases.
constexpr std::size_t reserved_descriptors = 256;

api::SessionRules session_rules(const ServerOptions& options) {
  const bool has_directory = options.ldap.is_on();
  if (!has_directory && options.oidc.issuer.empty()) return {};
  return {.origin = options.public_origin,
          .is_https = options.is_public_url_https,
          .session_seconds = options.session_seconds,
          .personal_token_seconds = options.personal_token_seconds,
          .issuer = has_directory ? options.ldap.issuer() : options.oidc.issuer,
          .public_url = options.oidc.redirect_uri,
          .has_passwords = has_directory};
}

InstanceOptions instance_options(const ServerOptions& options) {
  InstanceOptions out;
  out.election_timeout = std::chrono::milliseconds(options.election_timeout_ms);
  out.heartbeat = std::chrono::milliseconds(options.heartbeat_ms);
  out.log_entries_kept = options.log_entries_kept;
  if (options.origins.contains("log-entries-kept")) out.log_bytes_kept = 0;
  out.ignored_settings = options.ignored;
  out.shared_settings = shared_settings(options);
  out.requires_auth =
      options.origins.contains("auth") ? std::optional(options.auth_required) : std::nullopt;
  out.node.data_dir = options.data_dir;
  out.node.is_server = true;
  out.node.idempotency_seconds = options.idempotency_seconds;
  out.node.idempotency_keys = options.idempotency_keys;
  if (!options.cluster) {
    out.node.initial_members = {{1, ""}};
    return out;
  }
  const ClusterConfig& config = *options.cluster;
  out.node.cluster_mode = true;
  out.node.node_id = config.node_id;
  out.node.cluster_id = config.cluster_id;
  out.node.raft_addr = config.raft_addr;
  out.raft_listen = options.raft_listen;
  // CertificateKeeper reports a CA that cannot be read.
  if (!options.peer_tls_ca_key.empty())
    if (const auto ca = net::identify_authority(options.peer_tls_ca, options.peer_tls_ca_key))
      out.provenance = {.ca_fingerprint = ca->fingerprint, .ca_not_before = ca->not_before};
  out.node.initial_members = config.initial_members;
  if (config.initial_members.empty() && !config.join)
    out.node.initial_members = {{config.node_id, config.raft_addr}};
  out.known_members = out.node.initial_members;
  // Without a secret the certificate is the proof.
  const bool required = options.peer_auth_required && !options.cluster_secret.empty();
  out.credentials = {options.cluster_secret, required};
  return out;
}

// Raises the limit on open files as far as it may, and returns the number of HTTP connections that
// fit beside the reserve. Under a very low limit, clients still get a quarter of it.
std::size_t fit_connections(base::Logger& logger, std::size_t connections_max) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return connections_max;
  const rlimit raised{limit.rlim_max, limit.rlim_max};
  const std::size_t files =
      ::setrlimit(RLIMIT_NOFILE, &raised) == 0 ? raised.rlim_cur : limit.rlim_cur;
  const std::size_t room = std::max(files - std::min(files, reserved_descriptors), files / 4);
  if (room >= connections_max) return connections_max;
  logger.warning("server",
                 "the limit of {} open files is too low for {} connections, so the server accepts "
                 "at most {}. Raise the limit (ulimit -n, LimitNOFILE) to {}, or lower "
                 "--connections-max",
                 files, connections_max, room, connections_max + reserved_descriptors);
  return room;
}

class Process {
 public:
  explicit Process(const ServerOptions& options)
      : options_(options), logger_(options.log_level, options.log_format), signals_(io_),
        reload_signal_(io_) {}

  // The node has lost its place, and begins anew without its data.
  bool starts_anew() const { return starts_anew_; }

  int run(const OnServing& on_serving) {
    std::signal(SIGPIPE, SIG_IGN);  // who reads the log may end
    if (options_.cluster) logger_.set_node_id(options_.cluster->node_id);
    limits_.connections_max = fit_connections(logger_, limits_.connections_max);
    // First of all: what comes while a large state is being read stops the node right after.
    signals_.add(SIGINT);
    signals_.add(SIGTERM);
    signals_.async_wait([this](const std::error_code& ec, int) {
      if (!ec) stop("signal received", false);
    });
    reload_signal_.add(SIGHUP);
    await_reload();
    if (auto opened = open(); !opened) {
      logger_.write_verbatim("Error: " + opened.error() + "\n");
      return 1;
    }
    if (on_serving) on_serving(url());
    io_.run();
    remove_local_token(options_.data_dir);
    close_databases();
    logger_.info("server", "stopped");
    return failed_ ? 1 : 0;
  }

 private:
  std::expected<void, std::string> open() {
    // A command of the CLI has the directory for a moment, and a server that stops until it has
    // ended: these are waited for. One that serves is not.
    const auto waits = [this] { return !server_of(options_.data_dir); };
    auto lock = DirectoryLock::acquire(options_.data_dir, waits);
    if (!lock) return std::unexpected(lock.error());
    if (!*lock) return std::unexpected(held_by_another());
    if (auto moved = set_data_aside(); !moved) return moved;
    ReplicaEvents events;
    events.on_stands_aside = [this] { note_fork(note_set_back); };
    events.on_undecided_forks = [this](const std::set<raft::NodeId>& nodes) {
      note_fork([&](auto& files, const auto& path) { note_undecided_forks(files, path, nodes); });
    };
    events.on_data_outdated = [this](const std::string& reason) { begin_anew(reason); };
    events.on_stop_wanted = [this](const std::string& reason, bool failed) {
      stop(reason, failed);
    };
    events.on_write_elsewhere = [this](const std::string& actor) {
      http_->note_wanting(api::client_name(actor));
    };
    InstanceOptions instance_options_ = instance_options(options_);
    instance_options_.mac_vendors = read_mac_vendors(options_, logger_);
    instance_options_.gate.requests_per_second = options_.requests_per_second;
    instance_options_.gate.has_page = options_.has_page;
    instance_options_.gate.is_netbox_strict = options_.is_netbox_strict;
    instance_options_.gate.sign_in.proxy = options_.sign_in;
    instance_options_.gate.sign_in.origins = options_.cors_origins;
    instance_options_.gate.open_access = OpenAccess(options_);
    instance_options_.gate.provider = options_.oidc;
    instance_options_.gate.directory = options_.ldap;
    instance_options_.gate.sign_in.sessions = session_rules(options_);
    const std::string secret = new_secret();
    instance_options_.gate.sign_in.local_hash = base::sha256(secret);
    instance_options_.on_auth_decided = [this](bool is_required) {
      if (!is_required)
        describe_open_access();
      else if (!options_.auth_required)
        logger_.info("server", "authentication is required, because it was required on this data "
                               "before (docs/run/security.md)");
    };
    auto instance = Instance::open(io_, logger_, instance_options_, std::move(*lock),
                                   std::move(events));
    if (!instance) return std::unexpected(instance.error());
    instance_ = std::move(*instance);
    http_ = std::make_unique<http::Server>(
        io_, logger_, limits_,
        [this](const http::Request& request) { return instance_->gate().admit(request); },
        [this](int status, std::string_view detail) {
          instance_->metrics().on_answered(nullptr, status, 0);
          http::Response response = api::problem_for_status(status, detail);
          response.headers.push_back(instance_->executor().revision_header());
          return response;
        });
    instance_->status().count_connections([this] { return http_->counts(); });
    certificates_ = std::make_unique<CertificateKeeper>(io_, logger_, options_, *instance_, *http_,
                                                        [this] { publish(); });
    if (auto secured = certificates_->start(); !secured) return secured;
    if (auto listening = http_->listen(options_.host, options_.port); !listening) return listening;
    remember_peer_auth();
    offer_local_token(secret);
    if (auto started = instance_->start(); !started) return started;
    warn_of_strangers();
    warn_of_unreadable_sign_in_files();
    instance_->log_problems();
    runtime_directory_ = hold_runtime_directory(logger_);
    publish();
    const std::string url = client::to_string(
        client::ServerUrl{{options_.host, http_->port()}, "", !options_.tls_cert.empty()});
    logger_.info("server", "ipam {} serves {} from {}{}", IPAM_VERSION, url, options_.data_dir,
                 options_.cluster ? fmt::format(" as node {} of cluster {}, raft on {}",
                                                options_.cluster->node_id,
                                                options_.cluster->cluster_id,
                                                options_.cluster->raft_addr)
                                  : std::string());
    return {};
  }

  void offer_local_token(const std::string& secret) {
    if (auto written = write_local_token(options_.data_dir, secret); !written)
      logger_.warning("server", "{}. Without this file, ipam commands on this machine cannot "
                                "authenticate as the server's owner",
                      written.error());
  }

  void describe_open_access() {
    const bool is_on_loopback = net::is_loopback(options_.host);
    if (!OpenAccess(options_).serves_other_machines()) {
      if (!is_on_loopback)
        logger_.info("server", "no tokens are required, so only this machine is served. For other "
                               "machines, use --auth required (docs/run/security.md)");
    } else if (!is_on_loopback || !options_.origins.contains("auth")) {
      logger_.warning("server",
                      "this server is open, so whoever can reach {} can read and change the "
                      "address plan. Start it with --auth required (docs/run/security.md)",
                      client::to_string(client::Endpoint{options_.host, http_->port()}));
    }
  }

  void close_databases() {
    warn_of_hung_disk();
    certificates_.reset();
    http_.reset();
    instance_.reset();
  }

  void warn_of_hung_disk() {
    if (has_warned_of_disk_ || !instance_->status().waits_for_disk()) return;
    has_warned_of_disk_ = true;
    logger_.warning("server", "the process cannot exit until the disk responds, because a database "
                              "is waiting for it (see docs/run/recovery.md)");
  }

  std::expected<void, std::string> set_data_aside() {
    try {
      sqlite::PosixFileSystem files;
      const auto folder = set_aside_if_marked(files, options_.data_dir);
      if (!folder.empty())
        logger_.warning("server",
                        "the previous data of this node was moved to {}. Changes that exist only "
                        "there are not part of the cluster. To read those changes, restore them "
                        "into a new directory with `ipam restore {}/state.db --data-dir "
                        "NEW_DIRECTORY`",
                        folder.string(), base::shell_word(folder.string()));
      return {};
    } catch (const std::system_error& error) {
      return std::unexpected(
          fmt::format("cannot move the diverged data of this node aside: {}. Check "
                      "the disk and the data directory's permissions, then start the "
                      "node again",
                      error.what()));
    }
  }

  // Calls `write` with the file system and the data directory.
  void note_fork(const auto& write) {
    try {
      sqlite::PosixFileSystem files;
      write(files, options_.data_dir);
    } catch (const std::system_error& error) {
      stop(fmt::format("this node stops because it cannot record in its data directory whether its "
                       "Raft log has diverged from another node's log: {}. Check the disk and the "
                       "directory's permissions, then start the node again",
                       error.what()),
           true);
    }
  }

  void begin_anew(const std::string& reason) {
    if (stopping_) return;
    try {
      sqlite::PosixFileSystem files;
      mark_for_setting_aside(files, options_.data_dir);
      starts_anew_ = true;
      stop(reason, false);
    } catch (const std::system_error& error) {
      stop(fmt::format("{}; however, the diverged data could not be moved aside: {}",
                       reason, error.what()), true);
    }
  }

  // One warning, where others than this machine reach a raft port that lets anybody in.
  void warn_of_strangers() {
    if (options_.is_peer_auth_implied)
      logger_.info("server", "--auth required implies peer authentication. Until all nodes run "
                             "with the same cluster.secret, add --peer-auth off (docs/run/tls.md)");
    if (options_.peer_auth_required || !options_.has_exposed_raft_port()) return;
    const bool has_secret = !options_.cluster_secret.empty();
    logger_.warning("server",
                    "whoever can reach {} can act as a node of the cluster and change all data. To "
                    "prevent that, {}start all nodes with --peer-auth required (docs/run/tls.md)",
                    options_.raft_listen_address(),
                    has_secret ? "" : "give each node the same cluster.secret file, and then ");
  }

  // These files are read at each sign-in, so the server can start without them.
  void warn_of_unreadable_sign_in_files() {
    for (const auto& [option, file] :
         {std::pair("--oidc-secret-file", options_.oidc.secret_file),
          std::pair("--oidc-ca-file", options_.oidc.ca_file),
          std::pair("--ldap-password-file", options_.ldap.password_file),
          std::pair("--ldap-ca-file", options_.ldap.ca_file)}) {
      if (file.empty() || ::access(file.c_str(), R_OK) == 0) continue;
      const std::error_code error(errno, std::generic_category());
      logger_.warning("server",
                      "cannot read {} ({}): {}. Nobody can sign in until the server's account can "
                      "read this file (docs/run/{}.md)",
                      file, option, error.message(),
                      options_.ldap.is_on() ? "directory" : "sign-in");
    }
  }

  void remember_peer_auth() {
    const auto marker = std::filesystem::path(options_.data_dir) / peer_auth_marker_name;
    std::error_code ec;
    if (!options_.cluster || !options_.peer_auth_required || options_.is_peer_auth_implied ||
        std::filesystem::exists(marker, ec))
      return;
    if (const auto written = write_new_file(marker, ""); !written)
      logger_.warning("server", "{}. The next start needs --peer-auth required again",
                      written.error());
  }

  std::string held_by_another() const {
    const auto server = server_of(options_.data_dir);
    return fmt::format("the data directory {} is in use by another ipam process{}; stop it first, "
                       "or choose another directory",
                       options_.data_dir, server ? " that serves " + server->url : std::string());
  }

  std::string url() const {
    return client::local_url({options_.host, http_->port()}, !options_.tls_cert.empty());
  }

  void publish() {
    cli::RunningServer about{url(), certificates_->fingerprint()};
    instance_->lock().publish(about);
    if (!runtime_directory_) return;
    about.data_dir = std::filesystem::absolute(options_.data_dir);
    about.cluster_id = options_.cluster ? options_.cluster->cluster_id : 0;
    runtime_directory_->publish(about);
  }

  void await_reload() {
    reload_signal_.async_wait([this](const std::error_code& ec, int) {
      if (ec || stopping_) return;
      if (options_.tls_cert.empty())
        logger_.info("server", "SIGHUP: HTTPS is off, so there is no HTTPS certificate to reload");
      certificates_->reload("SIGHUP");
      if (ProviderKeeper* const keeper = instance_->gate().provider_keeper()) keeper->make_due();
      await_reload();
    });
  }

  void stop(const std::string& reason, bool failed) {
    failed_ = failed_ || failed;
    if (failed)
      logger_.error("server", "{}", options_.hints.in_message(reason));
    else
      logger_.info("server", "stopping: {}", reason);
    if (std::exchange(stopping_, true)) return;
    warn_of_hung_disk();
    signals_.cancel();
    reload_signal_.cancel();
    certificates_->stop();
    // Whoever finds the directory held now waits for its lock, rather than be refused.
    instance_->lock().withdraw();
    runtime_directory_.reset();
    // Requests under way are answered while the node hands over; run() returns after both.
    http_->stop(drain_deadline, [] {});
    instance_->stop([] {});
  }

  const ServerOptions options_;
  http::Limits limits_ = options_.http;
  base::Logger logger_;
  // Sockets and timers are this thread's alone; what other threads post is locked as ever.
  asio::io_context io_{ASIO_CONCURRENCY_HINT_UNSAFE_IO};
  asio::signal_set signals_;
  asio::signal_set reload_signal_;
  std::unique_ptr<DirectoryLock> runtime_directory_;  // nullptr: systemd has given us none
  std::unique_ptr<Instance> instance_;
  std::unique_ptr<http::Server> http_;
  std::unique_ptr<CertificateKeeper> certificates_;
  bool stopping_ = false;
  bool failed_ = false;
  bool has_warned_of_disk_ = false;
  bool starts_anew_ = false;
};

}  // namespace

int serve(const ServerOptions& options, const OnServing& on_serving) {
  while (true) {
    Process process(options);
    const int code = process.run(on_serving);
    if (!process.starts_anew() || code != 0) return code;
  }
}

}  // namespace server
