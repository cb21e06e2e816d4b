//! HTTP-level tests of users adding and removing their SSH keys.

use std::time::Duration;

use woad_identity::UserId;
use woad_identity::users::user::SshKey;

use crate::testing::{Browser, Fixture, PageExt};

const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7MFgvCP0NJDDlWSxZMhOgJ+xKtIjYjRgVgmLyHzq8p";
const PAGE: &str = "/account/ssh-keys";

fn stored_keys(fixture: &Fixture) -> Vec<SshKey> {
    fixture.read_as_system(|access| access.user(UserId([1; 16]))).unwrap().row.ssh_keys
}

async fn add_key(browser: &Browser<'_>, key: &str) -> crate::testing::TestResponse {
    browser.open_and_submit(PAGE, &[("lines-key", key)]).await
}

/// The success message and its undo button remain until the user navigates away.
#[tokio::test]
async fn key_removal_can_be_undone_minutes_later() {
    let fixture = Fixture::new();
    let alice = fixture.signed_in("alice").await;
    let added = add_key(&alice, &format!("{KEY} alice@laptop\r\n")).await;
    let page = alice.get(added.location()).await;
    let [key] = stored_keys(&fixture).try_into().unwrap();
    let fingerprint = format!("SHA256:{}", key.fingerprint);
    assert!(
        page.contains_text(&format!("The SSH key {fingerprint} is added.")) && page.contains_text("alice@laptop"),
        "{}",
        page.text
    );

    let removed = alice.submit_form_to("/account/certificates", &page, "/account/ssh-keys/remove", &[]).await;
    assert!(stored_keys(&fixture).is_empty());
    fixture.advance_time(Duration::from_mins(5));
    let page = alice.get(removed.location()).await;
    assert!(
        page.contains_text(&format!("The SSH key {fingerprint} is removed.")) && page.contains_text("Undo"),
        "{}",
        page.text
    );
    assert_eq!(alice.submit_form("/account/certificates", &page, &[]).await.status, 303);
    let [stored_key] = stored_keys(&fixture).try_into().unwrap();
    assert_eq!((stored_key.value, stored_key.label, stored_key.primary), (key.value, key.label, true));
}

#[tokio::test]
async fn private_key_is_rejected_and_never_echoed() {
    let fixture = Fixture::new();
    let alice = fixture.signed_in("alice").await;
    let private =
        "-----BEGIN OPENSSH PRIVATE KEY-----\r\nb3BlbnNzaC1rZXktdjEAAAAA\r\n-----END OPENSSH PRIVATE KEY-----";
    let rejected = add_key(&alice, private).await;
    assert!(rejected.status == 400 && rejected.contains_text("This is your private key"), "{}", rejected.text);
    assert!(!rejected.text.contains("b3BlbnNzaC1rZXk"));
    for (key, text) in [("", "This is not a public key."), ("ssh-dss AAAA", "This type of key is no longer secure.")] {
        let rejected = add_key(&alice, key).await;
        assert!(rejected.status == 400 && rejected.contains_text(text), "{key}: {}", rejected.text);
    }
    assert!(stored_keys(&fixture).is_empty());
}

#[tokio::test]
async fn key_belongs_to_one_user_and_its_owner_is_not_revealed() {
    let fixture = Fixture::new();
    add_key(&fixture.signed_in("alice").await, KEY).await;
    let rejected = add_key(&fixture.signed_in("bob").await, KEY).await;
    assert!(
        rejected.status == 400
            && rejected.contains_text("This key cannot be added")
            && !rejected.contains_text("alice")
    );
}
