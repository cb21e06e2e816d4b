"""A storage service in FastAPI that opens the paths which a token allows."""

from os import environ
from typing import Annotated

import uvicorn
from fastapi import Depends, FastAPI, HTTPException, Request

from woad_verify import WLCG_ANY_AUDIENCE, RefusedError, Token, Verifier

ADDRESS = "https://storage.example.org"
# Omit WLCG_ANY_AUDIENCE to accept only tokens that were requested for this service.
verifier = Verifier(environ["ISSUER"], [ADDRESS, WLCG_ANY_AUDIENCE], environ["CLIENT_ID"], environ["CLIENT_SECRET"])


def reader(request: Request) -> Token:
    header, path = request.headers.get, request.scope["raw_path"].decode("latin-1")
    try:
        token = verifier.check(
            header("authorization", ""), dpop=header("dpop"), method=request.method, url=ADDRESS + path
        )
    except RefusedError as error:
        if error.reason == "stale":
            raise HTTPException(503) from None
        raise HTTPException(401, headers={"WWW-Authenticate": error.challenge(header("authorization", ""))}) from None
    if not token.allows("storage.read", path):
        raise HTTPException(403)
    return token


def read(path: str, token: Annotated[Token, Depends(reader)]) -> str:
    return f"{path} for {token.subject}"


app = FastAPI()
app.get("/{path:path}")(read)
verifier.keep_fresh()
uvicorn.run(app, port=int(environ["PORT"]))
