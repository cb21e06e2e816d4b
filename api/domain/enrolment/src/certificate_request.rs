//! Users request to link a certificate that no browser can present, such as a robot's, and an administrator decides.

use raft_store_core::{AbortError, Read, StoredRecord, Table as _, Tx, TxDecision, View};
use serde_json::{Value, json};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::certificate_request::{
    CertificateRequest, CertificateRequests, CertificateRequestsBySubject, CertificateRequestsOfUser,
};
use woad_identity::lifecycle::email_rate_limit;
use woad_identity::realms::realm::Realms;
use woad_identity::text::{self, normalise_multiline};
use woad_identity::users::user::{
    self, CertificateIdentity, CertificateKind, DistinguishedName, LinkIdentityError, NewCertificate, Provenance,
    Users, limits,
};
use woad_identity::{ClassifiedError, ErrorClass, RealmId, RequestId, TxResult, UserId, fail, unchecked};

use crate::deletion_request::notify;
use crate::email::{self, EmailKind, EmailRecipient};
use crate::recipients::administrator_recipients;

/// The maximum length of a user's notes and of the reason for a rejection, in characters.
pub const MAX_TEXT: usize = 1_000;
/// The maximum number of one user's pending requests.
pub const MAX_PER_USER: usize = 5;
/// The maximum number of requests in a listing. Others appear as these are decided.
pub const MAX_LISTED: usize = 200;

/// An error from creating, cancelling or deciding a request.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant's message describes it")]
pub enum CertificateRequestError {
    #[error("no such certificate link request")]
    NotFound,
    #[error("the label must be one line of 1 to {} characters", limits::IDENTITY_LABEL)]
    InvalidLabel,
    #[error("the notes must be text of at most {MAX_TEXT} characters")]
    InvalidNotes,
    #[error("a reason of 1 to {MAX_TEXT} characters is required: it is sent to the user")]
    InvalidReason,
    #[error("a request for this certificate is already pending")]
    AlreadyRequested,
    #[error("this certificate is already linked to the account")]
    AlreadyLinked,
    #[error("a certificate with this subject is linked to another account")]
    SubjectTaken,
    #[error("a certificate whose subject differs only in letter case is linked to another account")]
    SimilarSubjectTaken,
    #[error("another account has a pending request for this subject, or for one that differs only in letter case")]
    SubjectRequested,
    #[error(
        "this is a CA certificate or a self-signed one: request the certificate that a CA issued to the user or robot"
    )]
    CaCertificate,
    #[error("this is a proxy certificate: request the certificate from which the proxy was created")]
    ProxyCertificate,
    #[error("a user can have at most {MAX_PER_USER} pending requests")]
    TooMany,
    #[error(transparent)]
    Link(LinkIdentityError),
    #[error("certificate link requests are available once the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
}

impl ClassifiedError for CertificateRequestError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-request"),
            Self::InvalidLabel | Self::InvalidNotes | Self::CaCertificate | Self::ProxyCertificate => {
                (ErrorClass::Invalid, "invalid-request")
            }
            Self::InvalidReason => (ErrorClass::Invalid, "invalid-reason"),
            Self::AlreadyRequested
            | Self::AlreadyLinked
            | Self::SubjectTaken
            | Self::SimilarSubjectTaken
            | Self::SubjectRequested => (ErrorClass::Conflict, "identity-taken"),
            Self::TooMany => (ErrorClass::Unprocessable, "too-many-requests"),
            Self::Link(error) => error.kind(),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// The content of a new request.
#[derive(Clone, Copy, Debug)]
pub struct NewCertificateRequest<'a> {
    /// The request's ID.
    pub id: RequestId,
    /// The certificate, or only its names.
    pub identity: &'a CertificateIdentity,
    /// The label that the certificate gets.
    pub label: &'a str,
    /// Notes for the approver.
    pub notes: &'a str,
}

/// An administrator's decision on a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CertificateDecision<'a> {
    /// Link the certificate.
    Approve,
    /// Do not link it, for this reason.
    Reject(&'a str),
}

/// A request with its user.
#[derive(Clone, Debug)]
pub struct CertificateRequestView {
    /// The request's ID.
    pub id: RequestId,
    /// The request.
    pub row: CertificateRequest,
    /// The requesting user.
    pub user: StoredRecord<Users>,
}

/// Returns whether the cluster's level supports these requests.
#[must_use]
pub fn is_available(read: &dyn Read) -> bool {
    read.level() >= CertificateRequests::SINCE
}

fn resolve(
    read: &dyn Read,
    request: StoredRecord<CertificateRequests>,
) -> Result<Option<CertificateRequestView>, AbortError> {
    // A request that was made with a stolen password or token must not outlast the account's recovery.
    if user::is_revoked_since(read, &(request.key.0.clone(), request.row.user()?), request.revision)? {
        return Ok(None);
    }
    let user = unchecked::user::get(read, &request.key.0, request.row.user()?)?;
    Ok(user.map(|user| CertificateRequestView { id: request.key.1, row: request.row, user }))
}

fn resolve_all(
    read: &dyn Read,
    mut requests: Vec<StoredRecord<CertificateRequests>>,
) -> Result<Vec<CertificateRequestView>, AbortError> {
    requests.sort_by_key(|request| request.row.created_ms);
    requests.into_iter().filter_map(|request| resolve(read, request).transpose()).collect()
}

fn load(read: &dyn Read, realm: &RealmId, id: RequestId) -> Result<Option<CertificateRequestView>, AbortError> {
    let stored = if is_available(read) { read.get::<CertificateRequests>(&(realm.clone(), id))? } else { None };
    Ok(stored.map(|request| resolve(read, request)).transpose()?.flatten())
}

/// Lists up to [`MAX_LISTED`] of a realm's requests, oldest first.
///
/// # Errors
/// When storage fails, or the caller may not read users.
pub fn list_all(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<Vec<CertificateRequestView>, AbortError> {
    access::authorize_read(view, realm, caller, Permission::ReadUsers)?;
    if is_available(view) {
        resolve_all(view, view.scan::<CertificateRequests>(realm, None, MAX_LISTED)?)
    } else {
        Ok(Vec::new())
    }
}

/// Lists one user's requests, oldest first.
///
/// # Errors
/// When storage fails, or the caller may not read the user's account.
pub fn list_for_user(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    caller: &Caller,
) -> Result<Vec<CertificateRequestView>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadAccount(user))?;
    if is_available(read) {
        resolve_all(read, read.all::<CertificateRequestsOfUser>(&(realm.clone(), user))?)
    } else {
        Ok(Vec::new())
    }
}

/// Returns a request. Only callers who may read users learn that a request does not exist.
///
/// # Errors
/// When storage fails, or the caller may not read the request.
pub fn find(
    read: &dyn Read,
    realm: &RealmId,
    id: RequestId,
    caller: &Caller,
) -> Result<Option<CertificateRequestView>, AbortError> {
    let request = load(read, realm, id)?;
    let own = request.as_ref().map(|request| request.user.key.1).filter(|user| caller.user_id() == Some(*user));
    access::authorize_read(read, realm, caller, own.map_or(Permission::ReadUsers, Permission::ReadAccount))?;
    Ok(request)
}

/// Counts the requests, or returns zero if the caller does not manage users.
pub(crate) fn count_pending(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<usize, AbortError> {
    if access::check_permissions(view, realm, caller, &[Permission::Provision, Permission::ReadUsers])?.contains(&false)
    {
        return Ok(0);
    }
    Ok(list_all(view, realm, caller)?.len())
}

/// Returns the reason why a user cannot get this certificate. Sites map users by subject, so another issuer does not make
/// another user's subject available.
fn find_conflict(
    tx: &Tx<'_>,
    user: &StoredRecord<Users>,
    identity: &CertificateIdentity,
) -> Result<Option<CertificateRequestError>, AbortError> {
    match identity.kind() {
        CertificateKind::Ca => return Ok(Some(CertificateRequestError::CaCertificate)),
        CertificateKind::Proxy => return Ok(Some(CertificateRequestError::ProxyCertificate)),
        CertificateKind::EndEntity => {}
    }
    if user.row.certificates.iter().any(|linked| identity.matches(linked)) {
        return Ok(Some(CertificateRequestError::AlreadyLinked));
    }
    let system = Caller::system();
    let holders = access::authorize_read(tx.unguarded(), &user.key.0, &system, Permission::ReadUsers)?
        .certificates_by_subject(&identity.subject)?;
    if holders.iter().any(|(holder, _)| *holder != user.key.1) {
        return Ok(Some(CertificateRequestError::SubjectTaken));
    }
    let holders = unchecked::user::find_by_caseless_subject(tx.unguarded(), &user.key.0, &identity.subject)?;
    Ok(holders.iter().any(|holder| *holder != user.key.1).then_some(CertificateRequestError::SimilarSubjectTaken))
}

/// Whether another user has a pending request for this subject, in any letter case. The read is unguarded: if two
/// concurrent requests are both stored, the approval of one makes that of the other fail.
fn is_requested_by_another(
    tx: &Tx<'_>,
    user: &StoredRecord<Users>,
    subject: &DistinguishedName,
) -> Result<bool, AbortError> {
    let view = tx.unguarded();
    let requests = view.scan_index::<CertificateRequestsBySubject>(&(user.key.0.clone(), subject.caseless_key()))?;
    Ok(resolve_all(view, requests)?.iter().any(|request| request.user.key != user.key))
}

/// Returns the details of an audit event about a request. An erasure of its user removes the member `certificate`.
fn to_event_details(id: RequestId, row: &CertificateRequest) -> Value {
    json!({ "request": id.to_string(), "certificate": { "subject": row.subject, "issuer": row.issuer } })
}

/// Stores a request of the calling user, and notifies the administrators.
///
/// # Errors
/// Inner error: see [`CertificateRequestError`]; nothing is written and no email is sent in that case.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    new: NewCertificateRequest<'_>,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<CertificateRequestView, CertificateRequestError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageLinks(id))?;
    if !is_available(tx) {
        return fail(CertificateRequestError::UpgradeNotFinalised);
    }
    let Some(user) = unchecked::user::get(tx, &realm.key, id)? else { return fail(CertificateRequestError::NotFound) };
    let label = text::trim(new.label);
    if text::validate(label, 1, limits::IDENTITY_LABEL).is_err() {
        return fail(CertificateRequestError::InvalidLabel);
    }
    let Ok(notes) = normalise_multiline(new.notes, MAX_TEXT) else {
        return fail(CertificateRequestError::InvalidNotes);
    };
    let CertificateIdentity { subject, issuer, pem } = new.identity.normalised();
    let [subject, issuer] = [subject, issuer].map(|name| name.as_str().to_owned());
    let pending = resolve_all(tx, tx.all::<CertificateRequestsOfUser>(&user.key)?)?;
    if pending.iter().any(|other| (&other.row.subject, &other.row.issuer) == (&subject, &issuer)) {
        return fail(CertificateRequestError::AlreadyRequested);
    }
    if let Some(error) = find_conflict(tx, &user, new.identity)?
        .or_else(|| (pending.len() >= MAX_PER_USER).then_some(CertificateRequestError::TooMany))
    {
        return fail(error);
    }
    if is_requested_by_another(tx, &user, &new.identity.subject)? {
        return fail(CertificateRequestError::SubjectRequested);
    }
    let row = CertificateRequest {
        user: id.0.to_vec(),
        subject,
        issuer,
        pem,
        label: label.to_owned(),
        notes,
        created_ms: tx.now().0,
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<CertificateRequests>((realm.key.clone(), new.id), row.clone())?;
    unchecked::record_event(
        tx,
        &write_access,
        "certificate_request.create",
        &id.to_string(),
        to_event_details(new.id, &row),
    )?;
    // Requesting and cancelling in a loop must not flood the administrators' mailboxes.
    if email_rate_limit::try_acquire(tx, &realm.key, &format!("certificate request {id}"), None)? {
        let values = json!({ "link": email::absolute_url(&realm.row, "/requests/certificates") });
        let recipients = administrator_recipients(tx, realm)?;
        notify(tx, realm, EmailKind::CertificateRequested, &values, &recipients, random)?;
    }
    Ok(TxDecision::Commit(Ok(CertificateRequestView { id: new.id, row, user })))
}

/// Removes a request without a decision. Users may remove their own.
///
/// # Errors
/// Inner error: there is no such request.
pub fn cancel(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: RequestId,
    caller: &Caller,
) -> TxResult<(), CertificateRequestError> {
    let request = load(tx, realm, id)?;
    let permission =
        request.as_ref().map_or(Permission::Provision, |request| Permission::ManageLinks(request.user.key.1));
    let write_access = access::authorize(tx, realm, caller, permission)?;
    let Some(request) = request else { return fail(CertificateRequestError::NotFound) };
    tx.delete::<CertificateRequests>(&(realm.clone(), id))?;
    unchecked::record_event(
        tx,
        &write_access,
        "certificate_request.cancel",
        &request.user.key.1.to_string(),
        to_event_details(id, &request.row),
    )?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Decides a request, removes it and notifies its user. The caller needs all of that user's privileges.
///
/// # Errors
/// Inner error: see [`CertificateRequestError`]; nothing is written in that case.
pub fn decide(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    decision: CertificateDecision<'_>,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<CertificateRequestView, CertificateRequestError> {
    let request = load(tx, &realm.key, id)?;
    let permission =
        request.as_ref().map_or(Permission::Provision, |request| Permission::UpdateUser(request.user.key.1));
    let write_access = access::authorize(tx, &realm.key, caller, permission)?;
    let Some(request) = request else { return fail(CertificateRequestError::NotFound) };
    let CertificateRequestView { row, user, .. } = &request;
    let (event, reason) = match decision {
        CertificateDecision::Approve => {
            let names = CertificateIdentity::from_names(&row.subject, &row.issuer)
                .map_err(|_| AbortError::corrupt("certificate request"))?;
            let new = NewCertificate {
                identity: CertificateIdentity { pem: row.pem.clone(), ..names },
                label: row.label.clone(),
                primary: false,
            };
            if let Some(error) = find_conflict(tx, user, &new.identity)? {
                return fail(error);
            }
            access::authorize_new_credential(tx, &realm.key, caller, user.key.1)?;
            if let Err(error) =
                user::add_certificate(tx, &realm.key, user.key.1, &new, Provenance::Administrator, caller)?.into_inner()
            {
                return fail(CertificateRequestError::Link(error));
            }
            ("certificate_request.approve", None)
        }
        CertificateDecision::Reject(reason) => match normalise_multiline(reason, MAX_TEXT) {
            Ok(reason) if !reason.is_empty() => ("certificate_request.reject", Some(reason)),
            _ => return fail(CertificateRequestError::InvalidReason),
        },
    };
    tx.delete::<CertificateRequests>(&(realm.key.clone(), id))?;
    unchecked::record_event(tx, &write_access, event, &user.key.1.to_string(), to_event_details(id, row))?;
    let values = json!({ "label": row.label, "reason": reason });
    notify(
        tx,
        realm,
        EmailKind::CertificateRequestDecided,
        &values,
        EmailRecipient::from_user(&user.row).as_slice(),
        random,
    )?;
    Ok(TxDecision::Commit(Ok(request)))
}
