//! An in-memory realm for the unit tests of the protocol crates, and helpers that send requests to their routers.
//!
//! A [`TestRealm`] is the realm `vo` at [`HOST_NAME`], on its own store. Tests create clients and users in it, advance
//! its time, and send requests with [`call`]. The unit tests of `woad-identity` have their own realm, because this
//! crate would link a second copy of the crate under test.

#![expect(clippy::missing_panics_doc, reason = "a test fails by a panic")]
#![expect(clippy::must_use_candidate, reason = "a test may ignore a response")]

pub mod accessible_names;
mod browser;
mod isolated;
pub mod markup;
mod realm;
mod response;
mod token;

use std::sync::OnceLock;

use woad_identity::clients::client::ClientSecret;
use woad_identity::realms::realm::{HostName, Issuer, NewRealm, Settings};
use woad_identity::tokens::keys::{GeneratedKey, read_keystore};
use woad_identity::{RealmId, UserId};

pub use browser::{Browser, PageExt, encode_form};
pub use realm::{TestRealm, cheap_password_hash};
pub use response::{TestResponse, call, send};

/// The host name at which the realm `vo` is served.
pub const HOST_NAME: &str = "iam.example.org";
/// The cluster time at which every [`TestRealm`] starts, in milliseconds: 2027-01-15 08:00:00.
pub const NOW_MS: u64 = 1_800_000_000_000;
/// The media type of a URL-encoded form.
pub const FORM_CONTENT_TYPE: &str = "application/x-www-form-urlencoded";
/// The ID of the user that [`TestRealm::insert_anna`] creates.
pub const ANNA: UserId = UserId([1; 16]);

/// Returns the ID of the realm that every [`TestRealm`] has.
pub fn vo() -> RealmId {
    RealmId::parse("vo").unwrap()
}

/// Returns the definition of a new realm with default settings and the issuer `https://{host}/`.
pub fn new_realm(id: &str, host: &str) -> NewRealm {
    NewRealm {
        id: RealmId::parse(id).unwrap(),
        issuer: Issuer::parse(&format!("https://{host}/")).unwrap(),
        hosts: vec![HostName::parse(host).unwrap()],
        display_name: String::new(),
        settings: Settings::default(),
    }
}

/// Returns the secret of a client created by [`TestRealm::insert_client`]. Clients whose IDs start with the same
/// character share a secret.
pub fn client_secret(client: &str) -> ClientSecret {
    ClientSecret::from_random(&[client.bytes().next().unwrap(); 64])
}

/// Returns one signing key per algorithm, named after the algorithm. The keys are read from a file, because generating
/// an RSA key takes longer than most tests, and each test is a separate process.
fn signing_keys() -> &'static [GeneratedKey] {
    const KEYSTORE: &str = include_str!("../../../api/domain/identity/testdata/signing.jwks");
    static KEYS: OnceLock<Vec<GeneratedKey>> = OnceLock::new();
    KEYS.get_or_init(|| {
        let renamed_keystore = KEYSTORE.replace("\"es1\"", "\"ES256\"").replace("\"rsa1\"", "\"RS256\"");
        read_keystore(&renamed_keystore).unwrap()
    })
}
