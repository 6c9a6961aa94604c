// Two people export, edit and import their own files in any order, and also edit hosts directly.
// The model knows the value of each cell and who changed it last.
#include <array>
#include <map>
#include <sstream>
#include <string>

#include "tests/unit/api/both_apis.hpp"

namespace edited_exports {
namespace {

constexpr std::array<const char*, 3> columns = {"hostname", "owner", "description"};
using Rows = std::map<std::string, boost::json::object>;  // by address

struct Editor {
  std::string name;
  Rows exported = {};
  Rows edited = {};
};

class Office {
 public:
  explicit Office(std::uint64_t seed) : random_(seed) {
    api_test::add_network(world_, "10.0.0.0/24");
    for (int count = 0; count < 2; ++count)
      api_test::succeed(world_, api_test::post("allocations", R"({"network_id":"net-1",
          "hostname":"v0","owner":"v0","description":"v0"})"));
    expected_ = exported();
    for (Editor& editor : editors_) editor.exported = editor.edited = expected_;
  }

  void step() {
    world_.now += 1000;
    Editor& editor = editors_.at(random_.below(2));
    const std::string number = std::to_string(1 + random_.below(2));
    const std::string ip = "10.0.0." + number;
    const char* const column = api_test::one_of(random_, columns);
    const boost::json::value value(fmt::format("v{}", random_.below(5)));
    const auto choice = random_.below(20);
    if (choice < 2) {
      editor.exported = editor.edited = exported();
    } else if (choice < 3) {
      editor.edited[ip]["revision"] = "none";
    } else if (choice < 11) {
      editor.edited[ip][column] = value;
    } else if (choice < 14) {
      boost::json::object body;
      body[column] = value;
      send_as(editor, api_test::patch("allocations/alloc-" + number, serialize(body)));
      if (expected_[ip][column] != value) importers_.erase(ip + column);
      expected_[ip][column] = value;
    } else {
      import_file(editor);
    }
    for (const auto& row : exported())
      for (const char* const name : columns)
        REQUIRE(row.second.at(name) == expected_.at(row.first).at(name));
  }

 private:
  Rows exported() {
    Rows rows;
    std::istringstream file(api_test::succeed(world_, api_test::get("export")));
    for (std::string line; std::getline(file, line);)
      if (const auto row = boost::json::parse(line).as_object(); row.contains("ip"))
        rows[std::string(row.at("ip").as_string())] = row;
    return rows;
  }

  http::Response send_as(const Editor& editor, const http::Request& request) {
    http::Response response = world_.perform(api::route(request, api::Caller{editor.name}));
    REQUIRE_MESSAGE(response.status == 200, response.body);
    return response;
  }

  void import_file(const Editor& editor) {
    std::string file;
    std::map<std::string, int> reasons;
    for (const auto& [ip, row] : editor.edited) {
      file += serialize(row) + "\n";
      const bool has_revision = row.at("revision") != "none";
      const bool is_identified = row.at("hostname") == expected_[ip]["hostname"];
      for (const std::string column : columns) {
        boost::json::value& now = expected_[ip][column];
        const boost::json::value& seen = editor.exported.at(ip).at(column);
        if (row.at(column) == now) continue;
        const bool is_own = importers_[ip + column] == editor.name;
        if (has_revision && row.at(column) == seen) {
          if (is_own) ++reasons["VALUE_DIFFERS"];
          continue;
        }
        if (has_revision && now != seen && !is_own) {
          ++reasons["VALUE_DIFFERS"];
          continue;
        }
        // Warnings also name what the editors' own imports had written.
        if (!has_revision && column != "description") ++reasons["HOLDER_REPLACED"];
        else if (has_revision ? now != seen : !is_identified)
          ++reasons[is_own ? "" : "HOLDER_REPLACED"];
        now = row.at(column);
        importers_[ip + column] = editor.name;
      }
    }
    const auto report =
        api_test::parsed(send_as(editor, api_test::post("import?on_conflict=update", file)));
    std::map<std::string, int> reported;
    for (const auto& warning : report.at("warnings").as_array())
      ++reported[warning.as_object().contains("reason") ? warning.at("reason").as_string().c_str()
                                                        : ""];
    REQUIRE_MESSAGE((reported == reasons), serialize(report));
  }

  base::Random random_;
  api_test::World world_;
  std::array<Editor, 2> editors_ = {Editor{"first"}, Editor{"second"}};
  Rows expected_;
  std::map<std::string, std::string> importers_;  // of the cells that an import changed last
};

}  // namespace

TEST_CASE("two people import their edited exports in any order") {
  const auto run = [](std::uint64_t seed) {
    Office office(seed);
    for (int step = 0; step < 100; ++step) office.step();
  };
  api_test::for_each_seed(50, run, "build/tests/unit/hosts/test_hosts -tc='two people*'");
}

}  // namespace edited_exports
