#include "cli/client/client.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/route_table.hpp"
#include "base/ascii.hpp"
#include "base/text.hpp"
#include "cli/client/advice.hpp"
#include "cli/common/output.hpp"
#include "client/doubt.hpp"
#include "client/json.hpp"
#include "client/resend.hpp"
#include "client/silent_close.hpp"
#include "ipam/model/model.hpp"

namespace cli {

namespace {

// Of one request for a list: few of them, none of which takes long.
constexpr std::uint64_t page_size = 1000;

// Limits how often a list is requested if nodes fail while they send it.
constexpr int list_attempts_max = 5;

http::Request make_get(std::string_view path, const Query& query) {
  return client::api_request(http::Method::get, path, query);
}

// The Raft port closes every connection of a client without sending a byte. A server that crashes
// does so only once, so a request that is not repeated shows nothing.
bool may_be_raft_port(const http::Request& request, const client::ConnectionError& error) {
  const api::Route* const route = api::find_route(request);
  const bool is_repeated =
      client::is_read_only(request) || (route != nullptr && route->has(api::Trait::keyed));
  return is_repeated && !error.failures.empty() &&
         std::ranges::all_of(error.failures, [](const client::NodeFailure& failure) {
           return failure.message.ends_with(client::closed_without_response);
         });
}

std::string_view advice_in_doubt(const http::Request& request) {
  const api::Route* const route = api::find_route(request);
  if (route != nullptr && route->has(api::Trait::repeatable)) return "Trying again is safe";
  if (route != nullptr && route->has(api::Trait::keyed))
    return "Check `ipam audit` before you try again, or the change may be made twice";
  return request.path.starts_with("/api/v1/cluster/")
             ? "Check `ipam cluster status` before you try again"
             : "Check the current state before you try again";
}

}  // namespace

void Client::complete(http::Request& request) const {
  client::add_token(request, token_);
  if (request.method != http::Method::get) client::add_message(request, message_);
  const api::Route* const route = is_stale_ ? api::find_route(request) : nullptr;
  if (route != nullptr && route->has(api::Trait::reads_data))
    request.query += request.query.empty() ? "consistency=stale" : "&consistency=stale";
}

std::expected<http::Response, CommandError> Client::perform(http::Request request) {
  complete(request);
  auto response = take_result(request, connection_.perform(request));
  if (response) note_warning(*response);
  return response;
}

std::expected<std::string, CommandError> Client::get(std::string_view path, const Query& query) {
  return send(make_get(path, query));
}

std::expected<std::string, CommandError> Client::get_after_work(std::string_view path) {
  std::string body;
  const auto take = [&body](std::string_view bytes) {
    body += bytes;
    return true;
  };
  auto answer = exchange(make_get(path, {}), take, Wait::long_work);
  if (!answer) return std::unexpected(answer.error());
  return body;
}

std::expected<http::Response, CommandError> Client::stream(
    std::string_view path, const Query& query, const client::Connection::TakeBytes& take) {
  auto response = exchange(make_get(path, query), take);
  if (response) note_warning(*response);
  return response;
}

std::expected<std::unique_ptr<client::BodyReader>, CommandError> Client::open(std::string_view path,
                                                                              const Query& query) {
  http::Request request = make_get(path, query);
  complete(request);
  auto opened = connection_.open(request);
  if (!opened) return std::unexpected(error_of(request, opened.error()));
  if (!opened->body) return std::unexpected(refused(opened->head));
  return std::move(opened->body);
}

std::expected<http::Response, CommandError> Client::stream_post(
    std::string_view path, const Query& query, const client::Connection::TakeBytes& take) {
  const auto receive = [&](std::string_view bytes) {
    if (!bytes.empty() && connection_.node_in_use().empty()) connection_.keep_streaming_node();
    return take(bytes);
  };
  return exchange(client::api_request(http::Method::post, path, query), receive, Wait::long_work);
}

std::expected<std::string, CommandError> Client::post(std::string_view path,
                                                      const boost::json::object& body) {
  http::Request request = client::api_request(http::Method::post, path);
  if (body.empty()) return send(std::move(request));
  return send(
      client::with_body(std::move(request), "application/json", boost::json::serialize(body)));
}

std::expected<std::string, CommandError> Client::patch(std::string_view path,
                                                       const boost::json::object& body) {
  return send(client::with_body(client::api_request(http::Method::patch, path),
                                "application/merge-patch+json", boost::json::serialize(body)));
}

std::expected<std::string, CommandError> Client::remove(std::string_view path, const Query& query) {
  return send(client::api_request(http::Method::delete_, path, query));
}

std::expected<std::string, CommandError> Client::get_first(std::string_view path,
                                                           const Query& query,
                                                           std::uint64_t limit) {
  std::string list;
  const auto read = read_pages({std::string(path), query}, limit, [&list](std::string_view bytes) {
    list += bytes;
    return true;
  });
  if (!read) return std::unexpected(read.error());
  return list;
}

std::expected<void, CommandError> Client::read_pages(const ListRequest& request,
                                                     std::uint64_t limit,
                                                     const client::Connection::TakeBytes& take) {
  std::string cursor;
  bool is_empty = true;
  do {
    const std::uint64_t count = std::min(limit, page_size);
    Query page = request.query;
    page.emplace_back("limit", fmt::format_int(count).str());
    if (!cursor.empty()) page.emplace_back("cursor", cursor);
    auto answer = exchange(make_get(request.path, page));
    if (!answer) return std::unexpected(answer.error());
    note_warning(*answer);
    const std::string& body = answer->body;
    if (!body.starts_with('[') || !body.ends_with(']')) return std::unexpected(not_ipam());
    const std::string_view objects = std::string_view(body).substr(1, body.size() - 2);
    if (!objects.empty() && !(take(is_empty ? "[" : ",") && take(objects))) return {};
    is_empty = is_empty && objects.empty();
    limit -= count;
    cursor = client::next_cursor(*answer);
  } while (limit > 0 && !cursor.empty());
  has_more_rows_ = !cursor.empty();
  take(is_empty ? "[]" : "]");
  return {};
}

std::expected<void, CommandError> Client::read_list(const ListRequest& request,
                                                    const client::Connection::TakeBytes& take,
                                                    const std::function<bool()>& restart) {
  has_more_rows_ = false;
  if (request.paged_limit) return read_pages(request, *request.paged_limit, take);
  const bool has_other_node = !connection_.node_in_use().empty();
  for (int attempt = 1;; ++attempt) {
    bool has_begun = false;
    const auto answer = stream(request.path, request.query, [&](std::string_view bytes) {
      has_begun = has_begun || !bytes.empty();
      if (has_begun && !has_other_node) connection_.keep_streaming_node();
      return take(bytes);
    });
    if (answer) {
      note_warning(*answer);
      if (answer->status != 200) take(answer->body);
      return {};
    }
    // The connection tries the other nodes itself until the first byte of the list arrives.
    if (!has_begun || !has_other_node || attempt == list_attempts_max || !restart())
      return std::unexpected(answer.error());
  }
}

std::expected<std::string, CommandError> Client::send(http::Request request) {
  auto answer = exchange(std::move(request));
  if (!answer) return std::unexpected(answer.error());
  note_warning(*answer);
  return std::move(answer->body);
}

void Client::note_warning(const http::Response& response) {
  // The header has a code, an agent and the text (RFC 7234 §5.5), which is a JSON string.
  for (const http::Header& header : response.headers) {
    if (base::equal_ignoring_case(header.name, "X-Ipam-Warning-Reason"))
      for (const std::string_view item : base::split_list(header.value))
        warning_reasons_.emplace(item.substr(item.find('=') + 1));
    if (!base::equal_ignoring_case(header.name, "Warning")) continue;
    const std::size_t begin = std::min(header.value.find('"'), header.value.size());
    std::string text = client::string_of(client::parse_or_null(header.value.substr(begin)));
    if (text.empty()) text = header.value;  // A proxy has added this header or joined several.
    client::Problem warning;
    warning.detail = std::move(text);
    text = in_cli_terms(warning, [](const std::string&) { return false; });
    // A command may send a dry run before its write.
    if (std::ranges::count(server_warnings_, text) == 0)
      server_warnings_.push_back(std::move(text));
  }
}

std::vector<std::string> Client::take_warnings(bool has_succeeded) {
  std::vector<std::string> all = has_succeeded ? warnings_ : std::vector<std::string>();
  while (taken_warnings_ < server_warnings_.size())
    all.push_back(server_warnings_[taken_warnings_++]);
  return all;
}

std::expected<http::Response, CommandError> Client::exchange(
    http::Request request, const client::Connection::TakeBytes& take, Wait wait) {
  complete(request);
  auto response = take_result(
      request, take ? connection_.stream(request, wait, take) : connection_.perform(request));
  if (!response || (response->status >= 200 && response->status <= 299)) return response;
  const client::Problem problem = client::read_problem(*response);
  if (problem.cause == "LOCAL_TOKEN_NEEDED" && local_token_) {
    token_ = std::exchange(local_token_, nullptr)();
    std::erase_if(request.headers, [](const http::Header& header) {
      return header.name == "Authorization" || header.name == "X-Ipam-Message";
    });
    return exchange(std::move(request), take, wait);
  }
  CommandError error = error_of(problem);
  const std::string& id = problem.holder;
  if (ipam::parse_allocation_id(id) && problem.reason != "HOSTNAME_IN_USE")
    error.message = with_host(std::move(error.message), id, printable(host_of(id)));
  return std::unexpected(std::move(error));
}

// The stored text of an error has only the id, because it must be the same in every retry.
std::string Client::host_of(const std::string& allocation_id) {
  http::Request request = make_get("/allocations/" + allocation_id, {{"consistency", "stale"}});
  complete(request);
  const auto response = connection_.perform(request);
  if (!response || response->status != 200) return {};
  const boost::json::value allocation = client::parse_or_null(response->body);
  for (const std::string_view key : {"hostname", "name", "owner"}) {
    const std::string_view text = client::view_of(client::member(allocation, key));
    if (!text.empty()) return std::string(text);
  }
  return {};
}

std::expected<http::Response, CommandError> Client::take_result(
    const http::Request& request, std::expected<http::Response, client::ConnectionError> result) {
  lacks_leader_ = !result && result.error().lacks_leader &&
                  (client::is_read_only(request) ||
                   result.error().kind != client::ConnectionError::Kind::no_answer);
  const auto is_temporary = [](const client::NodeFailure& failure) {
    return !failure.problem || failure.problem->status >= 500;
  };
  is_unavailable_ = !result && std::ranges::all_of(result.error().failures, is_temporary);
  if (const auto doubt = client::describe_doubt(request, result)) {
    CommandError error = failed(printable(*doubt));
    error.is_in_doubt = true;
    if (!result) error.message += raft_port_hint(request, result.error());
    error.message += fmt::format(". {}", advice_in_doubt(request));
    return std::unexpected(std::move(error));
  }
  if (!result) return std::unexpected(error_of(request, result.error()));
  note_write(request, *result);
  return std::move(*result);
}

// The header is missing if there is nothing to undo.
void Client::note_write(const http::Request& request, const http::Response& response) {
  if (client::is_read_only(request)) return;
  if (const std::string* const revision = response.header("X-Ipam-Undo-Revision"))
    written_revisions_.push_back(printable(*revision));
}

CommandError Client::refused(const http::Response& response) const {
  return error_of(client::read_problem(response));
}

CommandError Client::error_of(const http::Request& request,
                              const client::ConnectionError& error) const {
  using Kind = client::ConnectionError::Kind;
  // If there is only one server, the user needs its explanation but not its name.
  const bool is_one_refusal = connection_.node_in_use().empty() && error.failures.size() == 1 &&
                              error.failures[0].problem.has_value();
  const auto reword = [this](const client::Problem& problem) { return reworded(problem); };
  CommandError result = is_one_refusal ? error_of(*error.failures[0].problem)
                                       : failed(printable(describe(error, reword)));
  const auto is_gone = [](const client::NodeFailure& failure) {
    return failure.problem && failure.problem->status == 410;
  };
  if (!error.failures.empty() && std::ranges::all_of(error.failures, is_gone)) result.status = 410;
  if (error.kind == Kind::not_reachable) {
    result.code = ExitCode::not_reachable;
    result.message +=
        fmt::format(" (is `ipam server` running at that address, and is {} correct?)", url_source_);
  }
  result.message += raft_port_hint(request, error);
  return result;
}

std::string Client::raft_port_hint(const http::Request& request,
                                   const client::ConnectionError& error) const {
  if (!may_be_raft_port(request, error)) return {};
  return fmt::format(" (does {} have the Raft port instead of the API's port?)", url_source_);
}

CommandError Client::error_of(const client::Problem& problem) const {
  if (!problem.detail.empty())
    return {ExitCode::failed, printable(reworded(problem)), problem.status, problem.holder,
            problem.can_force, problem.reason};
  const std::string_view phrase = http::reason_phrase(problem.status);  // may be empty
  return {ExitCode::failed,
          fmt::format("{} returned {}{}{}", server_name(), problem.status,
                      phrase.empty() ? "" : " ", phrase),
          problem.status};
}

std::string Client::reworded(const client::Problem& problem) const {
  // The server gives the same response to a missing token and to an unknown one.
  if (problem.cause == "TOKEN_UNKNOWN" && !token_.empty())
    return "a valid token is needed: the one that was sent is revoked, mistyped or for another "
           "server. Check it, or create a new one";
  std::string text = in_cli_terms(problem, [this](const std::string& option) {
    return arguments_ != nullptr && arguments_->has(option);
  });
  for (const auto& [id, cidr] : networks_) text = with_cidr(std::move(text), id, cidr);
  return text;
}

std::string Client::server_name() const {
  const std::string node = connection_.node_in_use();
  return node.empty() ? server_ : node;
}

CommandError Client::not_ipam() const {
  return failed(
      fmt::format("the response from {} does not look like an ipam response; check the URL in {}",
                  server_name(), url_source_));
}

std::expected<boost::json::array, CommandError> Client::list(std::string_view body) const {
  boost::json::value value = client::parse_or_null(body);
  if (!value.is_array()) return std::unexpected(not_ipam());
  const boost::json::array& items = value.as_array();
  const bool objects = std::all_of(items.begin(), items.end(),
                                   [](const boost::json::value& item) { return item.is_object(); });
  if (!objects) return std::unexpected(not_ipam());
  return std::move(value.as_array());
}

std::expected<boost::json::object, CommandError> Client::object(std::string_view body) const {
  boost::json::value value = client::parse_or_null(body);
  if (!value.is_object()) return std::unexpected(not_ipam());
  return std::move(value.as_object());
}

}  // namespace cli
