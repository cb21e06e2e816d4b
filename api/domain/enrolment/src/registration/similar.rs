//! Finds members who may be duplicates of an applicant. Nothing is merged automatically, because different users often
//! have similar names.

use std::collections::BTreeSet;

use raft_store_core::{Abort, View};
use woad_identity::domain::user;
use woad_identity::registration::RegistrationRequest;
use woad_identity::user::Name;
use woad_identity::{RealmId, UserId};

use super::account::identity;

/// The maximum number of members reported for each kind of match.
const MOST: usize = 5;

/// The attribute that an applicant and a member have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// The certificate.
    Certificate,
    /// The subject of their certificates, which were issued by different CAs.
    CertificateName,
    /// The email address.
    Address,
    /// The given name and family name, ignoring accents, order and additional names.
    Name,
}

impl Likeness {
    /// Returns the name used in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Certificate => "certificate",
            Self::CertificateName => "certificate-name",
            Self::Address => "address",
            Self::Name => "name",
        }
    }
}

/// Finds the members who may be duplicates of an applicant, with the certain matches first. A member is listed once for
/// each kind of match.
///
/// # Errors
/// When storage fails.
pub fn similar(
    view: &View<'_>,
    realm: &RealmId,
    request: &RegistrationRequest,
) -> Result<Vec<(UserId, Likeness)>, Abort> {
    let mut found = BTreeSet::new();
    if let Some(certificate) = &request.certificate {
        let certificate = identity(certificate)?;
        let holder = user::by_certificate(view, realm, &certificate)?.map(|person| person.key.1);
        found.extend(holder.map(|id| (Likeness::Certificate, id)));
        let named = user::by_subject(view, realm, &certificate.subject)?.into_iter().take(MOST);
        found.extend(named.filter(|(id, _)| Some(*id) != holder).map(|(id, _)| (Likeness::CertificateName, id)));
    }
    let addressed = user::by_email(view, realm, &request.email)?.into_iter().take(MOST);
    found.extend(addressed.map(|person| (Likeness::Address, person.key.1)));
    let name = Name { given: request.given_name.clone(), family: request.family_name.clone(), ..Name::default() };
    let called = user::called_alike(view, realm, &name, MOST)?;
    found.extend(called.into_iter().map(|person| (Likeness::Name, person.key.1)));
    // Exclude the account that was created from this request.
    let own = request.account()?;
    Ok(found.into_iter().filter(|(_, id)| *id != own).map(|(likeness, id)| (id, likeness)).collect())
}
