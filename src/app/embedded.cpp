#include "app/embedded.hpp"

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <chrono>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>
#include <variant>

#include "api/core/action.hpp"
#include "app/recovery/node_copy.hpp"
#include "app/unmade_database.hpp"
#include "base/log.hpp"
#include "base/try.hpp"
#include "client/http_connection.hpp"
#include "server/datadir/directory_use.hpp"
#include "server/instance.hpp"
#include "sqlite/posix_file_system.hpp"

namespace server {
namespace {

// Of the operating system.
std::string user_name() {
  const passwd* const entry = ::getpwuid(::geteuid());
  if (entry == nullptr) return fmt::format("uid-{}", ::geteuid());
  return std::string(entry->pw_name).substr(0, ipam::actor_bytes_max);
}

// The files that a command opens.
struct Source {
  std::unique_ptr<DirectoryLock> lock;
  std::unique_ptr<cli::ScratchDirectory> scratch = nullptr;  // It is set if they are a copy.
  bool is_disk_full = false;
};

class EmbeddedConnection : public client::Connection {
 public:
  static std::expected<std::unique_ptr<client::Connection>, std::string> create(
      const NodeSpec& spec, cli::DataUse use, Source source, const SimulatedClocks& clocks = {}) {
    auto connection = std::make_unique<EmbeddedConnection>();
    connection->scratch_ = std::move(source.scratch);
    connection->is_disk_full_ = source.is_disk_full;
    InstanceOptions options;
    options.outlives_state_store = source.is_disk_full;
    options.node = spec;
    options.node.only_reads = use != cli::DataUse::write;
    std::error_code ignored;
    options.node.follows_server =
        use == cli::DataUse::write &&
        std::filesystem::exists(spec.data_dir / server_marker_name, ignored);
    options.simulated_clocks = clocks;
    ReplicaEvents events;
    events.on_stop_wanted = [self = connection.get()](const std::string& reason, bool) {
      self->failure_ = reason;
    };
    auto instance = Instance::open(connection->io_, connection->logger_, options,
                                   std::move(source.lock), std::move(events));
    if (!instance) return std::unexpected(instance.error());
    connection->instance_ = std::move(*instance);
    connection->use_ = use;
    connection->server_marker_ = spec.data_dir / server_marker_name;
    return std::unique_ptr<client::Connection>(std::move(connection));
  }

  ~EmbeddedConnection() override {
    if (mode_ == Mode::unstarted) return;
    bool stopped = false;
    instance_->stop([&stopped] { stopped = true; });
    while (!stopped && io_.run_one() > 0) {
    }
  }

  std::expected<http::Response, client::ConnectionError> perform(
      const http::Request& request) override {
    std::string body;
    auto response = stream(request, Wait::usual, [&body](std::string_view bytes) {
      body += bytes;
      return true;
    });
    if (response && response->status == 200) {
      response->stream = nullptr;
      response->body = std::move(body);
    }
    return response;
  }

  std::expected<http::Response, client::ConnectionError> stream(const http::Request& request,
                                                                Wait /*wait*/,
                                                                const TakeBytes& take) override {
    const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
        std::chrono::system_clock::now().time_since_epoch());
    api::Action action = api::route(request, caller_, now.count());
    // Starting the node writes to the log and expires leases, which an invalid request must not do.
    if (mode_ == Mode::unstarted && !std::holds_alternative<api::Answer>(action.body))
      start_for(request);
    // A server does that four times a second.
    while (mode_ == Mode::running && failure_.empty() && instance_->expire_due_leases()) {
      io_.run_one();
    }
    std::optional<http::Response> answer;
    instance_->executor().perform(
        std::move(action), [&answer](http::Response response) { answer = std::move(response); });
    while (!answer && failure_.empty() && io_.run_one() > 0) {
    }
    if (!answer) return std::unexpected(no_answer("the database failed: " + failure_));
    if (!answer->stream) {
      if (answer->status == 200) take(std::exchange(answer->body, {}));
      return http::with_rendered_body(std::move(*answer));
    }
    if (answer->content_type.starts_with("text/event-stream")) {
      answer->stream->cancel();  // nobody else can change what this process has open
      return std::unexpected(
          no_answer("watching requires a running server; start one with `ipam "
                    "server`"));
    }
    while (true) {
      std::optional<http::BodySource::Piece> piece;
      answer->stream->next([&piece](http::BodySource::Piece next) { piece = std::move(next); });
      while (!piece && failure_.empty() && io_.run_one() > 0) {
      }
      if (!piece || piece->after == http::BodySource::After::broken)
        return std::unexpected(no_answer("the response could not be completed: " + failure_));
      const bool wants_more = take(piece->bytes);
      if (!wants_more || piece->after == http::BodySource::After::end) return std::move(*answer);
    }
  }

 private:
  enum class Mode : unsigned char { unstarted, read_only, running };

  // Any new command in the log would hide the outage from the server's next start.
  void start_for(const http::Request& request) {
    std::error_code ignored;
    if (use_ != cli::DataUse::write &&
        (use_ != cli::DataUse::read || scratch_ || is_disk_full_ || instance_->would_upgrade() ||
         request.path == "/api/v1/audit/verify" ||
         std::filesystem::exists(server_marker_, ignored))) {
      mode_ = Mode::read_only;
      instance_->start_read_only();
    } else if (const auto started = instance_->start(); started.has_value()) {
      mode_ = Mode::running;
      std::filesystem::remove(server_marker_, ignored);
    } else {
      failure_ = started.error();
    }
  }

  static client::ConnectionError no_answer(std::string message) {
    return {.kind = client::ConnectionError::Kind::no_answer,
            .message = std::move(message),
            .is_final = true};
  }

  std::unique_ptr<cli::ScratchDirectory> scratch_;  // It is set if the database is a copy.
  asio::io_context io_{1};
  // A read-only instance has no timer that would keep run_one() waiting for state.db.
  asio::executor_work_guard<asio::io_context::executor_type> work_{io_.get_executor()};
  cli::DataUse use_ = cli::DataUse::write;
  bool is_disk_full_ = false;
  std::filesystem::path server_marker_;
  Mode mode_ = Mode::unstarted;
  base::Logger logger_{base::LogLevel::error, base::LogFormat::text};
  // Who may open the files may do everything: no token is asked for.
  const api::Caller caller_{.actor = user_name()};
  std::string failure_;
  std::unique_ptr<Instance> instance_;
};

// A server has taken the directory meanwhile. nullptr: what it has published is of no use.
std::unique_ptr<client::Connection> connect_to_holder(const cli::RunningServer& server) {
  const auto parsed = client::parse_server_url(server.url);
  if (!parsed) return nullptr;
  net::TlsContext::Pointer context;
  if (parsed->tls) {
    net::ClientTls tls;
    tls.fingerprint = server.fingerprint;
    auto made = net::TlsContext::client(tls);
    if (!made) return nullptr;
    context = std::move(*made);
  }
  return std::make_unique<client::HttpConnection>(*parsed, std::move(context), client::Timeouts{},
                                                  cli::tls_option_names);
}

std::expected<std::unique_ptr<client::Connection>, std::string> open_for_stale_backup(
    const std::string& data_dir, const std::function<void(const std::string&)>& note) {
  constexpr cli::DataUse use = cli::DataUse::stale_backup;
  sqlite::PosixFileSystem files;
  if (!raft::LogStore::exists(files, data_dir))
    return std::unexpected(
        fmt::format("{} has no raft.db, so nothing was saved. If it has a state.db, "
                    "pass that file to `ipam restore`",
                    data_dir));
  // Databases that a repair has moved aside have no file that marks them as a cluster node's.
  if (::access(data_dir.c_str(), X_OK) != 0 || !is_cluster_directory(files, data_dir))
    if (auto standalone = open_directory(data_dir, use)) return standalone;
  TRY(NodeCopy copy, copy_stopped_node(data_dir));
  for (const std::string& text : copy.notes) note(text);
  TRY(auto lock, DirectoryLock::try_acquire(copy.spec.data_dir));
  return EmbeddedConnection::create(copy.spec, use, {std::move(lock), std::move(copy.scratch)});
}

// A reader prefers a copy on another disk, because the history can be read only after state.db has
// stored the end of the log. If there is no other disk, the current data can still be read.
std::expected<std::unique_ptr<client::Connection>, std::string> open_on_full_disk(
    const NodeSpec& spec, cli::DataUse use, std::unique_ptr<DirectoryLock> lock) {
  sqlite::PosixFileSystem files;
  // A copy would lack the files that make a cluster node's directory refuse the command.
  if (!is_cluster_directory(files, spec.data_dir)) {
    auto scratch = copy_databases(spec.data_dir, use);
    if (!scratch && use != cli::DataUse::read) return std::unexpected(scratch.error());
    if (scratch) {
      NodeSpec of_copy = spec;
      of_copy.data_dir = (*scratch)->path();
      TRY(auto own_lock, DirectoryLock::try_acquire(of_copy.data_dir));
      auto opened =
          EmbeddedConnection::create(of_copy, use, {std::move(own_lock), std::move(*scratch)});
      if (opened) return opened;
      return std::unexpected(cli::about_source(opened.error(), of_copy.data_dir, spec.data_dir));
    }
  }
  return EmbeddedConnection::create(spec, use, {.lock = std::move(lock), .is_disk_full = true});
}

}  // namespace

std::expected<std::unique_ptr<client::Connection>, std::string> open_directory(
    const std::string& data_dir, cli::DataUse use, const SimulatedClocks& clocks) {
  std::unique_ptr<client::Connection> to_holder;
  const auto waits = [&] {
    if (const auto server = server_of(data_dir)) to_holder = connect_to_holder(*server);
    return to_holder == nullptr;
  };
  auto lock = DirectoryLock::acquire(data_dir, waits);
  if (!lock) return std::unexpected(lock.error());
  NodeSpec spec;
  spec.data_dir = data_dir;
  spec.initial_members = {{1, ""}};
  if (*lock && use != cli::DataUse::write && !has_room_to_read(data_dir, use))
    return open_on_full_disk(spec, use, std::move(*lock));
  if (*lock) return EmbeddedConnection::create(spec, use, {std::move(*lock)}, clocks);
  if (to_holder) return to_holder;
  return std::unexpected(
      fmt::format("another ipam process has kept the data directory {} locked for {} "
                  "seconds; try again once that process has finished",
                  data_dir, lock_timeout.count()));
}

std::expected<std::unique_ptr<client::Connection>, std::string> open_embedded(
    const std::string& data_dir, cli::DataUse use, std::function<void(const std::string&)> note) {
  if (has_database(data_dir))
    return use == cli::DataUse::stale_backup ? open_for_stale_backup(data_dir, note)
                                             : open_directory(data_dir, use);
  const auto make = [](const std::string& made) {
    return open_directory(made, cli::DataUse::write);
  };
  return std::unique_ptr<client::Connection>(
      std::make_unique<UnmadeDatabase>(data_dir, make, std::move(note)));
}

}  // namespace server
