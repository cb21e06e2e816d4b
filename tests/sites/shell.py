"""Commands and servers that run in one directory."""

import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from pathlib import Path

TIMEOUT_SECONDS = 180
_used_ports: set[int] = set()


def free_address(host: str = "127.0.0.1") -> str:
    """Returns an unused `HOST:PORT`, never the same one twice."""
    while True:
        with socket.create_server((host, 0)) as listener:
            port = listener.getsockname()[1]
        if port not in _used_ports:
            _used_ports.add(port)
            return f"{host}:{port}"


@dataclass
class Shell:
    directory: Path
    environment: dict[str, str]
    cleanup: ExitStack
    user: str | None = None

    def write(self, name: str, text: str) -> None:
        (self.directory / name).write_text(text)

    def run(self, script: str) -> str:
        """Returns the output of a script, all of whose commands must succeed."""
        process = self._spawn(script, subprocess.PIPE)
        output, _ = process.communicate(timeout=TIMEOUT_SECONDS)
        assert process.returncode == 0, f"{script}\n{output}"
        return output

    def start(self, name: str, command: str, is_ready: Callable[[], bool]) -> None:
        """Starts a server that logs to NAME.log, and waits for it. `is_ready` may raise connection errors."""
        log = self.directory / f"{name}.log"
        with log.open("w") as file:
            process = self._spawn(f"exec {command}", file.fileno())
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while process.poll() is None and time.monotonic() < deadline:
            with suppress(OSError):
                if is_ready():
                    return
            time.sleep(0.5)
        raise AssertionError(f"{name} did not start:\n{log.read_text()[-3000:]}")

    def _spawn(self, script: str, output: int) -> subprocess.Popen[str]:
        process = subprocess.Popen(
            ["bash", "-euo", "pipefail", "-c", script],
            cwd=self.directory,
            env=self.environment,
            user=self.user,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )
        self.cleanup.callback(_kill, process)
        return process


def _kill(process: subprocess.Popen[str]) -> None:
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()
