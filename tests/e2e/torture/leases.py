"""Derives from a history when each lease may expire, and checks the fencing tokens.

No client causes an expiry, so the model treats it as a write with an unknown outcome. That write
begins one TTL after the last acknowledged request for the lease was sent. No order of the
operations can then explain a response that shows the lease as ended, or its address as free, before
that time. A lease may end later, for example because of the grace period after an outage.
"""
import collections
import ipaddress
import itertools

from torture.history import Allocation

# The cluster's time can run 500 parts per million fast (ReplicatedClock::slew_parts_per_million).
NANOSECONDS_PER_TTL_SECOND = 999_500_000

# `revision` is that of the expiry, or None if no response has shown how the lease ended.
Expiry = collections.namedtuple('Expiry', 'hostname earliest revision')


def ended_allocations(operations):
    """Returns the allocations that a response has shown as ended, by hostname."""
    return {entry.hostname: entry for operation in operations for entry in operation.entries()
            if isinstance(entry, Allocation) and entry.status != 'allocated'}


def possible_expiries(operations, names):
    """Returns them in the order of their revisions. All requests for a lease have the same TTL, so
    a renewal with an unknown outcome cannot shorten it."""
    earliest = collections.defaultdict(int)
    for operation in operations:
        if operation.kind == 'renew' and operation.status == 200:
            hostname = names.allocation_of[operation.arguments['allocation_id']].hostname
        elif operation.kind == 'allocate' and 'ttl' in operation.arguments:
            hostname = operation.arguments['hostname']
        else:
            continue
        end = operation.begin + operation.arguments['ttl'] * NANOSECONDS_PER_TTL_SECOND
        earliest[hostname] = max(earliest[hostname], end)
    ended = ended_allocations(operations)
    expiries = []
    for hostname, end in earliest.items():
        if hostname in ended and ended[hostname].status == 'expired':
            expiries.append(Expiry(hostname, end, ended[hostname].revision))
        elif hostname not in ended and names.allocation_named(hostname):
            expiries.append(Expiry(hostname, end, None))
    return sorted(expiries, key=lambda expiry: expiry.revision or 0)


def violations(operations):
    """Yields the expiries of allocations without a TTL, and the fencing tokens that do not rise."""
    ended = ended_allocations(operations)
    holders = collections.defaultdict(list)
    for operation in operations:
        if operation.kind != 'allocate':
            continue
        end = ended.get(operation.arguments['hostname'])
        if end and end.status == 'expired' and 'ttl' not in operation.arguments:
            yield f'an allocation without a TTL has expired:\n  {operation.describe()}'
        made = operation.answer
        if made and made.fence is not None:
            first, last = (int(ipaddress.ip_address(ip or made.ip))
                           for ip in (made.ip, made.end_ip))
            for address in range(first, last + 1):
                holders[address].append(operation)
    for of_address in holders.values():
        of_address.sort(key=lambda operation: operation.revision)
        for earlier, later in itertools.pairwise(of_address):
            if later.answer.fence <= earlier.answer.fence:
                yield (f'the fencing token does not rise:\n  {earlier.describe()}\n'
                       f'  {later.describe()}')
