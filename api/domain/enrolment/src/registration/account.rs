//! Making the account of somebody who applied.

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

/// Names that are tried if the wanted one is taken: `mira`, `mira2`, `mira3`…
const NAMES: u32 = 100;

/// Why somebody can't have an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AccountError {
    /// The user name and a hundred like it are taken.
    #[error("the user name is taken")]
    NameTaken,
    /// A member has the e-mail address.
    #[error("a member has this e-mail address already")]
    EmailTaken,
    /// A member has the certificate.
    #[error("a member has this certificate already")]
    CertificateTaken,
    /// The address or the certificate was that of somebody who was erased.
    #[error("the address or the certificate was that of somebody who was erased: woadctl user readmit gives it back")]
    Erased,
    /// A field is at fault: the realm's rules have changed since.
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

/// Makes the account, with all that the application and the realm's settings give it. Whether somebody wants it so, the caller has
/// checked. If there is none, nothing is written.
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
        // If somebody has linked it since, the new member signs in by a password.
        let _ = user::link_identity(tx, &realm.key, id, account, Provenance::Themselves, &by)?;
    }
    for group in row.groups()? {
        // A group that is gone since is left out.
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

/// Makes the record, under the first free name.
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
            // If only the name was theirs, this is somebody else, who gets another one.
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
