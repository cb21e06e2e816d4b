//! Tests of which callers may register and manage clients.

use std::net::IpAddr;

use raft_store_core::{StoreError, TxDecision};
use serde_json::{Value, json};

use super::*;
use crate::access::Caller;
use crate::authentication::session::testing::create_user;
use crate::authentication::session::{self, Amr, SessionParams};
use crate::clients::client::{self, AuthMethod, ClientPatch, ClientSecret};
use crate::ids::{ClientId, UserId};
use crate::opaque_token::{OpaqueToken, TokenHash};
use crate::realms::realm::{self, ClientRegistrationPolicy};
use crate::testing::{TestRealm, new_realm, root, vo};
use crate::users::user;

pub(super) const ANNA: UserId = UserId([1; 16]);
pub(super) const BEN: UserId = UserId([2; 16]);

/// Creates a realm with the users Anna and Ben, in which these registrants may register clients.
pub(super) fn setup_with_registrants(actor: ClientRegistrationPolicy) -> TestRealm {
    let mut realm = new_realm("vo");
    realm.settings.client_registration = actor;
    realm.settings.registration_scopes = "storage.read:/data".into();
    let fixture = TestRealm::from_realm(&realm);
    create_user(&fixture, ANNA, "anna", None);
    create_user(&fixture, BEN, "ben", None);
    fixture
}

pub(super) fn anonymous_from(ip: &str) -> Caller {
    Caller::anonymous(Some(ip.parse::<IpAddr>().unwrap()), "r")
}

pub(super) fn anonymous_caller() -> Caller {
    anonymous_from("192.0.2.1")
}

pub(super) fn session_caller(fixture: &TestRealm, actor: UserId) -> Caller {
    let hash = TokenHash::digest(&[&actor.0[..], &fixture.revision().0.to_be_bytes()].concat());
    let seed = SessionParams { hash, amr: vec![Amr::Password], ip: None, user_agent: String::new() };
    let started = fixture.store.run(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let user = user::get(tx, &vo(), actor)?.unwrap();
        session::start_session(tx, &realm, user, &seed, None).map(TxDecision::Commit)
    });
    Caller::session(&started.unwrap(), None, "r")
}

fn new_credentials(n: u64) -> NewCredentials {
    let bytes: [u8; 32] = [n.to_be_bytes(); 4].concat().try_into().unwrap();
    NewCredentials { secret: ClientSecret::from_random(&[7; 64]), token: OpaqueToken::from_random(&bytes) }
}

pub(super) fn web_metadata() -> Value {
    json!({"client_name": "Portal", "redirect_uris": ["https://rp.example/cb"]})
}

/// A client that was registered, and its registration access token.
pub(super) struct TestClient {
    pub(super) id: ClientId,
    pub(super) token: String,
    pub(super) registration: RegisteredClient,
}

pub(super) fn register_client(
    fixture: &TestRealm,
    metadata: &Value,
    caller: &Caller,
) -> Result<TestClient, RegistrationError> {
    let metadata: ClientMetadata = serde_json::from_value(metadata.clone()).unwrap();
    let number = fixture.revision().0;
    let id = ClientId::from_random([number.to_be_bytes(); 2].concat().try_into().unwrap());
    let credentials = new_credentials(number);
    let realm = fixture.realm();
    let registration = fixture.transact(|tx| register(tx, &realm, &id, &metadata, &credentials, caller))?;
    Ok(TestClient { id, token: credentials.token.reveal().to_owned(), registration })
}

pub(super) fn update_client(
    fixture: &TestRealm,
    id: &ClientId,
    token: Option<&str>,
    changes: &Value,
    caller: &Caller,
) -> Result<TestClient, RegistrationError> {
    let metadata: ClientMetadata = serde_json::from_value(changes.clone()).unwrap();
    let credentials = new_credentials(fixture.revision().0);
    let realm = fixture.realm();
    let request = ManagementRequest { id, token };
    let registration = fixture.transact(|tx| replace(tx, &realm, request, &metadata, &credentials, caller))?;
    Ok(TestClient { id: id.clone(), token: credentials.token.reveal().to_owned(), registration })
}

fn try_read(
    fixture: &TestRealm,
    client: &TestClient,
    token: Option<&str>,
    caller: &Caller,
) -> Result<(), RegistrationError> {
    let request = ManagementRequest { id: &client.id, token };
    fixture.store.with_view(|view| load_authorized(view, &vo(), request, caller)).unwrap().map(drop)
}

fn client_owners(fixture: &TestRealm, client: &TestClient) -> Vec<UserId> {
    fixture.store.with_view(|view| list_owners(view, &vo(), &client.id)).unwrap()
}

#[test]
fn the_realm_setting_decides_who_may_register() {
    for (actor, anonymous_outcome, anna_outcome) in [
        (ClientRegistrationPolicy::Disabled, Err(RegistrationError::Closed), Err(RegistrationError::Closed)),
        (ClientRegistrationPolicy::Users, Err(RegistrationError::LoginRequired), Ok(vec![ANNA])),
        (ClientRegistrationPolicy::Anyone, Ok(vec![]), Ok(vec![ANNA])),
    ] {
        let fixture = setup_with_registrants(actor);
        let before = fixture.revision();
        let register_as = |caller: &Caller| {
            register_client(&fixture, &web_metadata(), caller).map(|client| client_owners(&fixture, &client))
        };
        assert_eq!(register_as(&anonymous_caller()), anonymous_outcome, "{actor:?}");
        assert!(anonymous_outcome.is_ok() || fixture.revision() == before, "a rejected request writes nothing");
        assert_eq!(register_as(&session_caller(&fixture, ANNA)), anna_outcome, "{actor:?}");
    }
}

#[test]
fn only_an_operator_grants_privileged_scopes() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let default_scopes = "openid profile email address phone offline_access eduperson_scoped_affiliation \
                 eduperson_entitlement entitlements eduperson_assurance groups schac_home_organization wlcg.groups storage.read:/data";
    for (requested, granted, rejected) in [
        (None, default_scopes, ""),
        (Some(""), default_scopes, ""),
        (Some("offline_access openid"), "offline_access openid", ""),
        (Some("openid storage.read:/data/a wlcg.groups:/cms"), "openid storage.read:/data/a wlcg.groups:/cms", ""),
        (Some("openid storage.read:/ iam:admin.write"), "openid", "storage.read:/ iam:admin.write"),
        (
            Some("openid scim scim:read registration proxy:generate ssh-keys iam:self.write iam:admin.x scimitar"),
            "openid",
            "scim scim:read registration proxy:generate ssh-keys iam:self.write iam:admin.x scimitar",
        ),
    ] {
        let mut metadata = web_metadata();
        metadata["scope"] = json!(requested);
        let registered = register_client(&fixture, &metadata, &anonymous_caller()).unwrap().registration;
        assert_eq!(
            (registered.client.scope.as_str(), registered.rejected_scopes.to_string()),
            (granted, rejected.to_owned())
        );
    }
    for bad in ["iam:admin.write", "storage.read:/data/../x", "a\"b"] {
        let mut metadata = web_metadata();
        metadata["scope"] = json!(bad);
        let error = register_client(&fixture, &metadata, &anonymous_caller()).err().unwrap();
        assert!(matches!(error, RegistrationError::Invalid(invalid) if invalid.field == "scope"), "{bad}");
    }
}

#[test]
fn the_client_credentials_grant_needs_a_responsible_user() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let anna = session_caller(&fixture, ANNA);
    let device = "urn:ietf:params:oauth:grant-type:device_code";
    let registered_grants = |requested: Value, scope: &str, caller: &Caller| {
        let mut metadata = web_metadata();
        metadata["grant_types"] = requested;
        metadata["scope"] = json!(scope);
        register_client(&fixture, &metadata, caller).map(|client| client.registration.client.grant_types)
    };
    for (requested, scope, granted) in [
        (json!(null), "openid", vec!["authorization_code"]),
        (json!([]), "openid offline_access", vec!["authorization_code", "refresh_token"]),
        (json!([device]), "offline_access openid", vec![device, "refresh_token"]),
        (json!(["refresh_token", device]), "openid", vec!["refresh_token", device]),
    ] {
        assert_eq!(registered_grants(requested, scope, &anonymous_caller()).unwrap(), granted);
    }
    let robot = json!(["client_credentials"]);
    assert_eq!(
        registered_grants(robot.clone(), "openid", &anonymous_caller()),
        Err(RegistrationError::GrantNotAllowed("client_credentials"))
    );
    assert_eq!(registered_grants(robot, "openid", &anna).unwrap(), ["client_credentials"]);
    for forbidden_grant in ["password", "implicit", "urn:ietf:params:oauth:grant-type:token-exchange"] {
        assert_eq!(
            registered_grants(json!([forbidden_grant]), "openid", &anna),
            Err(RegistrationError::GrantNotAllowed(forbidden_grant))
        );
    }
}

#[test]
fn a_registration_token_manages_only_its_own_client() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let first = register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap();
    let other = register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap();
    assert_eq!(try_read(&fixture, &first, Some(&first.token), &anonymous_caller()), Ok(()));
    for wrong in [other.token.as_str(), "", "x", &first.token[1..], &"A".repeat(43)] {
        assert_eq!(
            try_read(&fixture, &first, Some(wrong), &anonymous_caller()),
            Err(RegistrationError::InvalidToken),
            "{wrong}"
        );
    }
    assert_eq!(try_read(&fixture, &first, None, &anonymous_caller()), Err(RegistrationError::LoginRequired));
    assert!(!fixture.state_contains(first.token.as_bytes()), "only the token's hash is stored");
    let request = ManagementRequest { id: &first.id, token: Some(&first.token) };
    fixture.transact(|tx| remove(tx, &vo(), request, &anonymous_caller())).unwrap();
    assert_eq!(
        try_read(&fixture, &first, Some(&first.token), &anonymous_caller()),
        Err(RegistrationError::InvalidToken)
    );
    assert_eq!(fixture.events().last().unwrap()["actor"], json!({"kind": "client", "id": first.id.as_str()}));
}

/// A client whose response was lost must be able to retry.
#[test]
fn a_replaced_registration_token_works_until_the_next_is_used() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let client = register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap();
    let update_with_token = |token: &str| {
        update_client(&fixture, &client.id, Some(token), &web_metadata(), &anonymous_caller())
            .map(|changed| changed.token)
    };
    let lost = update_with_token(&client.token).unwrap();
    let second = update_with_token(&client.token).unwrap();
    assert_eq!(update_with_token(&lost), Err(RegistrationError::InvalidToken));
    let third = update_with_token(&second).unwrap();
    assert_eq!(update_with_token(&client.token), Err(RegistrationError::InvalidToken));
    assert!(update_with_token(&third).is_ok());
}

#[test]
fn an_update_replaces_metadata_and_keeps_what_operators_granted() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let mut metadata = web_metadata();
    metadata["client_description"] = json!("A portal");
    metadata["contacts"] = json!(["a@rp.example"]);
    let client = register_client(&fixture, &metadata, &anonymous_caller()).unwrap();
    let realm = fixture.realm();
    let grants = vec!["authorization_code".to_owned(), "client_credentials".to_owned()];
    let granted = ClientPatch {
        scope: Some("openid storage.modify:/".into()),
        grant_types: Some(grants.clone()),
        allow_introspection: Some(true),
        access_token_validity_seconds: Some(60),
        ..ClientPatch::default()
    };
    fixture.transact(|tx| client::update(tx, &realm, &client.id, &granted, &root())).unwrap();
    let mut changed = web_metadata();
    changed["client_id"] = json!(client.id.as_str());
    changed["scope"] = json!("openid storage.modify:/a iam:admin.read");
    changed["grant_types"] = json!(grants);
    let changed = super::tests::update_client(&fixture, &client.id, Some(&client.token), &changed, &anonymous_caller())
        .unwrap()
        .registration;
    let object = &changed.client;
    assert_eq!((object.client_description.as_str(), object.contacts.len()), ("", 0));
    assert_eq!(
        (object.scope.as_str(), changed.rejected_scopes.to_string()),
        ("openid storage.modify:/a", "iam:admin.read".into())
    );
    assert_eq!((object.allow_introspection, object.access_token_validity_seconds), (true, Some(60)));
    assert!(!changed.uses_secret, "the client keeps its secret");
    let other = json!({"client_id": "other", "redirect_uris": ["https://rp.example/cb"]});
    let rejected = super::tests::update_client(&fixture, &client.id, Some(&client.token), &other, &anonymous_caller());
    assert!(rejected.is_err());
}

#[test]
fn owners_and_administrators_manage_a_client_without_its_token() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Users);
    let anna = session_caller(&fixture, ANNA);
    let ben = session_caller(&fixture, BEN);
    let client = register_client(&fixture, &web_metadata(), &anna).unwrap();
    assert_eq!(try_read(&fixture, &client, None, &anna), Ok(()));
    assert_eq!(try_read(&fixture, &client, None, &ben), Err(RegistrationError::NotOwner));
    assert_eq!(try_read(&fixture, &client, None, &root()), Ok(()));
    let unknown_client = TestClient {
        id: ClientId::parse("nothing").unwrap(),
        ..register_client(&fixture, &web_metadata(), &anna).unwrap()
    };
    assert_eq!(
        try_read(&fixture, &unknown_client, None, &ben),
        Err(RegistrationError::NotOwner),
        "the error does not reveal whether the client exists"
    );

    let redeem = |token: &str, caller: &Caller| {
        let request = ManagementRequest { id: &client.id, token: Some(token) };
        fixture.transact(|tx| super::redeem(tx, &vo(), request, caller)).map(drop)
    };
    assert_eq!(redeem("x", &ben), Err(RegistrationError::InvalidToken));
    assert_eq!(redeem(&client.token, &anonymous_caller()), Err(RegistrationError::LoginRequired));
    redeem(&client.token, &ben).unwrap();
    assert_eq!(client_owners(&fixture, &client), [ANNA, BEN]);
    assert_eq!(try_read(&fixture, &client, None, &ben), Ok(()));

    fixture.disable_client(client.id.as_str());
    assert_eq!(try_read(&fixture, &client, None, &anna), Err(RegistrationError::Suspended));
    assert_eq!(
        try_read(&fixture, &client, Some(&client.token), &anonymous_caller()),
        Err(RegistrationError::Suspended)
    );
}

#[test]
fn a_user_owns_at_most_a_hundred_clients() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Users);
    let anna = session_caller(&fixture, ANNA);
    for _ in 0..MAX_CLIENTS_PER_USER {
        register_client(&fixture, &web_metadata(), &anna).unwrap();
    }
    assert_eq!(register_client(&fixture, &web_metadata(), &anna).err(), Some(RegistrationError::TooManyClients));
    assert!(register_client(&fixture, &web_metadata(), &session_caller(&fixture, BEN)).is_ok());
}

/// One IP address may stand for a whole institution.
#[test]
fn an_ip_address_can_register_five_hundred_clients_an_hour() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    for _ in 0..REGISTRATIONS_PER_HOUR {
        register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap();
    }
    assert_eq!(
        register_client(&fixture, &web_metadata(), &anonymous_caller()).err(),
        Some(RegistrationError::RateLimited { retry_after_seconds: 8 })
    );
    assert!(
        register_client(&fixture, &web_metadata(), &anonymous_from("192.0.2.2")).is_ok(),
        "another IP address is not limited"
    );
    assert!(
        register_client(&fixture, &web_metadata(), &session_caller(&fixture, ANNA)).is_ok(),
        "a signed-in user is not limited"
    );
    fixture.advance_seconds(8);
    assert!(register_client(&fixture, &web_metadata(), &anonymous_caller()).is_ok());
}

#[test]
fn a_public_client_that_becomes_confidential_gets_a_secret() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let mut metadata = web_metadata();
    metadata["token_endpoint_auth_method"] = json!("none");
    let client = register_client(&fixture, &metadata, &anonymous_caller()).unwrap();
    assert!(!client.registration.uses_secret);
    metadata["token_endpoint_auth_method"] = json!("client_secret_post");
    let changed = update_client(&fixture, &client.id, Some(&client.token), &metadata, &anonymous_caller()).unwrap();
    assert!(changed.registration.uses_secret);
    let secret = ClientSecret::from_random(&[7; 64]);
    assert!(
        fixture.authenticate_client(client.id.as_str(), Some(secret.reveal()), AuthMethod::ClientSecretPost).is_ok()
    );
}

/// A token issued for another purpose is not accepted, and neither is a terminated session.
#[test]
fn an_invalidated_credential_cannot_register_a_client() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Users);
    let anna = session_caller(&fixture, ANNA);
    session::testing::set_active(&fixture, ANNA, false);
    let metadata: ClientMetadata = serde_json::from_value(web_metadata()).unwrap();
    let realm = fixture.realm();
    let id = ClientId::from_random([9; 16]);
    let credentials = new_credentials(9);
    let rejected = fixture.store.run(|tx| register(tx, &realm, &id, &metadata, &credentials, &anna));
    assert!(matches!(rejected, Err(StoreError::Denied(_))), "{rejected:?}");
}
