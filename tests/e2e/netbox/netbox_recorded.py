"""Replays 200 requests that NetBox 4.6.8 answered, and compares the responses in strict mode.

IDs, URLs, times, display strings and the wording of errors are not compared. Every other difference
must be listed here with its reason, and a listed difference that has disappeared fails the test.
"""
import json
import re
import urllib.parse

from harness import Client, check_equal, test
from harness.servers import start_server
from netbox.steps import RECORDING

VARYING_FIELDS = {'id', 'scope_id', 'url', 'display', 'created', 'last_updated'}

# The fields that ipam may omit from an object, by reason.
ABSENT_FIELDS = {
    'ipam has neither the web pages nor the owners of NetBox.': 'display_url owner',
}

# For each reason, this maps lines of the recording to ipam's status or to the fields that differ.
DIFFERENCES = {
    'The root lists only the supported endpoints, and there are no other indexes.': {
        2: 'circuits core dcim extras ipam plugins status tenancy users virtualization vpn '
           'wireless', 3: 404},
    'There are no NetBox users to describe.': {129: 404},
    'A path works without its final slash, so it needs no redirect.': {128: 200},
    'Released versions return an unset time zone as an empty string.': {9: 'time_zone'},
    'Released versions return the utilization as a string, and vid_ranges gives the total.':
        dict.fromkeys((12, 49, 121), 'total_vlan_ids utilization'),
    'NetBox responds before it has computed the depth of a new prefix.': {
        40: '_depth', 41: '_depth'},
    'ipam reports the first error, under the field to correct or else as detail.': {
        43: 'error', 90: 'error', 142: 'error', 144: 'error', 145: 'error'},
    'Lists follow the indexes: addresses by VRF, and VLANs and labels by ID.': {
        54: 'order', 55: 'order', 58: 'order', 104: 'order', 113: 'order', 96: 400, 115: 400},
    'The response to an array has the order of the request.': {148: 'order'},
    'Only an active prefix allocates addresses automatically.': {
        65: 'objects', 66: 'objects', 155: 409},
    'A new subnet avoids the addresses that are in use.': {68: 'objects'},
    'Every range is a reservation, which automatic allocation avoids.': {168: 'objects'},
    'Custom fields are strings without a definition, and their filter matches exactly.': {
        95: 'count objects', 149: 'custom_fields', 151: 400},
    'An empty or unsupported filter is refused, because ignoring it would select too much.': {
        100: 400, 109: 400, 114: 400, 120: 400},
    'An address without a mask has the mask of its prefix.': {137: 'address'},
    'Every address belongs to a prefix.': {161: 400, 187: 409, 188: 409},
    'A field that cannot be stored is refused, because its value would be lost.': {
        163: 400, 165: 400},
    'An allocation keeps its address, on which its history and quarantine depend.': {164: 400},
    'A range needs a prefix, so it goes to the only VRF that has one.': {172: 'vrf'},
    'Deleting a tag must not change the objects that use it.': {183: 409},
    'An address is never allocated twice, whatever its role.': {197: 400},
}


def short_name(one):
    """Returns the name by which the recording shortens an object of a list."""
    if isinstance(one, str):
        return one
    keys = ('prefix', 'address', 'start_address', 'name', 'vid')
    return str(next((one[key] for key in keys if key in one), '')) + ('@' if one.get('vrf') else '')


def list_differences(theirs, ours):
    if theirs and str(theirs[-1]).endswith(' in all)'):
        ours = [*ours[:len(theirs) - 1], f'({len(ours)} in all)']
    their_names, our_names = ([short_name(one) for one in side] for side in (theirs, ours))
    if sorted(their_names) != sorted(our_names):
        return {'objects'}
    found = set() if their_names == our_names else {'order'}
    for their, our in zip(sorted(theirs, key=short_name), sorted(ours, key=short_name)):
        if isinstance(their, dict):
            found |= differences(their, our)
    return found


def comparable(field, value):
    if field == 'custom_fields':  # NetBox also shows the fields that are defined but unset.
        return {key: one for key, one in value.items() if one is not None}.items()
    if field in ('next', 'previous') and value:
        return {'offset': '0', **dict(urllib.parse.parse_qsl(value.partition('?')[2]))}.items()
    return value


def differences(theirs, ours, field='body'):
    theirs, ours = comparable(field, theirs), comparable(field, ours)
    if isinstance(theirs, list) and isinstance(ours, list) and field != 'vid_ranges':
        return list_differences(theirs, ours)
    if not (isinstance(theirs, dict) and isinstance(ours, dict)):
        return set() if theirs == ours else {field}
    missing = set(theirs) - set(ours) - set(' '.join(ABSENT_FIELDS.values()).split())
    return missing.union(*(differences(theirs[key], ours[key], key)
                           for key in set(theirs) & set(ours) - VARYING_FIELDS))


def error_fields(error):
    return [sorted(one) for one in error] if isinstance(error, list) else sorted(error)


def difference_of(recorded, response):
    """Returns the value for DIFFERENCES, or an empty string if the responses agree."""
    theirs, ours = recorded['netbox'], response.json() if response.body else ''
    if response.status != recorded['netbox_status']:
        return response.status
    if response.status >= 400:
        return '' if error_fields(theirs) == error_fields(ours) else 'error'
    return '' if theirs == '(omitted)' else ' '.join(sorted(differences(theirs, ours)))


@test()
def netbox_answers_recorded_requests_like_the_real_program(env):
    _, own = start_server(env, '--netbox-strict', '--auth', 'required')
    token = json.loads(env.ipam('token', 'create', 'e', '--role', 'editor',
                                '--output', 'json').stdout)
    client, ids, found = Client(own.port, root='/api/'), {}, {}

    def with_ids(text):
        return re.sub(r'"?\$(\w+)"?', lambda match: str(ids[match[1]]), text)

    lines = RECORDING.read_text(encoding='utf-8').splitlines()
    check_equal(len(lines), 200, 'the number of requests')
    for line, recorded in enumerate(map(json.loads, lines), 1):
        body = recorded['body']
        if body is not None:
            body = (body if isinstance(body, str) else with_ids(json.dumps(body))).encode()
        headers = {'Authorization': f'Token {token["secret"]}', **(recorded['headers'] or {})}
        response = client.request(
            recorded['method'], urllib.parse.quote(with_ids(recorded['path']), safe='/?&=,:'), body,
            {name: value for name, value in headers.items() if value})
        if recorded['saves'] and response.status == 201:
            made = response.json()
            ids[recorded['saves']] = (made[0] if isinstance(made, list) else made)['id']
        found[line] = difference_of(recorded, response)
    listed = {line: what for group in DIFFERENCES.values() for line, what in group.items()}
    check_equal({line: what for line, what in found.items() if what != listed.get(line, '')}, {},
                'the lines whose differences are not as listed')
