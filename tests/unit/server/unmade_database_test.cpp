#include "app/unmade_database.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <vector>

#include "app/embedded.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace {

http::Request api_request(http::Method method, const std::string& path,
                          const std::string& body = "") {
  http::Request made;
  made.method = method;
  made.path = "/api/v1" + path;
  made.body = body;
  if (!body.empty()) made.headers.push_back({"Content-Type", "application/json"});
  return made;
}

}  // namespace

TEST_CASE("a database is made by the first write, and by nothing that only reads") {
  const TemporaryDirectory directory;
  const std::string data = directory / "data";
  std::vector<std::string> notes;
  auto opened =
      server::open_embedded(data, cli::DataUse::write,
                            [&notes](const std::string& note) { notes.push_back(note); });
  REQUIRE(opened);
  client::Connection& database = **opened;
  const auto status = [&database](const http::Request& sent) {
    const auto answer = database.perform(sent);
    return answer ? answer->status : 0;
  };
  CHECK(status(api_request(http::Method::get, "/networks")) == 200);
  CHECK(status(api_request(http::Method::get, "/networks/net-1")) == 404);
  CHECK(status(api_request(http::Method::post, "/networks", R"({"cidr":"nonsense"})")) == 400);
  CHECK(status(api_request(http::Method::post, "/transactions",
                       R"({"dry_run":true,"operations":[{"op":"network.create",)"
                       R"("cidr":"10.0.0.0/8"}]})")) == 200);
  CHECK_FALSE(std::filesystem::exists(data));
  REQUIRE(notes.size() == 1);
  CHECK(notes[0].starts_with("there is no database in " + data));

  CHECK(status(api_request(http::Method::post, "/networks", R"({"cidr":"10.0.0.0/8"})")) == 201);
  CHECK(server::has_database(data));
  REQUIRE(notes.size() == 2);
  CHECK(notes[1] == "created a new database in " + data);
  const auto listed = database.perform(api_request(http::Method::get, "/networks"));
  REQUIRE(listed);
  CHECK(listed->body.find("10.0.0.0/8") != std::string::npos);
  CHECK(notes.size() == 2);
}

TEST_CASE("a directory that cannot be made is the answer to the write") {
  const TemporaryDirectory directory;
  std::ofstream(directory / "file").flush();
  auto opened = server::open_embedded(directory / "file/data", cli::DataUse::write,
                                      [](const std::string&) {});
  REQUIRE(opened);
  const auto answer =
      (*opened)->perform(api_request(http::Method::post, "/networks", R"({"cidr":"10.0.0.0/8"})"));
  REQUIRE(answer);
  CHECK(answer->status == 500);
  CHECK(answer->body.find("cannot create the data directory") != std::string::npos);
}
