// Tests how tables are found in a sheet, how their columns are recognized, and which rows describe
// free addresses.
#include "transfer/tables/sheet_reader.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "transfer/tables/markdown_reader.hpp"
#include "transfer/tables/table_reader.hpp"

namespace sheet_test {

using namespace transfer;

std::string summary_of(const Object& object) {
  std::string text;
  const auto add = [&text](std::string_view name, std::string_view value) {
    if (!value.empty()) text += fmt::format(" {}={}", name, value);
  };
  if (const auto* network = std::get_if<NetworkRow>(&object)) {
    text = ipam::to_string(network->prefix);
    add("vrf", network->vrf);
    add("gateway", network->gateway ? ipam::to_string(*network->gateway) : "");
    add("status", network->status);
    add("text", network->description);
    for (const auto& [key, value] : network->metadata) add(key, value);
  } else if (const auto* host = std::get_if<AllocationRow>(&object)) {
    text = ipam::to_string(host->first);
    add("host", host->hostname);
    add("text", host->description);
    add("comments", host->comments);
    add("until", host->expires_at ? ipam::to_rfc3339(*host->expires_at) : "");
    for (const auto& [key, value] : host->metadata) add(key, value);
  } else if (const auto* range = std::get_if<ReservationRow>(&object)) {
    text = ipam::to_string(range->first) + "-" + ipam::to_string(range->last);
  } else {
    text = std::holds_alternative<VlanRow>(object) ? "vlan" : "vrf or label";
  }
  return text + "\n";
}

struct Imported {
  Findings findings{100'000};

  explicit Imported(std::vector<ColumnUse> columns = {}) {
    findings.options() = {.columns = std::move(columns),
                          .now = ipam::parse_rfc3339("2026-01-01T00:00:00Z")};
  }
  // These functions return one line for each error, or one line for each row if there are no
  // errors.
  template <class Reader = TableReader>
  std::string file(std::string_view text) {
    Reader reader;
    reader.feed(text, findings);
    reader.finish(findings);
    return result();
  }
  std::string sheet(std::string name, std::string_view text) {
    SheetReader reader(std::move(name));
    CsvRecords records(',');
    for (CsvRecord record; records.next(text, record);) {
      while (!record.cells.empty() && record.cells.back().empty()) record.cells.pop_back();
      if (!record.cells.empty()) reader.add(record, findings);
    }
    reader.finish(findings);
    return reader.has_table() ? result() : "no table";
  }
  std::string result() const {
    std::string all;
    for (const ReadError& error : findings.errors()) all += error.text + "\n";
    if (all.empty())
      for (const Row& row : findings.rows()) all += summary_of(row.object);
    return all;
  }
  bool warns_of(std::string_view text) const {
    for (const ReadError& warning : findings.warnings())
      if (warning.text.contains(text)) return true;
    return false;
  }
};

struct Example {
  std::string_view file;
  std::string_view rows;
};

void check_examples(std::initializer_list<Example> examples) {
  for (const Example& example : examples) {
    CAPTURE(std::string(example.file));
    CHECK(Imported().file(example.file) == std::string(example.rows));
  }
}

TEST_CASE("columns are judged by their names and their values") {
  check_examples({
      {"Network,Prefix\n10.0.0.0,/24\n", "10.0.0.0/24\n"},
      {"Network ID,CIDR\n10.0.0.0,/24\n", "10.0.0.0/24\n"},
      {"IP,Use\n10.0.1.100-.110,DHCP\n", "10.0.1.100-10.0.1.110\n"},
      {"Our offices,\n,\nSite,Address\nLeeds,1 Park Row\n", "vrf or label\n"},
      {"Our hosts,\nSite,Address\nLeeds,10.0.0.5\n", "10.0.0.5 site=Leeds\n"},
      {"Address,CIDR,Type\n10.0.0.0,24,Subnet\n", "10.0.0.0/24\n"},
      {"Network,Subnet\nLab,10.0.0.0/24\n", "10.0.0.0/24 network=Lab\n"},
      {"Address,State,Subnet\n1 Elm St,TX,10.0.0.0/24\n",
       "10.0.0.0/24 address=1 Elm St state=TX\n"},
      {"Host,IP,Subnet,Type\nsw,10.0.0.2,255.0.0.0,Network\n", "10.0.0.2 host=sw type=Network\n"},
      {"name,ipv6,ipv4\na,fd00::2,10.0.0.2\n", "10.0.0.2 host=a\nfd00::2 host=a\n"},
      {"IPv4 subnet,Gateway,IPv6 prefix,IPv6 gateway\n10.0.0.0/24,.1,fd00::/64,::1\n",
       "10.0.0.0/24 gateway=10.0.0.1\nfd00::/64 gateway=fd00::1\n"},
      {"Host,IP\na,\"10.0.0.2, 10.0.0.3\"\nb,DHCP\n", "10.0.0.2 host=a\n10.0.0.3 host=a\n"},
      {"IP地址,主机名,备注\n10.0.0.5,a,财务\n", "10.0.0.5 host=a text=财务\n"},
      {"IP,Description,Notes\n10.0.0.5,a,b\n", "10.0.0.5 text=a comments=b\n"},
      {"Nimi;Verkko;Portti\nLab;10.0.0.0/24;10.0.0.1\n", "10.0.0.0/24 gateway=10.0.0.1 nimi=Lab\n"},
      {"a,10.0.0.5,Rack 1\nb,10.0.0.6,\n", "10.0.0.5 host=a text=Rack 1\n10.0.0.6 host=b\n"},
      {"Subnet,Status\n10.0.0.0/24,Assigned\n10.0.1.0/24,Planned\n10.0.2.0/24,Available\n",
       "10.0.0.0/24 status=active\n10.0.1.0/24 status=reserved\n10.0.2.0/24 status=Available\n"},
      {"IP\tv4 only,Host\n10.0.0.5,a\n", "10.0.0.5 host=a\n"},
      {"VLAN,Subnet\nLab (10),10.0.0.0/24\n", "10.0.0.0/24 vlan=10 vlan_name=Lab\n"},
      {"Subnet,Gateway\n10.0.0.0/24,.1 (core)\n10.0.1.0/24,ISP\n",
       "10.0.0.0/24 gateway=10.0.0.1 gateway note=core\n10.0.1.0/24 gateway=ISP\n"},
      {"Name,IP\nServers,\na,10.0.0.5\n", "10.0.0.5 host=a\n"},
  });
}

TEST_CASE("DHCP ranges become reservations") {
  for (const std::string_view range : {"10.0.0.100-10.0.0.200", ".100 – .200", "100-200",
                                       "10.0.0.100-200", "10.0.0.100 to .200"})
    CHECK(Imported().file(fmt::format("Subnet,DHCP\n10.0.0.0/24,{}\n", range)) ==
          "10.0.0.0/24\n10.0.0.100-10.0.0.200\n");
  check_examples({
      {"Subnet,DHCP Start,DHCP End\n10.0.0.0/24,10,20\n", "10.0.0.0/24\n10.0.0.10-10.0.0.20\n"},
      {"Subnet,DHCP,\n,From,To\n10.0.0.0/24,.10,.20\n", "10.0.0.0/24\n10.0.0.10-10.0.0.20\n"},
      {"Subnet,DHCP Range\n10.0.0.0/24,static\n", "10.0.0.0/24 dhcp range=static\n"},
      {"Subnet,DHCP\n10.0.0.0/24,.10-.20\n,\nRange,Use\n10.0.0.10-20,Clients\n",
       "10.0.0.0/24\n10.0.0.10-10.0.0.20\n"},
      {"DHCP Range\n10.0.0.10-20\n", "10.0.0.10-10.0.0.20\n"},
      {"IP,Description\n10.0.0.10-20,DHCP pool\n", "10.0.0.10-10.0.0.20\n"},
  });
  Imported wide;
  CHECK(wide.file("Subnet,DHCP\n10.0.0.0/23,100-200\n") == "10.0.0.0/23 dhcp=100-200\n");
  CHECK(wide.warns_of("is not reserved"));
  CHECK(
      Imported().file("Subnet,Gateway\n10.0.0.0/23,.254\n").starts_with("Gateway: \".254\" does"));
}

TEST_CASE("a range is a DHCP pool only if the table calls it one") {
  const auto tags_of_range = [](std::string_view file) {
    Imported imported;
    imported.file(file);
    for (const Row& row : imported.findings.rows())
      if (const auto* range = std::get_if<ReservationRow>(&row.object)) return range->tags;
    return std::vector<std::string>{"no range"};
  };
  for (const std::string file :
       {"Subnet,DHCP range\n10.0.0.0/24,.10-.20\n", "DHCP Range\n10.0.0.10-20\n",
        "DHCP Start,DHCP End\n10.0.0.10,10.0.0.20\n", "IP,Description\n10.0.0.10-20,DHCP pool\n",
        "Type,Range\nDHCP range,10.0.0.10-20\n",
        "Lab 10.0.0.0/24 DHCP: .10-.20,\nIP,Host\n10.0.0.5,a\n"})
    CHECK_MESSAGE(tags_of_range(file) == std::vector<std::string>{"dhcp"}, file);
  for (const std::string file :
       {"Subnet,Excluded range\n10.0.0.0/24,.10-.20\n", "IP,Description\n10.0.0.10-20,no DHCP\n",
        "type,start,end,reason\nreservation,10.0.0.10,10.0.0.20,DHCP\n",
        "Lab 10.0.0.0/24 Reserved range: .10-.20,\nIP,Host\n10.0.0.5,a\n"})
    CHECK_MESSAGE(tags_of_range(file).empty(), file);
}

TEST_CASE("a further column of subnets gets a warning, unless it holds the supernet") {
  Imported sites;
  sites.file("VLAN,North Subnet,South Subnet,Block\n7,10.1.0.0/24,10.2.0.0/24,10.0.0.0/8\n");
  CHECK(sites.warns_of("\"South Subnet\", such as 10.2.0.0/24"));
  CHECK_FALSE(sites.warns_of("Block"));
}

TEST_CASE("addresses that become metadata get a warning, and the user can map their column") {
  constexpr std::string_view file = "Host,IP,iLO,DNS,Rack\na,10.0.0.5,10.0.1.5,10.0.0.53,7\n";
  Imported guessed;
  guessed.file(file);
  CHECK(guessed.warns_of("\"iLO\""));
  CHECK(guessed.findings.warnings().size() == 2);
  CHECK(guessed.findings.columns().at(2) == ColumnUse{"iLO", "metadata.ilo"});
  Imported mapped({{"ILO", "ip"}, {"dns", "metadata.ns"}, {"Rack", "ignore"}});
  CHECK(mapped.file(file) == "10.0.0.5 host=a ns=10.0.0.53\n10.0.1.5 host=a ns=10.0.0.53\n");
  CHECK(mapped.findings.warnings().empty());
  CHECK(mapped.findings.columns().at(4) == ColumnUse{"Rack", "ignore"});
  CHECK(Imported({ColumnUse{"IP", "adress"}}).file(file).find("cidr, mask") != std::string::npos);
}

TEST_CASE("free addresses do not become allocations") {
  check_examples({
      {"No,IP,Host,Site\n1,10.0.0.1,a,X\n2,10.0.0.2,,X\n3,10.0.0.3,-,X\n4,10.0.0.4,,X\n",
       "10.0.0.1 host=a no=1 site=X\n"},
      {"IP,Host\n10.0.0.1,FREI\n10.0.0.5,<free>\n10.0.0.7,Свободен\n10.0.0.9,spare\n",
       "10.0.0.9 host=spare\n"},
      {"Subnet,IP,Host\n10.0.0.0/30,10.0.0.0,Reserved\n10.0.0.0/30,10.0.0.1,a\n"
       "10.0.0.0/30,10.0.0.2,\n10.0.0.0/30,10.0.0.3,Reserved\n",
       "10.0.0.1 host=a\n"},
      {"IP,In use\n10.0.0.1,no\n10.0.0.5,yes\n", "10.0.0.5 in use=yes\n"},
      {"IP,Description\n10.0.0.0,Network\n10.0.0.9,a\n10.0.0.255,Broadcast\n", "10.0.0.9 text=a\n"},
      {"IP\n10.0.0.1\n10.0.0.2\n10.0.0.3\n10.0.0.4\n", "10.0.0.1\n10.0.0.2\n10.0.0.3\n10.0.0.4\n"},
      {"IP,Host\n10.0.0.1,a\n10.0.0.9,\n", "10.0.0.1 host=a\n10.0.0.9\n"},
  });
  std::string file = "IP,Host\n";
  for (int i = 0; i < 1000; ++i)
    file += fmt::format("10.0.{}.{},{}\n", i / 256, i % 256, i == 900 ? "a" : "");
  Imported large;
  CHECK(large.file(file) == "10.0.3.132 host=a\n");
  CHECK(large.warns_of("left free"));
}

TEST_CASE("a sheet may have titles, totals and several tables") {
  const std::initializer_list<Example> examples = {
      {"VLAN 10 Lab (10.0.0.0/24) GW: 10.0.0.1,\n,\nIP,Host\n.5,a\nTotal,1\n",
       "10.0.0.0/24 gateway=10.0.0.1 text=VLAN 10 Lab vlan=10\n10.0.0.5 host=a\n"},
      {"Network:,10.0.0.0\nMask:,255.255.255.0\nGateway,10.0.0.1\nIP,Host\n5,a\n",
       "10.0.0.0/24 gateway=10.0.0.1\n10.0.0.5 host=a\n"},
      {"Subnet,VLAN\n10.0.0.0/24,10\n,\nServers,\nHost,IP\na,10.0.0.5\n",
       "10.0.0.0/24 vlan=10\n10.0.0.5 host=a\n"},
      {"10.0.0.0/24,,,10.0.1.0/24,\nIP,Host,,IP,Host\n.5,a,,.6,b\n,,,.7,c\n",
       "10.0.0.0/24\n10.0.0.5 host=a\n10.0.1.0/24\n10.0.1.6 host=b\n10.0.1.7 host=c\n"},
      {"IP,Host,IP,Host\n10.0.0.5,a,10.0.0.6,b\n,,,\nSubnet,VLAN,Description,\n10.0.0.0/24,7,x,\n",
       "10.0.0.5 host=a\n10.0.0.6 host=b\n10.0.0.0/24 text=x vlan=7\n"},
      {",IP,Host\n,Lab 10.0.0.0/24,\n,.5,a\n,Office 10.0.1.0/24,\n,.5,b\n",
       "10.0.0.0/24 text=Lab\n10.0.0.5 host=a\n10.0.1.0/24 text=Office\n10.0.1.5 host=b\n"},
      {"Name,IP,Role\nRouter,,Network\na,10.0.0.5,\n", "10.0.0.5 host=a\n"},
  };
  check_examples(examples);
  for (const Example& example : examples)
    CHECK(Imported().sheet("Plan", example.file) == std::string(example.rows));
}

TEST_CASE("the name of a sheet may name its network, and a sheet may have no table") {
  CHECK(Imported().sheet("10.0.0.0_24", "IP,Host\n.5,a\n") == "10.0.0.0/24\n10.0.0.5 host=a\n");
  for (const std::string_view text :
       {"Ask the NOC\n", "Port,VLAN,Description\n1,10,uplink\n", "Name,Address\nAda,1 Elm St\n",
        "Name,Description\nAda,Admin\n"}) {
    Imported notes;
    CHECK(notes.sheet("Notes", text) == "no table");
    CHECK(notes.warns_of("\"Notes\""));
    CHECK(notes.result().empty());
  }
}

TEST_CASE("the tables of Nautobot, Windows DHCP and Kea are read without their ended leases") {
  check_examples({
      {"address,host,type,dns_name,status__name,tenant__name\n"
       "10.0.0.5/24,10.0.0.5,host,a.example,Active,NoObject\n",
       "10.0.0.5 host=a.example\n"},
      {"prefix,namespace__name,type,status__name\n10.0.0.0/8,Global,container,Active\n"
       "10.0.0.0/24,Lab,pool,Reserved\n",
       "10.0.0.0/8 status=container\n10.0.0.0/24 vrf=Lab status=reserved\n"},
      {"#TYPE x\nScopeId,SubnetMask,Name,State,StartRange,EndRange\n"
       "10.0.0.0,255.255.255.0,Lab,Inactive,10.0.0.10,10.0.0.20\n",
       "10.0.0.0/24 text=Lab state=Inactive\n10.0.0.10-10.0.0.20\n"},
      {"IPAddress,AddressState,ClientId,LeaseExpiryTime\n"
       "10.0.0.5,Active,00-00-5e-00-53-01,2/3/2030 1:00:00 AM\n10.0.0.6,Expired,,\n"
       "10.0.0.7,Active,,25.01.2020 09:00:00\n",
       "10.0.0.5 until=2030-03-02T13:00:00Z mac=00:00:5e:00:53:01\n"},
      {"address,valid_lifetime,expire,hostname,state\n10.0.0.5,60,2000000000,a,0\n"
       "10.0.0.6,60,2000000000,b,0\n10.0.0.5,60,2100000000,a,0\n10.0.0.6,0,2000000000,b,0\n"
       "10.0.0.7,60,1600000000,c,0\n10.0.0.8,60,2100000000,d,2\n",
       "10.0.0.5 host=a until=2036-07-18T13:20:00Z\n"},
      {"header-hostrecord,fqdn*,addresses,ipv6_addresses\nhostrecord,a,10.0.0.5,fd00::5\n",
       "10.0.0.5 host=a\nfd00::5 host=a\n"},
  });
}

TEST_CASE("the same subnet in two sections of phpIPAM needs two VRFs") {
  constexpr std::string_view file = "Section,Subnet\nA,10.0.0.0/24\nB,10.0.0.0/24\n";
  CHECK(Imported().file(file).find("in a column VRF") != std::string::npos);
  CHECK(Imported({ColumnUse{"section", "vrf"}}).file(file) ==
        "10.0.0.0/24 vrf=A\n10.0.0.0/24 vrf=B\n");
}

TEST_CASE("phpIPAM's sheets of sections and domains create nothing, whatever their names are") {
  for (const std::string rows : {"IPv6,For IPv6\n", "VLAN,Name\n2024,Old\n", "10.9.0.0/16,Lab\n"}) {
    CAPTURE(rows);
    Imported sections;
    CHECK(sections.sheet("Sections", "Name,Description,Parent\nHQ,Main,/\n" + rows) == "no table");
    CHECK(sections.warns_of("\"Sections\" is not imported"));
    CHECK(Imported().sheet("Domains", "Name,Description\ndefault,Main\n" + rows) == "no table");
  }
}

TEST_CASE("a Markdown document may have several tables, and its headings name their networks") {
  constexpr std::string_view document = R"md(# Plan
| VLAN | Subnet | Purpose |
|--:|:--|---|
| **10** | `10.0.0.0/24` | [Lab](#lab) \| test |

## Office (10.0.1.0/24)
- **Gateway:** 10.0.1.1

### Hosts
IP | Host
--- | ---
.5 | a
~~.6~~ | b

| Source | Target |
|---|---|
| 10.8.0.0/24 | 10.9.0.0/24 |

```
| IP | Host |
|---|---|
| 10.0.1.7 | example |
```)md";
  CHECK(MarkdownReader::match(document) == Match::certain);
  Imported plan;
  CHECK(plan.file<MarkdownReader>(document) ==
        "10.0.0.0/24 purpose=Lab | test vlan=10\n10.0.1.0/24 gateway=10.0.1.1 text=Office\n"
        "10.0.1.5 host=a\n");
  CHECK(plan.warns_of("column names are unknown"));
  CHECK(plan.warns_of("outside its tables"));
  CHECK(Imported().file<MarkdownReader>("a | b\n-|-\nc | d\n").starts_with("the document has no"));
}

}  // namespace sheet_test
