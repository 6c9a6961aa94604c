#include "app/check_directory.hpp"

#include <fmt/format.h>

#include <chrono>
#include <string_view>

#include "cli/common/output.hpp"
#include "ldap/directory.hpp"
#include "server/requests/provider_calls.hpp"

namespace server {
namespace {

void print_directory_entry(std::ostream& out, const std::string& url, const ldap::Person& person) {
  const auto print = [&out](std::string_view title, std::string_view value) {
    out << fmt::format("{:<9}{}\n", title, cli::printable(value));
  };
  print("Server:", url + (person.is_in_active_directory ? " (Active Directory)" : ""));
  print("Entry:", person.dn);
  print("Name:", person.name);
  print("Subject:", person.subject);
  if (person.groups.empty())
    print("Groups:", "none (they must be below --ldap-base, and readable by the service account)");
  for (const std::string& group : person.groups)
    print(&group == person.groups.data() ? "Groups:" : "", group);
  if (person.has_skipped_referrals)
    print("Warning:", "groups may be missing, because ipam does not follow the referrals below "
                      "--ldap-base");
  out << '\n' << std::flush;
}

}  // namespace

cli::ExitCode check_directory(const ldap::Settings& settings, const std::string& user,
                              const cli::Hints& hints, std::ostream& out, std::ostream& err) {
  bool has_failed = false;
  const auto report = [&err, &has_failed](const std::string& problem) {
    err << "Error: " << cli::printable(problem) << '\n';
    has_failed = true;
  };
  for (const client::Endpoint& endpoint : settings.servers) {
    ldap::Settings single = settings;
    single.servers = {endpoint};
    const auto person =
        ldap::Directory(single).look_up(user, std::chrono::steady_clock::now() + provider_timeout);
    if (person) {
      print_directory_entry(out, ldap::url_of(endpoint), *person);
      if (!person->obstacle.empty())
        report(fmt::format("{} cannot sign in, because {}", person->name, person->obstacle));
      if (!person->doubt.empty()) report(person->doubt);
      continue;
    }
    report(person.error().detail);
    // More attempts with a wrong password could lock the service account.
    if (person.error().kind == ldap::Failure::Kind::service_password) break;
  }
  if (has_failed) return cli::ExitCode::failed;
  out << "The settings work. The user's password was not tried, so the account may still be "
         "locked, or its password expired.\n"
         "To give one of the groups access, run: "
      << hints.command("grant add 'GROUP' --role ROLE") << '\n';
  return cli::ExitCode::ok;
}

}  // namespace server
