#include "client/connection.hpp"

namespace client {

namespace {

class CompleteBodyReader : public BodyReader {
 public:
  explicit CompleteBodyReader(std::string body) : body_(std::move(body)) {}
  base::Result<Piece, ConnectionError> read(WaitLimits::Clock::time_point /*until*/) override {
    return Piece{std::move(body_), true};
  }

 private:
  std::string body_;
};

}  // namespace

base::Result<OpenResponse, ConnectionError> Connection::open(const http::Request& request) {
  auto response = perform(request);
  if (!response) return base::fail(response.error());
  OpenResponse opened{std::move(*response), nullptr};
  if (opened.head.status == 200)
    opened.body = std::make_unique<CompleteBodyReader>(std::exchange(opened.head.body, {}));
  return opened;
}

}  // namespace client
