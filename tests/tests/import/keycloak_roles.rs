//! Tests that the tokens of clients imported from Keycloak have no more roles than there, and that a loss is reported.

use anyhow::Result;
use serde_json::{Value, json};
use woad_tests::PASSWORD;

use crate::fixture::{Fixture, ImportReport, decode_jwt_part};
use crate::keycloak_export::SECRET;
use crate::keycloak_tokens::{mapper, roles_scope, sign_in};

fn limited_client(id: &str) -> Value {
    json!({
        "clientId": id, "secret": SECRET, "standardFlowEnabled": false, "directAccessGrantsEnabled": true,
        "fullScopeAllowed": false, "defaultClientScopes": ["roles"],
    })
}

fn realm(clients: &[Value], mappings: &Value) -> Value {
    let includes_api = json!({ "name": "api-user", "composites": { "client": { "api": ["write"] } } });
    json!({
        "realm": "x", "clients": clients, "scopeMappings": mappings, "clientScopes": [roles_scope()],
        "roles": {
            "realm": [{ "name": "admin" }, { "name": "staff" }, { "name": "vip" }, includes_api],
            "client": { "api": [{ "name": "write" }] },
        },
        "users": [{
            "username": "kai", "enabled": true, "realmRoles": ["admin", "staff"],
            "credentials": [{ "type": "password", "value": PASSWORD }],
        }],
    })
}

async fn import(fixture: &Fixture, realm: &Value) -> Result<ImportReport> {
    fixture.write_file("realm.json", realm.to_string())?;
    fixture.import("keycloak --export realm.json").await
}

/// Returns the realm roles of the access token and of the ID token.
async fn list_roles(fixture: &Fixture, client: &str) -> Result<[Value; 2]> {
    let tokens = sign_in(fixture, client, &[("scope", "openid")]).await?;
    let roles = |token| anyhow::Ok(decode_jwt_part(token, 1)?["realm_access"]["roles"].clone());
    Ok([roles(&tokens.access_token)?, roles(&tokens.id_token)?])
}

#[tokio::test]
async fn client_never_has_tokens_without_its_role_filter() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let many: Vec<String> = (0..100).map(|number| format!("role-of-department-{number:03}")).collect();
    let mut id_only = limited_client("id-only");
    id_only["defaultClientScopes"] = json!([]);
    id_only["protocolMappers"] = json!([mapper("usermodel-realm-role", "realm_access.roles", json!({}))]);
    id_only["protocolMappers"][0]["config"]["access.token.claim"] = "false".into();
    let clients = [limited_client("big"), limited_client("desk"), limited_client("api"), id_only];
    let mappings = json!([{ "client": "big", "roles": many }, { "client": "desk", "roles": ["admin", "api-user"] }]);
    let mut realm = realm(&clients, &mappings);
    let report = import(&fixture, &realm).await?;
    report.assert_line("altered", &["big", "is suspended, because its tokens would have more roles"])?;
    assert!(sign_in(&fixture, "big", &[]).await.is_err());
    report.assert_line("see to this", &["desk", "tokens lack the user's roles in api"])?;
    report.assert_line("see to this", &["id-only", "may have other roles"])?;
    assert_eq!(list_roles(&fixture, "id-only").await?, [Value::Null, Value::Null]);

    realm["scopeMappings"][1]["roles"] = json!(["staff"]);
    import(&fixture, &realm).await?.assert_line("kept", &["desk: claim realm_access", "differs from the source"])?;

    // The client's own record is enough, so an import that stops after it leaves no gap.
    let filter = json!({ "expression": "{'roles': ['staff']}", "type": "object", "destinations": ["access_token"] });
    let fields = json!({ "grant_types": ["password"], "scope": "openid", "keycloak_claims": true });
    let client =
        json!({ "id": "late", "secret": SECRET, "fields": fields, "role_filters": { "realm_access": filter } });
    fixture
        .call("POST", "/import", &json!({ "records": [{ "key": "client:late", "thing": { "client": client } }] }))
        .await?;
    assert_eq!(list_roles(&fixture, "late").await?[0], json!(["staff"]));
    fixture.cluster.finish().await
}

#[tokio::test]
async fn scope_roles_applies_only_if_it_is_defined_and_the_user_qualifies() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    for (id, required, expected) in [("a", "vip", Value::Null), ("b", "staff", json!(["admin", "staff"]))] {
        let mut client = limited_client(id);
        client["fullScopeAllowed"] = true.into();
        import(&fixture, &realm(&[client], &json!([{ "clientScope": "roles", "roles": [required] }]))).await?;
        assert_eq!(list_roles(&fixture, id).await?, [expected.clone(), expected]);
    }
    let mut realm = realm(&[limited_client("c")], &json!([{ "client": "c", "roles": ["staff"] }]));
    realm["clientScopes"] = json!([{ "name": "other" }]);
    import(&fixture, &realm).await?.assert_line("altered", &["no roles from the scope roles"])?;
    assert_eq!(list_roles(&fixture, "c").await?, [Value::Null, Value::Null]);
    fixture.cluster.finish().await
}
