//! Members who may be the same person as an applicant. Nothing merges by itself: people who are called alike are often two.

use std::collections::BTreeSet;

use raft_store_core::{Abort, View};
use woad_identity::domain::user;
use woad_identity::registration::RegistrationRequest;
use woad_identity::user::Name;
use woad_identity::{RealmId, UserId};

use super::account::identity;

/// Members who are named for one way of being alike.
const MOST: usize = 5;

/// What an applicant and a member have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// The certificate.
    Certificate,
    /// The name in their certificates, which are from different authorities.
    CertificateName,
    /// The e-mail address.
    Address,
    /// First and last name, but for accents, order and further names.
    Name,
}

impl Likeness {
    /// Its name in the API.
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

/// The members who may be the same person, those who surely are first. A member is named once for each likeness.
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
    // The account that came of this application.
    let own = request.account()?;
    Ok(found.into_iter().filter(|(_, id)| *id != own).map(|(likeness, id)| (id, likeness)).collect())
}
