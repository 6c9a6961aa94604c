// Frozen: the text that a pipe gets for a single object. Scripts read it, so its titles and order
// must not change. A title has the same value as on a terminal. This code does no I/O.
#pragma once

#include "cli/common/object_text.hpp"

namespace cli::piped {

// Returns the line "Title: value", or nothing if the value is empty.
std::string line(std::string_view title, std::string_view value);
std::string lines(const std::vector<Column>& columns, const boost::json::object& record);

std::string new_host(const boost::json::object& host);
std::string host(const boost::json::object& host);
std::string released_host(const boost::json::object& host);
std::string address(const boost::json::object& address, const std::string& inferred_vrf,
                    const boost::json::array& holders, const std::string& others);
std::string network(const boost::json::object& network);
std::string vrf(const boost::json::object& vrf);
std::string reservation(const boost::json::object& reservation);
std::string site(const boost::json::object& site);
std::string misfits_line(const boost::json::object& misfits);
std::string new_token(const boost::json::object& token);
std::string caller(const boost::json::object& caller, const VrfNames& names,
                   const std::optional<std::string>& network, const std::string& target);
std::string audit_check(const boost::json::object& check);
std::string watched_change(const boost::json::object& entry);
std::string backup_contents(const boost::json::object& facts);
std::string backup(const boost::json::object& facts);
std::string compacted_log(const boost::json::object& log);

}  // namespace cli::piped
