//! Tests of the summary that says whether a user can sign in.

use std::time::Duration;

use raft_store_core::Read as _;
use woad_identity::authentication::signin::SignInFailure;
use woad_identity::events::rejection::{self, FlushKind, ProcessRun, RejectionCounter};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::user::{
    CertificateIdentity, LinkedIdentity, NewCertificate, NewSshKey, Provenance, SshPublicKey,
};
use woad_identity::users::{group, user};
use woad_identity::{Caller, UserId};
use woad_ui::form_fields::ACTION_FIELD;

use super::testing::{ATLAS, fixture_with_atlas, follow_redirect, press, user_url};
use crate::testing::{BEN, ConsoleFixture, MIRA, PageExt as _, vo};

#[tokio::test]
async fn expired_and_suspended_accounts_are_explained_and_resolved_in_one_click() {
    let fixture = ConsoleFixture::new();
    fixture.run_operation(|tx| {
        let end_ms = tx.now().0 + 1_000;
        user::set_end_time(tx, &vo(), MIRA, Some(end_ms), &Caller::system())
    });
    fixture.set_user_active(MIRA, false);
    fixture.advance_time(Duration::from_secs(2));
    let ada = fixture.browser("ada");
    assert!(ada.get("/people?only=expired").await.contains_text("1 user, expired"));
    let mut page = ada.get(&user_url(MIRA)).await;
    for (reason, remedy) in [("the account expired on", "Extend for one year"), ("the account is suspended", "Resume")]
    {
        assert!(page.contains_text(&format!("Mira can't sign in: {reason}")), "{}", page.text);
        page = follow_redirect(&ada, &press(&ada, &page, remedy).await).await;
    }
    assert!(page.contains_text("Mira can sign in</h2>"), "{}", page.text);
    fixture.sign_in_user("mira");
}

#[tokio::test]
async fn user_without_credentials_is_offered_a_password_link() {
    let fixture = ConsoleFixture::new();
    let id = UserId([7; 16]);
    fixture.insert_user(id, "kai", "Kai", None);
    let ada = fixture.browser("ada");
    let page = ada.get(&user_url(id)).await;
    assert!(page.contains_text("Kai can't sign in yet"), "{}", page.text);
    assert!(press(&ada, &page, "Show password link").await.contains_text("/link/"));
}

#[tokio::test]
async fn user_and_administrator_see_that_recovery_codes_are_running_out() {
    let fixture = ConsoleFixture::new();
    let (ada, mira) = (fixture.browser("ada"), fixture.browser("mira"));
    assert!(!mira.get("/home").await.contains_text("recovery code"));
    for (count, is_warned) in [(3, false), (2, true), (0, true)] {
        fixture.insert_factor(MIRA, count);
        let text = format!("{count} recovery codes are left.");
        let home = mira.get("/home").await;
        assert_eq!((home.status, home.contains_text(&text)), (200, is_warned), "{count} codes");
        assert!(ada.get(&user_url(MIRA)).await.contains_text(&text));
    }
}

#[tokio::test]
async fn administrator_removes_a_trusted_device_and_a_reader_cannot() {
    let fixture = ConsoleFixture::new();
    let device = fixture.insert_trusted_device(MIRA, "192.0.2.7");
    let holder = RoleHolder::User(BEN);
    fixture.run_operation(|tx| admin_role::grant(tx, &vo(), Role::Reader, holder, None, &Caller::system()));
    let (ada, ben) = (fixture.browser("ada"), fixture.browser("ben"));
    let readers_page = ben.get(&user_url(MIRA)).await;
    assert!(readers_page.status == 200 && !readers_page.text.contains("remove-device"));
    let csrf = readers_page.field_value("csrf");
    let fields = [("csrf", csrf.as_str()), (ACTION_FIELD, "remove-device"), ("device", &device)];
    let prompt = ben.post(&user_url(MIRA), &fields).await;
    assert_eq!(ben.submit_form(&user_url(MIRA), &prompt, &[]).await.status, 403);

    let page = ada.get(&user_url(MIRA)).await;
    assert!(page.contains_text("Trusted device until") && page.contains_text("192.0.2.7"), "{}", page.text);
    let prompt = press(&ada, &page, "Stop trusting Unknown browser").await;
    assert!(prompt.contains_text("Unknown browser") && prompt.contains_text("192.0.2.7"), "{}", prompt.text);
    let page = follow_redirect(&ada, &ada.submit_form(&user_url(MIRA), &prompt, &[]).await).await;
    assert!(page.contains_text("The device is no longer trusted.") && !page.contains_text("192.0.2.7"));
}

#[tokio::test]
async fn failures_of_all_nodes_are_added_up_and_hidden_from_group_managers() {
    let fixture = fixture_with_atlas();
    for (node, attempts) in [(1, 3), (2, 4)] {
        let counter = RejectionCounter::default();
        for _ in 0..attempts {
            counter.record_sign_in(&vo(), Some(MIRA), SignInFailure::WrongPassword, None, None);
        }
        let (chain, batch) = counter.pending_batches(FlushKind::Periodic).remove(0);
        // A batch whose outcome is unknown is written again.
        for _ in 0..2 {
            fixture
                .memory_store
                .run(|tx| rejection::write_batch(tx, &ProcessRun { node, id: [1; 8] }, &chain, &batch))
                .unwrap();
        }
    }
    let ada = fixture.browser("ada");
    let page = ada.get(&user_url(MIRA)).await;
    assert!(
        page.contains_text("the last attempt failed") && page.contains_text("Wrong password, 7 times"),
        "{}",
        page.text
    );
    assert!(!ada.get(&user_url(BEN)).await.contains_text("Wrong password"));
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), ATLAS, BEN, &Caller::system()));
    let as_manager = fixture.browser("ben").get(&user_url(MIRA)).await;
    assert!(as_manager.status == 200 && !as_manager.contains_text("Wrong password"));
    fixture.sign_in_user("mira");
    let page = ada.get(&user_url(MIRA)).await;
    assert!(
        page.contains_text("Mira can sign in</h2>") && page.contains_text("Wrong password, 7 times"),
        "{}",
        page.text
    );
}

#[tokio::test]
async fn linked_account_needs_an_identity_source_and_renews_an_expired_confirmation() {
    let fixture = ConsoleFixture::new();
    let id = UserId([7; 16]);
    fixture.insert_user(id, "kai", "Kai", None);
    let link = LinkedIdentity {
        kind: 1,
        issuer: "https://uni.example".into(),
        subject: "k".into(),
        ..LinkedIdentity::default()
    };
    fixture.run_operation(|tx| user::link_identity(tx, &vo(), id, &link, Provenance::Administrator, &Caller::system()));
    let ada = fixture.browser("ada");
    assert!(ada.get(&user_url(id)).await.contains_text("Kai can't sign in yet"));
    fixture.assign_to_oidc_source(id, &[]);
    assert!(ada.get(&user_url(id)).await.contains_text("Kai can sign in</h2>"));
    fixture.set_source_login_validity(1);
    assert!(ada.get(&user_url(id)).await.contains_text("Kai can sign in, but only through their identity source"));
}

#[tokio::test]
async fn confirmation_names_only_the_item_that_is_removed() {
    let fixture = ConsoleFixture::new();
    let roles = [(Role::Reader, "Reader"), (Role::Auditor, "Auditor")];
    for (role, _) in roles {
        fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(MIRA), None, &Caller::system()));
    }
    let ada = fixture.browser("ada");
    let page = ada.get(&user_url(MIRA)).await;
    for (_, label) in roles {
        let prompt = press(&ada, &page, &format!("Revoke: {label}")).await;
        assert!(roles.iter().all(|(_, other)| prompt.contains_text(other) == (*other == label)), "{}", prompt.text);
    }
}

#[tokio::test]
async fn revoking_a_permanent_manager_role_announces_no_sign_out() {
    let fixture = fixture_with_atlas();
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), ATLAS, BEN, &Caller::system()));
    let (ada, ben) = (fixture.browser("ada"), fixture.browser("ben"));
    let prompt = press(&ada, &ada.get(&user_url(BEN)).await, "Revoke: Manager of atlas").await;
    assert!(prompt.contains_text("stay signed in"), "{}", prompt.text);
    assert_eq!(ada.submit_form(&user_url(BEN), &prompt, &[]).await.status, 303);
    assert_eq!(ben.get("/home").await.status, 200);
}

#[tokio::test]
async fn confirmation_names_the_credential_or_consent_that_is_removed() {
    let fixture = ConsoleFixture::new();
    let link = LinkedIdentity {
        kind: 1,
        issuer: "https://uni.example".into(),
        subject: "m-17".into(),
        ..LinkedIdentity::default()
    };
    fixture
        .run_operation(|tx| user::link_identity(tx, &vo(), MIRA, &link, Provenance::Administrator, &Caller::system()));
    let identity = CertificateIdentity::from_names("CN=Mira,O=Example", "CN=Example CA").unwrap();
    let certificate = NewCertificate { identity, label: "Grid".into(), primary: false };
    fixture.run_operation(|tx| {
        user::add_certificate(tx, &vo(), MIRA, &certificate, Provenance::Administrator, &Caller::system())
    });
    let key = SshPublicKey::parse("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7MFgvCP0NJDDlWSxZMhOgJ+xKtIjYjRgVgmLyHzq8p");
    let key = NewSshKey { key: key.unwrap(), label: "Laptop".into(), primary: false };
    fixture.run_operation(|tx| user::add_ssh_key(tx, &vo(), MIRA, &key, Provenance::Administrator, &Caller::system()));
    fixture.insert_robot_client();
    fixture.grant_profile_consent(MIRA, &woad_identity::ClientId::parse("robot").unwrap());
    let ada = fixture.browser("ada");
    let page = ada.get(&user_url(MIRA)).await;
    for (button, item) in [
        ("Unlink m-17", "https://uni.example"),
        ("Unlink Grid", "CN=Example CA"),
        ("Unlink Laptop", "SHA256:"),
        ("Revoke access of A robot", "A robot"),
    ] {
        let prompt = press(&ada, &page, button).await;
        assert!(prompt.text.contains("confirmation-item") && prompt.contains_text(item), "{}", prompt.text);
    }
}

#[tokio::test]
async fn saml_identifier_that_another_user_has_in_another_spelling_is_explained() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    for (user, value, is_taken) in [(MIRA, "kai@lab.example", false), (BEN, "Kai@lab.example", true)] {
        let url = user_url(user);
        let prompt = press(&ada, &ada.get(&url).await, "Link an external account").await;
        let subject = format!("urn:oid:1.3.6.1.4.1.5923.1.1.1.6:{value}");
        let fields = [("kind", "2"), ("issuer", "https://idp.lab.example"), ("subject", &subject)];
        let result = ada.submit_form_to(&url, &prompt, &url, &fields).await;
        assert_eq!(result.status == 400 && result.contains_text("in another spelling"), is_taken, "{}", result.text);
    }
}
