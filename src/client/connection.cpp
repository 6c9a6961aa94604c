#include "client/connection.hpp"

#include <fmt/format.h>

#include "base/try.hpp"

namespace client {

namespace {

class CompleteBodyReader : public BodyReader {
 public:
  explicit CompleteBodyReader(std::string body) : body_(std::move(body)) {}
  std::expected<Piece, ConnectionError> read(WaitLimits::Clock::time_point /*until*/) override {
    return Piece{std::move(body_), true};
  }

 private:
  std::string body_;
};

}  // namespace

std::string describe(const ConnectionError& error,
                     const std::function<std::string(const Problem&)>& reword) {
  if (error.failures.empty()) return error.message;
  std::string text;
  for (const NodeFailure& failure : error.failures) {
    if (!text.empty()) text += "; ";
    text += failure.message;
    if (!failure.problem) continue;
    text += fmt::format("{} returned {}", failure.node, failure.problem->status);
    if (!failure.problem->detail.empty()) text += fmt::format(" ({})", reword(*failure.problem));
  }
  return text;
}

std::expected<OpenResponse, ConnectionError> Connection::open(const http::Request& request) {
  TRY(auto response, perform(request));
  OpenResponse opened{std::move(response), nullptr};
  if (opened.head.status == 200)
    opened.body = std::make_unique<CompleteBodyReader>(std::exchange(opened.head.body, {}));
  return opened;
}

}  // namespace client
