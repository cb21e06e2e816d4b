"""Fixtures that all applications share."""

import os
import sys
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from .deployment import Deployment
from .shell import free_address


@pytest.fixture(scope="module")
def woad(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Deployment]:
    with ExitStack() as cleanup:
        deployment = Deployment(tmp_path_factory.mktemp("site"), cleanup)
        deployment.start(os.environ.get("WOAD_SITES_PROFILE", "wlcg"))
        yield deployment


@pytest.fixture(autouse=True)
def print_log_directory(woad: Deployment) -> None:
    print(f"logs: {woad.shell.directory}")


@pytest.fixture
def member(woad: Deployment) -> str:
    return woad.create_user("atlas", "cms")


@pytest.fixture(params=[["atlas"], []], ids=["other_group", "no_group"])
def outsider(woad: Deployment, request: pytest.FixtureRequest) -> str:
    return woad.create_user(*request.param)


@pytest.fixture(scope="module")
def upstream(woad: Deployment) -> str:
    """The address of an application for proxies to protect. Its page reads `protected`."""
    address = free_address()
    host, port = address.split(":")
    woad.shell.run("mkdir upstream; printf protected > upstream/index.html")
    command = f"'{sys.executable}' -m http.server --directory upstream --bind {host} {port}"
    woad.shell.start("upstream", command, lambda: woad.request("GET", f"http://{address}").ok)
    return address
