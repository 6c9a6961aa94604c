#include "app/unmade_database.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <utility>
#include <variant>

#include "api/core/action.hpp"
#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"

namespace server {
namespace {

bool changes_something(const http::Request& request) {
  return api::proposes_command(api::route(request).body);
}

bool needs_stored_data(const http::Request& request) {
  const api::Route* const route = api::find_route(request);
  return route != nullptr && (route->pattern == "/cluster/backup" || route->pattern == "/export" ||
                              route->pattern == "/audit/verify");
}

}  // namespace

bool has_database(const std::filesystem::path& directory) {
  for (const char* name : {"raft.db", "state.db", "cluster.json", "cluster.secret"}) {
    std::error_code ec;
    if (std::filesystem::status(directory / name, ec).type() !=
        std::filesystem::file_type::not_found)
      return true;
  }
  return false;
}

bool is_hidden(const std::filesystem::path& directory) {
  std::error_code ec;
  (void)std::filesystem::status(directory, ec);
  return ec == std::errc::permission_denied;
}

UnmadeDatabase::~UnmadeDatabase() {
  connection_.reset();
  std::error_code ec;
  if (!empty_directory_.empty()) std::filesystem::remove_all(empty_directory_, ec);
}

std::expected<std::unique_ptr<client::Connection>, std::string> UnmadeDatabase::open_empty() {
  std::error_code ec;
  std::string path = std::filesystem::temp_directory_path(ec) / "ipam-empty-XXXXXX";
  if (ec || ::mkdtemp(path.data()) == nullptr)
    return std::unexpected(fmt::format("cannot create a temporary directory: {}",
                                       ec ? ec.message() : std::strerror(errno)));
  empty_directory_ = path;
  return open_(path);
}

std::expected<client::Connection*, std::string> UnmadeDatabase::connection_for(
    const http::Request& request) {
  const std::string where = std::filesystem::absolute(data_dir_);
  if (!is_made_ && needs_stored_data(request))
    return std::unexpected(
        fmt::format("there is no database in {}. Name the data directory with --db "
                    "DIR, or a server with --server URL",
                    where));
  const bool makes_it = !is_made_ && changes_something(request);
  if (makes_it || !connection_) {
    auto opened = makes_it ? open_(data_dir_) : open_empty();
    if (!opened) return std::unexpected(opened.error());
    connection_ = std::move(*opened);
    is_made_ = makes_it;
    note_(makes_it ? fmt::format("created a new database in {}", where)
                   : fmt::format("there is no database in {}; the first write creates one. To use "
                                 "an existing database, pass --server URL or --db DIR",
                                 where));
  }
  return connection_.get();
}

std::expected<http::Response, client::ConnectionError> UnmadeDatabase::perform(
    const http::Request& request) {
  const auto connection = connection_for(request);
  if (!connection)
    return http::with_rendered_body(api::problem_for_status(500, connection.error()));
  return (*connection)->perform(request);
}

std::expected<http::Response, client::ConnectionError> UnmadeDatabase::stream(
    const http::Request& request, Wait wait, const TakeBytes& take) {
  const auto connection = connection_for(request);
  if (!connection)
    return http::with_rendered_body(api::problem_for_status(500, connection.error()));
  return (*connection)->stream(request, wait, take);
}

}  // namespace server
