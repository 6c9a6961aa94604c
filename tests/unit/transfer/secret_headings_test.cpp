// Tests which headings suggest secrets.
#include "transfer/rows/secret_headings.hpp"

#include <doctest/doctest.h>

#include "base/text.hpp"

TEST_CASE("a heading is secret if one of its words is") {
  for (const std::string_view heading : base::split(
           "Password|PASSWORD|Passwords|Root Password|admin_password|adminpassword|Password2|"
           "Password (root)|User/Pass|user:pass|Pwd.|PW|AdminPW|iDRACpw|rootpw|root-pw|root–pw|"
           "ILO PW|WiFiPass|Community|Community string|SNMP RO community|SNMPCommunity|"
           "snmpCommunityRW|BGP password|Enable secret|clientsecret|Credentials|PSK|WPA2-PSK|Key|"
           "Key 2|Key (WPA2)|PIN: 1234|Token|API token|apiKey|APIKey|apikey|ssh_key|SSH Keys|"
           "IPsec key|Wi-Fi key|WPA2 Key|Pre-shared key|License key|SIM PIN|Pass\u00adword|"
           "HSRP key|NTP key|Network key|GitLab token|Voicemail PIN|PIN code|SNMP RW|Creds|"
           "Passwort|Adminpasswort|Kennwörter|Zugangsdaten|WLAN-Schlüssel|Mot de passe|MDP|"
           "Clé API|CONTRASEÑA|Clave WiFi|Senha|Palavra-passe|Wachtwoord|HASŁO|Heslo|ŞİFRE|"
           "Jelszó|Lösenord|Mật khẩu|ПАРОЛЬ|管理员密码|パスワード|비밀번호|"
           "P/W|p / w|P.W.|Admin P/W|Pword|U/P|SNMP Read|SNMP (write)|snmp_ro|SNMPRW|SNMP R/O|"
           "SNMP v2c string|SNMPv3 Auth|SNMPv3 Priv|snmpV3Priv|Access code|Door-Code|accessCode|"
           "Code d’accès|CÓDIGO DE ACCESO|Passord|Adgangskode|Lozinka|Geslo|Parolă|PAROLĂ|Парола|"
           "Clave de usuario|ΚΩΔΙΚΟΣ ΠΡΟΣΒΑΣΗΣ|Κωδικός πρόσβασης|סיסמה|كلمة المرور|รหัสผ่าน|"
           "पासवर्ड|Contrasen\u0303a|LO\u0308SENORD|Parola\u0306|Ｐａｓｓｗｏｒｄ|ﾊﾟｽﾜｰﾄﾞ",
           "|"))
    CHECK_MESSAGE(transfer::secrecy_of_heading(heading) == transfer::Secrecy::certain, heading);
}

TEST_CASE("a heading that only resembles a secret is harmless") {
  for (const std::string_view heading : base::split(
           "Turkey|Token Ring|TokenRing|Key contact|Key user|Primary key|SSH public key|Monkey|"
           "Keyboard|Keywords|Pass/Fail|PassFail|Pass-through|Bypass|Compass|Passive|Passport|"
           "Passwordless|BGP Community|bgp_communities|Community (BGP)|Secretary|Sekretariat|"
           "Ping|Pinned|Pin count|Power|PWR|Schlüsselwort|Parola chiave|Hostname|P|P (W)|Up|"
           "Up/Down|Enabled|Enable DHCP|SNMP version|SNMP Location|SNMP port|Version SNMP|"
           "SNMP enabled|SNMPv3 User|SNMPv3 auth protocol|SNMP RO ACL|Read|Access port|Site code|"
           "Postal code|Parole chiave",
           "|"))
    CHECK_MESSAGE(!transfer::is_secret_heading(heading), heading);
}

TEST_CASE("some headings are secret unless their values are settings") {
  using namespace transfer;
  for (const std::string_view heading : base::split(
           "Enable|ENABLE?|Enable mode|Enable (Cisco)|SNMP|SNMPv3|SNMP v1/v2c|Switch SNMP", "|"))
    CHECK_MESSAGE(secrecy_of_heading(heading) == Secrecy::possible, heading);
  for (const std::string_view value : base::split(
           "yes|No|Y|TRUE|0|1|off|Enabled|nein|Да|✓|-|n/a|v2c|2c|V3|SNMPv3|v2c/v3|Yes (v3)", "|"))
    CHECK_MESSAGE(kind_of_value(value) == ValueKind::setting, value);
  for (const std::string_view value : base::split("public|1234|v3ry|yes123|v2c public|n0", "|"))
    CHECK_MESSAGE(kind_of_value(value) == ValueKind::other, value);
}
