//! Lookups of users. Users who are being deleted are not found.

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp, View};

use super::certificate_identity::CertificateIdentity;
use super::distinguished_name::DistinguishedName;
use super::parts::{CERTIFICATE, IdentityKey};
use super::record::{
    User, UserByExternalId, UserByLinkedIdentity, UserByName, UserStatus, Users, UsersWithEmail, email_key,
};
use crate::RecordKey as _;
use crate::ids::{RealmId, UserId};
use crate::text::fold;

pub(super) fn is_not_deleted(stored: &StoredRecord<Users>) -> bool {
    stored.row.status != UserStatus::Deleting.to_stored()
}

/// Returns the user with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId, id: UserId) -> Result<Option<StoredRecord<Users>>, AbortError> {
    Ok(read.get::<Users>(&(realm.clone(), id))?.filter(is_not_deleted))
}

/// Finds the user with this user name, ignoring case, width and Unicode normalization.
///
/// # Errors
/// When storage fails.
pub fn find_by_name(read: &dyn Read, realm: &RealmId, name: &str) -> Result<Option<StoredRecord<Users>>, AbortError> {
    Ok(read.find::<UserByName>(&(realm.clone(), fold::user_name(name)))?.filter(is_not_deleted))
}

/// Finds the users with this email address. There is at most one if the realm requires unique addresses.
///
/// # Errors
/// When storage fails.
pub fn find_by_email(read: &dyn Read, realm: &RealmId, email: &str) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let mut users = read.all::<UsersWithEmail>(&(realm.clone(), email_key(email)))?;
    users.retain(is_not_deleted);
    Ok(users)
}

/// Finds the users with this external ID from a provisioning client.
///
/// # Errors
/// When storage fails.
pub(crate) fn find_by_external_id(
    view: &View<'_>,
    realm: &RealmId,
    id: &str,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    view.scan_index::<UserByExternalId>(&(realm.clone(), id.to_owned()))
}

/// Finds the user who has this certificate, SSH key or identity at another provider. The key is the one that
/// [`CertificateIdentity::identity_key`] and the corresponding methods of the other kinds return.
///
/// # Errors
/// When storage fails.
pub fn find_by_identity(
    read: &dyn Read,
    realm: &RealmId,
    (kind, first, second): IdentityKey,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    let names = (kind == CERTIFICATE).then(|| (first.clone(), second.clone()));
    let mut holder = read.find::<UserByLinkedIdentity>(&(realm.clone(), kind, first, second))?;
    // A record holds a certificate's names either as the certificate spells them, or normalised by
    // `DistinguishedName::normalised`.
    if let (None, Some((subject, issuer))) = (&holder, names) {
        let normalise = |name: &str| {
            DistinguishedName::parse(name).map_or_else(|_| name.to_owned(), |name| name.normalised().into())
        };
        let normalised_subject = normalise(&subject);
        let normalised_issuer = normalise(&issuer);
        if (&normalised_subject, &normalised_issuer) != (&subject, &issuer) {
            holder =
                read.find::<UserByLinkedIdentity>(&(realm.clone(), kind, normalised_subject, normalised_issuer))?;
        }
    }
    Ok(holder.filter(is_not_deleted))
}

/// Finds the user who has this certificate.
///
/// # Errors
/// When storage fails.
pub fn find_by_certificate(
    read: &dyn Read,
    realm: &RealmId,
    certificate: &CertificateIdentity,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    find_by_identity(read, realm, certificate.identity_key())
}

/// Finds the certificates with this subject, each with its holder. Several CAs may have issued the same name to
/// different users.
///
/// # Errors
/// When storage fails.
pub fn find_by_subject(
    view: &View<'_>,
    realm: &RealmId,
    subject: &DistinguishedName,
) -> Result<Vec<(UserId, CertificateIdentity)>, AbortError> {
    // Records spell names in one of these ways; see `find_by_identity`.
    let mut spellings = vec![subject.clone(), subject.normalised()];
    spellings.dedup();
    let mut out = Vec::new();
    for spelling in spellings {
        let candidates =
            view.scan_index::<UserByLinkedIdentity>(&(realm.clone(), CERTIFICATE, String::from(spelling)))?;
        for user in candidates.into_iter().filter(is_not_deleted) {
            let certificates = user.row.certificates.iter();
            let identities = certificates.filter_map(|certificate| {
                CertificateIdentity::from_names(&certificate.subject, &certificate.issuer).ok()
            });
            out.extend(
                identities
                    .filter(|identity| identity.subject.normalised() == subject.normalised())
                    .map(|identity| (user.id(), identity)),
            );
        }
    }
    Ok(out)
}

/// Lists at most `limit` users of a realm in order of ID, starting after `after`. The read is not guarded against
/// concurrent changes, so use it only for listings.
///
/// # Errors
/// When storage fails.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<UserId>,
    limit: usize,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let mut out = Vec::new();
    let mut after = after.map(|id| (realm.clone(), id));
    while out.len() < limit {
        let remaining = limit - out.len();
        let page = view.scan::<Users>(realm, after.as_ref(), remaining)?;
        let is_last_page = page.len() < remaining;
        after = page.last().map(|last| last.key.clone());
        out.extend(page.into_iter().filter(is_not_deleted));
        if is_last_page {
            break;
        }
    }
    Ok(out)
}

/// Returns whether a user is active and their end time has not passed. Whether they can get or use a session or token
/// is decided by [`access_blocker::find`](crate::users::access_blocker::find).
#[must_use]
pub fn is_active(row: &User, now: Timestamp) -> bool {
    row.status == UserStatus::Active.to_stored() && !has_expired(row, now)
}

/// Returns whether the user's end time has passed.
#[must_use]
pub fn has_expired(row: &User, now: Timestamp) -> bool {
    expiry_time(row).is_some_and(|end| end <= now)
}

/// Returns the user's end time, if they have one.
pub(crate) fn expiry_time(row: &User) -> Option<Timestamp> {
    (row.end_time_ms != 0).then_some(Timestamp(row.end_time_ms))
}
