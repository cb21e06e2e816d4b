//! Keeps SAML clients working over the years: refreshes their metadata, and records the problems that an administrator
//! must resolve.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord, Table as _, Timestamp, Tx, TxDecision, View};
use woad_saml::SamlSp;

use super::patch::ClientPatch;
use super::record::Clients;
use super::saml::{SamlEntities, SamlSettings};
pub use super::saml_problem::{SamlClientProblem, SamlClientProblems};
use super::saml_problem::{clear_problem, load_problem};
use crate::access::{self, Caller, Permission};
use crate::ids::{ClientId, RealmId};
use crate::protocols::federation_key::{FederationEntity, KeyRing};
use crate::realms::realm;
use crate::text;

/// How long before a certificate expires the warning appears.
const EXPIRY_WARNING_MS: u64 = 30 * DAY_MS;
/// The number of clients that one step examines.
const PAGE_SIZE: usize = 32;
const MAX_ERROR_CHARS: usize = 300;

/// The position of a scan over a realm's SAML clients.
pub type SamlClientCursor = (RealmId, [u8; 32]);

impl SamlSettings {
    /// Returns when the client's certificates expire, if that is soon or in the past.
    pub(super) fn imminent_expiry_ms(&self, now: Timestamp) -> Option<u64> {
        let expires_ms = self.service_provider.certificate_expiry()? * 1000;
        (expires_ms <= now.0 + EXPIRY_WARNING_MS).then_some(expires_ms)
    }
}

/// Returns when the certificate of the realm's own identity provider expires, in ms, if that is soon or in the past.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn find_imminent_idp_expiry(read: &dyn Read, realm: &RealmId) -> Result<Option<u64>, AbortError> {
    let expiry = KeyRing::load_expiry(read, realm, &FederationEntity::SamlIdp)?;
    Ok(expiry.filter(|expires_ms| *expires_ms <= read.now().0 + EXPIRY_WARNING_MS))
}

/// Lists at most `limit` of a realm's SAML clients that have problems.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn list_problems(
    view: &View<'_>,
    realm: &RealmId,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<StoredRecord<SamlClientProblems>>, AbortError> {
    access::authorize(view, realm, caller, Permission::ReadClients)?;
    if view.level() < SamlClientProblems::SINCE {
        Ok(Vec::new())
    } else {
        view.scan::<SamlClientProblems>(realm, None, limit)
    }
}

/// A SAML client, as the leader's job sees it.
pub struct SamlClientStatus {
    /// The client's realm and ID.
    pub key: (RealmId, ClientId),
    /// The URL of its metadata, if that is to be refreshed.
    pub metadata_url: Option<String>,
    /// Its current problems.
    pub problem: SamlClientProblem,
    /// Whether the stored problems differ from the current ones.
    pub is_outdated: bool,
}

fn load_status(
    read: &dyn Read,
    key: (RealmId, ClientId),
    new_error: Option<String>,
) -> Result<SamlClientStatus, AbortError> {
    let saml = read.get::<Clients>(&key)?.filter(|client| client.row.active).and_then(|client| client.row.saml);
    let metadata_url = saml.as_ref().map(|saml| saml.metadata_url.clone()).filter(|url| !url.is_empty());
    let stored = load_problem(read, &key)?;
    let refresh_error = metadata_url.as_ref().map(|_| new_error.unwrap_or_else(|| stored.refresh_error.clone()));
    let problem = SamlClientProblem {
        refresh_error: refresh_error.unwrap_or_default(),
        certificate_expires_ms: saml.and_then(|saml| saml.imminent_expiry_ms(read.now())),
    };
    Ok(SamlClientStatus { key, metadata_url, is_outdated: problem != stored, problem })
}

/// One page of a realm's SAML clients.
#[derive(Default)]
pub struct SamlClientPage {
    /// The clients that could be read.
    pub clients: Vec<SamlClientStatus>,
    /// The number of clients that could not be read.
    pub unreadable_count: usize,
    /// The start of the next page, unless this is the last one.
    pub next: Option<SamlClientCursor>,
}

/// Examines one page of a realm's SAML clients.
///
/// # Errors
/// When storage fails.
pub fn scan_clients(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&SamlClientCursor>,
) -> Result<SamlClientPage, AbortError> {
    if view.level() < SamlClientProblems::SINCE {
        return Ok(SamlClientPage::default());
    }
    let page = view.scan::<SamlEntities>(realm, after, PAGE_SIZE)?;
    let next = page.last().filter(|_| page.len() == PAGE_SIZE).map(|last| last.key.clone());
    let to_status = |entity: &StoredRecord<SamlEntities>| {
        load_status(view, (realm.clone(), ClientId::parse(&entity.row.client).ok()?), None).ok()
    };
    let clients: Vec<SamlClientStatus> = page.iter().filter_map(to_status).collect();
    Ok(SamlClientPage { unreadable_count: page.len() - clients.len(), clients, next })
}

/// Applies fetched metadata. The inner error is the reason why it cannot be used.
fn apply_metadata(
    tx: &mut Tx<'_>,
    key: &(RealmId, ClientId),
    metadata: &str,
    caller: &Caller,
) -> Result<Result<(), String>, AbortError> {
    let saml = tx.get::<Clients>(key)?.and_then(|client| client.row.saml);
    let Some((saml, realm)) = saml.zip(realm::get(tx, &key.0)?) else { return Ok(Ok(())) };
    match SamlSp::parse(metadata) {
        Ok(sp) if sp == saml.service_provider => return Ok(Ok(())),
        // The server could otherwise obtain assertions for another service.
        Ok(sp) if sp.entity_id != saml.service_provider.entity_id => {
            return Ok(Err(format!("the entityID has changed to {}", sp.entity_id)));
        }
        _ => {}
    }
    let patch = ClientPatch { saml_metadata: Some(metadata.to_owned()), ..ClientPatch::default() };
    Ok(super::update(tx, &realm, &key.1, &patch, caller)?.into_inner().map(drop).map_err(|error| error.to_string()))
}

/// Stores a client's current problems, and returns them. `fetched` is the result of fetching the URL in `seen`, if that
/// was due. A client whose metadata cannot be fetched or used keeps its last metadata.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn refresh(
    tx: &mut Tx<'_>,
    seen: &SamlClientStatus,
    fetched: Option<&Result<String, String>>,
    caller: &Caller,
) -> Result<TxDecision<SamlClientProblem>, AbortError> {
    access::authorize(tx, &seen.key.0, caller, Permission::Operate)?;
    let is_same_url = load_status(tx, seen.key.clone(), None)?.metadata_url == seen.metadata_url;
    let outcome = match fetched.filter(|_| is_same_url) {
        Some(Ok(metadata)) => Some(apply_metadata(tx, &seen.key, metadata, caller)?),
        Some(Err(reason)) => Some(Err(reason.clone())),
        None => None,
    };
    let new_error = outcome.map(|outcome| text::to_single_line(&outcome.err().unwrap_or_default(), MAX_ERROR_CHARS));
    let SamlClientStatus { key, problem, is_outdated, .. } = load_status(tx, seen.key.clone(), new_error)?;
    if problem == SamlClientProblem::default() {
        clear_problem(tx, &key.0, &key.1)?;
    } else if is_outdated {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<SamlClientProblems>(key, problem.clone())?;
    }
    Ok(if tx.has_written() { TxDecision::Commit(problem) } else { TxDecision::NoWrite(problem) })
}
