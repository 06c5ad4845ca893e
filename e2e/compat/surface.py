"""Everything that users hold on to by name, as a list of lines: routes, fields, messages, commands, options, classes,
custom resources, chart values, metrics."""

from __future__ import annotations

import importlib
import inspect
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import urllib.request
from collections.abc import Iterator
from typing import Any

import yaml
from google.protobuf import descriptor_pb2, struct_pb2

import java_client

# Begins a line for what a caller has to give: it may go, but must not come to something that is on the list already.
REQUIRED = "required: "
# These signatures are inherited from Python's own classes, and each version of Python describes them differently.
INHERITED = re.compile(r"python \S*(ConsistencyLevel(\(|\.format(_map)? needs)|\.(add_note|with_traceback) needs)")


def rest(document: dict[str, Any]) -> Iterator[str]:
    """Parameters and fields of every route."""

    def resolved(schema: Any) -> Any:
        while isinstance(schema, dict) and "$ref" in schema:
            target: Any = document
            for part in schema["$ref"].removeprefix("#/").split("/"):
                target = target[part]
            schema = {**target, **{k: v for k, v in schema.items() if k != "$ref"}}
        return schema

    def fields(schema: Any, path: str, answer: bool, outer: tuple[Any, ...] = ()) -> Iterator[str]:
        schema = resolved(schema)
        if not isinstance(schema, dict):
            return
        if "properties" in schema:
            # The nodes of a query contain nodes.
            if any(schema["properties"] is seen for seen in outer):
                return
            outer = (*outer, schema["properties"])
        yield path
        for value in schema.get("enum", []):
            yield f"{path} = {value}"
        for variant in ("oneOf", "anyOf", "allOf"):
            for part in schema.get(variant, []):
                if "required" not in part:
                    yield from fields(part, path, answer, outer)
        if "items" in schema:
            yield from fields(schema["items"], path + "[]", answer, outer)
        required = schema.get("required", [])
        for name, value in schema.get("properties", {}).items():
            if value is False:  # It is refused by name.
                continue
            at = f"{path}.{name}"
            if name in required:
                # An answer's field that is always there must stay so; a request's must not become so.
                yield f"{at} always" if answer else f"{REQUIRED}{path} needs {name}"
            yield from fields(value, at, answer, outer)

    for path, methods in document["paths"].items():
        for method, operation in methods.items():
            if method == "parameters":
                continue
            route = f"{method.upper()} {path}"
            yield route
            for parameter in map(resolved, operation.get("parameters", [])):
                yield f"{route} {parameter['in']} {parameter['name']}"
                if parameter.get("required"):
                    yield f"{REQUIRED}{route} needs {parameter['name']}"
            for content in resolved(operation.get("requestBody", {})).get("content", {}).values():
                yield from fields(content["schema"], f"{route} request", False)
            for status, response in operation["responses"].items():
                if status < "300":
                    yield f"{route} {status}"
                    for content in resolved(response).get("content", {}).values():
                        yield from fields(content.get("schema", {}), f"{route} response", True)


def grpc(checkout: pathlib.Path) -> Iterator[str]:
    """Methods of services, numbers and types of fields."""
    # Those between the processes of a cluster, too: while it is upgraded, both versions run.
    roots = sorted(checkout.glob("*/*/src/main/protobuf"))
    files = [str(file) for root in roots for file in root.rglob("*.proto")]
    # The build has downloaded this compiler, which comes without the well-known types.
    tools = checkout.glob("gateway/edge/target/protobuf-maven-plugin/**/protoc-*.exe")
    protoc = next((tool for tool in tools if not tool.name.startswith("protoc-gen-")), None)
    if protoc is None:
        raise SystemExit(f"{checkout}/gateway/edge/target has no protoc: build that checkout first")
    struct = descriptor_pb2.FileDescriptorProto.FromString(struct_pb2.DESCRIPTOR.serialized_pb)
    with tempfile.TemporaryDirectory() as directory:
        well_known, output = pathlib.Path(directory, "in"), pathlib.Path(directory, "out")
        well_known.write_bytes(descriptor_pb2.FileDescriptorSet(file=[struct]).SerializeToString())
        options = [f"--descriptor_set_in={well_known}", f"--descriptor_set_out={output}"]
        subprocess.run([protoc, *(f"-I{root}" for root in roots), *options, *files], check=True)
        described = descriptor_pb2.FileDescriptorSet.FromString(output.read_bytes())

    def message(made: Any, path: str) -> Iterator[str]:
        yield path
        for field in made.field:
            kind = field.type_name or descriptor_pb2.FieldDescriptorProto.Type.Name(field.type)
            repeated = " repeated" if field.label == field.LABEL_REPEATED else ""
            yield f"{path}.{field.name} = {field.number} {kind}{repeated}"
        for nested in made.nested_type:
            yield from message(nested, f"{path}.{nested.name}")
        yield from enums(made.enum_type, path)

    def enums(made: Any, path: str) -> Iterator[str]:
        for enum in made:
            for value in enum.value:
                yield f"{path}.{enum.name}.{value.name} = {value.number}"

    for file in described.file:
        for made in file.message_type:
            yield from message(made, f"{file.package}.{made.name}")
        yield from enums(file.enum_type, file.package)
        for service in file.service:
            for method in service.method:
                streams = " stream" * method.client_streaming, " stream" * method.server_streaming
                called = f"{method.input_type}{streams[0]} -> {method.output_type}{streams[1]}"
                yield f"{file.package}.{service.name}/{method.name} {called}"


def commands(program: str) -> Iterator[str]:
    """Commands and their options, out of the script that completes them."""
    script = subprocess.run([program, "completion"], check=True, capture_output=True, text=True).stdout
    for name, body in re.findall(r"^function _picocli_(vecraft\w*)\(\) \{(.*?)^\}", script, re.S | re.M):
        command = name.replace("_", " ")
        yield command
        for options in re.findall(r'^  local (?:flag|arg)_opts="(.*)"', body, re.M):
            yield from (f"{command} {option}" for option in re.findall(r"'(.+?)'", options))


def python(sources: pathlib.Path, package: str, prefix: str) -> Iterator[str]:
    """Names, methods and parameters of a Python package; each line begins with the prefix."""
    sys.path.insert(0, str(sources))
    client = importlib.import_module(package)

    def parameters(called: Any, path: str) -> Iterator[str]:
        try:
            signature = inspect.signature(called)
        except (TypeError, ValueError):
            return
        for place, parameter in enumerate(signature.parameters.values()):
            by_name = parameter.kind is parameter.KEYWORD_ONLY
            yield f"{path}({parameter.name}" + ("=" if by_name else f" {place}") + ")"
            if parameter.default is parameter.empty and parameter.kind < parameter.VAR_POSITIONAL:
                yield f"{REQUIRED}{path} needs {parameter.name}"

    for name in client.__all__:
        item = getattr(client, name)
        yield f"{prefix}{name}"
        if callable(item):
            yield from parameters(item, f"{prefix}{name}")
        if not inspect.isclass(item):
            continue
        members = {*getattr(item, "__dataclass_fields__", ()), *(m for m in dir(item) if not m.startswith("_"))}
        for member in members:
            yield f"{prefix}{name}.{member}"
            if callable(getattr(item, member, None)):
                yield from parameters(getattr(item, member), f"{prefix}{name}.{member}")


def resources(checkout: pathlib.Path) -> Iterator[str]:
    """Fields of the custom resources, and the chart's values."""

    def schema(made: dict[str, Any], path: str) -> Iterator[str]:
        yield path
        yield from (f"{path} = {value}" for value in made.get("enum", []))
        yield from (f"{REQUIRED}{path} needs {name}" for name in made.get("required", []))
        if "items" in made:
            yield from schema(made["items"], path + "[]")
        for name, value in made.get("properties", {}).items():
            yield from schema(value, f"{path}.{name}")

    def values(made: Any, path: str) -> Iterator[str]:
        yield path
        if isinstance(made, dict):
            for name, value in made.items():
                yield from values(value, f"{path}.{name}")

    chart = checkout / "charts/vecraft-operator"
    for file in sorted((chart / "crds").iterdir()):
        definition = yaml.safe_load(file.read_text())["spec"]
        for version in definition["versions"]:
            path = f"{definition['group']}/{version['name']} {definition['names']['kind']}"
            yield from schema(version["schema"]["openAPIV3Schema"], path)
    yield from values(yaml.safe_load((chart / "values.yaml").read_text()), "chart")


def metrics(checkout: pathlib.Path, exposed: str) -> Iterator[str]:
    """Metrics with their labels; of processes that do not run here, the names in the sources."""
    for name, labels in re.findall(r"^(vecraft_\w+)(?:\{(.*)\})? ", exposed, re.M):
        yield " ".join(["metric", name, *re.findall(r'(\w+)="', labels)])
    for file in checkout.glob("*/**/src/main/java/**/*Metrics.java"):
        yield from (f"metric {name}" for name in re.findall(r'"(vecraft_\w+[a-z])"', file.read_text()))


def surface(checkout: pathlib.Path, program: str, endpoint: str) -> list[str]:
    """The lines of a version: of its sources, its launcher and a server of it."""

    def read(path: str) -> str:
        with urllib.request.urlopen(endpoint + path) as response:
            return response.read().decode()

    lines = {
        *rest(json.loads(read("/openapi.json"))),
        *grpc(checkout),
        *commands(program),
        *python(checkout / "gateway/clients/python/src", "vecraft_client", "python "),
        *python(checkout / "gateway/package/python/src", "vecraft", "python vecraft."),
        *java_client.names(checkout),
        *resources(checkout),
        *metrics(checkout, read("/metrics")),
    }
    return sorted(lines)


def broken(before: list[str], now: list[str]) -> list[str]:
    """What a user of the one list would miss in the other."""
    had, has = set(before), set(now)
    missing = [f"missing: {line}" for line in before if line not in has and not line.startswith(REQUIRED)]
    demanded = [
        line
        for line in now
        if line.startswith(REQUIRED)
        and line not in had
        and (place := line.removeprefix(REQUIRED).rsplit(" needs ", 1)[0]) in had
        # What was a list may now be an object too; only that form has the fields.
        and place + "[]" not in had
    ]
    return [line for line in missing + demanded if not INHERITED.search(line)]
