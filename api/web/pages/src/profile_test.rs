//! Tests of users filling in and editing their own profile.

use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::user::{self, Provenance, User, UserPatch};
use woad_identity::{Caller, UserId};

use crate::testing::{Fixture, PASSWORD, PageExt, vo};

const ALICE: UserId = UserId([1; 16]);

fn set_profile_settings(fixture: &Fixture, profile_fields: &str, editable_fields: &str) {
    let settings = SettingsPatch {
        profile_fields: Some(profile_fields.into()),
        editable_fields: Some(editable_fields.into()),
        ..SettingsPatch::default()
    };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
}

fn load_alice(fixture: &Fixture) -> User {
    fixture.read_as_system(|access| access.user(ALICE)).unwrap().row
}

#[tokio::test]
async fn newly_mandatory_fields_are_filled_in_before_returning_to_client() {
    let fixture = Fixture::new();
    set_profile_settings(&fixture, "affiliation=mandatory attribute:orcid=mandatory phone=optional", "");
    let browser = fixture.browser();
    let request = fixture.continuation("rp", &[]);
    let response = browser.sign_in(&format!("/login?continue={request}"), "alice", PASSWORD).await;
    assert_eq!((response.status, response.location()), (303, "/login/profile"));
    let page = browser.get("/login/profile").await;
    assert!(
        page.contains_text("needs these details")
            && page.contains_text("Institute")
            && !page.contains_text("Telephone")
    );
    assert!(page.text.contains(&format!("href=\"/login?continue={request}\">Back to sign-in")));
    let submit_profile = async |orcid: &str| {
        browser.open_and_submit("/login/profile", &[("affiliation", "<b>CERN"), ("attribute:orcid", orcid)]).await
    };
    let empty = submit_profile("").await;
    assert!(
        empty.status == 400
            && empty.contains_text("Please fill this in.")
            && empty.field_value("affiliation") == "<b>CERN"
    );
    let saved = submit_profile("0000-0002").await;
    assert_eq!((saved.status, saved.location()), (303, format!("/authorize?continue={request}").as_str()));
    assert_eq!((load_alice(&fixture).affiliation.as_str(), load_alice(&fixture).attributes.len()), ("<b>CERN", 1));
    assert_eq!(
        fixture.browser().sign_in("/login", "alice", PASSWORD).await.location(),
        "/home",
        "the profile is requested only once"
    );
}

#[tokio::test]
async fn user_can_edit_only_the_fields_the_realm_allows() {
    let fixture = Fixture::new();
    set_profile_settings(&fixture, "phone=mandatory", "name phone");
    let update_profile = async |fields: &[(&str, &str)]| {
        let browser = fixture.browser();
        if browser.sign_in("/login", "alice", PASSWORD).await.location() == "/login/profile" {
            browser.open_and_submit("/login/profile", &[("phone", "1")]).await;
        }
        browser.open_and_submit("/account/profile", fields).await
    };
    let saved =
        update_profile(&[("given_name", "Alice"), ("family_name", "Liddell"), ("phone", "2"), ("website", "x")]).await;
    assert_eq!((saved.status, saved.location()), (303, "/account?done=profile"), "{}", saved.text);
    let row = load_alice(&fixture);
    assert_eq!((row.phones[0].value.as_str(), row.website.as_str()), ("2", ""));
    assert_eq!(row.name.unwrap().family, "Liddell");
    assert!(
        update_profile(&[("given_name", "A"), ("family_name", "L"), ("phone", "")])
            .await
            .contains_text("Please fill this in.")
    );

    set_profile_settings(&fixture, "", "none");
    let browser = fixture.signed_in("alice").await;
    assert_eq!(browser.get("/account/profile").await.status, 403);
    assert!(!browser.get("/account").await.contains_text("Change your details"));
}

#[tokio::test]
async fn form_does_not_overwrite_concurrent_changes() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let page = browser.get("/account/profile").await;
    let concurrent_patch = UserPatch { nick_name: Some("Al".into()), gender: Some("x".into()), ..UserPatch::default() };
    fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, ALICE, &concurrent_patch, None, Provenance::Administrator, &Caller::system())
    });
    let sent = [("nickname", ""), ("website", "https://alice.example/")];
    let saved = browser.submit_form("/account/profile", &page, &sent).await;
    assert_eq!(saved.status, 303, "changes to different fields do not conflict: {}", saved.text);
    assert_eq!(
        (load_alice(&fixture).nick_name.as_str(), load_alice(&fixture).website.as_str()),
        ("Al", "https://alice.example/")
    );
    let conflict_page = browser.submit_form("/account/profile", &page, &[("nickname", "Ali")]).await;
    assert!(
        conflict_page.status == 400
            && conflict_page.contains_text("to “Al”")
            && conflict_page.field_value("nickname") == "Ali"
    );
    let again = browser.submit_form("/account/profile", &conflict_page, &[("nickname", "Ali")]).await;
    assert_eq!(again.status, 303, "resubmitting after the conflict was shown succeeds");
    assert_eq!(load_alice(&fixture).nick_name, "Ali");
}
