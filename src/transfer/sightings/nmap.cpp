// Reads the XML output of nmap (-oX).
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/timestamp.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/sightings/parsers.hpp"
#include "transfer/syntax/xml_tree.hpp"
#include "transfer/text/xml.hpp"

namespace transfer::sightings {
namespace {

class NmapHandler final : public XmlHandler {
 public:
  // `findings` and `take` must outlive the handler.
  NmapHandler(Findings& findings, const TakeHost& take)
      : findings_(findings), take_(take), parser_(*this, true) {}

  void read(std::string_view document) {
    // XML allows nothing before its declaration, but a pasted file may begin with empty lines.
    for (; document.starts_with('\n') || document.starts_with(' '); document.remove_prefix(1))
      if (document.front() == '\n') ++skipped_lines_;
    if (parser_.feed(document, true) || parser_.error().empty()) return;
    findings_.stop(line(), parser_.error() + ". If nmap was interrupted, repeat the scan");
  }

  bool start(std::string_view name, const XmlAttributes& attributes) override {
    ++depth_;
    if (depth_ == 1) read_start_time(attributes["start"]);
    // A `hosthint` has the same children as a `host`, but it is only a preliminary result.
    if (depth_ == 2 && name == "host") record_ = Record{line()};
    if (!record_) return true;
    if (depth_ == 3 && name == "status") {
      record_->is_up = attributes["state"] == "up";
      record_->is_unproven = is_one_of(attributes["reason"], {"reset", "conn-refused", "user-set"});
    } else if (depth_ == 3 && name == "address") {
      if (attributes["addrtype"] == "mac")
        record_->mac = ipam::parse_mac(attributes["addr"]).value_or("");
      else if (!record_->ip)
        record_->ip = ipam::parse_address(attributes["addr"]);
    } else if (depth_ == 4 && name == "hostname" && record_->hostname.empty()) {
      record_->hostname = attributes["name"];
    } else if (depth_ == 5 && name == "state" && attributes["state"] == "open") {
      record_->has_open_port = true;
    }
    return true;
  }

  bool end(std::string_view /*name*/) override {
    if (--depth_ == 1 && record_) {
      finish_record(*std::move(record_));
      record_.reset();
    }
    return !findings_.is_over();
  }

  bool text(std::string_view /*piece*/) override { return true; }

 private:
  struct Record {
    std::uint64_t line = 0;
    std::optional<ipam::Address> ip = {};
    std::string mac = {}, hostname = {};
    bool is_up = false;
    // True if the host may not exist, because a firewall may have responded or nmap sent no probe
    // (-Pn).
    bool is_unproven = false;
    bool has_open_port = false;  // This proves the host after all.
  };

  std::uint64_t line() const { return parser_.line() + skipped_lines_; }

  void read_start_time(std::string_view start_text) {
    if (start_text.empty()) return;
    const auto seconds = base::parse_integer<ipam::TimeMs>(start_text);
    if (!seconds || *seconds < 0 || *seconds > ipam::time_ms_max / 1000)
      return findings_.refuse(line(), "the start of the scan is not a valid Unix time");
    started_at_ = *seconds * 1000;
  }

  void finish_record(Record record) {
    if (!record.is_up) return findings_.ignore("host that is not up");
    if (record.is_unproven && !record.has_open_port) {
      findings_.warn(record.line, "hosts with the reason reset, conn-refused or user-set were "
                                  "skipped if they have no open port, because they may not exist. "
                                  "Scan as root and without -Pn, so that nmap uses ARP or ICMP");
      return findings_.ignore("host without proof that it exists");
    }
    if (!record.ip) return findings_.refuse(record.line, "the host has no valid IP address");
    if (!record.mac.empty() && !ipam::is_interface_mac(record.mac)) record.mac.clear();
    take_(record.line,
          {*record.ip, std::move(record.mac), std::move(record.hostname), started_at_});
  }

  Findings& findings_;
  const TakeHost& take_;
  XmlParser parser_;
  std::uint64_t skipped_lines_ = 0;
  std::size_t depth_ = 0;
  std::optional<ipam::TimeMs> started_at_;
  std::optional<Record> record_;
};

}  // namespace

bool is_nmap_xml(std::string_view text) { return devices::xml_root_name(text) == "nmaprun"; }

void parse_nmap(std::string_view text, Findings& findings, const TakeHost& take) {
  NmapHandler(findings, take).read(text);
}

}  // namespace transfer::sightings
