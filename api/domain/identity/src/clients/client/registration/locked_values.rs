//! Keeps the values of locked fields when a client's metadata is replaced.

use super::metadata::ClientMetadata;
use crate::clients::client::locked_fields::{is_locked, with_lockable_fields};
use crate::clients::client::{Client, ClientPatch};

macro_rules! declare {
    ($($name:ident)+) => {
        /// Prevents the locked fields that `sent` omits from being reset to their defaults.
        pub(super) fn keep_omitted(client: &Client, sent: &ClientMetadata, patch: &mut ClientPatch) {
            $(
                let is_sent = sent.$name.is_some() || (stringify!($name) == "jwk" && sent.jwks.is_some());
                patch.$name.take_if(|_| !is_sent && is_locked(client, stringify!($name)));
            )+
        }
    };
}
with_lockable_fields!(declare);

/// Ignores all changes to locked fields, for metadata that a client publishes to a whole federation.
pub(super) fn ignore_locked_changes(client: &Client, patch: &mut ClientPatch) {
    keep_omitted(client, &ClientMetadata::default(), patch);
    // Setting either of these clears the other.
    if patch.jwk.is_none() || patch.jwks_uri.is_none() {
        patch.jwk = None;
        patch.jwks_uri = None;
    }
}
