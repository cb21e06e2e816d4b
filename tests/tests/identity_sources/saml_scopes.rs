//! Tests that an IdP of a federation speaks only for the domains in its metadata.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, entity_id};
use woad_tests::{TestUser, skip_test};

use crate::fixture::page_contains;
use crate::mock_saml_idp::{EPPN, SUBJECT_ID, log_in_at_idp, sign_in, sub_claim};
use crate::saml_federation_fixture::{FederationFixture, start};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idp_cannot_claim_the_home_organisation_of_another() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } =
        start(json!({ "require": r#"matches(schacHomeOrganization, "u3\.example")"# })).await?;
    let home = ("schacHomeOrganization", "u3.example");
    sign_in(&fixture, 3, &key, &[(EPPN, "mira@u3.example"), home]).await?;
    let (_, page) = log_in_at_idp(&fixture, 4, &key, &[(EPPN, "eve@u4.example"), home]).await?;
    ensure!(page_contains(&page, "is not among those that may sign in"), "{page:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn identifier_in_another_scope_is_accepted_only_if_it_is_already_linked() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(Value::Null).await?;
    let foreign = [(EPPN, "mira@old-name.example")];
    let (_, page) = log_in_at_idp(&fixture, 4, &key, &foreign).await?;
    ensure!(page_contains(&page, "not in any domain that its metadata declares"), "{page:?}");
    let mira = TestUser::create(fixture.admin(), &fixture.realm, "mira").await?;
    let link = format!("--kind saml --issuer {} --subject {EPPN}:{}", entity_id(4), foreign[0].1);
    fixture.woadctl(&format!("user linked-account add main mira {link}"))?;
    ensure!(sub_claim(&sign_in(&fixture, 4, &key, &foreign).await?)? == mira.id.as_str());

    // Her principal name is reassigned to a user whose more persistent identifier is in another scope too.
    let principal_name = (EPPN, "mira@u4.example");
    let link = format!("--kind saml --issuer {} --subject {SUBJECT_ID}:1@old-name.example", entity_id(4));
    fixture.woadctl(&format!("user linked-account add main mira {link}"))?;
    sign_in(&fixture, 4, &key, &[(SUBJECT_ID, "1@old-name.example"), principal_name]).await?;
    let (_, page) = log_in_at_idp(&fixture, 4, &key, &[(SUBJECT_ID, "2@old-name.example"), principal_name]).await?;
    ensure!(page_contains(&page, "more than one account"), "{page:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn email_address_is_trusted_only_within_the_idps_scopes() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(json!({ "user_name_from": "uid" })).await?;
    let stored_email = async |name: &str, email: &str| {
        sign_in(&fixture, 3, &key, &[("eduPersonTargetedID", name), ("uid", name), ("mail", email)]).await?;
        anyhow::Ok(fixture.get_user(name).await?["emails"][0]["value"].clone())
    };
    for (name, email, is_trusted) in [
        ("mira", "mira@u3.example", true),
        ("ben", "ben@physics.U3.example", true),
        ("eve", "director@u4.example", false),
        ("mallory", "mallory@not-u3.example", false),
    ] {
        ensure!(stored_email(name, email).await?.is_null() != is_trusted, "{email}");
    }
    ensure!(stored_email("mira", "director@u4.example").await? == "mira@u3.example");
    fixture.cluster.finish().await
}
