//! Tests of the policy pages with the longest input that they accept.

use woad_identity::Caller;
use woad_identity::tokens::scope_policy::{self, MAX_DESCRIPTION, PolicyFields};

use crate::testing::{ConsoleFixture, PageExt as _, save, vo};

#[tokio::test]
async fn pages_stay_small_with_long_policies_and_many_scopes() {
    let fixture = ConsoleFixture::new();
    fixture.insert_robot_client();
    for policy in 0..100 {
        let scopes = Some((0..6).map(|scope| format!("{policy:x<254}{scope}")).collect());
        let fields = PolicyFields { scopes, description: "n".repeat(MAX_DESCRIPTION), ..PolicyFields::permit_all() };
        fixture.run_operation(|tx| scope_policy::create(tx, &vo(), &fields, &Caller::system()));
    }
    let scopes: Vec<String> = (0..500).map(|number| format!("s{number}")).collect();
    let check = format!("/access/why?application=robot&scopes={}", scopes.join("+"));
    for path in ["/access?rows=100", check.as_str()] {
        let page = fixture.browser("ada").get(path).await;
        assert!(page.status == 200 && page.text.len() < 100 * 1024, "{path}: {}", page.text.len());
    }
}

#[tokio::test]
async fn exchange_policy_shows_all_scopes_of_a_pasted_list() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let fields = [("rule", "PERMIT"), ("lines-scopes", "a, b; c d,\r\ne f,g seventh")];
    assert_eq!(ada.open_and_submit("/access/exchange/new", &fields).await.status, 303);
    assert!(ada.get("/access/exchange/1").await.contains_text("seventh"));
    assert!(ada.get("/access/exchange?search=seventh").await.contains_text("and 3 more"));
    assert!(ada.get("/access/exchange?as=csv").await.text.contains("Only for a, b, c, d, e, f, g and seventh."));
}

#[tokio::test]
async fn scope_with_a_comma_survives_an_edit_and_an_undo() {
    let fixture = ConsoleFixture::new();
    let fields = PolicyFields { scopes: Some(vec!["storage.read:/a,email".to_owned()]), ..PolicyFields::permit_all() };
    let ada = fixture.browser("ada");
    let id = fixture.run_operation(|tx| scope_policy::create(tx, &vo(), &fields, &Caller::system())).0;
    let load = || fixture.read_as_system(|reader| reader.policy(id)).unwrap();
    let last = load();
    let path = super::scope_policies::href(last.key.1);
    assert_eq!(save(&ada, &path, &ada.get(&path).await, &[("note", "Checked"), ("act", "")]).await.status, 303);
    let saved = load().row;
    assert_eq!((saved.description.as_str(), saved.scopes), ("Checked", last.row.scopes.clone()));

    let ambiguous =
        save(&ada, &path, &ada.get(&path).await, &[("lines-scopes", "storage.read:/b,c"), ("act", "")]).await;
    assert!(ambiguous.status == 400 && ambiguous.contains_text("Put each scope on its own line."));
    let replaced = save(&ada, &path, &ada.get(&path).await, &[("lines-scopes", "phone"), ("act", "")]).await;
    assert_eq!(ada.submit_form_to(&path, &ada.get(replaced.location()).await, &path, &[]).await.status, 303);
    assert_eq!(load().row.scopes, last.row.scopes);
}
