"""Checks that a later OpenAPI document is compatible with an earlier one.

The later document may accept more in requests and guarantee more in responses, but never less. The
comparison covers only the schema features that our document uses.
"""
import re
from typing import Any, Dict, Iterator, Set

from compat.differences import Difference, short

Schema = Dict[str, Any]
METHODS = ('get', 'put', 'post', 'patch', 'delete')
LEAST = ('minimum', 'minLength', 'minItems')
MOST = ('maximum', 'maxLength', 'maxItems', 'maxProperties')
REASON = re.compile(r'\(([A-Z][A-Z_]+)\)')


class Documents:
    def __init__(self, old: Schema, new: Schema) -> None:
        self.old, self.new = old, new

    def breaks(self) -> Iterator[Difference]:
        for path, methods in self.old['paths'].items():
            for method in METHODS:
                if method not in methods:
                    continue
                place = f'{method.upper()} {path}'
                now = self.new['paths'].get(path, {}).get(method)
                if now is None:
                    yield Difference(place, 'is gone')
                    continue
                yield from self.parameters(methods[method], now, place)
                yield from self.bodies(methods[method], now, place)
                yield from self.answers(methods[method], now, place)

    def parameters(self, old: Schema, new: Schema, place: str) -> Iterator[Difference]:
        def by_name(operation: Schema) -> Dict[str, Schema]:
            return {parameter['name']: parameter for parameter in operation.get('parameters', [])}
        now, before = by_name(new), by_name(old)
        for name, parameter in before.items():
            if name not in now:
                yield Difference(f'{place} {name}', 'is gone')
                continue
            yield from self.narrowed(parameter['schema'], now[name]['schema'], f'{place} {name}')
        for name, parameter in now.items():
            if parameter.get('required') and not before.get(name, {}).get('required'):
                yield Difference(f'{place} {name}', 'is required now')

    def bodies(self, old: Schema, new: Schema, place: str) -> Iterator[Difference]:
        now = new.get('requestBody', {}).get('content', {})
        for kind, media in old.get('requestBody', {}).get('content', {}).items():
            if kind not in now:
                yield Difference(f'{place} {kind}', 'is not taken any more')
                continue
            # A binary file has no schema.
            yield from self.narrowed(media.get('schema', {}), now[kind].get('schema', {}),
                                     f'{place} body')

    def answers(self, old: Schema, new: Schema, place: str) -> Iterator[Difference]:
        now = new['responses']
        for status, response in old['responses'].items():
            if status not in now:
                yield Difference(f'{place} {status}', 'is not answered any more')
                continue
            reasons: Set[str] = set(REASON.findall(response['description']))
            for reason in sorted(reasons - set(REASON.findall(now[status]['description']))):
                yield Difference(f'{place} {status} {reason}', 'is gone')
            for kind, media in response.get('content', {}).items():
                if kind not in now[status].get('content', {}):
                    yield Difference(f'{place} {status} {kind}', 'is gone')
                elif 'schema' in media:
                    yield from self.lessened(
                        media['schema'], now[status]['content'][kind]['schema'],
                        f'{place} {status}')

    # ---- schemas ----
    @staticmethod
    def resolved(document: Schema, schema: Schema) -> Schema:
        while '$ref' in schema:
            schema = document['components']['schemas'][schema['$ref'].split('/')[-1]]
        return schema

    @staticmethod
    def types(schema: Schema) -> Set[str]:
        """Returns the allowed types. The set is empty if any type is allowed, or if the
        alternatives define the types."""
        found = schema.get('type', [])
        return set(found if isinstance(found, list) else [found])

    def narrowed(self, old: Schema, new: Schema, place: str) -> Iterator[Difference]:
        """Yields a Difference for each request that the old schema accepts and the new one
        rejects."""
        old, new = self.resolved(self.old, old), self.resolved(self.new, new)
        # If the schema has become a oneOf, compare the old schema with its first alternative.
        if 'oneOf' in new and 'oneOf' not in old:
            new = self.resolved(self.new, new['oneOf'][0])
        if self.types(new) and not self.types(old) <= self.types(new):
            yield Difference(place, f'takes only {sorted(self.types(new))}')
        if 'enum' in new:
            for value in old.get('enum', ['anything']):
                if value not in new['enum']:
                    yield Difference(place, f'does not take {short(value)} any more')
        for word in LEAST + MOST:
            if word not in new:
                continue
            sign = 1 if word in LEAST else -1
            if word not in old or sign * new[word] > sign * old[word]:
                yield Difference(place, f'has a {word} of {new[word]}, not {old.get(word)}')
        for name, field in old.get('properties', {}).items():
            if name in new.get('properties', {}):
                yield from self.narrowed(field, new['properties'][name], f'{place}.{name}')
            elif new.get('additionalProperties', True) is False:
                yield Difference(f'{place}.{name}', 'is not taken any more')
        for name in sorted(set(new.get('required', [])) - set(old.get('required', []))):
            yield Difference(f'{place}.{name}', 'is required now')
        if 'items' in old and 'items' in new:
            yield from self.narrowed(old['items'], new['items'], f'{place}[]')

    def lessened(self, old: Schema, new: Schema, place: str,
                 outer: tuple[tuple[int, int], ...] = ()) -> Iterator[Difference]:
        """Yields a Difference for each guarantee of the old response schema that the new one
        lacks. `outer` has the enclosing pairs of schemas, because a schema may contain itself."""
        old, new = self.resolved(self.old, old), self.resolved(self.new, new)
        if (id(old), id(new)) in outer:
            return
        outer += ((id(old), id(new)),)
        if self.types(old) and not self.types(new) <= self.types(old):
            yield Difference(place, f'may be {sorted(self.types(new) - self.types(old))} now')
        for name, field in old.get('properties', {}).items():
            if name in new.get('properties', {}):
                yield from self.lessened(field, new['properties'][name], f'{place}.{name}', outer)
            else:
                yield Difference(f'{place}.{name}', 'is gone')
        for name in sorted(set(old.get('required', [])) - set(new.get('required', []))):
            if name in new.get('properties', {}):
                yield Difference(f'{place}.{name}', 'may be missing now')
        for word in ('anyOf', 'oneOf', 'allOf'):
            for number, (one, other) in enumerate(zip(old.get(word, []), new.get(word, []))):
                yield from self.lessened(one, other, f'{place} ({number})', outer)
        if 'items' in old and 'items' in new:
            yield from self.lessened(old['items'], new['items'], f'{place}[]', outer)


def document_breaks(old: Schema, new: Schema) -> Iterator[Difference]:
    return Documents(old, new).breaks()
