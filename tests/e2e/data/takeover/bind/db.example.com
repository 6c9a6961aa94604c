; Increase the serial number after every change.
$ORIGIN example.com.
$TTL 3600
@            SOA    ns1 hostmaster 2026010100 3600 600 604800 60
@            NS     ns1
@            NS     ns2
@            MX     10 mail
@            TXT    "v=spf1 mx -all"
@            A      10.77.0.12
gateway      A      10.77.0.1
ns1          A      10.77.0.2
ns2          A      10.77.0.3
mail         A      10.77.0.10
files        A      10.77.0.11
backup       A      10.77.0.11
web          A      10.77.0.12
shop         A      192.0.2.80
www          CNAME  web
wiki         CNAME  files
_ldap._tcp   SRV    0 0 389 files
printer      A      10.77.0.20
laptop       A      10.77.0.21
camera       A      10.77.0.22
kiosk        A      10.77.0.110
phone        A      10.78.0.20
$GENERATE 100-199 dhcp-$ A 10.77.0.$
tablet       A      10.78.0.119
tablet       DHCID  AAABAAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=
