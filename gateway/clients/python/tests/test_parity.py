"""The requests that the client really sends have the fields of the API, and no others.

Every call is made with a sample of every type that its parameters declare. ParityTest does the same
for the other forms of the API; both read the intended differences from one file.
"""

from __future__ import annotations

import contextlib
import dataclasses
import inspect
import json
import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from fnmatch import fnmatchcase
from pathlib import Path
from types import UnionType
from typing import Any, Literal, Union, get_args, get_origin, get_type_hints

from mock_server import Server, failed

from vecraft_client import ConsistencyLevel, InvalidArgumentError, Upsert
from vecraft_client._sync import Operations

GATEWAY = Path(__file__).resolve().parents[3]
API = json.loads((GATEWAY / "edge/src/main/resources/io/vecraft/edge/openapi.json").read_text())
DIFFERENCES = GATEWAY / "api-differences.txt"
#: An id of dots travels in a body, where others are a part of the path.
TEXTS = ["sample", ".."]
SAMPLES: dict[Any, list[Any]] = {
    str: TEXTS,
    int: [7],
    float: [0.5],
    bool: [True],
    ConsistencyLevel: list(ConsistencyLevel),
}
JSON_TYPES = {
    str: "string",
    int: "integer",
    float: "number",
    bool: "boolean",
    list: "array",
    dict: "object",
    type(None): "null",
}


def samples(kind: Any) -> list[Any]:
    if get_origin(kind) in (Union, UnionType):
        return [sample for part in get_args(kind) for sample in samples(part)]
    if get_origin(kind) is Literal:
        return list(get_args(kind))
    if get_origin(kind) is Mapping:
        return [{"sample": [*samples(get_args(kind)[1]), "sample"][0]}]
    if get_args(kind):
        return [[sample] for sample in samples(get_args(kind)[0])]
    if dataclasses.is_dataclass(kind):
        # A record needs a vector or a text.
        extras = [{"vector": [0.5]}, {"text": "sample"}] if kind is Upsert else [{}]
        return [kind(**extra | given) for extra in extras for given in arguments(kind)]
    return SAMPLES.get(kind, [])


def arguments(function: Callable[..., Any]) -> Iterator[dict[str, Any]]:
    """Each sample of each parameter, together with those that are required."""
    hints = get_type_hints(function)
    parameters = inspect.signature(function).parameters.values()
    required = {p.name: samples(hints[p.name])[0] for p in parameters if p.default is p.empty}
    for base in [required, required | {"id": ".."}] if "id" in required else [required]:
        yield base
        for parameter in parameters:
            yield from (base | {parameter.name: s} for s in samples(hints[parameter.name]))


def resolved(schema: Any) -> Any:
    while "$ref" in schema:
        schema = API["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
    return schema


def types_of(schema: Any) -> set[str]:
    schema = resolved(schema)
    own = {schema["type"]} if "type" in schema else set()
    return own.union(*map(types_of, schema.get("oneOf", schema.get("anyOf", []))))


def fields_of(schema: Any) -> dict[str, Any]:
    """The fields of an object, or of the objects in an array; none if its names are free."""
    schema = resolved(resolved(schema).get("items", schema))
    closed = schema.get("additionalProperties") is False
    return {name: field for name, field in schema["properties"].items() if field} if closed else {}


def compare(schema: Any, values: list[Any], path: str) -> Iterator[str]:
    if not values:
        yield f"lacks {path}"
        return
    allowed = types_of(schema)
    sent = {JSON_TYPES[type(value)] for value in values}
    yield from (f"type {path}={kind}" for kind in sent - allowed)
    objects = [o for value in values for o in (value if isinstance(value, list) else [value])]
    fields = fields_of(schema)
    # An object whose names the caller chooses can have any field.
    if fields and not any("sample" in o for o in objects):
        yield from (f"adds {path}.{name}" for o in objects for name in o if name not in fields)
        for name, field in fields.items():
            yield from compare(field, [o[name] for o in objects if name in o], f"{path}.{name}")


def bodies_sent() -> dict[str, list[Any]]:
    """By the name of their schema; a header counts as the field of its name."""
    server = Server(failed(400, "invalid_argument"))
    client = server.client()
    for name in (name for name in dir(Operations) if not name.startswith("_")):
        for given in arguments(call := getattr(client, name)):
            with contextlib.suppress(InvalidArgumentError):
                list(call(**given))
    bodies = defaultdict(list)
    for route, methods in API["paths"].items():
        pattern = re.sub(r"\{\w+}", "sample", route)
        for method, operation in methods.items():
            if "requestBody" not in operation:
                continue
            schema = operation["requestBody"]["content"]["application/json"]["schema"]
            sent = bodies[schema["$ref"].rpartition("/")[2]]
            for request in server.requests:
                if (request.method.lower(), request.url.path) == (method, pattern):
                    headers = {
                        field: int(value) if value.isdigit() else value
                        for field in ("consistency_level", "max_staleness_ms")
                        if (value := request.headers.get("x-" + field.replace("_", "-")))
                    }
                    sent.append(headers | json.loads(request.content))
    return bodies


def test_the_client_sends_every_field_of_the_api() -> None:
    found = {
        difference
        for name, bodies in bodies_sent().items()
        for difference in compare(API["components"]["schemas"][name], bodies, name)
    }
    intended = re.findall(r"^  python (.*)", DIFFERENCES.read_text(), re.MULTILINE)
    unexplained = [d for d in sorted(found) if not any(fnmatchcase(d, i) for i in intended)]
    assert not unexplained, f"mend the client, or give the reason in {DIFFERENCES}: {unexplained}"
    stale = [i for i in intended if not any(fnmatchcase(d, i) for d in found)]
    assert not stale, f"these entries of {DIFFERENCES} no longer apply: {stale}"
