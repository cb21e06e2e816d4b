//! Tests of the search in every page's header.

use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::users::group::{NewGroup, add_manager, create};
use woad_identity::{Caller, ClientId, GroupId, UserId};

use crate::testing::{ConsoleFixture, MIRA, PageExt, vo};

fn setup() -> ConsoleFixture {
    let fixture = ConsoleFixture::new();
    let caller = Caller::system();
    for (n, name) in [(1, "miracles"), (2, "others")] {
        let new = NewGroup { id: GroupId([n; 16]), name: name.into(), ..NewGroup::default() };
        fixture.run_operation(|tx| create(tx, &vo(), &new, &caller));
    }
    let fields = ClientPatch { client_name: Some("Mirage".into()), ..ClientPatch::default() };
    let fields = ClientPatch { grant_types: Some(vec!["client_credentials".into()]), ..fields };
    let id = ClientId::parse("a+b?c").unwrap();
    fixture.insert_client("vo", &NewClient { id, fields, dynamically_registered: false });
    fixture
}

/// Guards against results that are shown visually but not announced to screen readers.
#[tokio::test]
async fn administrator_finds_all_kinds_with_counts() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    let page = ada.get("/search?search=MIRA").await;
    assert!(page.contains_text("1 user, 1 group and 1 application"));
    let elements = page.elements();
    let status = elements.iter().find(|element| element.get("id") == Some("list-status")).unwrap();
    assert_eq!(status.get("role"), Some("status"));
    assert!(elements.iter().any(|element| element.get("data-live") == Some("list")));
    assert!(ada.get("/search?search=zzz").await.contains_text("No results."));
    assert_eq!(ada.get("/search").await.status, 200);
}

/// Guards against a search that works only for administrators.
#[tokio::test]
async fn users_find_only_what_they_may_open() {
    let fixture = setup();
    assert!(fixture.browser("mira").get("/search?search=mira").await.contains_text("No results."));
    fixture.run_operation(|tx| add_manager(tx, &vo(), GroupId([1; 16]), MIRA, &Caller::system()));
    for (name, expected) in [("mira", "1 user and 1 group"), ("ada", "1 user, 1 group and 1 application")] {
        let browser = fixture.browser(name);
        let page = browser.get("/search?search=mira").await;
        assert!(page.contains_text(expected), "{name}: {}", page.text);
        let links = page.elements().into_iter().filter(|element| element.name == "a");
        let hrefs: Vec<String> = links.filter_map(|link| link.get("href").map(str::to_owned)).collect();
        let range = ["/people/", "/groups/", "/applications/"];
        for href in hrefs.iter().filter(|href| range.iter().any(|prefix| href.starts_with(prefix))) {
            assert_eq!(browser.get(href).await.status, 200, "{name}: {href}");
        }
    }
}

#[tokio::test]
async fn ten_results_are_shown_with_link_to_the_rest() {
    let fixture = ConsoleFixture::new();
    for n in 0..12 {
        fixture.create_user(&format!("vogt{n:02}"), UserId([n + 1; 16]));
    }
    let page = fixture.browser("ada").get("/search?search=vogt").await;
    assert!(page.contains_text("12 users") && page.contains_text("/people?search=vogt"));
    let elements = page.elements();
    let hrefs = elements.iter().filter_map(|element| element.get("href"));
    assert_eq!(hrefs.filter(|href| href.starts_with("/people/")).count(), 10);
}
