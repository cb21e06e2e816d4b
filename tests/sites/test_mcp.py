"""The guide's MCP server, called by the client of the same SDK."""

import asyncio
import os
import runpy
import socket
import sys
from unittest.mock import patch

import httpx2
import pytest
from mcp import Client
from mcp.client.oauth import BrowserAuth, OAuthError
from mcp.client.streamable_http import streamable_http_client

from .deployment import PASSWORD, Deployment
from .guide import REPOSITORY, SCALED_MINUTE, Guide
from .shell import free_address

ADDRESS = free_address()
URL = f"https://{ADDRESS}/mcp"
DOCUMENT_ADDRESS = free_address()


@pytest.fixture(scope="module", autouse=True)
def guide(woad: Deployment) -> Guide:
    guide = woad.read_guide(
        "mcp",
        {
            "mcp.example.org": ADDRESS,
            "assistant.example.org": DOCUMENT_ADDRESS,
            "max_list_age=120": f"max_list_age={2 * SCALED_MINUTE}",
        },
    )
    woad.create_client(guide.block("--id mcp-server"))
    woad.shell.run(guide.block("--id assistant"))
    woad.shell.write("server.py", guide.block("MCPServer"))
    woad.shell.write("client.py", guide.block("RegisteredClient"))
    woad.shell.environment["PYTHONPATH"] = str(REPOSITORY / "python")
    host, port = ADDRESS.split(":")
    woad.shell.start(
        "mcp",
        f"'{sys.executable}' -B -m uvicorn server:app --host {host} --port {port}"
        " --ssl-certfile tls.pem --ssl-keyfile tls.key",
        lambda: woad.request("POST", URL).status_code == 401,
    )
    woad.shell.write("document_client.py", guide.block("client_metadata_url"))
    woad.shell.run("mkdir documents")
    woad.shell.write("documents/client.json", guide.block('"redirect_uris"'))
    woad.shell.write(
        "document_server.py", 'from starlette.staticfiles import StaticFiles\napp = StaticFiles(directory="documents")'
    )
    host, port = DOCUMENT_ADDRESS.split(":")
    woad.shell.start(
        "documents",
        f"'{sys.executable}' -B -m uvicorn document_server:app --host {host} --port {port}"
        " --ssl-certfile outgoing.pem --ssl-keyfile outgoing.key",
        lambda: is_listening(host, int(port)),
    )
    return guide


def is_listening(host: str, port: int) -> bool:
    with socket.create_connection((host, port), timeout=5):
        return True


class Assistant:
    """An MCP client that records the server's responses."""

    def __init__(self, woad: Deployment, auth: BrowserAuth) -> None:
        self.woad, self.auth = woad, auth
        self.responses: list[httpx2.Response] = []

    def call_tool(self, user: str) -> str:
        with (
            patch.dict(os.environ, SSL_CERT_FILE=self.woad.certificate, no_proxy="*"),
            patch("webbrowser.open", lambda url: self.woad.new_browser().go(url, None, user, PASSWORD)),
        ):
            return asyncio.run(asyncio.wait_for(self._call_tool(), 60))

    async def _call_tool(self) -> str:
        async with (
            httpx2.AsyncClient(auth=self.auth, event_hooks={"response": [self._record]}, timeout=30) as http,
            Client(streamable_http_client(URL, http_client=http)) as client,
        ):
            return str((await client.call_tool("latest_dataset")).content[0].text)

    async def _record(self, response: httpx2.Response) -> None:
        self.responses.append(response)


@pytest.fixture(params=["pre_registered", "open_registration", "metadata_document"])
def assistant(woad: Deployment, guide: Guide, request: pytest.FixtureRequest) -> Assistant:
    if request.param == "open_registration":
        woad.shell.run(guide.block("--client-registration"))
        return Assistant(woad, BrowserAuth("Assistant"))
    woad.shell.run("woadctl realm update vo --client-registration users")
    if request.param == "metadata_document":
        woad.shell.run(guide.block("--client-document-sources"))
        return Assistant(woad, runpy.run_path(str(woad.shell.directory / "document_client.py"))["auth"])
    return Assistant(woad, runpy.run_path(str(woad.shell.directory / "client.py"))["auth"])


def test_member_gets_in(assistant: Assistant, member: str) -> None:
    assert assistant.call_tool(member) == "run3"


def test_outsider_is_denied(assistant: Assistant, outsider: str) -> None:
    with pytest.raises(OAuthError):
        assistant.call_tool(outsider)
    assert "insufficient_scope" in assistant.responses[-1].headers["WWW-Authenticate"]


def test_only_suspended_user_loses_access(woad: Deployment, guide: Guide, assistant: Assistant, member: str) -> None:
    assistant.call_tool(member)
    # Repeat the tool call without the SDK, which would wait for a new sign-in after a rejection.
    call = next(response.request for response in assistant.responses if b"tools/call" in response.request.content)
    session = woad.new_browser().session
    woad.assert_suspension_works(
        guide, member, lambda: session.post(URL, call.content, headers=dict(call.headers), timeout=30).ok
    )
    colleague = Assistant(woad, runpy.run_path(str(woad.shell.directory / "client.py"))["auth"])
    assert colleague.call_tool(woad.create_user("cms")) == "run3"


def test_document_stored_by_hand_is_not_fetched(woad: Deployment, guide: Guide, member: str) -> None:
    url = f"https://{DOCUMENT_ADDRESS}/unpublished.json"
    woad.shell.write("saved.json", guide.block('"redirect_uris"').replace("client.json", "unpublished.json"))
    woad.shell.run(guide.block("--client-document-sources"))
    woad.shell.run('woadctl client create vo --metadata-document saved.json --scope "mcp:tools offline_access"')
    assert Assistant(woad, BrowserAuth("Assistant", client_metadata_url=url)).call_tool(member) == "run3"
