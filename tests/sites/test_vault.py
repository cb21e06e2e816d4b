"""Vault in development mode, which has an in-memory store at secret/."""

import secrets
from urllib.parse import urlsplit

import pytest
from browser import Browser
from requests import Response

from .deployment import Deployment
from .guide import Guide
from .shell import free_address

ADDRESS = free_address()
API = f"http://{ADDRESS}/v1"
# The tests never connect to these. They pass the code to the API, as the command line and the web interface do.
CLI_REDIRECT_URI = "http://localhost:8250/oidc/callback"
WEB_REDIRECT_URI = f"https://{ADDRESS}/ui/vault/auth/oidc/oidc/callback"


@pytest.fixture(scope="module", autouse=True)
def guide(woad: Deployment) -> Guide:
    guide = woad.read_guide("vault", {"vault.example.org": ADDRESS})
    woad.create_client(guide.block("woadctl"))
    root_token = secrets.token_hex()
    woad.shell.environment |= {
        "VAULT_ADDR": f"http://{ADDRESS}",
        "VAULT_TOKEN": root_token,
        # Vault's Snowflake driver can query cloud metadata services, and its keyring library can launch D-Bus.
        "SNOWFLAKE_DISABLE_PLATFORM_DETECTION": "true",
        "DBUS_SESSION_BUS_ADDRESS": "disabled:",
    }
    # Clustering would listen on the next port, which may be in use.
    woad.shell.write("vault.hcl", "disable_clustering = true\n")
    woad.shell.start(
        "vault",
        f"vault server -config=vault.hcl -dev -dev-no-store-token -dev-listen-address={ADDRESS}"
        f" -dev-root-token-id={root_token}",
        lambda: woad.request("GET", f"{API}/secret/config", root_token).ok,
    )
    woad.shell.run("vault kv put secret/cms/database name=runs")
    woad.shell.run(guide.block("vault auth enable"))
    return guide


def authorization_url(woad: Deployment, redirect_uri: str = CLI_REDIRECT_URI) -> str:
    response = woad.request("POST", f"{API}/auth/oidc/oidc/auth_url", json={"redirect_uri": redirect_uri})
    return str(response.json()["data"]["auth_url"])


def sign_in(
    woad: Deployment, user: str, redirect_uri: str = CLI_REDIRECT_URI, browser: Browser | None = None
) -> Response:
    callback = woad.authorize(user, authorization_url(woad, redirect_uri), redirect_uri, browser)
    return woad.request("GET", f"{API}/auth/oidc/oidc/callback?{urlsplit(callback).query}")


def renew_and_read(woad: Deployment, login: Response) -> Response:
    assert login.ok, login.text
    token = login.json()["auth"]["client_token"]
    woad.request("POST", f"{API}/auth/token/renew-self", token)
    return woad.request("GET", f"{API}/secret/data/cms/database", token)


@pytest.mark.parametrize("redirect_uri", [CLI_REDIRECT_URI, WEB_REDIRECT_URI], ids=["cli", "web"])
def test_member_gets_in(woad: Deployment, member: str, redirect_uri: str) -> None:
    assert renew_and_read(woad, sign_in(woad, member, redirect_uri)).json()["data"]["data"] == {"name": "runs"}


def test_outsider_is_denied(woad: Deployment, outsider: str) -> None:
    login = sign_in(woad, outsider)
    assert login.status_code == 400
    assert 'claim "groups" does not match' in login.json()["errors"][0]


def test_suspended_user_loses_access(woad: Deployment, guide: Guide, member: str) -> None:
    browser = woad.new_browser()
    login = sign_in(woad, member, browser=browser)
    woad.assert_suspension_works(guide, member, lambda: renew_and_read(woad, login).ok)
    assert browser.go(authorization_url(woad), CLI_REDIRECT_URI).url.startswith(f"{woad.issuer}/login")
