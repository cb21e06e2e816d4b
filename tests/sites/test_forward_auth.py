"""nginx, Traefik and Caddy in front of an application that echoes each request."""

import json
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

import pytest
from browser import Browser
from requests import Response

from .deployment import APPLICATION_HOST, PASSWORD, Deployment
from .proxies import PROXIES
from .shell import free_address


class EchoHandler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        echo = {name.lower(): ",".join(self.headers.get_all(name, [])) for name in self.headers}
        body = self.rfile.read(int(echo.get("content-length", 0))).decode()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({**echo, "path": self.path, "body": body}).encode())

    def do_POST(self) -> None:
        self.do_GET()


@pytest.fixture(scope="module")
def backend() -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), EchoHandler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture(scope="module", params=list(PROXIES))
def client(request: pytest.FixtureRequest) -> str:
    """The client's ID, which is the name of its proxy."""
    return str(request.param)


@pytest.fixture(scope="module")
def origin(woad: Deployment, backend: str, client: str) -> str:
    """Creates the client and starts its proxy."""
    address = free_address(APPLICATION_HOST)
    failing_node = free_address(APPLICATION_HOST)
    tls = f"ssl_certificate {woad.shell.directory}/tls.pem; ssl_certificate_key {woad.shell.directory}/tls.key;"
    replacements = {
        # nginx gets a second node, which responds like one without a quorum.
        "upstream woad {": f"server {{ listen {failing_node} ssl; {tls} return 503; }}\n"
        f"upstream woad {{ server {failing_node} max_fails=0;",
        f"{woad.address}:443": woad.address,
        "listen 443": f"listen {address}",
        "https://app.example.org": f"https://{address}",
        "app.example.org": APPLICATION_HOST,
        "127.0.0.1:8080": backend,
        "wiki": client,
        "/etc/ssl/app": str(woad.shell.directory),
        "/etc/ssl/certs/ca-certificates.crt": woad.certificate,
    }
    guide = woad.read_guide("forward-auth", replacements)
    assert "A suspended user loses access at their next request" in guide.text
    woad.shell.run(guide.block("woadctl"))
    origin = f"https://{address}"
    command = PROXIES[client](woad.shell, guide, address)
    woad.shell.start(client, command, lambda: woad.request("GET", origin).status_code != 404)
    return origin


def new_browser(woad: Deployment) -> Browser:
    browser = woad.new_browser()
    browser.session.headers["accept"] = "text/html"
    return browser


def sign_in(woad: Deployment, origin: str, user: str, path: str = "/") -> tuple[Browser, Response]:
    browser = new_browser(woad)
    page = browser.go(woad.authorize(user, origin + path, f"{origin}/.woad/callback", browser))
    assert page.status_code == 200, page.text
    return browser, page


def fetch(browser: Browser, url: str, headers: dict[str, str] | None = None) -> Response:
    """Sends a request as a script on the application's page does."""
    return browser.session.get(url, headers={"accept": "*/*", **(headers or {})}, allow_redirects=False, timeout=30)


def test_member_gets_in(woad: Deployment, origin: str, member: str) -> None:
    browser, page = sign_in(woad, origin, member)
    identity = [page.json()[f"remote-{name}"] for name in ("user", "name", "email", "groups")]
    assert identity == [member, "Test User", f"{member}@example.org", "atlas,cms"]
    assert "__Host-woad=" not in page.json()["cookie"]
    posted = browser.session.post(f"{origin}/save?token=1", data="text", timeout=30).json()
    assert (posted["path"], posted["body"]) == ("/save?token=1", "text")


def test_outsider_is_denied(woad: Deployment, origin: str, outsider: str) -> None:
    browser = new_browser(woad)
    page = browser.go(browser.go(origin, f"{woad.issuer}/consent", outsider, PASSWORD))
    assert page.url.startswith(f"{woad.issuer}/consent")
    assert page.status_code == 403
    assert "You do not have access to" in page.text
    assert "cms" in page.text
    assert fetch(browser, origin).status_code == 401


def test_error_page_links_only_to_a_registered_origin(woad: Deployment, origin: str) -> None:
    session = new_browser(woad).session
    page = session.get(f"{origin}/.woad/callback?code=used", timeout=30)
    assert f'href="{origin}/"' in page.text
    page = session.get(f"{woad.issuer}/forward-auth/error?origin=https://other.invalid", timeout=30)
    assert page.status_code == 400
    assert "Back to the application" not in page.text
    page = session.get(f"{origin}/.woad/callback?error=access_denied", timeout=30)
    assert "Go to your account" in page.text


def test_only_suspended_user_loses_access(woad: Deployment, origin: str, member: str) -> None:
    colleague, _ = sign_in(woad, origin, woad.create_user("cms"))
    browser, _ = sign_in(woad, origin, member)
    woad.shell.run(f"woadctl user suspend vo {member}")
    assert fetch(browser, origin).status_code == 401
    assert fetch(colleague, origin).status_code == 200


def test_sign_out_ends_access(woad: Deployment, origin: str, member: str) -> None:
    browser, _ = sign_in(woad, origin, member)
    browser.go(f"{origin}/.woad/logout", f"{woad.issuer}/login", member)
    assert fetch(browser, origin).status_code == 401


def test_visitor_without_groups_cannot_supply_their_own(woad: Deployment, origin: str, client: str) -> None:
    woad.shell.run(f"woadctl client update vo {client} --restrict-access false --access-group ''")
    try:
        browser, _ = sign_in(woad, origin, woad.create_user())
        assert fetch(browser, origin, {"Remote-Groups": "admin"}).json()["remote-groups"] == "-"
        for alias in ("Remote_Groups", "Remote.Groups"):
            response = fetch(browser, origin, {alias: "admin"})
            assert response.status_code == 403 or "admin" not in response.json().values()
    finally:
        woad.shell.run(f"woadctl client update vo {client} --restrict-access --access-group cms")


def test_visitor_cannot_remove_their_groups(woad: Deployment, origin: str, member: str) -> None:
    browser, _ = sign_in(woad, origin, member)
    assert fetch(browser, origin, {"Connection": "close, Remote-Groups"}).json()["remote-groups"] == "atlas,cms"


def test_query_parameters_survive_the_sign_in(woad: Deployment, origin: str, member: str) -> None:
    _, page = sign_in(woad, origin, member, "/a?x=1&y=2")
    assert page.json()["path"] == "/a?x=1&y=2"


def test_visitors_forwarding_headers_do_not_change_the_decision(woad: Deployment, origin: str, member: str) -> None:
    headers = {
        "X-Forwarded-Uri": "/.woad/callback",
        "X-Forwarded-Host": "other.invalid",
        "X-Original-URL": "https://other.invalid/.woad/callback",
    }
    assert fetch(new_browser(woad), origin, headers).status_code == 401
    browser, _ = sign_in(woad, origin, member)
    assert fetch(browser, origin, headers).json()["remote-user"] == member


def test_visitor_cannot_choose_their_address(woad: Deployment, origin: str, member: str) -> None:
    browser, _ = sign_in(woad, origin, member)
    echo = fetch(browser, origin, {"X-Forwarded-For": "192.0.2.1", "X-Forwarded-Proto": "http"}).json()
    assert echo["x-forwarded-for"].startswith("127.")
    assert echo["x-forwarded-proto"] == "https"


def test_upgrade_requests_are_checked_and_passed_on(woad: Deployment, origin: str, member: str) -> None:
    websocket = {"Connection": "Upgrade", "Upgrade": "websocket"}
    assert fetch(new_browser(woad), origin, websocket).status_code == 401
    browser, _ = sign_in(woad, origin, member)
    echo = fetch(browser, origin, websocket).json()
    assert (echo["connection"].lower(), echo["upgrade"]) == ("upgrade", "websocket")
    assert fetch(browser, origin, {**websocket, "Upgrade": "h2c"}).json()["remote-user"] == member


def test_long_list_of_groups_arrives_complete(woad: Deployment, origin: str, member: str) -> None:
    groups = [f"{member}-{number}".ljust(60, "x") for number in range(150)]
    woad.shell.run("\n".join(f"woadctl group create vo {g}; woadctl member add vo {g} {member}" for g in groups))
    _, page = sign_in(woad, origin, member)
    assert set(page.json()["remote-groups"].split(",")) == {"atlas", "cms", *groups}
