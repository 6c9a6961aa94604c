#include "cli/client/client.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/route_table.hpp"
#include "base/ascii.hpp"
#include "cli/client/advice.hpp"
#include "cli/common/output.hpp"
#include "client/endpoint.hpp"
#include "client/resend.hpp"

namespace cli {

namespace {

// With half a second between them: an election takes less than a second, a restart a few.
constexpr int attempts_max = 40;

// Of one request for a list: few of them, none of which takes long.
constexpr std::uint64_t page_size = 1000;

// Limits how often a list is requested if nodes fail while they send it.
constexpr int list_attempts_max = 5;

// Of the Link to the next page; empty where there is none.
std::string cursor_of(const http::Response& response) {
  constexpr std::string_view name = "cursor=";
  const std::string* const link = response.header("Link");
  const std::size_t at = link ? link->rfind(name) : std::string::npos;
  if (at == std::string::npos) return {};
  const std::size_t begin = at + name.size();
  return link->substr(begin, link->find_first_of("&>", begin) - begin);
}

http::Request make_request(http::Method method, std::string_view path) {
  http::Request request;
  request.method = method;
  request.path = fmt::format("/api/v1{}", path);
  request.headers.push_back({"Accept", "application/json"});
  return request;
}

http::Request make_get(std::string_view path, const Query& query) {
  http::Request request = make_request(http::Method::get, path);
  for (const auto& [name, value] : query) {
    if (!request.query.empty()) request.query += "&";
    request.query += client::percent_encode(name) + "=" + client::percent_encode(value);
  }
  return request;
}

// `doubt` is appended if the request may have been applied.
CommandError error_of_connection(const client::ConnectionError& error,
                                 std::string_view doubt = {}) {
  if (error.kind == client::ConnectionError::Kind::not_reachable) {
    return {ExitCode::not_reachable,
            error.message +
                " (is `ipam server` running at that address, and is --server correct?)"};
  }
  if (error.kind == client::ConnectionError::Kind::unavailable) return failed(error.message);
  return failed(fmt::format("{}{}", error.message, doubt));
}

}  // namespace

http::Request text_post(std::string_view path, std::string query, std::string_view content_type,
                        std::string body) {
  http::Request request = make_request(http::Method::post, path);
  request.query = std::move(query);
  request.headers.push_back({"Content-Type", std::string(content_type)});
  request.body = std::move(body);
  return request;
}

void Client::complete(http::Request& request) const {
  if (!token_.empty()) request.headers.push_back({"Authorization", "Bearer " + token_});
  const api::Route* const route = is_stale_ ? api::find_route(request) : nullptr;
  if (route != nullptr && route->has(api::Trait::reads_data))
    request.query += request.query.empty() ? "consistency=stale" : "&consistency=stale";
}

base::Result<http::Response, CommandError> Client::post_exactly_once(
    http::Request request, const std::string& key, const std::function<void()>& pause) {
  complete(request);
  request.headers.push_back({"Idempotency-Key", key});
  ASSERT(client::is_safe_to_resend(request));
  bool is_unknown = false;  // an attempt may have been carried out
  for (int attempt = 1;; ++attempt) {
    auto answer = connection_.perform(request);
    is_unknown =
        is_unknown || (answer ? client::is_in_doubt(*answer)
                              : answer.error().kind == client::ConnectionError::Kind::no_answer);
    if (answer) {
      note_write(request, *answer);
      note_warning(*answer);
    }
    const bool is_known = answer && answer->status != 503 && !client::is_in_doubt(*answer);
    const bool is_last =
        answer ? is_known && !client::is_held_up(*answer) : answer.error().is_final;
    if (answer && is_last && !(is_unknown && client::is_about_sender(*answer)))
      return std::move(*answer);
    if (!is_last && attempt < attempts_max) {
      pause();
      continue;
    }
    CommandError error = answer ? refused(*answer)
                                : CommandError{ExitCode::not_reachable, answer.error().message};
    if (!answer && answer.error().kind == client::ConnectionError::Kind::unavailable)
      error.code = ExitCode::failed;
    if (is_unknown) {
      error.code = ExitCode::failed;
      error.message +=
          "; the change may or may not have been made, so check the current state before you try "
          "again";
    }
    return base::fail(std::move(error));
  }
}

base::Result<std::string, CommandError> Client::get(std::string_view path, const Query& query) {
  return send(make_get(path, query));
}

base::Result<std::string, CommandError> Client::get_after_work(std::string_view path) {
  std::string body;
  const auto take = [&body](std::string_view bytes) {
    body += bytes;
    return true;
  };
  auto answer = exchange(make_get(path, {}), take, Wait::long_work);
  if (!answer) return base::fail(answer.error());
  return body;
}

base::Result<http::Response, CommandError> Client::stream(
    std::string_view path, const Query& query, const client::Connection::TakeBytes& take) {
  return exchange(make_get(path, query), take);
}

base::Result<std::unique_ptr<client::BodyReader>, CommandError> Client::open(std::string_view path,
                                                                             const Query& query) {
  http::Request request = make_get(path, query);
  complete(request);
  auto opened = connection_.open(request);
  if (!opened) return base::fail(error_of_connection(opened.error()));
  if (!opened->body) return base::fail(refused(opened->head));
  return std::move(opened->body);
}

base::Result<http::Response, CommandError> Client::stream_post(
    std::string_view path, const Query& query, const client::Connection::TakeBytes& take) {
  http::Request request = make_get(path, query);
  request.method = http::Method::post;
  return exchange(std::move(request), take, Wait::long_work);
}

base::Result<std::string, CommandError> Client::post(std::string_view path,
                                                     const boost::json::object& body) {
  http::Request request = make_request(http::Method::post, path);
  if (!body.empty()) {
    request.headers.push_back({"Content-Type", "application/json"});
    request.body = boost::json::serialize(body);
  }
  return send(std::move(request));
}

base::Result<std::string, CommandError> Client::patch(std::string_view path,
                                                      const boost::json::object& body) {
  http::Request request = make_request(http::Method::patch, path);
  request.headers.push_back({"Content-Type", "application/merge-patch+json"});
  request.body = boost::json::serialize(body);
  return send(std::move(request));
}

base::Result<std::string, CommandError> Client::remove(std::string_view path,
                                                       const Query& query) {
  http::Request request = make_get(path, query);
  request.method = http::Method::delete_;
  return send(std::move(request));
}

base::Result<std::string, CommandError> Client::get_first(std::string_view path,
                                                          const Query& query,
                                                          std::uint64_t limit) {
  std::string list;
  const auto read = read_pages({std::string(path), query}, limit, [&list](std::string_view bytes) {
    list += bytes;
    return true;
  });
  if (!read) return base::fail(read.error());
  return list;
}

base::Result<base::Ok, CommandError> Client::read_pages(const ListRequest& request,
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
    if (!answer) return base::fail(answer.error());
    const std::string& body = answer->body;
    if (!body.starts_with('[') || !body.ends_with(']')) return base::fail(not_ipam());
    const std::string_view objects = std::string_view(body).substr(1, body.size() - 2);
    if (!objects.empty() && !(take(is_empty ? "[" : ",") && take(objects))) return base::Ok{};
    is_empty = is_empty && objects.empty();
    limit -= count;
    cursor = cursor_of(*answer);
  } while (limit > 0 && !cursor.empty());
  take(is_empty ? "[]" : "]");
  return base::Ok{};
}

base::Result<base::Ok, CommandError> Client::read_list(const ListRequest& request,
                                                       const client::Connection::TakeBytes& take,
                                                       const std::function<bool()>& restart) {
  if (request.paged_limit) return read_pages(request, *request.paged_limit, take);
  for (int attempt = 1;; ++attempt) {
    bool has_begun = false;
    const auto answer = stream(request.path, request.query, [&](std::string_view bytes) {
      has_begun = has_begun || !bytes.empty();
      return take(bytes);
    });
    if (answer) {
      note_warning(*answer);
      if (answer->status != 200) take(answer->body);
      return base::Ok{};
    }
    // The connection tries the other nodes itself until the first byte of the list arrives.
    const bool has_other_node = !connection_.node_in_use().empty();
    if (!has_begun || !has_other_node || attempt == list_attempts_max || !restart())
      return base::fail(answer.error());
  }
}

base::Result<std::string, CommandError> Client::send(http::Request request) {
  auto answer = exchange(std::move(request));
  if (!answer) return base::fail(answer.error());
  note_warning(*answer);
  return std::move(answer->body);
}

void Client::note_warning(const http::Response& response) {
  // The header has a code, an agent and the text in quotes (RFC 7234 §5.5).
  for (const http::Header& header : response.headers) {
    if (!base::equal_ignoring_case(header.name, "Warning")) continue;
    const std::size_t begin = header.value.find('"') + 1;
    warnings_.push_back(header.value.substr(begin, header.value.find('"', begin) - begin));
  }
}

base::Result<http::Response, CommandError> Client::exchange(
    http::Request request, const client::Connection::TakeBytes& take, Wait wait) {
  complete(request);
  auto answer = take ? connection_.stream(request, wait, take) : connection_.perform(request);
  lacks_leader_ = answer ? client::is_unconfirmed_read(*answer) : answer.error().lacks_leader;
  const bool is_write = !client::is_read_only(request);
  const std::string_view doubt =
      is_write ? "; the change may or may not have been made, so check the current state before "
                 "you try again" : "";
  if (!answer) return base::fail(error_of_connection(answer.error(), doubt));
  note_write(request, *answer);
  if (answer->status >= 200 && answer->status <= 299) return std::move(*answer);
  CommandError error = refused(*answer);
  error.status = answer->status;
  // ipam's own 504 says what to do.
  if (client::is_in_doubt(*answer) && !answer->content_type.starts_with("application/problem+json"))
    error.message += doubt;
  return base::fail(std::move(error));
}

// The header is missing if there is nothing to undo. X-Ipam-Revision is no substitute, because
// older servers return another client's revision for a write that changed nothing.
void Client::note_write(const http::Request& request, const http::Response& response) {
  if (client::is_read_only(request)) return;
  if (const std::string* const revision = response.header("X-Ipam-Undo-Revision"))
    written_revisions_.push_back(printable(*revision));
}

CommandError Client::refused(const http::Response& response) const {
  boost::system::error_code error;
  const boost::json::value problem = boost::json::parse(response.body, error);
  if (!error && problem.is_object()) {
    for (const std::string_view key : {"error", "detail", "title"}) {
      const boost::json::object& fields = problem.as_object();
      std::string text = text_of(fields, key);
      if (text.empty()) continue;
      // An error in a transaction or an import is about fields of the user's file, not options.
      if (!fields.contains("operation") && !fields.contains("position") &&
          !text.starts_with("operations["))
        text = in_cli_terms(text_of(fields, "reason"), std::move(text));
      for (const auto& [id, cidr] : networks_) text = with_cidr(std::move(text), id, cidr);
      return failed(printable(text));
    }
  }
  const std::string_view phrase = http::reason_phrase(response.status);  // may be empty
  return failed(fmt::format("{} returned {}{}{}", server_name(), response.status,
                            phrase.empty() ? "" : " ", phrase));
}

std::string Client::server_name() const {
  const std::string node = connection_.node_in_use();
  return node.empty() ? server_ : node;
}

CommandError Client::not_ipam() const {
  return failed(
      fmt::format("the response from {} does not look like an ipam response; check the URL in "
                  "--server", server_name()));
}

base::Result<boost::json::array, CommandError> Client::list(std::string_view body) const {
  boost::system::error_code error;
  boost::json::value value = boost::json::parse(body, error);
  if (error || !value.is_array()) return base::fail(not_ipam());
  const boost::json::array& items = value.as_array();
  const bool objects = std::all_of(items.begin(), items.end(),
                                   [](const boost::json::value& item) { return item.is_object(); });
  if (!objects) return base::fail(not_ipam());
  return std::move(value.as_array());
}

base::Result<boost::json::object, CommandError> Client::object(std::string_view body) const {
  boost::system::error_code error;
  boost::json::value value = boost::json::parse(body, error);
  if (error || !value.is_object()) return base::fail(not_ipam());
  return std::move(value.as_object());
}

}  // namespace cli
