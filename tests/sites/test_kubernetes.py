"""kube-apiserver on etcd. The tests send kubelogin's requests themselves, with its options from the guide."""

import base64
import hashlib
import json
import secrets
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest
from requests import Response

from .deployment import Deployment
from .guide import Guide
from .shell import free_address

ADDRESS = free_address()
URL = f"https://{ADDRESS}"
# kubelogin's default. The tests never connect to it.
REDIRECT_URI = "http://localhost:8000"


@pytest.fixture(scope="module", autouse=True)
def guide(woad: Deployment) -> Guide:
    guide = woad.read_guide("kubernetes", {})
    woad.shell.run(guide.block("woadctl"))
    etcd, peer = f"http://{free_address()}", f"http://{free_address()}"
    woad.shell.start(
        "etcd",
        f"etcd --listen-client-urls {etcd} --advertise-client-urls {etcd} --listen-peer-urls {peer}"
        f" --initial-advertise-peer-urls {peer} --initial-cluster default={peer}",
        lambda: woad.request("GET", f"{etcd}/health").ok,
    )
    admin_token = secrets.token_hex()
    woad.shell.write("tokens.csv", f"{admin_token},admin,admin,system:masters\n")
    host, port = ADDRESS.split(":")
    woad.shell.start(
        "kube-apiserver",
        f"{guide.block('kube-apiserver')} --bind-address {host} --advertise-address {host} --secure-port {port}"
        f" --tls-cert-file tls.pem --tls-private-key-file tls.key --etcd-servers {etcd}"
        " --endpoint-reconciler-type none --authorization-mode RBAC --token-auth-file tokens.csv"
        f" --service-account-issuer {URL} --service-account-key-file tls.key"
        " --service-account-signing-key-file tls.key",
        lambda: all(
            woad.request("GET", URL + path, admin_token).ok for path in ("/readyz", "/api/v1/namespaces/default")
        ),
    )
    woad.shell.run(f"""
        kubectl config set-cluster test --server {URL}
        kubectl config set-credentials admin --token {admin_token}
        kubectl config set-context test --cluster test --user admin
        kubectl config use-context test
    """)
    woad.shell.run(guide.block("rolebinding"))
    return guide


def request_tokens(woad: Deployment, guide: Guide, **form: str) -> Response:
    form["client_id"] = guide.option_values("--oidc-client-id")[-1]
    return woad.request("POST", f"{woad.issuer}/token", data=form)


def sign_in(woad: Deployment, guide: Guide, user: str) -> dict[str, str]:
    verifier = secrets.token_hex()
    query = {
        "response_type": "code",
        "client_id": guide.option_values("--oidc-client-id")[-1],
        "redirect_uri": REDIRECT_URI,
        "scope": " ".join([*guide.option_values("--oidc-extra-scope"), "openid"]),
        "code_challenge": base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest()).decode().rstrip("="),
        "code_challenge_method": "S256",
    }
    callback = woad.authorize(user, f"{woad.issuer}/authorize?{urlencode(query)}", REDIRECT_URI)
    [code] = parse_qs(urlsplit(callback).query)["code"]
    response = request_tokens(
        woad, guide, grant_type="authorization_code", code=code, redirect_uri=REDIRECT_URI, code_verifier=verifier
    )
    assert response.ok, response.text
    return dict(response.json())


def refresh(woad: Deployment, guide: Guide, tokens: dict[str, str]) -> dict[str, str]:
    return dict(request_tokens(woad, guide, grant_type="refresh_token", refresh_token=tokens["refresh_token"]).json())


def list_pods(woad: Deployment, tokens: dict[str, str]) -> Response:
    return woad.request("GET", f"{URL}/api/v1/namespaces/default/pods", tokens["id_token"])


def test_member_gets_in(woad: Deployment, guide: Guide, member: str) -> None:
    assert list_pods(woad, sign_in(woad, guide, member)).status_code == 200


def test_outsider_is_denied(woad: Deployment, guide: Guide, outsider: str) -> None:
    assert list_pods(woad, sign_in(woad, guide, outsider)).status_code == 403


def test_only_suspended_user_loses_access(woad: Deployment, guide: Guide, member: str) -> None:
    colleague = sign_in(woad, guide, woad.create_user("cms"))
    tokens = sign_in(woad, guide, member)
    woad.assert_suspension_works(guide, member, lambda: list_pods(woad, tokens).ok)
    assert refresh(woad, guide, tokens)["error"] == "invalid_grant"
    assert list_pods(woad, refresh(woad, guide, colleague)).ok


def test_service_account_token_obtains_a_token(woad: Deployment) -> None:
    guide = woad.read_guide(
        "../workload-identity",
        {"https://kubernetes.default.svc.cluster.local": URL, "/var/run/secrets/woad/token": "workload-token"},
    )
    woad.shell.run("kubectl create serviceaccount backup && kubectl create serviceaccount other")
    woad.shell.run(guide.block("kubectl get --raw"))

    def request_token(account: str, audience: str) -> dict[str, str]:
        woad.shell.run(f"kubectl create token {account} --audience {audience} > workload-token")
        return dict(json.loads(woad.shell.run(guide.block("client_assertion_type"))))

    assert "access_token" in request_token("backup", woad.issuer)
    assert "access_token" in json.loads(woad.shell.run(guide.block("client_assertion_type")))
    assert request_token("other", woad.issuer)["error"] == "invalid_client"
    assert request_token("backup", URL)["error"] == "invalid_client"
