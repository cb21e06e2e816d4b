//! Creates an applicant's account.

use std::time::Duration;

use raft_store_core::{Abort, Read as _, Stored, Tx};
use woad_identity::domain::{self, user as people};
use woad_identity::realm::Realms;
use woad_identity::registration::RegistrationRequest;
use woad_identity::user::{
    self, Certificate, CertificateIdentity, CreateUserError, InvalidUser, NewCertificate, NewUser, Provenance, Users,
};
use woad_identity::{Caller, Class, Refusal, group, rules};

use super::after;
use super::new::fields;

/// The number of user names that are tried if the requested one is taken: `mira`, `mira2`, `mira3`…
const NAMES: u32 = 100;

/// An error from creating an applicant's account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AccountError {
    /// The user name and all its numbered alternatives are taken.
    #[error("the user name is taken")]
    NameTaken,
    /// A member already has the email address.
    #[error("a member already has this email address")]
    EmailTaken,
    /// A member already has the certificate.
    #[error("a member already has this certificate")]
    CertificateTaken,
    /// The email address or the certificate belonged to a user who was erased.
    #[error("the email address or the certificate belonged to a user who was erased: release it with woadctl user readmit")]
    Erased,
    /// A field is invalid, because the realm's requirements have changed since the request was submitted.
    #[error(transparent)]
    Invalid(#[from] InvalidUser),
}

impl Refusal for AccountError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NameTaken => (Class::Taken, "name-taken"),
            Self::EmailTaken => (Class::Taken, "email-taken"),
            Self::CertificateTaken => (Class::Taken, "identity-taken"),
            Self::Erased => (Class::Taken, "erased"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// Creates the account with everything that the request and the realm's settings specify. The caller has already
/// checked that this is authorized. If the account cannot be created, nothing is written.
pub(super) fn make(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    row: &RegistrationRequest,
    caller: &Caller,
) -> Result<Result<Stored<Users>, AccountError>, Abort> {
    let (id, by) = (row.account()?, domain::entrusted(caller));
    let certificate = row.certificate.as_ref().map(identity).transpose()?;
    if let Some(certificate) = &certificate
        && people::by_certificate(tx, &realm.key, certificate)?.is_some()
    {
        return Ok(Err(AccountError::CertificateTaken));
    }
    if let Some(certificate) = &certificate
        && people::had_erased(tx, &realm.key, certificate)?
    {
        return Ok(Err(AccountError::Erased));
    }
    if let Err(error) = create(tx, realm, row, &by)? {
        return Ok(Err(error));
    }
    if let Some(identity) = certificate {
        let new = NewCertificate { identity, label: String::new(), primary: true };
        let added = user::add_certificate(tx, &realm.key, id, &new, Provenance::Themselves, &by)?.into_inner();
        added.map_err(|_| Abort::corrupt("certificate of a registration request"))?;
    }
    if let Some(account) = &row.account_elsewhere {
        // If another user has linked the upstream account in the meantime, the new member signs in with a password.
        let _ = user::link_identity(tx, &realm.key, id, account, Provenance::Themselves, &by)?;
    }
    for group in row.groups()? {
        // A group that has since been deleted is skipped.
        let _ = group::add_member(tx, &realm.key, id, group, None, Provenance::Administrator, &by)?;
    }
    let days = u64::from(realm.row.membership_days);
    if days != 0 {
        let end = after(tx.now(), Duration::from_secs(days * 86_400)).0;
        let _ = user::set_end_time(tx, &realm.key, id, Some(end), &by)?;
    }
    rules::sign_at_joining(tx, realm, id, row.created_ms)?;
    Ok(Ok(people::get(tx, &realm.key, id)?.ok_or_else(|| Abort::corrupt("new account"))?))
}

/// Creates the user record under the first available user name.
fn create(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    row: &RegistrationRequest,
    by: &Caller,
) -> Result<Result<(), AccountError>, Abort> {
    let id = row.account()?;
    let mut wanted = match fields(row) {
        Ok(fields) => fields,
        Err(invalid) => return Ok(Err(invalid.into())),
    };
    let mut refused = AccountError::NameTaken;
    for number in 1..=NAMES {
        if number > 1 {
            wanted.user_name = Some(format!("{}{number}", row.user_name));
        }
        let new = NewUser { id, fields: wanted.clone(), provenance: Provenance::Themselves };
        return Ok(match user::create(tx, realm, &new, None, by)?.into_inner() {
            Ok(_) => Ok(()),
            Err(CreateUserError::NameTaken) => continue,
            Err(CreateUserError::EmailTaken) => Err(AccountError::EmailTaken),
            // If only the name belonged to the erased user, this is a different user, who gets another name.
            Err(CreateUserError::Erased) => {
                refused = AccountError::Erased;
                continue;
            }
            Err(CreateUserError::Invalid(invalid)) => Err(invalid.into()),
            Err(CreateUserError::IdInUse | CreateUserError::BeingRemoved) => {
                return Err(Abort::corrupt("a random user id is taken"));
            }
        });
    }
    Ok(Err(refused))
}

pub(super) fn identity(certificate: &Certificate) -> Result<CertificateIdentity, Abort> {
    let names = CertificateIdentity::from_names(&certificate.subject, &certificate.issuer);
    let identity = names.map_err(|_| Abort::corrupt("certificate of a registration request"))?;
    Ok(CertificateIdentity { pem: certificate.pem.clone(), ..identity })
}
