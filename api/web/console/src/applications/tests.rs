use std::time::Duration;

use serde_json::json;
use woad_identity::client::{AuthMethod, Client, ClientPatch, NewClient, Presented, Proof, authenticate};
use woad_identity::role::{self, Holder, Role};
use woad_identity::{Caller, ClientId};
use woad_test_realm::{encoded, markup, secret};

use super::kind::Kind;
use crate::testing::{Answer, Browser, MIRA, Page, World, vo};

const SKY: &str = "/applications/sky";

#[expect(clippy::needless_pass_by_value, reason = "tests write the fields in place")]
fn client(world: &World, id: &str, fields: serde_json::Value) {
    let mut all = json!({
        "client_name": "Sky viewer", "grant_types": ["authorization_code", "refresh_token"],
        "redirect_uris": ["https://sky.example/cb"], "scope": "openid profile email offline_access",
    });
    all.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let fields: ClientPatch = serde_json::from_value(all).unwrap();
    world.client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
}

fn stored(world: &World, id: &str) -> Client {
    let id = ClientId::parse(id).unwrap();
    world.seen(|seen| seen.client(&id)).unwrap().row
}

/// Returns the fields that a browser submits for a page's form when the user changes nothing.
fn untouched(page: &Answer) -> Vec<(String, String)> {
    let elements = page.page();
    let is_sent = |element: &&markup::Element| match element.get("type") {
        Some("checkbox" | "radio") => element.get("checked").is_some(),
        _ => !["search", "find"].contains(&element.get("name").unwrap_or_default()),
    };
    let mut inputs = elements.iter().filter(|element| element.name == "input").filter(is_sent);
    let mut all: Vec<(String, String)> = Vec::new();
    for input in inputs.by_ref() {
        let (name, value) = (input.get("name").unwrap(), input.get("value").unwrap_or_default());
        // The menu's forms carry the same CSRF token.
        if !all.iter().any(|(known, _)| known == name) {
            all.push((name.to_owned(), value.to_owned()));
        }
    }
    for (start, end) in [("<textarea id=\"", "</textarea>"), ("<select id=\"", "</select>")] {
        for part in page.text.split(start).skip(1) {
            let (name, rest) = part.split_once('"').unwrap();
            let body = rest.split_once(end).unwrap().0;
            let value = match end {
                "</textarea>" => body.split_once('>').unwrap().1,
                _ => body
                    .split("<option value=\"")
                    .find(|option| option.contains("\" selected>"))
                    .map_or("", |option| option.split('"').next().unwrap()),
            };
            all.push((name.to_owned(), markup::unescape(value)));
        }
    }
    all
}

/// Submits a page's form unchanged, except for the fields in `changes`.
pub(super) async fn save(browser: &Browser<'_>, path: &str, page: &Answer, changes: &[(&str, &str)]) -> Answer {
    let kept = untouched(page).into_iter().filter(|(name, _)| !changes.iter().any(|(known, _)| known == name));
    let kept: Vec<(String, String)> = kept.collect();
    let kept = kept.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let all: Vec<(&str, &str)> = kept.chain(changes.iter().copied()).collect();
    browser.post(path.split('?').next().unwrap(), &all).await
}

#[test]
fn grants_secret_and_addresses_tell_what_an_application_is() {
    let world = World::new();
    let (code, device) = ("authorization_code", "urn:ietf:params:oauth:grant-type:device_code");
    let (site, own_computer) = ("https://sky.example/cb", "http://localhost:4242");
    let cases = [
        ("client_credentials", "client_secret_basic", site, Kind::Service),
        (code, "client_secret_basic", site, Kind::Website),
        (device, "client_secret_basic", site, Kind::Website),
        (code, "none", site, Kind::Page),
        (code, "none", own_computer, Kind::Program),
        (device, "client_secret_basic", own_computer, Kind::Program),
    ];
    for (number, (grant, method, address, kind)) in cases.into_iter().enumerate() {
        let id = format!("application-{number}");
        let fields = json!({
            "grant_types": [grant], "token_endpoint_auth_method": method, "redirect_uris": [address], "scope": "openid",
        });
        client(&world, &id, fields);
        assert_eq!(Kind::of(&stored(&world, &id)).unwrap(), kind, "{grant}, {method}, {address}");
    }
}

#[tokio::test]
async fn an_application_is_added_with_five_answers() {
    let world = World::new();
    let ada = world.browser("ada");
    let page = ada.get("/applications/new").await;
    assert!(page.says("What may it learn about them?"));
    let answers = [("name", "Sky viewer"), ("lines-back", "sky.example/callback")];
    let made = save(&ada, "/applications/new", &page, &answers).await;
    assert_eq!(made.status, 200, "{}", made.text);
    let id = page.field("id");
    let secret = made.text.split("id=\"client-secret\">").nth(1).unwrap().split('<').next().unwrap();
    let row = stored(&world, &id);
    assert_eq!(row.redirect_uris, ["https://sky.example/callback"]);
    assert_eq!(row.scope, "openid profile email offline_access");
    assert_eq!(row.contacts, ["ada@example.org"]);
    let presented = Presented { client_id: &id, proof: Proof::Secret(secret, AuthMethod::ClientSecretBasic) };
    assert!(world.memory.look(|view| authenticate(view, &vo(), &presented)).unwrap().is_ok());
    assert!(made.says("https://iam.example.org/.well-known/openid-configuration"));

    // Submitting twice creates only one client and does not show the secret again.
    let again = save(&ada, "/applications/new", &page, &answers).await;
    assert!(again.location().starts_with(&format!("/applications/{id}?")), "{}", again.location());
    assert_eq!(world.seen(|seen| seen.clients(None, 9)).len(), 1);
}

#[tokio::test]
async fn what_can_not_be_used_is_said_beside_its_field_and_stays_typed() {
    let world = World::new();
    let ada = world.browser("ada");
    let page = ada.get("/applications/new").await;
    let answers = [("name", "Sky"), ("lines-back", "http://sky.example/cb"), ("lines-scope", "storage.read:/a")];
    let refused = save(&ada, "/applications/new", &page, &answers).await;
    assert_eq!(refused.status, 400);
    assert!(refused.says("People can't be sent to “http://sky.example/cb”"));
    assert_eq!((refused.field("name").as_str(), refused.field("id")), ("Sky", page.field("id")));
    assert!(refused.says("storage.read:/a"));
    assert!(world.seen(|seen| seen.clients(None, 9)).is_empty());
}

/// Saving a form updates only the fields that were changed in it.
#[tokio::test]
async fn saving_one_form_undoes_no_other() {
    let world = World::new();
    client(&world, "sky", json!({}));
    world.decided(|tx| role::grant(tx, &vo(), Role::Administrator, Holder::Person(MIRA), None, &Caller::system()));
    let (ada, mira, path) = (world.browser("ada"), world.browser("mira"), format!("{SKY}/change"));
    let (hers, theirs) = (ada.get(&path).await, mira.get(&path).await);
    assert_eq!(save(&ada, &path, &hers, &[("client_name", "Sky atlas")]).await.status, 303);
    let more = "https://sky.example/cb\r\nsky.example/2";
    assert_eq!(save(&mira, &path, &theirs, &[("lines-redirect_uris", more)]).await.status, 303);
    let row = stored(&world, "sky");
    assert_eq!((row.client_name.as_str(), row.redirect_uris.len()), ("Sky atlas", 2));
    assert_eq!(row.scope, "openid profile email offline_access");

    let clash = save(&mira, &path, &theirs, &[("client_name", "Star atlas")]).await;
    assert_eq!(clash.status, 400);
    assert!(clash.says("Somebody else wrote “Sky atlas” here meanwhile"));
    assert_eq!(clash.field("client_name"), "Star atlas");
    assert_eq!(stored(&world, "sky").client_name, "Sky atlas");
    assert_eq!(save(&mira, &path, &clash, &[]).await.status, 303);
    assert_eq!(stored(&world, "sky").client_name, "Star atlas");
}

#[tokio::test]
async fn a_form_is_back_as_it_was_after_a_session_has_ended() {
    let world = World::new();
    let ada = world.browser("ada");
    let page = ada.get("/applications/new").await;
    world.pass(Duration::from_secs(13 * 3600));
    let answers = [("name", "Sky viewer"), ("lines-back", "https://sky.example/cb\r\nhttps://sky.example/2")];
    let ended = save(&ada, "/applications/new", &page, &answers).await;
    assert_eq!(ended.status, 403);
    assert!(ended.says("What you typed is still here."));

    let again = world.browser("ada");
    let back = again.answer_to("/applications/new", &ended, "/applications/new", &[]).await;
    assert_eq!(back.status, 200, "{}", back.text);
    assert_eq!((back.field("name").as_str(), back.field("id")), ("Sky viewer", page.field("id")));
    assert!(back.says("https://sky.example/cb\r\nhttps://sky.example/2"));
    assert!(world.seen(|seen| seen.clients(None, 9)).is_empty(), "nothing is saved yet");
    assert_eq!(save(&again, "/applications/new", &back, &[]).await.status, 200);
    assert_eq!(world.seen(|seen| seen.clients(None, 9)).len(), 1);

    // Another user who signs in with that browser does not see what she typed.
    world.decided(|tx| role::grant(tx, &vo(), Role::Administrator, Holder::Person(MIRA), None, &Caller::system()));
    let other = world.browser("mira").answer_to("/applications/new", &ended, "/applications/new", &[]).await;
    assert_eq!(other.status, 200);
    assert!(!other.text.contains("Sky viewer") && !other.text.contains("sky.example"));
}

#[tokio::test]
async fn a_suspension_says_whom_it_concerns_and_can_be_undone() {
    let world = World::new();
    client(&world, "sky", json!({}));
    let ada = world.browser("ada");
    let page = ada.get(SKY).await;
    let asked = ada.answer_to(SKY, &page, &format!("{SKY}/status"), &[]).await;
    assert!(asked.says("Suspend Sky viewer?") && asked.says("Nobody uses it."));
    assert!(stored(&world, "sky").active);
    let done = ada.answer_to(SKY, &asked, &format!("{SKY}/status"), &[]).await;
    assert!(!stored(&world, "sky").active);
    let told = ada.get(done.location()).await;
    assert!(told.says("Sky viewer is suspended."));
    ada.answer_to(SKY, &told, &format!("{SKY}/status"), &[]).await;
    assert!(stored(&world, "sky").active);
}

#[tokio::test]
async fn a_new_secret_replaces_the_old_one_once() {
    let world = World::new();
    client(&world, "sky", json!({}));
    let (ada, at) = (world.browser("ada"), format!("{SKY}/secret"));
    let asked = ada.answer_to(SKY, &ada.get(SKY).await, &at, &[]).await;
    world.pass(Duration::from_secs(1));
    let new = ada.answer_to(SKY, &asked, &at, &[]).await;
    let shown = |page: &Answer| {
        page.text.split("id=\"client-secret\">").nth(1).map(|rest| rest.split('<').next().unwrap().to_owned())
    };
    let new = shown(&new).unwrap();
    let proves = |secret: &str| {
        let proof = Proof::Secret(secret, AuthMethod::ClientSecretBasic);
        world.memory.look(|view| authenticate(view, &vo(), &Presented { client_id: "sky", proof })).unwrap().is_ok()
    };
    assert_eq!((proves(&new), proves(secret("sky").reveal())), (true, false));
    let twice = ada.answer_to(SKY, &asked, &at, &[]).await;
    assert_eq!((shown(&twice), proves(&new)), (None, true), "it asks again");
}

#[tokio::test]
async fn owners_are_added_by_their_name_or_address() {
    let world = World::new();
    client(&world, "sky", json!({}));
    let (ada, at, id) = (world.browser("ada"), format!("{SKY}/owners"), ClientId::parse("sky").unwrap());
    let owners = || world.seen(|seen| seen.owners(&id));
    for text in ["mira", " MIRA@example.org "] {
        let page = ada.get(SKY).await;
        let done = ada.answer_to(SKY, &page, &at, &[("person", text)]).await;
        assert_eq!(owners(), [MIRA], "{text}");
        let told = ada.get(done.location()).await;
        assert!(told.says("Mira looks after it now."));
        ada.answer_to(SKY, &told, &at, &[]).await;
        assert_eq!(owners(), [], "undone");
    }
    let page = ada.get(SKY).await;
    let nobody = ada.answer_to(SKY, &page, &at, &[("person", "nobody")]).await;
    assert!(ada.get(nobody.location()).await.says("Nobody has the user name or e-mail address “nobody”."));
}

#[tokio::test]
async fn applications_are_found_by_name_id_and_address() {
    let world = World::new();
    for number in 0..12 {
        let fields = json!({"client_name": format!("Tool {number:02}"), "redirect_uris": ["https://tools.example/cb"]});
        client(&world, &format!("t{number}"), fields);
    }
    client(&world, "new", json!({"client_name": "=Sky"}));
    world.set_client_active("t3", false);
    let ada = world.browser("ada");
    for (query, found) in [
        ("search=SKY", "1 application found"),
        ("search=t11", "1 application found"),
        ("search=tools.example", "12 applications found"),
        ("search=nothing", "No application has this in its name, id or address."),
        ("only=suspended", "1 suspended application"),
        ("only=approved", "No application is approved for everybody."),
        ("", "13 applications"),
    ] {
        assert!(ada.get(&format!("/applications?{query}")).await.says(found), "{query}");
    }
    assert_eq!(ada.get("/applications/%6Eew").await.text.matches("<h1><bdi dir=\"auto\">=Sky</bdi></h1>").count(), 1);

    let first = ada.get("/applications?rows=10&search=tools").await;
    assert!(first.text.contains("/applications?search=tools&#38;rows=100\">100 rows</a>"), "{}", first.text);
    let next = first.page().into_iter().find(|element| element.get("rel") == Some("next")).unwrap();
    let second = ada.get(next.get("href").unwrap()).await;
    assert!(first.says("Tool 09") && !first.says("Tool 10"));
    assert!(!second.says("Tool 09") && second.says("Tool 10") && second.says("Tool 11"));

    let file = ada.get("/applications?as=csv&search=sky").await;
    assert!(file.text.contains("\r\nnew,'=Sky,,https://sky.example/cb,"), "{}", file.text);
    assert_eq!(file.text.lines().count(), 2);
}

#[tokio::test]
async fn nobody_without_the_right_sees_applications() {
    let world = World::new();
    client(&world, "sky", json!({}));
    let mira = world.browser("mira");
    for path in ["/applications", "/applications/new", SKY, "/applications/sky/change"] {
        assert_eq!(mira.get(path).await.status, 403, "{path}");
    }
    // A read-only user is offered no edit controls.
    world.decided(|tx| role::grant(tx, &vo(), Role::Reader, Holder::Person(MIRA), None, &Caller::system()));
    let page = mira.get(SKY).await;
    assert_eq!(page.status, 200);
    assert!(!page.text.contains("/applications/sky/"), "{}", page.text);
    let body = encoded(&[("csrf", &page.field("csrf")), ("active", "true")]);
    let headers = [("content-type", woad_test_realm::FORM), ("sec-fetch-site", "same-origin")];
    assert_eq!(mira.send("POST", "/applications/sky/status", &headers, &body).await.status, 403);
}

#[tokio::test]
async fn an_administrator_sees_which_owner_blocks_a_client_and_edits_its_limits() {
    let world = World::new();
    client(&world, "wiki", json!({}));
    client(
        &world,
        "sky",
        json!({"grant_types": ["client_credentials"], "scope": "compute.read", "role_audiences": ["wiki"]}),
    );
    let (ada, id) = (world.browser("ada"), ClientId::parse("sky").unwrap());
    ada.answer_to(SKY, &ada.get(SKY).await, &format!("{SKY}/owners"), &[("person", "mira")]).await;
    let limits = json!({"owner_scope": "compute.read", "locked_fields": ["client_name"]});
    world.patch_client("sky", &serde_json::from_value(limits).unwrap());
    let is_blocked = async || ada.get(SKY).await.says("This owner can’t get tokens");
    assert!(!is_blocked().await && ada.get(SKY).await.says("Gets the roles of other clients"));
    world.set_person_active(MIRA, false);
    assert!(is_blocked().await);

    let form = format!("{SKY}/change?part=access");
    let locks_after = async |changes: &[(&str, &str)]| {
        save(&ada, &form, &ada.get(&form).await, changes).await;
        world.seen(|seen| seen.client(&id)).unwrap().row.locked_fields
    };
    assert_eq!(locks_after(&[("grant-password", "true")]).await, ["client_name", "grant_types"]);
    assert!(locks_after(&[("owner_scope", ""), ("lines-locked_fields", "")]).await.is_empty());
    assert!(!is_blocked().await);
}
