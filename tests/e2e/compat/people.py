"""Records and checks the stored data that requests alone cannot create: the session and the
personal token of a person, and a cut of the audit log."""
import datetime
import json
import re
from typing import Any, Dict, Iterator, List

from api.browsers import Site, personal_token
from api.grants import Caller
from harness import check, wait_until

from compat import stored
from compat.differences import Difference
from compat.promises import for_each_release, unpacked

PATHS = ['/whoami', '/tokens', '/audit?action=audit_cut', '/audit?action=signed_in']
CUT_SECONDS_MAX = 90


def start_all(servers: List[Any]) -> None:
    for server in servers:
        server.start()
    for server in servers:
        server.wait_healthy()


def record(env: Any, site: Any, servers: List[Any]) -> List[Dict[str, Any]]:
    """Adds a grant three days ago. Today, it signs a person in and waits until the audit entry of
    the grant is cut. Returns each credential with its responses, and leaves the servers stopped."""
    variables = dict(env.variables)

    def end_day() -> None:
        for server in servers:
            server.process.kill()
        env.variables.clear()
        env.variables.update(variables)

    stored.belong_to_the_day(env, stored.time_before(datetime.timedelta(days=3)))
    start_all(servers)
    servers[0].client().post('/grants', {'group': 'netops', 'role': 'editor'})
    end_day()

    env.variables.update(site.settings, IPAM_AUDIT_RETENTION='1')
    start_all(servers)
    site.port = servers[0].http_port
    # A cluster corrects its time after the start, and the cut may include an early sign-in.
    early = site.sign_in()
    wait_until('the audit log is cut', lambda: early.get('/audit?action=audit_cut').json(),
               CUT_SECONDS_MAX)
    early.post('/sign-out', None, 204)
    session = site.sign_in()
    callers = [early, session, personal_token(session, read_only=True)]
    facts = [{'credentials': caller.credentials, 'answers': stored.answers_to(caller, PATHS)}
             for caller in callers]
    end_day()
    return facts


def credential_breaks(server: Any, facts: Any, kind: str) -> Iterator[Difference]:
    # The requests ran after the sign-in, and their grants for everybody also apply to the person.
    later = [grant for grant in json.loads(facts[kind]['/grants'][1]) if grant['group'] == '*']
    for number, fact in enumerate(facts['people'][kind], 1):
        status, text = fact['answers']['/whoami']
        identity = json.loads(text)
        identity.get('grants', []).extend(later)
        expected = {**fact['answers'], '/whoami': [status, json.dumps(identity)]}
        caller = Caller(server.http_port, fact['credentials'])
        answers = stored.answers_to(caller, list(expected))
        yield from stored.answer_breaks(expected, answers, f'{kind}, credential {number}')


@for_each_release(commands_min=4)
def released_sessions_and_personal_tokens_stay_valid(env: Any, release: str) -> None:
    facts = unpacked(env, release)
    stored.continue_after_the_recording(env, facts['time'])
    # Credentials are valid only with the recorded issuer. Nobody signs in, so it gets no request.
    [issuer] = set(re.findall(r'as the subject \S+ of (https://[\d.:]+)', json.dumps(facts)))
    env.variables.update(Site(env).settings, IPAM_OIDC_ISSUER=issuer)
    alone, nodes = stored.Alone(env, 'alone'), stored.cluster_of(env).nodes
    start_all([alone, *nodes])
    found = list(credential_breaks(alone, facts, 'alone'))
    for node in nodes:
        found += credential_breaks(node, facts, 'cluster')
    check(not found, '\n'.join(map(str, found)))


@for_each_release(commands_min=5)
def released_data_keeps_requiring_authentication(env: Any, release: str) -> None:
    unpacked(env, release)
    del env.variables['IPAM_AUTH']
    servers = [stored.Alone(env, 'alone'), *stored.cluster_of(env).nodes]
    start_all(servers)
    for server in servers:
        server.client().post('/networks', {'cidr': '10.99.0.0/24'}, expect=401)
