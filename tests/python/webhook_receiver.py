"""A receiver of Woad's webhooks. It checks the bytes that came, before anything parses them."""

from typing import Any

from flask import Flask, request
from standardwebhooks import Webhook, WebhookVerificationError


def receiver(key: str, events: dict[str, Any]) -> Flask:
    """Keeps events by their id, since one may come twice."""

    def receive() -> tuple[str, int]:
        try:
            event = Webhook(key).verify(request.get_data(), dict(request.headers))
        except WebhookVerificationError as error:
            return str(error), 400
        events.setdefault(request.headers["webhook-id"], event)
        return "", 204

    app = Flask("receiver")
    app.post("/hook")(receive)
    return app
