#include "transfer/rows/secret_headings.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/text/spreadsheet_values.hpp"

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

// All lists of words are in the form of folded_heading().
constexpr std::pair<WordSense, std::string_view> word_senses[] = {
    {WordSense::secret,
     "pw pws pwd pwds pswd psw psswd psk psks totp mdp passe senha senhas hasło hasła haslo heslo "
     "hesla şifre sifre jelszó jelszo salasana sandi khẩu secreto segredo segreto geheimnis "
     "creds p/w u/p pword pwords pwrd geslo gesla parolă parolele parolasi şifresi șifre parool "
     "salasanat jelszavak lozinka lozinke zaporka парола лозинка"},
    {WordSense::usually_secret, "pass community communities communauté comunidad comunidade"},
    {WordSense::harmless, "fail failed through thru by rate bgp route rt extended center centre"},
    {WordSense::key, "key keys token tokens pin pins"},
    {WordSense::foreign_key,
     "schlüssel clé clef clave chiave chave sleutel parola parole claves klucz ключ токен"},
    {WordSense::qualifier,
     "access account activation admin aes alarm api app auth authentication aws bearer "
     "bios bitlocker bmc bootstrap bot client cluster console db deploy device door drac eigrp "
     "enable encryption enrollment fi github gitlab glbp host hsrp idrac ike ilo ipmi ipsec isis "
     "join ldap licence license lizenz login macsec master md network ntp oauth ospf phone "
     "preshared priv privacy private product radius recovery refresh registration rndc root "
     "security serial server service session shared signing sim sip slack snmp ssh ssl "
     "tacacs tls tsig tunnel unlock user vault voicemail vpn vrrp webhook wep wifi wireguard "
     "wireless wlan wpa wps acceso accès acesso accesso administrador usuario usuário utente "
     "utilisateur utilizator"},
};

// These are secret, although none of their words is.
constexpr std::string_view secret_phrases =
    "access code|access codes|alarm code|door code|gate code|lock code|pin code|recovery code|"
    "security code|unlock code|bgp key|p word|code d accès|code d acces|code pin|código de acceso|"
    "codigo de acceso|código de acesso|codice di accesso|kod dostępu|код доступа|kata laluan|"
    "mat khau|κωδικόσ πρόσβασησ|κωδικοσ προσβασησ|كلمة المرور|كلمة السر|رمز عبور";

// People write secrets and settings below a heading that ends with one of these.
constexpr std::string_view possibly_secret_endings =
    "enable|snmp|laps|wpa|wep|bitlocker|otp|pre shared|preshared|wifi code|wi fi code|wlan code|"
    "wireless code|comm string|comm strings|rw string|ro string|r/w string|r/o string|otp seed|"
    "mfa seed|fa seed";
constexpr std::string_view login_endings = "login|logins|logon|log in|zugang|anmeldung";

// Next to "SNMP", these words name a community string or a passphrase of SNMPv3.
constexpr std::string_view snmp_access_words =
    "ro rw r/o r/w read write readonly readwrite get set string strings comm auth authentication "
    "priv privacy encryption lesen schreiben lecture écriture lectura escritura";
// Next to "SNMP" or below "Enable", these words name something else than a secret.
constexpr std::string_view setting_words =
    "acl algorithm contact date description enabled group host id index interval ip level location "
    "manager method name oid port profile proto protocol server serveur servidor status timeout "
    "type user username ver version versión view";

// These are found inside a word, because their languages form compounds or write no spaces.
constexpr std::string_view ascii_secret_stems[] = {
    "passw",        "pasword",     "passphrase", "passcode",     "credential", "kennwort",
    "zugangsdaten", "zugangscode", "wachtwoord", "toegangscode", "contrasena", "contrasenya",
    "secretkey",    "accesscode",  "passord",    "adgangskode",  "kodeord",    "losenord"};
constexpr std::string_view other_secret_stems[] = {
    "kennwört", "contraseña", "lösenord", "lykilorð", "slaptažod",  "fjalëkalim", "пароль",
    "пароли",   "паролі",     "пароля",   "паролей",  "συνθηματικ", "סיסמ",       "گذرواژه",
    "पासवर्ड",   "รหัสผ่าน",     "密码",     "密碼",     "口令",       "密钥",       "金鑰",
    "暗証",     "パスワード", "비밀번호", "패스워드", "암호"};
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
  const auto is_inside = [word](std::string_view stem) { return word.contains(stem); };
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

using HeadingWords = std::vector<std::string>;

bool is_listed_word(std::string_view word, std::string_view list) {
  while (!list.empty())
    if (base::take_until(list, ' ') == word) return true;
  return false;
}

bool has_listed_word(const HeadingWords& words, std::string_view list) {
  return std::ranges::any_of(words, [list](const auto& one) { return is_listed_word(one, list); });
}

// Puts a space before the P of "AdminPW" and before the K of "APIKey".
std::string split_at_capitals(std::string_view text) {
  const auto at = [text](std::size_t i) {
    return static_cast<unsigned char>(i < text.size() ? text[i] : ' ');
  };
  std::string split;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (i > 0 && is_capital_letter(at(i)) && at(i - 1) != ' ' &&
        (!is_capital_letter(at(i - 1)) || is_small_letter(at(i + 1))))
      split += ' ';
    split += text[i];
  }
  return split;
}

// Two single letters with a sign between them are one word, so "P/W" and "P.W." are both "p/w".
HeadingWords words_in_heading(std::string_view heading) {
  const std::string folded = folded_heading(heading.substr(0, examined_heading_bytes_max));
  HeadingWords words;
  std::string word;
  bool follows_sign = false;
  for (std::string_view rest = folded; !rest.empty() || !word.empty();) {
    const char32_t c = rest.empty() ? U' ' : base::take_code_point(rest);
    if (is_heading_letter(c)) {
      base::append_utf8(word, c);
      continue;
    }
    if (!word.empty()) {
      if (follows_sign && word.size() == 1 && !words.empty() && words.back().size() == 1)
        words.back() += "/" + word;
      else if (word.starts_with("snmp") && word.size() > 4)
        words.insert(words.end(), {"snmp", word.substr(4)});
      else
        words.push_back(word);
      word.clear();
      follows_sign = false;
    }
    follows_sign = follows_sign || c == '/' || c == '\\' || c == '.' || c == '&';
  }
  // These letters remain of the versions in "SNMPv3" and "SNMP v1/v2c".
  if (std::ranges::contains(words, "snmp"))
    std::erase_if(words, [](const auto& one) { return is_listed_word(one, "v c v/v c/v"); });
  return words;
}

WordSense sense_in_heading(const std::string& word) {
  return is_secret_compound(word) ? WordSense::secret : sense_of_word(word);
}

bool has_secret_phrase(const HeadingWords& words) {
  if (words.size() < 2) return false;
  std::string text = " ";
  for (const std::string& word : words) text.append(word).append(" ");
  for (std::string_view rest = secret_phrases; !rest.empty();) {
    const std::string_view phrase = base::take_until(rest, '|');
    const std::size_t at = text.find(phrase);
    if (at != std::string::npos && text[at - 1] == ' ' && text[at + phrase.size()] == ' ')
      return true;
  }
  return false;
}

bool names_a_secret(const HeadingWords& words) {
  using enum WordSense;
  std::vector<WordSense> senses(words.size());
  std::ranges::transform(words, senses.begin(), sense_in_heading);
  const auto has = [&senses](WordSense sense) { return std::ranges::contains(senses, sense); };
  const auto is_qualified_key = [](WordSense a, WordSense b) { return a == qualifier && b == key; };
  return has(secret) || (has(usually_secret) && !has(harmless)) ||
         (senses.size() == 1 && (has(key) || has(foreign_key))) ||
         (has(foreign_key) && has(qualifier)) ||
         std::ranges::adjacent_find(senses, is_qualified_key) != senses.end() ||
         has_secret_phrase(words) ||
         (std::ranges::contains(words, "snmp") && has_listed_word(words, snmp_access_words) &&
          !has_listed_word(words, setting_words));
}

// "Enable mode" and "Switch SNMP" count, but not "Enable DHCP" or "SNMP traps".
bool has_listed_ending(const HeadingWords& words, std::string_view endings) {
  const std::size_t size = words.size() - (words.size() > 1 && words.back() == "mode" ? 1 : 0);
  std::string text;
  for (std::size_t i = size - std::min<std::size_t>(size, 3); i < size; ++i)
    text.append(" ").append(words[i]);
  while (!endings.empty())
    if (const std::string_view ending = base::take_until(endings, '|');
        text.ends_with(ending) && text[text.size() - ending.size() - 1] == ' ')
      return true;
  return false;
}

// Accepts "admin / hunter2", but no date and no URL.
bool is_name_with_secret(std::string_view value) {
  const std::size_t slash = value.find('/');
  if (slash == value.npos) return false;
  const std::string_view name = base::trim(value.substr(0, slash));
  return !name.empty() && is_heading_letter(static_cast<unsigned char>(name.front())) &&
         name.find_first_of(": ") == name.npos && !base::trim(value.substr(slash + 1)).empty();
}

// Accepts "v2c", "3" and "SNMPv3".
bool is_snmp_version(std::string_view word) {
  for (const std::string_view prefix : {"snmp", "version", "v"})
    if (word.starts_with(prefix)) word.remove_prefix(prefix.size());
  return is_one_of(word, {"", "1", "2", "2c", "3", "1.0", "2.0", "3.0"});
}

}  // namespace

Secrecy secrecy_of_heading(std::string_view heading) {
  if (heading.size() < 2) return Secrecy::none;
  heading = heading.substr(0, examined_heading_bytes_max);
  const HeadingWords words = words_in_heading(heading);
  if (names_a_secret(words)) return Secrecy::certain;
  // Capitals do not always begin a word, as "IPsec key" shows, so both readings are tried.
  if (const std::string split = split_at_capitals(heading);
      split.size() > heading.size() && names_a_secret(words_in_heading(split)))
    return Secrecy::certain;
  // The word in "Key (WPA2)" or "PIN: abc" stands alone.
  const std::size_t label_end = heading.find_first_of(":=(");
  const HeadingWords label =
      label_end != heading.npos ? words_in_heading(heading.substr(0, label_end)) : HeadingWords();
  if (label.size() == 1 && sense_of_word(label.front()) == WordSense::key) return Secrecy::certain;
  const auto ends_with = [&](std::string_view endings) {
    return has_listed_ending(words, endings) || has_listed_ending(label, endings);
  };
  if (ends_with(possibly_secret_endings) && !has_listed_word(words, setting_words))
    return Secrecy::possible;
  return ends_with(login_endings) ? Secrecy::in_pairs : Secrecy::none;
}

Secrecy secrecy_in_group(std::string_view group, std::string_view heading) {
  const Secrecy secrecy = secrecy_of_heading(group);
  if (secrecy != Secrecy::possible) return secrecy;
  if (has_listed_word(words_in_heading(heading), setting_words)) return Secrecy::none;
  return std::max(secrecy, secrecy_of_heading(std::string(group).append(" ").append(heading)));
}

bool names_only_secrets(std::string_view heading) {
  const HeadingWords words = words_in_heading(heading);
  const auto is_related = [](const std::string& word) {
    return sense_in_heading(word) != WordSense::none ||
           is_listed_word(word, "and und et y e de d di mot mots mật kata palavra string strings");
  };
  return names_a_secret(words) && (std::ranges::all_of(words, is_related) ||
                                   (words.size() <= 3 && has_secret_phrase(words)));
}

bool is_password_label(std::string_view word) {
  // Most colons are those of MAC and IPv6 addresses.
  if (word.find_first_not_of("abcdefABCDEF") == word.npos) return false;
  const WordSense sense = sense_in_heading(folded_heading(word));
  return sense == WordSense::secret || sense == WordSense::usually_secret;
}

ValueKind kind_of_value(std::string_view value) {
  constexpr std::size_t setting_bytes_max = 40;
  if (value.empty()) return ValueKind::empty;
  const ValueKind unusual = is_name_with_secret(value) ? ValueKind::pair : ValueKind::other;
  if (value.size() > setting_bytes_max) return unusual;
  if (says_nothing(value)) return ValueKind::setting;
  const auto is_setting = [](std::string_view word) {
    return is_snmp_version(word) || read_truth_value(word).has_value() ||
           is_listed_word(
               word,
               "encrypted unencrypted decrypted encrypting protected unprotected suspended managed "
               "unmanaged installed configured deployed pending personal enterprise psk aes "
               "tpm pin fully partially in progress open wpa wpa2 wpa3 802.1x "
               "0 on off enabled disabled active inactive not tbd ? ??? да нет так ні "
               "tak nie ano ne da nu nej nei igen nem kyllä ei evet hayir 是 否 有 无 無 "
               "はい いいえ 예 아니요 ✓ ✔ ✗ ✘ ✅ ❌");
  };
  const std::string folded = folded_heading(value);
  return std::ranges::all_of(base::split(folded, " ,/+&()-"), is_setting) ? ValueKind::setting
                                                                          : unusual;
}

}  // namespace transfer
