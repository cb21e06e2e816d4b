"""A browser without JavaScript: cookies, redirects, forms. Each request is a connection of its own, so that each meets
another node."""

import base64
import hmac
import time
from typing import Any
from urllib.parse import urljoin

import requests
from bs4 import BeautifulSoup, Tag

MAX_STEPS = 25
PATIENCE = 20
REDIRECTS = (301, 302, 303, 307, 308)


class Browser:
    def __init__(self, authority: str) -> None:
        self.session = requests.Session()
        self.session.trust_env = False
        self.session.verify = authority
        self.session.headers["connection"] = "close"
        self.requests: list[tuple[str, str, int]] = []
        # Of a second factor that it was asked to add. They stand in for the app, which has one code each half minute.
        self.recovery_codes: list[str] = []

    def go(self, url: str, stop: str | None = None, user: str | None = None, password: str | None = None) -> Any:  # noqa: ANN401
        """Signs in and approves whatever it meets until an address begins with `stop` (then that address), or no form
        is left (then the last answer)."""
        method, data = "GET", None
        for _ in range(MAX_STEPS):
            if stop and url.startswith(stop):
                return url
            answer = self.session.request(method, url, data=data, allow_redirects=False, timeout=30)
            self.requests.append((method, url.split("?")[0], answer.status_code))
            if answer.status_code in REDIRECTS:
                url, method, data = urljoin(url, answer.headers["location"]), "GET", None
                continue
            page = BeautifulSoup(answer.text, "html.parser")
            if codes := page.select(".recovery code"):
                self.recovery_codes = [code.text for code in codes]
                url, method, data = urljoin(url, str(page.select("a.button")[0]["href"])), "GET", None
                continue
            form = page.select_one('form[method="post" i]:not([data-passkey])')
            if form is None or user is None:
                return answer
            data = {
                field["name"]: field.get("value", "")
                for field in form.find_all(["input", "button"])
                if field.get("name") and field["name"] != "abort" and not unchosen(field)
            }
            data |= {field.find_parent("select")["name"]: field["value"] for field in form.select("option[selected]")}
            if "username" in data:
                data["username"] = user
            if "password" in data:
                data["password"] = password
            if str(form.get("action")).startswith("/login/factor"):
                seed = page.select_one("#seed")
                data["code"] = totp(seed.text) if seed else self.recovery_codes.pop()
            url, method = urljoin(url, form.get("action") or url), "POST"
        raise SystemExit(f"no end after {MAX_STEPS} steps: {self.requests}")

    def was_asked_for_a_factor(self) -> bool:
        return any(method == "POST" and "/login/factor" in url for method, url, _ in self.requests)

    def sign_out_everywhere(self, issuer: str) -> None:
        page = BeautifulSoup(self.go(f"{issuer}/account/security").text, "html.parser")
        action = "/account/sessions/end-all"
        fields = {str(field["name"]): field["value"] for field in page.select(f'form[action="{action}"] input')}
        answer = self.session.post(issuer + action, data=fields, allow_redirects=False, timeout=30)
        assert answer.status_code == 303, f"{answer.status_code} {answer.text}"

    def is_shut_out_of(self, url: str, issuer: str) -> bool:
        """Waits until an application sends the user back to the sign-in page."""
        until = time.monotonic() + PATIENCE
        while not self.go(url).url.startswith(f"{issuer}/login"):
            if time.monotonic() > until:
                return False
            time.sleep(0.2)
        return True


def totp(key: str) -> str:
    """What an authenticator app with this key shows now."""
    tag = hmac.digest(base64.b32decode(key.replace(" ", "")), (int(time.time()) // 30).to_bytes(8, "big"), "sha1")
    number = int.from_bytes(tag[tag[-1] % 16 :][:4], "big") % 2**31
    return f"{number % 10**6:06}"


def unchosen(field: Tag) -> bool:
    return field.get("type") in ("radio", "checkbox") and not field.has_attr("checked")
