#include "cni/call.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/text.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "ipam/model/model.hpp"

namespace cni {
namespace {

struct VerbRow {
  std::string_view name;
  Verb verb;
  std::string_view first_version;
};
constexpr std::array<VerbRow, 5> verb_rows = {{{"ADD", Verb::add, "0.1.0"},
                                               {"DEL", Verb::del, "0.1.0"},
                                               {"CHECK", Verb::check, "0.4.0"},
                                               {"STATUS", Verb::status, "1.1.0"},
                                               {"GC", Verb::gc, "1.1.0"}}};
constexpr std::size_t interface_bytes_max = 15;

using CniArguments = std::map<std::string, std::string>;

Error bad_variable(std::string_view name, std::string_view value, std::string details) {
  return {Code::invalid_variable,
          value.empty() ? fmt::format("the variable {} is missing", name)
                        : fmt::format("the variable {} is invalid: {:?}", name, value),
          std::move(details)};
}

bool is_plain_text(std::string_view text) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == 0x7f; };
  return base::is_utf8(text) && std::ranges::none_of(text, is_control);
}

Result<Attachment> read_attachment(const cli::Environment& environment, Verb verb) {
  Attachment attachment{environment.get("CNI_CONTAINERID").value_or(""),
                        environment.get("CNI_IFNAME").value_or("")};
  if (!is_identifier(attachment.container))
    return std::unexpected(
        bad_variable("CNI_CONTAINERID", attachment.container,
                     "It must begin with a letter or a digit, and may also contain "
                     "'_', '.' and '-'."));
  const std::string& name = attachment.interface;
  if (name.empty() || name.size() > interface_bytes_max || name == "." || name == ".." ||
      name.find_first_of("/: ") != std::string::npos || !is_plain_text(name))
    return std::unexpected(bad_variable("CNI_IFNAME", name,
                                        "It must be an interface name of at most 15 "
                                        "bytes, without '/', ':' or white space."));
  if (verb != Verb::del && !environment.get("CNI_NETNS"))
    return std::unexpected(
        bad_variable("CNI_NETNS", "", "It must be the path of a network namespace."));
  return attachment;
}

CniArguments split_arguments(std::string_view text) {
  CniArguments arguments;
  while (!text.empty()) {
    const std::string_view pair = base::take_until(text, ';');
    if (const std::size_t equals = pair.find('='); equals != std::string_view::npos)
      arguments[std::string(pair.substr(0, equals))] = pair.substr(equals + 1);
  }
  return arguments;
}

// Parses an IP address. A prefix length after it is ignored, because the network determines the
// length.
std::optional<ipam::Address> parse_host(std::string_view text) {
  return ipam::parse_address(text.substr(0, text.find('/')));
}

// Reads the requested addresses from runtimeConfig.ips, args.cni.ips or CNI_ARGS. The first of
// these sources that has an address is used.
Done read_requested(const json::value& input, const std::string& of_arguments, Call& call) {
  for (const json::value* const list : {&member(member(input, "runtimeConfig"), "ips"),
                                        &member(member(member(input, "args"), "cni"), "ips")}) {
    if (!call.requested.empty()) break;
    for (const json::value& one : list->is_null() || list->is_array() ? elements_of(*list)
                                                                      : json::array({*list})) {
      const auto address = parse_host(string_of(one));
      if (!address)
        return std::unexpected(Error{Code::invalid_configuration,
                                     "ips contains an invalid address: " + json::serialize(one),
                                     "Give each address as IP or IP/length."});
      call.requested.push_back(*address);
    }
  }
  if (!call.requested.empty()) return {};
  for (const std::string& text : cli::split_list(of_arguments)) {
    const auto address = parse_host(text);
    if (!address)
      return std::unexpected(bad_variable("CNI_ARGS", "IP=" + text, "Give an IP address."));
    call.requested.push_back(*address);
  }
  return {};
}

// Builds the metadata of the allocation. Values that the API would refuse are omitted, because
// metadata must never make an ADD fail.
json::object read_metadata(const json::value& input, CniArguments& arguments) {
  const auto fits = [](std::string_view value) {
    return !value.empty() && value.size() <= ipam::metadata_value_bytes_max && is_plain_text(value);
  };
  std::string labels;
  for (const json::value& label :
       elements_of(member(member(member(input, "args"), "cni"), "labels"))) {
    std::string longer = fmt::format("{}{}{}={}", labels, labels.empty() ? "" : ",",
                                     string_of(member(label, "key")),
                                     string_of(member(label, "value")));
    if (fits(longer)) labels = std::move(longer);
  }
  json::object metadata;
  for (const auto& [key, value] : {std::pair{"namespace", arguments["K8S_POD_NAMESPACE"]},
                                   {"pod", arguments["K8S_POD_NAME"]},
                                   {"labels", labels}})
    if (fits(value)) metadata[key] = value;
  return metadata;
}

Done read_add(const cli::Environment& environment, const json::value& input, Call& call) {
  if (const json::value& ranges = member(member(input, "runtimeConfig"), "ipRanges");
      !elements_of(ranges).empty())
    return std::unexpected(
        Error{Code::unsupported_field,
              fmt::format("runtimeConfig.ipRanges with the value {} is not supported",
                          json::serialize(ranges)),
              "Remove the capability ipRanges, and use ipam.networks."});
  if (call.config.owner_of(call.attachment).size() > ipam::owner_bytes_max)
    return std::unexpected(Error{Code::invalid_configuration,
                                 "the names of the node and the network are too long for an owner",
                                 "Use a shorter name for the network or the node."});
  CniArguments arguments = split_arguments(environment.get("CNI_ARGS").value_or(""));
  const std::string& pod = arguments["K8S_POD_NAME"];
  if (is_identifier(pod) && pod.size() <= ipam::hostname_bytes_max) call.pod = pod;
  call.metadata = read_metadata(input, arguments);
  call.needs_gateway =
      member(input, "isGateway") == true || member(input, "isDefaultGateway") == true;
  call.dns = member(input, "dns");
  return read_requested(input, arguments["IP"], call);
}

// Reads the list of attachments that GC must keep. A malformed entry fails the whole call. Skipping
// the entry would make GC release an address that is still in use.
Done read_valid(const json::object& input, Call& call) {
  for (const char* const key : {"cni.dev/valid-attachments", "cni.dev/attachments"}) {
    const json::value* const list = input.if_contains(key);
    if (list == nullptr) continue;
    std::vector<Attachment>& valid = call.valid ? *call.valid : call.valid.emplace();
    bool is_readable = list->is_null() || list->is_array();
    for (const json::value& one : elements_of(*list)) {
      valid.push_back({string_of(member(one, "containerID")), string_of(member(one, "ifname"))});
      if (valid.back().container.empty() || valid.back().interface.empty()) is_readable = false;
    }
    if (!is_readable)
      return std::unexpected(Error{Code::invalid_configuration,
                                   fmt::format("{} is invalid, so nothing was released", key),
                                   "It must be a list of objects with containerID and ifname."});
  }
  return {};
}

Done read_verb(const cli::Environment& environment, const json::value& input, Call& call) {
  const std::string command = environment.get("CNI_COMMAND").value_or("");
  const auto* const row = std::ranges::find(verb_rows, command, &VerbRow::name);
  if (row == verb_rows.end())
    return std::unexpected(
        bad_variable("CNI_COMMAND", command, "It must be ADD, DEL, CHECK, STATUS, GC or VERSION."));
  if (!input.is_object())
    return std::unexpected(Error{Code::invalid_json, "the standard input is not a JSON object",
                                 "Check the syntax of the network configuration."});
  call.verb = row->verb;
  call.version = version_of(input);
  const json::value& given = member(input, "cniVersion");
  if (!given.is_null() && given != "" && string_of(given) != call.version)
    return std::unexpected(
        Error{Code::incompatible_version,
              fmt::format("cniVersion {} is not supported", json::serialize(given)),
              fmt::format("Use one of {}.", fmt::join(versions, ", "))});
  if (call.version < row->first_version)
    return std::unexpected(Error{Code::incompatible_version,
                                 fmt::format("cniVersion {} has no {}", call.version, command),
                                 fmt::format("Use version {} or later.", row->first_version)});
  return {};
}

}  // namespace

std::vector<ipam::Address> addresses_of(const json::value& result) {
  std::vector<ipam::Address> addresses;
  const auto add = [&addresses](const json::value& text) {
    if (const auto address = parse_host(string_of(text))) addresses.push_back(*address);
  };
  for (const json::value& one : elements_of(member(result, "ips"))) add(member(one, "address"));
  for (const char* const family : {"ip4", "ip6"}) add(member(member(result, family), "ip"));
  return addresses;
}

std::string version_of(const json::value& input) {
  const json::value& given = member(input, "cniVersion");
  if (input.is_object() && (given.is_null() || given == "")) return std::string(versions.front());
  const auto* const known = std::ranges::find(versions, string_of(given));
  return std::string(known != versions.end() ? *known : versions.back());
}

Result<Call> read_call(const cli::Environment& environment, const json::value& input,
                       std::string_view hostname) {
  Call call;
  TRY_VOID(read_verb(environment, input, call));
  if (call.verb != Verb::status && call.verb != Verb::gc) {
    TRY(call.attachment, read_attachment(environment, call.verb));
  }
  TRY(call.config, read_config(string_of(member(input, "name")), member(input, "ipam"), hostname));
  call.previous = addresses_of(member(input, "prevResult"));
  if (call.verb == Verb::check && !member(input, "prevResult").is_object())
    return std::unexpected(
        Error{Code::invalid_configuration, "CHECK requires prevResult", "Pass the result of ADD."});
  Done done = {};
  if (call.verb == Verb::add) done = read_add(environment, input, call);
  if (call.verb == Verb::gc) done = read_valid(input.get_object(), call);
  if (!done) return std::unexpected(done.error());
  return call;
}

}  // namespace cni
