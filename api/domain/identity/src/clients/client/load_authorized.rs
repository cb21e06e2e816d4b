//! Loads a client for an operation that manages it.

use raft_store_core::{AbortError, Read};

use super::record::Client;
use crate::access::{self, Caller, WriteAccess};
use crate::ids::{ClientId, RealmId};

/// Checks that the caller may manage a client, and loads its record. Returns `None` if the client does not exist.
pub(super) fn load_authorized<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    id: &ClientId,
    caller: &'a Caller,
) -> Result<Option<(Client, WriteAccess<'a>)>, AbortError> {
    let write_access = access::authorize_client_management(read, realm, caller, id)?;
    Ok(super::get(read, realm, id)?.map(|stored| (stored.row, write_access)))
}
