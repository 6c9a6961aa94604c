#include "client/http_connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <memory>
#include <optional>
#include <utility>

#include "base/assert.hpp"
#include "client/silent_close.hpp"
#include "http/response_parser.hpp"

namespace client {

namespace {

// A body that is handed over as it comes takes no memory.
constexpr std::size_t streamed_bytes_max = std::numeric_limits<std::int64_t>::max();

// The deadline of a PersistentConnection's request ends each wait before this time does.
constexpr std::chrono::hours wait_until_deadline{24};

ConnectionError unreachable_host(const std::string& server, const std::string& reason) {
  return {ConnectionError::Kind::not_reachable, fmt::format("cannot reach {}: {}", server, reason)};
}

}  // namespace

// One request and its response. It owns the connection while they are in flight.
class HttpExchange : public BodyReader {
 public:
  using Clock = WaitLimits::Clock;

  HttpExchange(Channel channel, std::string server, const http::Limits& limits,
               std::chrono::milliseconds silence)
      : channel_(std::move(channel)), server_(std::move(server)), parser_(limits),
        silence_(silence) {}

  void send(http::Method method, std::string_view bytes, std::chrono::milliseconds timeout) {
    parser_.expect(method);
    sent_ = channel_.send(bytes, timeout);
  }

  // Reads the headers and the start of the body, as PersistentConnection describes it.
  std::expected<http::Response, ConnectionError> receive_start(WaitLimits limits) {
    while (!is_complete_ && !parser_.has_head()) {
      if (Clock::now() >= limits.deadline)
        return std::unexpected(failure(std::string(deadline_passed)));
      if (auto checked = receive(wait_until_deadline); !checked)
        return std::unexpected(failure(checked.error().text));
    }
    limits.deadline = Clock::now() + PersistentConnection::body_time_max;
    channel_.limit_waits(limits);
    while (!is_complete_ && parser_.head().body.size() < PersistentConnection::body_bytes_max &&
           Clock::now() < limits.deadline)
      if (!receive(wait_until_deadline)) break;
    return parser_.take_response();
  }

  // Returns the connection if it can carry another request.
  std::optional<Channel> release_channel() {
    if (!is_complete_ || !sent_ || !parser_.keep_alive()) return std::nullopt;
    return std::move(channel_);
  }

  // Receives and parses the next bytes.
  IoResult<> receive(std::chrono::milliseconds timeout) {
    using Step = http::ResponseParser::Step;
    // A server that has read nothing for a whole timeout does not get a second one to respond.
    if (has_timed_out(sent_) && !parser_.has_head()) timeout = {};
    const auto received = channel_.receive(parser_.prepare(), timeout);
    if (!received) return std::unexpected(received.error());
    if (*received == 0 && !has_received_) return io_failure(std::string(closed_without_response));
    has_received_ = true;
    heard_ = Clock::now();
    parser_.commit(*received);
    const Step step = *received > 0 ? parser_.next() : parser_.finish();
    if (step == Step::error) return io_failure(std::string(parser_.error()));
    is_complete_ = step == Step::response;
    return {};
  }

  std::expected<Piece, ConnectionError> read(Clock::time_point until) override {
    std::string bytes = parser_.take_body_so_far();
    if (!bytes.empty() || is_complete_) return Piece{std::move(bytes), is_complete_};
    const auto now = Clock::now();
    const Clock::time_point silence_end = heard_ + silence_;
    const auto left = std::max(std::min(until, silence_end), now) - now;
    const auto received = receive(std::chrono::ceil<std::chrono::milliseconds>(left));
    if (received) return Piece{parser_.take_body_so_far(), is_complete_};
    if (!has_timed_out(received)) return std::unexpected(failure(received.error().text));
    if (Clock::now() < silence_end) return Piece{};
    return std::unexpected(failure(fmt::format("the stream was silent for {:g} seconds",
                                               std::chrono::duration<double>(silence_).count())));
  }

  bool is_complete() const { return is_complete_; }
  bool has_head_of_200() const { return parser_.has_head() && parser_.head().status == 200; }
  bool awaits_unreachable_machine() {
    return sent_.has_value() && channel_.note_outage().has_value();
  }
  void wait_out_outages() { channel_.wait_out_outages(true); }
  http::ResponseParser& parser() { return parser_; }

  ConnectionError failure(const std::string& reason) {
    // A server that refuses our certificate says so behind our handshake, and reads no request.
    return {.kind = channel_.refused() ? ConnectionError::Kind::not_reachable
                                       : ConnectionError::Kind::no_answer,
            .message = fmt::format("no answer from {}: {}", server_,
                                   sent_.has_value() ? reason : sent_.error().text),
            .outage = channel_.note_outage()};
  }

 private:
  Channel channel_;
  const std::string server_;
  http::ResponseParser parser_;
  const std::chrono::milliseconds silence_;
  Clock::time_point heard_ = Clock::now();
  IoResult<> sent_;  // It has an error if the request was not sent completely.
  bool has_received_ = false;
  bool is_complete_ = false;
};

void IdleChannel::keep(std::optional<Channel> channel) {
  channel_ = std::move(channel);
  idle_since_ = WaitLimits::Clock::now();
}

std::optional<Channel> IdleChannel::take(WaitLimits limits) {
  std::optional<Channel> channel = std::exchange(channel_, std::nullopt);
  if (!channel || WaitLimits::Clock::now() >= idle_since_ + idle_time_max) return std::nullopt;
  channel->limit_waits(limits);
  channel->wait_out_outages(false);
  // A host that has closed the connection, or has sent something unrequested, makes it readable.
  std::array<char, 1> byte{};
  const auto received = channel->receive(byte, std::chrono::milliseconds(0));
  if (!has_timed_out(received)) return std::nullopt;
  return channel;
}

std::string serialize_request(const http::Request& request, const ServerUrl& url,
                              AfterResponse after) {
  // The characters that RFC 3986 §3.3 allows in a path segment, and the slash.
  std::string target = url.prefix + percent_encode(request.path, "/!$&'()*+,;=:@");
  if (!request.query.empty()) target += "?" + request.query;
  std::string bytes =
      fmt::format("{} {} HTTP/1.1\r\nHost: {}\r\nUser-Agent: ipam/{}\r\nConnection: {}\r\n",
                  http::to_string(request.method), target, authority_of(url), IPAM_VERSION,
                  after == AfterResponse::close ? "close" : "keep-alive");
  for (const http::Header& header : request.headers)
    bytes += fmt::format("{}: {}\r\n", header.name, header.value);
  if (request.method != http::Method::get || !request.body.empty())
    bytes += fmt::format("Content-Length: {}\r\n", request.body.size());
  return bytes + "\r\n" + request.body;
}

std::expected<std::unique_ptr<HttpExchange>, ConnectionError> HttpConnection::begin(
    std::optional<Channel> channel, const http::Request& request, std::size_t body_bytes_max) {
  if (!channel) {
    auto opened = Channel::open(url_.endpoint, url_.tls ? tls_ : nullptr, timeouts_.connect,
                                limits_, names_, dialing_);
    if (!opened) return std::unexpected(unreachable_host(to_string(url_), opened.error()));
    channel.emplace(*std::move(opened));
  }
  http::Limits limits;
  limits.body_bytes_max = body_bytes_max;
  auto exchange = std::make_unique<HttpExchange>(*std::move(channel), to_string(url_), limits,
                                                 timeouts_.silence);
  const AfterResponse after = keeps_open_ ? AfterResponse::keep_open : AfterResponse::close;
  exchange->send(request.method, serialize_request(request, url_, after), timeouts_.idle);
  return exchange;
}

std::expected<http::Response, ConnectionError> HttpConnection::exchange(
    const http::Request& request, Wait wait, const TakeBytes& take) {
  // The exchange owns the connection, so a request that `take` sends gets another one.
  std::optional<Channel> kept = idle_.take(limits_);
  const bool is_reused = kept.has_value();
  const auto begun = begin(std::move(kept), request, take ? streamed_bytes_max : body_bytes_max_);
  if (!begun) return std::unexpected(begun.error());
  HttpExchange& current = **begun;
  const auto idle = wait == Wait::long_work ? timeouts_.idle_of_long_work : timeouts_.idle;
  const bool has_deadline = limits_.deadline != WaitLimits::Clock::time_point::max();
  keeps_node_ = false;
  while (!current.is_complete()) {
    // A server that sends without a pause causes no wait that would notice the deadline.
    if (WaitLimits::Clock::now() >= limits_.deadline)
      return std::unexpected(current.failure(std::string(deadline_passed)));
    const auto received = current.receive(idle);
    // The idle timeout is meant for a stuck server. The liveness checks limit an outage.
    if (has_timed_out(received) && !has_deadline && current.awaits_unreachable_machine()) continue;
    if (!received) {
      ConnectionError error = current.failure(received.error().text);
      error.lost_kept_connection = is_reused && !has_timed_out(received) && !error.outage;
      return std::unexpected(std::move(error));
    }
    const bool kept_node = keeps_node_;
    if (take && current.has_head_of_200() && !take(current.parser().take_body_so_far())) break;
    if (keeps_node_ && !kept_node) current.wait_out_outages();
  }
  if (is_reused && current.parser().head().status == 408) {
    // The other side was closing the idle connection as the request arrived (RFC 9110 §15.5.9).
    ConnectionError error = current.failure("the idle connection timed out");
    error.lost_kept_connection = true;
    return std::unexpected(std::move(error));
  }
  if (keeps_open_) idle_.keep(current.release_channel());
  return current.parser().take_response();
}

std::expected<OpenResponse, ConnectionError> HttpConnection::open(const http::Request& request) {
  auto begun = begin(std::nullopt, request, streamed_bytes_max);
  if (!begun) return std::unexpected(begun.error());
  HttpExchange& current = **begun;
  while (!current.is_complete() && !current.has_head_of_200()) {
    if (auto checked = current.receive(timeouts_.idle); !checked)
      return std::unexpected(current.failure(checked.error().text));
  }
  OpenResponse opened{current.parser().head(), nullptr};
  if (opened.head.status == 200) {
    opened.head.body.clear();
    opened.body = std::move(*begun);
  }
  return opened;
}

std::expected<http::Response, ConnectionError> PersistentConnection::perform(
    const http::Request& request, WaitLimits limits) {
  ASSERT(request.path.empty() && limits.deadline != WaitLimits::Clock::time_point::max());
  const std::string server = to_string(ServerUrl{url_.endpoint, "", url_.tls});
  const std::string bytes = serialize_request(request, url_, AfterResponse::keep_open);
  http::Limits sizes;
  sizes.body_bytes_max = streamed_bytes_max;
  while (true) {
    std::optional<Channel> channel = idle_.take(limits);
    const bool is_reused = channel.has_value();
    if (!channel) {
      auto opened = Channel::open(url_.endpoint, url_.tls ? tls_ : nullptr, Timeouts().connect,
                                  limits, names_, dialing_);
      if (!opened) return std::unexpected(unreachable_host(server, opened.error()));
      channel.emplace(*std::move(opened));
    }
    HttpExchange exchange(*std::move(channel), server, sizes, wait_until_deadline);
    exchange.send(request.method, bytes, wait_until_deadline);
    auto response = exchange.receive_start(limits);
    idle_.keep(exchange.release_channel());
    if ((response && response->status != 408) || !is_reused || limits.are_reached())
      return response;
    idle_.keep(std::nullopt);
  }
}

}  // namespace client
