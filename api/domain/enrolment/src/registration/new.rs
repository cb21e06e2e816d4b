//! The contents of the registration form, and their validation.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored};
use woad_identity::invitation;
use woad_identity::outbox::OutboxError;
use woad_identity::realm::{Need, ProfileField, ProfileFields, Realms};
use woad_identity::registration::{GivenValue, RegistrationRequest};
use woad_identity::text::{lines, trimmed};
use woad_identity::user::{
    Certificate, CertificateIdentity, Email, InvalidUser, Label, LinkedIdentity, Name, UserPatch,
};
use woad_identity::{Class, GroupId, InvitationId, Refusal, UserId};

use crate::offered_groups;

/// The maximum length of an applicant's notes, in characters.
pub const MAX_NOTES: usize = 2_000;

/// The input for a new registration request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewRegistration {
    /// The requested user name.
    pub user_name: String,
    /// The given name.
    pub given_name: String,
    /// The family name.
    pub family_name: String,
    /// The email address.
    pub email: String,
    /// The applicant's reason for joining.
    pub notes: String,
    /// One of the groups that the realm offers to applicants. Its managers may decide the request, and the user joins
    /// it.
    pub group: Option<GroupId>,
    /// Further profile fields, by name. Fields that the realm does not ask for are ignored.
    pub values: BTreeMap<String, String>,
    /// The client certificate with which the connection was authenticated.
    pub certificate: Option<CertificateIdentity>,
    /// The upstream account with which the browser has authenticated.
    pub account_elsewhere: Option<LinkedIdentity>,
    /// Labels for the account. They are accepted only from administrators, and from clients that may decide any
    /// registration request.
    pub labels: Vec<Label>,
    /// The language of emails to the applicant, such as `de`; empty for the realm's language.
    pub language: String,
    /// The invitation that the applicant is responding to. Its groups replace `group`.
    pub invitation: Option<InvitationId>,
}

/// An error from submitting a registration request. None of the variants reveals whether a member exists.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ApplyError {
    /// The realm does not accept registration requests.
    #[error("registration is closed: ask an administrator for an account")]
    Closed,
    /// A required field is empty.
    #[error("{} is required", .0.name())]
    Missing(ProfileField),
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidUser),
    /// The realm does not offer this group to applicants.
    #[error("this group is not offered at registration")]
    NoSuchGroup,
    /// The invitation has been used or revoked, or has expired.
    #[error("the invitation has been used or revoked, or has expired")]
    NoInvitation,
    /// Anonymous callers have caused too many emails to this address, or from this network.
    #[error("too many registration requests from your network or with this email address: try again in an hour")]
    TooMany,
    /// No email can be queued at the moment.
    #[error("no email can be sent at the moment: try again later")]
    Mail(OutboxError),
}

impl Refusal for ApplyError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Closed => (Class::Conflict, "registration-closed"),
            Self::Missing(_) => (Class::Invalid, "invalid-user"),
            Self::Invalid(error) => error.kind(),
            Self::NoSuchGroup => (Class::Unfit, "no-such-group"),
            Self::NoInvitation => (Class::Unfit, "no-such-invitation"),
            Self::TooMany => (Class::Unavailable, "too-many"),
            Self::Mail(_) => (Class::Unavailable, "outbox-full"),
        }
    }

    fn field(&self) -> Option<&'static str> {
        match self {
            Self::Missing(missing) => {
                ProfileField::USUAL.iter().find(|field| *field == missing).map(ProfileField::name)
            }
            Self::Invalid(error) => error.field(),
            _ => None,
        }
    }
}

const fn invalid(field: &'static str, why: &'static str) -> ApplyError {
    ApplyError::Invalid(InvalidUser { field, why })
}

impl NewRegistration {
    /// Validates the input and builds the request's record, without the fields that the workflow adds later. `labelled`
    /// says whether its labels are kept.
    pub(super) fn record(
        &self,
        read: &impl Read,
        realm: &Stored<Realms>,
        account: UserId,
        labelled: bool,
    ) -> Result<Result<RegistrationRequest, ApplyError>, Abort> {
        let groups = match self.groups(read, realm)? {
            Ok(groups) => groups,
            Err(error) => return Ok(Err(error)),
        };
        let asked = realm.row.profile_fields();
        let row = self.values(&asked).and_then(|values| {
            let row = RegistrationRequest {
                user_name: trimmed(&self.user_name).to_owned(),
                given_name: trimmed(&self.given_name).to_owned(),
                family_name: trimmed(&self.family_name).to_owned(),
                email: trimmed(&self.email).to_owned(),
                notes: self.notes(&asked)?,
                values,
                certificate: self.certificate(&asked)?,
                account_elsewhere: self.account_elsewhere.clone(),
                labels: if labelled { self.labels.clone() } else { Vec::new() },
                language: trimmed(&self.language).to_owned(),
                groups: groups.iter().map(|group| group.0.to_vec()).collect(),
                invitation: self.invitation.map(|invitation| invitation.0.to_vec()).unwrap_or_default(),
                account: account.0.to_vec(),
                ..RegistrationRequest::default()
            };
            for (field, value) in [("name.givenName", &row.given_name), ("name.familyName", &row.family_name)] {
                if value.is_empty() {
                    return Err(invalid(field, "is required"));
                }
            }
            fields(&row)?.check()?;
            Ok(row)
        });
        Ok(row)
    }

    fn groups(&self, read: &impl Read, realm: &Stored<Realms>) -> Result<Result<Vec<GroupId>, ApplyError>, Abort> {
        if let Some(id) = self.invitation {
            let found = invitation::get(read, &realm.key, id)?;
            return Ok(found.map(|found| found.row.groups()).transpose()?.ok_or(ApplyError::NoInvitation));
        }
        let Some(group) = self.group else { return Ok(Ok(Vec::new())) };
        let is_offered = offered_groups(read, realm)?.iter().any(|offered| offered.id == group);
        Ok(if is_offered { Ok(vec![group]) } else { Err(ApplyError::NoSuchGroup) })
    }

    fn values(&self, asked: &ProfileFields) -> Result<Vec<GivenValue>, ApplyError> {
        let mut given = Vec::new();
        for (field, need) in asked.iter() {
            let value = self.values.get(field.name()).map_or("", |value| trimmed(value));
            if !value.is_empty() {
                given.push(GivenValue { field: field.name().to_owned(), value: value.to_owned() });
            } else if need == Need::Mandatory {
                return Err(ApplyError::Missing(field.clone()));
            }
        }
        Ok(given)
    }

    fn notes(&self, asked: &ProfileFields) -> Result<String, ApplyError> {
        let need = asked.notes();
        if need == Need::Hidden || self.invitation.is_some() {
            return Ok(String::new());
        }
        let notes = lines(&self.notes, MAX_NOTES)
            .map_err(|_| invalid("notes", "is too long, or contains a character that is not allowed"))?;
        if notes.is_empty() && need == Need::Mandatory { Err(invalid("notes", "is required")) } else { Ok(notes) }
    }

    fn certificate(&self, asked: &ProfileFields) -> Result<Option<Certificate>, ApplyError> {
        let Some(given) = &self.certificate else {
            let is_needed = asked.certificate() == Need::Mandatory;
            return if is_needed { Err(invalid("certificates", "is required")) } else { Ok(None) };
        };
        let names = given.usual();
        Ok(Some(Certificate {
            subject: names.subject.as_str().to_owned(),
            issuer: names.issuer.as_str().to_owned(),
            pem: names.pem,
            ..Certificate::default()
        }))
    }
}

/// Builds the user fields of the account that a request asks for.
pub(super) fn fields(row: &RegistrationRequest) -> Result<UserPatch, InvalidUser> {
    let email = Email { value: row.email.clone(), primary: true, verified: row.proved, ..Email::default() };
    let mut patch = UserPatch {
        user_name: Some(row.user_name.clone()),
        name: Some(Name { given: row.given_name.clone(), family: row.family_name.clone(), ..Name::default() }),
        emails: Some(vec![email]),
        preferred_language: Some(row.language.clone()),
        labels: Some(row.labels.clone()).filter(|labels| !labels.is_empty()),
        ..UserPatch::default()
    };
    for given in &row.values {
        // A field that the realm has since dropped is skipped.
        if let Some(field) = ProfileField::parse(&given.field) {
            ProfileFields::set(&field, &given.value, &mut patch)?;
        }
    }
    Ok(patch)
}
