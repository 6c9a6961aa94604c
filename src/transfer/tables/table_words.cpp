#include "transfer/tables/table_words.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {
namespace {

constexpr std::size_t fixed_word_bytes_max = 48;  // No recognized word is longer than this.

// Returns whether the word is in `list`, whose words are separated by spaces.
bool is_in_word_list(std::string_view word, std::string_view list) {
  if (word.empty()) return false;
  for (std::size_t at = 0; (at = list.find(word, at)) != std::string_view::npos; ++at) {
    const std::size_t end = at + word.size();
    if ((at == 0 || list[at - 1] == ' ') && (end == list.size() || list[end] == ' ')) return true;
  }
  return false;
}

// Returns the text without case, spaces and punctuation, so that "<Not used>" is "notused".
std::string bare_word(std::string_view text) {
  if (text.size() > fixed_word_bytes_max) return {};
  std::string word = squeezed(text);
  std::erase_if(word, [](char c) { return std::string_view("<>[]!'").contains(c); });
  return word;
}

constexpr std::pair<std::string_view, std::string_view> loose_column_names[] = {
    {"ip", "ip地址 ip位址 ipアドレス ip주소 ipадрес ipадреса адресip adresip ipadresa ipadresi "
           "ipadress ipcím iposoite alamatip địachỉip ipaddresses ips clientipaddress "
           "lastoctet hostoctet"},
    {"cidr", "netz netzwerk netzadresse réseau red rede rete netwerk podsieć sieć podsíť подсеть "
             "сеть 网段 子网 网络 網段 子網路 サブネット ネットワーク 서브넷 대역 subnets cidrblock "
             "networkid subnetid netid ipblock addressspace"},
    {"mask", "maske masque máscara maschera maska маска маскаподсети 掩码 子网掩码 子網路遮罩 "
             "サブネットマスク 서브넷마스크 maskbits masquedesousréseau máscaradesubred"},
    {"gateway", "standardgateway passerelle passerellepardéfaut puertadeenlace gatewaypadrão brama "
                "brána шлюз 网关 默认网关 閘道 ゲートウェイ 게이트웨이 routers routerip gwip "
                "gatewayaddress gatewayipaddress defaultgatewayip"},
    {"hostname", "nomdhôte nombredehost nomehost nomedohost hostnaam nazwahosta имяхоста хост "
                 "主机名 主机名称 主機名稱 ホスト名 호스트명 clientname clienthostname "
                 "reservationname"},
    {"description", "opis popis описание 描述 说明 說明 説明 설명"},
    {"comments", "notes note notiz notizen bemerkung bemerkungen kommentar remarque remarques "
                 "commentaire notas observaciones observações opmerkingen uwagi примечание "
                 "комментарий 备注 備註 備考 비고"},
    {"status", "zustand statut état estado stato stan статус состояние 状态 狀態 状態 상태 "
               "addressstate ipstatus"},
    {"mac", "macadresse adressemac direcciónmac endereçomac macадрес mac地址 macアドレス"},
    {"range", "ipbereich adressbereich plageip plagedadresses rangoip диапазон"},
    {"start", "startrange"},
    {"end", "endrange"},
    {"expires_at", "leaseexpirytime leaseexpiry leaseexpires leaseexpiration leaseend leaseends"},
    {"dhcp_range", "dynamicrange dynamicpool plagedhcp rangodhcp pooldhcp faixadhcp диапазонdhcp "
                   "reservedrange"},
    {"dhcp_start", "poolstart scopestart"},
    {"dhcp_end", "poolend scopeend"},
};

std::string_view listed_loose_field(std::string_view name) {
  for (const auto& [field, names] : loose_column_names)
    if (is_in_word_list(name, names)) return field;
  return {};
}

// Returns the field for a column name such as "DHCP", "DHCP range start" or "Exclusion 2 end".
std::string_view dhcp_field_of(std::string column) {
  if (column.contains("exclu")) std::erase_if(column, [](char c) { return c >= '0' && c <= '9'; });
  std::string_view name = column;
  for (const std::string_view word : {"dhcp", "exclusion", "excluded", "exclude"})
    if (name.starts_with(word)) name.remove_prefix(word.size());
  if (name.size() == column.size()) return {};
  for (const std::string_view word : {"address", "ip", "pool", "scope", "range", "bereich", "范围",
                                      "地址池", "範囲"})
    if (name.starts_with(word)) name.remove_prefix(word.size());
  if (is_one_of(name, {"", "s", "es"})) return "dhcp_range";
  for (const std::string_view word : {"address", "ip"})
    if (name.ends_with(word)) name.remove_suffix(word.size());
  if (is_in_word_list(name, "start from first begin von anfang début inicio")) return "dhcp_start";
  return is_in_word_list(name, "end to last stop bis ende fin") ? "dhcp_end" : "";
}

}  // namespace

bool is_placeholder(std::string_view text) {
  if (text.size() > fixed_word_bytes_max) return false;
  return says_nothing(text) ||
         is_one_of(word_of(text), {"tbd", "tba", "?", "??", "???", "---", "..", "…", "n.a"});
}

bool says_no_address(std::string_view text) {
  return is_placeholder(text) ||
         is_in_word_list(bare_word(text), "dhcp dynamic dynamisch auto slaac unknown unassigned");
}

bool says_free(std::string_view text) {
  return is_in_word_list(
      bare_word(text),
      "free available unused unassigned unallocated vacant spare empty notused notinuse "
      "notassigned frei verfügbar unbenutzt ungenutzt unbelegt nichtbelegt nichtvergeben libre "
      "disponible inutilisé nonutilisé libero libera disponibile livre disponível vrij beschikbaar "
      "ledig vapaa wolny wolne volná volné szabad boş свободен свободно свободный вільна 空闲 空閒 "
      "未使用 未分配 可用 空き 미사용 trống kosong");
}

bool says_yes(std::string_view text) {
  return is_in_word_list(bare_word(text), "yes y true x ja oui sí si sim да 是");
}

bool says_no(std::string_view text) {
  return is_in_word_list(bare_word(text), "no n false nein non não nee нет 否");
}

bool says_total(std::string_view text) {
  return is_in_word_list(bare_word(text.substr(0, text.find(' '))),
                         "total totals subtotal grand sum summe gesamt totale totaal razem итого "
                         "всего 合计 总计 合計 합계");
}

bool says_network_address(std::string_view text) {
  return is_in_word_list(bare_word(text),
                         "network networkaddress networkid netid subnet subnetaddress subnetid "
                         "netz netzwerk netzadresse netzwerkadresse réseau adresseréseau red "
                         "direccióndered rede сеть адрессети 网络地址 ネットワークアドレス");
}

bool says_broadcast(std::string_view text) {
  return is_in_word_list(bare_word(text),
                         "broadcast broadcastaddress broadcastip bcast broadcastadresse diffusion "
                         "difusión широковещательный 广播 广播地址 ブロードキャスト");
}

bool says_virtual_router(std::string_view text) {
  return is_in_word_list(bare_word(text), "vip virtual virtualip hsrp hsrpvip vrrp vrrpvip glbp "
                                          "carp");
}

bool mentions_service(std::string_view column) {
  const std::string name = squeezed(column);
  return name.contains("dns") || name.contains("ntp") || name.contains("nameserver") ||
         name.contains("timeserver") || name.contains("resolver");
}

bool mentions_version(std::string_view column) {
  const std::string name = squeezed(column);
  return name.contains("version") || name.contains("firmware");
}

bool mentions_second_interface(std::string_view column) {
  constexpr std::string_view words =
      "ilo idrac drac ipmi bmc imm oob mgmt management public external wan nat vip";
  const std::string name = squeezed(column);
  return std::ranges::any_of(base::split(words, " "), [&name](std::string_view word) {
    return name.starts_with(word) || name.ends_with(word);
  });
}

bool heads_names(std::string_view column, bool has_hosts) {
  std::string name = bare_word(column);
  if (name.ends_with("name")) {
    name.resize(name.size() - std::string_view("name").size());
    // Without "name", these can mean the device to which a host is connected.
    if (has_hosts && is_in_word_list(name, "switch firewall ap accesspoint")) return true;
  }
  return is_in_word_list(name, "display friendly short item label title alias purpose use usage "
                               "function bezeichnung zweck verwendung funktion nom nombre nome "
                               "naam nazwa имя название 名称 名前 이름") ||
         is_in_word_list(name, has_hosts
                                   ? "device host dns vm virtualmachine machine server computer pc "
                                     "system node asset equipment appliance instance router "
                                     "printer camera box gerät geräte rechner équipement appareil "
                                     "equipo dispositivo"
                                   : "vlan network subnet net netz lan segment scope range pool "
                                     "device");
}

std::string_view network_status_named(std::string_view text) {
  constexpr std::pair<std::string_view, std::string_view> statuses[] = {
      {"active", "active allocated assigned inuse used live online up enabled production deployed "
                 "aktiv belegt vergeben actif activo activa attivo ativo actief активна 使用中 已分配"},
      {"container", "container supernet aggregate"},
      {"reserved", "reserved planned future proposed reserviert geplant réservé planifié reservado "
                   "reservada riservato gereserveerd резерв 预留 保留 予約"},
      {"deprecated", "deprecated retired decommissioned obsolete veraltet obsolète obsoleto"},
  };
  const std::string word = bare_word(text);
  for (const auto& [status, words] : statuses)
    if (is_in_word_list(word, words)) return status;
  return {};
}

std::string_view bound_field_of(std::string_view column) {
  const std::string_view field = table_field_of(column);
  if (is_one_of(field, {"start", "end"})) return field;
  std::string name = bare_word(column);
  for (const std::string_view word : {"usable", "valid", "host", "address", "ip"})
    if (const std::size_t at = name.find(word); at != std::string::npos)
      name.erase(at, word.size());
  if (is_in_word_list(name, "first 1st start min from")) return "start";
  return is_in_word_list(name, "last end max to") ? "end" : "";
}

std::string_view loose_field_of(std::string_view column) {
  std::string name = bare_word(column);
  bool has_family = false;
  for (const std::string_view family : {"ipv4", "ipv6", "v4", "v6"})
    if (const std::size_t at = name.find(family); at != std::string::npos) {
      name.erase(at, family.size());
      has_family = true;
    }
  if (const std::string_view field = dhcp_field_of(name); !field.empty()) return field;
  if (const std::string_view field = listed_loose_field(name); !field.empty()) return field;
  if (!has_family) return {};
  const std::string_view field = field_of(name);
  if (is_one_of(field, {"ip", "cidr", "mask", "gateway", "range"})) return field;
  return field_of("ip" + name) == "ip" || listed_loose_field("ip" + name) == "ip" ? "ip" : "";
}

std::string_view table_field_of(std::string_view column) {
  const std::string_view field = field_of(column);
  if (!is_one_of(field, {"", "range"})) return field;
  const std::string_view loose = loose_field_of(column);
  return loose.empty() ? field : loose;
}

bool says_excluded(std::string_view label) {
  const std::string name = squeezed(label);
  return name.contains("reserved") || name.contains("exclu");
}

}  // namespace transfer
