//! The stored requests of users to link a certificate that they cannot present. The workflow is in `woad-enrolment`.

use raft_store_core::{
    AbortError, ClusterLevel, DAY_MS, Index, IndexId, Read as _, RecordSet, SetAccessPath, SetId, Table, TableId,
    Timestamp, Tx,
};

use crate::ids::{RealmId, RequestId, UserId};
use crate::tables;
use crate::users::user::DistinguishedName;

/// How long a request waits for a decision, in ms.
const LIFETIME_MS: u64 = 90 * DAY_MS;

/// A pending request. A decided or cancelled request is removed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct CertificateRequest {
    /// The user's ID.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// The certificate's subject, in the form of RFC 2253.
    #[prost(string, tag = "2")]
    pub subject: String,
    /// The certificate's issuer, in the form of RFC 2253.
    #[prost(string, tag = "3")]
    pub issuer: String,
    /// The certificate in PEM, if it was supplied.
    #[prost(string, tag = "4")]
    pub pem: String,
    /// The label that the certificate gets.
    #[prost(string, tag = "5")]
    pub label: String,
    /// The user's notes for the approver.
    #[prost(string, tag = "6")]
    pub notes: String,
    /// The time of the request, in ms of cluster time.
    #[prost(uint64, tag = "7")]
    pub created_ms: u64,
}

impl CertificateRequest {
    /// Returns the user's ID.
    ///
    /// # Errors
    /// When the record holds no valid ID.
    pub fn user(&self) -> Result<UserId, AbortError> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| AbortError::corrupt("certificate request"))
    }
}

/// Certificate link requests by realm and ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CertificateRequests;

impl Table for CertificateRequests {
    type Key = (RealmId, RequestId);
    type Row = CertificateRequest;
    type Indexes = (CertificateRequestsByUser, CertificateRequestsBySubject);
    type Sets = (CertificateRequestsOfUser,);
    const ID: TableId = tables::CERTIFICATE_REQUESTS;
    const NAME: &'static str = "certificate requests";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn expires(row: &CertificateRequest) -> Option<Timestamp> {
        Some(Timestamp(row.created_ms).plus_ms(LIFETIME_MS))
    }
}

/// The index of requests by user.
#[derive(Clone, Copy, Debug)]
pub struct CertificateRequestsByUser;

impl Index for CertificateRequestsByUser {
    type Table = CertificateRequests;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::CERTIFICATE_REQUESTS_BY_USER;
    const NAME: &'static str = "certificate requests by user";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &CertificateRequest) -> Vec<(RealmId, UserId)> {
        row.user().map(|user| (realm.clone(), user)).into_iter().collect()
    }
}

/// The index of requests by the [caseless key](DistinguishedName::caseless_key) of their subject.
#[derive(Clone, Copy, Debug)]
pub struct CertificateRequestsBySubject;

impl Index for CertificateRequestsBySubject {
    type Table = CertificateRequests;
    type Key = (RealmId, String);
    const ID: IndexId = tables::CERTIFICATE_REQUESTS_BY_SUBJECT;
    const NAME: &'static str = "certificate requests by subject";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &CertificateRequest) -> Vec<(RealmId, String)> {
        let subject = DistinguishedName::parse(&row.subject);
        subject.map(|subject| (realm.clone(), subject.caseless_key())).into_iter().collect()
    }
}

/// A user's requests, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct CertificateRequestsOfUser;

impl RecordSet for CertificateRequestsOfUser {
    type Table = CertificateRequests;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::CERTIFICATE_REQUESTS_OF_USER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::CERTIFICATE_REQUESTS_BY_USER);
    fn prefixes(key: &(RealmId, RequestId), row: &CertificateRequest) -> Vec<(RealmId, UserId)> {
        CertificateRequestsByUser::keys(key, row)
    }
}

/// Removes at most `limit` requests of a user who is being deleted, and returns the number removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    if tx.level() < CertificateRequests::SINCE {
        return Ok(0);
    }
    let requests = tx.all::<CertificateRequestsOfUser>(&(realm.clone(), user))?;
    for request in requests.iter().take(limit) {
        tx.delete::<CertificateRequests>(&request.key)?;
    }
    Ok(requests.len().min(limit))
}
