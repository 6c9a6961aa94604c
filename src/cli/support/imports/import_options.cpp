#include "cli/support/imports/import_options.hpp"

#include <fmt/format.h>

#include <string>

#include "base/try.hpp"
#include "cli/support/imports/import_output.hpp"
#include "cli/support/imports/import_source.hpp"
#include "transfer/reader.hpp"

namespace cli {
namespace {

CommandResult check_source_options(const Arguments& arguments) {
  const std::string source = arguments.has("from-netbox") ? "from-netbox" : "from-phpipam";
  if (!arguments.has(source)) {
    for (const char* option : {"source-secret-file", "source-ca-file", "custom-fields"})
      if (arguments.has(option))
        return std::unexpected(
            usage(fmt::format("--{} requires --from-netbox or --from-phpipam", option)));
    return {};
  }
  for (const std::string option : {"from-phpipam", "format", "encoding", "omit", "clear-empty"})
    if (option != source && arguments.has(option))
      return std::unexpected(
          usage(fmt::format("--{} cannot be combined with --{}", option, source)));
  const auto url = parse_source_url(*arguments.get(source));
  if (!url) return std::unexpected(usage(fmt::format("--{} {}", source, url.error())));
  return {};
}

}  // namespace

CommandSpec import_spec() {
  return {
      "import",
      "Import data from a file, NetBox or phpIPAM. This includes networks, allocations and "
      "VLANs.",
      {{"FILE", "file to import, or - for standard input"}},
      {{.name = "from-netbox",
        .value_name = "URL",
        .help = "read a running NetBox instead of a file",
        .replaces_positionals = true},
       {.name = "from-phpipam",
        .value_name = "URL",
        .help = "read a running phpIPAM instead of a file; the URL ends with /api/APP",
        .replaces_positionals = true},
       {"source-secret-file", 0, "FILE",
        "file that contains the token, app code or password for NetBox or phpIPAM. Without it, "
        "the secret is the value of IPAM_SOURCE_SECRET"},
       {.name = "source-user",
        .value_name = "NAME",
        .help = "phpIPAM user whose password is the secret",
        .needs = "from-phpipam"},
       {"source-ca-file", 0, "FILE",
        "CA certificate (PEM) to trust for NetBox or phpIPAM, instead of the system's CAs"},
       {"custom-fields", 0, "",
        "import the definitions of custom fields from NetBox or phpIPAM even if ipam already "
        "has networks"},
       {"format", 'f', "FORMAT",
        "format of the file, which ipam detects by default: " + transfer::format_names(),
        transfer::format_choices()},
       {"encoding", 0, "NAME",
        "encoding of a file that is not UTF-8, such as windows-1252; any encoding that iconv "
        "supports is accepted"},
       {.name = "column",
        .value_name = "HEADER=FIELD",
        .help = "import the file's column HEADER into the ipam field FIELD, such as "
                "Notes=description. Use HEADER=ignore to skip a column, or HEADER=reserve to "
                "protect the addresses of other devices, such as DNS servers. A secret column or "
                "custom field, such as Password, is left out unless you map it",
        .repeats = true},
       {.name = "omit",
        .value_name = "ROWS",
        .help = "leave out rows of a table (3,7-9,20-), rows of a sheet (Hosts:3) or a whole "
                "sheet (Hosts:)",
        .repeats = true},
       {"create-subnets", 0, "LENGTH",
        "create subnets of this prefix length for addresses that have no network, such as 24 for "
        "IPv4, 64 for IPv6, or 24,64"},
       {"vrf", 0, "VRF", "VRF (name or id) for the imported rows that do not name a VRF"},
       {"on-conflict",
        0,
        "WHAT",
        "what to do if an object already exists: fail (default for a file), skip the row, or "
        "update the object (default for a running system)",
        {"fail", "skip", "update"}},
       {"clear-empty", 0, "",
        "erase an existing value if the file has an empty value for that field; use with "
        "--on-conflict update"},
       {"move-hosts", 0, "",
        "if a row has a free address and the name of a host whose address the file does not list, "
        "move that host"},
       {"strict", 0, "",
        "import nothing and fail if a row is refused, an edit is invalid or not applied, an "
        "address is left unprotected, a holder is replaced or a secret column is not mapped"},
       {"dry-run", 0, "", "show what would be imported without changing anything"}},
      {"ipam import networks.csv", "ipam import --dry-run --on-conflict update networks.csv",
       "ipam import --vrf lab --column 'Notes=description' addresses.xlsx",
       "ipam import --from-netbox https://netbox.example.com --source-secret-file token.txt",
       "gunzip -c prefixes.txt.gz | ipam import -f prefixes --on-conflict skip -"}};
}

CommandResult check_import(const Arguments& arguments) {
  TRY_VOID(check_source_options(arguments));
  const std::string format = arguments.get("format").value_or("auto");
  if (!transfer::parse_format(format))
    return std::unexpected(
        usage(fmt::format("--format must be {}, not '{}'", transfer::format_names(), format)));
  if (const auto encoding = arguments.get("encoding");
      encoding && !transfer::find_encoding(*encoding))
    return std::unexpected(usage(
        fmt::format("--encoding must be {}, not '{}'", transfer::encoding_advice, *encoding)));
  for (const std::string& text : arguments.all("column"))
    if (const auto column = transfer::parse_column_use(text); !column)
      return std::unexpected(usage("--column " + column.error()));
  if (const auto omitted = transfer::OmittedRows::parse(arguments.all("omit")); !omitted)
    return std::unexpected(usage("--omit " + omitted.error()));
  if (const auto text = arguments.get("create-subnets"); text && !api::parse_subnet_lengths(*text))
    return std::unexpected(usage(
        fmt::format("--create-subnets must be {}, not '{}'", api::subnet_lengths_syntax, *text)));
  const std::string on_conflict = import_conflict_mode(arguments);
  if (on_conflict != "fail" && on_conflict != "skip" && on_conflict != "update")
    return std::unexpected(
        usage("--on-conflict must be fail, skip or update, not '" + on_conflict + "'"));
  if (arguments.has("clear-empty") && on_conflict != "update")
    return std::unexpected(usage("--clear-empty needs --on-conflict update"));
  return {};
}

}  // namespace cli
