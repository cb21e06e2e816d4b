//! Creates an applicant's account.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read as _, StoredRecord, Tx};
use woad_identity::authentication::hook;
use woad_identity::lifecycle::aup;
use woad_identity::lifecycle::registration::RegistrationRequest;
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{self, user as domain_user};
use woad_identity::users::group;
use woad_identity::users::user::{
    self, Certificate, CertificateIdentity, CreateUserError, InvalidUserError, NewCertificate, NewUser, Provenance,
    Users,
};
use woad_identity::{Caller, ClassifiedError, ErrorClass};

use super::add_duration;
use super::form::build_user_patch;

/// The number of user names that are tried if the requested one is taken: `mira`, `mira2`, `mira3`…
const MAX_NAME_ATTEMPTS: u32 = 100;

/// An error from creating an applicant's account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateAccountError {
    /// The user name and all its numbered alternatives are taken.
    #[error("the user name is taken")]
    NameTaken,
    /// A user already has the email address.
    #[error("a user already has this email address")]
    EmailTaken,
    /// A user already has the certificate.
    #[error("a user already has this certificate")]
    CertificateTaken,
    /// The email address or the certificate belonged to a user who was erased.
    #[error(
        "the email address or the certificate belonged to a user who was erased: release it with woadctl user readmit"
    )]
    Erased,
    /// A field is invalid, because the realm's requirements have changed since the request was submitted.
    #[error(transparent)]
    Invalid(#[from] InvalidUserError),
}

impl ClassifiedError for CreateAccountError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NameTaken => (ErrorClass::AlreadyExists, "name-taken"),
            Self::EmailTaken => (ErrorClass::AlreadyExists, "email-taken"),
            Self::CertificateTaken => (ErrorClass::AlreadyExists, "identity-taken"),
            Self::Erased => (ErrorClass::AlreadyExists, "erased"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// Creates the account with everything that the request and the realm's settings specify. The caller has already
/// checked that this is authorized. If the account cannot be created, nothing is written.
pub(super) fn create_account(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    row: &RegistrationRequest,
    caller: &Caller,
) -> Result<Result<StoredRecord<Users>, CreateAccountError>, AbortError> {
    let id = row.account()?;
    let actor = unchecked::elevated_caller(caller);
    let certificate = row.certificate.as_ref().map(to_certificate_identity).transpose()?;
    if let Some(certificate) = &certificate
        && domain_user::find_by_certificate(tx, &realm.key, certificate)?.is_some()
    {
        return Ok(Err(CreateAccountError::CertificateTaken));
    }
    if let Some(certificate) = &certificate
        && domain_user::is_certificate_of_erased_user(tx, &realm.key, certificate)?
    {
        return Ok(Err(CreateAccountError::Erased));
    }
    if let Err(error) = create_user_record(tx, realm, row, &actor)? {
        return Ok(Err(error));
    }
    if let Some(identity) = certificate {
        let new = NewCertificate { identity, label: String::new(), primary: true };
        let added = user::add_certificate(tx, &realm.key, id, &new, Provenance::SelfService, &actor)?.into_inner();
        added.map_err(|_| AbortError::corrupt("certificate of a registration request"))?;
    }
    if let Some(account) = &row.account_elsewhere {
        // If another user has linked the upstream account in the meantime, the new member signs in with a password.
        let _ = user::link_identity(tx, &realm.key, id, account, Provenance::SelfService, &actor)?;
    }
    for group in row.groups()? {
        // A group that has since been deleted is skipped.
        let _ = group::add_member(tx, &realm.key, id, group, None, Provenance::Administrator, &actor)?;
    }
    let attributes = row.hook_attributes.iter().map(|(name, value)| (name.clone(), Some(value.clone()))).collect();
    // The attributes were validated in the hook's response, and a new user has room for them.
    let _ = hook::store_attributes(tx, realm, id, &attributes)?;
    let days = u64::from(realm.row.membership_days);
    if days != 0 {
        let end_time = add_duration(tx.now(), Duration::from_secs(days * DAY_SECS)).0;
        let _ = user::set_end_time(tx, &realm.key, id, Some(end_time), &actor)?;
    }
    aup::sign_at_registration(tx, realm, id, row.created_ms)?;
    Ok(Ok(domain_user::get(tx, &realm.key, id)?.ok_or_else(|| AbortError::corrupt("new account"))?))
}

/// Creates the user record under the first available user name.
fn create_user_record(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    row: &RegistrationRequest,
    actor: &Caller,
) -> Result<Result<(), CreateAccountError>, AbortError> {
    let id = row.account()?;
    let mut patch = match build_user_patch(row) {
        Ok(fields) => fields,
        Err(invalid) => return Ok(Err(invalid.into())),
    };
    let mut last_error = CreateAccountError::NameTaken;
    for number in 1..=MAX_NAME_ATTEMPTS {
        if number > 1 {
            patch.user_name = Some(format!("{}{number}", row.user_name));
        }
        let new = NewUser { id, fields: patch.clone(), provenance: Provenance::SelfService };
        return Ok(match user::create(tx, realm, &new, None, actor)?.into_inner() {
            Ok(_) => Ok(()),
            Err(CreateUserError::NameTaken) => continue,
            Err(CreateUserError::EmailTaken) => Err(CreateAccountError::EmailTaken),
            // If only the name belonged to the erased user, this is a different user, who gets another name.
            Err(CreateUserError::Erased) => {
                last_error = CreateAccountError::Erased;
                continue;
            }
            Err(CreateUserError::Invalid(invalid)) => Err(invalid.into()),
            Err(CreateUserError::IdInUse | CreateUserError::BeingRemoved) => {
                return Err(AbortError::corrupt("a random user id is taken"));
            }
        });
    }
    Ok(Err(last_error))
}

pub(super) fn to_certificate_identity(certificate: &Certificate) -> Result<CertificateIdentity, AbortError> {
    let names = CertificateIdentity::from_names(&certificate.subject, &certificate.issuer);
    let identity = names.map_err(|_| AbortError::corrupt("certificate of a registration request"))?;
    Ok(CertificateIdentity { pem: certificate.pem.clone(), ..identity })
}
