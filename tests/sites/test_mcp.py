"""The guide's MCP server, called by the client of the same SDK."""

import asyncio
import os
import runpy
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


@pytest.fixture(scope="module", autouse=True)
def guide(woad: Deployment) -> Guide:
    guide = woad.read_guide(
        "mcp", {"mcp.example.org": ADDRESS, "max_list_age=120": f"max_list_age={2 * SCALED_MINUTE}"}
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
    return guide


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


@pytest.fixture(params=["pre_registered", "open_registration"])
def assistant(woad: Deployment, guide: Guide, request: pytest.FixtureRequest) -> Assistant:
    if request.param == "open_registration":
        woad.shell.run(guide.block("--client-registration"))
        return Assistant(woad, BrowserAuth("Assistant"))
    woad.shell.run("woadctl realm update vo --client-registration users")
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
