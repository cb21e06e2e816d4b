//! The stored problems of SAML clients.

use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Tx};

use crate::ids::{ClientId, RealmId};
use crate::tables;

/// The problems of one SAML client, as the leader last found them.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SamlClientProblem {
    /// The reason why the last refresh of the metadata failed; empty if it succeeded.
    #[prost(string, tag = "1")]
    pub refresh_error: String,
    /// When the client's certificates expire, in ms, if that is soon or in the past.
    #[prost(uint64, optional, tag = "2")]
    pub certificate_expires_ms: Option<u64>,
}

/// The problems of the SAML clients that have any, by realm and client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SamlClientProblems;

impl Table for SamlClientProblems {
    type Key = (RealmId, ClientId);
    type Row = SamlClientProblem;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SAML_CLIENT_PROBLEMS;
    const NAME: &'static str = "SAML client problems";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

pub(super) fn load_problem(read: &dyn Read, key: &(RealmId, ClientId)) -> Result<SamlClientProblem, AbortError> {
    let stored = if read.level() < SamlClientProblems::SINCE { None } else { read.get::<SamlClientProblems>(key)? };
    Ok(stored.map_or_default(|stored| stored.row))
}

pub(super) fn clear_problem(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId) -> Result<(), AbortError> {
    let key = (realm.clone(), id.clone());
    if load_problem(tx, &key)? != SamlClientProblem::default() {
        tx.delete::<SamlClientProblems>(&key)?;
    }
    Ok(())
}
