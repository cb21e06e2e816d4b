//! The contents of the registration form, and their validation.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_identity::authentication::hook::{HookAnswers, HookQuery};
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::invitation;
use woad_identity::lifecycle::registration::{ProfileFieldValue, RegistrationRequest};
use woad_identity::realms::realm::{FieldRequirement, ProfileField, ProfileFields, Realms};
use woad_identity::text::{normalise_multiline, trim};
use woad_identity::users::user::{
    Certificate, CertificateIdentity, Email, InvalidUserError, Label, LinkedIdentity, NameParts, UserPatch,
};
use woad_identity::{ClassifiedError, ErrorClass, GroupId, InvitationId, UserId};

use crate::list_offered_groups;

/// The maximum length of an applicant's notes, in characters.
pub const MAX_NOTES: usize = 2_000;

/// The input for a new registration request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewRegistration {
    /// The requested user name.
    pub user_name: String,
    /// The applicant's given name.
    pub given_name: String,
    /// The applicant's family name.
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
    pub upstream_account: Option<LinkedIdentity>,
    /// Labels for the account. They are accepted only from administrators, and from clients that may decide any
    /// registration request.
    pub labels: Vec<Label>,
    /// The language of emails to the applicant, such as `de`; empty for the realm's language.
    pub language: String,
    /// The invitation that the applicant is responding to. Its groups replace `group`.
    pub invitation: Option<InvitationId>,
    /// The answers that the realm's registration hooks have given.
    pub hook_answers: HookAnswers,
}

/// An error from submitting a registration request. None of the variants reveals whether a member exists.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SubmitRegistrationError {
    /// The realm does not accept registration requests.
    #[error("registration is closed: ask an administrator for an account")]
    Closed,
    /// A required field is empty.
    #[error("{} is required", .0.name())]
    MissingField(ProfileField),
    /// A field is invalid.
    #[error(transparent)]
    InvalidField(#[from] InvalidUserError),
    /// The realm does not offer this group to applicants.
    #[error("this group is not offered at registration")]
    GroupNotOffered,
    /// The invitation has been used or revoked, or has expired.
    #[error("the invitation has been used or revoked, or has expired")]
    InvitationNotFound,
    /// Anonymous callers have caused too many emails to this address, or from this network.
    #[error("too many registration requests from your network or with this email address: try again in an hour")]
    RateLimited,
    /// These hooks must be asked before the request is repeated.
    #[error(transparent)]
    HooksPending(Box<HookQuery>),
    /// No email can be queued at the moment.
    #[error("no email can be sent at the moment: try again later")]
    Outbox(OutboxError),
}

impl ClassifiedError for SubmitRegistrationError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::Closed => (ErrorClass::Conflict, "registration-closed"),
            Self::MissingField(_) => (ErrorClass::Invalid, "invalid-user"),
            Self::InvalidField(error) => error.kind(),
            Self::GroupNotOffered => (ErrorClass::Unprocessable, "no-such-group"),
            Self::InvitationNotFound => (ErrorClass::Unprocessable, "no-such-invitation"),
            Self::RateLimited => (ErrorClass::Unavailable, "too-many"),
            Self::HooksPending(_) => (ErrorClass::Unavailable, "hook-failed"),
            Self::Outbox(_) => (ErrorClass::Unavailable, "outbox-full"),
        }
    }

    fn field(&self) -> Option<&'static str> {
        match self {
            Self::MissingField(missing) => {
                ProfileField::STANDARD.iter().find(|field| *field == missing).map(ProfileField::name)
            }
            Self::InvalidField(error) => error.field(),
            _ => None,
        }
    }
}

const fn invalid_field(field: &'static str, reason: &'static str) -> SubmitRegistrationError {
    SubmitRegistrationError::InvalidField(InvalidUserError { field, reason })
}

impl NewRegistration {
    /// Validates the input and builds the request's record, without the fields that the workflow adds later.
    /// `keep_labels` says whether its labels are kept.
    pub(super) fn build_record(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        account: UserId,
        keep_labels: bool,
    ) -> Result<Result<RegistrationRequest, SubmitRegistrationError>, AbortError> {
        let groups = match self.resolve_groups(read, realm)? {
            Ok(groups) => groups,
            Err(error) => return Ok(Err(error)),
        };
        let profile_fields = realm.row.profile_fields();
        let row = self.validate_values(&profile_fields).and_then(|values| {
            let row = RegistrationRequest {
                user_name: trim(&self.user_name).to_owned(),
                given_name: trim(&self.given_name).to_owned(),
                family_name: trim(&self.family_name).to_owned(),
                email: trim(&self.email).to_owned(),
                notes: self.validate_notes(&profile_fields)?,
                values,
                certificate: self.validate_certificate(&profile_fields)?,
                account_elsewhere: self.upstream_account.clone(),
                labels: if keep_labels { self.labels.clone() } else { Vec::new() },
                language: trim(&self.language).to_owned(),
                groups: groups.iter().map(|group| group.0.to_vec()).collect(),
                invitation: self.invitation.map_or_default(|invitation| invitation.0.to_vec()),
                account: account.0.to_vec(),
                hook_attributes: self
                    .hook_answers
                    .to_attributes()
                    .into_iter()
                    .filter_map(|(name, value)| Some((name, value?)))
                    .collect(),
                ..RegistrationRequest::default()
            };
            for (field, value) in [("name.givenName", &row.given_name), ("name.familyName", &row.family_name)] {
                if value.is_empty() {
                    return Err(invalid_field(field, "is required"));
                }
            }
            build_user_patch(&row)?.validate()?;
            Ok(row)
        });
        Ok(row)
    }

    fn resolve_groups(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
    ) -> Result<Result<Vec<GroupId>, SubmitRegistrationError>, AbortError> {
        if let Some(id) = self.invitation {
            let stored = invitation::get(read, &realm.key, id)?;
            return Ok(stored
                .map(|stored| stored.row.groups())
                .transpose()?
                .ok_or(SubmitRegistrationError::InvitationNotFound));
        }
        let Some(group) = self.group else { return Ok(Ok(Vec::new())) };
        let is_offered = list_offered_groups(read, realm)?.iter().any(|offered| offered.id == group);
        Ok(if is_offered { Ok(vec![group]) } else { Err(SubmitRegistrationError::GroupNotOffered) })
    }

    fn validate_values(
        &self,
        profile_fields: &ProfileFields,
    ) -> Result<Vec<ProfileFieldValue>, SubmitRegistrationError> {
        let mut provided = Vec::new();
        for (field, requirement) in profile_fields.iter() {
            let value = self.values.get(field.name()).map_or("", |value| trim(value));
            if !value.is_empty() {
                provided.push(ProfileFieldValue { field: field.name().to_owned(), value: value.to_owned() });
            } else if requirement == FieldRequirement::Mandatory {
                return Err(SubmitRegistrationError::MissingField(field.clone()));
            }
        }
        Ok(provided)
    }

    fn validate_notes(&self, profile_fields: &ProfileFields) -> Result<String, SubmitRegistrationError> {
        let requirement = profile_fields.notes();
        if requirement == FieldRequirement::Hidden || self.invitation.is_some() {
            return Ok(String::new());
        }
        let notes = normalise_multiline(&self.notes, MAX_NOTES)
            .map_err(|_| invalid_field("notes", "is too long, or contains a character that is not allowed"))?;
        if notes.is_empty() && requirement == FieldRequirement::Mandatory {
            Err(invalid_field("notes", "is required"))
        } else {
            Ok(notes)
        }
    }

    fn validate_certificate(
        &self,
        profile_fields: &ProfileFields,
    ) -> Result<Option<Certificate>, SubmitRegistrationError> {
        let Some(provided) = &self.certificate else {
            let is_required = profile_fields.certificate() == FieldRequirement::Mandatory;
            return if is_required { Err(invalid_field("certificates", "is required")) } else { Ok(None) };
        };
        let names = provided.normalised();
        Ok(Some(Certificate {
            subject: names.subject.as_str().to_owned(),
            issuer: names.issuer.as_str().to_owned(),
            pem: names.pem,
            ..Certificate::default()
        }))
    }
}

/// Builds the user fields of the account that a request asks for.
pub(super) fn build_user_patch(row: &RegistrationRequest) -> Result<UserPatch, InvalidUserError> {
    let email = Email { value: row.email.clone(), primary: true, verified: row.email_verified, ..Email::default() };
    let mut patch = UserPatch {
        user_name: Some(row.user_name.clone()),
        name: Some(NameParts {
            given: row.given_name.clone(),
            family: row.family_name.clone(),
            ..NameParts::default()
        }),
        emails: Some(vec![email]),
        preferred_language: Some(row.language.clone()),
        labels: Some(row.labels.clone()).filter(|labels| !labels.is_empty()),
        ..UserPatch::default()
    };
    for provided in &row.values {
        // A field that the realm has since dropped is skipped.
        if let Some(field) = ProfileField::parse(&provided.field) {
            ProfileFields::set(&field, &provided.value, &mut patch)?;
        }
    }
    Ok(patch)
}
