// The API as commands call it: sends one request over a Connection, and turns every way in which it
// can go wrong into the one line and the exit code that the user gets.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/common/command_error.hpp"
#include "client/connection.hpp"
#include "client/request.hpp"

namespace cli {

using client::Query;

struct ListRequest {
  std::string path;
  Query query = {};
  // If it is set, at most this many objects are requested, one page after the other.
  std::optional<std::uint64_t> paged_limit = {};
};

class Client {
 public:
  // `connection` outlives the client. `server` is how messages call the other side.
  Client(client::Connection& connection, std::string server, std::string token)
      : connection_(connection), server_(std::move(server)), token_(std::move(token)) {}

  // `path` is what follows /api/v1, decoded. The body of a 2xx answer; all else is an error.
  std::expected<std::string, CommandError> get(std::string_view path, const Query& query = {});
  // The same where the server reads all that it has before it says something.
  std::expected<std::string, CommandError> get_after_work(std::string_view path);
  // The first `limit` objects of a list, as one array: page after page.
  std::expected<std::string, CommandError> get_first(std::string_view path, const Query& query,
                                                     std::uint64_t limit);
  // Passes a list to `take` as one JSON array, in pieces, until it ends or `take` returns false. If
  // a node fails during its response and there are other nodes, `restart` is called. If it returns
  // true, the caller has discarded the pieces and receives the list from its beginning.
  std::expected<void, CommandError> read_list(const ListRequest& request,
                                              const client::Connection::TakeBytes& take,
                                              const std::function<bool()>& restart);
  // Returns true if the latest read_list() stopped at its limit although the server had more.
  bool has_more_rows() const { return has_more_rows_; }
  // Hands the body of a 200 over as it comes, until it ends or `take` gives false.
  // Returns the status and the headers.
  std::expected<http::Response, CommandError> stream(std::string_view path, const Query& query,
                                                     const client::Connection::TakeBytes& take);
  // Returns as soon as the headers of a 200 have arrived. The caller reads the body when it likes.
  std::expected<std::unique_ptr<client::BodyReader>, CommandError> open(std::string_view path,
                                                                        const Query& query);
  // Like stream(), for a POST without a body that changes nothing and makes a file first.
  std::expected<http::Response, CommandError> stream_post(
      std::string_view path, const Query& query, const client::Connection::TakeBytes& take);
  std::expected<std::string, CommandError> post(std::string_view path,
                                                const boost::json::object& body);
  std::expected<std::string, CommandError> patch(std::string_view path,
                                                 const boost::json::object& body);
  std::expected<std::string, CommandError> remove(std::string_view path, const Query& query = {});

  // Reads a body that get() or post() gave. A list must hold objects alone.
  std::expected<boost::json::array, CommandError> list(std::string_view body) const;
  std::expected<boost::json::object, CommandError> object(std::string_view body) const;

  // Returns the response whatever its status is. refused() makes an error of it.
  std::expected<http::Response, CommandError> perform(http::Request request);
  CommandError refused(const http::Response& response) const;
  // The error for a response that does not have the expected form.
  CommandError not_ipam() const;

  // Lets errors name the options that the user gave. `arguments` outlives the client.
  void name_options_of(const Arguments& arguments) { arguments_ = &arguments; }
  // Lets errors name the origin of the URL, if that is not --server.
  void set_url_source(std::string source) { url_source_ = std::move(source); }
  // `read` returns the contents of local.token, or an empty string. The client calls it if a server
  // without tokens demands that file, which it may have written since the command began.
  void find_local_token_with(std::function<std::string()> read) { local_token_ = std::move(read); }
  // Adds consistency=stale to all later requests whose route accepts it.
  void read_stale() { is_stale_ = true; }
  // Adds this message to all later writes.
  void set_message(std::string message) { message_ = std::move(message); }
  // Returns true if the latest request failed because no leader confirmed a read.
  bool lacks_leader() const { return lacks_leader_; }
  // Returns true if the latest request failed only because no node was reachable and ready.
  bool is_unavailable() const { return is_unavailable_; }

  client::Connection& connection() { return connection_; }

  // Records the CIDR by which the user named a network, so that errors use it instead of the id.
  void remember_network(std::string id, std::string cidr) {
    networks_.emplace_back(std::move(id), std::move(cidr));
  }
  // The networks that a lookup has read, by ID, so that a card need not request them again.
  boost::json::object& known_networks() { return known_networks_; }
  // Adds a warning that is printed only if the command succeeds.
  void warn(std::string text) { warnings_.push_back(std::move(text)); }
  // Returns the texts of the Warning headers of all successful responses so far, but each text
  // only once. After a success, the warnings of warn() precede them.
  std::vector<std::string> take_warnings(bool has_succeeded);
  bool was_warned_of(std::string_view reason) const { return warning_reasons_.contains(reason); }

  // The revisions of the successful writes to the address plan, oldest first.
  const std::vector<std::string>& written_revisions() const { return written_revisions_; }

 private:
  using Wait = client::Connection::Wait;
  std::expected<http::Response, CommandError> exchange(
      http::Request request, const client::Connection::TakeBytes& take = nullptr,
      Wait wait = Wait::usual);
  std::expected<http::Response, CommandError> take_result(
      const http::Request& request, std::expected<http::Response, client::ConnectionError> result);
  CommandError error_of(const http::Request& request, const client::ConnectionError& error) const;
  CommandError error_of(const client::Problem& problem) const;
  std::string raft_port_hint(const http::Request& request,
                             const client::ConnectionError& error) const;
  // Returns the name by which people know an allocation, or an empty string.
  std::string host_of(const std::string& allocation_id);
  std::string reworded(const client::Problem& problem) const;
  // Adds the token, the message and the consistency.
  void complete(http::Request& request) const;
  std::expected<std::string, CommandError> send(http::Request request);
  std::expected<void, CommandError> read_pages(const ListRequest& request, std::uint64_t limit,
                                               const client::Connection::TakeBytes& take);
  void note_warning(const http::Response& response);
  std::string server_name() const;
  void note_write(const http::Request& request, const http::Response& response);

  client::Connection& connection_;
  const std::string server_;
  std::string token_;
  std::function<std::string()> local_token_;
  const Arguments* arguments_ = nullptr;
  std::string url_source_ = "--server";
  std::string message_;
  bool is_stale_ = false;
  bool lacks_leader_ = false;
  bool is_unavailable_ = false;
  bool has_more_rows_ = false;
  std::vector<std::string> warnings_;
  std::vector<std::string> server_warnings_;
  std::set<std::string, std::less<>> warning_reasons_;
  std::size_t taken_warnings_ = 0;
  std::vector<std::string> written_revisions_;
  std::vector<std::pair<std::string, std::string>> networks_;  // Each pair is an id and its CIDR.
  boost::json::object known_networks_;
};

}  // namespace cli
