//! Tests that pages stay below 100 KiB with very long texts and lists, and that nothing is lost on the way.

use serde_json::json;
use woad_identity::clients::client::{NewClient, registration};
use woad_identity::lifecycle::aup;
use woad_identity::users::group::{self, NewGroup};
use woad_identity::{Caller, ClientId, GroupId, SourceId, UserId};
use woad_identity_sources::SourceChange;
use woad_test_realm::markup;

use crate::testing::{Browser, ConsoleFixture, MIRA, PageExt as _, TestResponse, save, vo};

const AUP: &str = "/settings/rules";
const PLACEHOLDER: &str = "KiB, too long to show]";

/// Checks a page's size, and that it contains a text.
#[track_caller]
fn assert_fits(page: &TestResponse, expected: &str) {
    assert!(page.text.len() < 100 * 1024, "{} bytes", page.text.len());
    assert!(page.contains_text(expected), "{expected} is missing from {}", page.text);
}

fn create_group(fixture: &ConsoleFixture, number: u8, name: &str) -> GroupId {
    let new = NewGroup { id: GroupId([number; 16]), name: name.to_owned(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    new.id
}

async fn edit(browser: &Browser<'_>, path: &str, changes: &[(&str, &str)]) -> TestResponse {
    save(browser, path, &browser.get(path).await, changes).await
}

#[tokio::test]
async fn longest_texts_that_are_shown_leave_room_for_their_forms() {
    let fixture = ConsoleFixture::new();
    fixture.insert_robot_client();
    let ada = fixture.browser("ada");
    for (path, field) in [
        ("/people/import", "lines-users"),
        ("/applications/new/saml", "lines-saml_metadata"),
        ("/identity-managers/new?preset=saml", "lines-metadata"),
        ("/access/policies?application=robot", "lines-policies"),
    ] {
        let page = ada.get(path).await;
        let action = path.split('?').next().unwrap();
        for (length, expected) in [(14_300, "''''"), (30_000, PLACEHOLDER)] {
            let response = ada.submit_form_to(path, &page, action, &[(field, &"'".repeat(length))]).await;
            assert_fits(&response, expected);
        }
    }
}

#[tokio::test]
async fn long_source_setting_survives_a_change_of_another() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, 1, "staff");
    let lines: Vec<_> = (0..10).map(|number| format!("{}{number}=staff", "'".repeat(2_000))).collect();
    let map = lines.join("\n");
    let values = [("servers", "ldaps://ldap.example"), ("base", "dc=lab"), ("group_map", &map), ("enabled", "false")];
    let values = values.map(|(name, value)| (name.to_owned(), Some(value.to_owned().into()))).into();
    let change = SourceChange { preset: Some("openldap".into()), values, if_revision: None };
    let id = SourceId::parse("lab").unwrap();
    fixture.run_operation(|tx| woad_identity_sources::save(tx, &vo(), &id, &change, &Caller::system()));
    let (ada, path) = (fixture.browser("ada"), "/identity-managers/lab/change");
    assert_eq!(edit(&ada, path, &[("name", "Laboratory"), ("untested", "true")]).await.status, 303);
    assert_fits(&ada.get(path).await, &format!("20 {PLACEHOLDER}"));
}

#[tokio::test]
async fn aup_of_escaped_characters_is_confirmed_and_kept() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let stored = || fixture.memory_store.with_view(|view| aup::get(view, &vo())).unwrap().unwrap();
    let text = "<&'\"".repeat(12 * 1024);
    let prompt = ada.open_and_submit(AUP, &[("lines-text", &text)]).await;
    assert_fits(&prompt, "are asked to sign");
    assert_eq!(ada.submit_form(AUP, &prompt, &[]).await.status, 303);
    let page = ada.get(AUP).await;
    assert_fits(&page, PLACEHOLDER);
    let fields = [("url", "https://example.org/aup"), ("renewal", "stay"), ("act", "")];
    assert_eq!(save(&ada, AUP, &page, &fields).await.status, 303);
    assert_eq!((stored().document.text, stored().document.url.as_str()), (text, "https://example.org/aup"));
}

#[tokio::test]
async fn long_text_survives_an_expired_session_an_error_and_an_addition() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let text = "l'\"a\"".repeat(8_000);
    let fields = [("csrf", "expired"), ("lines-text", text.as_str()), ("days", "many")];
    let signed_out = Browser::new(&fixture.router).post(AUP, &fields).await;
    assert_fits(&signed_out, "What you typed is still here.");
    let form = ada.submit_form(AUP, &signed_out, &[]).await;
    let rejected = save(&ada, AUP, &form, &[]).await;
    assert_eq!(rejected.status, 400);
    assert_fits(&rejected, PLACEHOLDER);
    let prompt = save(&ada, AUP, &rejected, &[("days", ""), ("lines-text", "[woad:text 40 KiB]\r\nOne more.")]).await;
    assert_eq!(ada.submit_form(AUP, &prompt, &[]).await.status, 303);
    let stored = fixture.memory_store.with_view(|view| aup::get(view, &vo())).unwrap().unwrap();
    assert_eq!(stored.document.text, text + "\nOne more.");
}

/// Follows the links to further pages that contain `next`, and counts the occurrences of `row` on all pages.
async fn count_rows(browser: &Browser<'_>, first: &str, next: &str, row: &str) -> usize {
    let (mut url, mut count) = (Some(first.to_owned()), 0);
    while let Some(current) = url {
        let page = browser.get(&current).await;
        assert_fits(&page, "");
        count += page.text.matches(row).count();
        let link = page.text.split("<a ").find(|link| link.split("</a>").next().unwrap().contains(next));
        url = link.map(|link| markup::unescape(link.split("href=\"").nth(1).unwrap().split('"').next().unwrap()));
    }
    count
}

fn insert_client(fixture: &ConsoleFixture, id: &str, fields: serde_json::Value) {
    let (id, fields) = (ClientId::parse(id).unwrap(), serde_json::from_value(fields).unwrap());
    fixture.insert_client("vo", &NewClient { id, fields, dynamically_registered: false });
}

#[tokio::test]
async fn lists_of_long_clients_move_rows_to_further_pages() {
    let fixture = ConsoleFixture::new();
    for number in 100..160 {
        let fields = json!({
            "client_name": format!("name-{number}{}", "&".repeat(240)), "grant_types": ["authorization_code"],
            "redirect_uris": ["https://a.example/cb"], "client_uri": format!("https://a.example/{}", "p".repeat(1_900)),
        });
        insert_client(&fixture, &format!("{number}{}", "c".repeat(250)), fields);
    }
    let ada = fixture.browser("ada");
    for (path, row) in [("/applications?rows=100", "<td class=\"lead\">"), ("/home", "https://a.example/ppp")] {
        assert_eq!(count_rows(&ada, path, "rel=\"next\"", row).await, 60, "{path}");
    }
    assert!(count_rows(&ada, "/reports/weak?rows=100", "rel=\"next\"", "PKCE is not required").await >= 60);
}

#[tokio::test]
async fn group_pages_through_its_managers() {
    let fixture = ConsoleFixture::new();
    let id = create_group(&fixture, 1, "atlas");
    for number in 60..105 {
        fixture.insert_user(UserId([number; 16]), &format!("m{number}"), &format!("Manager {number}"), None);
        fixture.run_operation(|tx| group::add_manager(tx, &vo(), id, UserId([number; 16]), &Caller::system()));
    }
    let ada = fixture.browser("ada");
    assert_eq!(count_rows(&ada, &format!("/groups/{id}"), ">Next", "name=\"holder\"").await, 45);
}

#[tokio::test]
async fn client_with_many_scopes_groups_and_addresses_can_be_edited() {
    let fixture = ConsoleFixture::new();
    let groups: Vec<_> = (100..200).map(|number| format!("{number}{}", "g".repeat(200))).collect();
    for (number, name) in (1..).zip(&groups) {
        create_group(&fixture, number, name);
    }
    let scopes: Vec<_> = (0..500).map(|number| format!("storage.read:/eos/{number:0>40}")).collect();
    let uris: Vec<_> = (0..100).map(|number| format!("https://a.example/{number:0>600}")).collect();
    let fields = json!({
        "client_name": "Sky", "grant_types": ["authorization_code"], "scope": scopes.join(" "), "redirect_uris": uris,
        "post_logout_redirect_uris": uris, "restrict_access": true, "access_groups": groups,
    });
    insert_client(&fixture, "sky", fields);
    let load = || fixture.read_as_system(|reader| reader.client(&ClientId::parse("sky").unwrap())).unwrap().row;
    let (ada, before) = (fixture.browser("ada"), load());
    for (path, expected) in [("/applications/sky", "Further permissions: "), ("/applications/sky/change", PLACEHOLDER)]
    {
        assert_fits(&ada.get(path).await, expected);
        assert_eq!(edit(&ada, path, &[("client_name", "Sky 2"), ("act", "")]).await.status, 303, "{path}");
    }
    assert!(
        !ada.get("/applications/sky/change").await.text.contains("maxlength=\"8192\""),
        "pasted lists are never cut"
    );
    let misspelt = format!("{}\nmisspelt", groups.join("\n"));
    let rejected = edit(&ada, "/applications/sky", &[("lines-groups", &misspelt), ("act", "")]).await;
    assert_eq!(rejected.status, 400);
    assert_fits(&rejected, "");
    assert!(rejected.text.contains("misspelt</textarea>"), "an unknown value stays in the text area");
    let after = load();
    assert_eq!((after.client_name.as_str(), after.access_group_ids().count()), ("Sky 2", 100));
    assert_eq!((after.scope, after.redirect_uris), (before.scope, before.redirect_uris));
}

/// Creates 20 groups with long names, and returns their names as lines.
fn create_long_groups(fixture: &ConsoleFixture) -> String {
    let names: Vec<_> = (100..120).map(|number| format!("{number}{}", "g".repeat(240))).collect();
    for (number, name) in (1..).zip(&names) {
        create_group(fixture, number, name);
    }
    names.join("\n")
}

#[tokio::test]
async fn response_to_a_list_of_invitations_keeps_its_results_and_drops_rows() {
    let fixture = ConsoleFixture::new();
    let (groups, path) = (create_long_groups(&fixture), "/requests/invitations");
    let ada = fixture.browser("ada");
    let addresses: Vec<_> = (0..20).map(|number| format!("user{number}@x.example")).collect();
    let page = ada.open_and_submit(path, &[("lines-emails", &addresses.join("\n")), ("lines-groups", &groups)]).await;
    assert_fits(&page, "");
    assert_eq!(page.text.matches(">Invited<").count(), 20);
    assert!(page.text.contains("rel=\"next\""), "the other invitations are on the next page");

    let invalid: Vec<_> = (0..100).map(|number| format!("{} <{number}{}>", "&".repeat(60), "&".repeat(130))).collect();
    let page = ada.open_and_submit(path, &[("lines-emails", &invalid.join("\n"))]).await;
    assert_fits(&page, PLACEHOLDER);
    assert_eq!(page.text.matches(">Not an email address<").count(), 100);
}

#[tokio::test]
async fn new_invitation_link_is_created_once_and_shown_above_a_long_list() {
    let fixture = ConsoleFixture::new();
    let (groups, path) = (create_long_groups(&fixture), "/requests/invitation-links");
    let ada = fixture.browser("ada");
    let ends = ada.get(path).await.field_value("ends");
    for number in 0..20 {
        let name = format!("Course {number}");
        let fields = [("name", &*name), ("max-uses", "3"), ("ends", &*ends), ("lines-groups", &*groups)];
        let page = ada.open_and_submit(path, &fields).await;
        assert_eq!(page.status, 200);
        assert_fits(&page, "https://iam.example.org/");
    }
    assert_eq!(count_rows(&ada, path, "rel=\"next\"", "name=\"revoke\"").await, 20);
}

#[tokio::test]
async fn member_pages_through_the_applications_that_they_own() {
    let fixture = ConsoleFixture::new();
    for number in 100..170 {
        let name = format!("{number}{}", "&".repeat(250));
        insert_client(
            &fixture,
            &format!("c{number}"),
            json!({"client_name": name, "grant_types": ["client_credentials"]}),
        );
        let id = ClientId::parse(&format!("c{number}")).unwrap();
        fixture.run_operation(|tx| registration::add_owner(tx, &vo(), &id, MIRA, &Caller::system()));
    }
    let (mira, row) = (fixture.browser("mira"), "href=\"/account/applications/own/c");
    assert_eq!(count_rows(&mira, "/account/applications", "rel=\"next\"", row).await, 70);
    let beyond_the_end = mira.get("/account/applications?owned=100").await;
    assert!(beyond_the_end.contains_text("/account/applications/own/c169"), "{}", beyond_the_end.text);
}
