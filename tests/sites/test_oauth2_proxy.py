"""oauth2-proxy in front of a static page."""

import pytest
from browser import Browser
from requests import Response

from .deployment import Deployment
from .guide import Guide
from .shell import free_address

ADDRESS = free_address()
URL = f"https://{ADDRESS}"


@pytest.fixture(scope="module", autouse=True)
def guide(woad: Deployment, upstream: str) -> Guide:
    guide = woad.read_guide(
        "oauth2-proxy", {"app.example.org": ADDRESS, "0.0.0.0:443": ADDRESS, "127.0.0.1:8080": upstream}
    )
    woad.create_client(guide.block("woadctl"))
    woad.shell.run(guide.block("$CLIENT_SECRET"))
    woad.shell.start("oauth2-proxy", guide.block("oauth2-proxy"), lambda: woad.request("GET", f"{URL}/ping").ok)
    return guide


def sign_in(woad: Deployment, user: str) -> tuple[Browser, Response]:
    browser = woad.new_browser()
    return browser, browser.go(woad.authorize(user, f"{URL}/oauth2/start?rd=/", f"{URL}/oauth2/callback", browser))


def test_member_gets_in(woad: Deployment, member: str) -> None:
    _, page = sign_in(woad, member)
    assert page.text == "protected"


def test_outsider_is_denied(woad: Deployment, outsider: str) -> None:
    browser, page = sign_in(woad, outsider)
    assert page.status_code == 403
    assert browser.go(URL).status_code == 403


def test_only_suspended_user_loses_access(woad: Deployment, guide: Guide, member: str) -> None:
    colleague, _ = sign_in(woad, woad.create_user("cms"))
    browser, _ = sign_in(woad, member)
    # A user can keep a cookie that the proxy deletes.
    cookies = browser.session.cookies.copy()
    woad.assert_suspension_works(guide, member, lambda: woad.request("GET", URL, cookies=cookies).text == "protected")
    assert colleague.go(URL).text == "protected"
