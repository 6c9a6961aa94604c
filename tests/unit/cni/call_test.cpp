// Tests the input and the output of the CNI plugin.
// tests/e2e/network_services/cni.py tests its requests.
#include <doctest/doctest.h>

#include <map>

#include "cni/output.hpp"
#include "cni/runtime_cache.hpp"

using namespace cni;

namespace {

struct Invocation {
  std::map<std::string, std::string> variables = {{"CNI_COMMAND", "ADD"},
                                                  {"CNI_CONTAINERID", "c1"},
                                                  {"CNI_IFNAME", "eth0"},
                                                  {"CNI_NETNS", "/run/netns/c1"}};
  json::value input = json::parse(R"({"cniVersion":"1.1.0","name":"pods","ipam":{
    "type":"ipam-cni","server":"a:1,b:2","networks":[{"network":"net-1"}],
    "routes":[{"dst":"0.0.0.0/0","mtu":1400},{"dst":"::/0"}]}})");
  std::string hostname = "node";

  Invocation& merge(std::string_view fields, bool into_section = false) {
    json::object& target = (into_section ? input.at("ipam") : input).as_object();
    const json::value added = json::parse(fields);
    for (const auto& entry : added.as_object()) target[entry.key()] = entry.value();
    return *this;
  }
  Result<Call> read() {
    const auto lookup = [this](const std::string& name) { return std::optional(variables[name]); };
    return read_call({lookup}, input, hostname);
  }
  void check_refused(Code code, std::string_view words) {
    const auto call = read();
    REQUIRE_FALSE(call.has_value());
    CHECK(call.error().code == code);
    CHECK_MESSAGE(call.error().message.find(words) != std::string::npos, call.error().message);
  }
};

std::string result_in(const std::string& version) {
  Invocation invocation;
  invocation.input.at("cniVersion") = version;
  const auto gateway = ipam::parse_address("10.0.0.1");
  return result_json(*invocation.read(), {{ipam::parse_address("10.0.0.5").value(), 24, gateway},
                                          {ipam::parse_address("fd00::5").value(), 64, {}}});
}

}  // namespace

TEST_CASE("a result has the form of its CNI version") {
  CHECK(result_in("0.2.0") ==
        R"({"cniVersion":"0.2.0","ip4":{"ip":"10.0.0.5/24","gateway":"10.0.0.1","routes":)"
        R"([{"dst":"0.0.0.0/0"}]},"ip6":{"ip":"fd00::5/64","routes":[{"dst":"::/0"}]}})");
  CHECK(result_in("0.4.0") ==
        R"({"cniVersion":"0.4.0","ips":[{"version":"4","address":"10.0.0.5/24","gateway":)"
        R"("10.0.0.1"},{"version":"6","address":"fd00::5/64"}],"routes":[{"dst":"0.0.0.0/0"},)"
        R"({"dst":"::/0"}]})");
  CHECK(result_in("1.1.0") ==
        R"({"cniVersion":"1.1.0","ips":[{"address":"10.0.0.5/24","gateway":"10.0.0.1"},)"
        R"({"address":"fd00::5/64"}],"routes":[{"dst":"0.0.0.0/0","mtu":1400},{"dst":"::/0"}]})");
  CHECK(result_in("").starts_with(R"({"cniVersion":"0.1.0","ip4")"));
}

TEST_CASE("a missing or invalid variable has code 4 and is named") {
  for (const auto& [name, value] : {std::pair{"CNI_COMMAND", "add"}, {"CNI_CONTAINERID", ""},
                                    {"CNI_CONTAINERID", "a/b"}, {"CNI_IFNAME", ".."},
                                    {"CNI_IFNAME", "sixteen-letters!"}, {"CNI_IFNAME", "a\tb"},
                                    {"CNI_NETNS", ""}, {"CNI_ARGS", "IP=10.0.0"}}) {
    Invocation invocation;
    invocation.variables[name] = value;
    invocation.check_refused(Code::invalid_variable, name);
  }
}

TEST_CASE("an invalid configuration has the code of the specification and names the field") {
  for (const auto& [fields, words] :
       {std::pair{R"({"server":[]})", "ipam.server"}, {R"({"server":["ftp://a"]})", "ftp://a"},
        {R"({"networks":[]})", "ipam.networks"}, {R"({"networks":["net-1"]})", "networks[0]"},
        {R"({"networks":[{"cidr":"10.0.0.1/8"}]})", "the network 10.0.0.0/8"},
        {R"({"networks":[{"network":"../tokens"}]})", "networks[0].network"},
        {R"({"routes":[{"gw":"10.0.0.1"}]})", "routes[0].dst"}, {R"({"node":"a/b"})", "ipam.node"},
        {R"({"ttl":"1h"})", "ipam.ttl"}, {R"({"del_best_effort":true})", "requires ttl"},
        {R"({"status":true})", "ipam.status"}, {R"({"client_cert":"a"})", "client_key"}})
    Invocation().merge(fields, true).check_refused(Code::invalid_configuration, words);
  Invocation().merge(R"({"subnet":"10.0.0.0/8"})", true)
      .check_refused(Code::unsupported_field, R"(subnet with the value "10.0.0.0/8")");
  Invocation().merge(R"({"token":"secret"})", true)
      .check_refused(Code::unsupported_field, "(hidden)");
  Invocation().merge(R"({"name":"a/b"})").check_refused(Code::invalid_configuration, "name");
  Invocation().merge(R"({"cniVersion":"1.0"})").check_refused(Code::incompatible_version, "1.0");
  Invocation{.input = nullptr}.check_refused(Code::invalid_json, "JSON");
  Invocation{.hostname = "localhost.lan"}.check_refused(Code::invalid_configuration, "node");
}

TEST_CASE("the capability ips wins over args, and args wins over CNI_ARGS") {
  Invocation invocation;
  const auto requested = [&] { return ipam::to_string(invocation.read()->requested.at(0)); };
  invocation.variables["CNI_ARGS"] = "IgnoreUnknown=1;IP=10.0.0.3";
  CHECK(requested() == "10.0.0.3");
  invocation.merge(R"({"args":{"cni":{"ips":["10.0.0.2"]}}})");
  CHECK(requested() == "10.0.0.2");
  invocation.merge(R"({"runtimeConfig":{"ips":["10.0.0.1/24"]}})");
  CHECK(requested() == "10.0.0.1");
}

TEST_CASE("a pod's description never fails an ADD") {
  Invocation invocation;
  invocation.variables["CNI_ARGS"] = "K8S_POD_NAME=my pod;K8S_POD_NAMESPACE=\xff;;=";
  invocation.merge(R"({"args":{"cni":{"labels":[{"key":"a","value":"1"},{"key":"long","value":")" +
                   std::string(300, 'x') + R"("},{"key":"b","value":"2"}]}}})");
  const Call call = *invocation.read();
  CHECK(call.pod.empty());
  CHECK(json::serialize(call.metadata) == R"({"pod":"my pod","labels":"a=1,b=2"})");
}

TEST_CASE("a long container id is hashed in the owner") {
  const Config config = Invocation().read()->config;
  CHECK(config.owner_of({"c1", "eth0"}) == "cni/node/pods/c1/eth0");
  CHECK(config.owner_of({std::string(300, 'a'), "eth0"}).size() == 14 + 64 + 5);
  CHECK(config.owner_of({std::string(300, 'a'), "eth0"}) !=
        config.owner_of({std::string(301, 'a'), "eth0"}));
}

TEST_CASE("the error of a DEL never says 'not found'") {
  const Error error{Code::try_again_later, "host not found, not found"};
  CHECK(error_json("DEL", "1.0.0", error) ==
        R"({"cniVersion":"1.0.0","code":11,"msg":"host unknown, unknown","details":""})");
}

TEST_CASE("an unreadable cache entry protects every reading of its file name") {
  const Config config = Invocation().read()->config;
  CHECK_FALSE(attachment_of({"pods-a-b-eth0", {}}));
  CHECK(possible_owners(config, "pods-a-b-eth0") ==
        std::vector<std::string>{"cni/node/pods/a/b-eth0", "cni/node/pods/a-b/eth0"});
  CHECK(possible_owners(config, "storage-a-eth0").empty());
}

TEST_CASE("a cache entry without netns names the namespace in its result") {
  json::value content = json::parse(R"({"networkName":"pods","containerId":"c","ifName":"eth0",
    "cniArgs":[["K8S_POD_NAME","web"],["IP"]],"result":{"ips":[{"address":"10.0.0.5/24"}],
    "interfaces":[{"name":"cni0"},{"name":"eth0","sandbox":"/run/netns/old"}]}})");
  const CachedAttachment cached = attachment_of({"", content}).value();
  CHECK(cached.netns == "/run/netns/old");
  CHECK(cached.arguments == "K8S_POD_NAME=web;");
  CHECK(ipam::to_string(cached.addresses.at(0)) == "10.0.0.5");
  content.as_object()["netns"] = "/run/netns/new";
  CHECK(attachment_of({"", content}).value().netns == "/run/netns/new");
}
