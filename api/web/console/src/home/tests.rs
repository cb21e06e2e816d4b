//! Tests of the start page.

use raft_store_core::DAY_MS;
use woad_identity::ClientId;
use woad_identity::authentication::session;
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::protocols::oauth::authorize::{
    self, AuthorizationRequest, AuthorizeContext, CodeSeed, ConsentApproval, ConsentSource,
};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::tokens::consent::ConsentDuration;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::users::group::{MembershipPeriod, NewGroup, add_member, create};
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, GroupId};

use crate::testing::{ConsoleFixture, MIRA, PageExt, vo};

fn create_client(fixture: &ConsoleFixture, id: &str, name: &str) {
    let fields = ClientPatch {
        client_name: Some(name.into()),
        client_uri: Some(format!("https://{id}.example/")),
        client_description: Some("Where the pictures are.".into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec![format!("https://{id}.example/cb")]),
        ..ClientPatch::default()
    };
    fixture.insert_client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
}

#[tokio::test]
async fn home_shows_clients_groups_and_pending_tasks() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    assert!(mira.get("/home").await.contains_text("No applications yet"));
    assert!(!mira.get("/home").await.contains_text("/overview"));
    assert!(fixture.browser("ada").get("/home").await.contains_text("Open admin console"));
    create_client(&fixture, "sky", "Sky viewer");
    let page = mira.get("/home").await;
    assert!(page.contains_text("Where the pictures are.") && page.contains_text("href=\"https://sky.example/\""));
    let group = GroupId([7; 16]);
    let caller = Caller::system();
    let new = NewGroup { id: group, name: "atlas".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| create(tx, &vo(), &new, &caller));
    let now = fixture.read_as_system(|reader| reader.group(group)).unwrap().row.created_ms;
    let period = Some(MembershipPeriod { starts_ms: 0, expires_ms: now + 5 * DAY_MS });
    fixture.run_operation(|tx| add_member(tx, &vo(), MIRA, group, period, Provenance::Administrator, &caller));
    let page = mira.get("/home").await;
    assert!(page.contains_text("badge warn") && page.contains_text("Your membership of atlas expires soon"));
    assert!(mira.get("/home?done=tab").await.contains_text("Your form is still open in the other tab."));
}

#[tokio::test]
async fn launcher_shows_the_host_of_a_client_without_a_description() {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "sky", "Sky viewer");
    fixture.patch_client("sky", &ClientPatch { client_description: Some(String::new()), ..ClientPatch::default() });
    assert!(fixture.browser("mira").get("/home").await.contains_text(">sky.example</small>"));
}

#[tokio::test]
async fn only_commands_that_work_are_shown() {
    let fixture = ConsoleFixture::new();
    let (mira, caller) = (fixture.browser("mira"), Caller::system());
    let new = NewGroup { id: GroupId([7; 16]), name: "cms".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| create(tx, &vo(), &new, &caller));
    fixture.run_operation(|tx| add_member(tx, &vo(), MIRA, new.id, None, Provenance::Administrator, &caller));
    fixture.put_vo("cms", false);
    let page = mira.get("/home").await;
    assert!(page.contains_text("--client-id=") && !page.contains_text("voms-proxy-init"));

    fixture.put_vo("cms", true);
    let settings = SettingsPatch { client_registration: Some("anyone".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &caller));
    let page = mira.get("/home").await;
    assert!(page.contains_text("voms-proxy-init -voms cms") && page.contains_text("A proxy needs a certificate"));
    let page = fixture.browser("ben").get("/home").await;
    assert!(
        page.contains_text("oidc-gen vo --flow=<span class=\"v\">device") && !page.contains_text("voms-proxy-init")
    );
    assert!(!page.contains_text("--client-id="));
}

#[tokio::test]
async fn paging_reaches_all_clients() {
    let fixture = ConsoleFixture::new();
    for n in 0..60 {
        create_client(&fixture, &format!("app{n:02}"), &format!("App {n:02}"));
    }
    let mira = fixture.browser("mira");
    let first = mira.get("/home").await;
    assert!(first.contains_text("App 49") && !first.contains_text("App 50"));
    let elements = first.elements();
    let next = elements.iter().find(|element| element.get("rel") == Some("next")).unwrap().get("href").unwrap();
    let second = mira.get(next).await;
    assert!(second.contains_text("App 50") && second.contains_text("App 59") && !second.contains_text("App 49"));
}

/// Creates a client, and lets Mira consent to it. Those with a number below 45 have a long home page URL.
fn create_used_client(fixture: &ConsoleFixture, number: u8) {
    let id = ClientId::parse(&format!("app{number:02}")).unwrap();
    let home_page = if number < 45 { format!("https://a.example/{}", "p".repeat(1_900)) } else { String::new() };
    let fields = serde_json::json!({
        "client_name": format!("App {number:02}"), "grant_types": ["authorization_code"], "scope": "openid",
        "redirect_uris": ["https://a.example/cb"],
        "client_uri": home_page,
    });
    let query = [("response_type", "code"), ("client_id", id.as_str()), ("redirect_uri", "https://a.example/cb")];
    let request = AuthorizationRequest::parse(&query.map(|(name, value)| (name.into(), value.into()))).unwrap().request;
    let fields = serde_json::from_value(fields).unwrap();
    fixture.insert_client("vo", &NewClient { id, fields, dynamically_registered: false });
    let hash = fixture.sign_in_user("mira").hash();
    let approval =
        ConsentApproval { shown_scopes: ScopeList::parse("openid").unwrap(), remember: ConsentDuration::UntilRevoked };
    fixture.run_operation(|tx| {
        let (realm, live) = (realm::get(tx, &vo())?.unwrap(), session::validate(tx, &vo(), &hash)?.unwrap());
        let context = AuthorizeContext { request: &request, session: Some(&live), login_after_ms: None };
        let (seed, caller) = (CodeSeed { code: [number; _], grant: [number; _] }, Caller::session(&live, None, "r"));
        authorize::approve(tx, &realm, &context, ConsentSource::JustGiven(&approval), &seed, &caller)
    });
}

#[tokio::test]
async fn every_used_client_is_on_some_page_when_they_do_not_fit_on_the_first() {
    let fixture = ConsoleFixture::new();
    (0..48).for_each(|number| create_used_client(&fixture, number));
    let mira = fixture.browser("mira");
    let (mut url, mut text) = (Some("/home".to_owned()), String::new());
    while let Some(current) = url {
        let page = mira.get(&current).await;
        let next = page.elements().into_iter().find(|element| element.get("rel") == Some("next"));
        url = next.map(|next| next.get("href").unwrap().to_owned());
        assert!(url.is_some() || current != "/home", "the clients do not fit on one page");
        text += &page.text;
    }
    assert_eq!((0..48).filter(|number| text.contains(&format!("App {number:02}"))).count(), 48);
}

#[tokio::test]
async fn indigo_urls_redirect_to_console_pages() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    for (before, now) in [
        ("/dashboard", "/home"),
        ("/manage/user/approved", "/account/applications"),
        ("/manage/user/tokens", "/account/tokens"),
        ("/manage/admin/clients", "/applications"),
        ("/manage/anything", "/home"),
        ("/iam-test-client", "/try"),
    ] {
        assert_eq!(mira.get(before).await.location(), now, "{before}");
    }
}

#[tokio::test]
async fn navigation_shows_the_current_number_of_users() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let total = |count: usize| format!("Users<span class=\"count\" aria-hidden=\"true\">{count}<");
    // In a running node, a background job also updates the lists.
    ada.get("/people").await;
    assert!(ada.get("/settings").await.contains_text(&total(3)));
    fixture.create_user("cleo", woad_identity::UserId([0xc1; 16]));
    ada.get("/people").await;
    assert!(ada.get("/settings").await.contains_text(&total(4)));
    assert!(!fixture.browser("mira").get("/home").await.contains_text(&total(4)));
}
