// Tests how the CLI finds included files, and that rows keep their source on the way to the server.
#include "cli/support/imports/import_includes.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "cli/support/imports/import_output.hpp"
#include "cli/support/imports/import_spool.hpp"
#include "tests/unit/temporary_directory.hpp"

TEST_CASE("an include is found next to the including file or the main file") {
  const TemporaryDirectory directory;
  const std::filesystem::path& root = directory.path();
  std::filesystem::create_directories(root / "conf.d");
  for (const char* name : {"hosts", "top", "conf.d/hosts", "conf.d/a"})
    std::ofstream(root / name) << name << "\r\n";
  cli::ImportIncludes includes((root / "main.conf").string(), nullptr);
  const auto read = [&includes](const std::string& path, const std::string& source) {
    transfer::Findings findings(0);
    findings.set_source(source);
    const auto text = includes.read(path, findings);
    return text ? *text : text.error();
  };
  const std::string absent = (root / "absent").string();
  CHECK(read("conf.d/a", "") == "conf.d/a\n");
  CHECK(read("hosts", "conf.d/a") == "conf.d/hosts\n");
  CHECK(read("top", "conf.d/a") == "top\n");
  CHECK(read(absent + "/hosts", "") == "hosts\n");
  CHECK(read(absent + "/conf.d/hosts", "") == "conf.d/hosts\n");
  CHECK(read("missing", "").starts_with("the file does not exist"));
  CHECK(read("conf.d", "") == "it is not a regular file");
  CHECK(*includes.list("conf.d/", "") == std::vector<std::string>{"conf.d/a", "conf.d/hosts"});
  CHECK_FALSE(includes.list("top", ""));
  for (std::size_t i = 0; i < cli::ImportIncludes::include_depth_max; ++i) read("top", "top");
  CHECK(read("top", "top").starts_with("includes are nested more than 16 levels deep"));
  std::filesystem::resize_file(root / "hosts", cli::ImportIncludes::included_bytes_max);
  CHECK(read("hosts", "").starts_with("the included files are larger than 64 MiB"));
}

TEST_CASE("a row keeps its source in the spool and in messages") {
  cli::ImportSpool spool(0, 0);
  REQUIRE(spool.add({7, transfer::VrfRow{"lab", {}}, {}, "Berlin"}));
  cli::ImportSpool::Line line;
  REQUIRE(spool.next(line));
  CHECK(line.json == "{\"type\":\"vrf\",\"name\":\"lab\"}\n");
  CHECK(cli::import_message({line.position, "it exists", line.source}) ==
        "Berlin, row 7: it exists\n");
}
