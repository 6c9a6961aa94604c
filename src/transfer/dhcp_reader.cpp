#include "transfer/dhcp_reader.hpp"

#include <fmt/format.h>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <initializer_list>
#include <utility>

#include "transfer/netbox_records.hpp"
#include "transfer/values.hpp"

namespace transfer {

namespace json = boost::json;

namespace {

std::vector<Field> dhcp_range(std::string first, std::string last) {
  return {{"type", "reservation", {}},
          {"start", std::move(first), {}},
          {"end", std::move(last), {}},
          {"reason", "DHCP", {}}};
}

std::string member(const json::object& object, std::string_view name) {
  const json::value* value = find(object, name);
  return value ? text_of(*value) : "";
}

const json::array& list(const json::object& object, std::string_view name) {
  static const json::array none;
  const json::value* value = find(object, name);
  return value && value->is_array() ? value->get_array() : none;
}

// Kea's configuration, level by level: subnets and hosts, in it, in shared networks, in subnets.
class KeaLevels {
 public:
  explicit KeaLevels(Findings& findings) : findings_(findings) {}

  std::uint64_t count() const { return position_; }

  // All levels have settings of the server, too; `read_here` are read by the caller.
  void read(const json::object& level, std::initializer_list<std::string_view> read_here = {}) {
    for (const auto& setting : level)
      if (!is_one_of(setting.key(), {"shared-networks", "subnet4", "subnet6", "reservations"}) &&
          !is_one_of(setting.key(), read_here))
        findings_.ignore(setting.key());
    for (const json::value& value : list(level, "shared-networks"))
      if (value.is_object()) read(value.get_object(), {"name"});
    for (const std::string_view name : {"subnet4", "subnet6"})
      for (const json::value& value : list(level, name))
        if (value.is_object()) read_subnet(value.get_object(), member(level, "name"));
    for (const json::value& value : list(level, "reservations"))
      if (value.is_object()) read_host(value.get_object());
  }

 private:
  void read_subnet(const json::object& subnet, const std::string& shared_network) {
    ++position_;
    std::vector<Field> fields = {{"type", "network", {}},
                                 {"cidr", member(subnet, "subnet"), {}},
                                 {"", shared_network, "shared network"}};
    for (const json::value& value : list(subnet, "option-data")) {
      if (!value.is_object()) continue;
      const json::object& option = value.get_object();
      if (member(option, "name") == "routers" || member(option, "code") == "3")
        add_routers(member(option, "data"), fields);
      else
        findings_.ignore("option-data of a subnet");
    }
    add_notes(subnet, fields);
    add_object(std::move(fields), position_, findings_);
    for (const json::value& pool : list(subnet, "pools"))
      if (pool.is_object())
        add_object(dhcp_range(member(pool.get_object(), "pool"), {}), position_, findings_);
    read(subnet, {"id", "subnet", "pools", "option-data", "comment", "user-context"});
  }

  void read_host(const json::object& host) {
    ++position_;
    std::vector<std::string> addresses = {member(host, "ip-address")};
    for (const json::value& address : list(host, "ip-addresses"))
      addresses.push_back(text_of(address));
    std::erase(addresses, "");
    if (addresses.empty()) findings_.ignore("host without a fixed address");
    for (const std::string& address : addresses) {
      std::vector<Field> fields = {{"type", "allocation", {}},
                                   {"ip", address, {}},
                                   {"hostname", member(host, "hostname"), {}},
                                   {"mac", member(host, "hw-address"), {}}};
      for (const std::string_view id : {"duid", "client-id", "circuit-id", "flex-id"})
        fields.push_back({"", member(host, id), std::string(id)});
      add_notes(host, fields);
      add_object(std::move(fields), position_, findings_);
    }
    for (const auto& setting : host)
      if (!is_one_of(setting.key(), {"ip-address", "ip-addresses", "hostname", "hw-address", "duid",
                                     "client-id", "circuit-id", "flex-id", "comment",
                                     "user-context"}))
        findings_.ignore(fmt::format("{} of a host", std::string_view(setting.key())));
  }

  // What people write beside the settings; Kea turns its comments into members of user-context.
  static void add_notes(const json::object& object, std::vector<Field>& fields) {
    fields.push_back({"description", member(object, "comment"), {}});
    const json::value* context = find(object, "user-context");
    if (context == nullptr || !context->is_object()) return;
    for (const auto& entry : context->get_object()) {
      const bool is_comment = entry.key() == "comment" && fields.back().value.empty();
      const bool is_structured = entry.value().is_object() || entry.value().is_array();
      std::string text = is_structured ? json::serialize(entry.value()) : text_of(entry.value());
      if (is_comment)
        fields.back().value = std::move(text);
      else
        fields.insert(fields.begin(), {"", std::move(text), std::string(entry.key())});
    }
  }

  Findings& findings_;
  std::uint64_t position_ = 0;  // of the last subnet or host, from 1
};

}  // namespace

void DhcpdReader::feed(std::string_view text, Findings& findings) {
  for (const char c : text) {
    if (findings.is_over()) return;
    if (c == '\n') {
      ++line_;
      in_comment_ = false;
    }
    if (in_comment_) continue;
    if (in_string_ && (is_escaped_ || c != '"')) {
      is_escaped_ = c == '\\' && !is_escaped_;
      if (!is_escaped_) word_ += c;
    } else if (c == '"') {
      in_string_ = !in_string_;
    } else if (c == '#') {
      in_comment_ = true;
    } else if (c == ';' || c == '{' || c == '}') {
      end_word();
      if (c == ';') statement(findings);
      if (c == '{') begin_block();
      if (c == '}') end_block(findings);
      words_.clear();
    } else if (c == ' ' || c == '\t' || c == '\n' || c == ',') {
      end_word();
    } else {
      word_ += c;
    }
    if (word_.size() > record_bytes_max || words_.size() > columns_max)
      return findings.stop(statement_line_, "a statement that begins here is not terminated");
  }
}

void DhcpdReader::finish(Findings& findings) {
  if (!blocks_.empty())
    findings.refuse(blocks_.back().line,
                    "a block that begins here is not closed; check whether the file is truncated");
}

void DhcpdReader::end_word() {
  if (word_.empty()) return;
  if (words_.empty()) statement_line_ = line_;
  words_.push_back(std::exchange(word_, {}));
}

void DhcpdReader::statement(Findings& findings) {
  if (words_.empty()) return;
  const std::string& name = words_.front();
  const std::string& last = words_.back();
  const auto add = [this](std::string_view field, const std::string& value) {
    if (!blocks_.empty()) blocks_.back().fields.push_back({std::string(field), value, {}});
  };
  const bool in_host = !blocks_.empty() && blocks_.back().kind == "host";
  if (name == "range" || name == "range6") {
    // "range dynamic-bootp A B", "range A", "range6 P"
    std::size_t first =
        words_.size() > 1 && words_[1].find_first_of(".:") == std::string::npos ? 2 : 1;
    if (first >= words_.size())
      return findings.refuse(statement_line_, "the range statement has no addresses");
    add_object(dhcp_range(words_[first], first + 1 < words_.size() ? last : ""), statement_line_,
               findings);
  } else if (name == "hardware" && in_host) {
    add("mac", last);
  } else if (name == "host-identifier" && in_host) {
    add("", last);
    blocks_.back().fields.back().label = "client-id";
  } else if ((name == "fixed-address" || name == "fixed-address6") && in_host) {
    for (std::size_t i = 1; i < words_.size(); ++i) add("ip", words_[i]);
  } else if (name == "option" && words_.size() > 2 && words_[1] == "routers" && in_subnet()) {
    std::string routers = words_[2];
    for (std::size_t i = 3; i < words_.size(); ++i) routers += ", " + words_[i];
    add_routers(routers, blocks_.back().fields);
  } else {
    findings.ignore(name == "option" && words_.size() > 1 ? "option " + words_[1] : name);
  }
}

bool DhcpdReader::in_subnet() const {
  return !blocks_.empty() && blocks_.back().kind.starts_with("subnet");
}

void DhcpdReader::begin_block() {
  Block block{words_.empty() ? "" : words_.front(), statement_line_, {}};
  if (block.kind == "subnet" && words_.size() >= 4)
    block.fields = {{"cidr", words_[1], {}}, {"mask", words_[3], {}}};
  if (block.kind == "subnet6" && words_.size() >= 2) block.fields = {{"cidr", words_[1], {}}};
  if (block.kind == "shared-network" && words_.size() >= 2) block.name = words_[1];
  if (block.kind.starts_with("subnet"))
    for (const Block& outer : blocks_)
      if (!outer.name.empty()) block.fields.push_back({"", outer.name, "shared network"});
  if (block.kind == "host" && words_.size() >= 2) block.fields = {{"hostname", words_[1], {}}};
  if (blocks_.size() >= nesting_max) blocks_.clear();  // no configuration has so many
  blocks_.push_back(std::move(block));
}

void DhcpdReader::end_block(Findings& findings) {
  if (blocks_.empty()) return findings.refuse(line_, "this } has no matching {");
  Block block = std::move(blocks_.back());
  blocks_.pop_back();
  if (block.kind.starts_with("subnet")) {
    block.fields.push_back({"type", "network", {}});
    return add_object(std::move(block.fields), block.line, findings);
  }
  if (block.kind != "host") return;
  std::vector<Field> common;
  std::vector<std::string> addresses;
  for (Field& field : block.fields) {
    if (field.name == "ip")
      addresses.push_back(std::move(field.value));
    else
      common.push_back(std::move(field));
  }
  if (addresses.empty()) findings.ignore("host without a fixed address");
  for (std::string& address : addresses) {
    const bool is_name = address.find(':') == std::string::npos &&
                         address.find_first_not_of("0123456789.") != std::string::npos;
    if (is_name) {  // that the server looks up
      findings.ignore("host whose fixed address is a name");
      continue;
    }
    std::vector<Field> fields = common;
    fields.push_back({"type", "allocation", {}});
    fields.push_back({"ip", std::move(address), {}});
    add_object(std::move(fields), block.line, findings);
  }
}

void KeaReader::document(const json::value& document, Findings& findings) {
  if (!document.is_object()) return findings.refuse(0, "the file is not a Kea configuration");
  KeaLevels levels(findings);
  for (const std::string_view server : {"Dhcp4", "Dhcp6"}) {
    const json::value* level = find(document.get_object(), server);
    if (level && level->is_object()) levels.read(level->get_object());
  }
  for (const auto& other : document.get_object())
    if (!is_one_of(other.key(), {"Dhcp4", "Dhcp6"})) findings.ignore(other.key());
  if (levels.count() == 0) findings.refuse(0, "the file has no Kea subnets or reservations");
}

}  // namespace transfer
