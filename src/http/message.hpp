// HTTP/1.1 requests and responses as values (RFC 9110, RFC 9112). Pure; shared by parser, session,
// API and CLI.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "http/client.hpp"

namespace http {

enum class Method : std::uint8_t { get, head, post, put, patch, delete_, options, other };

struct Header {
  std::string name;  // as received; compare with base::equal_ignoring_case()
  std::string value;
};

// A header whose strings belong to the caller. emplace_back() converts it in place, which is
// cheaper than moving two short strings.
struct HeaderView {
  std::string_view name;
  std::string_view value;

  operator Header() const { return {std::string(name), std::string(value)}; }
};

struct Request {
  Method method = Method::get;
  // Percent-decoded, without query and double slashes; starts with '/', or is "*" (OPTIONS only).
  std::string path;
  std::string query;  // raw, without '?'
  std::vector<Header> headers;
  std::string body;
  bool keep_alive = true;
  std::string client_address;  // of the connection, without its port; empty where there is none
  std::string server_address;  // at which the connection arrived, in the same form
  bool is_over_tls = false;
  std::uint8_t minor_version = 1;  // of HTTP/1.x: 0 or 1
  Client client = {};              // whose turns it takes

  // The first field of that name; nullptr where there is none.
  const std::string* header(std::string_view name) const;
};

// A body that is made in pieces while it is sent, so that no answer need fit into memory. The
// session asks for the next piece once the socket has taken the one before. On the io thread.
class BodySource {
 public:
  enum class After : std::uint8_t {
    more,    // another piece follows
    end,     // the body is whole
    broken,  // the body cannot be finished: the connection is cut, so that the client sees it
  };
  struct Piece {
    std::string bytes;  // may be empty
    After after = After::end;
  };
  using TakePiece = std::move_only_function<void(Piece)>;

  virtual ~BodySource() = default;
  // Calls `done` once, from within this call or later. Not called again before that, nor after a
  // piece that is not followed by more.
  virtual void next(TakePiece done) = 0;
  // The reader is gone, or the server stops: a `done` that is waiting must be called soon.
  virtual void cancel() = 0;
  // It waits for things to happen, and so has to be told where its reader has gone meanwhile.
  // A server that stops leaves it to its owner to end it, up to the deadline.
  virtual bool is_of_events() const { return false; }
};

// A body that stays a value of the application until the response is sent, so that the application
// can still inspect it or choose another format.
class DeferredBody {
 public:
  virtual ~DeferredBody() = default;
  virtual std::string render() const = 0;
};

struct Response {
  int status = 200;
  std::string content_type;  // empty: no Content-Type is sent
  std::vector<Header> headers;
  std::string body;
  std::shared_ptr<BodySource> stream;  // in place of `body` where it is set
  // Of `stream`, where it is known before: sent as Content-Length. A source that gives another
  // number of bytes breaks the answer.
  std::optional<std::uint64_t> stream_bytes = {};
  // If this is set, `body` is empty until with_rendered_body() is called.
  std::shared_ptr<const DeferredBody> deferred_body = {};

  // The first field of that name; nullptr where there is none.
  const std::string* header(std::string_view name) const;
  void add_header(std::string_view name, std::string_view value);
};

// Renders a deferred body into `body`, unless that has already been done.
Response with_rendered_body(Response response);

std::string_view to_string(Method method);
// Method::other for every token that is not one of ours.
Method parse_method(std::string_view token);
// Empty for a status that has no registered reason.
std::string_view reason_phrase(int status);

// Appends `text` percent-decoded; false: a '%' that two hex digits do not follow, or %00.
bool percent_decode(std::string_view text, std::string& out);

// Decodes a raw query string into pairs ('+' is a space). nullopt: bad percent-encoding, or more
// than 64 pairs.
std::optional<std::vector<std::pair<std::string, std::string>>> parse_query(std::string_view query);

}  // namespace http
