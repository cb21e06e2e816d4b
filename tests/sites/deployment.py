"""One Woad node with the realm `vo` of the guides."""

import os
import re
import secrets
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from browser import Browser
from requests import Response

from .guide import Guide
from .shell import Shell, free_address

PASSWORD = secrets.token_urlsafe()
# A second loopback address, for applications that must not receive Woad's cookies.
APPLICATION_HOST = "127.0.0.2"
# Covers expiry times that are rounded to seconds, and the application's own work.
TOLERANCE_SECONDS = 2


class Deployment:
    def __init__(self, directory: Path, cleanup: ExitStack) -> None:
        self.address = free_address()
        self.issuer = f"https://{self.address}"
        # All servers share tls.pem and tls.key.
        self.certificate = str(directory / "tls.pem")
        # Nothing else is inherited, so that no program finds the developer's own Vault, cluster or proxy.
        environment = {
            "PATH": f"{Path(os.environ['WOAD_BIN_DIR']).resolve()}:{os.environ['PATH']}",
            "HOME": str(directory),
            "SSL_CERT_FILE": self.certificate,
            "WOAD_OPERATIONS_SOCKET": str(directory / "woad.sock"),
        }
        self.shell = Shell(directory, environment, cleanup)

    def start(self, profile: str) -> None:
        directory = self.shell.directory
        # nginx compares an IP address with the common name.
        self.shell.run(
            "openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=127.0.0.1"
            f" -addext subjectAltName=IP:127.0.0.1,IP:{APPLICATION_HOST} -out tls.pem -keyout tls.key"
        )
        # For servers that Woad calls. It rejects tls.pem as a server's certificate, because that is a CA certificate.
        self.shell.run(
            "openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=outgoing -addext subjectAltName=IP:127.0.0.1"
            " -addext basicConstraints=critical,CA:FALSE -out outgoing.pem -keyout outgoing.key"
        )
        configuration = f"""
            node.data_dir = "{directory}/woad-data"
            https.listen = ["{self.address}"]
            https.certificate = "{self.certificate}"
            https.key = "{directory}/tls.key"
            peer.listen = "{free_address()}"
            outgoing.allow = ["127.0.0.1"]
            outgoing.authorities = "{directory}/outgoing.pem"
            limits.disk_reserve_bytes = 0
        """
        self.shell.write("woad.toml", configuration)
        self.shell.write("password", PASSWORD)
        self.shell.start("woad", "woad --config woad.toml", (directory / "woad.sock").exists)
        self.shell.run(f"""
            woadctl cluster init --bundle bundle
            woadctl realm create vo --issuer {self.issuer} --default-profile {profile}
            woadctl group create vo cms
            woadctl group create vo atlas
        """)

    def read_guide(self, name: str, replacements: dict[str, str]) -> Guide:
        return Guide(name, {"iam.example.org": self.address, **replacements})

    def create_client(self, script: str) -> None:
        """Runs a script that creates a confidential client, and sets $CLIENT_SECRET for later commands."""
        [self.shell.environment["CLIENT_SECRET"]] = re.findall(r"^secret: (\S+)$", self.shell.run(script), re.MULTILINE)

    def create_user(self, *groups: str) -> str:
        """Returns the name of a new member of these groups."""
        name = f"user-{secrets.token_hex(4)}"
        self.shell.run(
            f"woadctl user create vo {name} --given Test --family User --email {name}@example.org"
            " --password-file password"
        )
        for group in groups:
            self.shell.run(f"woadctl member add vo {group} {name}")
        return name

    def new_browser(self) -> Browser:
        return Browser(self.certificate)

    def request(self, method: str, url: str, token: str | None = None, **options: object) -> Response:
        """Sends a request without cookies. `token` is a bearer token."""
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        return self.new_browser().session.request(method, url, headers=headers, timeout=30, **options)

    def authorize(self, user: str, url: str, redirect_uri: str, browser: Browser | None = None) -> str:
        """Opens `url`, signs in and consents. Returns the callback URL with the code, without opening it."""
        callback = (browser or self.new_browser()).go(url, redirect_uri, user, PASSWORD)
        assert isinstance(callback, str), f"sign-in stopped at {callback.url}: {callback.status_code} {callback.text}"
        assert "code=" in callback, callback
        return callback

    def assert_suspension_works(self, guide: Guide, user: str, has_access: Callable[[], bool]) -> None:
        """Suspends a user who keeps using the application, and checks access after the time that the guide states."""
        assert has_access(), "the user has no access before the suspension"
        self.shell.run(f"woadctl user suspend vo {user}")
        deadline = time.monotonic() + guide.suspension_seconds + TOLERANCE_SECONDS
        while time.monotonic() < deadline:
            has_access()
            time.sleep(0.5)
        assert not has_access(), f"the user still has access {guide.suspension_seconds} s after the suspension"
