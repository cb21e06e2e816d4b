//! Tests blocking one IdP of a federation, its own rules, and the record of its rejected messages.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey, entity_descriptor, entity_id};
use woad_tests::{TestUser, eventually, skip_test};

use crate::fixture::{TIMEOUT, page_contains};
use crate::mock_saml_idp::{
    EPPN, SUBJECT_ID, assert_rejected, build_signed_form, is_signed_in, log_in_at_idp, post_cross_site, sign_in,
    start_login, start_with_idp,
};
use crate::saml_federation_fixture::{DAY, FederationFixture, start};

/// More identities than one step of a revocation handles.
const LINKED_USERS: usize = 14;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn blocking_an_idp_ends_its_sign_ins_and_its_users_access_and_no_others() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(Value::Null).await?;
    let idp = entity_id(3);
    for number in 0..LINKED_USERS {
        TestUser::create(fixture.admin(), &fixture.realm, &format!("user{number}")).await?;
        for attribute in [EPPN, SUBJECT_ID] {
            let link = format!("--kind saml --issuer {idp} --subject {attribute}:{number}@u3.example");
            fixture.woadctl(&format!("user linked-account add main user{number} {link}"))?;
        }
    }
    let (mut browser, page) = log_in_at_idp(&fixture, 3, &key, &[(SUBJECT_ID, "zoe@u3.example")]).await?;
    let tokens = fixture.finish_sign_in(&mut browser, page).await?;
    let other_tokens = sign_in(&fixture, 4, &key, &[(EPPN, "ben@u4.example")]).await?;
    let (mut in_flight, content) = start_login(&fixture, 3).await?;

    fixture.assert_woadctl_fails(&format!("source idp block main fed {idp}/typo --yes"), "no identity provider")?;
    let output = fixture.woadctl(&format!("source idp block main fed {idp} --yes"))?;
    ensure!(output.contains(&format!("access of {} users revoked", LINKED_USERS + 1)), "{output}");
    ensure!(!fixture.is_active_anywhere(&tokens).await? && fixture.refresh(&tokens).await.is_err());
    ensure!(!is_signed_in(&mut browser).await? && fixture.is_active_anywhere(&other_tokens).await?);
    let form = build_signed_form(&key, &content.with_attributes(&[(SUBJECT_ID, "zoe@u3.example")]))?;
    assert_rejected(&post_cross_site(&fixture, &mut in_flight, &form).await?, 403, "has blocked")?;
    let page = fixture.browser().open(&format!("/saml/login?idp={idp}")).await?;
    ensure!(page_contains(&page, "cannot sign in here with that institution"), "{page:?}");
    ensure!(!fixture.fetch_text("/saml/idps").await?.contains(&idp));
    sign_in(&fixture, 4, &key, &[(EPPN, "ben@u4.example")]).await?;

    fixture.woadctl(&format!("source idp unblock main fed {idp}"))?;
    sign_in(&fixture, 3, &key, &[(SUBJECT_ID, "zoe@u3.example")]).await?;
    ensure!(!fixture.is_active_anywhere(&tokens).await?);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn block_applies_to_every_source_and_to_an_idp_that_has_left_the_feed() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let FederationFixture { fixture, server, signer, key } = &federation;
    let publish = |path, numbers| anyhow::Ok(server.put(path, federation.build_metadata(signer, numbers, DAY)?));
    federation.create_source(&json!({ "metadata_urls": publish("/all", 3..5)? })).await?;
    let settings = federation.build_settings(&json!({ "metadata_urls": publish("/national", 3..4)? }));
    fixture.create_source("national", "edugain", &settings).await?;
    fixture.sync("national").await?;
    let tokens = sign_in(fixture, 4, key, &[(EPPN, "ben@u4.example")]).await?;

    let (mut in_flight, content) = start_login(fixture, 3).await?;
    fixture.woadctl(&format!("source idp block main national {} --yes", entity_id(3)))?;
    let form = build_signed_form(key, &content.with_attributes(&[(EPPN, "zoe@u3.example")]))?;
    assert_rejected(&post_cross_site(fixture, &mut in_flight, &form).await?, 403, "has blocked")?;
    ensure!(!federation.can_select(3).await? && !fixture.fetch_text("/saml/idps").await?.contains(&entity_id(3)));
    fixture.woadctl(&format!("source idp unblock main fed {}", entity_id(3)))?;
    sign_in(fixture, 3, key, &[(EPPN, "zoe@u3.example")]).await?;

    publish("/all", 3..4)?;
    fixture.sync("fed").await?;
    ensure!(!federation.can_select(4).await? && fixture.is_active_anywhere(&tokens).await?);
    fixture.woadctl(&format!("source idp block main fed {} --yes", entity_id(4)))?;
    ensure!(!fixture.is_active_anywhere(&tokens).await?);
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn block_of_a_single_idp_is_not_shown_as_an_outage() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, _) = start_with_idp(1, &Value::Null).await?;
    fixture.woadctl(&format!("source idp block main uni {} --yes", entity_id(0)))?;
    let page = fixture.browser().open("/login/with/uni").await?;
    ensure!(page_contains(&page, "cannot sign in here with that institution"), "{page:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rules_apply_to_one_idp_only() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } =
        start(json!({ "newcomers": "refuse", "user_name_from": "uid" })).await?;
    let update = format!("source idp update main fed {}", entity_id(3));
    fixture.assert_woadctl_fails(&format!("{update} --rule saml_key=x"), "expected SETTING=VALUE")?;
    fixture.assert_woadctl_fails(&format!("{update} --rule jit=always"), "must be one of create")?;
    fixture.assert_woadctl_fails(&format!("{update} --rule groups-include=("), "groups_include")?;
    for rule in ["mfa=false", "mfa=required", "authn-contexts=PasswordProtectedTransport"] {
        fixture.assert_woadctl_fails(&format!("{update} --rule {rule}"), "is not an authentication context class")?;
    }
    fixture.assert_woadctl_fails("source update main fed --mfa false", "mfa takes URIs")?;
    fixture.assert_woadctl_fails(&format!("{update} --rule email-domains=off"), "idp_rules: ")?;
    fixture.assert_woadctl_fails(&format!("{update} --rule id-from=eduPersonPrinciple"), "unknown attribute")?;
    fixture.woadctl(&format!("{update} --rule mfa= --rule id-from=eduPersonPrincipalName"))?;
    fixture.woadctl(&format!(
        "{update} --rule jit=create --rule groups-from=isMemberOf --rule email-domains=mail.example"
    ))?;
    let attributes = |name, id| [(EPPN, id), ("uid", name), ("isMemberOf", "atlas"), ("mail", "mira@mail.example")];
    let tokens = sign_in(&fixture, 3, &key, &attributes("mira", "mira@u3.example")).await?;
    ensure!(crate::fixture::token_groups(&tokens)? == "/fed /fed/atlas");
    ensure!(fixture.get_user("mira").await?["emails"][0]["value"] == "mira@mail.example");
    ensure!(sign_in(&fixture, 4, &key, &attributes("ben", "ben@u4.example")).await.is_err());
    ensure!(fixture.get_user("ben").await.is_err());

    fixture.update_source("fed", &json!({ "idp_rules": format!("{} newcomers=create", entity_id(9)) })).await?;
    ensure!(fixture.woadctl("source list main")?.contains("line 1 of idp_rules"));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rejections_name_the_idp_to_users_and_administrators() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let describe = |number, registrar: &str| {
        let registration = format!(
            r#"<Extensions><RegistrationInfo xmlns="urn:oasis:names:tc:SAML:metadata:rpi" registrationAuthority="{registrar}"/>"#
        );
        let contact = r#"<ContactPerson contactType="technical"><EmailAddress>mailto:it@u3.example</EmailAddress></ContactPerson></EntityDescriptor>"#;
        entity_descriptor(number, &[&federation.key], &[])
            .replacen("<Extensions>", &registration, 1)
            .replace("<IDPSSODescriptor ", r#"<IDPSSODescriptor errorURL="https://help.u3.example/" "#)
            .replace("</EntityDescriptor>", contact)
    };
    let metadata = saml::federation_metadata(
        &federation.signer,
        [describe(3, "https://north.example/"), describe(4, "https://south.example/")],
        DAY,
    )?;
    let url = federation.server.put("/all", metadata);
    federation.create_source(&json!({ "metadata_urls": url, "registrars": "https://north.example" })).await?;
    ensure!(federation.can_select(3).await? && !federation.can_select(4).await?);
    let FederationFixture { fixture, key, .. } = federation;

    let (_, forged) = log_in_at_idp(&fixture, 3, &SamlKey::new()?, &[(EPPN, "mira@u3.example")]).await?;
    let (_, anonymous) = log_in_at_idp(&fixture, 3, &key, &[]).await?;
    for page in [forged, anonymous] {
        ensure!(
            page_contains(&page, "University of Dunberg 0")
                && page_contains(&page, r#"href="https://help.u3.example/""#),
            "{page:?}"
        );
    }
    let show = format!("source idp show main fed {}", entity_id(3));
    let has_both = async || {
        fixture
            .woadctl(&show)
            .ok()
            .filter(|text| text.contains("not signed by a known key") && text.contains("id_from"))
    };
    let (details, _) = eventually("both rejections are recorded", TIMEOUT, has_both).await?;
    ensure!(details.contains("it@u3.example (technical)") && details.contains("https://north.example/"), "{details}");
    ensure!(fixture.woadctl("federation rejection list main")?.matches(&entity_id(3)).count() == 2);
    fixture.cluster.finish().await
}
