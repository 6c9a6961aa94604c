"""Validates a value against a schema in openapi.json, using the subset of JSON Schema that the
document needs. A field that the schema does not name is an error, because it is undocumented."""
import re

TYPES = {'object': dict, 'array': list, 'string': str, 'boolean': bool, 'null': type(None)}


def is_of(kind, value):
    if kind in ('integer', 'number'):
        allowed = (int,) if kind == 'integer' else (int, float)
        return isinstance(value, allowed) and not isinstance(value, bool)
    return isinstance(value, TYPES[kind])


def resolved(document, schema):
    """Returns the schema with $ref resolved and the parts of an allOf merged."""
    while '$ref' in schema:
        schema = document['components']['schemas'][schema['$ref'].split('/')[-1]]
    if 'allOf' not in schema:
        return schema
    parts = [resolved(document, part) for part in schema['allOf']]
    return {'type': 'object', 'required': sum((part.get('required', []) for part in parts), []),
            'properties': {name: shape for part in parts
                           for name, shape in part.get('properties', {}).items()}}


def complaint(document, schema, value, where='the answer'):
    """Returns the first violation, or an empty string."""
    if isinstance(schema, bool):
        return '' if schema else f'{where} is not allowed'
    schema = resolved(document, schema)
    if alternatives := schema.get('oneOf') or schema.get('anyOf'):
        complaints = [complaint(document, one, value, where) for one in alternatives]
        return '' if '' in complaints else '; '.join(complaints)
    kinds = schema.get('type', [])
    kinds = kinds if isinstance(kinds, list) else [kinds]
    if kinds and not any(is_of(kind, value) for kind in kinds):
        return f'{where} is {value!r}, not {" or ".join(kinds)}'
    if value != schema.get('const', value) or value not in schema.get('enum', [value]):
        return f'{where} is {value!r}'
    if isinstance(value, str) and not re.search(schema.get('pattern', ''), value):
        return f'{where} is {value!r}, not like {schema["pattern"]}'
    if isinstance(value, list):
        members = [(f'{where}[{at}]', schema.get('items', {}), one) for at, one in enumerate(value)]
    elif isinstance(value, dict) and ('properties' in schema or 'additionalProperties' in schema):
        missing = set(schema.get('required', ())) - set(value)
        if missing:
            return f'{where} has no {min(missing)}'
        shapes, other = schema.get('properties', {}), schema.get('additionalProperties')
        unnamed = [name for name in value if name not in shapes and other is None]
        if unnamed:
            return f'{where} has {unnamed[0]}, which the document does not name'
        members = [(f'{where}.{name}', shapes.get(name, other), one)
                   for name, one in value.items()]
    else:
        members = []
    found = (complaint(document, shape, one, place) for place, shape, one in members)
    return next(filter(None, found), '')
