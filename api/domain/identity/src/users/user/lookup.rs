//! Lookups of users. Users who are being deleted are not found.

use raft_store_core::{Abort, Read, Stored, Timestamp, View};

use super::certificate::CertificateIdentity;
use super::distinguished_name::DistinguishedName;
use super::parts::CERTIFICATE;
use super::record::{
    Status, User, UserByExternalId, UserByLinkedIdentity, UserByName, Users, UsersWithEmail, email_key,
};
use crate::ids::{RealmId, UserId};
use crate::text::fold;

fn there(stored: &Stored<Users>) -> bool {
    stored.row.status != Status::Deleting.stored()
}

/// Returns the user with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: UserId) -> Result<Option<Stored<Users>>, Abort> {
    Ok(read.get::<Users>(&(realm.clone(), id))?.filter(there))
}

/// Finds the user with this user name, ignoring case, width and Unicode normalization.
///
/// # Errors
/// When storage fails.
pub fn by_name(read: &impl Read, realm: &RealmId, name: &str) -> Result<Option<Stored<Users>>, Abort> {
    Ok(read.find::<UserByName>(&(realm.clone(), fold::user_name(name)))?.filter(there))
}

/// Finds the users with this email address. There is at most one if the realm requires unique addresses.
///
/// # Errors
/// When storage fails.
pub fn by_email(read: &impl Read, realm: &RealmId, email: &str) -> Result<Vec<Stored<Users>>, Abort> {
    let mut found = read.all::<UsersWithEmail>(&(realm.clone(), email_key(email)))?;
    found.retain(there);
    Ok(found)
}

/// Finds the users with this external ID from a provisioning client.
///
/// # Errors
/// When storage fails.
pub(crate) fn by_external_id(view: &View<'_>, realm: &RealmId, id: &str) -> Result<Vec<Stored<Users>>, Abort> {
    view.scan_index::<UserByExternalId>(&(realm.clone(), id.to_owned()))
}

/// Finds the user who has this certificate, SSH key or identity at another provider. The key is the one that
/// [`CertificateIdentity::identity`] and the corresponding methods of the other kinds return.
///
/// # Errors
/// When storage fails.
pub fn by_identity(
    read: &impl Read,
    realm: &RealmId,
    (kind, first, second): (u8, String, String),
) -> Result<Option<Stored<Users>>, Abort> {
    let names = (kind == CERTIFICATE).then(|| (first.clone(), second.clone()));
    let mut found = read.find::<UserByLinkedIdentity>(&(realm.clone(), kind, first, second))?;
    // A record holds a certificate's names either as the certificate spells them, or normalised by
    // `DistinguishedName::usual`.
    if let (None, Some((subject, issuer))) = (&found, names) {
        let usual =
            |name: &str| DistinguishedName::parse(name).map_or_else(|_| name.to_owned(), |name| name.usual().into());
        let (usual_subject, usual_issuer) = (usual(&subject), usual(&issuer));
        if (&usual_subject, &usual_issuer) != (&subject, &issuer) {
            found = read.find::<UserByLinkedIdentity>(&(realm.clone(), kind, usual_subject, usual_issuer))?;
        }
    }
    Ok(found.filter(there))
}

/// Finds the user who has this certificate.
///
/// # Errors
/// When storage fails.
pub fn by_certificate(
    read: &impl Read,
    realm: &RealmId,
    certificate: &CertificateIdentity,
) -> Result<Option<Stored<Users>>, Abort> {
    by_identity(read, realm, certificate.identity())
}

/// Finds the certificates with this subject, each with its holder. Several CAs may have issued the same name to
/// different users.
///
/// # Errors
/// When storage fails.
pub fn by_subject(
    view: &View<'_>,
    realm: &RealmId,
    subject: &DistinguishedName,
) -> Result<Vec<(UserId, CertificateIdentity)>, Abort> {
    // Records spell names in one of these ways; see `by_identity`.
    let mut spellings = vec![subject.clone(), subject.usual()];
    spellings.dedup();
    let mut out = Vec::new();
    for spelling in spellings {
        let found = view.scan_index::<UserByLinkedIdentity>(&(realm.clone(), CERTIFICATE, String::from(spelling)))?;
        for person in found.into_iter().filter(there) {
            let certificates = person.row.certificates.iter();
            let identities =
                certificates.filter_map(|one| CertificateIdentity::from_names(&one.subject, &one.issuer).ok());
            out.extend(identities.filter(|one| one.subject.usual() == subject.usual()).map(|one| (person.key.1, one)));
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
) -> Result<Vec<Stored<Users>>, Abort> {
    let mut out = Vec::new();
    let mut after = after.map(|id| (realm.clone(), id));
    while out.len() < limit {
        let wanted = limit - out.len();
        let page = view.scan::<Users>(realm, after.as_ref(), wanted)?;
        let done = page.len() < wanted;
        after = page.last().map(|last| last.key.clone());
        out.extend(page.into_iter().filter(there));
        if done {
            break;
        }
    }
    Ok(out)
}

/// Returns whether a user is active and their end time has not passed. Whether they can get or use a session or token
/// is decided by [`obstacle::between`](crate::obstacle::between).
#[must_use]
pub fn is_active(row: &User, now: Timestamp) -> bool {
    row.status == Status::Active.stored() && !has_ended(row, now)
}

/// Returns whether the user's end time has passed.
#[must_use]
pub fn has_ended(row: &User, now: Timestamp) -> bool {
    row.end_time_ms != 0 && row.end_time_ms <= now.0
}
