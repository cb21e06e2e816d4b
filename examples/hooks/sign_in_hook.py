"""A sign-in hook that denies users who are not in the HR system, and sets the cost centre of the others."""

import os
from typing import Any

from flask import Flask, request
from standardwebhooks import Webhook, WebhookVerificationError

COST_CENTRES = {"alice": "4711", "mira": "4712"}  # Replace this with a query to your HR system.

app = Flask(__name__)
webhook = Webhook(os.environ["HOOK_KEY"])


def decide() -> tuple[dict[str, Any], int]:
    try:
        data = webhook.verify(request.get_data(), dict(request.headers))["data"]
    except WebhookVerificationError:
        return {"error": "invalid signature"}, 401
    cost_centre = COST_CENTRES.get(data["user"]["username"])
    if cost_centre is None:
        return {"decision": "deny", "message": "You are not in the HR system. Contact hr@example.org."}, 200
    return {"decision": "allow", "attributes": {"cost_centre": cost_centre}}, 200


app.post("/")(decide)

if __name__ == "__main__":
    app.run(port=int(os.environ["PORT"]), ssl_context=(os.environ["TLS_CERT"], os.environ["TLS_KEY"]))
