//! Tests that owners gain no more through their clients than they may have themselves, and cannot undo what an
//! administrator set.

use serde_json::{Value, json};

use super::tests::{
    ANNA, BEN, anonymous_caller, register_client, session_caller, setup_with_registrants, update_client, web_metadata,
};
use super::*;
use crate::access;
use crate::authentication::session::testing::set_active;
use crate::clients::client::{self, ClientObject, ClientPatch, ClientSecret, RevocationScope};
use crate::ids::{ClientId, UserId};
use crate::realms::realm::ClientRegistrationPolicy;
use crate::testing::{id, root, vo};
use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule, UserSelector};
use crate::tokens::token::testing::TokenFixture;
use crate::users::user;

/// A scope that is open to registration.
const DATA_SCOPE: &str = "storage.read:/data";

/// A realm with one of Anna's clients.
struct OwnedClientFixture {
    base: TokenFixture,
    id: ClientId,
}

/// The metadata of a web client, with these members added or replaced.
fn web_with(overrides: &Value) -> Value {
    let mut metadata = web_metadata();
    metadata.as_object_mut().unwrap().extend(overrides.as_object().unwrap().clone());
    metadata
}

fn service_metadata(scope: &str) -> Value {
    json!({"grant_types": ["client_credentials"], "scope": scope})
}

impl OwnedClientFixture {
    fn setup() -> TokenFixture {
        let base = TokenFixture(setup_with_registrants(ClientRegistrationPolicy::Anyone));
        let introspects = ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() };
        base.add_client("storage", "storage.read:/ compute.read", introspects);
        base
    }

    fn new(base: TokenFixture, id: ClientId) -> Self {
        let secret = ClientSecret::from_random(&[1; 64]);
        base.transact(|tx| client::rotate_secret(tx, &vo(), &id, &secret, RevocationScope::SecretOnly, &root()))
            .unwrap();
        Self { base, id }
    }

    fn registered(metadata: &Value) -> Self {
        let base = Self::setup();
        let id = register_client(&base, &web_with(metadata), &session_caller(&base, ANNA)).unwrap().id;
        Self::new(base, id)
    }

    fn created_by_administrator(scope: &str, fields: ClientPatch) -> Self {
        let base = Self::setup();
        base.add_client("rucio", scope, fields);
        let fixture = Self::new(base, id("rucio"));
        fixture.add_owner(ANNA);
        fixture
    }

    fn add_owner(&self, user: UserId) {
        self.base.transact(|tx| add_owner(tx, &vo(), &self.id, user, &root())).unwrap();
    }

    fn remove_anna(&self) {
        self.base.transact(|tx| remove_owner(tx, &vo(), &self.id, ANNA, &root())).unwrap();
    }

    fn administer(&self, fields: Value) {
        let realm = self.base.realm();
        let patch = serde_json::from_value(fields).unwrap();
        self.base.transact(|tx| client::update(tx, &realm, &self.id, &patch, &root())).unwrap();
    }

    /// Anna's update; the error is the field that was rejected.
    fn update(&self, metadata: &Value) -> Result<ClientObject, &'static str> {
        match update_client(&self.base, &self.id, None, &web_with(metadata), &session_caller(&self.base, ANNA)) {
            Ok(changed) => Ok(changed.registration.client),
            Err(RegistrationError::Invalid(invalid)) => Err(invalid.field),
            Err(other) => panic!("{other}"),
        }
    }

    fn deny_storage_to(&self, user: UserId) {
        self.base
            .add_policy(PolicyRule::Deny, MatchingPolicy::Path, UserSelector::Account(user), Some(&["storage.read:/"]))
            .unwrap();
    }

    /// The scopes of a new token for the client itself; `None` if it gets no token.
    fn own_scopes(&self) -> Option<String> {
        let token = self
            .base
            .prepare_token(&self.base.authenticate_with_secret(self.id.as_str()).unwrap(), None, &[], None)
            .ok()?;
        let claims: Value = serde_json::from_slice(token.claims()).unwrap();
        Some(claims["scope"].as_str().unwrap_or_default().to_owned())
    }
}

#[test]
fn an_owner_cannot_add_client_credentials_to_a_scope_that_an_administrator_granted() {
    let public = json!({"grant_types": ["client_credentials"], "token_endpoint_auth_method": "none"});
    for before in [json!({}), public] {
        let client = OwnedClientFixture::registered(&json!({"scope": "openid"}));
        client.update(&before).unwrap();
        client.administer(json!({"scope": "openid iam:admin.write"}));
        let mut metadata = service_metadata("openid iam:admin.write");
        metadata["token_endpoint_auth_method"] = json!("client_secret_basic");
        assert_eq!(client.update(&metadata), Err("grant_types"), "{before}");
        metadata["scope"] = json!("openid");
        assert_eq!(client.update(&metadata).unwrap().grant_types, ["client_credentials"]);
    }
}

#[test]
fn the_policies_of_every_owner_limit_the_scopes_that_they_chose() {
    for denied in [ANNA, BEN] {
        let client = OwnedClientFixture::registered(&service_metadata("openid storage.read:/data"));
        client.add_owner(BEN);
        let earlier = client.base.issue_token(client.id.as_str());
        assert_eq!(client.base.introspect("storage", &earlier)["scope"], DATA_SCOPE);
        client.deny_storage_to(denied);
        assert_eq!(client.own_scopes().unwrap(), "openid");
        assert_eq!(client.base.introspect("storage", &earlier)["scope"], Value::Null);
        client.administer(json!({"scope": "openid storage.read:/data/raw"}));
        assert_eq!(client.own_scopes().unwrap(), "openid", "narrowing a scope does not exempt it");
    }
}

#[test]
fn a_client_keeps_only_granted_scopes_when_its_owner_leaves() {
    let suspend: fn(&OwnedClientFixture) = |client| set_active(&client.base, ANNA, false);
    for leave in [suspend, OwnedClientFixture::remove_anna] {
        let client = OwnedClientFixture::registered(&service_metadata(DATA_SCOPE));
        let earlier = client.base.issue_token(client.id.as_str());
        leave(&client);
        assert_eq!((client.own_scopes(), client.base.is_active(&earlier)), (None, false));
        client.administer(json!({"scope": "storage.read:/data compute.read"}));
        assert_eq!(client.own_scopes().unwrap(), "compute.read");
        assert!(client.base.is_active(&client.base.issue_token(client.id.as_str())));
        client.administer(json!({"owner_scope": ""}));
        assert_eq!(client.own_scopes().unwrap(), "storage.read:/data compute.read");
    }
}

#[test]
fn a_scope_that_an_owner_adds_to_an_exempt_client_is_limited() {
    let client = OwnedClientFixture::created_by_administrator("storage.read:/rucio", ClientPatch::default());
    client.update(&service_metadata("storage.read:/rucio storage.read:/data")).unwrap();
    client.deny_storage_to(ANNA);
    assert_eq!(client.own_scopes().unwrap(), "storage.read:/rucio");
    set_active(&client.base, ANNA, false);
    assert_eq!(client.own_scopes().unwrap(), "storage.read:/rucio");
}

#[test]
fn an_owner_cannot_exempt_a_client_from_the_audience_check() {
    let scopes = "storage.read:/ storage.read:/data";
    let client = OwnedClientFixture::created_by_administrator(scopes, ClientPatch::default());
    client.base.add_client("wiki", "openid", ClientPatch { restrict_access: Some(true), ..ClientPatch::default() });
    let reaches_wiki = || {
        let service = client.base.authenticate_with_secret("rucio").unwrap();
        client.base.prepare_token(&service, None, &["wiki"], None).is_ok()
    };
    assert!(reaches_wiki());
    client.administer(json!({"owner_scope": DATA_SCOPE}));
    assert_eq!(client.update(&service_metadata("storage.read:/")), Err("scope"));
    let resent = client.update(&service_metadata(scopes)).unwrap();
    assert_eq!(resent.owner_scope, DATA_SCOPE, "although an exempt scope covers it");
    assert!(!reaches_wiki());
}

#[test]
fn approving_an_orphaned_client_does_not_revive_its_own_tokens() {
    let mut metadata = service_metadata(DATA_SCOPE);
    metadata["client_name"] = json!("oidc-agent:tool");
    let client = OwnedClientFixture::registered(&metadata);
    client.remove_anna();
    client.base.commit(|tx| {
        let stored = client::get(tx, &vo(), &client.id).unwrap().unwrap();
        claim(tx, &stored, BEN).unwrap();
    });
    assert_eq!(client.base.store.with_view(|view| list_owners(view, &vo(), &client.id)).unwrap(), [BEN]);
    assert_eq!(client.own_scopes(), None);
    client.add_owner(BEN);
    assert_eq!(client.own_scopes().unwrap(), DATA_SCOPE);
}

#[test]
fn an_owners_update_keeps_what_an_administrator_set() {
    let settings = json!({
        "code_challenge_method": "S256", "id_token_signed_response_alg": "ES256", "userinfo_signed_response_alg": "ES256",
        "backchannel_logout_uri": "https://rp.example/logout", "scope": "openid",
    });
    let registered = OwnedClientFixture::registered(&json!({}));
    registered.administer(settings.clone());
    let created =
        OwnedClientFixture::created_by_administrator("openid", serde_json::from_value(settings.clone()).unwrap());
    for client in [&registered, &created] {
        let updated = json!(client.update(&json!({"client_description": "New"})).unwrap());
        assert_eq!(updated["client_description"], "New");
        for (name, value) in settings.as_object().unwrap() {
            assert_eq!(updated[name], *value, "{name}");
        }
        client.update(&settings).unwrap();
        assert_eq!(client.update(&json!({"code_challenge_method": "plain"})), Err("code_challenge_method"));
        client.administer(
            json!({"token_endpoint_auth_method": "private_key_jwt", "jwks_uri": "https://rp.example/keys"}),
        );
        assert_eq!(client.update(&json!({"token_endpoint_auth_method": "none"})), Err("token_endpoint_auth_method"));
    }
    assert_eq!(registered.update(&json!({"scope": "openid email"})).unwrap().scope, "openid");
    registered.administer(json!({"locked_fields": []}));
    let unlocked = registered.update(&json!({"scope": "openid email", "token_endpoint_auth_method": "none"})).unwrap();
    assert_eq!((unlocked.scope.as_str(), unlocked.code_challenge_method), ("openid email", None));
}

#[test]
fn an_owner_cannot_restore_a_grant_type_that_an_administrator_removed() {
    let two_grants_metadata = json!({"grant_types": ["authorization_code", "client_credentials"], "scope": DATA_SCOPE});
    let client = OwnedClientFixture::registered(&two_grants_metadata);
    client.administer(json!({"grant_types": ["authorization_code"]}));
    assert_eq!(client.update(&two_grants_metadata).unwrap().grant_types, ["authorization_code"]);
}

#[test]
fn pairwise_subjects_reach_a_client_only_through_the_host_of_its_sector() {
    let pairwise_metadata = |uri: &str| json!({"subject_type": "pairwise", "redirect_uris": [uri]});
    let client = OwnedClientFixture::registered(&service_metadata(DATA_SCOPE));
    let earlier = client.base.issue_token(client.id.as_str());
    assert_eq!(client.update(&pairwise_metadata("https://shop.example/a")).unwrap().pairwise_sector, "shop.example");
    client.update(&pairwise_metadata("https://shop.example/b")).unwrap();
    for uri in ["https://other.example/cb", "http://127.0.0.1/cb"] {
        assert_eq!(client.update(&json!({"redirect_uris": [uri]})), Err("redirect_uris"));
    }
    assert!(!client.base.is_active(&earlier), "joining a sector revokes earlier grants");
    let mut logout = pairwise_metadata("https://shop.example/a");
    logout["backchannel_logout_uri"] = json!("https://other.example/logout");
    assert_eq!(client.update(&logout), Err("backchannel_logout_uri"));
    let mut device = pairwise_metadata("https://shop.example/a");
    device["grant_types"] = json!(["urn:ietf:params:oauth:grant-type:device_code"]);
    assert_eq!(client.update(&device), Err("grant_types"));
    assert!(register_client(&client.base, &device, &anonymous_caller()).is_err());
}

#[test]
fn the_registration_token_does_not_help_an_owner_who_is_blocked_or_removed() {
    let base = OwnedClientFixture::setup();
    let registered =
        register_client(&base, &web_with(&service_metadata(DATA_SCOPE)), &session_caller(&base, ANNA)).unwrap();
    let client = OwnedClientFixture::new(base, registered.id);
    let update = |scope| {
        update_client(&client.base, &client.id, Some(&registered.token), &service_metadata(scope), &anonymous_caller())
            .map(drop)
    };
    client.administer(json!({"scope": "storage.read:/data compute.read"}));
    let earlier = client.base.issue_token(client.id.as_str());
    set_active(&client.base, ANNA, false);
    update("compute.read").unwrap();
    assert!(!client.base.is_active(&earlier));
    update(DATA_SCOPE).unwrap();
    client.remove_anna();
    assert_eq!(update(DATA_SCOPE), Err(RegistrationError::InvalidToken));
}

#[test]
fn resending_a_registration_keeps_a_scope_that_an_administrator_narrowed() {
    let registration = service_metadata("openid storage.read:/data");
    let client = OwnedClientFixture::registered(&registration);
    client.administer(json!({"scope": "openid storage.read:/data/public"}));
    assert_eq!(client.update(&registration).unwrap().scope, "openid storage.read:/data/public");
}

#[test]
fn a_registration_access_token_cannot_take_over_a_privileged_client() {
    for privileges in
        [json!({"scope": "openid iam:admin.write"}), json!({"scope": "openid", "role_audiences": ["storage"]})]
    {
        let base = OwnedClientFixture::setup();
        let registered = register_client(&base, &web_metadata(), &session_caller(&base, ANNA)).unwrap();
        let client = OwnedClientFixture::new(base, registered.id);
        let base = &client.base;
        let by_token = ManagementRequest { id: &client.id, token: Some(&registered.token) };
        client.administer(privileges.clone());
        for (field, value) in [
            ("token_endpoint_auth_method", json!("none")),
            ("redirect_uris", json!(["https://other.example/cb"])),
            ("grant_types", json!(["authorization_code", "urn:ietf:params:oauth:grant-type:device_code"])),
        ] {
            let metadata = web_with(&json!({"scope": privileges["scope"], field: value}));
            let result = update_client(base, &client.id, by_token.token, &metadata, &anonymous_caller());
            assert!(matches!(result, Err(RegistrationError::Invalid(invalid)) if invalid.field == field), "{field}");
        }
        let is_privileged =
            base.store.with_view(|view| access::is_privileged_user(view, &user::get(view, &vo(), ANNA)?.unwrap()));
        assert_eq!(is_privileged, Ok(true));
        let ben = session_caller(base, BEN);
        assert_eq!(base.transact(|tx| redeem(tx, &vo(), by_token, &ben)), Err(RegistrationError::Privileged));
        assert_eq!(
            base.transact(|tx| remove(tx, &vo(), by_token, &anonymous_caller())),
            Err(RegistrationError::Privileged)
        );
        let anna = session_caller(base, ANNA);
        assert_eq!(base.transact(|tx| remove(tx, &vo(), ManagementRequest { token: None, ..by_token }, &anna)), Ok(()));
    }
}

#[test]
fn consent_makes_no_user_the_owner_of_a_privileged_client() {
    let client = OwnedClientFixture::registered(&json!({"client_name": "oidc-agent:tool"}));
    client.remove_anna();
    client.administer(json!({"scope": "openid iam:admin.write"}));
    client.base.commit(|tx| {
        let stored = client::get(tx, &vo(), &client.id).unwrap().unwrap();
        claim(tx, &stored, BEN).unwrap();
    });
    assert_eq!(client.base.store.with_view(|view| list_owners(view, &vo(), &client.id)).unwrap(), []);
}

#[test]
fn a_registration_access_token_cannot_remove_the_scope_that_makes_its_client_privileged() {
    let base = OwnedClientFixture::setup();
    let registered = register_client(&base, &web_metadata(), &session_caller(&base, ANNA)).unwrap();
    let client = OwnedClientFixture::new(base, registered.id);
    client.administer(json!({"scope": "openid profile iam:admin.write"}));
    let set_scope = |scope| {
        update_client(
            &client.base,
            &client.id,
            Some(&registered.token),
            &web_with(&json!({"scope": scope})),
            &anonymous_caller(),
        )
    };
    assert!(matches!(set_scope("openid"), Err(RegistrationError::Invalid(invalid)) if invalid.field == "scope"));
    assert!(set_scope("openid iam:admin.write").is_ok());
}

#[test]
fn an_owner_cannot_set_or_clear_forward_auth_origins() {
    let chosen = json!({"forward_auth_origins": ["https://anna.example"], "scope": "openid"});
    let owned = OwnedClientFixture::registered(&chosen);
    assert!(owned.update(&chosen).unwrap().forward_auth_origins.is_empty());

    owned.administer(json!({"forward_auth_origins": ["https://wiki.example"]}));
    let (realm, anna) = (owned.base.realm(), session_caller(&owned.base, ANNA));
    for fields in [chosen, json!({"forward_auth_origins": [], "scope": "openid"})] {
        assert_eq!(owned.update(&fields).unwrap().forward_auth_origins, ["https://wiki.example"]);
        let patch: ClientPatch = serde_json::from_value(fields).unwrap();
        assert!(owned.base.store.run(|tx| client::update(tx, &realm, &owned.id, &patch, &anna)).is_err());
    }
}

#[test]
fn removing_an_owner_revokes_the_registration_token_of_a_client_without_owner_scopes() {
    let base = OwnedClientFixture::setup();
    let registered = register_client(&base, &web_metadata(), &session_caller(&base, ANNA)).unwrap();
    let client = OwnedClientFixture { base, id: registered.id.clone() };
    client.administer(json!({"owner_scope": ""}));
    let is_valid = || {
        client.base.store.with_view(|view| is_registration_token(view, &vo(), &client.id, &registered.token)).unwrap()
    };
    assert!(is_valid());
    client.remove_anna();
    assert!(!is_valid());
}
