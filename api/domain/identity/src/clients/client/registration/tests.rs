//! Tests of which callers may register and manage clients.

use std::net::IpAddr;

use raft_store_core::{StoreError, TxDecision};
use serde_json::{Value, json};

use super::*;
use crate::access::Caller;
use crate::client::{self, AuthMethod, ClientPatch, ClientSecret};
use crate::ids::{ClientId, UserId};
use crate::opaque::{OpaqueToken, TokenHash};
use crate::realm::{self, Registrants};
use crate::session::testing::person;
use crate::session::{self, Amr, SessionSeed};
use crate::testing::{World, new_realm, root, vo};
use crate::user;

pub(super) const ANNA: UserId = UserId([1; 16]);
pub(super) const BEN: UserId = UserId([2; 16]);

/// Creates a realm with the users Anna and Ben, in which these registrants may register clients.
pub(super) fn open_to(who: Registrants) -> World {
    let mut realm = new_realm("vo");
    realm.settings.client_registration = who;
    realm.settings.registration_scopes = "storage.read:/data".into();
    let world = World::with(&realm);
    person(&world, ANNA, "anna", None);
    person(&world, BEN, "ben", None);
    world
}

pub(super) fn from(address: &str) -> Caller {
    Caller::anonymous(Some(address.parse::<IpAddr>().unwrap()), "r")
}

pub(super) fn nobody() -> Caller {
    from("192.0.2.1")
}

pub(super) fn signed_in(world: &World, who: UserId) -> Caller {
    let hash = TokenHash::of(&[&who.0[..], &world.revision().0.to_be_bytes()].concat());
    let seed = SessionSeed { hash, amr: vec![Amr::Password], address: None, user_agent: String::new() };
    let begun = world.store.run(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let person = user::get(tx, &vo(), who)?.unwrap();
        session::start(tx, &realm, person, &seed, None).map(TxDecision::Commit)
    });
    Caller::session(&begun.unwrap(), None, "r")
}

fn fresh(n: u64) -> Fresh {
    let bytes: [u8; 32] = [n.to_be_bytes(); 4].concat().try_into().unwrap();
    Fresh { secret: ClientSecret::from_random(&[7; 64]), token: OpaqueToken::from_random(&bytes) }
}

pub(super) fn web() -> Value {
    json!({"client_name": "Portal", "redirect_uris": ["https://rp.example/cb"]})
}

/// A client that was registered, and its registration access token.
pub(super) struct Client {
    pub(super) id: ClientId,
    pub(super) token: String,
    pub(super) registered: Registered,
}

pub(super) fn add(world: &World, metadata: &Value, caller: &Caller) -> Result<Client, RegistrationError> {
    let metadata: Metadata = serde_json::from_value(metadata.clone()).unwrap();
    let number = world.revision().0;
    let (id, fresh, realm) =
        (ClientId::from_random([number.to_be_bytes(); 2].concat().try_into().unwrap()), fresh(number), world.realm());
    let registered = world.decided(|tx| register(tx, &realm, &id, &metadata, &fresh, caller))?;
    Ok(Client { id, token: fresh.token.reveal().to_owned(), registered })
}

pub(super) fn change(
    world: &World,
    id: &ClientId,
    token: Option<&str>,
    to: &Value,
    caller: &Caller,
) -> Result<Client, RegistrationError> {
    let metadata: Metadata = serde_json::from_value(to.clone()).unwrap();
    let (fresh, realm, managed) = (fresh(world.revision().0), world.realm(), Managed { id, token });
    let registered = world.decided(|tx| replace(tx, &realm, managed, &metadata, &fresh, caller))?;
    Ok(Client { id: id.clone(), token: fresh.token.reveal().to_owned(), registered })
}

fn sees(world: &World, client: &Client, token: Option<&str>, caller: &Caller) -> Result<(), RegistrationError> {
    let managed = Managed { id: &client.id, token };
    world.store.look(|view| look(view, &vo(), managed, caller)).unwrap().map(drop)
}

fn owners_of(world: &World, client: &Client) -> Vec<UserId> {
    world.store.look(|view| owners(view, &vo(), &client.id)).unwrap()
}

#[test]
fn the_realm_says_who_may_register() {
    for (who, nobody_may, anna_may) in [
        (Registrants::Nobody, Err(RegistrationError::Closed), Err(RegistrationError::Closed)),
        (Registrants::People, Err(RegistrationError::SignIn), Ok(vec![ANNA])),
        (Registrants::Anyone, Ok(vec![]), Ok(vec![ANNA])),
    ] {
        let world = open_to(who);
        let before = world.revision();
        let by = |caller: &Caller| add(&world, &web(), caller).map(|client| owners_of(&world, &client));
        assert_eq!(by(&nobody()), nobody_may, "{who:?}");
        assert!(nobody_may.is_ok() || world.revision() == before, "a refusal writes nothing");
        assert_eq!(by(&signed_in(&world, ANNA)), anna_may, "{who:?}");
    }
}

#[test]
fn scopes_with_power_are_an_operators_to_give() {
    let world = open_to(Registrants::Anyone);
    let usual = "openid profile email address phone offline_access eduperson_scoped_affiliation \
                 eduperson_entitlement entitlements eduperson_assurance wlcg.groups storage.read:/data";
    for (asked, given, refused) in [
        (None, usual, ""),
        (Some(""), usual, ""),
        (Some("offline_access openid"), "offline_access openid", ""),
        (Some("openid storage.read:/data/a wlcg.groups:/cms"), "openid storage.read:/data/a wlcg.groups:/cms", ""),
        (Some("openid storage.read:/ iam:admin.write"), "openid", "storage.read:/ iam:admin.write"),
        (
            Some("openid scim scim:read registration proxy:generate ssh-keys iam:self.write iam:admin.x scimitar"),
            "openid",
            "scim scim:read registration proxy:generate ssh-keys iam:self.write iam:admin.x scimitar",
        ),
    ] {
        let mut metadata = web();
        metadata["scope"] = json!(asked);
        let registered = add(&world, &metadata, &nobody()).unwrap().registered;
        assert_eq!(
            (registered.client.scope.as_str(), registered.refused_scopes.to_string()),
            (given, refused.to_owned())
        );
    }
    for bad in ["iam:admin.write", "storage.read:/data/../x", "a\"b"] {
        let mut metadata = web();
        metadata["scope"] = json!(bad);
        let error = add(&world, &metadata, &nobody()).err().unwrap();
        assert!(matches!(error, RegistrationError::Invalid(invalid) if invalid.field == "scope"), "{bad}");
    }
}

#[test]
fn grants_for_programs_without_people_need_somebody_who_answers_for_them() {
    let world = open_to(Registrants::Anyone);
    let anna = signed_in(&world, ANNA);
    let device = "urn:ietf:params:oauth:grant-type:device_code";
    let grants = |asked: Value, scope: &str, caller: &Caller| {
        let mut metadata = web();
        metadata["grant_types"] = asked;
        metadata["scope"] = json!(scope);
        add(&world, &metadata, caller).map(|client| client.registered.client.grant_types)
    };
    for (asked, scope, given) in [
        (json!(null), "openid", vec!["authorization_code"]),
        (json!([]), "openid offline_access", vec!["authorization_code", "refresh_token"]),
        (json!([device]), "offline_access openid", vec![device, "refresh_token"]),
        (json!(["refresh_token", device]), "openid", vec!["refresh_token", device]),
    ] {
        assert_eq!(grants(asked, scope, &nobody()).unwrap(), given);
    }
    let robot = json!(["client_credentials"]);
    assert_eq!(grants(robot.clone(), "openid", &nobody()), Err(RegistrationError::Grant("client_credentials")));
    assert_eq!(grants(robot, "openid", &anna).unwrap(), ["client_credentials"]);
    for never in ["password", "implicit", "urn:ietf:params:oauth:grant-type:token-exchange"] {
        assert_eq!(grants(json!([never]), "openid", &anna), Err(RegistrationError::Grant(never)));
    }
}

#[test]
fn a_registration_token_manages_its_client_alone() {
    let world = open_to(Registrants::Anyone);
    let (one, other) = (add(&world, &web(), &nobody()).unwrap(), add(&world, &web(), &nobody()).unwrap());
    assert_eq!(sees(&world, &one, Some(&one.token), &nobody()), Ok(()));
    for wrong in [other.token.as_str(), "", "x", &one.token[1..], &"A".repeat(43)] {
        assert_eq!(sees(&world, &one, Some(wrong), &nobody()), Err(RegistrationError::Unproved), "{wrong}");
    }
    assert_eq!(sees(&world, &one, None, &nobody()), Err(RegistrationError::SignIn));
    assert!(!world.holds(one.token.as_bytes()), "only its hash is kept");
    let managed = Managed { id: &one.id, token: Some(&one.token) };
    world.decided(|tx| remove(tx, &vo(), managed, &nobody())).unwrap();
    assert_eq!(sees(&world, &one, Some(&one.token), &nobody()), Err(RegistrationError::Unproved));
    assert_eq!(world.events().last().unwrap()["actor"], json!({"kind": "client", "id": one.id.as_str()}));
}

/// A client whose response was lost must be able to retry.
#[test]
fn a_replaced_registration_token_works_until_the_next_is_used() {
    let world = open_to(Registrants::Anyone);
    let client = add(&world, &web(), &nobody()).unwrap();
    let change = |token: &str| change(&world, &client.id, Some(token), &web(), &nobody()).map(|changed| changed.token);
    let lost = change(&client.token).unwrap();
    let second = change(&client.token).unwrap();
    assert_eq!(change(&lost), Err(RegistrationError::Unproved));
    let third = change(&second).unwrap();
    assert_eq!(change(&client.token), Err(RegistrationError::Unproved));
    assert!(change(&third).is_ok());
}

#[test]
fn a_change_replaces_what_a_client_says_and_keeps_what_operators_gave_it() {
    let world = open_to(Registrants::Anyone);
    let mut metadata = web();
    metadata["client_description"] = json!("A portal");
    metadata["contacts"] = json!(["a@rp.example"]);
    let client = add(&world, &metadata, &nobody()).unwrap();
    let (realm, grants) = (world.realm(), vec!["authorization_code".to_owned(), "client_credentials".to_owned()]);
    let given = ClientPatch {
        scope: Some("openid storage.modify:/".into()),
        grant_types: Some(grants.clone()),
        allow_introspection: Some(true),
        access_token_validity_seconds: Some(60),
        ..ClientPatch::default()
    };
    world.decided(|tx| client::update(tx, &realm, &client.id, &given, &root())).unwrap();
    let mut changed = web();
    changed["client_id"] = json!(client.id.as_str());
    changed["scope"] = json!("openid storage.modify:/a iam:admin.read");
    changed["grant_types"] = json!(grants);
    let changed =
        super::tests::change(&world, &client.id, Some(&client.token), &changed, &nobody()).unwrap().registered;
    let object = &changed.client;
    assert_eq!((object.client_description.as_str(), object.contacts.len()), ("", 0));
    assert_eq!(
        (object.scope.as_str(), changed.refused_scopes.to_string()),
        ("openid storage.modify:/a", "iam:admin.read".into())
    );
    assert_eq!((object.allow_introspection, object.access_token_validity_seconds), (true, Some(60)));
    assert!(!changed.with_secret, "it keeps its secret");
    let other = json!({"client_id": "other", "redirect_uris": ["https://rp.example/cb"]});
    let refused = super::tests::change(&world, &client.id, Some(&client.token), &other, &nobody());
    assert!(refused.is_err());
}

#[test]
fn owners_and_administrators_manage_a_client_without_its_token() {
    let world = open_to(Registrants::People);
    let (anna, ben) = (signed_in(&world, ANNA), signed_in(&world, BEN));
    let client = add(&world, &web(), &anna).unwrap();
    assert_eq!(sees(&world, &client, None, &anna), Ok(()));
    assert_eq!(sees(&world, &client, None, &ben), Err(RegistrationError::NotOwner));
    assert_eq!(sees(&world, &client, None, &root()), Ok(()));
    let nothing = Client { id: ClientId::parse("nothing").unwrap(), ..add(&world, &web(), &anna).unwrap() };
    assert_eq!(
        sees(&world, &nothing, None, &ben),
        Err(RegistrationError::NotOwner),
        "whether there is one stays secret"
    );

    let redeem = |token: &str, caller: &Caller| {
        let managed = Managed { id: &client.id, token: Some(token) };
        world.decided(|tx| super::redeem(tx, &vo(), managed, caller)).map(drop)
    };
    assert_eq!(redeem("x", &ben), Err(RegistrationError::Unproved));
    assert_eq!(redeem(&client.token, &nobody()), Err(RegistrationError::SignIn));
    redeem(&client.token, &ben).unwrap();
    assert_eq!(owners_of(&world, &client), [ANNA, BEN]);
    assert_eq!(sees(&world, &client, None, &ben), Ok(()));

    world.disable(client.id.as_str());
    assert_eq!(sees(&world, &client, None, &anna), Err(RegistrationError::Suspended));
    assert_eq!(sees(&world, &client, Some(&client.token), &nobody()), Err(RegistrationError::Suspended));
}

#[test]
fn a_person_has_a_hundred_clients_at_most() {
    let world = open_to(Registrants::People);
    let anna = signed_in(&world, ANNA);
    for _ in 0..MAX_CLIENTS_OF_PERSON {
        add(&world, &web(), &anna).unwrap();
    }
    assert_eq!(add(&world, &web(), &anna).err(), Some(RegistrationError::TooManyClients));
    assert!(add(&world, &web(), &signed_in(&world, BEN)).is_ok());
}

/// One IP address may stand for a whole institution.
#[test]
fn an_address_registers_five_hundred_clients_an_hour() {
    let world = open_to(Registrants::Anyone);
    for _ in 0..REGISTRATIONS_PER_HOUR {
        add(&world, &web(), &nobody()).unwrap();
    }
    assert_eq!(add(&world, &web(), &nobody()).err(), Some(RegistrationError::TooOften { seconds: 8 }));
    assert!(add(&world, &web(), &from("192.0.2.2")).is_ok(), "another address");
    assert!(add(&world, &web(), &signed_in(&world, ANNA)).is_ok(), "somebody who is signed in");
    world.pass(8);
    assert!(add(&world, &web(), &nobody()).is_ok());
}

#[test]
fn a_public_client_that_becomes_confidential_gets_a_secret() {
    let world = open_to(Registrants::Anyone);
    let mut metadata = web();
    metadata["token_endpoint_auth_method"] = json!("none");
    let client = add(&world, &metadata, &nobody()).unwrap();
    assert!(!client.registered.with_secret);
    metadata["token_endpoint_auth_method"] = json!("client_secret_post");
    let changed = change(&world, &client.id, Some(&client.token), &metadata, &nobody()).unwrap();
    assert!(changed.registered.with_secret);
    let secret = ClientSecret::from_random(&[7; 64]);
    assert!(world.present(client.id.as_str(), Some(secret.reveal()), AuthMethod::ClientSecretPost).is_ok());
}

/// A token issued for another purpose is not accepted, and neither is a terminated session.
#[test]
fn what_has_ended_registers_nothing() {
    let world = open_to(Registrants::People);
    let anna = signed_in(&world, ANNA);
    session::testing::set_active(&world, ANNA, false);
    let metadata: Metadata = serde_json::from_value(web()).unwrap();
    let (realm, id, fresh) = (world.realm(), ClientId::from_random([9; 16]), fresh(9));
    let refused = world.store.run(|tx| register(tx, &realm, &id, &metadata, &fresh, &anna));
    assert!(matches!(refused, Err(StoreError::Denied(_))), "{refused:?}");
}
