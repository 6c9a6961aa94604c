#include "raft/transport/dialer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <asio/redirect_error.hpp>
#include <asio/steady_timer.hpp>
#include <asio/use_awaitable.hpp>
#include <utility>

#include "net/loopback.hpp"
#include "raft/transport/connection.hpp"

namespace raft {

using asio::ip::tcp;

// Runs connection attempts in parallel until one has connected or all have failed. The pending asio
// handlers keep this object alive.
class Dialer::Race : public std::enable_shared_from_this<Race> {
 public:
  Race(asio::io_context& io, const TransportLimits& limits, std::vector<Endpoint> endpoints)
      : io_(io), limits_(limits), endpoints_(std::move(endpoints)), next_(io),
        over_(io, asio::steady_timer::time_point::max()) {}

  asio::awaitable<void> run() {
    start_next();
    // The timer never expires. end() cancels it, so the error is expected.
    asio::error_code ignored;
    if (!ended_) co_await over_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
  }

  void end() {
    if (std::exchange(ended_, true)) return;
    next_.cancel();
    over_.cancel();
    asio::error_code ignored;
    for (const auto& attempt : attempts_) {
      attempt->deadline.cancel();
      if (attempt.get() != winner_) attempt->socket.close(ignored);
    }
  }

  bool has_winner() const { return winner_ != nullptr; }
  tcp::socket take_socket() { return std::move(winner_->socket); }
  Endpoint endpoint() const { return winner_->endpoint; }

  // Returns an error such as "connection refused". With several addresses, it lists the error of
  // each.
  std::string failure(const std::vector<Endpoint>& of, bool with_addresses) const {
    std::string text;
    for (const auto& attempt : attempts_) {
      if (!std::ranges::contains(of, attempt->endpoint)) continue;
      const bool is_silent = attempt->timed_out || !attempt->is_over;
      const std::string reason = is_silent ? "timed out" : text_of(attempt->error);
      text += text.empty() ? reason : ", " + reason;
      if (with_addresses)
        text += fmt::format(" ({})", attempt->endpoint.address().to_string());
    }
    return text.empty() ? "a different node is at that address" : text;
  }

 private:
  struct Attempt {
    Attempt(asio::io_context& io, const Endpoint& to)
        : endpoint(to), socket(io), deadline(io) {}
    const Endpoint endpoint;
    tcp::socket socket;
    asio::steady_timer deadline;
    asio::error_code error;
    bool timed_out = false;
    bool is_over = false;
  };

  void start_next() {
    if (ended_ || attempts_.size() == endpoints_.size()) return;
    attempts_.push_back(std::make_unique<Attempt>(io_, endpoints_[attempts_.size()]));
    Attempt& attempt = *attempts_.back();
    attempt.socket.async_connect(
        attempt.endpoint, [self = shared_from_this(), &attempt](const asio::error_code& error) {
          self->on_end(attempt, error);
        });
    attempt.deadline.expires_after(limits_.dial_timeout);
    attempt.deadline.async_wait(
        [self = shared_from_this(), &attempt](const asio::error_code& cancelled) {
          if (cancelled || attempt.is_over) return;
          attempt.timed_out = true;
          asio::error_code ignored;
          attempt.socket.close(ignored);
        });
    next_.expires_after(limits_.next_address_delay);
    next_.async_wait([self = shared_from_this()](const asio::error_code& cancelled) {
      if (!cancelled) self->start_next();
    });
  }

  void on_end(Attempt& attempt, const asio::error_code& error) {
    attempt.is_over = true;
    attempt.error = error;
    attempt.deadline.cancel();
    if (ended_) return;
    if (!error && !attempt.timed_out) {
      winner_ = &attempt;
      return end();
    }
    const bool all_over = std::all_of(attempts_.begin(), attempts_.end(),
                                      [](const auto& other) { return other->is_over; });
    if (attempts_.size() < endpoints_.size())
      start_next();
    else if (all_over)
      end();
  }

  asio::io_context& io_;
  const TransportLimits limits_;
  const std::vector<Endpoint> endpoints_;
  std::vector<std::unique_ptr<Attempt>> attempts_;  // the attempts, in endpoint order
  asio::steady_timer next_;
  // run() waits on this timer, which never expires, until end() cancels it.
  asio::steady_timer over_;
  Attempt* winner_ = nullptr;
  bool ended_ = false;
};

Dialer::Dialer(asio::io_context& io, const TransportLimits& limits, const std::string& address,
               LookupFunction look_up)
    : io_(io), limits_(limits), address_(address),
      target_(split_address(address).value_or(HostPort{})),
      lookup_(io.get_executor(), target_.host, target_.port, std::move(look_up)) {}

Dialer::~Dialer() { cancel(); }

void Dialer::cancel() {
  lookup_.cancel();
  if (race_) race_->end();
}

asio::awaitable<asio::error_code> Dialer::resolve() {
  asio::error_code error;
  const asio::ip::address numeric = asio::ip::make_address(target_.host, error);
  if (!error) {
    known_ = {Endpoint(numeric, target_.port)};
    co_return error;
  }
  const bool knows_a_way = !known_.empty() || seen_;
  FoundEndpoints found = co_await lookup_.run(knows_a_way ? limits_.known_address_delay
                                                          : limits_.dial_timeout);
  if (!found.error) known_ = std::move(found.endpoints);
  co_return found.error;
}

bool Dialer::is_guess(const std::optional<Endpoint>& endpoint) const {
  return endpoint && !std::ranges::contains(known_, *endpoint);
}

std::vector<Dialer::Endpoint> Dialer::in_order() const {
  std::vector<Endpoint> all = known_;
  if (is_guess(seen_)) all.push_back(*seen_);
  std::vector<Endpoint> endpoints, last;
  for (const Endpoint& endpoint : all)
    (elsewhere_.contains(endpoint) ? last : endpoints).push_back(endpoint);
  endpoints.append_range(last);
  return endpoints;
}

asio::awaitable<Dialer::Dialled> Dialer::dial() {
  Dialled dialled;
  if (target_.host.empty()) {
    dialled.failure = fmt::format("{} is not in the form host:port", address_);
    co_return dialled;
  }
  const asio::error_code unresolved = co_await resolve();
  const bool is_silent = unresolved == asio::error::timed_out ||
                         unresolved == asio::error::host_not_found_try_again;
  const std::string why = is_silent ? "no name server responds" : text_of(unresolved);
  if (known_.empty()) dialled.failure = fmt::format("cannot resolve {}: {}", address_, why);
  const std::vector<Endpoint> endpoints = in_order();
  if (endpoints.empty() || unresolved == asio::error::operation_aborted) co_return dialled;
  const auto race = std::make_shared<Race>(io_, limits_, endpoints);
  race_ = race;
  co_await race->run();
  race_.reset();
  if (race->has_winner()) {
    last_ = race->endpoint();
    dialled.socket = race->take_socket();
    dialled.host = is_guess(last_) ? seen_host_ : target_.host;
    if (!is_guess(last_)) co_return dialled;
  }
  if (known_.empty()) co_return dialled;
  const bool is_name = known_.front().address().to_string() != target_.host;
  dialled.failure = fmt::format("cannot connect to {}: {}{}", address_,
                                race->failure(known_, is_name),
                                unresolved ? "; the host name can no longer be resolved: " + why
                                           : hint());
  co_return dialled;
}

void Dialer::found_the_node(bool yes) {
  if (yes) return elsewhere_.clear();
  if (last_ == seen_) seen_.reset();
  got_no_response();
}

void Dialer::got_no_response() {
  if (last_) elsewhere_.insert(*last_);
  const std::vector<Endpoint> endpoints = in_order();
  const bool all = std::all_of(endpoints.begin(), endpoints.end(), [this](const auto& endpoint) {
    return elsewhere_.contains(endpoint);
  });
  if (all) elsewhere_.clear();
}

void Dialer::seen_at(std::optional<Sighting> sighting) {
  seen_.reset();
  if (!sighting) return;
  seen_ = sighting->endpoint;
  seen_host_ = std::move(sighting->host);
}

std::string Dialer::hint() const {
  if (net::is_loopback(target_.host)) return {};
  const bool leads_here = std::any_of(known_.begin(), known_.end(), [](const Endpoint& endpoint) {
    return endpoint.address().is_loopback();
  });
  if (!leads_here) return {};
  return fmt::format("; on this machine, {} resolves to a loopback address, so check /etc/hosts",
                     target_.host);
}

}  // namespace raft
