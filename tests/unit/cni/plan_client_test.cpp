#include "cni/plan_client.hpp"

#include <doctest/doctest.h>

namespace {

// The response to a write is lost, and its retries are refused.
class LosingConnection : public client::Connection {
 public:
  std::expected<http::Response, client::ConnectionError> perform(
      const http::Request& /*request*/) override {
    const client::Problem refusal{.status = 503, .detail = "no leader: nothing was changed"};
    return std::unexpected(client::ConnectionError{.kind = client::ConnectionError::Kind::no_answer,
                                                   .message = {},
                                                   .failures = {{"a", "", refusal}}});
  }
};

}  // namespace

TEST_CASE("the plugin says first that an allocation may have been made") {
  LosingConnection connection;
  cni::PlanClient plan(connection, "");
  const cni::Error error = plan.allocate(boost::json::array(1, boost::json::object())).error();
  CHECK(error.message ==
        "the change may or may not have been made: a returned 503 (Service Unavailable)");
  CHECK(error.code == cni::Code::try_again_later);
  CHECK(error.is_in_doubt);
  CHECK_FALSE(plan.preview({{"network_id", "net-1"}}).error().is_in_doubt);
}
