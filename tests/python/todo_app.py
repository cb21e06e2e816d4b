"""A to-do list that asks Woad who may do what. Its policies are in tests/todo.

Variables: WOAD (a node's address), WOAD_AUTHORITY (a PEM file), CLIENT_ID, CLIENT_SECRET, PORT.
"""

import os
from typing import Any

import requests
from flask import Flask, abort, request

TODOS = {"1": {"ownerID": "mira@example.org"}}


def woad(path: str, **arguments: Any) -> Any:  # noqa: ANN401
    """The JSON of a whole answer with status 200, or else an empty object."""
    try:
        authority = os.environ.get("WOAD_AUTHORITY", True)
        answer = requests.post(os.environ["WOAD"] + path, verify=authority, timeout=10, **arguments)
        return answer.json() if answer.status_code == requests.codes.ok else {}
    except requests.RequestException:
        return {}


def is_permitted(token: str, user_id: str, action: str, todo: str) -> bool:
    """Only status 200 with the boolean true grants access."""
    question = {
        "subject": {"type": "user", "id": user_id},
        "action": {"name": action},
        "resource": {"type": "todo", "id": todo, "properties": TODOS.get(todo, {})},
    }
    answer = woad("/access/v1/evaluation", json=question, headers={"authorization": f"Bearer {token}"})
    return isinstance(answer, dict) and answer.get("decision") is True


def require(action: str, todo: str = "all") -> None:
    """Ends the request unless the token's user may perform this action."""
    client = (os.environ["CLIENT_ID"], os.environ["CLIENT_SECRET"])
    presented = request.headers.get("authorization", "").removeprefix("Bearer ")
    claims = woad("/introspect", auth=client, data={"token": presented})
    if claims.get("active") is not True:
        abort(401)
    # A real application keeps its token until it expires.
    own = woad("/token", auth=client, data={"grant_type": "client_credentials"}).get("access_token", "")
    if not is_permitted(own, claims["sub"], action, todo):
        abort(403)


def read() -> dict[str, dict[str, str]]:
    require("can_read_todos")
    return TODOS


def create() -> str:
    require("can_create_todo")
    return "created"


def delete(todo: str) -> str:
    require("can_delete_todo", todo)
    return "deleted"


if __name__ == "__main__":
    app = Flask("todo")
    app.get("/todos")(read)
    app.post("/todos")(create)
    app.delete("/todos/<todo>")(delete)
    app.run("127.0.0.1", int(os.environ["PORT"]))
