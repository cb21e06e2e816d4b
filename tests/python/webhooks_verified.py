"""Hands recorded requests to the receiver, as they are and with one byte changed. Prints the events that it took.

Arguments: the key, and a file with a JSON list of requests.
"""

import json
import sys
from pathlib import Path
from typing import Any

from webhook_receiver import receiver

events: dict[str, Any] = {}
client = receiver(sys.argv[1], events).test_client()
for recorded in json.loads(Path(sys.argv[2]).read_text(encoding="utf-8")):
    head, body = recorded.split("\r\n\r\n")
    headers = dict(line.split(": ", 1) for line in head.split("\r\n")[1:])
    statuses = [client.post("/hook", data=data, headers=headers).status_code for data in (body[:-1] + " ", body)]
    assert statuses == [400, 204], (statuses, recorded)
print(json.dumps(list(events.values())))
