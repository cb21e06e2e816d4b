"""The base configuration of a JupyterHub. The test appends the sign-in settings that the console generates."""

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
c.GenericOAuthenticator.extra_authorize_params = {"acr_values": "https://refeds.org/profile/mfa"}
c.GenericOAuthenticator.enable_auth_state = True
c.GenericOAuthenticator.auth_refresh_age = 1
c.CryptKeeper.keys = [os.urandom(32)]
