"""Tests the comparison rules. Each must detect an incompatible change and accept an addition."""
from typing import Any, Dict, List, Tuple

from harness import check_equal, test

from compat.api_document import document_breaks
from compat.differences import differences, judge, text_differences

# Each case has the release's value, the current value, and the locations of the expected
# differences.
VALUES: List[Tuple[Any, Any, List[str]]] = [
    ({'a': 1}, {'a': 1, 'b': 2}, []),
    ({'a': 1, 'b': None}, {'a': 1}, ['.b']),
    ({'a': 1}, {'a': '1'}, ['.a']),
    ({'a': 1}, {'a': True}, ['.a']),
    ([{'a': 1}], [{'a': 2}], ['[0].a']),
    ([1], [1, 2], ['']),
    ([1, 2], [2, 1], ['[0]', '[1]']),
]
TEXTS: List[Tuple[str, str, int]] = [
    ('ID  IP\n1   10.0.0.1\n', 'ID  VRF  IP\n1   red  10.0.0.1\n\nnews\n', 0),
    ('ID  IP\n', 'IP  ID\n', 1),
    ('one\ntwo\n', 'two\none\n', 1),
    ('one\n', '', 1),
]


def document(body: Dict[str, Any], answer: Dict[str, Any], **parameters: bool) -> Dict[str, Any]:
    return {'paths': {'/things': {'post': {
        'parameters': [{'name': name, 'required': required, 'schema': {'type': 'string'}}
                       for name, required in parameters.items()],
        'requestBody': {'content': {'application/json': {'schema': body}}},
        'responses': {'200': {'description': 'All (WELL)', 'content': {
            'application/json': {'schema': answer}}}}}}}}


def thing(required: Tuple[str, ...] = (), **properties: Any) -> Dict[str, Any]:
    return {'type': 'object', 'additionalProperties': False, 'required': list(required),
            'properties': properties}


TEXT, WORD = {'type': 'string'}, {'type': 'string', 'maxLength': 9}
TEXT_OR_NULL = {'type': ['string', 'null']}
OLD = document(thing(a=TEXT, b=WORD), thing(('a',), a=TEXT, b=TEXT), q=False)
DOCUMENTS: List[Tuple[Dict[str, Any], List[str]]] = [
    (document(thing(a=TEXT_OR_NULL, b=TEXT, c=TEXT), thing(('a', 'c'), a=WORD, b=TEXT, c=TEXT),
              q=False, r=False), []),
    (document(thing(a=TEXT), thing(('a',), a=TEXT, b=TEXT), q=False), ['POST /things body.b']),
    (document(thing(('a',), a=TEXT, b=WORD), thing(('a',), a=TEXT, b=TEXT), q=False),
     ['POST /things body.a']),
    (document(thing(a=WORD, b=WORD), thing(('a',), a=TEXT, b=TEXT), q=False),
     ['POST /things body.a']),
    (document(thing(a=TEXT, b=WORD), thing(('a',), a=TEXT_OR_NULL), q=False),
     ['POST /things 200.a', 'POST /things 200.b']),
    (document(thing(a=TEXT, b=WORD), thing(a=TEXT, b=TEXT), r=True),
     ['POST /things q', 'POST /things r', 'POST /things 200.a']),
    ({'paths': {}}, ['POST /things']),
]


@test()
def rules_of_promises_find_each_break(_: Any) -> None:
    for old, new, places in VALUES:
        check_equal([found.place for found in differences(old, new)], places, f'{old} and {new}')
    for before, now, count in TEXTS:
        check_equal(len(list(text_differences(before, now, ''))), count, f'{before!r} and {now!r}')
    for new, places in DOCUMENTS:
        check_equal([found.place for found in document_breaks(OLD, new)], places, str(new))


@test()
def correction_that_corrects_nothing_is_reported(_: Any) -> None:
    found = list(differences({'a': 1, 'b': 2}, {'a': 2, 'b': 2}, 'GET /things'))
    check_equal(judge(found, {'GET /things.a': 'was rounded'}), [], 'a correction that is needed')
    check_equal(len(judge(found, {})), 1, 'a break that nobody meant')
    check_equal(len(judge(found, {'GET /things.a': 'was rounded', 'GET /things.b': 'old'})), 1,
                'a correction of what is as it was')
