"""A storage service in FastAPI that opens the paths which a token allows."""

from os import environ
from typing import Annotated

import uvicorn
from fastapi import Depends, FastAPI, HTTPException, Request

from woad_verify import RefusedError, Token, Verifier

ADDRESS = "https://storage.example.org"
verifier = Verifier(environ["ISSUER"], ADDRESS, environ["CLIENT_ID"], environ["CLIENT_SECRET"])


def reader(request: Request) -> Token:
    header, path = request.headers.get, request.scope["raw_path"].decode("latin-1")
    try:
        token = verifier.check(
            header("authorization", ""), dpop=header("dpop"), method=request.method, url=ADDRESS + path
        )
    except RefusedError as error:
        raise HTTPException(503 if error.reason == "stale" else 401) from None
    if not token.allows("storage.read", path):
        raise HTTPException(403)
    return token


def read(path: str, token: Annotated[Token, Depends(reader)]) -> str:
    return f"{path} for {token.subject}"


app = FastAPI()
app.get("/{path:path}")(read)
verifier.keep_fresh()
uvicorn.run(app, port=int(environ["PORT"]))
