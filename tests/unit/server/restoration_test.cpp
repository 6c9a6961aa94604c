// A data directory out of a backup, as a node then finds it.
#include "server/replica/restoration.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <sstream>

#include "app/recovery/restore_command.hpp"
#include "server/config/cluster_config.hpp"
#include "sqlite/posix_file_system.hpp"
#include "tests/unit/temporary_directory.hpp"
#include "whole_files.hpp"

namespace {

namespace fs = std::filesystem;

sqlite::PosixFileSystem restored_files;

raft::Configuration three_members() {
  raft::Configuration members;
  for (const std::uint64_t id : {1, 2, 3}) {
    raft::Member member;
    member.address = "old:" + std::to_string(id);
    member.voter = true;
    members.members[raft::NodeId(id)] = member;
  }
  return members;
}

// A node of another cluster with some state; `file` gets the backup of it.
std::uint64_t make_backup(const std::string& directory, const std::string& file) {
  std::vector<std::function<void()>> posted;
  auto store = state::StateStore::open(
      restored_files, directory,
      [&](std::function<void()> work) { posted.push_back(std::move(work)); },
      [](const std::string& text) { FAIL(text); }, state::Execution::caller);
  REQUIRE(store.has_value());
  ipam::StateMachine machine = (*store)->take_loaded().state_machine;
  const ipam::CreateNetwork network{*ipam::parse_prefix("10.0.0.0/24"), "", {}};
  const ipam::Allocate allocate{.network = ipam::NetworkId(1), .hostname = "web",
                                .description = {}, .tags = {}, .ttl_seconds = {}};
  std::uint64_t index = 0;
  const std::vector<ipam::CommandBody> bodies{network, allocate, allocate};
  for (const ipam::CommandBody& body : bodies) {
    ++index;
    const auto applied = machine.apply(ipam::Revision(index), 1'700'000'000'000, {"tester", body});
    (*store)->append(machine.counters(), {index, 5, raft::encode(three_members())},
                     ipam::share(applied.changes));
  }
  std::optional<state::StateStore::Backup> made;
  (*store)->make_backup([&](auto result) { made = *result; });
  while (!made) {
    (void)(*store)->perform_due(state::Moment());
    for (auto& work : std::exchange(posted, {})) work();
  }
  fs::copy_file(fs::path(directory) / "backup-1.db", file);
  return machine.digest();
}

server::NodeSpec standalone_in(const std::string& directory) {
  server::NodeSpec spec;
  spec.data_dir = directory;
  spec.initial_members = {{1, ""}};
  return spec;
}

std::expected<server::Restoration, std::string> restore(const std::string& file,
                                                        const server::NodeSpec& spec,
                                                        std::uint64_t gap = 0) {
  const fs::path draft = server::restoration_draft(spec.data_dir);
  fs::copy_file(file, draft, fs::copy_options::overwrite_existing);
  auto checked = state::check_backup(restored_files, draft);
  REQUIRE(checked.has_value());
  return server::restore_directory(restored_files, std::move(*checked), spec, 99, 77,
                                   {.size = gap});
}

std::expected<server::NodeFiles, std::string> open_restored(const server::NodeSpec& spec) {
  return server::open_node_files(restored_files, spec, 5, [](const std::function<void()>&) {},
                                 [](const std::string&) {});
}

struct RestoreCommand {
  int code;
  std::string out, err;
};
RestoreCommand restore_by_command(const std::vector<std::string>& args) {
  std::ostringstream out, err;
  cli::Io io{out, err};
  const int code = server::restore(args, io);
  return {code, out.str(), err.str()};
}

bool says(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("a restored directory holds the state of the backup, and a log that goes on behind it") {
  const TemporaryDirectory source, target;
  const std::string file = source / "ipam.db";
  const std::uint64_t digest = make_backup(source.path(), file);
  const server::NodeSpec spec = standalone_in(target.path());
  const auto restored = restore(file, spec);
  REQUIRE_MESSAGE(restored.has_value(), (restored.has_value() ? "" : restored.error()));
  CHECK(restored->founding.before == three_members());
  CHECK(restored->founding.after.epoch == three_members().epoch + 77);
  CHECK_FALSE(fs::exists(target / "restoring"));
  CHECK_FALSE(fs::exists(target / "incoming.db"));
  const auto files = open_restored(spec);
  REQUIRE_MESSAGE(files.has_value(), (files.has_value() ? "" : files.error()));
  CHECK(files->state_machine.digest() == digest);
  CHECK(files->identity.incarnation == 99);
  CHECK(files->durable.compacted.index == raft::Index(3));
  REQUIRE(files->durable.entries.size() == 1);
  CHECK(files->durable.entries[0].index == raft::Index(4));
  CHECK(files->durable.entries[0].term == raft::Term(6));
}

TEST_CASE("a gap moves the ids and the log ahead, and leaves the clock and the report alone") {
  const TemporaryDirectory source, target;
  const std::string file = source / "ipam.db";
  make_backup(source.path(), file);
  const server::NodeSpec spec = standalone_in(target.path());
  const auto restored = restore(file, spec, 1000);
  REQUIRE_MESSAGE(restored.has_value(), (restored.has_value() ? "" : restored.error()));
  CHECK(restored->backup.loaded.position.index == 3);
  const auto files = open_restored(spec);
  REQUIRE_MESSAGE(files.has_value(), (files.has_value() ? "" : files.error()));
  const ipam::Counters& counters = files->state_machine.counters();
  CHECK(counters.next_allocation == 1003);
  CHECK(counters.next_network == 1002);
  CHECK(counters.now == 1'700'000'000'000);
  CHECK(files->last_audit_entry->revision == ipam::Revision(1004));
  CHECK(files->durable.compacted.index == raft::Index(1004));
  REQUIRE(files->durable.entries.size() == 1);
  CHECK(files->durable.entries[0].index == raft::Index(1005));
}

TEST_CASE("a restoration that was cut off between its files is no data directory to start on") {
  const TemporaryDirectory source, target;
  const std::string file = source / "ipam.db";
  make_backup(source.path(), file);
  const server::NodeSpec spec = standalone_in(target.path());
  fs::create_directory(target / "restoring");
  write_file(target / "restoring/raft.db", "rest of an attempt");
  write_file(target / "incoming.db", "rest of an attempt");
  REQUIRE(restore(file, spec).has_value());
  for (const char* name : {"raft.db", "raft.last"})  // as if the process had died before them
    fs::remove(target / name);
  const auto files = open_restored(spec);
  REQUIRE_FALSE(files.has_value());
  CHECK(says(files.error(), "raft.db is missing"));
}

TEST_CASE("ipam restore begins anew where an earlier one was cut off, and only there") {
  const TemporaryDirectory source, target;
  const std::string file = source / "ipam.db";
  make_backup(source.path(), file);
  REQUIRE(restore(file, standalone_in(target.path())).has_value());
  for (const char* name : {"raft.db", "raft.last"}) fs::remove(target / name);
  // Without the folder of the restoration it may be a node's that has lost its log.
  const RestoreCommand other = restore_by_command({file, "--data-dir", target.path()});
  CHECK(other.code == 1);
  CHECK(says(other.err, "already holds data (state.db)"));
  fs::create_directory(target / "restoring");
  write_file(target / "restoring/raft.db", "rest of an attempt");
  write_file(target / "state.db-wal", "rest of an attempt");
  const RestoreCommand done = restore_by_command({file, "--data-dir", target.path()});
  CHECK_MESSAGE(done.code == 0, done.err);
  CHECK(says(done.err, "starting the restore again"));
  CHECK(open_restored(standalone_in(target.path())).has_value());
  fs::remove(target / "raft.db");
  fs::remove(target / "state.db");
  write_file(target / "state.db-wal", "of another state.db");
  const RestoreCommand stale = restore_by_command({file, "--data-dir", target.path()});
  CHECK(says(stale.err, "already holds data (state.db-wal)"));
}

TEST_CASE("ipam restore makes a cluster of one, says how to go on, and touches no data") {
  const TemporaryDirectory source, target;
  const std::string file = source / "ipam.db";
  make_backup(source.path(), file);
  const std::vector<std::string> args = {file,        "--data-dir",   target.path(), "--node-id",
                                         "9",         "--cluster-id", "100",         "--raft-addr",
                                         "n9:5009"};
  const RestoreCommand done = restore_by_command(args);
  CHECK_MESSAGE(done.code == 0, done.err);
  CHECK(says(done.out, "as of revision 3, digest "));
  CHECK(says(done.out, "Node 9 of cluster 100 is its only member"));
  CHECK(says(done.out, "ipam server --cluster --config " + (target / "cluster.json")));
  const auto config = server::read_cluster_config(target / "cluster.json");
  REQUIRE(config.has_value());
  CHECK(config->node_id == 9);
  CHECK(config->join);
  CHECK(config->initial_members.empty());
  const std::string before = read_file(target / "state.db");
  const RestoreCommand again = restore_by_command(args);
  CHECK(again.code == 1);
  CHECK(says(again.err, "already holds data"));
  CHECK(read_file(target / "state.db") == before);
}

TEST_CASE("ipam restore refuses what is no backup, and options that do not go together") {
  const TemporaryDirectory source, target;
  const std::string file = source / "ipam.db";
  make_backup(source.path(), file);
  write_file(source / "cut.db", read_file(file).substr(0, 9000));
  const std::string directory = target / "new";
  CHECK(restore_by_command({source / "cut.db", "--data-dir", directory}).code == 1);
  CHECK(restore_by_command({source / "none.db", "--data-dir", directory}).code == 1);
  CHECK(restore_by_command({source.path(), "--data-dir", directory}).code == 1);
  CHECK(restore_by_command({file, "--data-dir", directory, "--gap", "1000000000001"}).code == 2);
  CHECK(restore_by_command({file, "--data-dir", directory, "--node-id", "2"}).code == 2);
  CHECK(restore_by_command({file, "--data-dir", directory, "--raft-addr", "here"}).code == 2);
  CHECK(restore_by_command({file, "--data-dir", directory, "--raft-addr", "h:1", "--node-id", "0"})
            .code == 2);
  CHECK(restore_by_command({"--data-dir", directory}).code == 2);
  CHECK_FALSE(fs::exists(directory));
  const RestoreCommand alone = restore_by_command({file, "--db", directory, "--output", "json"});
  CHECK_MESSAGE(alone.code == 0, alone.err);
  CHECK(says(alone.out, R"("revision":3,"digest":")"));
  CHECK_FALSE(fs::exists(directory + "/cluster.json"));
}
