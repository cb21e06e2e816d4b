//! Tests that a user keeps their account when their IdP changes the spelling of an identifier.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, entity_id};
use woad_tests::{TestUser, skip_test};

use crate::fixture::{Fixture, page_contains};
use crate::mock_saml_idp::{
    EPPN, SUBJECT_ID, build_signed_form, log_in_at_idp, post_cross_site, sign_in, start_login, sub_claim,
};
use crate::saml_federation_fixture::{FederationFixture, start};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn identifiers_that_profiles_compare_without_case_match_in_any_case() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(Value::Null).await?;
    let subject_of = async |attributes: &[(&str, &str)]| sub_claim(&sign_in(&fixture, 3, &key, attributes).await?);
    for (number, name) in [SUBJECT_ID, "pairwise-id", "eduPersonUniqueId", EPPN].into_iter().enumerate() {
        let first = subject_of(&[(name, &format!("Jo{number}@u3.example"))]).await?;
        for spelling in [format!("jo{number}@u3.example"), format!("JO{number}@U3.example")] {
            ensure!(subject_of(&[(name, &spelling)]).await? == first, "{name}: {spelling}");
        }
    }
    let principal_name = (EPPN, "ben@u3.example");
    let ben = subject_of(&[(SUBJECT_ID, "ab12@u3.example"), principal_name]).await?;
    ensure!(subject_of(&[(SUBJECT_ID, "AB12@u3.example"), principal_name]).await? == ben);
    ensure!(!fixture.woadctl("source list main")?.contains("same SAML identifier"));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn targeted_id_equals_the_persistent_name_id_and_keeps_its_case() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(Value::Null).await?;
    let subject_of_name_id = async |value: &str| {
        let (mut browser, mut content) = start_login(&fixture, 3).await?;
        content.name_id = ("persistent", value.to_owned());
        let page = post_cross_site(&fixture, &mut browser, &build_signed_form(&key, &content)?).await?;
        sub_claim(&fixture.finish_sign_in(&mut browser, page).await?)
    };
    let subject_of_attribute =
        async |value: &str| sub_claim(&sign_in(&fixture, 3, &key, &[("eduPersonTargetedID", value)]).await?);
    let first = subject_of_attribute("aBc").await?;
    ensure!(subject_of_name_id("aBc").await? == first);
    let second = subject_of_name_id("abc").await?;
    ensure!(second != first && subject_of_attribute("abc").await? == second);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn accounts_that_differ_only_in_case_both_keep_working_and_are_reported() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(Value::Null).await?;
    let mut users = Vec::new();
    for (name, spelling) in [("upper", "Jo@u3.example"), ("lower", "jo@u3.example")] {
        let account = json!({ "kind": "saml", "issuer": entity_id(3), "subject": format!("{EPPN}:{spelling}") });
        let user = json!({ "user_name": name, "active": true, "provenance": "import", "linked": [account] });
        users.push((fixture.call("POST", "/users", &user).await?.expect_status(201)?.json()?, spelling));
    }
    for (user, spelling) in &users {
        ensure!(user["id"] == sub_claim(&sign_in(&fixture, 3, &key, &[(EPPN, spelling)]).await?)?);
    }
    let (_, page) = log_in_at_idp(&fixture, 3, &key, &[(EPPN, "JO@u3.example")]).await?;
    ensure!(page_contains(&page, "more than one account"), "{page:?}");
    ensure!(fixture.woadctl("source list main")?.contains("woadctl report duplicate-identifiers"));
    let report = fixture.woadctl("report duplicate-identifiers main")?;
    ensure!(report.lines().count() == 2 && report.contains("upper") && report.contains("lower"), "{report}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrator_cannot_link_another_spelling_of_another_users_identifier() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    for name in ["first", "second"] {
        TestUser::create(fixture.admin(), &fixture.realm, name).await?;
    }
    let link = |name: &str, spelling: &str| {
        format!("user linked-account add main {name} --kind saml --issuer {} --subject {EPPN}:{spelling}", entity_id(3))
    };
    fixture.woadctl(&link("first", "Jo@u3.example"))?;
    for spelling in ["Jo@u3.example", "jo@u3.example", "JO@u3.example"] {
        fixture.assert_woadctl_fails(&link("second", spelling), "first")?;
    }
    fixture.woadctl(&link("first", "jo@u3.example"))?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_who_was_created_at_sign_in_keeps_their_identifier_in_an_export() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(json!({ "user_name_from": "uid" })).await?;
    sign_in(&fixture, 3, &key, &[(SUBJECT_ID, "Ab12@u3.example"), ("uid", "mira")]).await?;
    fixture.cluster.create_other_realm(0).await?;
    let dir = tempfile::tempdir()?;
    let file = dir.path().join("users.jsonl");
    fixture.woadctl(&format!("export --realm main --out {}", file.display()))?;
    let report = fixture.woadctl(&format!("import file {} --realm other", file.display()))?;
    ensure!(report.contains("an import creates local users"), "{report}");
    fixture.woadctl(&format!("import --file {} --realm other", file.display()))?;
    ensure!(fixture.woadctl("user linked-account list other mira")?.contains("Ab12@u3.example"));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn erased_user_is_recognised_in_another_case() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(json!({ "user_name_from": "uid" })).await?;
    sign_in(&fixture, 3, &key, &[(SUBJECT_ID, "Ab12@u3.example"), ("uid", "mira")]).await?;
    fixture.woadctl("user erase main mira --yes")?;
    ensure!(sign_in(&fixture, 3, &key, &[(SUBJECT_ID, "AB12@u3.example"), ("uid", "again")]).await.is_err());
    ensure!(fixture.get_user("again").await.is_err());
    fixture.cluster.finish().await
}
