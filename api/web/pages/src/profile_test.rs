//! Tests of users filling in and editing their own profile.

use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::user::{self, Provenance, User, UserPatch};
use woad_identity::{Caller, UserId};

use crate::testing::{PASSWORD, Page, World, vo};

const ALICE: UserId = UserId([1; 16]);

fn set(world: &World, profile_fields: &str, editable_fields: &str) {
    let settings = SettingsPatch {
        profile_fields: Some(profile_fields.into()),
        editable_fields: Some(editable_fields.into()),
        ..SettingsPatch::default()
    };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
}

fn alice(world: &World) -> User {
    world.seen(|seen| seen.user(ALICE)).unwrap().row
}

#[tokio::test]
async fn what_has_become_mandatory_is_filled_in_on_the_way_to_the_application() {
    let world = World::new();
    set(&world, "affiliation=mandatory attribute:orcid=mandatory phone=optional", "");
    let browser = world.browser();
    let request = world.continuation("rp", &[]);
    let answer = browser.sign_in(&format!("/login?continue={request}"), "alice", PASSWORD).await;
    assert_eq!((answer.status, answer.location()), (303, "/login/profile"));
    let page = browser.get("/login/profile").await;
    assert!(page.says("needs to know this of you") && page.says("Institute") && !page.says("Telephone"));
    let filled = async |orcid: &str| {
        browser.fill("/login/profile", &[("affiliation", "<b>CERN"), ("attribute:orcid", orcid)]).await
    };
    let empty = filled("").await;
    assert!(empty.status == 400 && empty.says("Please fill this in.") && empty.field("affiliation") == "<b>CERN");
    let done = filled("0000-0002").await;
    assert_eq!((done.status, done.location()), (303, format!("/authorize?continue={request}").as_str()));
    assert_eq!((alice(&world).affiliation.as_str(), alice(&world).attributes.len()), ("<b>CERN", 1));
    assert_eq!(world.browser().sign_in("/login", "alice", PASSWORD).await.location(), "/home", "asked once");
}

#[tokio::test]
async fn people_change_what_the_realm_lets_them_and_nothing_else() {
    let world = World::new();
    set(&world, "phone=mandatory", "name phone");
    let change = async |fields: &[(&str, &str)]| {
        let browser = world.browser();
        if browser.sign_in("/login", "alice", PASSWORD).await.location() == "/login/profile" {
            browser.fill("/login/profile", &[("phone", "1")]).await;
        }
        browser.fill("/account/profile", fields).await
    };
    let done = change(&[("given_name", "Alice"), ("family_name", "Liddell"), ("phone", "2"), ("website", "x")]).await;
    assert_eq!((done.status, done.location()), (303, "/account?done=profile"), "{}", done.text);
    let row = alice(&world);
    assert_eq!((row.phones[0].value.as_str(), row.website.as_str()), ("2", ""));
    assert_eq!(row.name.unwrap().family, "Liddell");
    assert!(change(&[("given_name", "A"), ("family_name", "L"), ("phone", "")]).await.says("Please fill this in."));

    set(&world, "", "none");
    let browser = world.signed_in("alice").await;
    assert_eq!(browser.get("/account/profile").await.status, 403);
    assert!(!browser.get("/account").await.says("Change your details"));
}

#[tokio::test]
async fn a_form_undoes_nothing_that_others_have_changed_meanwhile() {
    let world = World::new();
    let browser = world.signed_in("alice").await;
    let page = browser.get("/account/profile").await;
    let by_others = UserPatch { nick_name: Some("Al".into()), gender: Some("x".into()), ..UserPatch::default() };
    world.decided(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, ALICE, &by_others, None, Provenance::Administrator, &Caller::system())
    });
    let sent = [("nickname", ""), ("website", "https://alice.example/")];
    let done = browser.answer("/account/profile", &page, &sent).await;
    assert_eq!(done.status, 303, "she has changed another field: {}", done.text);
    assert_eq!((alice(&world).nick_name.as_str(), alice(&world).website.as_str()), ("Al", "https://alice.example/"));
    let both = browser.answer("/account/profile", &page, &[("nickname", "Ali")]).await;
    assert!(both.status == 400 && both.says("to “Al”") && both.field("nickname") == "Ali");
    let again = browser.answer("/account/profile", &both, &[("nickname", "Ali")]).await;
    assert_eq!(again.status, 303, "she knows it now");
    assert_eq!(alice(&world).nick_name, "Ali");
}
