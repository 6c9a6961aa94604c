// Checks the route table and the error table, and reports their rows to tests/api_coverage.py.
#include <doctest/doctest.h>

#include "netbox/route.hpp"
#include "record.hpp"

using namespace api_test;

TEST_CASE("each route and each error is declared once, and released errors remain") {
  std::set<std::string> declared;
  const auto declare = [&declared](const auto& table) {
    for (const auto& row : table) {
      const std::string name = name_in_record(row);
      CHECK_MESSAGE(declared.insert(name).second, name);
      append_to_record("declared", name);
    }
  };
  declare(api::route_table());
  declare(netbox::route_table());
  declare(api::problem_table());

  // Check that these released errors still exist. The compatibility tests cover only the errors in
  // a release's OpenAPI document, which omits errors that belong to no particular route.
  for (const std::string released :
       {"400 BAD_REQUEST", "400 INVALID_HEADER", "400 INVALID_JSON", "400 UNKNOWN_PARAMETER",
        "404 NOT_FOUND", "405 METHOD_NOT_ALLOWED", "408 REQUEST_TIMEOUT", "411 LENGTH_REQUIRED",
        "414 URI_TOO_LONG", "415 UNSUPPORTED_MEDIA_TYPE", "417 EXPECTATION_FAILED",
        "431 HEADERS_TOO_LARGE", "500 INTERNAL_ERROR", "501 NOT_IMPLEMENTED", "503 NO_LEADER",
        "503 READ_TIMEOUT", "504 OUTCOME_UNKNOWN", "505 HTTP_VERSION_NOT_SUPPORTED"})
    CHECK_MESSAGE(declared.contains(released), released);
}
