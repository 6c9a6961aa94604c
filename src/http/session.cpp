#include "http/session.hpp"

#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <asio/async_result.hpp>
#include <asio/buffer.hpp>
#include <asio/ip/network_v6.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>
#include <exception>
#include <span>
#include <tuple>
#include <utility>

#include "base/share.hpp"
#include "base/utc_text.hpp"
#include "http/response_writer.hpp"

namespace http {
namespace {

// A body up to here is copied behind its head, which is cheaper than a second buffer.
constexpr std::size_t copied_body_bytes_max = 16384;
// Answers to pipelined requests are gathered up to here.
constexpr std::size_t gathered_bytes_max = 65536;
constexpr std::size_t output_bytes_kept = 32768;  // by a connection that waits
// The kernel asks for more once it has less than half of this unsent. With its own bound, which is
// megabytes, a slow reader would seem to stand still for minutes; and it is memory too.
constexpr int unsent_bytes_max = 131072;

// For the client's turn to receive so many bytes.
asio::awaitable<void> turn_to_receive(Client client, std::size_t bytes,
                                      asio::any_io_executor executor) {
  auto start = [client, bytes, executor](auto handler) {
    auto resume = [executor, handler = std::move(handler)]() mutable {
      asio::post(executor, std::move(handler));
    };
    client.in_turn(Lane::reads, std::move(resume), bytes);
  };
  return asio::async_initiate<const asio::use_awaitable_t<>, void()>(std::move(start),
                                                                     asio::use_awaitable);
}

// One turn to make it, one to send it. A source may complete within next(): the session then goes
// on from the queue, not from in there. `is_cancelled` lives until then.
asio::awaitable<BodySource::Piece> next_piece(std::shared_ptr<BodySource> source, Client client,
                                              const bool* is_cancelled,
                                              asio::any_io_executor executor) {
  const Lane lane = source->is_of_events() ? Lane::events : Lane::reads;
  auto start = [=](auto handler) {
    auto made = [handler = std::move(handler), client, lane,
                 executor](BodySource::Piece piece) mutable {
      const std::size_t bytes = piece.bytes.size();
      auto resume = [handler = std::move(handler), piece = std::move(piece)]() mutable {
        std::move(handler)(std::move(piece));
      };
      auto send = [executor, resume = std::move(resume)]() mutable {
        asio::post(executor, std::move(resume));
      };
      client.in_turn(lane, std::move(send), bytes);
    };
    client.in_turn(lane, [source, is_cancelled, made = std::move(made)]() mutable {
      source->next(std::move(made));
      if (*is_cancelled) source->cancel();  // while it waited for its turn
    });
  };
  return asio::async_initiate<const asio::use_awaitable_t<>, void(BodySource::Piece)>(
      std::move(start), asio::use_awaitable);
}

// Leading zeros do not change the size of a chunk. Some parsers accept only a few digits.
constexpr std::string_view chunk_size_padding = "00";
constexpr std::string_view continue_text = "HTTP/1.1 100 Continue\r\n\r\n";
constexpr std::string_view plain_http_text = "this port speaks https: use https:// in the URL";
constexpr std::string_view request_timeout_text =
    "the server did not receive the complete request in time; send it again";
constexpr std::string_view memory_text =
    "the server has no more memory for large requests from this client, so nothing was changed. "
    "Retry with fewer requests at a time";
constexpr std::string_view connections_text =
    "the request was rejected because this client has too many open connections, so nothing was "
    "changed. Send the request again on a connection that is already open";

}  // namespace

std::string_view DateCache::now() {
  const std::time_t second = std::time(nullptr);
  if (second != second_) {
    text_ = base::utc_text("{:%a, %d %b %Y %T} GMT", second);  // IMF-fixdate of RFC 9110 §5.6.7
    second_ = second;
  }
  return text_;
}

// A socket of "::" gives IPv4 addresses as ::ffff:192.0.2.7.
asio::ip::address unmapped(const asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address;
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
}

asio::ip::address client_of(const asio::ip::tcp::socket& socket) {
  std::error_code ec;
  const auto client = socket.remote_endpoint(ec);
  return ec ? asio::ip::address() : unmapped(client.address());
}

std::string source_of(const asio::ip::address& client) {
  if (client.is_v4()) return client.to_string();
  return asio::ip::network_v6(client.to_v6(), 64).canonical().to_string();
}

Session::Session(std::shared_ptr<SessionContext> context, asio::ip::tcp::socket socket)
    : context_(std::move(context)),
      stream_(std::move(socket), context_->tls),
      parser_(context_->limits) {
  const asio::ip::address client = client_of(stream_.socket());
  place_ = context_->connections.add(this, source_of(client));
  account_ = context_->scheduler.account(place_->source);
  parser_.set_client(Client(account_, has_abandoned_read_));
  std::error_code ec;
  const asio::ip::address own = unmapped(stream_.socket().local_endpoint(ec).address());
  if (!client.is_unspecified()) parser_.set_addresses(client.to_string(), own.to_string());
  parser_.set_over_tls(stream_.has_tls());
}

Session::~Session() {
  end_request();
  release_answer();
  context_->connections.remove(place_);
  if (context_->on_session_end) context_->on_session_end();
}

asio::awaitable<void> Session::run(std::shared_ptr<Session> self) {
  std::error_code ignored;
  self->stream_.socket().set_option(asio::ip::tcp::no_delay(true), ignored);
  ::setsockopt(self->stream_.socket().native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT,
               &unsent_bytes_max, sizeof unsent_bytes_max);
  std::error_code ec;
  self->stream_.socket().non_blocking(true, ec);  // flush() writes without a wait where it can
  if (ec) co_return;
  if (self->stream_.has_tls()) {
    const bool secured = co_await self->secure();
    if (!secured) co_return;
  }
  co_await self->serve();
  // TLS says that it ends, unless in the middle of an answer: that must not be taken for whole.
  if (self->stream_.has_tls() && self->phase_ == Phase::idle) self->stream_.shutdown_send(ec);
}

// The handshake of TLS. False: the session is over.
asio::awaitable<bool> Session::secure() {
  enter(Phase::handshake, context_->limits.handshake_timeout);
  const net::Handshake result = co_await stream_.handshake();
  if (result == net::Handshake::done) co_return true;
  // Who connects and goes, as a load balancer's check does, has failed at nothing.
  if (result != net::Handshake::failed || expired_) ++context_->counts.handshakes_failed;
  if (result == net::Handshake::plain_http) co_await refuse(400, plain_http_text);
  else
    context_->logger.debug("http", "the TLS handshake with {} failed: {}",
                           parser_.request().client_address, stream_.failure());
  if (result == net::Handshake::refused) co_await linger();
  co_return false;
}

asio::awaitable<void> Session::serve() {
  while (true) {
    switch (parser_.next()) {
      case RequestParser::Step::need_more: {
        if (parser_.take_expectation()) output_.append(continue_text);
        const bool written = co_await flush();
        if (!written) co_return;
        if (parser_.large_body_bytes() > 0) {
          const bool goes_on = co_await admit_body();
          if (!goes_on) co_return;
        }
        if (parser_.between_requests() && context_->stopping && !context_->patient) co_return;
        if (begin_receiving()) {
          const std::span<char> room = parser_.prepare();
          const asio::mutable_buffer buffer(room.data(), room.size());
          const auto [ec, bytes] = co_await stream_.read_some(buffer);
          if (!ec) {
            parser_.commit(bytes);
            break;
          }
        }
        if (!expired_ || phase_ != Phase::receiving) co_return;
        ++context_->counts.slow_senders;
        co_await refuse(408, request_timeout_text);
        co_return;
      }
      case RequestParser::Step::request: {
        if (!begin_request()) {
          co_await refuse(503, connections_text);
          co_return;
        }
        count_request_bytes(parser_.large_body_bytes());  // it is whole, so it may
        const bool goes_on = co_await answer();
        end_request();
        if (!goes_on) co_return;
        break;
      }
      case RequestParser::Step::error: {
        co_await refuse(parser_.error().status, parser_.error().detail);
        co_return;
      }
    }
  }
}

// Before more of a large body is received. False: the session is over.
asio::awaitable<bool> Session::admit_body() {
  if (!begin_request()) {
    co_await refuse(503, connections_text);
    co_return false;
  }
  if (!may_hold_request()) {
    ++context_->counts.refused_for_memory;
    co_await refuse(503, memory_text);
    co_return false;
  }
  // The time that we let it wait is not the sender's.
  const Clock::duration left = std::exchange(deadline_, Clock::time_point::max()) - Clock::now();
  const Phase phase = std::exchange(phase_, Phase::handling);
  co_await turn_to_receive(parser_.request().client, large_read_bytes,
                           stream_.socket().get_executor());
  if (phase == Phase::receiving) {
    phase_ = phase;
    deadline_ = Clock::now() + left;
  }
  co_return true;
}

// Sets the deadline for the next read. Returns false if the request has already missed it, which
// happens if its bytes come so fast that the sweep never finds a wait to cancel.
bool Session::begin_receiving() {
  if (parser_.between_requests()) {
    enter(Phase::idle, context_->limits.idle_timeout);
  } else if (phase_ != Phase::receiving) {
    // Not anew with each byte that trickles in.
    enter(Phase::receiving, context_->limits.request_timeout);
    paced_body_bytes_ = parser_.body_bytes();
  } else if (!expired_ && parser_.body_bytes() - paced_body_bytes_ >=
                              paced_bytes(context_->limits, context_->limits.request_timeout)) {
    enter(Phase::receiving, context_->limits.request_timeout);
    paced_body_bytes_ = parser_.body_bytes();
  }
  return !expired_;
}

// Has the parsed request answered. False: the session is over.
asio::awaitable<bool> Session::answer() {
  const Request& request = parser_.request();
  enter_handling();
  Response response;
  bool failed = false;
  begin_probe(status_line_start);
  try {
    response = co_await handler_();
  } catch (const std::exception& error) {
    context_->logger.error("http", "the handler of {} {} failed: {}", to_string(request.method),
                           request.path, error.what());
    failed = true;
  }
  const std::size_t sent_early = end_probe();
  if (!stream_.is_open()) co_return false;  // aborted meanwhile
  if (failed) response = context_->render_error(500, "internal error");
  const bool streams = response.stream && has_body(response.status, request.method);
  const std::optional<std::uint64_t> stream_bytes = response.stream_bytes;
  const bool ends_with_connection =
      response.stream && !stream_bytes && request.minor_version == 0;
  const bool keep_alive = request.keep_alive && !context_->stopping && !ends_with_connection;
  std::shared_ptr<BodySource> source = response.stream;
  const std::size_t head_begin = output_.size();
  put(std::move(response), keep_alive);
  if (sent_early > 0) output_.erase(head_begin, sent_early);
  if (streams) {
    const bool whole = co_await stream(std::move(source), stream_bytes);
    if (whole && !keep_alive) co_await linger();
    co_return whole && keep_alive;
  }
  if (keep_alive && body_.empty() && output_.size() < gathered_bytes_max) co_return true;
  const bool written = co_await flush();
  if (written && !keep_alive) co_await linger();
  co_return written && keep_alive;
}

// Sends a body piece by piece: the next one is asked for once the socket has taken the one before,
// so a slow reader costs one piece of memory, and write_timeout cuts off one that is too slow.
// False: the body is not whole, and the connection has to end so that the client notices.
// `bytes`: what Content-Length has promised, if anything.
asio::awaitable<bool> Session::stream(std::shared_ptr<BodySource> source,
                                      std::optional<std::uint64_t> bytes) {
  const bool chunked = parser_.request().minor_version >= 1 && !bytes;
  parser_.drop_body();  // a stream may go on for days, and the handler is done with it
  count_request_bytes(0);
  std::uint64_t given_bytes = 0;
  // What ends with the connection, and is cut off, ends with a reset: a FIN would make it whole.
  const bool ends_with_connection = !chunked && !bytes;
  if (ends_with_connection) reset_on_close(true);
  std::string_view padding = chunked ? chunk_size_padding : std::string_view();
  bool is_padded = false;
  source_ = source;
  account_->watches += source->is_of_events();
  if (context_->stopping) cancel_source();
  bool whole = false;
  while (true) {
    enter_handling();
    begin_probe(padding);
    const BodySource::Piece piece = co_await next_piece(
        source, parser_.request().client, &is_cancelled_, stream_.socket().get_executor());
    const std::size_t zeros = end_probe();
    is_padded = is_padded || zeros > 0;
    padding = chunked && !piece.bytes.empty() ? chunk_size_padding : padding.substr(zeros);
    if (!stream_.is_open() || *has_abandoned_read_) break;
    given_bytes += piece.bytes.size();
    if (bytes && given_bytes > *bytes) break;  // what follows would be taken for another answer
    if (!chunked) output_.append(piece.bytes);
    else if (!piece.bytes.empty()) write_chunk(output_, piece.bytes);
    whole = piece.after == BodySource::After::end && (!bytes || given_bytes == *bytes);
    if (whole && chunked) write_chunk(output_, {});
    const bool written = co_await flush();
    whole = whole && written;
    if (!written || piece.after != BodySource::After::more) break;
  }
  if (!whole) source->cancel();
  account_->watches -= source->is_of_events();
  source_.reset();
  const bool resets = ends_with_connection || is_padded;
  if (resets && whole) reset_on_close(false);
  else if (resets) stream_.close();
  co_return whole;
}

void Session::reset_on_close(bool resets) {
  std::error_code ignored;  // the connection is broken already
  stream_.socket().set_option(asio::socket_base::linger(resets, 0), ignored);
}

asio::awaitable<void> Session::refuse(int status, std::string_view detail) {
  enter_handling();
  parser_.drop_body();
  count_request_bytes(0);
  put(context_->render_error(status, detail), false);
  const bool written = co_await flush();
  if (written) co_await linger();
}

// Queues a response; flush() sends it.
void Session::put(Response&& response, bool keep_alive) {
  const Request& request = parser_.request();
  const WriteOptions options{request.method, request.minor_version, keep_alive,
                             context_->date.now()};
  if (response.deferred_body) response = with_rendered_body(std::move(response));
  write_head(output_, response, options);
  if (response.stream || !has_body(response.status, request.method)) return;
  if (response.body.size() <= copied_body_bytes_max) output_.append(response.body);
  else body_ = std::move(response.body);
}

// Sends what is queued. False: the connection is broken, or the client reads too slowly.
asio::awaitable<bool> Session::flush() {
  const std::size_t share = paced_bytes(context_->limits, context_->limits.write_timeout);
  std::size_t taken_of_share = share;  // so that the first wait begins one
  std::array<asio::const_buffer, 2> left{asio::buffer(output_), asio::buffer(body_)};
  while (asio::buffer_size(left) > 0 || stream_.has_unsent()) {
    std::error_code ec;
    // Most answers fit into the socket's buffer: no reactor, no queue, no suspension.
    std::size_t bytes = stream_.try_write_some(left, ec);
    if (ec == asio::error::would_block || ec == asio::error::try_again) {
      if (taken_of_share >= share && !expired_) {
        enter(Phase::writing, context_->limits.write_timeout);
        taken_of_share = 0;
        hold_answer();
      }
      const auto outcome = co_await stream_.write_some(left);
      ec = std::get<0>(outcome);
      bytes = std::get<1>(outcome);
    }
    if (expired_) ++context_->counts.slow_readers;
    if (ec || expired_) co_return false;
    taken_of_share += bytes;
    for (asio::const_buffer& buffer : left) {
      const std::size_t taken = std::min(bytes, buffer.size());
      buffer += taken;
      bytes -= taken;
    }
  }
  output_.clear();
  // An assignment would keep the memory.
  if (output_.capacity() > output_bytes_kept) std::string().swap(output_);
  if (!body_.empty()) std::string().swap(body_);
  release_answer();
  co_return true;
}

// Says that we are done, and waits until the client is too: closing with unread bytes would reset
// the connection, and the client could lose the answer (RFC 9112 §9.6).
asio::awaitable<void> Session::linger() {
  std::error_code ec;
  stream_.shutdown_send(ec);
  if (ec) co_return;
  enter(Phase::lingering, context_->limits.linger_timeout);
  std::string dropped(4096, '\0');
  while (!expired_) {
    const auto outcome = co_await stream_.read_some(asio::buffer(dropped));
    if (std::get<0>(outcome)) co_return;
    if (std::get<1>(outcome) < dropped.size()) continue;
    dropped.resize(large_read_bytes);
    co_await turn_to_receive(parser_.request().client, large_read_bytes,
                             stream_.socket().get_executor());
  }
}

void Session::enter(Phase phase, std::chrono::milliseconds timeout) {
  phase_ = phase;
  deadline_ = Clock::now() + timeout;
  expired_ = false;
  // Of one that lingers the answer is sent: it is nobody's loss either.
  const bool is_idle = phase == Phase::idle || phase == Phase::lingering;
  context_->connections.move(place_, is_idle                   ? Connections::Standing::idle
                                     : phase == Phase::writing ? Connections::Standing::blocked
                                                               : Connections::Standing::busy);
  if (is_idle && context_->room_wanted && context_->on_room) context_->on_room();
}

// Handlers keep deadlines of their own.
void Session::enter_handling() {
  phase_ = Phase::handling;
  deadline_ = Clock::time_point::max();
  expired_ = false;
  context_->connections.move(place_, Connections::Standing::busy);
}

// The head is there: finds whose request it is. The connection counts for that client from now on,
// not for an address that others may have too. False: it has too many.
bool Session::begin_request() {
  if (std::exchange(has_request_, true)) return true;
  Admission admission = context_->admit(parser_.request());
  handler_ = std::move(admission.handler);
  is_anonymous_ = admission.sender.is_anonymous;
  const bool is_another = admission.sender.name != account_->name;
  if (is_another) {
    account_ = context_->scheduler.account(admission.sender.name);
    parser_.set_client(Client(account_, has_abandoned_read_));
  }
  ++account_->requests;
  if (is_anonymous_) return true;
  context_->scheduler.want(account_);
  if (!is_another) return true;
  context_->connections.count_for(place_, account_->name);
  return context_->connections.from(account_->name) <=
         std::max(context_->limits.connections_per_address_max,
                  context_->limits.connections_max / 2);
}

void Session::end_request() {
  if (!std::exchange(has_request_, false)) return;
  count_request_bytes(0);
  if (account_->first_sender == this) account_->first_sender = nullptr;
  --account_->requests;
  if (!is_anonymous_) context_->scheduler.want(account_);
}

// Counts what the body of the request holds. False: it is more than its client's share.
bool Session::may_hold_request() {
  count_request_bytes(0);
  const Limits& limits = context_->limits;
  if (account_->first_sender == nullptr) account_->first_sender = this;
  const std::size_t of_strangers = context_->stranger_bytes;
  const base::Share share =
      is_anonymous_ ? base::Share{stranger_bodies_max * limits.body_bytes_max, of_strangers}
                   : base::Share{limits.request_bytes_max,
                                 context_->counts.request_bytes - of_strangers,
                                 account_->first_sender == this ? 0 : account_->request_bytes};
  count_request_bytes(parser_.large_body_bytes());
  return share.has_room_for(request_bytes_);
}

void Session::count_request_bytes(std::size_t bytes) {
  const std::size_t before = std::exchange(request_bytes_, bytes);
  for (std::size_t* count : {&context_->counts.request_bytes,
                             is_anonymous_ ? &context_->stranger_bytes : &account_->request_bytes})
    *count = *count - before + bytes;
}

// Counts the answer that has to wait, and makes room where it is too much with those of all others.
void Session::hold_answer() {
  release_answer();
  answer_bytes_ = output_.capacity() + body_.capacity();
  context_->counts.answer_bytes += answer_bytes_;
  account_->answer_bytes += answer_bytes_;
  const auto& blocked = context_->connections.all(Connections::Standing::blocked);
  while (context_->counts.answer_bytes > context_->limits.answer_bytes_max) {
    ++context_->counts.cut_for_memory;
    const auto of_client = [](const Connections::Member& member) {
      return member.session->account_->answer_bytes;
    };
    std::ranges::max_element(blocked, {}, of_client)->session->give_way();  // may be this one
  }
}

void Session::release_answer() {
  account_->answer_bytes -= answer_bytes_;
  context_->counts.answer_bytes -= std::exchange(answer_bytes_, 0);
}

// Returns 0 while the client may still send, and includes POLLHUP after a reset.
int Session::peer_events() {
  pollfd asked{stream_.socket().native_handle(), POLLRDHUP, 0};
  return ::poll(&asked, 1, 0) > 0 ? asked.revents : 0;
}

void Session::begin_probe(std::string_view bytes) {
  const Method method = parser_.request().method;
  const bool reads = method == Method::get || method == Method::head;
  *has_abandoned_read_ = reads && is_peer_gone_;
  if (reads) probe_ = Probe{bytes};
}

// The connection stays open, because a write may be pipelined behind the abandoned read.
void Session::continue_probe(Probe& probe) {
  const int events = peer_events();
  if ((events & POLLHUP) != 0) {
    *has_abandoned_read_ = is_peer_gone_ = true;
    return;
  }
  // The first sweep sends nothing, so that a quick response always arrives in one piece.
  if (events == 0 || !std::exchange(has_input_ended_, true)) return;
  if (probe.sent < probe.bytes.size()) {
    output_ += probe.bytes[probe.sent++];
    // If the body broke off here, a lenient client would take the zero for the last chunk.
    if (source_) reset_on_close(true);
  }
  std::error_code ignored;  // The next sweep or flush() finds the same error.
  output_.erase(0, stream_.try_write_some({asio::buffer(output_), asio::const_buffer()}, ignored));
}

// Returns the number of bytes that were sent early.
std::size_t Session::end_probe() {
  const std::size_t sent = probe_ ? probe_->sent : 0;
  probe_.reset();
  return sent;
}

void Session::cancel_source() {
  if (!source_) return;
  is_cancelled_ = true;
  source_->cancel();
}

void Session::expire(Clock::time_point now) {
  if (source_ && source_->is_of_events() && peer_events() != 0) return abort();
  if (probe_ && !(source_ && source_->is_of_events())) continue_probe(*probe_);
  if (now < deadline_) return;
  expired_ = true;  // again each time: a cancel between two waits is lost
  // cancel() only: after a request timeout the session still answers 408.
  stream_.cancel();
}

void Session::stop(std::chrono::milliseconds patience) {
  if (source_ && !source_->is_of_events()) cancel_source();
  if (phase_ == Phase::idle) {
    const Clock::time_point idle_since = deadline_ - context_->limits.idle_timeout;
    if (Clock::now() < idle_since + patience || !is_quiet()) return;
  } else if (phase_ != Phase::handshake || patience.count() > 0) {
    return;
  }
  stream_.cancel();
}

bool Session::is_quiet() const {
  if (phase_ == Phase::lingering) return true;
  std::error_code ec;
  return phase_ == Phase::idle && (stream_.socket().available(ec) == 0 || ec);
}

void Session::give_way() {
  release_answer();
  context_->connections.move(place_, Connections::Standing::busy);  // not asked again
  abort();
}

void Session::abort() {
  stream_.close();
  cancel_source();
}

}  // namespace http
