//! Fuzzes the SSH public keys that users paste.

use woad_identity::users::user::SshPublicKey;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "ssh_key",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f ada@host",
            "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4fAAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
            "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAAAgQ==",
        ])
    },
    dictionary: &["ssh-rsa ", "ssh-ed25519 ", "sk-ssh-ed25519@openssh.com ", "AAAA", "////", "=", " ", "no-pty "],
    rounds: 10_000,
};

/// Checks that a key parsed from arbitrary text is stored in one canonical form, with one fingerprint.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    let Ok(key) = SshPublicKey::parse(text) else { return };
    assert_eq!(SshPublicKey::parse(key.as_str()).as_ref(), Ok(&key), "a key must survive a round trip");
    assert!(key.as_str().split(' ').count() == 2 && key.as_str().is_ascii());
}
