//! A realm in memory for the unit tests of the protocol crates, and requests to their routers.
//!
//! A [`TestRealm`] is realm `vo` at [`HOST_NAME`], on a store of its own. Tests make clients and people in it, let time
//! pass, and send requests by [`call`]. The unit tests of `woad-identity` have their own realm: this crate would bring
//! them a second copy of the crate they test.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::missing_panics_doc,
    reason = "a test fails by a panic"
)]
#![expect(clippy::must_use_candidate, reason = "a test may do without an answer")]

mod answer;
mod browser;
pub mod controls;
mod cut_off;
pub mod markup;
mod realm;
mod token;

use std::sync::OnceLock;

use woad_identity::client::ClientSecret;
use woad_identity::keys::{GeneratedKey, read_keystore};
use woad_identity::realm::{HostName, Issuer, NewRealm, Settings};
use woad_identity::{RealmId, UserId};

pub use answer::{Answer, call, send};
pub use browser::{Browser, Page, encoded};
pub use realm::{TestRealm, cheap_password};

/// Where realm `vo` is served.
pub const HOST_NAME: &str = "iam.example.org";
/// Cluster time at which every [`TestRealm`] begins, in ms: 2027-01-15 08:00:00.
pub const NOW_MS: u64 = 1_800_000_000_000;
/// The media type of a form.
pub const FORM: &str = "application/x-www-form-urlencoded";
/// The person that [`TestRealm::anna`] makes.
pub const ANNA: UserId = UserId([1; 16]);

/// The realm that every [`TestRealm`] has.
pub fn vo() -> RealmId {
    RealmId::parse("vo").unwrap()
}

/// A realm to be, with default settings, whose issuer is `https://{host}/`.
pub fn new_realm(id: &str, host: &str) -> NewRealm {
    NewRealm {
        id: RealmId::parse(id).unwrap(),
        issuer: Issuer::parse(&format!("https://{host}/")).unwrap(),
        hosts: vec![HostName::parse(host).unwrap()],
        display_name: String::new(),
        settings: Settings::default(),
    }
}

/// The secret of a client that [`TestRealm::client`] made. Two ids with one first letter have the same.
pub fn secret(client: &str) -> ClientSecret {
    ClientSecret::from_random(&[client.bytes().next().unwrap(); 64])
}

/// A signing key of each algorithm, with its name. They are read from a file: making an RSA key takes longer than most tests, and
/// each test is a process.
fn keys() -> &'static [GeneratedKey] {
    const KEYSTORE: &str = include_str!("../../../api/domain/identity/testdata/signing.jwks");
    static KEYS: OnceLock<Vec<GeneratedKey>> = OnceLock::new();
    KEYS.get_or_init(|| {
        let named = KEYSTORE.replace("\"es1\"", "\"ES256\"").replace("\"rsa1\"", "\"RS256\"");
        read_keystore(&named).unwrap()
    })
}
