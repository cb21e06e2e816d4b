//! Tests of the VOMS page.

use woad_identity::protocols::voms::{self, SignerFiles, VoSettings};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::{Caller, GroupId, VoName};

use super::tests::follow_redirect;
use crate::testing::{ConsoleFixture, MIRA, PageExt, vo};

fn create_vo(fixture: &ConsoleFixture) -> VoName {
    let (name, settings) = (VoName::parse("test.vo").unwrap(), VoSettings::new("voms.test.example", 15000));
    fixture.run_operation(|tx| voms::create(tx, &vo(), &name, &settings, &Caller::system()));
    name
}

#[tokio::test]
async fn page_reports_missing_steps_and_then_the_configuration() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    assert!(browser.get("/voms").await.contains_text("No virtual organisation yet"));
    let name = create_vo(&fixture);
    let page = browser.get("/voms").await;
    assert!(page.contains_text("has no members") && page.contains_text("no signing certificate"), "{}", page.text);

    let key = include_str!("../../../../../tests/voms/pki/host.key.pem");
    let files = SignerFiles::from_pem(include_str!("../../../../../tests/voms/pki/host.cert.pem"), Some(key)).unwrap();
    fixture.run_operation(|tx| voms::import(tx, &vo(), &name, &files, &Caller::system()));
    let new = NewGroup { id: GroupId([7; 16]), name: name.to_string(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    let page = browser.get("/voms?vo=Test.VO").await;
    let lsc = include_str!("../../../../../tests/voms/vomsdir/test.vo/voms.test.example.lsc");
    for text in ["test.vo is set up", r#""test.vo" "voms.test.example" "15000""#, lsc] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
    assert_eq!(browser.get("/voms?vo=other").await.status, 404);
}

#[tokio::test]
async fn only_administrators_change_the_policy() {
    let fixture = ConsoleFixture::new();
    let name = create_vo(&fixture);
    let stored = || {
        let row = fixture.memory_store.with_view(|view| voms::get(view, &vo(), &name)).unwrap().unwrap().row;
        (row.max_lifetime_seconds, row.public_member_list)
    };
    let fields = [("lifetime", "4 days"), ("member-list", "true")];
    assert_eq!(fixture.browser("mira").get("/voms").await.status, 403);
    fixture.run_operation(|tx| {
        admin_role::grant(tx, &vo(), Role::Reader, RoleHolder::User(MIRA), None, &Caller::system())
    });
    assert_eq!(fixture.browser("mira").open_and_submit("/voms", &fields).await.status, 403);

    let browser = fixture.browser("ada");
    for lifetime in ["", "soon", "9d", "1m"] {
        let page = browser.open_and_submit("/voms", &[("lifetime", lifetime)]).await;
        assert!(page.status == 400 && page.contains_text("10 minutes to 8 days"), "{lifetime}: {}", page.text);
    }
    let (to, page) = follow_redirect(&browser, &browser.open_and_submit("/voms", &fields).await).await;
    assert_eq!(stored(), (345_600, true));
    follow_redirect(&browser, &browser.submit_form_to(&to, &page, "/voms?", &[]).await).await;
    assert_eq!(stored(), (43_200, false), "the change is undone");
}
