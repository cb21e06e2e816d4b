//! Tests who may view a user's own pages, and for how long.

use std::time::Duration;

use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::{Caller, UserId};

use super::testing::user_url;
use crate::testing::{ADA, BEN, Browser, ConsoleFixture, MIRA, PageExt as _, vo};

fn allow_views(fixture: &ConsoleFixture, minutes: u32) {
    let settings = SettingsPatch { view_as_user_minutes: Some(minutes), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
}

fn grant(fixture: &ConsoleFixture, user: UserId, role: Role) {
    fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(user), None, &Caller::system()));
}

async fn start_view(browser: &Browser<'_>, user: UserId) -> u16 {
    let csrf = browser.get("/home").await.field_value("csrf");
    browser.post(&format!("{}/view", user_url(user)), &[("csrf", &csrf)]).await.status
}

async fn is_viewing(browser: &Browser<'_>) -> bool {
    browser.get("/home").await.text.contains("You are viewing these pages as")
}

#[tokio::test]
async fn view_is_off_by_default_and_ends_at_the_time_limit() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    assert!(!ada.get(&user_url(MIRA)).await.text.contains("View as this user"));
    assert_eq!(start_view(&ada, MIRA).await, 404);

    allow_views(&fixture, 5);
    assert_eq!(start_view(&ada, MIRA).await, 303);
    fixture.advance_time(Duration::from_secs(299));
    assert!(is_viewing(&ada).await);
    fixture.advance_time(Duration::from_secs(2));
    assert!(!is_viewing(&ada).await);
    assert!(ada.get("/history").await.text.contains("were viewed as that user"));
}

#[tokio::test]
async fn user_with_more_permissions_cannot_be_viewed() {
    let fixture = ConsoleFixture::new();
    allow_views(&fixture, 5);
    let ben = fixture.browser("ben");
    assert_eq!(start_view(&ben, MIRA).await, 403);
    grant(&fixture, BEN, Role::UserAdministrator);
    assert_eq!(start_view(&ben, MIRA).await, 403, "this role cannot read sessions and tokens");
    grant(&fixture, BEN, Role::Reader);
    assert_eq!(start_view(&ben, ADA).await, 403);
    assert!(!ben.get(&user_url(ADA)).await.text.contains("View as this user"));

    assert_eq!(start_view(&ben, MIRA).await, 303);
    assert!(is_viewing(&ben).await);
    grant(&fixture, MIRA, Role::ClientAdministrator);
    assert!(!is_viewing(&ben).await, "a view ends when its user gains a permission that the viewer lacks");
    grant(&fixture, BEN, Role::ClientAdministrator);
    assert!(!is_viewing(&ben).await, "a view that has ended does not resume");
}
