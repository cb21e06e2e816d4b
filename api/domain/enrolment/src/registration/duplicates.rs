//! Finds members who may be duplicates of an applicant. Nothing is merged automatically, because different users often
//! have similar names.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, View};
use woad_identity::lifecycle::registration::RegistrationRequest;
use woad_identity::unchecked::user;
use woad_identity::users::user::NameParts;
use woad_identity::{RealmId, RecordKey as _, UserId};

use super::account::to_certificate_identity;

/// The maximum number of members reported for each kind of match.
const MAX_MATCHES: usize = 5;

/// The attribute that an applicant and a member have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DuplicateMatch {
    /// The subject and the issuer of their certificates.
    Certificate,
    /// The subject of their certificates, which were issued by different CAs.
    CertificateSubject,
    /// The email address.
    Email,
    /// The given name and family name, ignoring accents, order and additional names.
    Name,
}

impl DuplicateMatch {
    /// Returns the name used in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Certificate => "certificate",
            Self::CertificateSubject => "certificate-name",
            Self::Email => "address",
            Self::Name => "name",
        }
    }
}

/// Finds the members who may be duplicates of an applicant, with the certain matches first. A member is listed once for
/// each kind of match.
///
/// # Errors
/// When storage fails.
pub fn find_duplicates(
    view: &View<'_>,
    realm: &RealmId,
    request: &RegistrationRequest,
) -> Result<Vec<(UserId, DuplicateMatch)>, AbortError> {
    let mut user_ids = BTreeSet::new();
    if let Some(certificate) = &request.certificate {
        let certificate = to_certificate_identity(certificate)?;
        let holder = user::find_by_certificate(view, realm, &certificate)?.map(|user| user.id());
        user_ids.extend(holder.map(|id| (DuplicateMatch::Certificate, id)));
        let same_subject = user::find_by_subject(view, realm, &certificate.subject)?.into_iter().take(MAX_MATCHES);
        user_ids.extend(
            same_subject.filter(|(id, _)| Some(*id) != holder).map(|(id, _)| (DuplicateMatch::CertificateSubject, id)),
        );
    }
    let same_email = user::find_by_email(view, realm, &request.email)?.into_iter().take(MAX_MATCHES);
    user_ids.extend(same_email.map(|user| (DuplicateMatch::Email, user.id())));
    let name =
        NameParts { given: request.given_name.clone(), family: request.family_name.clone(), ..NameParts::default() };
    let same_name = user::find_by_similar_name(view, realm, &name, MAX_MATCHES)?;
    user_ids.extend(same_name.into_iter().map(|user| (DuplicateMatch::Name, user.id())));
    // Exclude the account that was created from this request.
    let own_id = request.account()?;
    Ok(user_ids.into_iter().filter(|(_, id)| *id != own_id).map(|(match_kind, id)| (id, match_kind)).collect())
}
