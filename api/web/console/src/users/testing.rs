//! Helpers for the tests of the user pages.

use woad_identity::users::group::{self, NewGroup};
use woad_identity::{Caller, GroupId, UserId};

use crate::testing::{Browser, ConsoleFixture, PageExt as _, TestResponse, vo};

pub(super) const ATLAS: GroupId = GroupId([0xa7; 16]);

pub(super) fn fixture_with_atlas() -> ConsoleFixture {
    let fixture = ConsoleFixture::new();
    let new = NewGroup { id: ATLAS, name: "atlas".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    fixture
}

/// Returns the expiry of a user's membership in atlas, or `None` if they are not a member.
pub(super) fn membership_expiry(fixture: &ConsoleFixture, user: UserId) -> Option<u64> {
    fixture.read_as_system(|reader| Ok(reader.membership(user, ATLAS)?.map(|membership| membership.row.expires_ms)))
}

/// Follows the redirect after an action.
pub(super) async fn follow_redirect(browser: &Browser<'_>, response: &TestResponse) -> TestResponse {
    assert_eq!(response.status, 303, "{}", response.text);
    browser.get(response.location()).await
}

pub(super) fn user_url(id: UserId) -> String {
    format!("/people/{id}")
}

/// Submits the form of the first button with this label, with its hidden fields.
pub(super) async fn press(browser: &Browser<'_>, page: &TestResponse, label: &str) -> TestResponse {
    let has_button =
        |form: &str| form.contains(&format!(">{label}</button>")) || form.contains(&format!("aria-label=\"{label}\""));
    let index =
        page.text.split("<form ").skip(1).position(has_button).unwrap_or_else(|| panic!("no {label} in {}", page.text));
    let elements = page.elements();
    let form = elements.iter().filter(|element| element.name == "form").nth(index).unwrap();
    let content = elements.split(|element| element.name == "form").nth(index + 1).unwrap();
    let fields: Vec<_> = content
        .iter()
        .filter(|element| element.get("type") == Some("hidden"))
        .map(|element| (element.get("name").unwrap(), element.get("value").unwrap()))
        .collect();
    browser.post(form.get("action").unwrap(), &fields).await
}
