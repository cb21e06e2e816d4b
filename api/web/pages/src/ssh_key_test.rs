//! HTTP-level tests of users adding and removing their SSH keys.

use std::time::Duration;

use woad_identity::UserId;
use woad_identity::user::SshKey;

use crate::testing::{Browser, Page, World};

const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7MFgvCP0NJDDlWSxZMhOgJ+xKtIjYjRgVgmLyHzq8p";
const PAGE: &str = "/account/ssh-keys";

fn keys(world: &World) -> Vec<SshKey> {
    world.seen(|seen| seen.user(UserId([1; 16]))).unwrap().row.ssh_keys
}

async fn add(browser: &Browser<'_>, key: &str) -> crate::testing::Answer {
    browser.fill(PAGE, &[("lines-key", key)]).await
}

/// The success message and its undo button remain until the user navigates away.
#[tokio::test]
async fn a_removed_key_can_be_had_back_minutes_later() {
    let world = World::new();
    let alice = world.signed_in("alice").await;
    let added = add(&alice, &format!("{KEY} alice@laptop\r\n")).await;
    let page = alice.get(added.location()).await;
    let [key] = keys(&world).try_into().unwrap();
    let fingerprint = format!("SHA256:{}", key.fingerprint);
    assert!(page.says(&format!("The SSH key {fingerprint} is added.")) && page.says("alice@laptop"), "{}", page.text);

    let removed = alice.answer_to("/account", &page, "/account/ssh-keys/remove", &[]).await;
    assert!(keys(&world).is_empty());
    world.pass(Duration::from_secs(5 * 60));
    let page = alice.get(removed.location()).await;
    assert!(page.says(&format!("The SSH key {fingerprint} is removed.")) && page.says("Undo"), "{}", page.text);
    assert_eq!(alice.answer("/account", &page, &[]).await.status, 303);
    let [back] = keys(&world).try_into().unwrap();
    assert_eq!((back.value, back.label, back.primary), (key.value, key.label, true));
}

#[tokio::test]
async fn a_private_key_is_refused_and_comes_back_in_no_page() {
    let world = World::new();
    let alice = world.signed_in("alice").await;
    let private =
        "-----BEGIN OPENSSH PRIVATE KEY-----\r\nb3BlbnNzaC1rZXktdjEAAAAA\r\n-----END OPENSSH PRIVATE KEY-----";
    let refused = add(&alice, private).await;
    assert!(refused.status == 400 && refused.says("This is your private key"), "{}", refused.text);
    assert!(!refused.text.contains("b3BlbnNzaC1rZXk"));
    for (key, words) in [("", "This is no public key."), ("ssh-dss AAAA", "Keys of this kind are not safe any more.")] {
        let refused = add(&alice, key).await;
        assert!(refused.status == 400 && refused.says(words), "{key}: {}", refused.text);
    }
    assert!(keys(&world).is_empty());
}

#[tokio::test]
async fn a_key_belongs_to_one_person_and_nobody_learns_to_whom() {
    let world = World::new();
    add(&world.signed_in("alice").await, KEY).await;
    let refused = add(&world.signed_in("bob").await, KEY).await;
    assert!(refused.status == 400 && refused.says("This key cannot be added") && !refused.says("alice"));
}
