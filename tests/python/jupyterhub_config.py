"""JupyterHub with sign-in at a provider, configured as its guide describes for a generic provider."""

import json
import os
from typing import Any, ClassVar

from jupyterhub.proxy import Proxy

asked = json.loads(os.environ["WOAD_ASKED"])


class NoProxy(Proxy):  # type: ignore[misc]
    """Users see only the hub's own pages, which need no proxy."""

    should_start = False
    routes: ClassVar[dict[str, dict[str, Any]]] = {}

    async def add_route(self, routespec: str, target: str, data: dict[str, Any]) -> None:
        self.routes[routespec] = {"routespec": routespec, "target": target, "data": data}

    async def delete_route(self, routespec: str) -> None:
        self.routes.pop(routespec, None)

    async def get_all_routes(self) -> dict[str, dict[str, Any]]:
        return self.routes


c = get_config()  # type: ignore[name-defined]  # noqa: F821
c.JupyterHub.bind_url = asked["unused"]
c.JupyterHub.hub_bind_url = asked["hub"]
c.JupyterHub.proxy_class = NoProxy
c.JupyterHub.authenticator_class = "generic-oauth"
c.GenericOAuthenticator.client_id = asked["client_id"]
c.GenericOAuthenticator.client_secret = asked["client_secret"]
c.GenericOAuthenticator.oauth_callback_url = asked["redirect_uri"]
c.GenericOAuthenticator.authorize_url = f"{asked['issuer']}/authorize"
c.GenericOAuthenticator.token_url = f"{asked['issuer']}/token"
c.GenericOAuthenticator.userdata_url = f"{asked['issuer']}/userinfo"
c.GenericOAuthenticator.scope = ["openid", "profile"]
c.GenericOAuthenticator.username_claim = "preferred_username"
c.GenericOAuthenticator.allow_all = True
c.GenericOAuthenticator.extra_authorize_params = {"acr_values": "https://refeds.org/profile/mfa"}
c.GenericOAuthenticator.enable_auth_state = True
c.GenericOAuthenticator.auth_refresh_age = 1
c.CryptKeeper.keys = [os.urandom(32)]
