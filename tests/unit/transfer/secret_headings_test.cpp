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
           "Jelszó|Lösenord|Mật khẩu|ПАРОЛЬ|管理员密码|パスワード|비밀번호",
           "|"))
    CHECK_MESSAGE(transfer::is_secret_heading(heading), heading);
}

TEST_CASE("a heading that only resembles a secret is harmless") {
  for (const std::string_view heading : base::split(
           "Turkey|Token Ring|TokenRing|Key contact|Key user|Primary key|SSH public key|Monkey|"
           "Keyboard|Keywords|Pass/Fail|PassFail|Pass-through|Bypass|Compass|Passive|Passport|"
           "Passwordless|BGP Community|bgp_communities|Community (BGP)|Secretary|Sekretariat|"
           "Ping|Pinned|Pin count|Power|PWR|Schlüsselwort|Parola chiave|Hostname|P",
           "|"))
    CHECK_MESSAGE(!transfer::is_secret_heading(heading), heading);
}
