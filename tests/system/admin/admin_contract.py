"""Checks responses of the admin listener against host/admin/api/openapi.yaml."""

# mypy: disable-error-code="import-not-found,import-untyped"
import json
import re
from typing import Any
from urllib.parse import parse_qsl

import jsonschema
import yaml
from support.host import CHECKOUT

OPENAPI_FILE = CHECKOUT / "host/admin/api/openapi.yaml"
SPEC: dict[str, Any] = yaml.safe_load(OPENAPI_FILE.read_text())

# The (method, path, query parameter) triples that have had a 200. The parameter "" stands for the route.
exercised: set[tuple[str, str, str]] = set()


def resolved(node: Any) -> Any:
    """Returns what a $ref points to, or the node itself."""
    if "$ref" not in node:
        return node
    found = SPEC
    for part in node["$ref"].split("/")[1:]:
        found = found[part]
    return found


def _closed(schema: Any) -> Any:
    """Inlines references and forbids undeclared fields, except in a report, which plugins may extend."""
    if isinstance(schema, list):
        return [_closed(item) for item in schema]
    if not isinstance(schema, dict):
        return schema
    if schema.get("$ref", "").endswith("/Report"):
        return schema
    schema = resolved(schema)
    closed = {name: _closed(value) for name, value in schema.items()}
    if schema.get("type") in ("object", ["object", "null"]):
        closed.setdefault("additionalProperties", False)
    return closed


def _template_of(path: str) -> str | None:
    for template in SPEC["paths"]:
        if re.fullmatch(re.escape(template).replace(r"\{key\}", "[^/]+"), path):
            return str(template)
    return None


def check_response(method: str, target: str, status: int, content_type: str, body: bytes) -> None:
    """Raises AssertionError if the OpenAPI file does not allow the response."""
    path, _, query = target.partition("?")
    template = _template_of(path)
    operation = SPEC["paths"].get(template, {}).get(method.lower())
    where = f"{method} {target}: status {status}"
    if template is None or operation is None:
        is_described = path.startswith("/api/") and method != "HEAD"
        assert status >= 400 or not is_described, f"{where}, but the OpenAPI file lacks the route"
        return
    responses = operation["responses"]
    response = responses.get(str(status), responses.get("default") if status >= 400 else None)
    assert response is not None, f"{where} is not in the OpenAPI file"
    media = resolved(response)["content"].get(content_type.partition(";")[0])
    assert media is not None, f"{where} has the undeclared content type {content_type}"
    text = body.decode()
    if "schema" in media:
        schema = {**_closed(media["schema"]), "components": SPEC["components"]}
        error = jsonschema.exceptions.best_match(jsonschema.Draft202012Validator(schema).iter_errors(json.loads(text)))
        assert error is None, f"{where}, at {error.json_path}: {error.message[:1000]}"
    if status == 200:
        declared = {resolved(parameter)["name"] for parameter in operation.get("parameters", [])}
        used = {name for name, _ in parse_qsl(query, keep_blank_values=True)}
        assert used <= declared, f"{where}, but the OpenAPI file lacks the parameters {used - declared}"
        exercised.update((method.lower(), template, name) for name in ["", *used])
