#include "transfer/devices/zone_transfer.hpp"

#include <algorithm>
#include <string>

#include "base/text.hpp"
#include "transfer/syntax/lines.hpp"

namespace transfer::devices {
namespace {

bool is_dig_heading(std::string_view line) { return line.starts_with("; <<>> DiG "); }

bool is_transfer_heading(std::string_view line) {
  return is_dig_heading(line) && has_text(base::lower_case(line), "axfr");
}

bool is_transfer_refusal(std::string_view line) {
  return line == "; Transfer failed." || line.starts_with("; Transfer failed: ") ||
         line.starts_with(";; ERROR: ");
}

// Returns whether the line reports a connection error. dig may still succeed afterwards with
// another address of the server.
bool is_connection_error(std::string_view line) {
  return line.starts_with(";; communications error") ||
         (line.starts_with(";; Connection to ") && has_text(line, " failed")) ||
         (line.starts_with(";; ") && line.ends_with("no servers could be reached"));
}

// The progress of the transfer whose output is being read. A file can contain several transfers.
struct ZoneTransfer {
  // The line of the transfer's heading, or 0 if the output has none.
  std::uint64_t heading_line = 0;
  // The line number of a connection error, or 0. It is reset to 0 when a later SOA record shows
  // that the transfer started anyway.
  std::uint64_t error_line = 0;
  std::size_t missing_soa_count = 0;
  bool has_records = false;
};

void check_transfer_end(const ZoneTransfer& transfer, Findings& findings) {
  if (transfer.error_line != 0)
    return findings.stop(transfer.error_line,
                         "the zone transfer failed, because the connection to the name server "
                         "failed: check its address and that TCP port 53 is open, and repeat the "
                         "transfer");
  if (transfer.missing_soa_count == 0) return;
  if (!transfer.has_records)
    return findings.stop(transfer.heading_line,
                         "the zone transfer returned no records: check the name of the zone, and "
                         "repeat the transfer");
  findings.warn(transfer.heading_line,
                "the zone transfer does not end with its SOA record, so hosts may be missing: "
                "repeat the transfer, and import its complete output");
}

}  // namespace

bool is_transfer_output(std::string_view head) {
  for (Lines lines(head); lines.next();) {
    const std::string_view line = base::trim(lines.text());
    if (is_transfer_heading(line) || is_transfer_refusal(line) || is_connection_error(line))
      return true;
  }
  return false;
}

void check_transfers(std::string_view text, Findings& findings) {
  if (!is_transfer_output(text)) return;
  ZoneTransfer transfer;
  for (Lines lines(text); lines.next(findings);) {
    const std::string_view line = base::trim(lines.text());
    if (is_transfer_refusal(line))
      return findings.stop(lines.number(),
                           "the zone transfer failed: check the name of the zone, allow transfers "
                           "to this machine on the name server or give dig its TSIG key with -k, "
                           "and repeat the transfer");
    if (is_connection_error(line)) transfer.error_line = lines.number();
    if (is_dig_heading(line)) {
      // Check the previous transfer only if it had a heading. Errors before the first heading do
      // not count, because dig prints failed connection attempts before its heading.
      if (transfer.heading_line != 0) check_transfer_end(transfer, findings);
      transfer = {};
      if (!is_transfer_heading(line)) continue;
      transfer.heading_line = lines.number();
      transfer.missing_soa_count = has_text(line, "+onesoa") ? 1 : 2;
    }
    if (line.empty() || line.starts_with(';')) continue;
    transfer.has_records = true;
    if (!std::ranges::contains(base::split_list(line, base::blanks), "SOA")) continue;
    transfer.error_line = 0;
    if (transfer.missing_soa_count > 0) --transfer.missing_soa_count;
  }
  check_transfer_end(transfer, findings);
}

}  // namespace transfer::devices
