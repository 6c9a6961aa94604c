// Requires that the model covers every command, every operation of transactions and bulk changes,
// and every value of an option. The last two come from openapi.json, so new ones are noticed.
#include <fmt/ranges.h>

#include "report.hpp"

using namespace hosts;

namespace {

// One value of a field or a query parameter that is a Boolean or has a list of values.
struct Option {
  std::string route;
  std::string name;
  json::value value;
  bool is_in_query = false;

  std::string assignment() const {
    return name + "=" +
           (value.is_string() ? std::string(value.get_string()) : json::serialize(value));
  }

  bool is_set_in(const http::Request& request) const {
    if (is_in_query) return (request.query + "&").contains(assignment() + "&");
    if (request.body.empty()) return false;
    const json::value body = json::parse(request.body);
    const json::value* const given = body.as_object().if_contains(name);
    if (given == nullptr || !given->is_array()) return given != nullptr && *given == value;
    return std::ranges::any_of(given->get_array(), [this](const json::value& item) {
      return (item.is_object() ? item.at("op") : item) == value;
    });
  }
};

class Options {
 public:
  Options() {
    api_test::World world;
    document_ = api_test::parsed(api_test::send(world, api_test::get("openapi.json")));
    for (const auto& path : document_.at("paths").as_object())
      for (const auto& method : path.value().as_object())
        if (method.key() != "get" && method.value().is_object())
          add_route(std::string(method.key()) + " " + std::string(path.key()), method.value());
  }

  std::vector<Option> all;

 private:
  // Returns null if the value has nothing at this JSON pointer.
  json::value part(const json::value& value, const char* pointer) const {
    boost::system::error_code ec;
    const json::value* const found = value.find_pointer(pointer, ec);
    if (found == nullptr) return nullptr;
    const json::value* const reference = found->find_pointer("/$ref", ec);
    return reference != nullptr ? document_.at_pointer(reference->as_string().subview(1)) : *found;
  }

  void add_route(const std::string& route, const json::value& description) {
    if (const json::value parameters = part(description, "/parameters"); parameters.is_array())
      for (const json::value& entry : parameters.get_array())
        if (const json::value one = part(entry, ""); one.at("in") == "query")
          add_values({route, one.at("name").as_string().c_str(), {}, true}, part(one, "/schema"));
    const json::value body = part(description, "/requestBody/content/application~1json/schema");
    if (const json::value fields = part(body, "/properties"); fields.is_object())
      for (const auto& field : fields.get_object())
        add_values({route, std::string(field.key()), {}}, part(field.value(), ""));
  }

  void add_values(Option option, const json::value& schema) {
    if (schema.is_null()) return;
    add_values(option, part(schema, "/items"));
    json::array values;
    if (json::serialize(part(schema, "/type")).contains("boolean")) values = {false, true};
    if (const json::value list = part(schema, "/enum"); list.is_array()) values = list.get_array();
    if (const json::value ops = part(schema, "/discriminator/mapping"); ops.is_object())
      for (const auto& op : ops.get_object()) values.emplace_back(op.key());
    for (const json::value& value : values) {
      option.value = value;
      if (!value.is_null()) all.push_back(option);
    }
  }

  json::value document_;
};

bool is_exempt(const Option& option) {
  // These routes do not write to the address plan.
  for (const char* const path : {"/cluster", "/export", "/grants", "/services", "/tokens"})
    if (option.route.contains(path)) return true;
  // One schema lists the strategies for both addresses and subnets, and each refuses the others.
  if (option.name == "strategy" && option.value != "first")
    return option.route.ends_with("/subnets") != (option.value == "best");
  // The test cannot write these workbooks. Their cells are interpreted like those of xlsx.
  return option.assignment() == "format=ods" || option.assignment() == "format=xls";
}

// Tries the operations on the tiny plans, and remembers the requests that succeeded.
class Trials {
 public:
  struct Success {
    const Operation* operation;
    std::string route;
    http::Request request;
  };

  Trials() {
    // The second round begins without hosts, so that networks can be deleted.
    const auto release = std::ranges::find(all_operations(), "POST networks/@net(2)/release {}",
                                           &Operation::text);
    for (const bool has_hosts : {true, false})
      for (const auto& plan : tiny_plans()) {
        Driver driver(1, ipam::command_version_latest);
        driver.set_up(plan);
        driver.take_exports();
        if (!has_hosts) report.passes(driver, 1, [&] { driver.perform(*release); });
        starts_.push_back(driver.checkpoint());
      }
    // A dual-stack allocation needs a VLAN with both families, and a filter needs a container.
    driver_.rewind(starts_.front());
    for (const char* const text :
         {R"(PATCH networks/@net(2) {"metadata":{"vlan":"7"}})",
          R"(POST networks {"cidr":"~128/25","status":"container"})",
          R"(POST networks {"cidr":"2001:db8::/123","metadata":{"vlan":"7"}})"})
      REQUIRE(driver_.perform({text}));
    starts_.push_back(driver_.checkpoint());
  }

  void run(const Operation& operation, const Option* option = nullptr) {
    for (const Driver::Checkpoint& start : starts_) {
      http::Request sent;
      const auto edit = [&](http::Request& request, Intent& intent) {
        if (option != nullptr) set_option(request, intent, option->name, option->value);
        if (option != nullptr && option->name == "tables")  // Only a dry run accepts it.
          set_option(request, intent, "dry_run", true);
        sent = request;
      };
      driver_.rewind(start);
      report.passes(driver_, 1, [&] {
        if (!driver_.perform(operation, edit) || operation.command) return;
        const api::Route* const route = api::route(sent).route;
        if (route == nullptr) return;
        std::string name = fmt::format("{} {}", http::to_string(route->method), route->pattern);
        for (char& letter : name) letter = static_cast<char>(std::tolower(letter));
        successes.push_back({&operation, name, sent});
      });
    }
  }

  bool covers(const Option& option) const {
    return std::ranges::any_of(successes, [&](const Success& one) {
      return one.route == option.route && option.is_set_in(one.request);
    });
  }

  Report report;
  std::vector<Success> successes;

 private:
  Driver driver_{1, ipam::command_version_latest};
  std::vector<Driver::Checkpoint> starts_;
};

}  // namespace

TEST_CASE("every value of an option frees only what its operation declares") {
  Trials trials;
  for (const Operation& operation : all_operations()) trials.run(operation);
  std::map<std::string, std::set<const Operation*>> by_route;
  for (const Trials::Success& one : trials.successes) by_route[one.route].insert(one.operation);
  const Options options;
  CHECK(options.all.size() > 100);
  for (const Option& option : options.all) {
    if (is_exempt(option) || trials.covers(option)) continue;
    // A value that no operation has is added to each operation of its route.
    for (const Operation* const operation : by_route[option.route]) trials.run(*operation, &option);
    CHECK_MESSAGE(trials.covers(option), "add an operation for ", option.route, " with ",
                  option.assignment());
  }
  trials.report.check("every value*");
}

TEST_CASE("the model sends every command") {
  std::set<std::size_t> missing;
  for (std::size_t index = 0; index < std::variant_size_v<ipam::CommandBody::Plain>; ++index)
    missing.insert(index);
  Report report;
  for (std::uint64_t seed = 1; seed <= 100 && !missing.empty(); ++seed) {
    Driver driver(seed, ipam::command_version_latest, Delegation::on);
    report.passes(driver, seed, [&] {
      driver.set_up();
      for (int step = 0; step < 100; ++step) driver.step();
      for (const Operation& operation : all_operations())
        if (operation.command) driver.perform(operation);
    });
    for (const std::size_t index : driver.commands()) missing.erase(index);
  }
  CHECK_MESSAGE(missing.empty(), fmt::format("add operations for these indexes of CommandBody: {}",
                                             fmt::join(missing, ", ")));
  report.check("the model sends*");
}
