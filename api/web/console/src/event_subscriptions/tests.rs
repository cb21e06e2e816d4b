use std::time::Duration;

use woad_events::{DeliveryAttempt, DeliveryResult, DeliveryTarget, SubscriptionView};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, GroupId};
use woad_test_realm::accessible_names::find_ambiguous_names;

use crate::testing::{BEN, Browser, ConsoleFixture, MIRA, PageExt as _, TestResponse, vo};

const PAGE: &str = "/webhooks/crm";
const URL: &str = "https://crm.example/hook";

fn stored(fixture: &ConsoleFixture) -> SubscriptionView {
    let list = fixture.memory_store.with_view(|view| Ok(woad_events::list(view, &vo(), &Caller::system()).unwrap()));
    list.unwrap().remove(0)
}

async fn post(browser: &Browser<'_>, action: &str, fields: &[(&str, &str)]) -> TestResponse {
    let csrf = browser.get("/home").await.field_value("csrf");
    browser.post("/webhooks", &[&[("csrf", csrf.as_str()), ("act", action), ("name", "crm")], fields].concat()).await
}

async fn create<'a>(fixture: &'a ConsoleFixture, events: &str) -> Browser<'a> {
    let ada = fixture.browser("ada");
    let created =
        ada.open_and_submit("/webhooks/new", &[("name", "CRM"), ("url", URL), ("lines-events", events)]).await;
    assert!(created.contains_text("whsec_"), "{}", created.text);
    ada
}

/// Records an attempt to deliver the next suspension, and returns its position.
fn record(fixture: &ConsoleFixture, result: DeliveryResult, response: &str) -> u64 {
    let store = &fixture.memory_store;
    let target = store.with_view(|view| DeliveryTarget::load(view, &(vo(), "crm".into()))).unwrap().unwrap();
    let backlog = store.with_view(|view| Ok(woad_events::read_backlog(view, &vo(), "crm", &Caller::system()).unwrap()));
    let position = backlog.unwrap().events[0].position;
    let event = store.with_view(|view| target.read_events_after(view, position - 1)).unwrap().remove(0);
    let mut attempt = DeliveryAttempt::start(&target);
    attempt.log.push(result.to_entry(&event, response, Duration::from_millis(84)));
    if result == DeliveryResult::Accepted {
        (attempt.position, attempt.delivered) = (position, 1);
    } else {
        attempt.failure = Some(response.to_owned());
    }
    store.run(|tx| woad_events::record_attempt(tx, &target, &attempt, [1; 10], &Caller::system())).unwrap();
    position
}

#[tokio::test]
async fn every_checkbox_can_be_selected_at_once() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let elements = ada.get("/webhooks/new").await.elements();
    let names = elements.iter().filter_map(|element| element.get("name")).filter(|name| name.contains('.'));
    let fields: Vec<_> = names.map(|name| (name, "true")).chain([("name", "crm"), ("url", URL)]).collect();
    ada.open_and_submit("/webhooks/new", &fields).await;
    assert_eq!(stored(&fixture).events.len(), 21);
}

#[tokio::test]
async fn patterns_survive_other_changes_and_a_stale_form_saves_nothing() {
    let fixture = ConsoleFixture::new();
    let ada = create(&fixture, "Invitation.*, user.create").await;
    let page = ada.get(PAGE).await;
    assert!(page.contains_text(">invitation.</textarea>") && !page.contains_text("whsec_"));
    let revision = page.field_value("revision");
    let fields = [
        ("revision", revision.as_str()),
        ("event-options", "true"),
        ("user.create", "true"),
        ("lines-events", "invitation."),
        ("added-event", "scope.create"),
    ];
    assert_eq!(post(&ada, "events", &fields).await.status, 303);
    assert!(post(&ada, "events", &fields[..3]).await.contains_text("all-events-fault"));
    assert!(post(&ada, "events", &fields[1..2]).await.contains_text("Select either"));
    assert_eq!(ada.open_and_submit("/webhooks/crm/edit", &[("url", "https://crm.example/v2")]).await.status, 303);
    let prompt = post(&ada, "rotate", &[]).await;
    assert!(ada.submit_form(PAGE, &prompt, &[]).await.contains_text("whsec_"));
    assert!(!ada.submit_form(PAGE, &prompt, &[]).await.contains_text("whsec_"));
    assert_eq!(stored(&fixture).events, ["invitation.", "user.create", "scope.create"]);
    assert_eq!(stored(&fixture).url, "https://crm.example/v2");
}

#[tokio::test]
async fn each_error_is_at_its_field() {
    let fixture = ConsoleFixture::new();
    let ada = create(&fixture, "user.").await;
    for (kind, field, value) in [
        ("webhook", "name", "crm"),
        ("webhook", "name", "two words"),
        ("webhook", "url", "http://crm.example"),
        ("webhook", "lines-events", "user.sneeze"),
        ("webhook", "secret", "too-short"),
        ("ssf", "application", ""),
        ("ssf", "application", "unknown"),
        ("scim", "lines-groups", "unknown"),
    ] {
        let mut fields = vec![("name", "other"), ("url", URL), ("all-events", "true")];
        fields.retain(|(name, _)| *name != field);
        fields.push((field, value));
        let page = ada.open_and_submit(&format!("/webhooks/new?kind={kind}"), &fields).await;
        assert!(page.status == 400 && page.contains_text(&format!("id=\"{field}-fault\"")), "{value}: {}", page.text);
        assert!(!page.contains_text("too-short"));
    }
    assert!(post(&ada, "on", &[("after", "999999")]).await.contains_text("after-fault"));
}

#[tokio::test]
async fn failed_delivery_is_explained_and_can_be_retried_and_resent() {
    let fixture = ConsoleFixture::new();
    let ada = create(&fixture, "user.suspend").await;
    fixture.set_user_active(MIRA, false);
    fixture.set_user_active(BEN, false);
    record(&fixture, DeliveryResult::Failed, "503: <down>");
    let page = ada.get("/webhooks/crm?delivery=1").await;
    for text in [
        "failing since",
        "<span class=\"count bad\">1<",
        "2 events are waiting",
        "503: <down>",
        "Retrying",
        "Queued",
        "Mira",
        "\"type\"</span>: <span class=\"v\">\"user.suspend\"",
    ] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
    assert_eq!(find_ambiguous_names(&page.text), Vec::<String>::new());
    post(&ada, "on", &[]).await;
    let first = record(&fixture, DeliveryResult::Accepted, "200 OK");
    let second = record(&fixture, DeliveryResult::Accepted, "200 OK");
    for position in [first, second] {
        let prompt = post(&ada, "replay", &[("position", &position.to_string())]).await;
        ada.submit_form(PAGE, &prompt, &[]).await;
        assert_eq!(stored(&fixture).position, first - 1, "resending skips no event");
    }
    let tested = post(&ada, "test", &[]).await;
    assert!(ada.get(tested.location()).await.contains_text(">receiver.test</code>"));
}

#[tokio::test]
async fn scim_target_keeps_its_picked_groups() {
    let fixture = ConsoleFixture::new();
    let atlas = NewGroup { id: GroupId([0xa7; 16]), name: "atlas".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &atlas, &Caller::system()));
    let ada = fixture.browser("ada");
    let fields = [("name", "crm"), ("url", URL), ("kept", "add:lines-groups:atlas")];
    let picked = ada.open_and_submit("/webhooks/new?kind=scim", &fields).await;
    assert_eq!(ada.get(PAGE).await.status, 404);
    ada.submit_form(PAGE, &picked, &fields[..2]).await;
    assert_eq!(ada.open_and_submit("/webhooks/crm/edit", &[("url", URL), ("adopt", "true")]).await.status, 303);
    assert_eq!(stored(&fixture).groups, ["atlas"]);
    assert!(ada.get(PAGE).await.contains_text("Sync all users"));
}

#[tokio::test]
async fn released_urls_and_form_still_work() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let csrf = ada.get("/access/receivers").await.field_value("csrf");
    for (action, events, count) in [("new", "", 0), ("set", "user.\r\ngroup.", 2)] {
        let fields =
            [("csrf", csrf.as_str()), ("act", action), ("name", "crm"), ("url", URL), ("lines-events", events)];
        ada.post("/access/receivers", &fields).await;
        assert_eq!(stored(&fixture).events.len(), count);
    }
    assert!(ada.get("/access/receivers?name=crm").await.contains_text("Send test event"));
}

#[tokio::test]
async fn readers_see_no_controls_url_paths_or_event_contents() {
    let fixture = ConsoleFixture::new();
    let ada = create(&fixture, "user.suspend").await;
    assert_eq!(fixture.browser("mira").get(PAGE).await.status, 403);
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), BEN, Authority::Reader, &Caller::system()));
    fixture.set_user_active(MIRA, false);
    record(&fixture, DeliveryResult::Accepted, "200 OK");
    let ben = fixture.browser("ben");
    for path in ["/webhooks", "/webhooks/crm?delivery=1"] {
        let page = ben.get(path).await;
        assert_eq!(page.status, 200);
        for text in [URL, "name=\"act\"", "/webhooks/new", "/edit", "request-body", "Mira"] {
            assert!(!page.contains_text(text), "{path}: {text}");
        }
    }
    assert_eq!(ben.get("/webhooks/crm/edit").await.status, 403);
    assert_eq!(post(&ben, "delete", &[("sure", "crm")]).await.status, 403);
    ada.submit_form(PAGE, &post(&ada, "delete", &[]).await, &[]).await;
    assert_eq!(ada.get(PAGE).await.status, 404);
}

#[tokio::test]
async fn rate_limited_delivery_is_shown_as_delayed() {
    let fixture = ConsoleFixture::new();
    let ada = create(&fixture, "user.suspend").await;
    fixture.set_user_active(MIRA, false);
    record(&fixture, DeliveryResult::Failed, "429 Too Many Requests");
    let page = ada.get(PAGE).await;
    for text in ["Delivery is delayed", "1 event is waiting", "Next attempt", "Retry now", "429 · 84 ms"] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
    post(&ada, "on", &[]).await;
    assert!(!ada.get(PAGE).await.contains_text("Delayed"));
}
