//! Records in the realm which extension points it uses, so that requests read nothing for the others.

use raft_store_core::{AbortError, Tx};

use super::record::{Realm, Realms};
use crate::ids::RealmId;

/// The kinds of sign-in rules and of enabled hooks that a realm has.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
#[expect(clippy::struct_excessive_bools, reason = "each is an independent fact")]
pub struct ExtensionUse {
    /// Whether the realm has sign-in rules of its own.
    #[prost(bool, tag = "1")]
    pub realm_rules: bool,
    /// Whether any client has sign-in rules.
    #[prost(bool, tag = "2")]
    pub client_rules: bool,
    /// Whether any rule reads `amr` or `acr`. Access tokens then have to carry them to a token exchange.
    #[prost(bool, tag = "3")]
    pub rules_read_login: bool,
    /// Whether a hook is asked about registrations.
    #[prost(bool, tag = "4")]
    pub registration_hooks: bool,
    /// Whether a hook is asked about sign-ins.
    #[prost(bool, tag = "5")]
    pub sign_in_hooks: bool,
    /// Whether a hook is asked about any client's tokens.
    #[prost(bool, tag = "6")]
    pub token_hooks: bool,
}

impl Realm {
    /// Returns the extension points that the realm uses.
    #[must_use]
    pub fn extension_use(&self) -> ExtensionUse {
        self.extensions.unwrap_or_default()
    }
}

/// Changes the flags of a realm, and writes its record only if they differ.
pub(crate) fn update_extension_use(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    edit: impl FnOnce(&mut ExtensionUse),
) -> Result<(), AbortError> {
    let Some(mut stored) = tx.get::<Realms>(realm)? else { return Ok(()) };
    let mut flags = stored.row.extension_use();
    edit(&mut flags);
    if flags != stored.row.extension_use() {
        stored.row.extensions = Some(flags).filter(|flags| *flags != ExtensionUse::default());
        // Cannot fail with `DuplicateKeyError`: no indexed field changes.
        let _ = tx.put::<Realms>(stored.key, stored.row)?;
    }
    Ok(())
}
