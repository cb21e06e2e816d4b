"""Prints what the to-do list makes of answers that are no permit, and last of one that is."""

import os
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

from todo_app import is_permitted

YES = b'{"decision":true}'
# Status, body, and bytes that are announced and never sent.
ANSWERS = [(200, b"{}", 0), (200, b'{"decision":"true"}', 0), (401, YES, 0), (500, YES, 0)]
ANSWERS += [(200, YES, 9), (200, YES, 0)]


class Mock(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        status, body, missing = ANSWERS.pop(0)
        self.send_response(status)
        self.send_header("content-length", str(len(body) + missing))
        self.end_headers()
        self.wfile.write(body)


server = HTTPServer(("127.0.0.1", 0), Mock)
threading.Thread(target=server.serve_forever, daemon=True).start()
os.environ["WOAD"] = f"http://127.0.0.1:{server.server_port}"
print([is_permitted("token", "mira", "can_read_todos", "1") for _ in range(len(ANSWERS))])
