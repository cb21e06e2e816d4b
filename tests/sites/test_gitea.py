"""Gitea on SQLite, without SSH."""

import os
import shutil
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from browser import Browser, unchosen
from bs4 import BeautifulSoup
from requests import Response

from .deployment import Deployment
from .guide import Guide
from .shell import Shell, free_address

ADDRESS = free_address()
URL = f"https://{ADDRESS}"
INSTALLATION = f"""
[server]
PROTOCOL = https
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {ADDRESS.split(":")[1]}
CERT_FILE = ../tls.pem
KEY_FILE = ../tls.key
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
"""


def install(woad: Deployment, settings: str) -> Shell:
    """Copies Gitea to a separate directory: it does not run as root, and other users cannot read root's files."""
    cleanup = woad.shell.cleanup
    home = Path(cleanup.enter_context(TemporaryDirectory(prefix="woad-gitea-")))
    woad.shell.run(f"mkdir -p '{home}/custom/conf'; cp tls.pem tls.key \"$(command -v gitea)\" '{home}'")
    environment = woad.shell.environment | {
        "HOME": str(home),
        "PATH": f"{home}:{os.environ['PATH']}",
        "SSL_CERT_FILE": f"{home}/tls.pem",
    }
    shell = Shell(home, environment, cleanup)
    shell.write("custom/conf/app.ini", INSTALLATION + settings)
    shell.write("gitea.log", "")
    cleanup.callback(shutil.copy, home / "gitea.log", woad.shell.directory)
    if os.geteuid() == 0:
        shell.run("chown -R nobody .")
        shell.user = "nobody"
    shell.run("gitea migrate")
    return shell


@pytest.fixture(scope="module", autouse=True)
def guide(woad: Deployment) -> Guide:
    guide = woad.read_guide("gitea", {"git.example.org": ADDRESS})
    woad.create_client(guide.block("woadctl"))
    shell = install(woad, guide.block("[server]"))
    shell.run(guide.block("add-oauth"))
    shell.start("gitea", "gitea web", lambda: woad.request("GET", f"{URL}/api/healthz").ok)
    woad.shell.run("woadctl group create vo git-admins")
    admin, _ = sign_in(woad, woad.create_user("cms", "git-admins"))
    assert "Enable User Synchronization" in admin.go(f"{URL}/-/admin/auths/1").text
    submit(admin, "/-/admin/auths/1", {"is_sync_enabled": "on"})
    return guide


def sign_in(woad: Deployment, user: str) -> tuple[Browser, Response]:
    browser, start = woad.new_browser(), f"{URL}/user/oauth2/woad"
    return browser, browser.go(woad.authorize(user, start, f"{start}/callback", browser))


def submit(browser: Browser, path: str, changes: dict[str, str]) -> BeautifulSoup:
    """Submits a page's form with these fields changed, and returns the next page."""
    inputs = BeautifulSoup(browser.go(URL + path).text, "html.parser").select(f'form[action="{path}"] input[name]')
    assert changes.keys() <= {field["name"] for field in inputs}
    form = {
        field["name"]: field.get("value", "on" if field.has_attr("checked") else "")
        for field in inputs
        if not unchosen(field)
    }
    page = BeautifulSoup(browser.session.post(URL + path, form | changes, timeout=30).text, "html.parser")
    assert page.select(".flash-success"), page.select(".flash-message")
    return page


def is_signed_in(browser: Browser) -> bool:
    return 'name="full_name"' in browser.go(f"{URL}/user/settings").text


def test_member_gets_in(woad: Deployment, member: str) -> None:
    browser, _ = sign_in(woad, member)
    assert is_signed_in(browser)
    assert woad.request("GET", f"{URL}/api/v1/users/{member}").ok
    assert browser.go(f"{URL}/-/admin").status_code == 403


def test_outsider_is_denied(woad: Deployment, outsider: str) -> None:
    browser, page = sign_in(woad, outsider)
    assert "prohibited" in page.text.lower()
    assert not is_signed_in(browser)


def test_only_suspended_user_loses_access(woad: Deployment, guide: Guide, member: str) -> None:
    colleague, _ = sign_in(woad, woad.create_user("cms"))
    browser, _ = sign_in(woad, member)
    page = submit(browser, "/user/settings/applications", {"name": "laptop", "scope-user": "read:user"})
    token = page.select_one(".flash-info").text.strip()

    def is_token_accepted() -> bool:
        return bool(woad.request("GET", f"{URL}/api/v1/user", token).ok)

    assert is_token_accepted()
    woad.assert_suspension_works(guide, member, lambda: is_signed_in(browser) or is_token_accepted())
    assert is_signed_in(colleague)

    woad.shell.run(f"woadctl user resume vo {member}")
    sign_in(woad, member)
    assert is_token_accepted()
