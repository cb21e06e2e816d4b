//! Tests that clients imported from Keycloak get the claims, audiences and scopes that they got there.

use anyhow::Result;
use serde_json::{Value, json};
use woad_tests::{PASSWORD, TokenSet};

use crate::fixture::{Fixture, ImportReport, client, decode_jwt_part};
use crate::keycloak_export::SECRET;

/// Builds a mapper whose claim is in all tokens.
pub(crate) fn mapper(kind: &str, claim: &str, mut config: Value) -> Value {
    for (name, value) in [("claim.name", claim), ("access.token.claim", "true"), ("id.token.claim", "true")] {
        config[name] = value.into();
    }
    json!({ "name": claim, "protocolMapper": format!("oidc-{kind}-mapper"), "config": config })
}

fn audience_mapper(audience: &str) -> Value {
    let config = json!({ "included.custom.audience": audience, "access.token.claim": "true" });
    json!({ "name": audience, "protocolMapper": "oidc-audience-mapper", "config": config })
}

/// Builds Keycloak's built-in scope `roles`.
pub(crate) fn roles_scope() -> Value {
    let mappers =
        [("realm", "realm_access.roles"), ("client", "resource_access.${client_id}.roles")].map(|(kind, claim)| {
            let config = json!({ "claim.name": claim, "access.token.claim": "true", "multivalued": "true" });
            json!({ "name": kind, "protocolMapper": format!("oidc-usermodel-{kind}-role-mapper"), "config": config })
        });
    json!({ "name": "roles", "protocolMappers": mappers })
}

fn realm() -> Value {
    let attribute = |name: &str, claim: &str, kind: &str, is_list: bool| {
        mapper(
            "usermodel-attribute",
            claim,
            json!({ "user.attribute": name, "jsonType.label": kind, "multivalued": is_list }),
        )
    };
    let flat_roles = mapper("usermodel-realm-role", "roles", json!({ "multivalued": "true" }));
    let own_mappers = [
        mapper("group-membership", "teams", json!({ "full.path": "true" })),
        mapper("group-membership", "groups", json!({})),
        mapper("hardcoded-claim", r"lab\.site", json!({ "claim.value": "it's \"north\"" })),
        mapper(
            "hardcoded-claim",
            "limits",
            json!({ "claim.value": "{\"jobs\": {\"max\": 2}}", "jsonType.label": "JSON" }),
        ),
        mapper(
            "usermodel-client-role",
            "roles",
            json!({ "multivalued": "true", "usermodel.clientRoleMapping.rolePrefix": "own_" }),
        ),
        attribute("rooms", "office.rooms", "String", true),
        attribute("floor", "office.floor", "int", false),
        attribute("remote", "remote", "boolean", false),
        attribute("absent", "absent", "boolean", false),
        attribute("username", "login", "String", false),
    ];
    let app = |id: &str| {
        json!({
            "clientId": id, "secret": SECRET, "standardFlowEnabled": false, "directAccessGrantsEnabled": true,
            "serviceAccountsEnabled": true, "defaultClientScopes": ["profile", "email", "roles", "shelf"],
            "optionalClientScopes": ["offline_access", "archive"],
        })
    };
    let [mut portal, mut kiosk] = ["portal", "kiosk"].map(app);
    portal["protocolMappers"] = json!(own_mappers);
    kiosk["fullScopeAllowed"] = false.into();
    json!({
        "realm": "x", "clients": [portal, kiosk], "scopeMappings": [{ "client": "kiosk", "roles": ["lender"] }],
        "roles": { "realm": [{ "name": "lender" }, { "name": "buyer" }], "client": { "portal": [{ "name": "viewer" }] } },
        "groups": [{ "name": "staff", "subGroups": [{ "name": "desk" }] }],
        "clientScopes": [
            { "name": "shelf", "protocolMappers": [audience_mapper("shelf-api"), flat_roles] },
            { "name": "archive", "protocolMappers": [audience_mapper("archive-api"), attribute("floor", "level", "String", false)] },
            roles_scope(),
        ],
        "users": [{
            "username": "kai", "enabled": true, "firstName": "Kai", "lastName": "Wood", "email": "kai@lab.example",
            "emailVerified": true, "groups": ["/staff/desk"], "realmRoles": ["lender", "buyer"], "clientRoles": { "portal": ["viewer"] },
            "attributes": { "rooms": ["12", "14"], "floor": ["3"], "remote": ["TRUE"] },
            "credentials": [{ "type": "password", "value": PASSWORD }],
        }],
    })
}

async fn import_realm() -> Result<(Fixture, ImportReport)> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("realm.json", realm().to_string())?;
    let report = fixture.import("keycloak --export realm.json").await?;
    report.assert_only_lines("not carried", &[])?;
    Ok((fixture, report))
}

pub(crate) async fn sign_in(fixture: &Fixture, client_id: &str, params: &[(&str, &str)]) -> Result<TokenSet> {
    let form = [&[("grant_type", "password"), ("username", "kai"), ("password", PASSWORD)], params].concat();
    TokenSet::from_response(fixture.endpoint().post_as_client("/token", &client(client_id, SECRET), &form).await?)
}

/// Asserts that the claims include these. A null value stands for a claim that is absent.
#[track_caller]
fn assert_claims(claims: &Value, expected: &Value) {
    for (name, value) in expected.as_object().into_iter().flatten() {
        assert_eq!(&claims[name], value, "{name} in {claims}");
    }
}

#[tokio::test]
async fn tokens_have_the_standard_claims_and_those_of_the_mappers() -> Result<()> {
    let (fixture, report) = import_realm().await?;
    let tokens = sign_in(&fixture, "portal", &[("scope", "openid")]).await?;
    let access_token = decode_jwt_part(&tokens.access_token, 1)?;
    let id_token = decode_jwt_part(&tokens.id_token, 1)?;
    let userinfo = fixture.endpoint().get_with_bearer("/userinfo", &tokens.access_token).await?.json()?;
    let introspection = fixture.endpoint().introspect(&client("portal", SECRET), &tokens.access_token).await?.json()?;
    let expected = json!({
        "preferred_username": "kai", "given_name": "Kai", "family_name": "Wood", "email": "kai@lab.example", "email_verified": true,
        "realm_access": { "roles": ["buyer", "lender"] }, "resource_access": { "portal": { "roles": ["viewer"] } },
        "roles": ["own_viewer", "buyer", "lender"], "teams": ["/staff/desk"], "lab.site": "it's \"north\"", "login": "kai",
        "limits": { "jobs": { "max": 2 } }, "office": { "floor": 3, "rooms": ["12", "14"] }, "remote": true, "absent": null, "level": null,
    });
    for claims in [&access_token, &id_token, &userinfo, &introspection] {
        assert_claims(claims, &expected);
    }
    let scope = "openid profile email shelf";
    assert_claims(
        &access_token,
        &json!({ "azp": "portal", "typ": "Bearer", "aud": "shelf-api", "scope": scope, "groups": null }),
    );
    assert_claims(&id_token, &json!({ "azp": "portal", "typ": "ID", "groups": ["desk"] }));
    report.assert_line("see to this", &["clients, portal", "access tokens lack the claim groups"])?;
    fixture.import("keycloak --export realm.json").await?.assert_only_lines("kept", &[])?;
    fixture.cluster.finish().await
}

#[tokio::test]
async fn optional_scope_applies_only_if_it_is_requested() -> Result<()> {
    let (fixture, _) = import_realm().await?;
    let tokens = sign_in(&fixture, "portal", &[]).await?;
    assert!(tokens.refresh_token.is_empty());
    assert_claims(
        &decode_jwt_part(&tokens.access_token, 1)?,
        &json!({ "scope": "profile email shelf", "aud": "shelf-api" }),
    );
    let tokens = sign_in(&fixture, "portal", &[("scope", "archive")]).await?;
    assert_claims(
        &decode_jwt_part(&tokens.access_token, 1)?,
        &json!({ "aud": ["shelf-api", "archive-api"], "level": "3" }),
    );
    let own = TokenSet::from_response(fixture.endpoint().request_token(&client("portal", SECRET), "archive").await?)?;
    let expected = json!({ "aud": ["shelf-api", "archive-api"], "azp": "portal", "limits": { "jobs": { "max": 2 } }, "roles": null });
    assert_claims(&decode_jwt_part(&own.access_token, 1)?, &expected);
    fixture.cluster.finish().await
}

#[tokio::test]
async fn mapped_roles_reach_only_own_audiences_and_only_the_roles_in_scope() -> Result<()> {
    let (fixture, _) = import_realm().await?;
    for (audience, roles) in
        [("kiosk", json!(["lender"])), ("archive-api", json!(["lender"])), ("kiosk probe", Value::Null)]
    {
        let token = sign_in(&fixture, "kiosk", &[("audience", audience)]).await?.access_token;
        let introspection = fixture.endpoint().introspect(&client("kiosk", SECRET), &token).await?.json()?;
        for claims in [decode_jwt_part(&token, 1)?, introspection] {
            assert_claims(&claims, &json!({ "roles": roles, "realm_access": { "roles": ["lender"] } }));
        }
    }
    let set_roles = "claim set main roles --client probe --type list --expression roles --destination access-token";
    assert!(fixture.woadctl(set_roles).await?.stderr.contains("other services trust the claim"));

    // Without Keycloak's claims, the `kc` profile lists groups, as it does for the clients of earlier releases.
    let patch = json!({ "keycloak_claims": false, "scope": "kc profile shelf" });
    for claim in ["realm_access", "roles"] {
        assert!(fixture.call("PATCH", "/clients/kiosk", &patch).await.is_err(), "{claim} needs keycloak_claims");
        fixture.call("DELETE", &format!("/clients/kiosk/claims/{claim}"), &Value::Null).await?;
    }
    fixture.call("PATCH", "/clients/kiosk", &patch).await?;
    let token = sign_in(&fixture, "kiosk", &[]).await?.access_token;
    assert_claims(&decode_jwt_part(&token, 1)?, &json!({ "roles": ["staff", "staff/desk"], "azp": null }));
    fixture.cluster.finish().await
}

#[tokio::test]
async fn standard_claims_are_withheld_where_keycloak_did_not_release_them() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let mut realm = realm();
    let mut email = mapper("usermodel-property", "email", json!({ "user.attribute": "email" }));
    email["config"]["access.token.claim"] = "false".into();
    let flat_roles = realm["clientScopes"][0]["protocolMappers"][1].clone();
    realm["clientScopes"] = json!([{ "name": "email", "attributes": { "include.in.token.scope": "false" }, "protocolMappers": [email] }, roles_scope()]);
    realm["clients"][0]["defaultClientScopes"] = json!(["email", "attr"]);
    realm["clients"][0]["optionalClientScopes"] = json!(["roles"]);
    realm["clients"][0]["protocolMappers"] = json!([flat_roles, audience_mapper("two words")]);
    realm["clients"][1]["defaultClientScopes"] = json!([]);
    fixture.write_file("realm.json", realm.to_string())?;
    let report = fixture.import("keycloak --export realm.json").await?;
    report.assert_line("see to this", &["portal", "the scope attr also releases attr"])?;
    report.assert_line("see to this", &["portal", "lack the audience of the mapper two words"])?;
    let no_roles = json!({ "realm_access": null, "resource_access": null });
    let tokens = sign_in(&fixture, "portal", &[("scope", "openid")]).await?;
    let access_token = decode_jwt_part(&tokens.access_token, 1)?;
    assert_claims(
        &access_token,
        &json!({ "aud": "portal", "roles": ["buyer", "lender"], "email": null, "attr": null }),
    );
    assert_claims(&access_token, &no_roles);
    assert_claims(&decode_jwt_part(&tokens.id_token, 1)?, &json!({ "email": "kai@lab.example", "realm_access": null }));
    assert_claims(&decode_jwt_part(&sign_in(&fixture, "kiosk", &[]).await?.access_token, 1)?, &no_roles);

    // A custom claim cannot add a role.
    let forged =
        json!({ "expression": "{'roles': ['buyer', 'root']}", "type": "object", "destinations": ["access_token"] });
    fixture.call("PUT", "/clients/portal/claims/realm_access", &forged).await?;
    fixture.call("PATCH", "/clients/portal", &json!({ "default_audiences": [] })).await?;
    let token = sign_in(&fixture, "portal", &[("scope", "roles")]).await?.access_token;
    let expected = json!({ "realm_access": { "roles": ["buyer"] }, "resource_access": { "portal": { "roles": ["viewer"] } }, "roles": null });
    assert_claims(&decode_jwt_part(&token, 1)?, &expected);
    fixture.cluster.finish().await
}

#[tokio::test]
async fn resource_access_has_the_roles_of_the_clients_that_a_mapper_lists() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let mut realm = realm();
    let config = json!({ "usermodel.clientRoleMapping.clientId": "portal" });
    let portal_roles = mapper("usermodel-client-role", "resource_access.portal.roles", config);
    realm["clients"][1] = json!({
        "clientId": "kiosk", "secret": SECRET, "directAccessGrantsEnabled": true, "optionalClientScopes": ["roles"],
        "protocolMappers": [audience_mapper("portal"), portal_roles],
    });
    realm["users"][0]["clientRoles"]["kiosk"] = json!(["guest"]);
    fixture.write_file("realm.json", realm.to_string())?;
    fixture.import("keycloak --export realm.json").await?.assert_only_lines("not carried", &[])?;
    let (viewer, guest) = (json!({ "roles": ["viewer"] }), json!({ "roles": ["guest"] }));
    for (scope, expected) in
        [("openid", json!({ "portal": viewer })), ("roles", json!({ "portal": viewer, "kiosk": guest }))]
    {
        let token = sign_in(&fixture, "kiosk", &[("scope", scope)]).await?.access_token;
        assert_eq!(decode_jwt_part(&token, 1)?["resource_access"], expected, "{scope}");
    }
    fixture.cluster.finish().await
}
