//! The registration form, as `templates/registration_form.html` renders it. Public registration and invitations use the
//! same form.

use askama::filters::Safe;
use raft_store_core::{AbortError, Read};
use woad_enrolment::{OfferedGroup, list_offered_groups};
use woad_http::Form;
use woad_identity::lifecycle::aup;
use woad_identity::realms::realm::{FieldRequirement, ProfileField, ProfileFields};
use woad_identity::users::user::CertificateIdentity;

use super::{bot_check, providers};
use crate::certificate;
use crate::form_errors::FormErrors;
use crate::html::aup_acceptance;
use crate::i18n::Lang;
use crate::input::{FormInput, InputKind};
use crate::page_request::PageRequest;
use crate::profile_inputs;

/// The names of the fields that every realm has.
pub(super) const GIVEN_NAME: &str = "given_name";
pub(super) const FAMILY_NAME: &str = "family_name";
pub(super) const EMAIL: &str = "email";
pub(super) const USER_NAME: &str = "username";
pub(super) const NOTES: &str = "notes";
pub(super) const GROUP: &str = "group";
/// The parameter that requests attaching this browser's certificate to the registration.
pub(super) const CERTIFICATE: &str = "certificate";

/// The fields and groups that this realm's registration form has.
pub(crate) struct RegistrationFormSpec {
    pub(super) fields: ProfileFields,
    /// Whether applicants state why they want to join.
    pub(super) notes: FieldRequirement,
    /// The groups to choose from; an invitation offers no choice.
    pub(super) groups: Vec<OfferedGroup>,
}

impl RegistrationFormSpec {
    /// Returns the configuration for public registration.
    pub(crate) fn for_public(page_request: &PageRequest, read: &dyn Read) -> Result<Self, AbortError> {
        let realm = &page_request.call.realm;
        let fields = realm.row.profile_fields();
        Ok(Self { notes: fields.notes(), fields, groups: list_offered_groups(read, realm)? })
    }

    /// Returns the configuration for an invited user.
    pub(crate) fn for_invitation(page_request: &PageRequest) -> Self {
        Self {
            fields: page_request.call.realm.row.profile_fields(),
            notes: FieldRequirement::Hidden,
            groups: Vec::new(),
        }
    }
}

/// A selectable group.
pub(crate) struct GroupOption {
    pub(crate) value: String,
    pub(crate) text: String,
    pub(crate) selected: bool,
}

/// The registration form's inputs, state and errors, for the template.
pub(crate) struct RegistrationForm {
    pub(crate) csrf: String,
    pub(crate) signed_start_time: String,
    pub(crate) has_provider_account: bool,
    pub(crate) inputs: Vec<FormInput>,
    pub(crate) groups: Vec<GroupOption>,
    pub(crate) notes: Option<FormInput>,
    /// The subject of the certificate that the user chose to present, or the reason why it is rejected.
    pub(crate) certificate: Option<Result<String, String>>,
    /// The URL at which the browser is asked for a certificate.
    pub(crate) certificate_url: Option<String>,
    /// The notice that submitting the form accepts the acceptable use policy, if the realm has one.
    pub(crate) rules: Option<Safe<String>>,
    pub(crate) errors: FormErrors,
}

/// The known details of the expected applicant, which prefill the form.
#[derive(Clone, Debug, Default)]
pub(crate) struct RegistrationPrefill {
    pub(crate) email: String,
    pub(crate) name: String,
}

impl RegistrationForm {
    /// Builds the form, with the values that have already been entered.
    pub(crate) fn new(
        page_request: &PageRequest,
        read: &dyn Read,
        spec: &RegistrationFormSpec,
        prefill: &RegistrationPrefill,
        csrf: String,
        errors: FormErrors,
    ) -> Result<Self, AbortError> {
        let lang = page_request.lang;
        let form = &page_request.call.form;
        let field_value = |name: &str| form.get(name).unwrap_or_default().to_owned();
        let certificate = attached_certificate(page_request);
        Ok(Self {
            csrf,
            signed_start_time: bot_check::signed_start_time(page_request, read)?,
            has_provider_account: providers::read_identity(page_request, read)?.is_some(),
            inputs: build_inputs(lang, form, spec, prefill),
            groups: group_options(lang, &spec.groups, &field_value(GROUP)),
            notes: build_notes_input(lang, spec, field_value(NOTES)),
            certificate_url: match (&certificate, spec.fields.certificate()) {
                (Some(_), _) | (None, FieldRequirement::Hidden) => None,
                (None, FieldRequirement::Mandatory | FieldRequirement::Optional) => {
                    certificate::certificate_host(page_request).map(|host| {
                        format!("https://{}{}?{CERTIFICATE}=true", host.as_str(), page_request.call.parts.uri.path())
                    })
                }
            },
            rules: aup::get(read, &page_request.call.realm.key)?.map(|_| aup_acceptance(lang)),
            certificate: certificate.map(|result| result.map(|result| result.subject.to_openssl_form())),
            errors,
        })
    }

    /// Returns whether this input gets the focus: the first field with an error, or else the very first field. If that
    /// one is prefilled, nothing is focused, so that users read first.
    pub(crate) fn should_autofocus(&self, input: &FormInput) -> bool {
        let first = match self.errors.iter().next() {
            Some(error) => self.inputs.iter().find(|input| input.id == error.field),
            None => self.inputs.first().filter(|input| input.value.is_empty()),
        };
        first.is_some_and(|first| first.id == input.id)
    }
}

pub(super) fn build_inputs(
    lang: Lang,
    form: &Form,
    spec: &RegistrationFormSpec,
    prefill: &RegistrationPrefill,
) -> Vec<FormInput> {
    let field_value_or = |name: &str, default: &str| form.get(name).unwrap_or(default).to_owned();
    let (given_name, family_name) = prefill.name.rsplit_once(' ').unwrap_or((&prefill.name, ""));
    let mut form_inputs = vec![
        FormInput {
            value: field_value_or(GIVEN_NAME, given_name),
            ..FormInput::single_line(GIVEN_NAME, lang.text("register-given-name"), "given-name")
        },
        FormInput {
            value: field_value_or(FAMILY_NAME, family_name),
            ..FormInput::single_line(FAMILY_NAME, lang.text("register-family-name"), "family-name")
        },
        FormInput {
            value: field_value_or(EMAIL, &prefill.email),
            kind: InputKind::SingleLine("email"),
            ..FormInput::single_line(EMAIL, lang.text("register-email"), "email")
        },
        FormInput {
            value: field_value_or(USER_NAME, ""),
            hint: lang.text("register-username-hint"),
            max_length: 128,
            ..FormInput::single_line(USER_NAME, lang.text("register-username"), "username")
        },
    ];
    let profile_value = |field: &ProfileField| form.get(field.name()).unwrap_or_default().to_owned();
    form_inputs.extend(profile_inputs::build_inputs(lang, &spec.fields, profile_value));
    form_inputs
}

pub(super) fn build_notes_input(lang: Lang, spec: &RegistrationFormSpec, value: String) -> Option<FormInput> {
    (spec.notes != FieldRequirement::Hidden).then(|| FormInput {
        kind: InputKind::TextArea,
        value,
        hint: lang.text("register-notes-hint"),
        max_length: 2000,
        required: spec.notes == FieldRequirement::Mandatory,
        ..FormInput::single_line(NOTES, lang.text("register-notes"), "off")
    })
}

fn group_options(lang: Lang, groups: &[OfferedGroup], selected: &str) -> Vec<GroupOption> {
    if groups.is_empty() {
        return Vec::new();
    }
    let no_group_option =
        GroupOption { value: String::new(), text: lang.text("register-group-none"), selected: selected.is_empty() };
    let to_option = |group: &OfferedGroup| {
        let value = group.id.to_string();
        GroupOption { selected: value == selected, text: group.full_name.clone(), value }
    };
    std::iter::once(no_group_option).chain(groups.iter().map(to_option)).collect()
}

/// Returns the certificate that the user chose to present, or the reason why it is rejected.
pub(super) fn attached_certificate(page_request: &PageRequest) -> Option<Result<CertificateIdentity, String>> {
    let spec = page_request.call.query.has(CERTIFICATE) || page_request.call.form.has(CERTIFICATE);
    spec.then(|| certificate::browser_certificate(page_request))
}
