#include "bench/postgres.hpp"

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <random>
#include <stdexcept>

#include "bench/clusters.hpp"
#include "bench/pgbench_log.hpp"

namespace bench {
namespace {

constexpr unsigned postgres_wait_seconds_max = 120;
// The number of connections that PostgreSQL allows in addition to the clients. The backends of the
// previous round may still be exiting, and psql needs a connection too.
constexpr std::size_t spare_connections = 20;
// The assumed rate at which pgbench opens connections. Its time limit includes the time to connect,
// so each run is extended by clients / connections_per_second seconds.
constexpr std::size_t connections_per_second = 100;

constexpr const char* postgres_settings = R"(
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
fsync = on
synchronous_commit = on
shared_buffers = 512MB
wal_keep_size = 1GB
)";

std::optional<Account> unprivileged_account() {
  if (::geteuid() != 0) return std::nullopt;
  for (const char* name : {"postgres", "nobody"})
    if (const passwd* const entry = ::getpwnam(name)) return Account{entry->pw_uid, entry->pw_gid};
  throw std::runtime_error("PostgreSQL cannot run as root, and the users postgres and nobody do "
                           "not exist. Run the benchmark as another user.");
}

std::string random_password() {
  std::random_device device;
  return fmt::format("{:08x}{:08x}{:08x}{:08x}", device(), device(), device(), device());
}

// Appends `text` to the file, and creates the file if necessary. Only the PostgreSQL user can read
// the file.
void append_private(const std::string& file, const std::string& text,
                    const std::optional<Account>& owner) {
  std::ofstream out(file, std::ios::app);
  if (!(out << text).flush() || (owner && ::chown(file.c_str(), owner->user, owner->group) != 0))
    throw std::runtime_error("cannot write " + file);
  std::filesystem::permissions(
      file, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
}

}  // namespace

Postgres::Postgres(std::string binaries, const std::string& parent, std::size_t nodes,
                   std::size_t clients_max, const PostgresLoad& load)
    : binaries_(std::move(binaries)),
      before_run_(load.before_run),
      account_(unprivileged_account()),
      ports_(free_ports(nodes)),
      password_(random_password()),
      folder_(std::filesystem::absolute(parent).string()),
      connection_(fmt::format("host=127.0.0.1 port={} user=bench dbname=postgres "
                              "passfile='{}/pgpass'",
                              ports_[0], folder_.path())) {
  if (!std::filesystem::exists(binaries_ + "/initdb"))
    throw std::runtime_error(fmt::format("{} does not contain initdb. Set --postgres to a "
                                         "directory such as /usr/lib/postgresql/15/bin, or none.",
                                         binaries_));
  // The password keeps other users of this machine from connecting as the database superuser.
  const std::string password_file = folder_.path() + "/password";
  append_private(password_file, password_ + "\n", account_);
  append_private(folder_.path() + "/pgpass", "*:*:*:*:" + password_ + "\n", account_);
  append_private(folder_.path() + "/script.sql", load.script, account_);
  if (account_ && ::chown(folder_.path().c_str(), account_->user, account_->group) != 0)
    throw std::runtime_error("cannot change the owner of " + folder_.path());
  run_program({"initdb", "--pgdata", data_of(0), "--username=bench", "--auth=md5", "--pwfile",
               password_file, "--no-locale", "--no-sync"});
  std::string settings = postgres_settings + load.settings;
  settings += fmt::format("max_connections = {}\n", clients_max + spare_connections);
  if (nodes > 1) settings += fmt::format("synchronous_standby_names = 'ANY {} (*)'\n", nodes / 2);
  append_private(data_of(0) + "/postgresql.conf", settings, account_);
  start_server(0);
  for (std::size_t node = 1; node < nodes; ++node) {
    run_program({"pg_basebackup", "--dbname", connection_, "--pgdata", data_of(node),
                 "--write-recovery-conf", "--checkpoint=fast", "--no-sync"});
    start_server(node);
  }
  wait_for_standbys();
  query(load.schema);
}

LoadResult Postgres::run(const LoadOptions& load) const {
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(load.warm_up + load.duration) +
                       std::chrono::seconds(load.clients / connections_per_second);
  const std::string logs = folder_.path() + "/transactions";
  std::vector<std::string> options{fmt::format("--time={}", seconds.count()), "--log",
                                   "--log-prefix=" + logs};
  if (load.rate > 0) options.push_back(fmt::format("--rate={}", load.rate));
  run_pgbench(load.clients, options);
  // The name of the log ends with the process ID of pgbench.
  for (const auto& entry : std::filesystem::directory_iterator(folder_.path())) {
    if (!entry.path().string().starts_with(logs)) continue;
    std::ifstream log(entry.path());
    std::filesystem::remove(entry.path());
    return read_pgbench_log(log, load.warm_up, load.duration);
  }
  throw std::runtime_error("pgbench wrote no transaction log in " + folder_.path());
}

void Postgres::age(std::uint64_t count, std::size_t clients) const {
  run_pgbench(clients, {fmt::format("--transactions={}", (count + clients - 1) / clients)});
}

void Postgres::run_pgbench(std::size_t clients, const std::vector<std::string>& options) const {
  if (!before_run_.empty()) query(before_run_);
  std::vector<std::string> words{"pgbench", "--no-vacuum", "--protocol=prepared", "--jobs=1",
                                 "--define=step=0", fmt::format("--client={}", clients),
                                 "--file=" + folder_.path() + "/script.sql"};
  words.append_range(options);
  words.push_back(connection_);
  run_program(std::move(words));
  wait_for_standbys();
  ::sync();
}

void Postgres::wait_for_standbys() const {
  const std::string wanted = fmt::format("{}\n", ports_.size() - 1);
  wait_until("the PostgreSQL standbys", postgres_wait_seconds_max, [&] {
    return query("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'"
                 " AND replay_lsn >= pg_current_wal_flush_lsn()") == wanted;
  });
}

void Postgres::start_server(std::size_t node) {
  const std::string log = data_of(node) + ".log";
  // SIGQUIT makes the server end its child processes and remove its shared memory at once.
  servers_.push_back(std::make_unique<Process>(
      std::vector<std::string>{binaries_ + "/postgres", "-D", data_of(node), "-p",
                               std::to_string(ports_[node])},
      log, ProcessOptions{account_, SIGQUIT}));
  servers_.back()->start();
  wait_until("the start of PostgreSQL", postgres_wait_seconds_max, [&] {
    const std::string text = read_file(log);
    if (text.contains("database system is ready to accept")) return true;
    if (!text.contains("FATAL:")) return false;
    throw std::runtime_error("PostgreSQL did not start: " + text);
  });
}

std::string Postgres::data_of(std::size_t node) const {
  return fmt::format("{}/postgres{}", folder_.path(), node + 1);
}

std::string Postgres::run_program(std::vector<std::string> words) const {
  const std::string name = words[0];
  words[0] = binaries_ + "/" + name;
  const std::string output = folder_.path() + "/output";
  std::filesystem::remove(output);
  Process program(std::move(words), output, {account_, SIGKILL});
  program.start();
  if (program.wait() != 0)
    throw std::runtime_error(fmt::format(
        "{} failed{}: {}", name,
        account_ ? " (it runs as an unprivileged user, who needs access to --folder)" : "",
        read_file(output)));
  return read_file(output);
}

std::string Postgres::query(const std::string& sql) const {
  return run_program({"psql", "--no-psqlrc", "--no-align", "--tuples-only", "--command", sql,
                      connection_});
}

}  // namespace bench
