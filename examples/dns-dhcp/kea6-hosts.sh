#!/bin/sh
# Writes the host reservations of one DHCPv6 subnet for Kea, and reloads Kea. Unlike `ipam dhcp sync
# kea6`, this script gives a DUID or a MAC address all its addresses. It needs jq and socat.
#
# Leave the tag `dhcp` off the network, and keep its hosts outside DHCP pools. Put this line into its
# subnet in kea-dhcp6.conf, and run the script with the subnet's CIDR after each change of the hosts:
#   "reservations": <?include "/etc/kea/hosts6.json"?>
# If the check fails, correct the allocation and run the script again, because Kea cannot restart
# with that file.
set -e
hosts=$(ipam list "$1" -o json)
printf '%s' "$hosts" | jq 'map(select(.metadata.duid or .mac)) | group_by(.metadata.duid // .mac)
  | map({"ip-addresses": map(.ip)} + (.[0] | {hostname}
    + if .metadata.duid then {duid: .metadata.duid} else {"hw-address": .mac} end))' \
  >/etc/kea/hosts6.json
kea-dhcp6 -t /etc/kea/kea-dhcp6.conf
echo '{"command": "config-reload"}' | socat -t 60 - UNIX-CONNECT:/run/kea/kea6-ctrl-socket
