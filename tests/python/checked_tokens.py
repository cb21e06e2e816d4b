"""An API that checks tokens by the function `check` of docs/integrate/token-validation.md.

The function is in the file `api.py`.
Reads one line of JSON from standard input; prints "done" and the subject of each token, or null if it is rejected.
"""

import importlib
import json
import sys

import jwt

asked = json.loads(sys.stdin.readline())
sys.path.insert(0, asked["folder"])
api = importlib.import_module("api")


def whose(token: str) -> str | None:
    try:
        return str(api.check(f"Bearer {token}", asked["scope"])["sub"])
    except jwt.PyJWTError as error:
        print(error)
        return None


found = [whose(token) for token in asked["tokens"]]
print("done")
print(json.dumps(found))
