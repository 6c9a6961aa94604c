// `ipam backup` and `ipam backup verify`. (`ipam restore` is server's: it makes a data directory.)
#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <optional>
#include <set>
#include <sys/stat.h>

#include "base/text.hpp"
#include "cli/commands.hpp"
#include "cli/common/draft_file.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/backup_series.hpp"
#include "cli/support/backup_stream.hpp"
#include "cli/view.hpp"

namespace cli {

namespace {

constexpr std::uint64_t progress_step_bytes = 16u << 20;
// This is more than ten years of hourly backups.
constexpr std::uint64_t kept_backups_max = 100'000;

// How much has come, on a terminal.
class Progress {
 public:
  explicit Progress(Io& io) : io_(io) {}
  ~Progress() {
    if (shown_bytes_ > 0) io_.err << '\n';
  }
  void add(std::size_t bytes) {
    bytes_ += bytes;
    if (!io_.takes_notes || io_.width == 0 || bytes_ - shown_bytes_ < progress_step_bytes) return;
    shown_bytes_ = bytes_;
    io_.err << fmt::format("\rreceived {} MiB", bytes_ >> 20) << std::flush;
  }

 private:
  Io& io_;
  std::uint64_t bytes_ = 0;
  std::uint64_t shown_bytes_ = 0;
};

View backup_view(const std::string& file, const BackupFacts& facts) {
  const boost::json::object backup{{"file", file},
                                   {"revision", facts.revision},
                                   {"digest", facts.digest},
                                   {"audit_hash", facts.audit_hash},
                                   {"bytes", facts.bytes},
                                   {"vrfs", facts.vrfs},
                                   {"networks", facts.networks},
                                   {"allocations", facts.allocations},
                                   {"audit_entries", facts.audit_entries},
                                   {"rows", facts.rows}};
  Card card({.subject = file == "-" ? "Backup" : "Backup " + file, .state = "intact"});
  const auto counted = [](std::uint64_t count, const char* one, const char* several) {
    return fmt::format("{} {}", count, count == 1 ? one : several);
  };
  card.fact("Holds",
            fmt::format("{}, {}, {}, {}", counted(facts.vrfs, "VRF", "VRFs"),
                        counted(facts.networks, "network", "networks"),
                        counted(facts.allocations, "active allocation", "active allocations"),
                        counted(facts.audit_entries, "audit entry", "audit entries")));
  card.fact("Revision", std::to_string(facts.revision));
  card.fact("Size", fmt::format("{} bytes, {} rows checked", facts.bytes, facts.rows));
  card.fact("Digest", facts.digest);
  card.fact("Audit hash", facts.audit_hash);
  const std::string text = piped::backup(backup);
  return {.json = boost::json::serialize(backup), .csv = text, .piped = text, .for_people = card};
}

bool is_there(const std::string& file) {
  struct stat status {};
  return ::lstat(file.c_str(), &status) == 0;
}

std::expected<std::uint64_t, UsageError> backups_to_keep(const Arguments& arguments) {
  return parse_number("--keep", *arguments.get("keep"), 1, kept_backups_max);
}

// A missing directory is not created, because it may be on a disk that is not mounted.
CommandResult check_series(const Arguments& arguments) {
  if (const auto count = backups_to_keep(arguments); !count)
    return std::unexpected(usage(count.error()));
  if (arguments.has("force"))
    return std::unexpected(usage("--keep and --force cannot be combined"));
  std::error_code ec;
  if (std::filesystem::is_directory(arguments.positional(0), ec)) return {};
  return std::unexpected(usage(fmt::format("--keep needs an existing directory, but {} is not one",
                                           arguments.positional(0))));
}

CommandResult check_backup(const Arguments& arguments) {
  if (arguments.has("keep")) return check_series(arguments);
  const std::string& file = arguments.positional(0);
  std::error_code ec;
  if (file != "-" && std::filesystem::is_directory(file, ec))
    return std::unexpected(
        failed(fmt::format("{} is a directory. Give the path of a file "
                           "instead, or add --keep N",
                           file)));
  // Writing to a disk destroys its contents, just like replacing a file.
  const bool holds_data = is_stream(file) ? file != "-" && std::filesystem::is_block_file(file, ec)
                                          : is_there(file);
  if (holds_data && !arguments.has("force"))
    return std::unexpected(
        failed(fmt::format("{} already exists; choose another file, or replace it "
                           "with --force",
                           file)));
  return {};
}

template <class Number>
std::optional<Number> number_in_header(const http::Response& head, std::string_view name) {
  const std::string* const value = head.header(name);
  return value != nullptr ? base::parse_integer<Number>(*value) : std::nullopt;
}

// What was received is checked as what lies on the disk, against what the server said of it.
CommandResult check_received(Context& context, const DraftFile& draft,
                             const http::Response& head, BackupFacts& facts) {
  const auto checksum = number_in_header<std::uint32_t>(head, "X-Ipam-Crc32c");
  const auto rows = number_in_header<std::uint64_t>(head, "X-Ipam-Verified-Rows");
  if (!checksum || !rows) return std::unexpected(context.client.not_ipam());
  auto checked = context.hooks.check_download(draft.draft(), *checksum, *rows);
  if (!checked)
    return std::unexpected(failed("the downloaded backup failed its check: " + checked.error()));
  facts = std::move(*checked);
  const std::string* const revision = head.header("X-Ipam-Revision");
  const std::string* const digest = head.header("X-Ipam-Digest");
  if (revision == nullptr || digest == nullptr ||
      *revision != fmt::format_int(facts.revision).str() || *digest != facts.digest)
    return std::unexpected(failed(fmt::format(
        "the downloaded backup does not match what the server sent: the backup has revision {} and "
        "digest (data checksum) {}, but the server reported revision {} and digest {}. Run `ipam "
        "backup` again",
        facts.revision, facts.digest, revision ? printable(*revision) : "none",
        digest ? printable(*digest) : "none")));
  return {};
}

// Downloads the backup into `draft` and checks it. `sender` stays unset if nothing has arrived.
CommandResult receive_from_one_node(Context& context, DraftFile& draft, BackupFacts& facts,
                                    std::optional<std::string>& sender) {
  if (!draft.error().empty()) return std::unexpected(failed(draft.error()));
  std::expected<http::Response, CommandError> head = http::Response();
  {
    Progress progress(context.io);
    const auto take = [&](std::string_view bytes) {
      if (!sender) sender = context.client.connection().node_in_use();
      progress.add(bytes.size());
      return draft.write(bytes);
    };
    head = context.client.stream_post("/cluster/backup", {}, take);
  }
  if (!draft.error().empty()) return std::unexpected(failed(draft.error()));
  if (!head) return std::unexpected(head.error());
  if (!draft.sync()) return std::unexpected(failed(draft.error()));
  return check_received(context, draft, *head, facts);
}

// Creates the draft of `file`. If a node sends an unusable backup, the other nodes are tried.
CommandResult receive_backup(Context& context, const std::string& file,
                             std::optional<DraftFile>& draft, BackupFacts& facts) {
  client::Connection& connection = context.client.connection();
  std::set<std::string> tried;
  while (true) {
    DraftFile& attempt = draft.emplace(file);
    std::optional<std::string> sender;
    auto received = receive_from_one_node(context, attempt, facts, sender);
    // If nothing has arrived, the connection has already tried every node.
    if (received || !attempt.error().empty() || !sender || !tried.insert(*sender).second ||
        !connection.leave_streaming_node() || tried.contains(connection.node_in_use()))
      return received;
    context.client.warn("another node was used after this failure: " + received.error().message);
  }
}

CommandResult back_up_to_file(Context& context, const std::string& file) {
  const std::filesystem::path folder = std::filesystem::absolute(file).parent_path();
  std::error_code unknown;
  if (std::filesystem::exists(folder / "raft.db", unknown))
    return std::unexpected(
        failed(fmt::format("{} is the data directory of a node, and the node deletes "
                           "unknown files there; choose a file elsewhere",
                           folder.string())));
  std::optional<DraftFile> draft;
  BackupFacts facts;
  if (auto received = receive_backup(context, file, draft, facts); !received) return received;
  if (!draft->finish(context.arguments.has("force")))
    return std::unexpected(failed(draft->error()));
  return print(context, backup_view(file, facts));
}

// Nothing is written to the stream before the complete backup has been checked.
CommandResult back_up_to_stream(Context& context, const std::string& name) {
  const auto output = OutputStream::open(name, context.io);
  if (!output) return std::unexpected(failed(output.error()));
  BackupFacts facts;
  std::ifstream checked;
  {
    // The file is deleted while it is open, so that killing a blocked command leaves no copy.
    const auto scratch = ScratchDirectory::make();
    if (!scratch) return std::unexpected(failed(scratch.error()));
    std::optional<DraftFile> draft;
    if (auto received = receive_backup(context, (*scratch)->file(), draft, facts); !received)
      return received;
    checked.open(draft->draft(), std::ios::binary);
  }
  if (const auto copied = (*output)->copy_from(checked); !copied)
    return std::unexpected(failed(copied.error()));
  Io report{(*output)->is_standard_output() ? context.io.err : context.io.out, context.io.err};
  return print(report, context.format, backup_view(name, facts));
}

// Nothing is deleted before the new backup is verified and durable.
CommandResult back_up_to_series(Context& context, const std::string& directory) {
  const auto series = BackupSeries::open(directory);
  if (!series) return std::unexpected(failed(series.error()));
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  const std::string file = (*series)->next_file(now.count());
  if (auto saved = back_up_to_file(context, file); !saved) return saved;
  const BackupCluster own = context.hooks.cluster_of_backup(file);
  const std::size_t foreign = (*series)->exclude([&](const std::string& earlier) {
    const std::string cluster = context.hooks.cluster_of_backup(earlier).identity;
    return !cluster.empty() && cluster != own.identity;
  });
  if (foreign > 0)
    context.client.warn(fmt::format(
        "{} also holds backups of another cluster ({} in all), which were not deleted. Check that "
        "the server has the right data, and then move those files away",
        directory, foreign));
  const std::size_t later = (*series)->exclude([&](const std::string& earlier) {
    return context.hooks.cluster_of_backup(earlier).epoch > own.epoch;
  });
  if (later > 0)
    context.client.warn(fmt::format(
        "{} also holds backups of a later cluster epoch ({} in all), which were not deleted. A "
        "recovery or a restore may have replaced this server. Check that it has the right data, "
        "and then move those files away",
        directory, later));
  const auto kept = (*series)->keep_earlier(*backups_to_keep(context.arguments) - 1);
  if (!kept) return std::unexpected(failed(kept.error()));
  return {};
}

CommandResult make_backup(Context& context) {
  const std::string& name = context.arguments.positional(0);
  if (context.arguments.has("keep")) return back_up_to_series(context, name);
  return is_stream(name) ? back_up_to_stream(context, name) : back_up_to_file(context, name);
}

std::expected<BackupFacts, std::string> check_stream(const std::string& name, const Hooks& hooks,
                                                     Io& io) {
  const auto scratch = ScratchDirectory::make();
  if (!scratch) return std::unexpected(scratch.error());
  DraftFile draft((*scratch)->file());
  const auto read =
      read_pieces(name, io, [&draft](std::string_view bytes) { return draft.write(bytes); });
  if (!read) return std::unexpected(read.error());
  if (!draft.error().empty()) return std::unexpected(draft.error());
  auto facts = hooks.check_backup(draft.draft());
  if (!facts) return std::unexpected(about_source(facts.error(), draft.draft(), name));
  return facts;
}

CommandResult verify_backup(const Arguments& arguments, OutputFormat format, const Hooks& hooks,
                            Io& io) {
  const std::string& file = arguments.positional(0);
  const auto facts = is_stream(file) ? check_stream(file, hooks, io) : hooks.check_backup(file);
  if (!facts) return std::unexpected(failed(facts.error()));
  return print(io, format, backup_view(file, *facts));
}

}  // namespace

std::vector<Command> backup_commands() {
  return {
      {{"backup",
        "Back up all data to a file and verify it.",
        {{"FILE",
          "new file to write the backup to, or - for standard output. A pipe or a device also "
          "works. With --keep, give a directory instead"}},
        {{"force", 0, "", "overwrite the file if it exists"},
         {"keep", 0, "N",
          "keep only the newest N backups. FILE must then be a directory, in which ipam writes "
          "each backup with the time in its name"},
         {"stale", 0, "",
          "save the data of a cluster node that has no leader, or of a stopped one that --db "
          "names. The backup may lack recent changes"}},
        {"ipam backup ipam.db --server http://localhost:8081", "ipam backup ipam.db --force",
         "ipam backup - | gzip > ipam.db.gz", "ipam backup . --keep 14"}},
       check_backup,
       make_backup},
      {{"backup verify",
        "Check that a backup is complete and intact.",
        {{"FILE", "a backup file, a pipe, or - for standard input"}},
        {},
        {"ipam backup verify ipam.db", "ipam backup verify ipam.db --output json",
         "gunzip -c ipam.db.gz | ipam backup verify -"}},
       nullptr,
       nullptr,
       false,
       verify_backup},
  };
}

}  // namespace cli
