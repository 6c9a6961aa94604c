#include "transfer/rows/secret_headings.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace transfer {
namespace {

// Most cells of a preview are tested on the io thread, so the work for each one is bounded.
constexpr std::size_t examined_heading_bytes_max = 200;

enum class WordSense : std::uint8_t {
  none,
  secret,
  usually_secret,  // It is secret unless the heading also has a `harmless` word.
  harmless,
  key,          // It is secret only alone or after a `qualifier`.
  foreign_key,  // Like `key`, but the qualifier may also follow, as in "Clé API".
  qualifier,
};

constexpr std::pair<WordSense, std::string_view> word_senses[] = {
    {WordSense::secret,
     "pw pws pwd pwds pswd psw psswd psk psks totp mdp passe senha senhas hasło hasła haslo heslo "
     "hesla şifre sifre jelszó jelszo salasana sandi khẩu secreto segredo segreto geheimnis "
     "creds"},
    {WordSense::usually_secret, "pass community communities communauté comunidad comunidade"},
    {WordSense::harmless, "fail failed through thru by rate bgp route rt extended center centre"},
    {WordSense::key, "key keys token tokens pin pins"},
    {WordSense::foreign_key,
     "schlüssel clé clef clave chiave chave sleutel parola klucz ключ токен"},
    {WordSense::qualifier,
     "access account activation admin aes alarm api app auth authentication aws bearer "
     "bios bitlocker bmc bootstrap bot client cluster console db deploy device door drac eigrp "
     "enable encryption enrollment fi github gitlab glbp host hsrp idrac ike ilo ipmi ipsec isis "
     "join ldap licence license lizenz login macsec master md network ntp oauth ospf phone "
     "preshared priv privacy private product radius recovery refresh registration rndc root "
     "security serial server service session shared signing sim sip slack snmp snmpv ssh ssl "
     "tacacs tls tsig tunnel unlock user vault voicemail vpn vrrp webhook wep wifi wireguard "
     "wireless wlan wpa wps acceso accès"},
};

// These headings are secret, although none of their words is.
constexpr std::string_view secret_phrases[] = {"SNMP RO", "SNMP RW", "SNMP string", "PIN code",
                                               "BGP key"};

// These are found inside a word, because their languages form compounds or write no spaces.
constexpr std::string_view ascii_secret_stems[] = {"passw",      "passphrase", "passcode",
                                                   "credential", "kennwort",   "zugangsdaten",
                                                   "wachtwoord", "contrasena", "secretkey"};
constexpr std::string_view other_secret_stems[] = {
    "kennwört", "contraseña", "lösenord", "пароль", "пароли",     "паролі",   "密码",     "密碼",
    "口令",     "密钥",       "金鑰",     "暗証",   "パスワード", "비밀번호", "패스워드", "암호"};
// People also write these without a space after a qualifier, as in "rootpw".
constexpr std::string_view attached_secret_words[] = {
    "pw", "pwd", "pass", "psk", "key", "token", "pin", "community", "schlüssel"};

WordSense sense_of_word(std::string_view word) {
  static const auto senses = [] {
    std::unordered_map<std::string_view, WordSense> all;
    for (const auto& [sense, words] : word_senses)
      for (const std::string_view one : base::split(words, " ")) all.emplace(one, sense);
    return all;
  }();
  const auto found = senses.find(word);
  return found != senses.end() ? found->second : WordSense::none;
}

bool is_ascii_word(std::string_view word) {
  return std::ranges::all_of(word, [](unsigned char c) { return c < 0x80; });
}

bool is_secret_compound(std::string_view word) {
  const auto is_inside = [word](std::string_view stem) { return word.find(stem) != word.npos; };
  const auto follows_qualifier = [word](std::string_view end) {
    return word.ends_with(end) &&
           sense_of_word(word.substr(0, word.size() - end.size())) == WordSense::qualifier;
  };
  if (word.ends_with("less")) return false;
  return word.ends_with("secret") || word.ends_with("secrets") ||
         std::ranges::any_of(ascii_secret_stems, is_inside) ||
         std::ranges::any_of(attached_secret_words, follows_qualifier) ||
         (!is_ascii_word(word) && std::ranges::any_of(other_secret_stems, is_inside));
}

bool is_capital_letter(char32_t c) { return c >= 'A' && c <= 'Z'; }
bool is_small_letter(char32_t c) { return c >= 'a' && c <= 'z'; }

// Beyond ASCII, everything is a letter except the blocks of punctuation and symbols.
bool is_heading_letter(char32_t c) {
  if (c < 0xc0) return is_capital_letter(c) || is_small_letter(c);
  return (c < 0x2000 || c > 0x303f) && (c < 0xff00 || c > 0xff20) && c < 0x1f000;
}

std::vector<WordSense> senses_in_heading(std::string_view text, bool splits_at_capitals) {
  std::vector<WordSense> senses;
  std::string word;
  const auto end_word = [&] {
    if (word.empty()) return;
    const std::string folded = is_ascii_word(word) ? base::lower_case(word) : base::fold_case(word);
    senses.push_back(is_secret_compound(folded) ? WordSense::secret : sense_of_word(folded));
    word.clear();
  };
  while (!text.empty()) {
    const char32_t c = base::take_code_point(text);
    if (c >= 0x80 && base::is_invisible(c)) continue;
    // A word begins at the P of "AdminPW" and at the K of "APIKey".
    if (splits_at_capitals && is_capital_letter(c) && !word.empty() &&
        (!is_capital_letter(static_cast<unsigned char>(word.back())) ||
         (!text.empty() && is_small_letter(static_cast<unsigned char>(text.front())))))
      end_word();
    if (is_heading_letter(c))
      base::append_utf8(word, c);
    else
      end_word();
  }
  end_word();
  return senses;
}

bool names_a_secret(const std::vector<WordSense>& senses) {
  using enum WordSense;
  const auto has = [&senses](WordSense sense) { return std::ranges::count(senses, sense) > 0; };
  const auto is_qualified_key = [](WordSense a, WordSense b) { return a == qualifier && b == key; };
  return has(secret) || (has(usually_secret) && !has(harmless)) ||
         (senses.size() == 1 && (has(key) || has(foreign_key))) ||
         (has(foreign_key) && has(qualifier)) ||
         std::ranges::adjacent_find(senses, is_qualified_key) != senses.end();
}

}  // namespace

bool is_secret_heading(std::string_view heading) {
  if (heading.size() < 2) return false;
  heading = heading.substr(0, examined_heading_bytes_max);
  const auto is_phrase = [heading](auto one) { return base::equal_ignoring_case(one, heading); };
  if (std::ranges::any_of(secret_phrases, is_phrase)) return true;
  // Capitals do not always begin a word, as "IPsec key" shows, so both readings are tried.
  if (names_a_secret(senses_in_heading(heading, false))) return true;
  if (std::ranges::any_of(heading.substr(1), is_capital_letter) &&
      names_a_secret(senses_in_heading(heading, true)))
    return true;
  // The word in "Key (WPA2)" or "PIN: abc" stands alone.
  const std::size_t label_end = heading.find_first_of(":=(");
  return label_end != heading.npos &&
         senses_in_heading(heading.substr(0, label_end), false) == std::vector{WordSense::key};
}

}  // namespace transfer
