"""A SAML application built with pysaml2 or python3-saml, with no setting beyond its URLs and the IdP's metadata.

The only argument is a JSON object with `library`, `step`, `origin`, `idp_metadata` and, to verify a response,
`response` and `request_id`. The result of the step is printed as JSON.
"""

import json
import sys
from urllib.parse import urlparse

task = json.loads(sys.argv[1])
entity_id = task["origin"] + "/metadata"
acs_url = task["origin"] + "/acs"


def run_pysaml2() -> object:
    from saml2 import BINDING_HTTP_POST
    from saml2.client import Saml2Client
    from saml2.config import SPConfig
    from saml2.metadata import entity_descriptor

    config = SPConfig().load(
        {
            "entityid": entity_id,
            "service": {"sp": {"endpoints": {"assertion_consumer_service": [(acs_url, BINDING_HTTP_POST)]}}},
            "metadata": {"inline": [task["idp_metadata"]]},
        }
    )
    if task["step"] == "metadata":
        return str(entity_descriptor(config))
    client = Saml2Client(config)
    if task["step"] == "request":
        request_id, redirect = client.prepare_for_authenticate()
        return {"id": request_id, "url": dict(redirect["headers"])["Location"]}
    response = client.parse_authn_request_response(task["response"], BINDING_HTTP_POST, {task["request_id"]: "/"})
    return {"name_id": response.name_id.text, "email": response.ava["mail"][0]}


def run_python3_saml() -> object:
    from onelogin.saml2.auth import OneLogin_Saml2_Auth
    from onelogin.saml2.idp_metadata_parser import OneLogin_Saml2_IdPMetadataParser

    settings = {
        "sp": {"entityId": entity_id, "assertionConsumerService": {"url": acs_url}},
        "idp": OneLogin_Saml2_IdPMetadataParser.parse(task["idp_metadata"])["idp"],
    }
    request = {
        "https": "on",
        "http_host": urlparse(acs_url).netloc,
        "script_name": "/acs",
        "post_data": {"SAMLResponse": task.get("response")},
    }
    auth = OneLogin_Saml2_Auth(request, settings)
    if task["step"] == "metadata":
        return auth.get_settings().get_sp_metadata()
    if task["step"] == "request":
        return {"url": auth.login(), "id": auth.get_last_request_id()}
    auth.process_response(task["request_id"])
    if not auth.is_authenticated():
        sys.exit(auth.get_last_error_reason())
    return {"name_id": auth.get_nameid(), "email": auth.get_attribute("urn:oid:0.9.2342.19200300.100.1.3")[0]}


print(json.dumps({"pysaml2": run_pysaml2, "python3-saml": run_python3_saml}[task["library"]]()))
