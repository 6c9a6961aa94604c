"""Checks the stored data that requests alone cannot create: the session and the
personal token of a person, and a cut of the audit log."""
import json
import re
from typing import Any, Iterator

from compat import stored
from compat.differences import Difference
from compat.secured_recordings import start_all
from harness import check
from harness.browsers import Site
from harness.releases import for_each_release
from harness.stored_data import (Alone, answers_to, cluster_of, continue_after_the_recording,
                                 unpacked)
from harness.tokens import Caller


def credential_breaks(server: Any, facts: Any, kind: str) -> Iterator[Difference]:
    # The requests ran after the sign-in, and their grants for everybody also apply to the person.
    later = [grant for grant in json.loads(facts[kind]['/grants'][1]) if grant['group'] == '*']
    for number, fact in enumerate(facts['people'][kind], 1):
        status, text = fact['answers']['/whoami']
        identity = json.loads(text)
        identity.get('grants', []).extend(later)
        expected = {**fact['answers'], '/whoami': [status, json.dumps(identity)]}
        caller = Caller(server.http_port, fact['credentials'])
        answers = answers_to(caller, list(expected))
        yield from stored.answer_breaks(expected, answers, f'{kind}, credential {number}')


@for_each_release(commands_min=4)
def released_sessions_and_personal_tokens_stay_valid(env: Any, release: str) -> None:
    facts = unpacked(env, release)
    continue_after_the_recording(env, facts['time'])
    # Credentials are valid only with the recorded issuer. Nobody signs in, so it gets no request.
    [issuer] = set(re.findall(r'as the subject \S+ of (https://[\d.:]+)', json.dumps(facts)))
    env.variables.update(Site(env).settings, IPAM_OIDC_ISSUER=issuer)
    alone, nodes = Alone(env, 'alone'), cluster_of(env).nodes
    start_all([alone, *nodes])
    found = list(credential_breaks(alone, facts, 'alone'))
    for node in nodes:
        found += credential_breaks(node, facts, 'cluster')
    check(not found, '\n'.join(map(str, found)))


@for_each_release(commands_min=5)
def released_data_keeps_requiring_authentication(env: Any, release: str) -> None:
    unpacked(env, release)
    del env.variables['IPAM_AUTH']
    servers = [Alone(env, 'alone'), *cluster_of(env).nodes]
    start_all(servers)
    for server in servers:
        server.client().post('/networks', {'cidr': '10.99.0.0/24'}, expect=401)
