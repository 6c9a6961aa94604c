// POST /cluster/backup and /cluster/snapshot: of the files of the node that is asked.
#include <fmt/format.h>

#include "api/core/json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"

namespace api {

namespace {

http::Response refusal(const BackupFailure& failure) {
  switch (failure.reason) {
    case BackupFailure::Reason::too_many:
      return problem(Problem::overloaded, failure.detail +
          "; try again when a running backup has finished");
    case BackupFailure::Reason::no_room:
      return problem(Problem::insufficient_storage, failure.detail +
          "; free some disk space, or use another node");
    case BackupFailure::Reason::failed: break;
  }
  return problem(Problem::internal_error, failure.detail);
}

http::Response render_backup(const std::expected<Backup, BackupFailure>& made) {
  if (!made) return refusal(made.error());
  http::Response response;
  response.content_type = "application/vnd.sqlite3";
  const std::string revision = fmt::format_int(made->revision).str();
  response.headers.push_back(
      {"Content-Disposition", fmt::format("attachment; filename=\"ipam-{}.db\"", revision)});
  response.headers.push_back({"X-Ipam-Revision", revision});
  response.headers.push_back({"X-Ipam-Digest", digest_text(made->digest)});
  response.headers.push_back({"X-Ipam-Crc32c", fmt::format_int(made->checksum).str()});
  response.headers.push_back({"X-Ipam-Verified-Rows", fmt::format_int(made->rows).str()});
  response.stream = made->body;
  response.stream_bytes = made->bytes;
  return response;
}

http::Response render_cut(const LogCut& cut) {
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.count("durable_index", cut.durable_index);
  json.count("snapshot_index", cut.snapshot_index);
  json.end_object();
  return json_response(200, std::move(body));
}

Body create_backup(const Call& call) {
  return MakeBackup{call.consistency, render_backup};
}

Body create_snapshot(const Call&) {
  return CutLog{render_cut};
}

}  // namespace

Routes backup_routes() {
  using enum Problem;
  return {
      {.method = http::Method::post,
       .pattern = "/cluster/backup",
       .handler = create_backup,
       .access = for_backups,
       .traits = Trait::reads_data,
       .group = "cluster",
       .summary = "Download a backup of this node's state as one SQLite database",
       .returns = "@application/vnd.sqlite3",
       .problems = {invalid_parameter, insufficient_storage, overloaded}},
      {.method = http::Method::post,
       .pattern = "/cluster/snapshot",
       .handler = create_snapshot,
       .access = for_admins,
       .group = "cluster",
       .summary = "Write the applied state to disk and compact the Raft log",
       .returns = "LogCut",
       .problems = {shutting_down}},
  };
}

}  // namespace api
