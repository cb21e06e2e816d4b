//! Tests of the start page.

use woad_identity::ClientId;
use woad_identity::client::{ClientPatch, NewClient};
use woad_identity::group::{NewGroup, Span, add_member, create};
use woad_identity::user::Provenance;
use woad_identity::{Caller, GroupId};

use crate::testing::{MIRA, Page, World, vo};

const DAY_MS: u64 = 24 * 3600 * 1000;

fn application(world: &World, id: &str, name: &str) {
    let fields = ClientPatch {
        client_name: Some(name.into()),
        client_uri: Some(format!("https://{id}.example/")),
        client_description: Some("Where the pictures are.".into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec![format!("https://{id}.example/cb")]),
        ..ClientPatch::default()
    };
    world.client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
}

#[tokio::test]
async fn the_heading_says_what_matters() {
    let world = World::new();
    let mira = world.browser("mira");
    assert!(mira.get("/home").await.says("Nothing waits for you"));
    application(&world, "sky", "Sky viewer");
    let page = mira.get("/home").await;
    assert!(page.says("Where do you want to go?") && page.says("href=\"https://sky.example/\""));
    let group = GroupId([7; 16]);
    let by = Caller::system();
    let new = NewGroup { id: group, name: "atlas".into(), ..NewGroup::default() };
    world.decided(|tx| create(tx, &vo(), &new, &by));
    let now = world.seen(|seen| seen.group(group)).unwrap().row.created_ms;
    let span = Some(Span { starts_ms: 0, ends_ms: now + 5 * DAY_MS });
    world.decided(|tx| add_member(tx, &vo(), MIRA, group, span, Provenance::Administrator, &by));
    let page = mira.get("/home").await;
    assert!(page.says("One thing needs you") && page.says("You leave the group atlas soon"));
    assert!(mira.get("/home?done=tab").await.says("What you typed waits in the other tab."));
}

#[tokio::test]
async fn more_applications_than_a_page_holds_are_all_reached() {
    let world = World::new();
    for n in 0..60 {
        application(&world, &format!("app{n:02}"), &format!("App {n:02}"));
    }
    let mira = world.browser("mira");
    let first = mira.get("/home").await;
    assert!(first.says("App 49") && !first.says("App 50"));
    let elements = first.page();
    let next = elements.iter().find(|element| element.get("rel") == Some("next")).unwrap().get("href").unwrap();
    let second = mira.get(next).await;
    assert!(second.says("App 50") && second.says("App 59") && !second.says("App 49"));
}

#[tokio::test]
async fn the_addresses_of_indigos_pages_lead_to_ours() {
    let world = World::new();
    let mira = world.browser("mira");
    for (before, now) in [
        ("/dashboard", "/home"),
        ("/manage/user/approved", "/account/applications"),
        ("/manage/user/tokens", "/account/applications"),
        ("/manage/admin/clients", "/applications"),
        ("/manage/anything", "/home"),
        ("/iam-test-client", "/try"),
    ] {
        assert_eq!(mira.get(before).await.location(), now, "{before}");
    }
}
