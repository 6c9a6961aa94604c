// Performs api::ReadList on this node: step by step, so that nothing else waits long for it, and
// what is too long for one answer as a body in pieces. Runs on the io thread.
#pragma once

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <variant>

#include "api/query/past_plan.hpp"
#include "server/replica/replica.hpp"

namespace server {

// The response to a request whose query of state.db has failed.
http::Response problem_of_store(const std::string& error);

class ListPerformer {
 public:
  ListPerformer(asio::io_context& io, Replica& replica)
      : io_(io), replica_(replica), timer_(io) {}

  using Reader = std::shared_ptr<api::ListReader>;
  // `done` gets the first response, whose body may be a stream that outlives this call but not the
  // performer's io_context.
  void perform(Reader reader, http::Client client, std::function<void(http::Response)> done);
  // Does the same, but performs the first step within this call, in the caller's turn.
  void perform_at_once(Reader reader, http::Client client,
                       std::function<void(http::Response)> done);
  // Ends what is under way, and lets io_context::run() end.
  void stop();

 private:
  class Stream;
  // What leaves: a piece, or a response.
  using Output = std::variant<api::ListReader::Piece, http::Response>;
  struct List {
    Reader reader;
    http::Client client;
    bool has_begun = false;  // its head is sent
    bool is_wanted = true;   // until then it may take any number of steps
  };
  using Done = std::function<void(Output)>;
  Done respond_with(const std::shared_ptr<List>& list, std::function<void(http::Response)> done);
  void advance(const std::shared_ptr<List>& list, Done done);
  void step(const std::shared_ptr<List>& list, const Done& done);

  void drop_past_plans_later();

  asio::io_context& io_;
  Replica& replica_;
  api::PastPlans past_plans_;
  asio::steady_timer timer_;
  bool stopping_ = false;
};

}  // namespace server
