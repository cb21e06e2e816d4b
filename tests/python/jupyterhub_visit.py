"""A user who signs in at JupyterHub with a second factor, and signs out everywhere.

Reads one line of JSON from standard input; prints "done" and a line of JSON.
"""

import json
import re
import sys
import time

from browser import PATIENCE, Browser

asked = json.loads(sys.stdin.readline())
home = f"{asked['hub']}/hub/home"
browser = Browser(asked["authority"])
request = browser.go(f"{asked['hub']}/hub/oauth_login?next=%2Fhub%2Fhome", stop=asked["issuer"])
struck_out = re.sub(r"acr_values=[^&]*&?", "", request)
assert struck_out != request, request
at = browser.go(struck_out, stop=home, user=asked["user"], password=asked["password"])
assert browser.was_asked_for_a_factor(), browser.requests
assert at == home, f"{at.url}: {at.status_code} {at.text}"
page = browser.go(home)
assert page.status_code == 200 and asked["user"] in page.text, f"{page.url}: {page.status_code} {page.text}"

# It has no back channel, and finds out when it next looks at its tokens.
browser.sign_out_everywhere(asked["issuer"])
until = time.monotonic() + PATIENCE
while (page := browser.go(home)).url == home:
    assert time.monotonic() < until, "JupyterHub lets the user in after they signed out everywhere"
    time.sleep(0.2)
assert "login" in page.url, page.url

print("done")
print(json.dumps({"requests": browser.requests}))
