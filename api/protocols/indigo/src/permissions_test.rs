//! The permission matrix of every operation in this crate, following INDIGO IAM: anonymous callers; a user, the group's
//! manager, a reader and an administrator in a browser; and programs with tokens. It also covers the roles that INDIGO
//! IAM does not have.

use serde_json::{Value, json};

use crate::testing::{ADMIN, AUDITOR, CLIENT_ADMIN, CMS, Fixture, MANAGER, MIRA, READER, TestCaller, USER, USER_ADMIN};

/// An operation and the callers that it admits. The columns are: user, group manager, reader, auditor, user
/// administrator, client administrator and realm administrator. `scope` is the scope that a program needs, which is
/// empty or [`SELF`] for the user's own data. Anonymous callers are always denied. An operation that would leave
/// nothing for the next caller targets a resource that does not exist.
struct PermissionRow {
    method: &'static str,
    path: &'static str,
    allowed_roles: [bool; 7],
    scope: &'static str,
    status: u16,
    body: Value,
}

const READ: &str = "iam:admin.read";
const WRITE: &str = "iam:admin.write";
const SELF: &str = "iam:self.write";
const X: bool = true;
const O: bool = false;

#[expect(clippy::too_many_lines, reason = "a line for each operation")]
fn rows() -> Vec<PermissionRow> {
    let row = |method, path, allowed, scope, status, body| PermissionRow {
        method,
        path,
        allowed_roles: allowed,
        scope,
        status,
        body,
    };
    let no_body = || Value::Null;
    let label_body = || json!({ "name": "test" });
    let client_body = || json!({ "client_name": "A client", "grant_types": ["client_credentials"] });
    let permit_scope = |scope| json!({ "rule": "PERMIT", "matchingPolicy": "EQ", "scopes": [scope] });
    let permit_all = || json!({ "rule": "PERMIT", "matchingPolicy": "EQ" });
    let exchange = || {
        let destination = json!({ "type": "BY_SCOPE", "matchParam": "NEW" });
        json!({ "rule": "PERMIT", "originClient": { "type": "ANY" }, "destinationClient": destination })
    };
    vec![
        // These come first: further down Mira becomes a reader, whom the user administrator cannot change.
        row("PUT", "/iam/account/{mira}/endTime", [O, O, O, O, X, O, X], WRITE, 200, json!({ "endTime": null })),
        row("DELETE", "/iam/authenticator-app/reset/{mira}", [O, O, O, O, X, O, X], WRITE, 200, no_body()),
        row("GET", "/iam/multi-factor-settings", [X, X, X, X, X, X, X], "", 200, no_body()),
        row("GET", "/iam/multi-factor-settings/{mira}", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row("POST", "/iam/authenticator-app/enable?code=none", [X, X, X, X, X, X, X], SELF, 409, no_body()),
        row("PUT", "/iam/authenticator-app/add-secret", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("POST", "/iam/authenticator-app/disable?code=none", [X, X, X, X, X, X, X], SELF, 409, no_body()),
        row("GET", "/iam/me/authorities", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("GET", "/actuator/info", [X, X, X, X, X, X, X], "", 200, no_body()),
        row("GET", "/iam/cert_link_requests", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("POST", "/iam/cert_link_requests", [X, X, X, X, X, X, X], SELF, 400, json!({ "label": "x" })),
        row("GET", "/iam/cert_link_requests/{nothing}", [O, O, X, X, X, O, X], READ, 400, no_body()),
        row("DELETE", "/iam/cert_link_requests/{nothing}", [O, O, O, O, X, O, X], WRITE, 400, no_body()),
        row("POST", "/iam/cert_link_requests/{nothing}/approve", [O, O, O, O, X, O, X], WRITE, 400, no_body()),
        row(
            "POST",
            "/iam/cert_link_requests/{nothing}/reject?motivation=x",
            [O, O, O, O, X, O, X],
            WRITE,
            400,
            no_body(),
        ),
        row("PUT", "/iam/account/me/proxycert", [X, X, X, X, X, X, X], SELF, 404, json!({ "certificate_chain": "" })),
        row("DELETE", "/iam/account/me/proxycert", [X, X, X, X, X, X, X], SELF, 204, no_body()),
        row("GET", "/iam/group_requests", [X, X, X, X, X, X, X], "", 200, no_body()),
        row(
            "POST",
            "/iam/group_requests",
            [X, X, X, X, X, X, X],
            SELF,
            400,
            json!({ "groupName": "NEW", "notes": "x" }),
        ),
        row("GET", "/iam/group_requests/{nothing}", [O, O, X, X, X, O, X], READ, 400, no_body()),
        row("DELETE", "/iam/group_requests/{nothing}", [O, O, O, O, X, O, X], WRITE, 400, no_body()),
        row("POST", "/iam/group_requests/{nothing}/approve", [O, O, O, O, X, O, X], WRITE, 400, no_body()),
        row("POST", "/iam/group_requests/{nothing}/reject?motivation=x", [O, O, O, O, X, O, X], WRITE, 400, no_body()),
        row("GET", "/registration/list/pending", [O, O, X, X, X, O, X], READ, 200, no_body()),
        row("GET", "/registration/list?status=APPROVED", [O, O, X, X, X, O, X], READ, 200, no_body()),
        row("POST", "/registration/approve/{nothing}", [O, O, O, O, X, O, X], WRITE, 404, no_body()),
        row("POST", "/registration/reject/{nothing}", [O, O, O, O, X, O, X], WRITE, 404, no_body()),
        // The realm has no AUP.
        row("POST", "/iam/aup", [O, O, O, O, O, O, X], WRITE, 400, json!({})),
        row("PATCH", "/iam/aup", [O, O, O, O, O, O, X], WRITE, 404, json!({})),
        row("DELETE", "/iam/aup", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("POST", "/iam/aup/touch", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("POST", "/iam/aup/signature", [X, X, X, X, X, X, X], SELF, 404, no_body()),
        row("GET", "/iam/aup/signature", [X, X, X, X, X, X, X], "", 404, no_body()),
        row("GET", "/iam/aup/signature/{mira}", [O, X, X, X, X, O, X], READ, 404, no_body()),
        row("PATCH", "/iam/aup/signature/{mira}", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("DELETE", "/iam/aup/signature/{mira}", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("DELETE", "/iam/account-linking/X509?certificateSubject=CN=x", [X, X, X, X, X, X, X], SELF, 204, no_body()),
        row("GET", "/iam/account/{mira}/authorities", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row(
            "POST",
            "/iam/account/{mira}/authorities?authority=ROLE_READER",
            [O, O, O, O, O, O, X],
            WRITE,
            200,
            no_body(),
        ),
        row(
            "DELETE",
            "/iam/account/{mira}/authorities?authority=ROLE_READER",
            [O, O, O, O, O, O, X],
            WRITE,
            200,
            no_body(),
        ),
        row("GET", "/iam/account/{mira}/attributes", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row(
            "PUT",
            "/iam/account/{mira}/attributes",
            [O, O, O, O, O, O, X],
            WRITE,
            200,
            json!({ "name": "a", "value": "b" }),
        ),
        row("DELETE", "/iam/account/{mira}/attributes?name=a", [O, O, O, O, O, O, X], WRITE, 204, no_body()),
        row("GET", "/iam/account/{mira}/labels", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row("PUT", "/iam/account/{mira}/labels", [O, O, O, O, O, O, X], WRITE, 200, label_body()),
        row("DELETE", "/iam/account/{mira}/labels?name=test", [O, O, O, O, O, O, X], WRITE, 204, no_body()),
        row("GET", "/iam/account/me/groups", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("GET", "/iam/account/{mira}/groups", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row("POST", "/iam/account/{mira}/groups/{cms}", [O, X, O, O, X, O, X], WRITE, 201, no_body()),
        row("DELETE", "/iam/account/{mira}/groups/{cms}", [O, X, O, O, X, O, X], WRITE, 204, no_body()),
        row("GET", "/iam/account/{mira}/managed-groups", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row("POST", "/iam/account/{mira}/managed-groups/{cms}", [O, O, O, O, O, O, X], WRITE, 201, no_body()),
        row("DELETE", "/iam/account/{mira}/managed-groups/{cms}", [O, O, O, O, O, O, X], WRITE, 204, no_body()),
        row("GET", "/iam/account/search", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row("GET", "/iam/account/find/bylabel?name=test", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/account/find/byemail?email=mira@example.org", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/account/find/byusername?username=mira", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row(
            "GET",
            "/iam/account/find/bycertsubject?certificateSubject=CN=mira",
            [O, O, X, X, O, O, X],
            READ,
            200,
            no_body(),
        ),
        row("GET", "/iam/account/find/bygroup/{cms}", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/account/find/notingroup/{cms}", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/account/find/byuuid/{mira}", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/account/find/byauthority?authority=admin", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/group/search", [X, X, X, X, X, X, X], READ, 200, no_body()),
        row("GET", "/iam/group/find/bylabel?name=test", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/group/find/byname?name=cms", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/group/find/unsubscribed/{mira}", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("POST", "/iam/group", [O, O, O, O, O, O, X], WRITE, 201, json!({ "name": "NEW" })),
        row("PUT", "/iam/group/{cms}", [O, X, O, O, X, O, X], WRITE, 200, json!({ "description": "All of it" })),
        row("GET", "/iam/group/{cms}/attributes", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row("PUT", "/iam/group/{cms}/attributes", [O, O, O, O, O, O, X], WRITE, 200, json!({ "name": "a" })),
        row("DELETE", "/iam/group/{cms}/attributes?name=a", [O, O, O, O, O, O, X], WRITE, 204, no_body()),
        row("GET", "/iam/group/{cms}/labels", [X, X, X, X, X, X, X], READ, 200, no_body()),
        row("PUT", "/iam/group/{cms}/labels", [O, O, O, O, O, O, X], WRITE, 200, label_body()),
        row("DELETE", "/iam/group/{cms}/labels?name=test", [O, O, O, O, O, O, X], WRITE, 204, no_body()),
        row("GET", "/iam/audit/events", [O, O, O, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/scope_policies", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/scope_policies/to_opa", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/scope_policies/{1}", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("POST", "/iam/scope_policies", [O, O, O, O, O, O, X], WRITE, 201, permit_scope("NEW")),
        row("PUT", "/iam/scope_policies/{1}", [O, O, O, O, O, O, X], WRITE, 204, permit_all()),
        row("DELETE", "/iam/scope_policies/{0}", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("GET", "/iam/api/exchange/policies", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("POST", "/iam/api/exchange/policies", [O, O, O, O, O, O, X], WRITE, 201, exchange()),
        row("DELETE", "/iam/api/exchange/policies/{0}", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("GET", "/iam/group/{cms}/group-managers", [O, X, X, X, X, O, X], READ, 200, no_body()),
        row("GET", "/iam/api/clients", [O, O, X, X, O, X, X], READ, 200, no_body()),
        row("POST", "/iam/api/clients", [O, O, O, O, O, X, X], WRITE, 201, client_body()),
        row("GET", "/iam/api/clients/{other}", [O, O, X, X, O, X, X], READ, 200, no_body()),
        row("PUT", "/iam/api/clients/{other}", [O, O, O, O, O, X, X], WRITE, 200, client_body()),
        row("DELETE", "/iam/api/clients/{nothing}", [O, O, O, O, O, X, X], WRITE, 404, no_body()),
        row("POST", "/iam/api/clients/{other}/secret", [O, O, O, O, O, X, X], WRITE, 201, no_body()),
        row("POST", "/iam/api/clients/{other}/rat", [O, O, O, O, O, X, X], WRITE, 201, no_body()),
        row("PATCH", "/iam/api/clients/{other}/disable", [O, O, O, O, O, X, X], WRITE, 200, no_body()),
        row("PATCH", "/iam/api/clients/{other}/enable", [O, O, O, O, O, X, X], WRITE, 200, no_body()),
        row("PATCH", "/iam/api/clients/{other}/revoke-refresh-tokens", [O, O, O, O, O, X, X], WRITE, 200, no_body()),
        row("PATCH", "/iam/api/clients/{other}/revoke-access-tokens", [O, O, O, O, O, X, X], WRITE, 200, no_body()),
        row("PATCH", "/iam/api/clients/{other}/reset-client", [O, O, O, O, O, X, X], WRITE, 200, no_body()),
        row("GET", "/iam/api/clients/{other}/owners", [O, O, X, X, O, X, X], READ, 200, no_body()),
        row("POST", "/iam/api/clients/{other}/owners/{mira}", [O, O, O, O, O, X, X], WRITE, 201, no_body()),
        row("DELETE", "/iam/api/clients/{other}/owners/{mira}", [O, O, O, O, O, X, X], WRITE, 204, no_body()),
        row("GET", "/iam/api/search/clients?search=other", [O, O, X, X, O, X, X], READ, 200, no_body()),
        row("GET", "/api/clients", [O, O, X, X, O, X, X], READ, 200, no_body()),
        row("GET", "/iam/account/me/clients", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("GET", "/iam/account/{mira}/clients", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("GET", "/iam/api/access-tokens", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("DELETE", "/iam/api/access-tokens/{nothing}", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("GET", "/iam/api/refresh-tokens", [O, O, X, X, O, O, X], READ, 200, no_body()),
        row("DELETE", "/iam/api/refresh-tokens", [O, O, O, O, O, O, X], WRITE, 204, no_body()),
        row("GET", "/iam/api/refresh-tokens/{nothing}", [O, O, X, X, O, O, X], READ, 404, no_body()),
        row("DELETE", "/iam/api/refresh-tokens/{nothing}", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("GET", "/api/tokens/access", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("GET", "/api/tokens/refresh", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("GET", "/api/tokens/refresh/{nothing}", [X, X, X, X, X, X, X], SELF, 404, no_body()),
        row("DELETE", "/api/tokens/refresh/{nothing}", [X, X, X, X, X, X, X], SELF, 404, no_body()),
        row("GET", "/iam/api/approved", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("GET", "/iam/api/approved/{nothing}", [X, X, X, X, X, X, X], SELF, 404, no_body()),
        row("DELETE", "/iam/api/approved/{nothing}", [X, X, X, X, X, X, X], SELF, 404, no_body()),
        row("GET", "/api/approved", [X, X, X, X, X, X, X], SELF, 200, no_body()),
        row("GET", "/api/approved/{nothing}", [X, X, X, X, X, X, X], SELF, 404, no_body()),
        row("DELETE", "/api/approved/{nothing}", [X, X, X, X, X, X, X], SELF, 404, no_body()),
        row("GET", "/iam/api/scopes", [X, X, X, X, X, X, X], READ, 200, no_body()),
        row("POST", "/iam/api/scopes", [O, O, O, O, O, O, X], WRITE, 200, json!({ "value": "NEW" })),
        row("GET", "/iam/api/scopes/{1}", [X, X, X, X, X, X, X], READ, 200, no_body()),
        row("PUT", "/iam/api/scopes/{1}", [O, O, O, O, O, O, X], WRITE, 200, json!({ "defaultScope": true })),
        row("DELETE", "/iam/api/scopes/{nothing}", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
        row("GET", "/api/scopes", [X, X, X, X, X, X, X], READ, 200, no_body()),
        row("POST", "/api/scopes", [O, O, O, O, O, O, X], WRITE, 200, json!({ "value": "NEW" })),
        row("GET", "/api/scopes/{1}", [X, X, X, X, X, X, X], READ, 200, no_body()),
        row("PUT", "/api/scopes/{1}", [O, O, O, O, O, O, X], WRITE, 200, json!({ "defaultScope": true })),
        row("DELETE", "/api/scopes/{nothing}", [O, O, O, O, O, O, X], WRITE, 404, no_body()),
    ]
}

/// Returns the expected status and error code of a denial: without credentials, in a browser, or with insufficient
/// scope.
fn expected_denial(caller: TestCaller) -> (u16, &'static str) {
    match caller {
        TestCaller::Anonymous => (401, "unauthorized"),
        TestCaller::Session(_) => (403, "access_denied"),
        TestCaller::ClientToken(_) | TestCaller::UserToken(..) => (403, "insufficient_scope"),
    }
}

#[tokio::test]
async fn each_operation_admits_the_same_callers_as_indigo_iam() {
    let fixture = Fixture::with_roles();
    fixture.create_other_client("other");
    let mut counter = 0;
    for row in rows() {
        let path = row.path.replace("{mira}", &MIRA.to_string()).replace("{cms}", &CMS.to_string());
        let path = path.replace(['{', '}'], "");
        let [user, manager, reader, auditor, allowed, clients, administrator] = row.allowed_roles;
        let is_self_service = row.scope.is_empty() || row.scope == SELF;
        // A token is authorized only by its scopes, regardless of its user. An administrator's token without the scope
        // is denied.
        for (caller, is_allowed) in [
            (TestCaller::Anonymous, false),
            (TestCaller::Session(USER), user),
            (TestCaller::Session(MANAGER), manager),
            (TestCaller::Session(READER), reader),
            (TestCaller::Session(AUDITOR), auditor),
            (TestCaller::Session(USER_ADMIN), allowed),
            (TestCaller::Session(CLIENT_ADMIN), clients),
            (TestCaller::Session(ADMIN), administrator),
            (TestCaller::ClientToken("openid"), false),
            (TestCaller::ClientToken(if row.scope.is_empty() { "openid" } else { row.scope }), !is_self_service),
            (TestCaller::UserToken(ADMIN, "openid"), user && row.scope != SELF),
            (TestCaller::UserToken(ADMIN, if row.scope.is_empty() { "openid" } else { row.scope }), true),
        ] {
            counter += 1;
            let body = if row.body.is_null() { String::new() } else { row.body.to_string() };
            let response =
                fixture.send(caller, row.method, &path, &[], &body.replace("NEW", &format!("g{counter}"))).await;
            let described = format!("{} {path} by {caller:?}: {} {}", row.method, response.status, response.text);
            if is_allowed {
                assert_eq!(response.status, row.status, "{described}");
                // Undo the change, which the next caller would otherwise find already applied.
                if row.path.contains("authority=ROLE_READER") || row.path.contains("managed-groups/") {
                    let undo = if row.method == "POST" { "DELETE" } else { "POST" };
                    fixture.call_as_admin(undo, &path, &Value::Null).await;
                }
            } else {
                let (status, error) = expected_denial(caller);
                assert_eq!((response.status, response.json()["error"].as_str()), (status, Some(error)), "{described}");
                assert_eq!(
                    response.headers.contains_key("www-authenticate"),
                    !matches!(caller, TestCaller::Session(_)),
                    "{described}"
                );
            }
        }
    }
}

#[tokio::test]
async fn permission_table_covers_every_operation() {
    let rows = rows();
    let to_template = |path: &str| -> Vec<String> {
        let parts = path.split('?').next().unwrap_or_default().split('/');
        parts.map(|part| if part.starts_with('{') { "{}".to_owned() } else { part.to_owned() }).collect()
    };
    let has_row = |method: &str, path: &str| {
        rows.iter().any(|row| row.method == method && to_template(row.path) == to_template(path))
    };
    for (method, path, requires) in crate::routes().declared() {
        use woad_http::RequirementKind::{OptionalAuth, Public};
        // Only the user can change their own password, regardless of other permissions. A proxy also needs a client
        // secret, and is tested in tests/tests/voms/proxy_api.rs.
        let is_exempt =
            matches!(requires, Public | OptionalAuth) || ["/iam/password-update", "/iam/proxycert"].contains(&path);
        assert_eq!(has_row(method.as_str(), path), !is_exempt, "{method} {path}");
    }
}
