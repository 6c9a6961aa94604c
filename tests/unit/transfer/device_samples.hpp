// Small configurations for the tests of the device readers. Every secret in them is "SECRET".
#pragma once

#include <string_view>

namespace device_samples {

inline constexpr std::string_view windows_export =
    R"file(<?xml version="1.0" encoding="utf-8"?>
<DHCPServer xmlns="http://schemas.microsoft.com/windows/DHCPServer">
<IPv4>
<OptionValues><OptionValue><OptionId>3</OptionId><Value>10.0.2.254</Value></OptionValue>
</OptionValues>
<Scopes><Scope><ScopeId>10.0.1.0</ScopeId><Name>Office</Name>
<SubnetMask>255.255.255.0</SubnetMask>
<StartRange>10.0.1.10</StartRange><EndRange>10.0.1.200</EndRange>
<ExclusionRanges>
<IPRange><StartRange>10.0.1.10</StartRange><EndRange>10.0.1.19</EndRange></IPRange>
<IPRange><StartRange>10.0.1.50</StartRange><EndRange>10.0.1.50</EndRange></IPRange>
</ExclusionRanges>
<OptionValues><OptionValue><OptionId>3</OptionId><Value>10.0.1.1</Value><Value>10.0.1.2</Value>
<VendorClass /></OptionValue></OptionValues>
<Reservations><Reservation><Name>prn</Name><IPAddress>10.0.1.20</IPAddress>
<ClientId>00-00-5e-00-53-01</ClientId></Reservation></Reservations>
<Leases>
<Lease><IPAddress>10.0.1.20</IPAddress><AddressState>ActiveReservation</AddressState></Lease>
<Lease><IPAddress>10.0.1.21</IPAddress><AddressState>Active</AddressState><HostName>new</HostName>
<LeaseExpiryTime>2031-01-01 00:00:00Z</LeaseExpiryTime></Lease>
<Lease><IPAddress>10.0.1.22</IPAddress><AddressState>Active</AddressState>
<LeaseExpiryTime>2020-01-01T00:00:00+01:00</LeaseExpiryTime></Lease>
<Lease><IPAddress>10.0.1.23</IPAddress><AddressState>Expired</AddressState></Lease>
</Leases></Scope>
<Scope><ScopeId>10.0.2.0</ScopeId><Name>Lab</Name><SubnetMask>255.255.255.0</SubnetMask>
<State>Inactive</State></Scope></Scopes></IPv4>
<IPv6><Scopes><Scope><Prefix>2001:db8::</Prefix><Name>Six</Name></Scope></Scopes></IPv6>
</DHCPServer>
)file";

inline constexpr std::string_view netsh_dump =
    R"file(# Scopes
Dhcp Server \\srv set optionvalue 3 IPADDRESS "10.0.1.254"
Dhcp Server \\srv add scope 10.0.1.0 255.255.255.0 "Main office" ""
Dhcp Server \\srv Scope 10.0.1.0 set state 0
Dhcp Server \\srv Scope 10.0.1.0 Add iprange 10.0.1.10 10.0.1.200 BOTH
Dhcp Server \\srv Scope 10.0.1.0 add excluderange 10.0.1.100 10.0.1.220
Dhcp Server \\srv Scope 10.0.1.0 set optionvalue 3 IPADDRESS user="Test PCs" "10.0.1.3"
netsh dhcp server scope 10.0.1.0 set optionvalue 003 IPADDRESS 10.0.1.1
Dhcp Server 10.0.0.9 Scope 10.0.1.0 Add reservedip 10.0.1.20 00005e005301 "prn" "" "BOTH"
Dhcp Server \\srv v6 add scope 2001:db8:: 0 "Six" ""
Dhcp Server \\srv v6 scope 2001:db8:: add reservation 2001:db8::5 00010001aabbccdd 7 "six" "Lab"
)file";

inline constexpr std::string_view forward_zone =
    R"file($ORIGIN example.com.
$TTL 1h
@ IN SOA ns hostmaster ( 1 ; serial
    2h 1h 1w 300 )
  TXT "a ; ( b"
*.apps IN 300 A 10.0.0.5
web 1h in a 10.0.0.5
    AAAA 2001:db8::5
app.example.org. A 10.0.0.5
*.dev A 10.0.0.6
www CNAME web
localhost A 127.0.0.1
$GENERATE 10-12/2 pc-${-9,2} A 10.0.0.$
$ORIGIN lab
@ A 10.0.0.7
$ORIGIN 64/26.0.0.10.in-addr.arpa.
70 PTR prn.example.com.
)file";

inline constexpr std::string_view aws_lists =
    R"file({"Vpcs": [{"VpcId": "vpc-0a", "CidrBlock": "10.0.0.0/16", "CidrBlockAssociationSet": [
  {"CidrBlock": "10.0.0.0/16"},
  {"CidrBlock": "10.9.0.0/16", "CidrBlockState": {"State": "disassociated"}}]}]}
{"Subnets": [{"SubnetId": "subnet-1", "VpcId": "vpc-0a", "CidrBlock": "10.0.1.0/24",
  "Ipv6CidrBlockAssociationSet": [{"Ipv6CidrBlock": "2001:db8::/64"}],
  "Tags": [{"Key": "Name", "Value": "web"}]}]}
)file";

inline constexpr std::string_view azure_lists =
    R"file([{"addressSpace": {"addressPrefixes": ["10.0.0.0/24"]}, "name": "hub",
  "id": "/subscriptions/1/resourceGroups/rg/providers/Microsoft.Network/virtualNetworks/hub",
  "subnets": [{"name": "all", "addressPrefix": "10.0.0.0/24"}]},
 {"id": "/subscriptions/1/resourceGroups/rg/providers/N/virtualNetworks/spoke/subnets/app",
  "name": "app", "properties": {"addressPrefix": null, "addressPrefixes": ["10.1.0.0/24"]}}]
)file";

inline constexpr std::string_view gcp_list =
    R"file([{"name": "web", "ipCidrRange": "10.0.1.0/24",
  "network": "projects/p/global/networks/prod",
  "internalIpv6Prefix": "fd20:0:0:0:0:0:0:0/64",
  "secondaryIpRanges": [{"rangeName": "pods", "ipCidrRange": "10.4.0.0/14"}]}]
)file";

inline constexpr std::string_view pfsense_config =
    R"file(<?xml version="1.0"?>
<pfsense>
<system><user><descr>SECRET</descr><bcrypt-hash>SECRET</bcrypt-hash></user></system>
<interfaces>
<wan><ipaddr>192.0.2.2</ipaddr><subnet>29</subnet><gateway>GW</gateway></wan>
<lan><if>vlan01</if><descr><![CDATA[R&amp;D]]></descr>
<wireless><passphrase>SECRET</passphrase></wireless>
<ipaddr>10.0.1.2</ipaddr><subnet>24</subnet>
<ipaddrv6>2001:db8::1</ipaddrv6><subnetv6>64</subnetv6></lan>
<opt1><ipaddr>pppoe</ipaddr></opt1>
</interfaces>
<vlans><vlan><tag>10</tag><vlanif>vlan01</vlanif></vlan></vlans>
<gateways><gateway_item><name>GW</name><gateway>192.0.2.1</gateway></gateway_item></gateways>
<virtualip><vip><mode>carp</mode><password>SECRET</password>
<subnet>10.0.1.1</subnet><subnet_bits>24</subnet_bits></vip></virtualip>
<dhcpd><lan><gateway>10.0.1.1</gateway><ddnsdomainkey>SECRET</ddnsdomainkey>
<range><from>10.0.1.100</from><to>10.0.1.150</to></range>
<pool><range><from>10.0.1.200</from><to>10.0.1.210</to></range></pool>
<staticmap><mac>00:00:5e:00:53:01</mac><ipaddr>10.0.1.20</ipaddr><hostname>prn</hostname>
<descr><![CDATA[Printer]]></descr></staticmap>
<staticmap><mac>00:00:5e:00:53:02</mac><ipaddr/></staticmap></lan></dhcpd>
<dhcpdv6><lan><range><from>::1000</from><to>::2000</to></range></lan></dhcpdv6>
</pfsense>
)file";

inline constexpr std::string_view opnsense_config =
    R"file(<opnsense>
<interfaces><lan><if>igb0.20</if><ipaddr>10.0.1.1</ipaddr><subnet>24</subnet></lan></interfaces>
<OPNsense><Kea><dhcp4><subnets><subnet4><subnet>10.0.1.0/24</subnet>
<pools>10.0.1.100 - 10.0.1.150
10.0.1.192/28</pools></subnet4></subnets>
<reservations><reservation><ip_address>10.0.1.20</ip_address><hostname>prn</hostname>
<hw_address>00:00:5e:00:53:01</hw_address></reservation></reservations></dhcp4></Kea></OPNsense>
<dnsmasq><dhcp_ranges><start_addr>10.0.1.140</start_addr><end_addr>10.0.1.160</end_addr>
</dhcp_ranges>
<dhcp_ranges><start_addr>::1000</start_addr><end_addr>::2000</end_addr></dhcp_ranges>
<hosts><host>nas</host><domain>lan</domain><ip>10.0.1.21,192.0.2.9</ip></hosts></dnsmasq>
</opnsense>
)file";

inline constexpr std::string_view mikrotik_export =
    R"file(# 2030-01-01 10:00:00 by RouterOS 7.16
/interface vlan
add interface=bridge name="v 10" vlan-id=10
/ppp secret
add name=SECRET comment="SECRET" password=SECRET
/ip pool
add name=lan ranges=10.0.1.100-10.0.1.150,10.0.1.200
add name=vpn ranges=10.9.0.2-10.9.0.9
/ip address
add address=10.0.1.2/24 interface="v 10" network=10.0.1.0
add address=10.0.2.1/24 disabled=yes interface=ether2
add address=10.255.0.1 interface=lo
/ip dhcp-server lease
add address=10.0.1.20 comment="B\C3\BCro \"2\"" mac-address=\
    00:00:5E:00:53:01
add address=lan mac-address=00:00:5E:00:53:02
/interface wireguard add name=wg private-key="SECRET="
/ip/dhcp-server/network add address=10.0.1.0/24 gateway=10.0.1.1
/ipv6 address add address=2001:db8::1 interface=bridge
)file";

inline constexpr std::string_view openwrt_config =
    R"file(package dhcp
config dhcp 'lan'
	option interface 'lan'
	option start '200'
	option limit '150'
	list dhcp_option '3,10.0.1.254'
config host
	option name 'prn'
	option password 'SECRET'
	option mac '00:00:5E:00:53:01 00:00:5E:00:53:02'
	option ip 10.0.1.20 # first floor
config interface 'loopback'
	option ipaddr '127.0.0.1'
	option netmask '255.0.0.0'
config interface 'lan'
	option device "br-lan.10"
	option proto 'static'
	list ipaddr '10.0.1.1/24'
config interface 'wan'
	option proto 'pppoe'
	option password 'SECRET'\''SECRET'
config wifi-iface
	option key 'SECRET
SECRET'
)file";

inline constexpr std::string_view uci_show =
    R"file(network.lan=interface
network.lan.ipaddr='10.0.1.1'
network.lan.netmask='255.255.254.0'
network.lan.private_key='SECRET'
wireless.@wifi-iface[0]=wifi-iface
wireless.@wifi-iface[0].key='SECRET'
dhcp.lan=dhcp
dhcp.lan.interface='lan'
dhcp.lan.dhcp_option='6,10.0.1.1' 'option:router,10.0.1.1'
dhcp.@host[0].name='prn'
dhcp.@host[0].ip='10.0.1.20'
)file";

inline constexpr std::string_view ip_neigh =
    R"file(10.0.1.1 dev eth0 lladdr 00:00:5e:00:53:01 REACHABLE
10.0.1.9 dev eth0 FAILED
fe80::1 dev eth0 lladdr 00:00:5e:00:53:01 router STALE
)file";

}  // namespace device_samples
