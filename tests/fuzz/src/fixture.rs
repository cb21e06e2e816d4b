//! An in-memory realm with fixed keys.

use std::sync::{Arc, OnceLock};

use raft_store_core::memory::MemoryStore;
use raft_store_core::{StoredRecord, Timestamp};
use woad_identity::Caller;
use woad_identity::realms::realm::{self, ClientRegistrationPolicy, Realms};
use woad_identity::tokens::keys::{GeneratedKey, KeyCache, Signer, SigningAlg};
use woad_identity::{Kid, fuzz};
use woad_test_realm::new_realm;

/// Signing keys that are used only in this realm.
pub(crate) const ES256: (&[u8], &str) = (include_bytes!("../fixtures/es256.p8"), include_str!("../fixtures/es256.jwk"));
pub(crate) const RS256: (&[u8], &str) = (include_bytes!("../fixtures/rs256.p8"), include_str!("../fixtures/rs256.jwk"));
/// Valid tokens, signed with these keys.
pub(crate) const VALID_TOKENS: &str = include_str!("../fixtures/tokens.txt");
/// JWTs that are signed with these keys, but must be rejected because of their claims.
pub(crate) const REJECTED_TOKENS: &str = include_str!("../fixtures/rejected.txt");

pub(crate) struct Fixture {
    pub(crate) store: Arc<MemoryStore>,
    pub(crate) keys: KeyCache,
    pub(crate) realm: StoredRecord<Realms>,
}

pub(crate) fn root_caller() -> Caller {
    Caller::operator("root", None, "r1")
}

pub(crate) fn signer() -> &'static Signer {
    static SIGNER: OnceLock<Signer> = OnceLock::new();
    SIGNER.get_or_init(|| Signer::parse(SigningAlg::Es256, Kid::parse("es1").unwrap(), ES256.0).unwrap())
}

/// Returns the fixture. All inputs share it, because no target modifies it.
pub(crate) fn shared_fixture() -> &'static Fixture {
    static FIXTURE: OnceLock<Fixture> = OnceLock::new();
    FIXTURE.get_or_init(|| {
        let signing_key = |kid, alg, (pkcs8, jwk): (&[u8], &str)| -> GeneratedKey {
            fuzz::build_key(Kid::parse(kid).unwrap(), alg, jwk.to_owned(), pkcs8.to_vec())
        };
        let keys = [signing_key("es1", SigningAlg::Es256, ES256), signing_key("rsa1", SigningAlg::Rs256, RS256)];
        let mut new = new_realm("vo", "vo.example.org");
        new.settings.client_registration = ClientRegistrationPolicy::Anyone;
        let store = MemoryStore::new(Timestamp(1_700_000_000_000), woad_identity::tables());
        store.run(|tx| realm::create(tx, &new, &keys, &[7; 32], &root_caller())).unwrap().unwrap();
        let realm = store.with_view(|view| realm::get(view, &new.id)).unwrap().unwrap();
        Fixture { store, keys: KeyCache::new(), realm }
    })
}
