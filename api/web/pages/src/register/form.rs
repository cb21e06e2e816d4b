//! The registration form, as `templates/application.html` renders it. Public registration and invitations use the same
//! form.

use askama::filters::Safe;
use raft_store_core::{Abort, Read};
use woad_enrolment::{OfferedGroup, offered_groups};
use woad_http::Form;
use woad_identity::realm::{Need, ProfileField, ProfileFields};
use woad_identity::rules;
use woad_identity::user::CertificateIdentity;

use super::pace;
use crate::certificate;
use crate::faults::Faults;
use crate::html::rules_link;
use crate::input::{Input, Typed};
use crate::profile_inputs;
use crate::text::Lang;
use crate::visit::Visit;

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
pub(crate) struct Asked {
    pub(super) fields: ProfileFields,
    /// Whether applicants state why they want to join.
    pub(super) notes: Need,
    /// The groups to choose from; an invitation offers no choice.
    pub(super) groups: Vec<OfferedGroup>,
}

impl Asked {
    /// Returns the configuration for public registration.
    pub(crate) fn of_all(visit: &Visit, read: &impl Read) -> Result<Self, Abort> {
        let realm = &visit.call.realm;
        let fields = realm.row.profile_fields();
        Ok(Self { notes: fields.notes(), fields, groups: offered_groups(read, realm)? })
    }

    /// Returns the configuration for an invited user.
    pub(crate) fn of_invited(visit: &Visit) -> Self {
        Self { fields: visit.call.realm.row.profile_fields(), notes: Need::Hidden, groups: Vec::new() }
    }
}

/// A selectable group.
pub(crate) struct Choice {
    pub(crate) value: String,
    pub(crate) words: String,
    pub(crate) chosen: bool,
}

/// The registration form's inputs, state and errors, for the template.
pub(crate) struct ApplicationForm {
    pub(crate) csrf: String,
    pub(crate) begun: String,
    pub(crate) inputs: Vec<Input>,
    pub(crate) groups: Vec<Choice>,
    pub(crate) notes: Option<Input>,
    /// The subject of the certificate that the user chose to present, or the reason why it is rejected.
    pub(crate) certificate: Option<Result<String, String>>,
    /// The URL at which the browser is asked for a certificate.
    pub(crate) show_certificate: Option<String>,
    /// The notice that submitting the form accepts the acceptable use policy, if the realm has one.
    pub(crate) rules: Option<Safe<String>>,
    pub(crate) faults: Faults,
}

/// The known details of the expected applicant, which prefill the form.
#[derive(Clone, Debug, Default)]
pub(crate) struct Expected {
    pub(crate) email: String,
    pub(crate) name: String,
}

impl ApplicationForm {
    /// Builds the form, with the values that have already been entered.
    pub(crate) fn new(
        visit: &Visit,
        read: &impl Read,
        (asked, expected): (&Asked, &Expected),
        csrf: String,
        faults: Faults,
    ) -> Result<Self, Abort> {
        let (lang, form) = (visit.lang, &visit.call.form);
        let sent = |name: &str| form.get(name).unwrap_or_default().to_owned();
        let certificate = taken_along(visit);
        Ok(Self {
            csrf,
            begun: pace::begun(visit, read)?,
            inputs: inputs(lang, form, asked, expected),
            groups: choices(lang, &asked.groups, &sent(GROUP)),
            notes: notes(lang, asked, sent(NOTES)),
            show_certificate: match (&certificate, asked.fields.certificate()) {
                (Some(_), _) | (None, Need::Hidden) => None,
                (None, Need::Mandatory | Need::Optional) => certificate::offered(visit).map(|there| {
                    format!("https://{}{}?{CERTIFICATE}=true", there.as_str(), visit.call.parts.uri.path())
                }),
            },
            rules: rules::get(read, &visit.call.realm.key)?.map(|_| rules_link(lang)),
            certificate: certificate.map(|found| found.map(|found| found.subject.readable())),
            faults,
        })
    }

    /// Returns whether this input gets the focus: the first field with an error, or else the very first field. If that
    /// one is prefilled, nothing is focused, so that users read first.
    pub(crate) fn begins_with(&self, input: &Input) -> bool {
        let first = match self.faults.iter().next() {
            Some(fault) => self.inputs.iter().find(|input| input.id == fault.field),
            None => self.inputs.first().filter(|input| input.value.is_empty()),
        };
        first.is_some_and(|first| first.id == input.id)
    }
}

pub(super) fn inputs(lang: Lang, form: &Form, asked: &Asked, expected: &Expected) -> Vec<Input> {
    let value = |name: &str, otherwise: &str| form.get(name).unwrap_or(otherwise).to_owned();
    let (given, family) = expected.name.rsplit_once(' ').unwrap_or((&expected.name, ""));
    let mut all = vec![
        Input {
            value: value(GIVEN_NAME, given),
            ..Input::line(GIVEN_NAME, lang.text("register-given-name"), "given-name")
        },
        Input {
            value: value(FAMILY_NAME, family),
            ..Input::line(FAMILY_NAME, lang.text("register-family-name"), "family-name")
        },
        Input {
            value: value(EMAIL, &expected.email),
            typed: Typed::Line("email"),
            ..Input::line(EMAIL, lang.text("register-email"), "email")
        },
        Input {
            value: value(USER_NAME, ""),
            hint: lang.text("register-username-hint"),
            max: 128,
            ..Input::line(USER_NAME, lang.text("register-username"), "username")
        },
    ];
    let sent = |field: &ProfileField| form.get(field.name()).unwrap_or_default().to_owned();
    all.extend(profile_inputs::inputs(lang, &asked.fields, sent));
    all
}

pub(super) fn notes(lang: Lang, asked: &Asked, value: String) -> Option<Input> {
    (asked.notes != Need::Hidden).then(|| Input {
        typed: Typed::Lines,
        value,
        hint: lang.text("register-notes-hint"),
        max: 2000,
        required: asked.notes == Need::Mandatory,
        ..Input::line(NOTES, lang.text("register-notes"), "off")
    })
}

fn choices(lang: Lang, groups: &[OfferedGroup], chosen: &str) -> Vec<Choice> {
    if groups.is_empty() {
        return Vec::new();
    }
    let none = Choice { value: String::new(), words: lang.text("register-group-none"), chosen: chosen.is_empty() };
    let choice = |group: &OfferedGroup| {
        let value = group.id.to_string();
        Choice { chosen: value == chosen, words: group.full_name.clone(), value }
    };
    std::iter::once(none).chain(groups.iter().map(choice)).collect()
}

/// Returns the certificate that the user chose to present, or the reason why it is rejected.
pub(super) fn taken_along(visit: &Visit) -> Option<Result<CertificateIdentity, String>> {
    let asked = visit.call.query.has(CERTIFICATE) || visit.call.form.has(CERTIFICATE);
    asked.then(|| certificate::own(visit))
}
