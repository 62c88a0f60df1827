"""Changes an object in one place: with a typical mistake, another value, or a field that it does not have yet."""

import copy
import re
from collections.abc import Iterator
from typing import Any

Json = Any
Place = tuple[str | int, ...]
# The new value of a place. `None` removes it.
Change = tuple[Place, Json]

AMOUNT = re.compile(r"\d+(m|k|[KMG]i?)$")
MAPS = {"labels", "annotations", "matchLabels", "nodeSelector", "data", "stringData", "binaryData", "requests"}
MAPS |= {"limits", "hard", "capacity", "selector", "parameters", "podFixed", "max", "min"}
FIXED: set[Place] = {("apiVersion",), ("kind",), ("metadata", "namespace"), ("status",)}
SAMPLES = {"Quantity": "1Mi", "IntOrString": 1, "Time": "2030-01-01T00:00:00Z", "RawExtension": {"a": 1}}
SAMPLES |= {"MicroTime": "2030-01-01T00:00:00.000000Z", "FieldsV1": {}, "JSON": 1}


def walk(value: Json, place: Place = ()) -> Iterator[tuple[Place, Json]]:
    """Yields the value and everything in it."""
    if place and place not in FIXED:
        yield place, value
    parts = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, part in parts:
        yield from walk(part, (*place, key))


def apply(original: Json, *changes: Change) -> Json:
    changed = copy.deepcopy(original)
    for place, value in changes:
        parent = changed
        for step in place[:-1]:
            parent = parent[step]
        if value is None:
            del parent[place[-1]]
        else:
            parent[place[-1]] = copy.deepcopy(value)
    return changed


def wrong_values(value: Json) -> list[Json]:
    if isinstance(value, bool):
        return [str(value).lower(), not value]
    if isinstance(value, int):
        return [str(value), -1, 0, 70000]
    if isinstance(value, list):
        return [value + value[:1], *value[:1]]
    if not isinstance(value, str):
        return [[value]]
    if AMOUNT.match(value):
        return [5, re.sub(r"\D+$", "GB", value), f"-{value}", f"9999{value}", "0"]
    if value.endswith("%"):
        return [5, "150%", value[:-1]]
    return [5, f"My_{value} x", f"{value}x", "", value.capitalize() if value.islower() else value.lower()]


def mistakes(value: Json, below: Place = ()) -> Iterator[list[Change]]:
    for place, part in walk(value, below):
        yield [(place, None)]
        yield from ([(place, wrong)] for wrong in wrong_values(part))
        key = place[-1]
        if not isinstance(key, str):
            continue
        if len(place) > 1 and place[-2] in MAPS and isinstance(part, str):
            yield [(place, None), ((*place[:-1], f"my {key}"), part)]
        elif key != key.lower():
            yield [(place, None), ((*place[:-1], key.lower()), part)]


def edits(seed: Json) -> Iterator[Change]:
    for place, value in walk(seed):
        if place == ("metadata", "name"):
            continue
        if isinstance(value, int):
            yield place, not value if isinstance(value, bool) else value + 1
        elif isinstance(value, str):
            yield place, f"2{value}" if AMOUNT.match(value) else f"{value}x"
        if isinstance(place[-1], str):
            yield place, None


class Schemas:
    """The types of OpenAPI documents. Each field of each type is added to an object once."""

    def __init__(self) -> None:
        self.types: dict[str, Json] = {}
        self.visited: set[tuple[str, str]] = set()

    def resolve(self, schema: Json) -> tuple[str, Json]:
        name = schema.get("allOf", [schema])[0].get("$ref", "").rsplit("/", 1)[-1]
        return name, self.types.get(name, schema)

    def sample(self, given: Json) -> Json:
        """Returns a value with only the required fields."""
        name, schema = self.resolve(given)
        if (short := name.rsplit(".", 1)[-1]) in SAMPLES:
            return SAMPLES[short]
        match schema.get("type"):
            case "string":
                return "eA==" if schema.get("format") == "byte" else schema.get("enum", ["x"])[-1]
            case "array":
                return [self.sample(schema["items"])]
            case "object" if isinstance(schema.get("additionalProperties"), dict):
                return {"memory": self.sample(schema["additionalProperties"])}
            case "object":
                return {field: self.sample(schema["properties"][field]) for field in schema.get("required", [])}
            case "boolean":
                return True
        return 1

    def additions(self, value: Json, given: Json, place: Place = (), *before: Change) -> Iterator[list[Change]]:
        """Adds each missing field: as it is, with each mistake, and with each of its own fields."""
        name, schema = self.resolve(given)
        if isinstance(value, list) and "items" in schema:
            for index, item in enumerate(value):
                yield from self.additions(item, schema["items"], (*place, index), *before)
        for field, part in schema.get("properties", {}).items() if isinstance(value, dict) else ():
            inner = (*place, field)
            if field in value:
                yield from self.additions(value[field], part, inner, *before)
            elif inner not in FIXED and field != "managedFields" and (name, field) not in self.visited:
                self.visited.add((name, field))
                sample = self.sample(part)
                added = [*before, (inner, sample)]
                yield added
                yield from (added + mistake for mistake in list(mistakes(sample, inner))[1:])
                yield from self.additions(sample, part, inner, *added)
